namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;
	using System.Text;
	using System.Threading.Tasks;

	/// <summary>
	/// The range of a room's log that is on screen, as <c>history</c> would return it now.
	///
	/// Changes are idempotent and arrive in order. A page can be older than changes that arrived while it was being
	/// fetched, so those are applied again on top of it. What no change describes invalidates the window, which keeps
	/// its messages until it has fetched their replacement.
	/// </summary>
	sealed class MessageWindow {
		// One load of older entries stops after this many messages or pages. Only a server that ignores MessagesOnly
		// needs more than two pages.
		const int EnoughMessages = 25, MaxPages = 40;
		const int Capacity = 500;
		const ulong JumpContext = 20; // entries before the target of a jump

		readonly MusterClient client;
		readonly Room room;
		readonly Log log;
		readonly List<List<Action>> journals = new List<List<Action>>(); // the changes during each running fetch
		readonly HashSet<ulong> rereading = new HashSet<ulong>(); // streamed messages with a missing chunk
		readonly Dictionary<ulong, Reacted> ownReactions = new Dictionary<ulong, Reacted>(); // since the last gap
		List<RoomMessage> entries = new List<RoomMessage>();
		int capacity = Capacity; // it grows when the application asks for older entries
		int generation; // a fetch from an earlier generation is discarded
		ulong from; // the oldest offset covered
		ulong loadedAtHead; // the log's head when the window was last replaced
		bool loaded, stale = true, reloading;
		bool sparse; // the oldest page was sparse, so the next one skips to the messages
		bool changed;

		public MessageWindow(MusterClient client, Room room, Log log) {
			this.client = client;
			this.room = room;
			this.log = log;
		}

		/// <summary>The newest offset covered.</summary>
		public ulong To { get; private set; }
		/// <summary>The oldest offset that the user can read.</summary>
		public ulong First { get; private set; }
		public bool HasNewer => loaded && To < log.Last;

		/// <summary>Loads the window from the log's first page.</summary>
		public void Start(HistoryReply latest) {
			Replace(latest, latest.More);
			Publish();
			if (sparse) client.Loop.Then(Older(), more => { }, error => Invalidate());
		}

		/// <summary>Discards the messages, because the user may not see them.</summary>
		public void Clear() {
			generation++;
			stale = true;
			loaded = room.More = false;
			To = First = 0;
			changed = entries.Count > 0;
			entries.Clear();
			Publish();
		}

		public void Invalidate() {
			generation++;
			stale = true;
			client.Loop.Post(ReloadIfStale);
		}

		public void ReloadIfStale() {
			var link = client.Session.Link;
			if (!stale || reloading || link == null || !log.Started || log.Window != this || room.Error != null) return;
			reloading = true;
			var request = new History { Room = room.Id, Before = HasNewer ? To + 1 : 0 };
			client.Loop.Then(Fetch(request, page => Replace(page, page.More)), applied => {
				reloading = false;
				if (!applied) ReloadIfStale();
				else if (sparse) client.Loop.Then(Older(), more => { }, error => Invalidate());
			}, error => {
				reloading = false;
				if (link != client.Session.Link) ReloadIfStale();
				else log.ReadFailed(link, error);
			});
		}

		/// <summary>Fetches a page and applies it. Returns false if the page was outdated when it arrived.</summary>
		async Task<bool> Fetch(History request, Action<HistoryReply> apply) {
			var journal = new List<Action>();
			var started = generation;
			journals.Add(journal);
			try {
				var page = await client.Loop.Result(client.Sending.Call(request));
				if (started != generation || log.Window != this) return false;
				if (page.Epoch != log.Epoch) {
					log.ChangeEpoch(page);
					log.Missed();
					return false;
				}
				apply(page);
				foreach (var change in journal) change();
				Publish();
				if (page.Head > log.Last) log.Missed();
				return true;
			} finally {
				journals.Remove(journal);
			}
		}

		void Replace(HistoryReply page, bool hasOlder) {
			generation++;
			entries = Visible(page);
			capacity = Capacity;
			from = page.From;
			To = page.To;
			First = page.First;
			loadedAtHead = page.Head;
			room.More = hasOlder;
			sparse = hasOlder && IsSparse(page.Messages);
			loaded = changed = true;
			stale = false;
		}

		public async Task<bool> Older() {
			for (int pages = 0, found = 0; room.More && found < EnoughMessages && pages < MaxPages; pages++) {
				var before = from;
				var current = false;
				var request = new History { Room = room.Id, Before = before, MessagesOnly = sparse };
				await client.Loop.Result(Fetch(request, page => {
					current = from == before; // otherwise another call has loaded this page
					if (!current) return;
					var older = Visible(page);
					entries.InsertRange(0, older);
					capacity += older.Count;
					from = page.From;
					room.More = page.More;
					sparse = IsSparse(page.Messages);
					found += older.Count(Log.IsMessage);
					changed = true;
					DropBelow(page.First);
				}));
				if (!current || !sparse) break;
			}
			return room.More;
		}

		public async Task<bool> Newer() {
			if (!HasNewer) return false;
			var after = To;
			await client.Loop.Result(Fetch(new History { Room = room.Id, After = after }, page => {
				if (To == after) Extend(Visible(page), page.To);
			}));
			return HasNewer;
		}

		/// <summary>Shows the page around an offset, or the latest page if the offset is null.</summary>
		public async Task<bool> Jump(ulong? offset) {
			// The log's first page would replace the window.
			var late = client.Loop.Passed(Link.AnswerMs);
			await client.Loop.Until(() => log.Started || room.Error != null || log.Window != this || late());
			if (room.Error != null) throw new MusterException(room.Error.Reply);
			if (!log.Started && late()) {
				throw new MusterException(ErrorNames.NotConnected, "the room did not open within 10 s", true);
			}
			var request = new History { Room = room.Id };
			if (offset != null) request.After = Math.Max(offset.Value, JumpContext + 1) - JumpContext - 1;
			while (log.Window == this) {
				var applied = await client.Loop.Result(Fetch(request,
					page => Replace(page, offset == null ? page.More : page.From > Math.Max(page.First, 1))));
				if (applied) return true;
			}
			return false;
		}

		/// <summary>Whether a page has no message, or mostly entries that are not shown, such as edits.</summary>
		static bool IsSparse(List<RoomMessage> page) =>
			page.Count > 0 && (!page.Any(Log.IsMessage) || 2 * page.Count(IsShown) < page.Count);

		static bool IsShown(RoomMessage entry) => entry.Edits == 0 && entry.Reacted.Count == 0 && !Log.Blank(entry);
		static List<RoomMessage> Visible(HistoryReply page) => page.Messages.Where(IsShown).ToList();

		/// <summary>Applies a change now, and again after each running fetch.</summary>
		void Apply(Action change) {
			foreach (var journal in journals) journal.Add(change);
			if (!loaded) return;
			change();
			Publish();
		}

		void Publish() {
			if (changed) room.Show(entries.ToList());
			changed = false;
		}

		/// <summary>
		/// Adds the log's entries in the range after..end. Those up to fetchedTo come from a page, and the others were
		/// pushed.
		/// </summary>
		public void Add(List<RoomMessage> added, ulong after, ulong end, ulong fetchedTo) {
			Apply(() => {
				if (To >= after) Extend(added.Where(entry => entry.Offset > To && IsShown(entry)).ToList(), end);
				foreach (var entry in added) ApplyToTargets(entry, entry.Offset > fetchedTo);
			});
			if (added.Any(Invalidates)) Invalidate();
		}

		bool Invalidates(RoomMessage entry) {
			var range = log.RewrittenBy(entry);
			if (range == null || range.To == 0 || (loaded && entry.Offset <= loadedAtHead)) return false;
			// If there are no older pages, a change before the window may have added some.
			return journals.Count > 0 || (range.From <= To && (range.To >= from || !room.More));
		}

		void Extend(List<RoomMessage> added, ulong end) {
			To = Math.Max(To, end);
			added.RemoveAll(entry => entry.Offset < First); // they expired while a page was on its way
			entries.AddRange(added);
			changed |= added.Count > 0;
			if (entries.Count <= capacity) return;
			entries.RemoveRange(0, entries.Count - capacity);
			from = entries[0].Offset;
			room.More = true;
		}

		void ApplyToTargets(RoomMessage entry, bool pushed) {
			if (entry.Edits != 0) Change(entry.Edits, m => Edit(m, entry));
			if (entry.ReplyTo != 0) Change(entry.ReplyTo, m => m.Replies = Math.Max(m.Replies, entry.ReplyNumber));
			foreach (var reacted in entry.Reacted) {
				// A pushed entry is the same for all users, so it doesn't have Mine.
				Change(reacted.Offset, m => SetReactions(m, reacted.Reactions,
					ownReactions.Find(m.Offset)?.Reactions ?? (pushed ? m.Reactions : reacted.Reactions)));
			}
		}

		static void Edit(RoomMessage m, RoomMessage edit) {
			if (m.Deleted) return; // the edit is older than the page that the message came from
			m.Body = edit.Body;
			m.Preview = edit.Preview;
			m.Text = edit.Text;
			m.Deleted = edit.Deleted;
			m.EditedAt = edit.EditedAt;
			m.Open = false;
			if (!edit.Deleted) return;
			m.Reactions = new List<Reaction>();
			m.Mentions = edit.Mentions;
			m.Files = edit.Files;
		}

		static void SetReactions(RoomMessage m, List<Reaction> counts, List<Reaction> own) {
			if (m.Deleted) return;
			m.Reactions = counts.Select(r => new Reaction {
				Key = r.Key, Count = r.Count, Mine = own.Any(mine => mine.Key == r.Key && mine.Mine),
			}).ToList();
		}

		/// <summary>Applies a reaction of this user, from any of their devices.</summary>
		public void Take(Reacted own) {
			if (ownReactions.Count >= Capacity) ownReactions.Clear();
			ownReactions[own.Offset] = own;
			Apply(() => Change(own.Offset, m => SetReactions(m, own.Reactions, own.Reactions)));
		}

		public void Take(AppendPush chunk) => Apply(() => Change(chunk.Offset, m => {
			var length = (ulong)Encoding.UTF8.GetByteCount(m.Text);
			if (m.Open && length == chunk.At) m.Text += chunk.Text;
			else if (m.Open && length < chunk.At) Reread(chunk.Offset);
		}));

		/// <summary>Called when pushes may have been lost. The log doesn't have the chunks of a stream.</summary>
		public void PushesMissed() {
			ownReactions.Clear();
			foreach (var entry in entries.Where(entry => entry.Open)) Reread(entry.Offset);
		}

		/// <summary>
		/// Fetches a streamed message again. If this fails, the next chunk retries, and the stream's last entry has the
		/// whole text anyway.
		/// </summary>
		void Reread(ulong offset) {
			var link = client.Session.Link;
			if (link == null || !rereading.Add(offset)) return;
			link.Call(new History { Room = room.Id, After = offset - 1, Limit = 1 }, page => {
				rereading.Remove(offset);
				var text = page.Messages.Find(m => m.Offset == offset)?.Text ?? "";
				Apply(() => Change(offset, m => m.Text = m.Open && text.Length > m.Text.Length ? text : m.Text));
			}, error => rereading.Remove(offset));
		}

		/// <summary>Removes the entries before first, which was the oldest readable offset at the given head.</summary>
		public void Trim(ulong first, ulong head = ulong.MaxValue) => Apply(() => {
			if (head >= loadedAtHead) DropBelow(first);
		});

		void DropBelow(ulong first) {
			First = Math.Max(First, first);
			changed |= entries.RemoveAll(entry => entry.Offset < First) > 0;
			if (from > First) return;
			from = First;
			changed |= room.More;
			room.More = false;
		}

		/// <summary>Changes a copy, because the application may hold the original.</summary>
		void Change(ulong offset, Action<RoomMessage> change) {
			var index = entries.FindLastIndex(m => m.Offset == offset);
			if (index < 0) return;
			change(entries[index] = entries[index].Copy());
			changed = true;
		}
	}
}
