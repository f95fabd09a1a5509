namespace Muster {
	using System;
	using System.Collections.Generic;
	using System.Linq;
	using Muster.Internal;

	// Connects the client's internal parts, and passes the connection's events to them.
	public sealed partial class MusterClient {
		const int RegisterAgainMs = 60000; // the retry delay if the server had no disk space to register the device

		internal readonly MusterOptions Options;
		internal readonly Loop Loop;
		internal readonly Session Session;
		internal readonly Sending Sending;
		internal readonly WriteQueue Writes;
		internal readonly Casts Casts;
		internal readonly UserActivity Activity;
		internal readonly Lifecycle Lifecycle;
		internal readonly Claims Claims;
		internal readonly Rooms Rooms;
		internal readonly ProfileCache ProfileCache;
		internal readonly List<UnreadThreadList> ThreadLists = new List<UnreadThreadList>();
		internal readonly List<OnlineWindow> OnlineWindows = new List<OnlineWindow>();
		readonly FileTransfers files;
		readonly View view;
		readonly Watching watching;
		readonly Typists typists;
		readonly ConversationList conversations;
		readonly Receipting receipts;
		readonly Outbox outbox;
		readonly SignOuts pendingSignOuts;
		readonly HashSet<string> pendingStale = new HashSet<string>(); // Stale events that have yet to be raised
		Identity identity = Identity.Unknown; // of the last connection
		Identity hint = Identity.Unknown; // the same, unless a later token names someone else
		int signOuts;
		bool hasUserData; // a user has connected, and has not been forgotten since

		public MusterClient(MusterOptions options) {
			Uri.TryCreate(options.Url, UriKind.Absolute, out var url);
			if (url?.Scheme != "ws" && url?.Scheme != "wss") {
				throw new ArgumentException("Url must look like wss://muster.example/v1/ws", nameof(options));
			}
			if (options.Token == null) throw new ArgumentException("Token is required", nameof(options));
			Options = options.Copy();
			Options.DeviceId = options.DeviceId ?? Guid.NewGuid().ToString("N");
			Loop = new Loop(options.Clock);
			Session = new Session(this, url);
			Writes = new WriteQueue(this);
			Casts = new Casts(this);
			Lifecycle = new Lifecycle(this);
			Sending = new Sending(Session, Loop, Writes, Casts, Lifecycle);
			Activity = new UserActivity(this);
			Claims = new Claims(Session);
			Rooms = new Rooms(this);
			Lobbies = new Lobbies(this);
			conversations = new ConversationList(this);
			ProfileCache = new ProfileCache(Session, Loop, profile => Raise(() => ProfileChanged?.Invoke(profile)),
				conversations.ProfileChanged);
			files = new FileTransfers(this, url);
			view = new View(options.Contacts, (now, before) => Loop.Post(() => PresenceChanged?.Invoke(now, before)));
			watching = new Watching(Session, Loop, view);
			typists = new Typists(Session, Loop, typing => Loop.Post(() => TypingChanged?.Invoke(typing)));
			receipts = new Receipting(this);
			outbox = options.Outbox != null ? new Outbox(this) : null;
			pendingSignOuts = new SignOuts(this);
		}

		/// <summary>
		/// Fills in a connect command, and returns a function that applies each part of its reply. With plain, it omits
		/// all users and rooms.
		/// </summary>
		internal Action<ConnectReply> Declare(Connect connect, bool plain) {
			connect.DeviceId = Options.DeviceId;
			connect.Class = Options.DeviceClass;
			connect.GraceMs = Options.GraceMs;
			connect.Strict = Options.Strict;
			connect.Revision = Session.ClientRevision;
			connect.Client = "muster.cs";
			connect.Contacts = Options.Contacts;
			connect.Alerts = Options.Alerts;
			connect.Outbox = outbox?.Declare();
			conversations.Declare(connect, plain);
			Activity.Declare(connect);
			if (!plain) {
				connect.Watch = Codec.Portion(view.Named);
				connect.Rooms = Rooms.Declare();
			}
			long? mark = null;
			return part => {
				mark = mark ?? view.Mark; // pushes on the previous socket are older than the reply, or will be repeated
				view.Take(part.Presences, part.Pending);
				if (part.Outbox != null) outbox?.Take(part.Outbox);
				if (!part.Done) return;
				view.Done(connect.Watch, mark.Value);
				view.DropContacts(mark.Value);
			};
		}

		internal void Welcome(Connect connect, ConnectReply reply) {
			var link = Session.Link;
			var connected = Identity.OfReply(reply, connect.Token);
			if (identity.Contradicts(connected)) SwitchIdentity(connected);
			identity = hint = connected;
			hasUserData = true;
			Sending.Connected(identity);
			pendingSignOuts.Connected(identity, reply.SignOutKey);
			if (!reply.Resumed) Claims.Lose();
			Take(reply.Self, reconnected: true);
			Claims.Restore(link);
			Activity.Connected(link, connect);
			watching.Connected(connect);
			receipts.Connected();
			Rooms.Connected(link, connect, reply);
			ProfileCache.Connected();
			conversations.Connected(link, reply);
			Rooms.WindowSync.UpdateSoon();
			Lobbies.Connected(link);
			OnlineWindows.ForEach(window => window.Send());
			outbox?.Connected(connect);
			if (outbox != null && reply.Outbox == null) Session.Redial(RegisterAgainMs);
			ReportStale(StaleData.Contacts);
			ReportStale(StaleData.Scheduled);
			ReportStale(StaleData.Notifications);
			Writes.SendReady();
		}

		/// <summary>Acts on what the token of the next connect shows, without waiting for the server.</summary>
		internal void ExpectIdentity(string token) {
			if (Session.Link != null) return; // the server has accepted this token
			var named = identity.ReadToken(token);
			if (hasUserData && identity.RulesOut(named)) {
				SwitchIdentity(named);
				Sending.Begin();
			}
			var term = Sending.Now;
			if (term.Identity != null) return;
			if (hint.Contradicts(named)) outbox?.SignOut();
			if (term.Hint.Contradicts(named)) {
				Casts.Clear();
				Writes.End(WrongUser(named, term.Hint), Queued.FailCallers);
				ForgetUser();
			}
			term.Hint = hint = named;
			// Someone else's unsent messages must not appear in this user's rooms.
			if (named.User != "" && !(hasUserData && identity.Contradicts(named))) Writes.Preview(named);
		}

		static MusterException WrongUser(Identity actual, Identity expected) =>
			new MusterException("WRONG_USER", $"the token is for {actual}, but {expected} was signed in");

		/// <summary>Forgets the previous identity. It is an error unless the client was closed in between.</summary>
		void SwitchIdentity(Identity next) {
			if (Sending.Now.Identity != null) {
				var error = WrongUser(next, identity);
				Report(error);
				Sending.End(error, Queued.FailCallers);
			}
			ForgetUser();
			outbox?.Clear();
		}

		/// <summary>Ends the session because the server does not let it continue.</summary>
		internal void Refused(int code, string reason, MusterException rejection) {
			var error = new MusterException("REFUSED", reason != "" ? reason : "closed with code " + code, code: code);
			error.Reply.Reason = rejection?.Reason ?? "";
			error.Reply.Until = rejection?.Until ?? 0;
			Report(error);
			if (code == Codes.Revoked) SignOut(error);
			else if (code == Codes.Replaced) Session.End(error, Queued.Keep, resumable: false);
			else Session.End(error, Queued.FailCallers, resumable: false);
		}

		void SignOut(MusterException error) {
			var leaving = hint.User == "" && !identity.Contradicts(hint) ? identity : hint;
			if (error.Code == Codes.Revoked) pendingSignOuts.Revoked(leaving);
			else pendingSignOuts.Begin(leaving);
			Session.End(error, Queued.Discard, resumable: false);
			if (leaving.User != "") Writes.Discard(leaving);
			outbox?.SignOut();
			ForgetUser(error.Code == Codes.Revoked ? LeftReasons.Revoked : LeftReasons.Detached);
		}

		/// <summary>Discards every copy of the server's state. Watched users and entered rooms remain.</summary>
		void ForgetUser(string leftReason = LeftReasons.Detached) {
			if (hasUserData) Loop.Post(() => SignedOut?.Invoke());
			hasUserData = false;
			signOuts++;
			Writes.Preview(null);
			Me = null;
			Claims.Clear();
			view.Clear();
			ProfileCache.Clear();
			receipts.Clear();
			conversations.Clear();
			Lobbies.Clear(leftReason);
			OnlineWindows.ForEach(window => window.Clear());
			Rooms.Clear();
			ThreadLists.ForEach(list => list.Copy.Clear());
		}

		/// <summary>Applies a new token, which may allow more or less than the last one.</summary>
		internal void Refreshed(List<string> denied) {
			if (denied.Contains("watch")) watching.Lose();
			if (denied.Contains("profiles")) ProfileCache.KeepListed(new string[0]);
			ProfileCache.RequestAll();
			Rooms.Refreshed();
			ThreadLists.ForEach(list => list.Copy.Invalidate());
			conversations.Refreshed(denied.Contains("conversations"));
			OnlineWindows.ForEach(window => window.RetryIfFailed());
			Lobbies.Refreshed(denied.Contains("lobby.list"));
		}

		/// <summary>Returns the epoch in which the client has seen a room's messages, or "".</summary>
		internal string EpochOf(string room, string user) {
			if (room == "") room = DirectRoom(user);
			var epoch = Rooms.LogOf(room)?.Epoch ?? "";
			return epoch != "" ? epoch : conversations.Get(room)?.Epoch ?? "";
		}

		/// <summary>Returns the ID of the direct room with a user, or "" if it is not in the list.</summary>
		internal string DirectRoom(string user) =>
			Conversations.FirstOrDefault(c => user != "" && c.User == user)?.Room ?? "";

		/// <summary>Applies the reply to a write.</summary>
		internal void Applied(Write write, Reply reply) {
			if (reply.Send != null && !write.Cancelled) {
				foreach (var one in Rooms.ViewsOf(write)) one.Items.Confirm(write, reply.Send);
			}
			if (reply.Read != null) conversations.TakeRead(reply.Read);
			if (reply.Scheduled != null || !write.Body["due"].IsNull) ReportStale(StaleData.Scheduled);
			if (reply.NotificationsSet != null) ReportStale(StaleData.Notifications);
			var thread = reply.ThreadRead ?? reply.ThreadFollow;
			if (thread != null) Rooms.ThreadChanged(thread.Room, thread.Offset);
			var joined = reply.RoomCreate ?? reply.RoomJoin;
			if (joined != null) Rooms.RetryIfRefused(joined.Room);
		}

		internal bool IsListing(string room) => conversations.IsListing(room);
		internal Conversation ConversationOf(string room) => conversations.Get(room);
		internal void RefreshConversation(string room) => conversations.Refresh(room);
		internal void MarkSeen(string room, ulong offset) => conversations.MarkRead(room, offset);

		/// <summary>Whether a conversation is hidden or muted.</summary>
		internal bool IsSilenced(Conversation c) => c.Settings.Hidden || c.Settings.MutedUntil > (ulong)ServerTime;
		/// <summary>Whether the list or an entered room is waiting for the server.</summary>
		internal bool IsLoading => conversations.AwaitsPages || Rooms.IsLoading;
		internal bool HasUnfinishedCalls => connecting > 0 || Sending.Running > 0 || !Writes.IsEmpty;

		/// <summary>
		/// Raises Stale once for all the reasons in the current frame. A client that suspends itself waits for the
		/// foreground, or each fetch would connect it again, and each connect would cause a fetch.
		/// </summary>
		internal void ReportStale(StaleData data, string room = "") {
			var key = (int)data + room;
			if (!pendingStale.Add(key)) return;
			Loop.When(() => !Lifecycle.IsResting, () => {
				pendingStale.Remove(key);
				Stale?.Invoke(data, room);
			});
		}

		internal void Take(Link link, Push push) {
			push.Presence.ForEach(view.Push);
			Take(push.Self);
			if (push.Outbox != null && link == Session.Link) outbox?.Take(push.Outbox);
			foreach (var contact in push.Contact) Raise(() => ContactChanged?.Invoke(contact));
			foreach (var command in Rules.Outdates(push)) Outdated(command, "");
			if (push.Alert != null && link == Session.Link) Raise(() => AlertReceived?.Invoke(push.Alert));
			foreach (var thread in push.Threads) Rooms.ThreadChanged(thread.Room, thread.Offset);
			if (link == Session.Link) push.Profiles.ForEach(ProfileCache.Store);
			if (push.Online != null && link == Session.Link) OnlineWindows.ForEach(one => one.Take(link, push.Online));
			push.Typing.ForEach(typists.Push);
			if (push.Room != null) Rooms.Push(push.Room);
			foreach (var entry in push.Messages) {
				typists.MessageArrived(entry);
				conversations.Take(entry);
				Rooms.LogOf(entry.Room)?.Push(entry);
				Lobbies.Get(entry.Room)?.Take(entry);
			}
			push.Conversations.ForEach(conversations.Push);
			foreach (var room in push.Missed) Rooms.LogOf(room)?.PushesMissed();
			foreach (var trimmed in push.Trimmed) {
				Rooms.LogOf(trimmed.Room)?.EachWindow(window => window.Trim(trimmed.First));
				Rooms.Saved.Discard(trimmed.Room);
				conversations.Refresh(trimmed.Room);
				LogChanged(trimmed.Room, Rules.Outdates(trimmed));
			}
			push.Ticks.ForEach(receipts.Push);
			foreach (var own in push.Reacted) Rooms.LogOf(own.Room)?.EachWindow(window => window.Take(own));
			foreach (var piece in push.Append) Rooms.LogOf(piece.Room)?.EachWindow(window => window.Take(piece));
			push.Expelled.ForEach(Rooms.Saved.Discard);
			push.Expelled.ForEach(Rooms.Reenter);
			foreach (var stale in push.Stale) Outdated(stale.Command, stale.Room);
			foreach (var cast in push.Cast) Raise(() => CastReceived?.Invoke(cast));
			Lobbies.Take(push);
		}

		/// <summary>Fetches or reports the replies to a command, for one room or for all if room is "".</summary>
		void Outdated(string command, string room) {
			Rooms.ReportOutdated(room, command);
			switch (command) {
				case "contacts": ReportStale(StaleData.Contacts); break;
				case "notifications": ReportStale(StaleData.Notifications); break;
				case "scheduled": ReportStale(StaleData.Scheduled); break;
				case "threads.unread": ThreadLists.ForEach(list => list.Copy.Invalidate()); break;
				case "room.get": Lobbies.Refresh(room); break;
				case "lobby.mine": Lobbies.SeatsChanged(); break;
				case "lobby.turns": Lobbies.TurnsChanged(); break;
			}
		}

		void Take(Self self, bool reconnected = false) {
			if (self == null) return;
			Claims.Reconcile(self.Claims);
			var older = self.Presence?.Ver.Count > 0 && Codec.Compare(self.Presence.Ver, Me?.Presence?.Ver) < 0;
			if (older && !reconnected) return; // a server that was restored from a backup has lower versions
			Me = self;
			Raise(() => MeChanged?.Invoke(self));
		}

		/// <summary>Handles the next entry of a log.</summary>
		internal void Take(RoomMessage entry) {
			Rooms.Take(entry);
			LogChanged(entry.Room, Rules.Outdates(entry));
			receipts.Take(entry);
		}

		/// <summary>Like Outdated, for a change of a log. Windows, rows and lobbies follow it themselves.</summary>
		void LogChanged(string room, IEnumerable<string> commands) {
			foreach (var command in commands) {
				Rooms.ReportOutdated(room, command);
				if (command == "threads.unread") ThreadLists.ForEach(list => list.InvalidateIn(room));
			}
		}

		/// <summary>Whether the application expects every entry of a room.</summary>
		internal bool HasListener(string room) => MessageReceived != null || Lobbies.Get(room)?.HasListener == true;

		/// <summary>Passes the next entry of a log to the application's listeners.</summary>
		internal void Announce(RoomMessage entry) {
			Lobbies.Get(entry.Room)?.Announce(entry);
			if (!Log.Blank(entry)) Raise(() => MessageReceived?.Invoke(entry));
		}

		/// <summary>Fetches all that a room's entries may have changed, because its log has skipped to head.</summary>
		internal void Skipped(string room, string epoch, ulong head) {
			var row = conversations.Get(room);
			if (row != null && (row.Epoch != epoch || row.Head < head)) conversations.Refresh(room);
			var saved = Rooms.Saved.Get(room);
			if (saved != null) saved.Copy.Doubts++;
			Rooms.ReportStale(room);
			ThreadLists.ForEach(list => list.InvalidateIn(room));
		}

		/// <summary>Applies the ticks of a reply that has brought a room's messages up to head.</summary>
		internal void TakeTicks(string room, string epoch, Ticks ticks, ulong head) =>
			receipts.ApplyState(room, epoch, ticks, head);

		/// <summary>Applies a room's current state, and catches up if entries were missed.</summary>
		internal void Take(Conversation c) {
			if (c.Epoch == "") return;
			receipts.ApplyState(c.Room, c.Epoch, c.Ticks, c.Head, c.Acked);
			Rooms.RetryIfRefused(c.Room);
			Rooms.Saved.Compare(c);
			Rooms.LogOf(c.Room)?.Reach(c.Epoch, c.Head);
			Rooms.LogOf(c.Room)?.EachWindow(window => window.Compare(c));
		}

		/// <summary>Marks the received data as stale, because the connection is lost.</summary>
		internal void Lost() {
			typists.EndAll();
			view.Lose((ulong)ServerTime);
		}

		/// <summary>Sends the pending acks and writes before the connection closes.</summary>
		internal void Settle() {
			outbox?.Ack();
			Writes.Flush();
		}

		/// <summary>Posts an event with the user's data. It is dropped if they sign out first.</summary>
		internal void Raise(Action raise) {
			var before = signOuts;
			Loop.Post(() => {
				if (signOuts == before) raise();
			});
		}

		internal void Report(MusterException error) => Loop.Post(() => Error?.Invoke(error));
		internal void Show(Connection connection) => Loop.Post(() => ConnectionChanged?.Invoke(connection));
		internal void Show(Ticks ticks) => Loop.Post(() => TicksChanged?.Invoke(ticks));
		internal void ShowInRow(Ticks ticks) => conversations.Take(ticks);
		internal void ShowConversations() => ConversationsChanged?.Invoke();
	}
}
