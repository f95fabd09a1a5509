namespace Muster {
	using System;
	using System.Collections.Generic;
	using System.Linq;
	using System.Threading;
	using System.Threading.Tasks;
	using Muster.Internal;

	/// <summary>
	/// A connection to Muster for one user. Use it from one thread, and call <see cref="Update"/> on that thread every
	/// frame. Events are raised and tasks complete inside Update, so never block on the client's tasks.
	/// </summary>
	public sealed partial class MusterClient : IDisposable {
		/// <summary>The WebSocket subprotocol.</summary>
		public const string Protocol = "muster.v1.json";

		bool updating;
		int connecting; // the running calls of ConnectAsync

		public event Action<Connection> ConnectionChanged;
		/// <summary>Raised for an error that no task reports. The client keeps running.</summary>
		public event Action<MusterException> Error;
		/// <summary>
		/// Raised when the client has discarded a user's data: after Bye or a revocation, or because the user or the
		/// app has changed. Discard what you have kept of it, too.
		/// </summary>
		public event Action SignedOut;
		/// <summary>Raised with a watched user's new and previous presence.</summary>
		public event Action<Presence, Presence> PresenceChanged;
		public event Action<Self> MeChanged;
		/// <summary>
		/// Raised when a contact changes. It is raised only while connected, so list the contacts again after a
		/// reconnect.
		/// </summary>
		public event Action<ContactRow> ContactChanged;
		/// <summary>Raised when another user starts typing, or with Stop set when they stop.</summary>
		public event Action<TypingPush> TypingChanged;
		/// <summary>
		/// Raised once for each log entry of an entered room or a conversation, in order. After a long gap, it can lag
		/// behind Room.Messages.
		/// </summary>
		public event Action<RoomMessage> MessageReceived;
		public event Action<CastPush> CastReceived;
		/// <summary>
		/// Raised for a new message that should notify the user, after their blocks, mutes, levels and quiet hours.
		/// Show it unless its conversation is on screen. It needs the option Alerts.
		/// </summary>
		public event Action<Alert> AlertReceived;
		/// <summary>Raised when Conversations, UnreadTotal or ConversationsStatus changes.</summary>
		public event Action ConversationsChanged;
		public event Action<Ticks> TicksChanged;
		/// <summary>
		/// Raised when data that you fetch yourself may have changed, including after each connect. Fetch it again if
		/// you display it. The second argument is the entered room for Pins, Members, RoomState and Threads, and
		/// otherwise "".
		/// </summary>
		public event Action<StaleData, string> Stale;

		public Connection Connection => Session.Connection;
		/// <summary>The user ID of the last connection, or "" before the first.</summary>
		public string User => identity.User;
		/// <summary>The app of that user, which is "default" for a token without the claim app.</summary>
		public string App => identity.App;
		/// <summary>The user's own presence, including their claims and whether they are invisible.</summary>
		public Self Me { get; private set; }
		/// <summary>The server's time in Unix milliseconds. Use it for countdowns such as LobbyStatus.Until.</summary>
		public long ServerTime => Session.ServerTime;
		/// <summary>Lobbies, parties and matchmaking.</summary>
		public Lobbies Lobbies { get; }
		/// <summary>
		/// The user's persistent rooms: the pinned ones, the latest pin on top, and then the most recently active ones.
		/// Requires the Conversations option.
		/// </summary>
		public IReadOnlyList<Conversation> Conversations => conversations.All;
		/// <summary>
		/// The total for a badge: the unread messages and replies, but only the mentions by name of a muted
		/// conversation, and nothing of a hidden one. It is complete as soon as the first conversations have loaded.
		/// No event reports that a mute has expired.
		/// </summary>
		public ulong UnreadTotal => conversations.Unread;
		public ViewStatus ConversationsStatus => conversations.State.Status(Session);
		/// <summary>Why the conversations can't be loaded, or null.</summary>
		public MusterException ConversationsError => conversations.State.Error(Session);
		/// <summary>The presence of all watched users, including watched contacts.</summary>
		public IEnumerable<Presence> Watched => view.All;
		/// <summary>
		/// Set this while the game is in the background. The server then sends fewer updates, and gives a mobile device
		/// a longer grace period.
		/// </summary>
		public bool Background {
			get { return Activity.Background; }
			set { Activity.Background = value; }
		}

		/// <summary>
		/// Makes the client disconnect while <see cref="Background"/> is set, so that the user becomes away at once and
		/// gets push notifications. Unfinished calls get up to 5 s, and a new call connects briefly. Use it in a chat
		/// app, and not in a game whose players must keep their seats during a pause.
		/// </summary>
		public void FollowLifecycle() => Lifecycle.Enable();

		/// <summary>
		/// Processes incoming data, raises events and completes tasks. It allocates nothing when idle. An exception
		/// from a handler propagates to the caller, and the next call continues normally.
		/// </summary>
		public void Update() {
			if (updating) return;
			updating = true;
			try {
				Writes.Poll();
				Session.Poll();
				Loop.Run();
				Casts.Poll();
				Rooms.Poll();
				conversations.Poll();
				Lobbies.Poll();
				foreach (var list in ThreadLists) list.Poll();
				foreach (var window in OnlineWindows) window.Poll();
				Loop.Run();
				pendingSignOuts.Poll();
				Lifecycle.Poll();
				Loop.Run();
			} finally {
				updating = false;
			}
		}

		/// <summary>
		/// Connects, and reconnects automatically from then on. The task completes once the client is connected and has
		/// its Conversations, and fails if the server refuses permanently. It also fails after three rejected tokens in
		/// a row, but the client keeps retrying with new tokens. You can send commands without awaiting it. While the
		/// server is unreachable, the task waits, and Error and Connection.Reason report the cause.
		/// </summary>
		public async Task ConnectAsync(CancellationToken cancel = default(CancellationToken)) {
			Sending.Begin();
			Session.Begin();
			var term = Sending.Now;
			var refusals = Session.Refusals + 3;
			Func<bool> isReady = () => Session.Link != null && !conversations.AwaitsPages;
			Lifecycle.Wake();
			connecting++;
			try {
				await Loop.Until(() => term.Ended != null || isReady() || Session.Refusals >= refusals, cancel);
			} finally {
				connecting--;
			}
			if (term.Ended != null) throw new MusterException(term.Ended.Reply);
			if (Session.Link != null) return;
			throw new MusterException("UNAUTHORIZED", Connection.Reason, true, Codes.Unauthorized);
		}

		/// <summary>
		/// Signs out. The device goes offline immediately and loses its push token, and the client discards the user's
		/// data and stored queue. Without a connection, later calls of Update notify the server when the network
		/// returns. With a QueueStore, so does the next client.
		/// </summary>
		public void Bye() {
			GoOffline(signOut: true);
			SignOut(Closed());
		}

		void GoOffline(bool signOut) {
			Settle();
			Session.Link?.Tell(Session.Revision >= Session.SignOutRevision ? new Bye { SignOut = signOut } : new Bye());
			Claims.Clear();
		}

		static MusterException Closed() => new MusterException("CLOSED", "the client was closed");

		/// <summary>
		/// Disconnects without signing out. ConnectAsync resumes the session during its grace period.
		/// </summary>
		public void Close() {
			Settle();
			Session.End(Closed(), Queued.Keep, resumable: true);
		}

		/// <summary>
		/// Takes the device offline immediately, and ends all pending tasks in a final Update. Unlike Bye, it keeps the
		/// push token, and the stored queue for the next start.
		/// </summary>
		public void Dispose() {
			GoOffline(signOut: false);
			Session.End(Closed(), Queued.Keep, resumable: false);
			outbox?.SignOut();
			pendingSignOuts.Stop();
			Update();
		}

		/// <summary>
		/// Sends any command in docs/reference/protocol.md and returns its reply, or throws a
		/// <see cref="MusterException"/>. A command that changes something waits for a connection, and takes effect
		/// once and in order even if you don't await it. If you cancel it, it is withdrawn, or undone where possible. A
		/// query that the reference does not mark as retried waits up to 10 s for a connection, and fails if the
		/// connection drops before the reply.
		/// </summary>
		public async Task<T> CallAsync<T>(Request<T> request, CancellationToken cancel = default(CancellationToken))
			where T : Message {
			Message command = request.Copy();
			Activity.Note(command);
			Claims.Release(command);
			if (command is Send send && typists.IsTyping(send.Room, send.User)) {
				Typing(new Typing { Room = send.Room, User = send.User, Stop = true });
			}
			var answer = await Loop.Result(Sending.Call(request, cancel));
			Claims.Note(command);
			return answer;
		}

		/// <summary>Fetches all pages of the user's scheduled messages, earliest first.</summary>
		public async Task<List<ScheduledMessage>> ScheduledAsync(
			CancellationToken cancel = default(CancellationToken)) {
			var all = new List<ScheduledMessage>();
			var request = new Scheduled { Limit = 100 };
			do {
				var page = await Loop.Result(CallAsync(request, cancel));
				all.AddRange(page.Messages);
				request.After = page.Next;
			} while (request.After != "");
			return all;
		}

		/// <summary>Returns the messages to a room or user that the server has not stored yet.</summary>
		public List<Send> Unsent(string room = "", string user = "") => Writes.Unsent
			.Where(write => write.Method == "send" && write.Room == room && write.User == user)
			.Select(write => Send.FromJson(write.Body)).ToList();

		/// <summary>Watches users. The watches are restored after each reconnect.</summary>
		public void Watch(params string[] users) => watching.Add(users);
		public void Unwatch(params string[] users) => watching.Remove(users);
		/// <summary>
		/// Returns a user's presence, or null if they are not watched. The state is Unknown until the server replies.
		/// </summary>
		public Presence PresenceOf(string user) => view.Get(user);

		/// <summary>Fetches the presence of up to 1,000 users once, without watching them.</summary>
		public async Task<Dictionary<string, Presence>> QueryAsync(params string[] users) {
			var answer = new View(false, (now, before) => { });
			var query = new Query { Users = users.ToList() };
			query.Users.ForEach(answer.Add);
			await Loop.Result(Sending.Call(query, last: part => {
				answer.Take(part.Presences, part.Pending);
				return part.Done;
			}));
			answer.Done(query.Users, 0);
			return answer.All.ToDictionary(p => p.User);
		}

		/// <summary>Lists all contacts, requests and blocks. Change them with the Contact and Block commands.</summary>
		public async Task<List<ContactRow>> ContactsAsync() {
			for (var all = new List<ContactRow>(); ;) {
				var page = await Loop.Result(Sending.Call(new Contacts { After = all.LastOrDefault()?.User }));
				all.AddRange(page.Contacts);
				if (!page.More || page.Contacts.Count == 0) return all;
			}
		}

		/// <summary>
		/// Reports user input, which keeps the user from becoming away. Call it for every input: the client sends at
		/// most one frame every 30 s.
		/// </summary>
		public void NoteInput() => Activity.Input();

		/// <summary>
		/// Reports that the user is typing. Call it for every keystroke: the client sends at most one frame every 4 s.
		/// </summary>
		public void Typing(Typing typing) {
			if (!typing.Stop) Activity.Note(typing);
			typists.Send(typing);
		}

		/// <summary>Enters a room, and enters it again after each reconnect.</summary>
		public Room Enter(string room) => Enter(new RoomEnter { Room = room });
		/// <summary>Enters a room with options. Call it again to change them.</summary>
		public Room Enter(RoomEnter how) => Enter(how, CancellationToken.None);
		/// <summary>
		/// Enters a room for as long as one caller needs it. The client leaves when the tokens of all callers are
		/// cancelled, unless someone has entered without one.
		/// </summary>
		public Room Enter(RoomEnter how, CancellationToken until) => Rooms.Enter(how, until);
		/// <summary>Leaves a room at once, for all callers.</summary>
		public void Leave(string room) => Rooms.Leave(room);

		/// <summary>
		/// Sends transient data to a room's current occupants. It never delays a command. Of several waiting casts with
		/// one Key and neither To nor Only, the latest is sent. Other casts wait for their turn, and a dropped one
		/// raises <see cref="Error"/> with CAST_DROPPED.
		/// </summary>
		public void Cast(Cast cast) => Casts.Add(cast, error => {
			if (error != null) Report(error);
		});

		/// <summary>
		/// Marks a room as read, entirely or up to an offset. Call it only when the user has seen the messages, because
		/// it suppresses their push. <see cref="Room.Visible"/> does that for you. The client sends at most one frame
		/// per second for a room.
		/// </summary>
		public void MarkRead(string room, ulong? offset = null) => conversations.Read(room, offset);
		/// <summary>Returns a room's delivery and read receipts, or null if the room has none.</summary>
		public Ticks TicksOf(string room) => receipts.Get(room);
	}
}
