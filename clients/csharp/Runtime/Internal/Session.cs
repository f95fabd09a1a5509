namespace Muster.Internal {
	using System;
	using System.Collections.Generic;

	/// <summary>
	/// Keeps the client connected. It opens sockets, decides whether and when to reconnect after losing one, and tracks
	/// the server's time.
	/// </summary>
	sealed class Session {
		/// <summary>The protocol revision of Muster 0.6, which this client requires.</summary>
		public const uint OldestRevision = 4;
		/// <summary>With this revision, the server rejects the ID of a session that it has ended.</summary>
		public const uint ClientRevision = 5;
		/// <summary>An older server rejects a strict bye with sign_out.</summary>
		public const uint SignOutRevision = 5;
		const int SteadyMs = 10000; // a link that lasts this long resets the backoff
		const int CloseCodeMs = 2000; // how long to wait for the close code after connect has failed
		const int JumpMs = 2000; // more than a slow frame or a small clock adjustment

		readonly MusterClient client;
		readonly Loop loop;
		readonly Uri url;
		readonly Token token;
		Link next; // the link that is being opened
		bool nextIsSpare; // it is wanted only while the established link is stalled
		object dial; // identifies the dial that is waiting for a token
		Wait timer; // for the next dial
		int tries;
		int failedConnects; // since the last connection
		bool tokenIsNew; // it was fetched for the socket that is being opened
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
		/// <summary>Why the session has ended, or null unless the client is closed.</summary>
		public MusterException Ending { get; private set; }
		public Pace Pace { get; }
		public Patience Patience { get; }
		public RepeatedFailures Failures { get; }
		/// <summary>How many tokens in a row were refused.</summary>
		public int Refusals { get; private set; }
		/// <summary>Whether ServerTime is reliable: no clock has jumped since the server reported its time.</summary>
		public bool KnowsTime { get; private set; }

		/// <summary>The protocol revision of the server.</summary>
		public uint Revision { get; private set; }
		/// <summary>How many connections the server has accepted.</summary>
		public int Connections { get; private set; }

		public Session(MusterClient client, Uri url) {
			this.client = client;
			this.url = url;
			loop = client.Loop;
			Pace = new Pace(loop);
			Patience = new Patience(loop);
			Failures = new RepeatedFailures(Report);
			token = new Token(client.Options.Token, this, loop);
			lastNow = loop.Now;
			lastWall = loop.Clock.Wall;
			serverAhead = lastWall - lastNow;
		}

		public long ServerTime => loop.Now + serverAhead;
		public bool Begun => Connection.State != ConnectionState.Idle && Connection.State != ConnectionState.Closed;
		public bool IsSuspended => Connection.State == ConnectionState.Suspended;
		public bool InBackground => client.Activity.Background;
		public void Report(MusterException error) => client.Report(error);
		/// <summary>The server has accepted a new token, which does not allow the denied subscriptions.</summary>
		public void Refreshed(List<string> denied) => client.Refreshed(denied);

		/// <summary>Stops sending, and connects with the current token to find out whose it is.</summary>
		public void ReconnectWithToken(string reason) {
			Link?.End(0, reason);
			Dial();
		}

		public void Poll() {
			NoticeJump();
			Link?.Poll();
			next?.Poll();
			Pace.Go();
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
			tries = Refusals = failedConnects = 0;
			failureReported = plain = false;
			Ending = null;
			Become(ConnectionState.Connecting);
			loop.Post(Dial);
		}

		/// <summary>
		/// Opens a socket beside a stalled one. It replaces one that is still opening, which may lead to the dead node.
		/// </summary>
		public void OpenSpare() {
			if (next != null && !next.Opened) {
				next.Discard();
				Open();
			} else if (token.Current != null && dial == null && !Link.Followed) { // a failed connect has its backoff
				nextIsSpare = true;
				tokenIsNew = false;
				Open();
			}
		}

		void DropSpare() {
			if (!nextIsSpare) return;
			nextIsSpare = false;
			next?.Discard();
			next = null;
		}

		void Dial() {
			timer?.Stop();
			DropSpare();
			if (next != null || dial != null || !Begun || IsSuspended) return;
			if (Connection.State == ConnectionState.Waiting) {
				Become(ConnectionState.Connecting, Connection.Code, Connection.Reason);
			}
			var mine = dial = new object();
			tokenIsNew = token.Current == null;
			if (!tokenIsNew) {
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
				Retry(false, 0, error.Message);
			});
		}

		void Open() {
			dial = null;
			client.ExpectIdentity(token.Current);
			next = new Link(OpenSocket(), this, loop, Pace);
		}

		public ISocket OpenSocket() => client.Options.Socket?.Invoke(url) ?? OpenDefaultSocket();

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
			if (Link != null && Link.Stalled) {
				nextIsSpare = false;
				Link.Abandoned = true;
				Patience.RecordMove();
			} else if (nextIsSpare) { // the old socket has recovered
				DropSpare();
				return;
			}
			if (Link != null) Link.Followed = true;
			jumpsBeforeConnect = jumps;
			attempt = Math.Max(attempt + 1, (ulong)Math.Max(ServerTime, 0));
			var connect = new Connect { Token = token.Current, SessionId = id, Attempt = attempt, Resends = false };
			var take = client.Declare(connect, plain);
			link.Call(connect, part => {
				if (link == next && part.Revision < OldestRevision) {
					RefuseOldServer(part.Revision);
					return;
				}
				if (link == next) Welcome(link, connect, part);
				take(part);
			}, error => {
				if (link.PingMs > 0) return;
				client.Claims.Lose(); // the server may have started a new session, if only the reply was lost
				if (error.Code != 0) link.Rejection = error;
				// Only the close code tells a revoked token from an invalid one.
				var waited = loop.Passed(error.Retryable ? 0 : CloseCodeMs);
				loop.When(() => link.Parting != null || waited(), () => link.End(error.Code, error.Reply.Message));
			}, part => part.Done);
		}

		void RefuseOldServer(uint revision) {
			var reason = $"this client needs Muster 0.6 or later, but the server is older (revision {revision})";
			var error = new MusterException(ErrorNames.ServerTooOld, reason);
			Report(error);
			End(error, Queued.FailCallers, resumable: true);
		}

		void Welcome(Link link, Connect connect, ConnectReply reply) {
			link.PingMs = reply.PingMs > 0 ? (long)reply.PingMs : 20000;
			link.ExpectBeats(reply.BeatMs);
			Link?.Discard(); // close the old socket only now that the new one is ready
			Link = link;
			next = null;
			id = reply.SessionId;
			Revision = reply.Revision;
			Connections++;
			Pace.Adopt(reply.Limits);
			Refusals = failedConnects = 0;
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
			if (opening && nextIsSpare) {
				DropSpare();
				return;
			}
			if (opening) {
				next = null;
			} else {
				Drop();
				if (loop.Now - welcomedAt > SteadyMs) tries = 0;
			}
			var cause = CauseOfLoss(link, code, reason);
			code = (int)cause.Code;
			reason = cause.Reason;
			if (opening && !link.Opened) reason = ReportConnectFailure(reason);
			if (code == Codes.TooFast && !opening) Pace.Slower(); // while connecting, this code can also mean BUSY
			if (Codes.EndsToken(code) && next == null) token.Current = null;
			plain = opening && !plain && Codes.RejectsSubscription(code);

			// Retry if a new token may work, or if this client's own newer socket has taken over the session.
			var again = cause.Reconnect || Codes.EndsToken(code) || (code == Codes.Replaced && link.Followed);
			if (plain) Dial(); // the subscriptions then follow as commands, and fail individually
			else if (again) Retry(opening, code, reason, cause.RetryAfterMs);
			else if (!opening || Link == null) client.Refused(code, reason, link.Rejection);
		}

		/// <summary>Combines the error reply to connect, the disconnect push and the socket's own close.</summary>
		static DisconnectPush CauseOfLoss(Link link, int code, string reason) {
			var cause = link.Parting ?? new DisconnectPush { Reconnect = !Codes.Final(code) };
			if (cause.Code == 0) cause.Code = (uint)code;
			if (cause.Reason == "") cause.Reason = reason;
			var error = link.Rejection?.Reply;
			if (error == null) return cause;
			if (error.Message != "") cause.Reason = error.Message; // it is more specific
			cause.RetryAfterMs = Math.Max(cause.RetryAfterMs, error.RetryAfterMs);
			if (Codes.Final((int)cause.Code)) return cause;
			cause.Code = error.Code;
			cause.Reconnect = error.Retryable;
			return cause;
		}

		/// <summary>Raises Error unless it has done so in this outage, and returns the reason.</summary>
		string ReportConnectFailure(string cause) {
			var reason = $"cannot connect to {url.GetLeftPart(UriPartial.Path)}" + (cause == "" ? "" : ": " + cause);
			if (!failureReported) Report(new MusterException(ErrorNames.ConnectFailed, reason, true));
			failureReported = true;
			return reason;
		}

		/// <summary>Reconnects after a backoff, and reports the causes that may never go away.</summary>
		void Retry(bool opening, int code, string reason, ulong retryAfterMs = 0) {
			var slower = 1;
			if (Codes.RefusesToken(code) || (Codes.EndsToken(code) && opening && tokenIsNew)) {
				var name = Codes.RefusesToken(code) ? ErrorNames.Unauthorized : ErrorNames.TokenExpired;
				Report(new MusterException(name, reason, true, code));
				slower = 1 << Math.Min(Refusals++, 4);
			} else if (Codes.BlamesFrame(code)) {
				Report(new MusterException("UNREADABLE", $"closed with code {code}: {reason}", true, code));
			} else if (opening && !Codes.MeansOverload(code) && ++failedConnects == RepeatedFailures.Limit) {
				ReportConnectFailure(code == 0 ? reason : $"{reason} (code {code})".Trim());
			}
			ordered = retryAfterMs > 0;
			Redial(loop.Backoff(tries++, retryAfterMs) * slower);
			if (Link == null && next == null) Become(ConnectionState.Waiting, code, reason);
		}

		void Drop() {
			DropSpare();
			Link?.Discard();
			Link = null;
			token.Stop();
			client.Lost();
		}

		void Disconnect() {
			timer?.Stop();
			next?.Discard();
			next = null;
			dial = null;
			Drop();
		}

		/// <summary>Disconnects until Resume. Calls wait, as they do during an outage.</summary>
		public void Suspend() {
			Disconnect();
			Become(ConnectionState.Suspended);
		}

		public void Resume() {
			if (!IsSuspended) return;
			tries = 0;
			Become(ConnectionState.Connecting);
			loop.Post(Dial);
		}

		/// <summary>
		/// Closes the session until the next Begin, and fails the waiting calls with error. If it is resumable, the
		/// next connect continues it during its grace period.
		/// </summary>
		public void End(MusterException error, Queued queued, bool resumable) {
			if (!resumable) id = "";
			if (!Begun) return;
			token.Current = null; // the next connect may be another user's
			Disconnect();
			Ending = error;
			Become(ConnectionState.Closed, error.Code, error.Name == ErrorNames.Closed ? "" : error.Reply.Message);
			client.Sending.End(error, queued);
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
