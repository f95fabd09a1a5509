namespace Muster.Internal {
	using System;

	/// <summary>
	/// Keeps the client connected. It opens sockets, decides whether and when to reconnect after losing one, and tracks
	/// the server's time.
	/// </summary>
	sealed class Session {
		const int SteadyMs = 10000; // a link that lasts this long resets the backoff
		const int JumpMs = 2000; // more than a slow frame or a small clock adjustment

		readonly MusterClient client;
		readonly Loop loop;
		readonly Uri url;
		readonly Pace pace;
		readonly Token token;
		Link next; // the link that is being opened
		object dial; // identifies the dial that is waiting for a token
		Wait timer; // for the next dial
		int tries;
		bool ordered; // the server has requested the current delay
		bool plain; // the next connect omits subscriptions, because one may have made the last fail
		bool failureReported; // since the last connection
		string id = "";
		ulong attempt;
		long welcomedAt;
		long serverAhead; // the server's time minus the monotonic clock
		long lastNow, lastWall; // at the last Update
		int jumps, jumpsBeforeConnect;

		/// <summary>The established connection, or null while disconnected.</summary>
		public Link Link { get; private set; }
		public Connection Connection { get; private set; } = new Connection(ConnectionState.Idle);
		/// <summary>How many tokens in a row were refused.</summary>
		public int Refusals { get; private set; }
		/// <summary>Whether ServerTime is reliable: no clock has jumped since the server reported its time.</summary>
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
		/// Detects a jump of the wall clock. Sleep and a clock change look the same, so the client asks the server for
		/// the time. Durations never use the wall clock.
		/// </summary>
		public void NoticeJump() {
			long passed = loop.Now - lastNow, shown = loop.Clock.Wall - lastWall;
			lastNow += passed;
			lastWall += shown;
			var jumped = Math.Abs(shown - passed) >= JumpMs;
			if (jumped || passed >= JumpMs) loop.Post(Check); // a paused game may have lost its socket too
			if (!jumped) return;
			jumps++;
			KnowsTime = false;
			client.Activity.Slept(Math.Max(shown - passed, 0));
		}

		/// <summary>
		/// Reacts to a possible network change or sleep. It replaces a socket that does not respond quickly, and skips
		/// any backoff that the server did not request.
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

		/// <summary>Opens a new socket after a delay. The current socket stays in use until then.</summary>
		public void Redial(long ms) {
			timer?.Stop();
			timer = loop.After(ms, Dial);
		}

		/// <summary>Sends connect, which declares the session's whole desired state in one frame.</summary>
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
				client.Claims.Lose(); // the server may have started a new session, if only the reply was lost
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
			Link?.Discard(); // close the old socket only now that the new one is ready
			Link = link;
			next = null;
			id = reply.SessionId;
			Revision = reply.Revision;
			Refusals = 0;
			plain = failureReported = false;
			welcomedAt = loop.Now;
			timer?.Stop();
			if (jumps == jumpsBeforeConnect) SetTime(reply.ServerAt);
			else AskTime(link); // the time in the reply may be outdated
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
			if (code == Codes.TooFast && !opening) pace.Slower(); // while connecting, this code can also mean BUSY
			if (Codes.EndsToken(code) && next == null) token.Current = null;
			plain = opening && !plain && Codes.RejectsSubscription(code);

			// Retry if a new token may work, or if this client's own newer socket has taken over the session.
			var again = Codes.EndsToken(code) || (code == Codes.Replaced && link.Followed) ||
				(parting?.Reconnect ?? !Codes.Final(code));
			if (plain) Dial(); // the subscriptions then follow as commands, and fail individually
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

		/// <summary>
		/// Closes the session until the next Begin. With keep, it can be resumed during its grace period.
		/// </summary>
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

		/// <summary>
		/// Handles a failed request for a subscription: calls again after a backoff, or reports a final error.
		/// </summary>
		public void RetryOrReport(Link link, MusterException error, Action again) {
			if (link != Link) return; // the next connection requests everything again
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
