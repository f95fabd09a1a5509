namespace Muster.Internal {
	using System;

	/// <summary>What a client has learned about its network. It outlives the sockets.</summary>
	sealed class Patience {
		const int MinMs = 750, MaxMs = 5000, AfterMoveMs = 10000;
		const double HalfLifeMs = 60000;
		const int BytesPerMs = 4; // on the thinnest line that the client allows for

		readonly Loop loop;
		long learned, learnedAt, staysUntil;

		public Patience(Loop loop) {
			this.loop = loop;
			learnedAt = staysUntil = loop.Now;
		}

		/// <summary>How long an answer may take before it is late.</summary>
		public long Ms => Math.Max(MinMs, (long)(learned * Math.Pow(0.5, (loop.Now - learnedAt) / HalfLifeMs)));

		public void RecordRoundTrip(long ms) {
			learned = Math.Min(Math.Max(Ms, 2 * ms), MaxMs);
			learnedAt = loop.Now;
		}

		/// <summary>If the move was needless, its cause may recur, so the new socket gets time to deliver.</summary>
		public void RecordMove() => staysUntil = loop.Now + AfterMoveMs;

		/// <summary>Returns how long to wait for a probe that may be queued behind some bytes.</summary>
		public long ForProbe(int bytesAhead) => Math.Max(Ms + bytesAhead / BytesPerMs, staysUntil - loop.Now);
	}

	/// <summary>
	/// Tracks the silence of a socket that owes replies or beats. See "Late replies" in
	/// docs/internals/writing-an-sdk.md.
	/// </summary>
	sealed class Stall {
		const int QuickSpares = 3; // each later spare gets twice as long to open as the one before
		const int BeatSlackMs = 500; // how late a beat may be
		// The clients of a dead node all miss their beats at once, and would keep abandoning their slow handshakes.
		// The first spare gets this long to open, in case it has reached a frozen proxy. Each later one gets double.
		const int CrowdOpenMs = 3000;

		readonly Link link;
		readonly Session session;
		readonly Loop loop;
		long? due; // of the next step
		long silentSince;
		bool probing; // nothing has arrived since the last probe
		int probes; // since the last command
		int spares; // since the last data
		long crowdMs; // what the last spare got to open; 0 unless a beat was late

		public Stall(Link link, Session session, Loop loop) {
			this.link = link;
			this.session = session;
			this.loop = loop;
		}

		/// <summary>Whether a probe is late, and nothing has arrived since.</summary>
		public bool Active => spares > 0;

		public void ExpectReply() {
			probes = 0;
			due = due ?? loop.Now + session.Patience.Ms;
		}

		/// <summary>Ends the silence. If replies or beats are still owed, a new one begins.</summary>
		public void Reset(bool owed) {
			probing = false;
			spares = 0;
			crowdMs = 0;
			silentSince = loop.Now;
			due = null;
			if (owed) due = loop.Now + (session.Patience.Ms << Math.Min(probes, 2)); // a busy node gets fewer probes
		}

		bool IsBeatLate => link.BeatsAreDue && loop.Now >= silentSince + link.BeatMs + BeatSlackMs;

		public void Poll() {
			if (!probing && IsBeatLate) due = loop.Now;
			if (due == null || loop.Now < due) return;
			if (probing) OpenSpare();
			else Probe();
		}

		void Probe() {
			var sentAt = loop.Now;
			probing = true;
			probes++;
			due = sentAt + session.Patience.ForProbe(link.BytesAhead);
			var ping = new PingRequest { Beats = link.BeatMs > 0 }; // the first request may have been rate limited
			link.Start(new Link.Pending {
				Method = "ping", Body = ping.Freeze(), Transient = true, Failed = error => { },
				Take = reply => {
					session.Patience.RecordRoundTrip(loop.Now - sentAt);
					return true;
				},
			});
		}

		void OpenSpare() {
			spares++;
			if (IsBeatLate) crowdMs = Math.Max(CrowdOpenMs, 2 * crowdMs);
			var wait = (2 * session.Patience.Ms) << Math.Max(spares - QuickSpares, 0);
			due = loop.Now + Math.Max(wait, crowdMs);
			session.OpenSpare();
		}
	}
}
