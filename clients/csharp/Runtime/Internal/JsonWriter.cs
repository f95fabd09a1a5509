namespace Muster.Internal {
	using System;
	using System.Text;

	static class JsonWriter {
		/// <summary>Returns JSON text. Throws a FormatException if the value nests deeper than depth.</summary>
		public static string Write(JsonValue value, int depth) => Write(new StringBuilder(), value, depth).ToString();

		static StringBuilder Write(StringBuilder text, JsonValue value, int depth) {
			if (value.Kind == JsonKind.String) return Quote(text, value.Literal);
			if (value.Literal != null) return text.Append(value.Literal);
			if (depth == 0) throw new FormatException("the JSON is nested too deeply");
			var array = value.Kind == JsonKind.Array;
			text.Append(array ? '[' : '{');
			for (var i = 0; i < (array ? value.Items.Count : value.Members.Count); i++) {
				if (i > 0) text.Append(',');
				if (!array) Quote(text, value.Members[i].Key).Append(':');
				Write(text, array ? value.Items[i] : value.Members[i].Value, depth - 1);
			}
			return text.Append(array ? ']' : '}');
		}

		static StringBuilder Quote(StringBuilder text, string value) {
			text.Append('"');
			for (var i = 0; i < value.Length; i++) {
				var c = value[i];
				if (c == '"' || c == '\\') text.Append('\\').Append(c);
				else if (c < ' ') text.Append("\\u").Append(((int)c).ToString("x4"));
				else if (char.IsSurrogatePair(value, i)) text.Append(c).Append(value[++i]);
				else text.Append(char.IsSurrogate(c) ? '\ufffd' : c); // the server rejects a lone surrogate
			}
			return text.Append('"');
		}
	}
}
