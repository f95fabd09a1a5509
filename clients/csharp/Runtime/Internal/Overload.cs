namespace Muster.Internal {
	using System;

	/// <summary>
	/// Makes the client back off as a whole: after a BUSY, commands wait for one deadline, and then go one at a time
	/// until the server accepts one. See "Back off together" in docs/internals/writing-an-sdk.md.
	/// </summary>
	sealed class Overload {
		const int MaxLevel = 4; // for a jitter of up to 3.2 s
		const int ProbeMs = 1000; // how long an unanswered probe holds up the next one

		readonly Loop loop;
		bool probing;
		int level;
		long jitter, until;
		string suspect; // the scope whose BUSY began the last wait

		public Overload(Loop loop) { this.loop = loop; }

		/// <summary>Counts the waits. A reply from an earlier round reveals nothing new about the load.</summary>
		public int Round { get; private set; }
		/// <summary>Whether commands must wait now.</summary>
		public bool Waiting => probing && loop.Now < until;

		/// <summary>Notes that a command was sent, which is a probe if the client is backing off.</summary>
		public void Sent() => until = loop.Now + ProbeMs;

		/// <summary>
		/// Records the reply to a command of the given round, and returns whether it ends the backoff.
		/// </summary>
		public bool Record(int round, string scope, ErrorReply error) {
			var wasProbing = probing;
			if (error?.Code != Codes.Busy) {
				if (round != Round) return false;
				probing = false;
				level = Math.Max(level - 1, 0);
				if (scope == suspect) suspect = null;
				return wasProbing;
			}
			if (round == Round && (wasProbing || scope != suspect)) {
				Round++;
				probing = true;
				suspect = scope;
				jitter = loop.Backoff(level);
				until = 0;
				level = Math.Min(level + 1, MaxLevel);
			}
			until = Math.Max(until, loop.Now + (long)error.RetryAfterMs + jitter);
			return false;
		}
	}
}
