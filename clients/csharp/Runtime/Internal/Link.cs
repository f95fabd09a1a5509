namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;
	using System.Text;

	/// <summary>Wraps one socket. It matches replies to commands, and detects an unresponsive server.</summary>
	sealed class Link {
		public const int AnswerMs = 10000;
		const int PingLateMs = 1000;
		const int AliveMs = 2000; // how long a liveness check waits for any frame
		const int MaxCalls = 2000; // the limit of commands that wait to be sent or answered
		const int MaxFrames = 2048; // in one Update

		// Commands that come in large numbers, and must not delay interactive ones.
		static readonly string[] bulkMethods = { "watch", "room.leave" };

		/// <summary>A command that is waiting for the rate limit or for its reply.</summary>
		public sealed class Pending {
			public Link Link;
			public ulong Id;
			public string Method, Subject;
			public string Options = ""; // fields beside the ID, each followed by a comma
			public JsonValue Body;
			public bool Bulk, Urgent;
			public bool Transient; // the caller paces it, and it is not repeated
			public int Round; // Overload.Round when the command was sent
			public bool Sent; // false again after the server has rate limited it
			public Func<Reply, bool> Take; // handles a reply, and returns true for its last part
			public Action<MusterException> Failed;
			public Wait Timer;

			/// <summary>Whether the server owes a reply. Connect and ping have their own timeouts.</summary>
			public bool Owed => Sent && Method != "connect" && Method != "ping";

			/// <summary>The room, or else the method. A BUSY error may apply to just one scope.</summary>
			public string Scope => Body["room"].IsNull ? Method : Body["room"].AsString;

			/// <summary>Allows the command to be sent even while the client backs off.</summary>
			public void Hurry() {
				Urgent = true;
				Link.pace.Go();
			}

			/// <summary>Removes the command if it has not been sent, and returns whether it did.</summary>
			public bool Withdraw() {
				if (Sent || !Link.calls.ContainsKey(Id)) return false;
				Link.Forget(this);
				return true;
			}
		}

		readonly ISocket socket;
		readonly Session session;
		readonly Loop loop;
		readonly Pace pace;
		readonly Stall stall;
		readonly SortedDictionary<ulong, Pending> calls = new SortedDictionary<ulong, Pending>();
		ulong lastId;
		long receivedAt, sentAt; // when the last frame was received and sent
		long silentAt; // the deadline of the running liveness check, or 0
		int incomingBytes; // the size of the next frame, if a beat has announced it
		bool gone;

		/// <summary>The longest time between server pings. It is 0 until the server has accepted connect.</summary>
		public long PingMs;
		/// <summary>The longest time between beats, or 0 if the server sends none.</summary>
		public long BeatMs { get; private set; }
		public bool BeatsAreDue => BeatMs > 0 && !session.InBackground;
		/// <summary>The reason that the server gave before it closed the socket.</summary>
		public DisconnectPush Parting;
		/// <summary>The error that the server replied to connect with.</summary>
		public MusterException Rejection;
		/// <summary>Whether a newer socket of this client is taking over the session.</summary>
		public bool Followed;
		/// <summary>Whether it is followed because it has stalled.</summary>
		public bool Abandoned;
		public bool Stalled => stall.Active;
		/// <summary>The size of the commands that await replies, and of a frame that a beat has announced.</summary>
		public int BytesAhead =>
			incomingBytes + calls.Values.Where(c => c.Owed).Sum(c => Encoding.UTF8.GetByteCount(c.Body.ToString()));
		/// <summary>Whether the WebSocket handshake has succeeded.</summary>
		public bool Opened { get; private set; }

		public Link(ISocket socket, Session session, Loop loop, Pace pace) {
			this.socket = socket;
			this.session = session;
			this.loop = loop;
			this.pace = pace;
			stall = new Stall(this, session, loop);
			receivedAt = loop.Now;
		}

		/// <summary>Processes the received frames. Each frame's callbacks run before the next frame is read.</summary>
		public void Poll() {
			var state = socket.State; // read it first, because a frame may arrive just before the close
			if (state == SocketState.Open && !Opened) {
				Opened = true;
				receivedAt = loop.Now;
				silentAt = 0;
				session.Opened(this);
			}
			for (var n = 0; !gone; n++) {
				if (n == MaxFrames) return;
				var frame = socket.Receive();
				if (frame == null) break;
				receivedAt = loop.Now;
				silentAt = 0;
				incomingBytes = 0;
				foreach (var line in frame.Split('\n')) Take(line);
				RecordLife();
				// A ping may be stuck behind a backlog of frames, so answer it in advance.
				if (PingMs > 0 && receivedAt - sentAt >= PingMs + PingLateMs) Write("{}");
				loop.Run();
			}
			if (state == SocketState.Closed) End(socket.CloseCode, socket.CloseReason ?? "");
			else if (silentAt != 0 && loop.Now >= silentAt) End(Codes.Silent, "the server stopped responding");
			else if (loop.Now - receivedAt >= (PingMs > 0 ? PingMs + PingLateMs : AnswerMs)) {
				Probe(PingMs > 0 ? AliveMs : 0);
			}
			if ((socket as NetSocket)?.TakeProgress() == true) RecordLife();
			if (!gone) stall.Poll();
		}

		/// <summary>Asks for beats, if the server has announced their interval.</summary>
		public void ExpectBeats(long ms) {
			BeatMs = ms;
			if (ms > 0) Tell(new PingRequest { Beats = true });
		}

		void RecordLife() => stall.Reset(calls.Count > 0 && calls.Values.Any(c => c.Owed));

		/// <summary>Checks that the connection is alive, and closes it unless a frame arrives within 2 s.</summary>
		public void Check() {
			if (!Opened || PingMs > 0) Probe(AliveMs); // not while connect is pending, which can be slow
		}

		void Probe(long ms) {
			if (silentAt != 0 || gone) return;
			silentAt = loop.Now + ms;
			if (PingMs > 0) session.AskTime(this);
		}

		/// <summary>Sends a command that has no reply.</summary>
		public void Tell<T>(Request<T> request) where T : Message => Write($"{{\"{request.Method}\":{request}}}");

		/// <summary>
		/// Sends a transient command, such as typing, or drops it if the rate limit is exhausted. Returns whether it
		/// was sent.
		/// </summary>
		public bool Offer<T>(Request<T> request) where T : Message {
			var allowed = pace.AllowTransient();
			if (allowed) Tell(request);
			return allowed;
		}

		void Write(string frame) {
			sentAt = loop.Now;
			if (!gone) socket.Send(frame);
		}

		/// <summary>
		/// Sends a command when the rate limit allows. answered runs while the reply's frame is read, and failed runs
		/// afterward. If the reply has several parts, last identifies the final one. A bulk command does not delay
		/// others.
		/// </summary>
		public void Call<T>(Request<T> request, Action<T> answered, Action<MusterException> failed,
			Func<T, bool> last = null, JsonValue body = null, bool bulk = false) where T : Message {
			var call = new Pending { Method = request.Method, Failed = failed, Bulk = bulk };
			try {
				call.Body = body ?? request.Freeze();
			} catch (MusterException error) {
				Fail(call, error);
				return;
			}
			call.Take = reply => {
				var answer = request.AnswerIn(reply) ?? throw new FormatException("wrong reply to " + call.Method);
				answered(answer);
				return last == null || last(answer);
			};
			Start(call);
		}

		public void Start(Pending call) {
			call.Link = this;
			call.Urgent = Rules.SkipsBackoff(call.Method);
			call.Subject = SubjectOf(call.Method, call.Body);
			// A command must not overtake an earlier one with the same subject, so it waits in the same queue.
			var earlier = call.Subject == null ? null : calls.Values.LastOrDefault(c => c.Subject == call.Subject);
			call.Bulk = earlier?.Bulk ?? (call.Bulk || bulkMethods.Contains(call.Method));
			if (gone) Fail(call, Lost(true));
			else if (calls.Count < MaxCalls) Queue(call);
			else Fail(call, new MusterException("QUEUE_FULL", "too many commands are queued", true));
		}

		static string SubjectOf(string method, JsonValue body) {
			if (!Rules.LastWins(method) && method != "client_state") return null;
			return $"{method.Split('.')[0]} {body["user"].AsString}\n{body["room"].AsString}\n{body["id"].AsString}";
		}

		/// <summary>Queues a call under a new ID, so that a reply to its old ID is ignored.</summary>
		void Queue(Pending call) {
			Forget(call);
			var id = call.Id = ++lastId;
			call.Sent = false;
			calls[id] = call;
			// Casts, connect and the ping of a liveness check skip the queue.
			if (call.Transient || call.Method == "connect" || (call.Method == "ping" && silentAt != 0)) Transmit(id, 0);
			else pace.Run(round => Transmit(id, round), call.Bulk, () => call.Urgent);
		}

		bool Transmit(ulong id, int round) {
			if (!calls.TryGetValue(id, out var call)) return false;
			call.Sent = true;
			call.Round = round;
			if (call.Owed) stall.ExpectReply();
			call.Timer = loop.After(AnswerMs,
				() => Fail(call, new MusterException("TIMEOUT", call.Method + " timed out", true)));
			Write($"{{\"id\":{id},{call.Options}\"{call.Method}\":{call.Body}}}");
			return true;
		}

		void Forget(Pending call) {
			call.Timer?.Stop();
			calls.Remove(call.Id);
		}

		void Fail(Pending call, MusterException error) {
			Forget(call);
			if (!gone && !call.Transient && PingMs > 0) session.Failures.Record(call, error);
			loop.Post(() => call.Failed(error));
		}

		void Take(string line) {
			if (gone || line.Length == 0) return;
			try {
				var json = JsonValue.Parse(line);
				var reply = Reply.FromJson(json) ?? throw new FormatException("null");
				if (reply.Id != 0) Answer(reply);
				else if (reply.Push?.Beat != null) incomingBytes = (int)reply.Push.Beat.NextBytes;
				else if (reply.Push != null) session.Pushed(this, reply.Push);
				else if (reply.Error != null) TakeError(reply.Error);
				else if (json.Members.Count == 0) Write("{}");
			} catch (FormatException e) {
				session.Report(new MusterException("BAD_MESSAGE", "invalid message from the server: " + e.Message));
			}
		}

		/// <summary>Handles the error of a command without an ID. A rate limit only drops it.</summary>
		void TakeError(ErrorReply error) {
			if (error.Code != Codes.RateLimited) session.Report(new MusterException(error));
		}

		void Answer(Reply reply) {
			if (!calls.TryGetValue(reply.Id, out var call)) return;
			var error = reply.Error;
			if (!call.Urgent && error?.Code != Codes.RateLimited) pace.Record(call.Round, call.Scope, error);
			if (error == null) {
				session.Failures.Record(call, null);
				if (call.Take(reply)) Forget(call);
			} else if (error.Code == Codes.RateLimited && PingMs > 0 && !call.Transient) {
				Resend(call, error.RetryAfterMs > 0 ? (long)error.RetryAfterMs : 1000);
			} else {
				Fail(call, new MusterException(error));
			}
		}

		/// <summary>
		/// Resends a rate-limited command after a delay. Later commands with the same subject may have overtaken it, so
		/// they are resent too.
		/// </summary>
		void Resend(Pending call, long ms) {
			if (call.Subject == null) {
				pace.Pause(0); // the budget may be the user's, which the other commands share
				call.Sent = false;
				call.Timer.Stop();
				call.Timer = loop.After(ms, () => Queue(call));
				return;
			}
			pace.Pause(ms);
			foreach (var c in calls.Values.Where(c => c.Id >= call.Id && c.Subject == call.Subject).ToList()) Queue(c);
		}

		/// <summary>Closes the socket and reports the code at once, without waiting for the peer.</summary>
		public void End(int code, string reason) {
			if (gone) return;
			Discard(code);
			session.Lost(this, code, reason);
		}

		/// <summary>Closes the socket without notifying the session.</summary>
		public void Discard(int code = 0) {
			if (gone) return;
			gone = true;
			socket.Close();
			foreach (var call in calls.Values.ToList()) {
				var unreadable = call.Sent && Codes.Unreadable(code);
				var repeat = Abandoned && !call.Transient && !Rules.IsWrite(call.Method, call.Body); // a query
				Fail(call, unreadable ? new MusterException("UNREADABLE", $"closed with code {code}", true) :
					Lost(!call.Sent || repeat || code == Codes.TooFast));
			}
		}

		static MusterException Lost(bool heldBack) =>
			new MusterException("DISCONNECTED", "connection lost before the reply", true) { HeldBack = heldBack };
	}
}
