namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// Sends at the server's rate: 20 commands a second and 50 at once, unless it says to slow down. It holds commands
	/// back while the server is overloaded.
	/// </summary>
	sealed class Pace {
		sealed class Waiting {
			public Func<int, bool> Send;
			public Func<bool> Urgent;
		}

		readonly Loop loop;
		readonly Overload overload;
		readonly List<Waiting> few = new List<Waiting>(), many = new List<Waiting>(); // they take turns
		long each = 55; // ms
		long burst = 40; // the rest is for what cannot wait
		long full; // when so many may go at once again
		long pausedUntil;
		long slipped = -1000; // when the last one went that could not wait
		bool turn;

		public Pace(Loop loop) {
			this.loop = loop;
			overload = new Overload(loop);
		}

		/// <summary>
		/// Runs send now or later, in order. It takes the round of the overload, and returns whether it has sent
		/// anything. One of many does not hold up the others, and an urgent one does not wait for an overload to end.
		/// </summary>
		public void Run(Func<int, bool> send, bool oneOfMany, Func<bool> urgent) {
			(oneOfMany ? many : few).Add(new Waiting { Send = send, Urgent = urgent });
			Go();
		}

		/// <summary>Runs those whose time has come.</summary>
		public void Go() {
			while (few.Count + many.Count > 0 && Free()) {
				turn = !turn;
				var next = TakeNext(turn ? few : many) ?? TakeNext(turn ? many : few);
				if (next == null) return;
				if (!next.Send(overload.Round)) continue;
				full += each;
				if (!next.Urgent()) overload.Sent();
			}
		}

		/// <summary>Removes and returns the first command of a lane that may go, or returns null.</summary>
		Waiting TakeNext(List<Waiting> lane) {
			var next = overload.Waiting ? lane.Find(one => one.Urgent()) : lane.FirstOrDefault();
			if (next != null) lane.Remove(next);
			return next;
		}

		/// <summary>Takes the answer to a command of the given round. A backoff does not end with a burst.</summary>
		public void Record(int round, string scope, ErrorReply error) {
			if (overload.Record(round, scope, error)) Pause(0);
		}

		/// <summary>Whether one that cannot wait may go now. One a second may, ahead of the others.</summary>
		public bool Slip() {
			if (!Free() && loop.Now - slipped < 1000) return false;
			slipped = loop.Now;
			full += each;
			return true;
		}

		bool Free() {
			var now = loop.Now;
			full = Math.Max(full, now);
			return now >= pausedUntil && full + each - now <= burst * each;
		}

		/// <summary>The server takes nothing for a time, and few at once then.</summary>
		public void Pause(long ms) {
			pausedUntil = loop.Now + ms;
			full = Math.Max(full, loop.Now + burst * each);
		}

		/// <summary>The server takes less than that.</summary>
		public void Slower() {
			each = Math.Min(each * 2, 1000);
			burst = Math.Max(burst / 2, 1);
		}
	}
}
