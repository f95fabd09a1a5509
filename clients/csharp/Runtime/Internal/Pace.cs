namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// Limits the client to the server's command rate, by default 20 per second with bursts of 50. It also delays
	/// commands while the server is overloaded.
	/// </summary>
	sealed class Pace {
		sealed class Waiting {
			public Func<int, bool> Send;
			public Func<bool> Urgent;
		}

		readonly Loop loop;
		readonly Overload overload;
		readonly List<Waiting> normal = new List<Waiting>(), bulk = new List<Waiting>(); // they take turns
		long intervalMs = 55; // between two commands
		long burst = 40; // leaves the rest of the server's burst for transient commands
		long fullAt; // when the token bucket will be full again
		long pausedUntil;
		long transientAt = -1000; // when the last transient command was sent
		bool turn;

		public Pace(Loop loop) {
			this.loop = loop;
			overload = new Overload(loop);
		}

		/// <summary>
		/// Runs send now or later, in order. send receives the overload round, and returns whether it has sent
		/// anything. A bulk command does not delay others, and an urgent one does not wait for an overload to end.
		/// </summary>
		public void Run(Func<int, bool> send, bool isBulk, Func<bool> urgent) {
			(isBulk ? bulk : normal).Add(new Waiting { Send = send, Urgent = urgent });
			Go();
		}

		/// <summary>Sends the commands that are due.</summary>
		public void Go() {
			while (normal.Count + bulk.Count > 0 && Free()) {
				turn = !turn;
				var next = TakeNext(turn ? normal : bulk) ?? TakeNext(turn ? bulk : normal);
				if (next == null) return;
				if (!next.Send(overload.Round)) continue;
				fullAt += intervalMs;
				if (!next.Urgent()) overload.Sent();
			}
		}

		/// <summary>Removes and returns the first command of a lane that may go, or returns null.</summary>
		Waiting TakeNext(List<Waiting> lane) {
			var next = overload.Waiting ? lane.Find(one => one.Urgent()) : lane.FirstOrDefault();
			if (next != null) lane.Remove(next);
			return next;
		}

		/// <summary>
		/// Records the reply to a command of the given round. When a backoff ends, sending resumes without a burst.
		/// </summary>
		public void Record(int round, string scope, ErrorReply error) {
			if (overload.Record(round, scope, error)) Pause(0);
		}

		/// <summary>Returns whether a transient command may be sent now. One per second may bypass the queue.</summary>
		public bool AllowTransient() {
			if (!Free() && loop.Now - transientAt < 1000) return false;
			transientAt = loop.Now;
			fullAt += intervalMs;
			return true;
		}

		bool Free() {
			var now = loop.Now;
			fullAt = Math.Max(fullAt, now);
			return now >= pausedUntil && fullAt + intervalMs - now <= burst * intervalMs;
		}

		/// <summary>Stops sending for a time, and then resumes without a burst.</summary>
		public void Pause(long ms) {
			pausedUntil = loop.Now + ms;
			fullAt = Math.Max(fullAt, loop.Now + burst * intervalMs);
		}

		/// <summary>Halves the rate and the burst, because the server's limit is lower than assumed.</summary>
		public void Slower() {
			intervalMs = Math.Min(intervalMs * 2, 1000);
			burst = Math.Max(burst / 2, 1);
		}
	}
}
