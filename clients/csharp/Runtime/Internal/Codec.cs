namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Globalization;
	using System.Linq;
	using System.Text;

	/// <summary>Whether and how a command is retried until it has a reply.</summary>
	enum Repeat { Never, AsItIs, UnderOneId }

	/// <summary>
	/// Field readers and writers for the generated codec. A value of the wrong JSON type throws a FormatException.
	/// </summary>
	static class Codec {
		public static bool Has(JsonValue json) => !Of(json, JsonKind.Object).IsNull;
		public static bool Bool(JsonValue json) => Of(json, JsonKind.Bool).AsBool;
		public static string String(JsonValue json) => Of(json, JsonKind.String).AsString;
		public static uint Uint32(JsonValue json) => (uint)Whole(json, uint.MaxValue);
		public static ulong Uint64(JsonValue json) => Whole(json, ulong.MaxValue);
		/// <summary>Returns the index of an enum's name, or 0 for an unknown name from a newer server.</summary>
		public static int Word(JsonValue json, string[] words) => Math.Max(Array.IndexOf(words, String(json)), 0);

		public static List<T> List<T>(JsonValue json, Func<JsonValue, T> read) {
			var items = Of(json, JsonKind.Array).Items;
			var list = new List<T>(items.Count);
			for (var i = 0; i < items.Count; i++) {
				if (items[i].IsNull) throw new FormatException("unexpected null in a list");
				list.Add(read(items[i]));
			}
			return list;
		}

		public static List<DeviceState> Devices(JsonValue json) => Of(json, JsonKind.Object).Members
			.Select(m => DeviceState.FromJson(new JsonValue { ["class"] = m.Key, ["state"] = m.Value }))
			.Where(d => d.Class != DeviceClass.Unspecified && d.State != State.Unspecified).ToList();

		public static JsonValue Devices(List<DeviceState> devices) {
			if (devices == null || devices.Count == 0) return JsonValue.Null;
			var json = new JsonValue();
			foreach (var d in devices) json[Words.DeviceClass[(int)d.Class]] = Words.State[(int)d.State];
			return json;
		}

		static JsonValue Of(JsonValue json, JsonKind kind) {
			if (json.IsNull || json.Kind == kind) return json;
			throw new FormatException($"expected {kind}, got {json.Kind}");
		}

		static ulong Whole(JsonValue json, ulong most) {
			if (Of(json, JsonKind.Number).IsNull) return 0;
			var whole = ulong.TryParse(json.Literal, NumberStyles.Float, CultureInfo.InvariantCulture, out var n);
			if (whole && n <= most) return n;
			throw new FormatException($"expected a whole number up to {most}");
		}

		// Zero values are omitted, except in optional fields.

		public static void Put(JsonValue json, string name, JsonValue value) {
			if (value != null && !value.IsNull) json[name] = value;
		}
		public static void Put(JsonValue json, string name, Message value) => Put(json, name, value?.ToJson());
		public static void Put(JsonValue json, string name, string value) {
			if (!string.IsNullOrEmpty(value)) json[name] = value;
		}
		public static void Put(JsonValue json, string name, bool value) {
			if (value) json[name] = true;
		}
		public static void Put(JsonValue json, string name, bool? value) {
			if (value.HasValue) json[name] = value.Value;
		}
		public static void Put(JsonValue json, string name, ulong value) {
			if (value != 0) json[name] = value;
		}
		public static void Put(JsonValue json, string name, ulong? value) {
			if (value.HasValue) json[name] = value.Value;
		}
		public static void Put(JsonValue json, string name, List<string> list) =>
			PutAll(json, name, list, item => item);
		public static void Put(JsonValue json, string name, List<ulong> list) =>
			PutAll(json, name, list, item => item);
		public static void Put<T>(JsonValue json, string name, List<T> list) where T : Message =>
			PutAll(json, name, list, item => item?.ToJson());

		static void PutAll<T>(JsonValue json, string name, List<T> list, Func<T, JsonValue> write) {
			if (list != null && list.Count > 0) json[name] = new JsonValue(list.Select(write));
		}

		/// <summary>Returns a shallow copy of a message.</summary>
		public static T Copy<T>(this T message) where T : Message => (T)message.Clone();

		/// <summary>Compares two [term, version] pairs. A missing version is older than any other.</summary>
		public static int Compare(List<ulong> a, List<ulong> b) {
			var terms = Part(a, 0).CompareTo(Part(b, 0));
			return terms != 0 ? terms : Part(a, 1).CompareTo(Part(b, 1));
		}
		static ulong Part(List<ulong> ver, int i) => ver != null && i < ver.Count ? ver[i] : 0;

		/// <summary>Returns as many of the first items as fit in one frame.</summary>
		public static List<T> Portion<T>(IEnumerable<T> items, int most = 1000, int bytes = 24576) {
			var some = new List<T>();
			foreach (var item in items) {
				bytes -= Encoding.UTF8.GetByteCount(item.ToString()) + 3;
				if (some.Count == most || (bytes < 0 && some.Count > 0)) break;
				some.Add(item);
			}
			return some;
		}

		public static TValue Find<TKey, TValue>(this Dictionary<TKey, TValue> map, TKey key) where TValue : class =>
			map.TryGetValue(key, out var value) ? value : null;
	}
}
