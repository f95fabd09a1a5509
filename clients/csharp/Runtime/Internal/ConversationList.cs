namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// The user's conversation list. It is loaded on each connection, and then updated from pushes. If pushes and
	/// replies are inconsistent, the conversation is fetched again with a Read that has no offset.
	/// </summary>
	sealed class ConversationList {
		const int RefreshMs = 1000; // between two rounds of fetching stale conversations

		readonly MusterClient client;
		readonly Dictionary<string, Conversation> rows = new Dictionary<string, Conversation>();
		readonly HashSet<string> stale = new HashSet<string>();
		// Read positions from while the client was closed, and rooms whose displayed position the server has rejected.
		readonly Dictionary<string, ulong> postponed = new Dictionary<string, ulong>();
		readonly HashSet<string> rejected = new HashSet<string>();
		readonly HashSet<string> reported = new HashSet<string>(); // rooms for which this client has sent a Read
		// The next four are reset on each connect. pushedSettings holds the settings that pushes have reported.
		readonly HashSet<string> listed = new HashSet<string>(), gone = new HashSet<string>();
		// For each room that is not listed yet, the first offset pushed during the load.
		readonly Dictionary<string, ulong> early = new Dictionary<string, ulong>();
		readonly Dictionary<string, ConversationSettings> pushedSettings =
			new Dictionary<string, ConversationSettings>();
		readonly HashSet<string> pushedReplyCounts = new HashSet<string>(); // on this connection
		IReadOnlyList<Conversation> sorted;
		bool listing, throttled, showing;
		bool isPartial; // a page of the current listing was
		int partialListings; // since the last connect
		Wait relisting;

		public ConversationList(MusterClient client) { this.client = client; }

		public Freshness State { get; } = new Freshness();
		public IReadOnlyList<Conversation> All => sorted ?? (sorted = rows.Values
			.OrderByDescending(c => c.Settings.PinnedAt).ThenByDescending(c => c.At)
			.ThenBy(c => c.Room, StringComparer.Ordinal).ToList());

		public Conversation Get(string room) => rows.Find(room);
		/// <summary>Whether a page that is still to come may have a room.</summary>
		public bool IsListing(string room) => listing && !listed.Contains(room);

		/// <summary>Discards the conversations of the previous user.</summary>
		public void Clear() {
			Empty(null);
			postponed.Clear();
			reported.Clear();
		}

		void Empty(MusterException failure) {
			foreach (var room in rows.Keys.ToList()) Drop(room);
			client.Rooms.Saved.Clear();
			stale.Clear();
			early.Clear();
			listing = false;
			State.Clear(failure);
		}

		public void Poll() {
			if (client.Options.Conversations && State.HasChanged(client.Session)) Changed();
		}

		/// <summary>Applies a new token, which may have ended the subscription or may allow a failed load.</summary>
		public void Refreshed(bool denied) {
			if (client.Options.Conversations && (denied || State.Failure != null)) Connected(client.Session.Link, null);
		}

		public void Connected(Link link, ConversationsReply page) {
			listed.Clear();
			gone.Clear();
			early.Clear();
			pushedSettings.Clear();
			pushedReplyCounts.Clear();
			listing = client.Options.Conversations;
			isPartial = false;
			partialListings = 0;
			relisting?.Stop();
			if (!listing) client.Rooms.Saved.Clear(); // nothing shows what they have missed
			if (page != null) Take(link, page);
			else if (listing) RequestPage(link, 0);
			foreach (var read in postponed.ToList()) SendRead(read.Key, read.Value);
			postponed.Clear();
			FetchStale();
		}

		void RequestPage(Link link, ulong before) => link.Call(
			new Conversations { Before = before, Partial = client.Session.Revision >= Legacy.PartialRevision },
			page => Take(link, page), error => {
				if (!error.Retryable && link == client.Session.Link) Empty(error);
				client.Session.RetryOrReport(link, error, () => RequestPage(link, before));
			});

		void Take(Link link, ConversationsReply page) {
			foreach (var c in page.Conversations.Concat(page.Pinned)) {
				Apply(c, c.Settings ?? new ConversationSettings());
			}
			isPartial |= page.Partial;
			var more = page.More && page.Conversations.Count > 0;
			State.Load(more || isPartial ? null : link);
			if (more) {
				RequestPage(link, page.Conversations.Last().At);
				return;
			}
			if (isPartial) {
				ListAgainLater(link);
				return;
			}
			listing = false;
			client.Rooms.Saved.KeepOnly(listed);
			foreach (var room in rows.Keys.Except(listed).Except(early.Keys).ToList()) Drop(room);
			// Conversations that moved to the top during the load are on no page.
			foreach (var room in early.Keys.ToList()) Refresh(room);
			Changed();
		}

		/// <summary>Keeps the rows that a partial list lacks, and stays stale until a list is complete.</summary>
		void ListAgainLater(Link link) {
			isPartial = false;
			relisting = client.Loop.After(client.Loop.Backoff(partialListings++, RefreshMs), () => {
				if (link == client.Session.Link) RequestPage(link, 0);
			});
		}

		public void Push(Conversation c) {
			if (!client.Options.Conversations) {
				client.Take(c);
			} else if (c.Gone) {
				gone.Add(c.Room); // a page of the list may be older
				pushedSettings.Remove(c.Room);
				Drop(c.Room);
				client.Rooms.Reenter(c.Room);
			} else {
				if (c.Settings != null) pushedSettings[c.Room] = c.Settings;
				if (c.Settings != null) Change(c.Room, now => now.Settings = c.Settings);
				if (c.Epoch == "") return;
				gone.Remove(c.Room);
				pushedReplyCounts.Remove(c.Room);
				Apply(c, c.Settings);
				pushedReplyCounts.Add(c.Room);
			}
		}

		void Apply(Conversation c, ConversationSettings settings) {
			if (gone.Contains(c.Room)) return;
			var known = rows.Find(c.Room);
			var heard = early.TryGetValue(c.Room, out var first);
			var counted = !listed.Add(c.Room);
			early.Remove(c.Room);
			if (c.Large) client.Rooms.Unfollow(c.Room); // only occupants receive its entries
			else client.Rooms.Follow(c.Room, c.Epoch, known?.Head ?? (heard ? first - 1 : listing ? c.Head : c.Read));
			client.Take(c);
			if (heard) client.Rooms.LogOf(c.Room)?.Missed();
			var same = known?.Epoch == c.Epoch;
			if (counted && same && c.Head < known.Head) { // older than what was pushed
				Refresh(c.Room);
				return;
			}
			c.Settings = pushedSettings.Find(c.Room) ?? settings ?? known?.Settings ?? new ConversationSettings();
			if (!rejected.Remove(c.Room) && same && known.Read > c.Read) {
				c.Read = Math.Min(known.Read, c.Head);
				if (c.Read < c.Head) Refresh(c.Room); // its counts are for the earlier position
				else c.UnreadVisible = 0;
			}
			if (c.Read >= c.Head) c.Unread = c.Mentions = 0;
			if (client.Session.Revision < Legacy.UnreadVisibleRevision) c.UnreadVisible = c.Unread;
			// The counts of replies change without an entry, so only another request tells whether a push was newer.
			var differs = same && (c.UnreadReplies != known.UnreadReplies || c.ReplyMentions != known.ReplyMentions);
			if (differs && pushedReplyCounts.Remove(c.Room)) {
				c.UnreadReplies = known.UnreadReplies;
				c.ReplyMentions = known.ReplyMentions;
				Refresh(c.Room);
			}
			rows[c.Room] = c;
			Changed();
		}

		/// <summary>
		/// Counts an entry: when it is pushed, and again when the log delivers it, because pushes can have gaps.
		/// </summary>
		public void CountEntry(RoomMessage entry, bool inOrder) {
			if (!listed.Contains(entry.Room)) {
				if (listing && !inOrder && !early.ContainsKey(entry.Room)) early[entry.Room] = entry.Offset;
				return;
			}
			var known = rows.Find(entry.Room);
			if (known == null || entry.Offset <= known.Head) return;
			if (entry.Offset == known.Head + 1) Change(entry.Room, now => Count(now, entry));
			else if (inOrder) Refresh(entry.Room); // the entries in between have expired
			if (entry.Deleted && entry.Edits > known.Read) Refresh(entry.Room); // it may have counted as unread
		}

		void Count(Conversation now, RoomMessage entry) {
			now.Head = entry.Offset;
			if (entry.Edits != 0 && entry.Edits == now.Last?.Offset) {
				now.Last = now.Last.Copy();
				now.Last.Preview = entry.Preview;
				now.Last.Deleted = entry.Deleted;
				now.Last.EditedAt = entry.EditedAt;
			}
			var patch = entry.RoomChange?.Document?.Public;
			if (patch != null && !patch.IsNull) now.Public = now.Public.Patched(patch);
			if (!Log.IsMessage(entry) || entry.ThreadOnly || entry.Only != null) return;
			now.At = entry.At;
			now.Last = entry.Copy();
			now.Last.Body = JsonValue.Null;
			if (entry.From == client.User) return;
			now.Unread++;
			now.UnreadVisible++;
			if (entry.Mentions.Contains(client.User) || entry.Mentions.Contains("room")) now.Mentions++;
		}

		/// <summary>Marks a room as read up to an offset, by default entirely.</summary>
		public void Read(string room, ulong? offset) {
			var known = rows.Find(room);
			var to = offset ?? known?.Head ?? client.Rooms.LogOf(room)?.Last;
			if (to > known?.Head) to = known.Head;
			if (to != null) MarkRead(room, to.Value);
		}

		/// <summary>Marks a room as read up to an offset that is known to exist.</summary>
		public void MarkRead(string room, ulong to) {
			var known = rows.Find(room);
			var queued = client.Writes.Pending.Where(write => write.Method == "conversation" && write.Room == room)
				.Select(write => ConversationSet.FromJson(write.Body))
				.Select(change => change.MarkedFrom > 0 ? true : change.Marked).LastOrDefault(mark => mark != null);
			if (queued ?? (known != null && known.Settings.Marked)) {
				Change(room, now => {
					now.Settings = now.Settings.Copy();
					now.Settings.Marked = false;
					now.Settings.MarkedFrom = 0;
				});
				var unmark = new ConversationSet { Room = room, Marked = false };
				client.Loop.Then(client.Sending.Call(unmark), done => { }, client.Report);
			}
			// A new member's position starts after the earlier messages, but only a Read gives their senders a receipt.
			var earlier = reported.Add(room) && known?.Last?.Offset < known?.Read && known.Last.From != client.User;
			if (to <= known?.Read && !earlier) return;
			if (to >= known?.Head) {
				Change(room, now => {
					now.Read = now.Head;
					now.Unread = now.UnreadVisible = now.Mentions = 0;
				});
			}
			SendRead(room, to);
		}

		void SendRead(string room, ulong offset) => client.Writes.EnqueueRead(room, offset, error => {
			if (error.Code == 0 || error.Name == ErrorNames.Refused) {
				postponed[room] = Math.Max(offset, postponed.TryGetValue(room, out var before) ? before : 0);
				return;
			}
			if (rows.ContainsKey(room)) rejected.Add(room);
			Refresh(room);
			if (error.Code != Codes.UnknownTarget) client.Report(error);
		});

		/// <summary>Applies the reply to a Read.</summary>
		public void TakeReply(Conversation c) {
			if (rows.ContainsKey(c.Room) || early.ContainsKey(c.Room)) Apply(c, null);
		}

		/// <summary>Fetches a conversation again, if it is in the list.</summary>
		public void Refresh(string room) {
			if (!rows.ContainsKey(room) && !early.ContainsKey(room)) return;
			stale.Add(room);
			FetchStale();
		}

		void FetchStale() {
			var link = client.Session.Link;
			if (throttled || stale.Count == 0 || link == null) return;
			throttled = true;
			client.Loop.After(RefreshMs, () => {
				throttled = false;
				FetchStale();
			});
			foreach (var room in stale) {
				link.Call(new Read { Room = room }, TakeReply, error => {
					if (error.Retryable) Refresh(room);
				}, bulk: true);
			}
			stale.Clear();
		}

		void Change(string room, Action<Conversation> change) {
			if (!rows.ContainsKey(room)) return;
			change(rows[room] = rows[room].Copy());
			Changed();
		}

		void Drop(string room) {
			rows.Remove(room);
			stale.Remove(room);
			rejected.Remove(room);
			reported.Remove(room);
			client.Rooms.Unfollow(room);
			client.Rooms.Saved.Discard(room);
			Changed();
		}

		void Changed() {
			sorted = null;
			if (showing) return;
			showing = true;
			client.Loop.Post(() => {
				showing = false;
				client.ShowConversations();
			});
		}
	}
}
