namespace Muster {
	using System;
	using System.Collections.Generic;
	using System.Linq;
	using System.Threading.Tasks;
	using Muster.Internal;

	/// <summary>
	/// An entered room, with its occupants and, if it is persistent, its messages. See MusterClient.Enter.
	/// </summary>
	public sealed class Room {
		readonly MusterClient client;
		readonly Dictionary<string, Occupant> occupants = new Dictionary<string, Occupant>();
		List<ulong> ver;
		ulong markedRead; // the highest offset that was marked as read because the room is visible

		internal Room(MusterClient client, RoomEnter how) {
			this.client = client;
			How = how;
		}

		/// <summary>Raised when occupants change. The argument lists them in Enter, Update and Leave.</summary>
		public event Action<RoomPush> OccupantsChanged;
		/// <summary>Raised for each user who is added to <see cref="Occupants"/>, including the first ones.</summary>
		public event Action<Occupant> OccupantJoined;
		/// <summary>Raised for each user who is removed from <see cref="Occupants"/>.</summary>
		public event Action<RoomLeft> OccupantLeft;
		/// <summary>Raised when <see cref="Messages"/> changes.</summary>
		public event Action MessagesChanged;
		/// <summary>Raised when the server denies or revokes access. See <see cref="Error"/>.</summary>
		public event Action<MusterException> Refused;

		public string Id => How.Room;
		/// <summary>
		/// Why the room can't be entered, or null. The room is then empty, and the client keeps trying until you leave
		/// it. It gives up only after BAD_REQUEST and LIMIT_EXCEEDED.
		/// </summary>
		public MusterException Error { get; private set; }
		/// <summary>
		/// The occupants by user ID. In merged mode, they load one page at a time. In counted mode, this is empty: use
		/// the RoomWindow command.
		/// </summary>
		public IReadOnlyDictionary<string, Occupant> Occupants => occupants;
		public uint Count { get; private set; }
		/// <summary>How a persistent room reports its occupants, by size: full, merged or counted.</summary>
		public string Mode { get; private set; } = "";
		/// <summary>The loaded log entries in order, with edits and reactions applied.</summary>
		public IReadOnlyList<RoomMessage> Messages { get; private set; } = new RoomMessage[0];
		/// <summary>Whether older messages exist. Load them with <see cref="OlderAsync"/>.</summary>
		public bool More { get; internal set; }
		/// <summary>Whether newer messages exist after a jump. Load them with <see cref="NewerAsync"/>.</summary>
		public bool MoreNewer => Window?.HasNewer ?? false;
		/// <summary>
		/// Set this while the room's messages are on screen. The client then marks the loaded messages as read whenever
		/// the game is in the foreground and there was input in the last minute. See MusterClient.NoteInput.
		/// </summary>
		public bool Visible {
			get { return client.Rooms.IsVisible(this); }
			set {
				if (value != Visible) markedRead = 0;
				client.Rooms.SetVisible(this, value);
			}
		}

		/// <summary>Loads one page of older messages. Returns whether even older ones exist.</summary>
		public Task<bool> OlderAsync() => Window?.Older() ?? Task.FromResult(false);
		/// <summary>Loads one page of newer messages. Returns whether even newer ones exist.</summary>
		public Task<bool> NewerAsync() => Window?.Newer() ?? Task.FromResult(false);
		/// <summary>Replaces <see cref="Messages"/> with the page around an offset.</summary>
		public Task JumpAsync(ulong offset) => Window?.Jump(offset) ?? Task.CompletedTask;
		/// <summary>Replaces <see cref="Messages"/> with the latest page.</summary>
		public Task JumpToLatestAsync() => Window?.Jump(null) ?? Task.CompletedTask;

		/// <summary>
		/// Jumps to the user's read position. Returns the offset of the first unread message, or 0 if there is none.
		/// If the user has marked the conversation as unread from a message, it jumps to that one instead.
		/// </summary>
		public async Task<ulong> JumpToUnreadAsync() {
			var window = Window;
			if (window == null) return 0;
			var marked = client.Conversations.FirstOrDefault(c => c.Room == Id)?.Settings.MarkedFrom ?? 0;
			if (marked > 0) {
				await client.Loop.Result(window.Jump(marked));
				return marked;
			}
			var position = await client.Loop.Result(client.Sending.Call(new Read { Room = Id })); // only fetches
			await client.Loop.Result(window.Jump(position.Unread > 0 ? position.Read + 1 : (ulong?)null));
			while (position.Unread > 0) {
				var unread = Messages.FirstOrDefault(
					m => m.Offset > position.Read && m.From != client.User && Log.IsMessage(m));
				if (unread != null) return unread.Offset;
				if (!MoreNewer) break;
				await client.Loop.Result(window.Newer());
			}
			return 0;
		}

