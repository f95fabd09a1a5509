namespace Muster.Internal {
	using System;

	/// <summary>Stays connected: opens sockets, decides what follows when one is lost, and knows the time.</summary>
	sealed class Session {
		const int SteadyMs = 10000; // a link that lived so long starts the back-off anew
		const int JumpMs = 2000; // what a slow frame, and clocks that are set a little, do not reach

		readonly MusterClient client;
		readonly Loop loop;
		readonly Uri url;
		readonly Pace pace;
		readonly Token token;
		Link next; // being opened
		object dial; // while its token is fetched
		Wait timer; // for the next dial
		int tries;
		bool ordered; // the server has said how long to wait
		bool plain; // the last connect was refused, and perhaps not for itself
		bool failureReported; // since the last connection
		string id = "";
		ulong attempt;
		long welcomedAt;
		long serverAhead; // of the monotonic clock
		long lastNow, lastWall; // at the last Update
		int jumps, jumpsBeforeConnect;

		/// <summary>Answers commands; null while there is no connection.</summary>
		public Link Link { get; private set; }
		public Connection Connection { get; private set; } = new Connection(ConnectionState.Idle);
		/// <summary>How many tokens in a row were refused.</summary>
		public int Refusals { get; private set; }
		/// <summary>The clocks have not jumped since the server has said its time.</summary>
		public bool KnowsTime { get; private set; }

		/// <summary>The protocol revision of the server. Before revision 1, it cannot withdraw a write.</summary>
		public uint Revision { get; private set; }

		public Session(MusterClient client, Uri url) {
			this.client = client;
			this.url = url;
			loop = client.Loop;
			pace = new Pace(loop);
			token = new Token(client.Options.Token, this, loop);
			lastNow = loop.Now;
			lastWall = loop.Clock.Wall;
			serverAhead = lastWall - lastNow;
		}

		public long ServerTime => loop.Now + serverAhead;
		public bool Begun => Connection.State != ConnectionState.Idle && Connection.State != ConnectionState.Closed;
		public void Report(MusterException error) => client.Report(error);
		/// <summary>The server has accepted a new token, which may show other profiles.</summary>
		public void Refreshed() => client.ProfileCache.RequestAll();

		public void Poll() {
			NoticeJump();
			Link?.Poll();
			next?.Poll();
			pace.Go();
		}

		/// <summary>
		/// Sleep, and a clock that is set forward, look the same from here: the server says which it was. No duration
		/// is counted by the wall clock.
		/// </summary>
		public void NoticeJump() {
			long passed = loop.Now - lastNow, shown = loop.Clock.Wall - lastWall;
			lastNow += passed;
			lastWall += shown;
			var jumped = Math.Abs(shown - passed) >= JumpMs;
			if (jumped || passed >= JumpMs) loop.Post(Check); // a game that was paused may have lost its socket, too
			if (!jumped) return;
			jumps++;
			KnowsTime = false;
			client.Activity.Slept(Math.Max(shown - passed, 0));
		}

		/// <summary>
		/// The network may be another one, or the machine have slept: a socket that does not answer soon is replaced,
		/// and no delay is sat out that the server did not order.
		/// </summary>
		public void Check() {
			tries = 0;
			Link?.Check();
			next?.Check();
			if (Connection.State == ConnectionState.Waiting && !ordered) Dial();
		}

		public void AskTime(Link link) {
			var before = jumps;
			link.Call(new PingRequest(), pong => {
				if (before == jumps) SetTime(pong.ServerAt);
				else AskTime(link);
			}, error => link.End(Codes.Silent, error.Message));
		}

		void SetTime(ulong serverAt) {
			serverAhead = (long)serverAt - loop.Now;
			KnowsTime = true;
			loop.Post(client.Writes.SendReady);
		}

		void Become(ConnectionState state, int code = 0, string reason = "") {
			Connection = new Connection(state, code, reason);
			client.Show(Connection);
		}

		public void Begin() {
			if (Begun) return;
			tries = Refusals = 0;
			failureReported = false;
			Become(ConnectionState.Connecting);
			loop.Post(Dial);
		}

		void Dial() {
			timer?.Stop();
			if (next != null || dial != null || !Begun) return;
			if (Connection.State == ConnectionState.Waiting) {
				Become(ConnectionState.Connecting, Connection.Code, Connection.Reason);
			}
			var mine = dial = new object();
			if (token.Current != null) {
				Open();
				return;
			}
			loop.Then(token.Fetch(), fetched => {
				if (dial != mine) return;
				token.Current = fetched;
				Open();
			}, error => {
				if (dial != mine) return;
				dial = null;
				Report(error);
				Retry(0, error.Message);
			});
		}

		void Open() {
			dial = null;
			next = new Link(client.Options.Socket?.Invoke(url) ?? OpenDefaultSocket(), this, loop, pace);
		}

#if UNITY_WEBGL && !UNITY_EDITOR
		ISocket OpenDefaultSocket() => new WebGLSocket(url);
#else
		ISocket OpenDefaultSocket() => new NetSocket(url);
#endif

		/// <summary>Takes a new socket after a time. The present one serves until then.</summary>
		public void Redial(long ms) {
			timer?.Stop();
			timer = loop.After(ms, Dial);
		}

		/// <summary>Says all that this session wants, in one frame.</summary>
		public void Opened(Link link) {
			if (Link != null) Link.Followed = true;
			jumpsBeforeConnect = jumps;
			attempt = Math.Max(attempt + 1, (ulong)Math.Max(ServerTime, 0));
			var connect = new Connect { Token = token.Current, SessionId = id, Attempt = attempt, Resends = false };
			var take = client.Declare(connect, plain);
			link.Call(connect, part => {
				if (link == next) Welcome(link, connect, part);
				take(part);
			}, error => {
				if (link.PingMs > 0) return;
				client.Claims.Lose(); // perhaps the session has begun anew, and only the answer is lost
				link.Parting = link.Parting ?? new DisconnectPush {
					Code = error.Reply.Code, Reason = error.Reply.Message, Reconnect = error.Retryable,
					RetryAfterMs = error.Reply.RetryAfterMs,
				};
				if (error.Code != 0) link.Parting.Reason = error.Reply.Message; // it is more specific than the push
				link.End(error.Code, error.Reply.Message);
			}, part => part.Done);
		}

		void Welcome(Link link, Connect connect, ConnectReply reply) {
			link.PingMs = reply.PingMs > 0 ? (long)reply.PingMs : 20000;
			Link?.Discard(); // make before break: the new socket is there
			Link = link;
			next = null;
			id = reply.SessionId;
			Revision = reply.Revision;
			Refusals = 0;
			plain = failureReported = false;
			welcomedAt = loop.Now;
			timer?.Stop();
			if (jumps == jumpsBeforeConnect) SetTime(reply.ServerAt);
			else AskTime(link); // the answer may have waited for long
			token.RenewBefore(reply.ExpAt);
			Become(ConnectionState.Connected);
			client.Welcome(connect, reply);
		}

		public void Pushed(Link link, Push push) {
			client.Take(link, push);
			link.Parting = push.Disconnect ?? link.Parting;
			if (push.SessionRevoked != null) {
				link.Parting = new DisconnectPush { Code = Codes.Revoked, Reason = push.SessionRevoked.Reason };
			}
			if (push.Reconnect != null) Redial((long)push.Reconnect.RetryAfterMs);
		}

		public void Lost(Link link, int code, string reason) {
			var opening = link == next;
			if (opening) {
				next = null;
			} else {
				Drop();
				if (loop.Now - welcomedAt > SteadyMs) tries = 0;
			}
			var parting = link.Parting;
			if (parting?.Code > 0) code = (int)parting.Code;
			if (!string.IsNullOrEmpty(parting?.Reason)) reason = parting.Reason;
			if (opening && !link.Opened) reason = ReportConnectFailure(reason);
			if (code == Codes.TooFast && !opening) pace.Slower(); // a connect gets that code for BUSY, too
			if (Codes.EndsToken(code) && next == null) token.Current = null;
			plain = opening && !plain && Codes.RefusesWish(code);

			// The next token may be good, and a socket of this very client may have taken the session.
			var again = Codes.EndsToken(code) || (code == Codes.Replaced && link.Followed) ||
				(parting?.Reconnect ?? !Codes.Final(code));
			if (plain) Dial(); // then each wish is refused by itself
			else if (again) Retry(code, reason, parting?.RetryAfterMs ?? 0);
			else if (!opening || Link == null) End(code, reason);
		}

		/// <summary>Raises Error for the first socket of an outage that doesn't open, and returns the reason.</summary>
		string ReportConnectFailure(string cause) {
			var reason = $"cannot connect to {url.GetLeftPart(UriPartial.Path)}" + (cause == "" ? "" : ": " + cause);
			if (!failureReported) Report(new MusterException(ErrorNames.ConnectFailed, reason, true));
			failureReported = true;
			return reason;
		}

		void Retry(int code, string reason, ulong retryAfterMs = 0) {
			var slower = 1;
			if (Codes.RefusesToken(code)) {
				Report(new MusterException("UNAUTHORIZED", reason, true, code));
				slower = 1 << Math.Min(Refusals++, 4);
			}
			ordered = retryAfterMs > 0;
			Redial(loop.Backoff(tries++, retryAfterMs) * slower);
			if (Link == null && next == null) Become(ConnectionState.Waiting, code, reason);
		}

		void Drop() {
			Link?.Discard();
			Link = null;
			token.Stop();
			client.Lost();
		}

		/// <summary>It is over until Begin. A session that is kept can be resumed while its grace runs.</summary>
		public void End(int code = 0, string reason = "", bool keep = true) {
			if (!keep) id = "";
			if (!Begun) return;
			timer?.Stop();
			next?.Discard();
			next = null;
			dial = null;
			token.Current = null; // the next connect may be another user's
			Drop();
			Become(ConnectionState.Closed, code, reason);
			client.Sending.End(code == 0 ? new MusterException("CLOSED", "the client was closed") :
				new MusterException("REFUSED", reason, code: code));
		}

		/// <summary>A wish was refused: it is tried again if that can help, else the application hears of it.</summary>
		public void Amiss(Link link, MusterException error, Action again) {
			if (link != Link) return; // the next connect declares it all
			if (!error.Retryable) {
				Report(error);
				return;
			}
			loop.After(loop.Backoff(3, error.Reply.RetryAfterMs), () => {
				if (link == Link) again();
			});
		}
	}
}
