namespace Muster {
	using System;
	using System.Text;
	using Muster.Internal;

	/// <summary>A protocol message. Treat the instances that the client returns as read-only.</summary>
	public abstract class Message {
		public abstract JsonValue ToJson();
		/// <summary>Returns the message as JSON text.</summary>
		public override string ToString() => ToJson().ToString();
		internal Message Clone() => (Message)MemberwiseClone();
	}

	/// <summary>A command for <see cref="MusterClient.CallAsync"/>. TAnswer is the type of its reply.</summary>
	public abstract class Request<TAnswer> : Message where TAnswer : Message {
		const int MaxBytes = 65536 - 192; // the frame limit, minus room for the ID, options and method
		const int MaxDepth = 32 - 1;

		internal abstract string Method { get; }
		internal abstract Repeat Repeat { get; }
		internal abstract TAnswer AnswerIn(Reply reply);

		/// <summary>
		/// Returns a copy to send, which later changes by the caller don't affect. Throws if the command is too large
		/// or too deeply nested, because the server would close the socket on every retry.
		/// </summary>
		internal JsonValue Freeze() {
			string text;
			try {
				text = JsonWriter.Write(ToJson(), MaxDepth);
			} catch (FormatException) {
				throw new MusterException("BAD_REQUEST", Method + ": nested over 32 deep", code: Codes.BadRequest);
			}
			if (Encoding.UTF8.GetByteCount(text) <= MaxBytes) return JsonValue.Parse(text);
			throw new MusterException("TOO_LARGE", Method + ": larger than 64 KiB", code: Codes.TooLarge);
		}
	}
}
