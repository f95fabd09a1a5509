namespace Muster {
	using System;
	using System.Collections.Generic;
	using System.Globalization;
	using Muster.Internal;

	public enum JsonKind { Null, Bool, Number, String, Array, Object }

	/// <summary>
	/// A JSON value for your own data, such as <c>new JsonValue { ["text"] = "hi" }</c>. Reads never throw, because
	/// other players may have written the value. A missing or mismatched value reads as null, "", 0 or false.
	/// </summary>
	public sealed class JsonValue {
		static readonly JsonValue[] noItems = new JsonValue[0];
		static readonly KeyValuePair<string, JsonValue>[] noMembers = new KeyValuePair<string, JsonValue>[0];
		static readonly JsonValue yes = new JsonValue(JsonKind.Bool, "true");
		static readonly JsonValue no = new JsonValue(JsonKind.Bool, "false");
		public static readonly JsonValue Null = new JsonValue(JsonKind.Null, "null");

		readonly List<JsonValue> items;
		readonly List<KeyValuePair<string, JsonValue>> members;
		/// <summary>
		/// The content of a string, or the JSON text of another scalar, so a number keeps all its digits.
		/// </summary>
		internal readonly string Literal;

		/// <summary>Creates an empty object.</summary>
		public JsonValue() : this(new List<KeyValuePair<string, JsonValue>>()) { }
		/// <summary>Creates an array.</summary>
		public JsonValue(IEnumerable<JsonValue> items) {
			Kind = JsonKind.Array;
			this.items = new List<JsonValue>();
			foreach (var item in items) this.items.Add(item ?? Null);
		}
		internal JsonValue(List<KeyValuePair<string, JsonValue>> members) {
			Kind = JsonKind.Object;
			this.members = members;
		}
		internal JsonValue(JsonKind kind, string literal) {
			Kind = kind;
			Literal = literal;
		}
		public static JsonValue Array(params JsonValue[] items) => new JsonValue(items);
		/// <summary>Parses JSON text. Throws a FormatException if it is invalid.</summary>
		public static JsonValue Parse(string text) => JsonParser.Parse(text);

		public JsonKind Kind { get; }
		public bool IsNull => Kind == JsonKind.Null;
		public bool AsBool => this == yes;
		public string AsString => Kind == JsonKind.String ? Literal : "";
		public double AsDouble => Kind == JsonKind.Number &&
			double.TryParse(Literal, NumberStyles.Float, CultureInfo.InvariantCulture, out var n) ? n : 0;
		/// <summary>The value as an integer, or 0 if it is not a whole number within range.</summary>
		public long AsLong => Kind == JsonKind.Number &&
			long.TryParse(Literal, NumberStyles.Float, CultureInfo.InvariantCulture, out var n) ? n : 0;
		public IReadOnlyList<JsonValue> Items => items ?? (IReadOnlyList<JsonValue>)noItems;
		public IReadOnlyList<KeyValuePair<string, JsonValue>> Members =>
			members ?? (IReadOnlyList<KeyValuePair<string, JsonValue>>)noMembers;

		public JsonValue this[int index] => index >= 0 && index < Items.Count ? items[index] : Null;
		public JsonValue this[string name] {
			get {
				var at = IndexOf(name);
				return at < 0 ? Null : members[at].Value;
			}
			set {
				if (members == null) throw new InvalidOperationException("this JSON value is not an object");
				var member = new KeyValuePair<string, JsonValue>(name, value ?? Null);
				var at = IndexOf(name);
				if (at < 0) members.Add(member);
				else members[at] = member;
			}
		}
		int IndexOf(string name) {
			var at = Members.Count - 1;
			while (at >= 0 && members[at].Key != name) at--;
			return at;
		}

		/// <summary>Returns this value with a JSON merge patch (RFC 7386) applied. Neither input changes.</summary>
		internal JsonValue Patched(JsonValue patch) {
			if (patch.Kind != JsonKind.Object) return patch;
			var after = new JsonValue(new List<KeyValuePair<string, JsonValue>>(Members));
			foreach (var change in patch.members) {
				if (change.Value.IsNull) after.members.RemoveAll(member => member.Key == change.Key);
				else after[change.Key] = after[change.Key].Patched(change.Value);
			}
			return after;
		}

		/// <summary>Returns the value as JSON text.</summary>
		public override string ToString() => JsonWriter.Write(this, JsonParser.MaxDepth);

		public static implicit operator JsonValue(bool value) => value ? yes : no;
		public static implicit operator JsonValue(string value) =>
			value == null ? Null : new JsonValue(JsonKind.String, value);
		public static implicit operator JsonValue(int value) => Number(value, null);
		public static implicit operator JsonValue(uint value) => Number(value, null);
		public static implicit operator JsonValue(long value) => Number(value, null);
		public static implicit operator JsonValue(ulong value) => Number(value, null);
		/// <summary>Converts a number. Infinity and NaN become null, because JSON cannot represent them.</summary>
		public static implicit operator JsonValue(float value) => float.IsFinite(value) ? Number(value, "R") : Null;
		public static implicit operator JsonValue(double value) => double.IsFinite(value) ? Number(value, "R") : Null;
		static JsonValue Number(IFormattable value, string format) =>
			new JsonValue(JsonKind.Number, value.ToString(format, CultureInfo.InvariantCulture));
	}
}
