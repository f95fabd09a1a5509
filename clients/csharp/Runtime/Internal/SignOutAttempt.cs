namespace Muster.Internal {
	using System;
	using System.Linq;

	/// <summary>Sends one sign-out key on a socket of its own, which needs neither a token nor a session.</summary>
	sealed class SignOutAttempt {
		const ulong CommandId = 1;

		readonly ISocket socket;
		readonly IClock clock;
		readonly Func<bool> isLate;
		readonly long signedOutAt;
		bool isSent;
		Reply reply;

		public SignOutAttempt(ISocket socket, Loop loop, string key, long signedOutAt) {
			this.socket = socket;
			this.signedOutAt = signedOutAt;
			Key = key;
			clock = loop.Clock;
			isLate = loop.Passed(Link.AnswerMs);
		}

		public string Key { get; }
		/// <summary>The time since the sign-out. The server keeps the push tokens that are younger.</summary>
		public long AgeMs => Math.Max(clock.Wall - signedOutAt, 0);
		/// <summary>Whether the server has confirmed the key, or rejected it permanently.</summary>
		public bool IsFinal => reply != null && reply.Error?.Retryable != true;
		public ulong RetryAfterMs => reply?.Error?.RetryAfterMs ?? 0;

		/// <summary>Continues the attempt, and returns whether it has ended.</summary>
		public bool Poll() {
			var state = socket.State; // read it first, because a frame may arrive just before the close
			if (state == SocketState.Open && !isSent) {
				isSent = true;
				socket.Send($"{{\"id\":{CommandId},\"age_ms\":{AgeMs},\"bye\":{new Bye { Key = Key }}}}");
			}
			while (reply == null) {
				var frame = socket.Receive();
				if (frame == null) break;
				reply = frame.Split('\n').Select(ParseReply).FirstOrDefault(line => line?.Id == CommandId);
			}
			return reply != null || state == SocketState.Closed || isLate();
		}

		public void Close() => socket.Close();

		static Reply ParseReply(string line) {
			try {
				return Reply.FromJson(JsonValue.Parse(line));
			} catch (FormatException) {
				return null;
			}
		}
	}
}