		MessageWindow Window => client.Rooms.Get(Id) == this ? client.Rooms.LogOf(Id)?.Window : null;

		internal RoomEnter How { get; set; }
		/// <summary>Orders the rooms by when the application last entered them.</summary>
		internal long Sequence { get; set; }
		/// <summary>How many attempts to enter have been refused in a row.</summary>
		internal int Refusals { get; private set; }
		/// <summary>
		/// While a merged room's occupants load: the known users whom no page has listed yet. The last page removes
		/// them.
		/// </summary>
		internal HashSet<string> Unseen { get; private set; }

		internal void Show(IReadOnlyList<RoomMessage> messages) {
			Messages = messages;
			client.Loop.Post(() => MessagesChanged?.Invoke());
		}

		internal void MarkShownAsRead() {
			var shown = Window?.To ?? 0;
			if (shown > markedRead) client.MarkSeen(Id, shown);
			markedRead = shown;
		}

		internal void Refuse(MusterException error) {
			if (Error?.Name != error.Name) client.Loop.Post(() => Refused?.Invoke(error));
			Clear();
			Error = error;
			Refusals++;
		}

		internal void Admit() {
			Error = null;
			Refusals = 0;
		}

		/// <summary>Discards the occupants and messages.</summary>
		internal void Clear() {
			if (Count > 0 || occupants.Count > 0) Reset(null, "", 0, new List<Occupant>());
			Window?.Clear();
		}

		/// <summary>Called before entering again, because the room's versions may have restarted.</summary>
		internal void ForgetVersion() => ver = null;
		internal bool IsNewerThan(List<ulong> other) => Codec.Compare(ver, other) > 0;

		/// <summary>Replaces the occupants with a full list.</summary>
		internal void Reset(List<ulong> ver, string mode, uint count, List<Occupant> all) {
			this.ver = ver;
			Mode = mode;
			Count = count;
			Unseen = mode == "merged" && !How.EnterOnly ? new HashSet<string>(occupants.Keys) : null;
			Take(Unseen != null ? new RoomPush() : Difference(all, occupants.Keys.Except(all.Select(o => o.User))));
		}

		/// <summary>Applies a page of a merged room's occupants. Returns false if the page is outdated.</summary>
		internal bool Page(RoomWindowReply page) {
			if (page.Mode != "merged" || page.Ver.Count == 0 || Codec.Compare(page.Ver, ver) < 0) return false;
			Unseen.ExceptWith(page.Occupants.Select(o => o.User));
			Take(Difference(page.Occupants, Unseen.Where(user => !page.More && occupants.ContainsKey(user))));
			if (!page.More) Unseen = null;
			return true;
		}

		/// <summary>Applies a pushed change. Returns false if the push is outdated.</summary>
		internal bool Apply(RoomPush push) {
			if (push.Ver.Count > 0 && Codec.Compare(push.Ver, ver) <= 0) return false;
			if (push.All) {
				Reset(push.Ver, push.Mode, push.Count, push.Enter);
				return true;
			}
			if (push.Ver.Count > 0) ver = push.Ver;
			Mode = push.Mode;
			Count = push.Count;
			Take(push);
			return true;
		}

		RoomPush Difference(List<Occupant> now, IEnumerable<string> gone) => new RoomPush {
			Enter = now.Where(o => !occupants.ContainsKey(o.User)).ToList(),
			Update = now.Where(o => occupants.TryGetValue(o.User, out var old) && old.ToString() != o.ToString())
				.ToList(),
			Leave = gone.Select(user => new RoomLeft { User = user }).ToList(),
		};

		void Take(RoomPush change) {
			foreach (var o in change.Enter.Concat(change.Update)) {
				if (!occupants.ContainsKey(o.User)) client.Loop.Post(() => OccupantJoined?.Invoke(o));
				occupants[o.User] = o;
				Unseen?.Remove(o.User);
			}
			foreach (var o in change.Leave) {
				if (occupants.Remove(o.User)) client.Loop.Post(() => OccupantLeft?.Invoke(o));
			}
			change.Room = Id;
			change.Count = Count;
			client.Loop.Post(() => OccupantsChanged?.Invoke(change));
		}
	}
}
