namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// The user's conversations: listed at each connect, and counted on from there with all that is pushed. When pushes
	/// and answers do not fit together the room is asked how it stands, by saying how far the user has read it.
	/// </summary>
	sealed class ConversationList {
		const int ReadMs = 1000; // between two rounds of saying how far rooms were read

		readonly MusterClient client;
		readonly Dictionary<string, Conversation> rows = new Dictionary<string, Conversation>();
		readonly Dictionary<string, ulong> owed = new Dictionary<string, ulong>(); // what to say of reading, by room
		readonly HashSet<string> reported = new HashSet<string>(); // rooms for which this client has sent a Read
		// Since the last connect; the settings are those that were pushed.
		readonly HashSet<string> listed = new HashSet<string>(), gone = new HashSet<string>();
		readonly Dictionary<string, ulong> early = new Dictionary<string, ulong>(); // first offsets heard before listed
		readonly Dictionary<string, ConversationSettings> set = new Dictionary<string, ConversationSettings>();
		IReadOnlyList<Conversation> sorted;
		bool listing, resting, showing;

		public ConversationList(MusterClient client) { this.client = client; }

		public IReadOnlyList<Conversation> All => sorted ??
			(sorted = rows.Values.OrderByDescending(c => c.At).ThenBy(c => c.Room, StringComparer.Ordinal).ToList());

		/// <summary>Another user is connected.</summary>
		public void Clear() {
			foreach (var room in rows.Keys.ToList()) Drop(room);
			owed.Clear();
		}

		public void Connected(Link link, ConversationsReply page) {
			listed.Clear();
			gone.Clear();
			early.Clear();
			set.Clear();
			listing = client.Options.Conversations;
			if (page != null) Take(link, page);
			else if (listing) Ask(link, 0);
			Tell();
		}

		void Ask(Link link, ulong before) => link.Call(new Conversations { Before = before }, page => Take(link, page),
			error => client.Session.Amiss(link, error, () => Ask(link, before)));

		void Take(Link link, ConversationsReply page) {
			foreach (var c in page.Conversations) Stands(c, c.Settings ?? new ConversationSettings());
			if (page.More && page.Conversations.Count > 0) {
				Ask(link, page.Conversations.Last().At);
				return;
			}
			listing = false;
			foreach (var room in rows.Keys.Except(listed).Except(early.Keys).ToList()) Drop(room);
			// Those that moved to the top meanwhile are on no page.
			foreach (var room in early.Keys.ToList()) Owe(room, rows.Find(room)?.Read ?? 0);
			Changed();
		}

		public void Push(Conversation c) {
			if (!client.Options.Conversations) {
				client.Take(c);
			} else if (c.Gone) {
				gone.Add(c.Room); // a page of the list may be older
				Drop(c.Room);
			} else {
				if (c.Settings != null) set[c.Room] = c.Settings;
				if (c.Settings != null) Change(c.Room, now => now.Settings = c.Settings);
				if (c.Epoch == "") return;
				gone.Remove(c.Room);
				Stands(c, c.Settings);
			}
		}

		void Stands(Conversation c, ConversationSettings settings) {
			if (gone.Contains(c.Room)) return;
			var known = rows.Find(c.Room);
			var heard = early.TryGetValue(c.Room, out var first);
			var counted = !listed.Add(c.Room);
			early.Remove(c.Room);
			if (c.Large) client.Rooms.Unfollow(c.Room); // its entries are for those who enter it
			else client.Rooms.Follow(c.Room, c.Epoch, known?.Head ?? (heard ? first - 1 : listing ? c.Head : c.Read));
			client.Take(c);
			if (heard) client.Rooms.LogOf(c.Room)?.Missed();
			var same = known?.Epoch == c.Epoch;
			if (counted && same && c.Head < known.Head) { // older than what was pushed
				Owe(c.Room, Math.Max(c.Read, known.Read));
				return;
			}
			c.Settings = set.Find(c.Room) ?? settings ?? known?.Settings ?? new ConversationSettings();
			if (same) c.Read = Math.Max(c.Read, Math.Min(known.Read, c.Head));
			if (c.Read >= c.Head) c.Unread = c.Mentions = 0;
			rows[c.Room] = c;
			Changed();
		}

		/// <summary>Counts an entry: as it is pushed and, as some may be missing then, when the log gives it.</summary>
		public void Said(RoomMessage entry, bool inOrder) {
			if (!listed.Contains(entry.Room)) {
				if (listing && !inOrder && !early.ContainsKey(entry.Room)) early[entry.Room] = entry.Offset;
				return;
			}
			var known = rows.Find(entry.Room);
			if (known == null || entry.Offset <= known.Head) return;
			if (entry.Offset == known.Head + 1) Change(entry.Room, now => Count(now, entry));
			else if (inOrder) Owe(entry.Room, known.Read); // the log does not have them any more
		}

		void Count(Conversation now, RoomMessage entry) {
			now.Head = entry.Offset;
			if (entry.Edits != 0 && entry.Edits == now.Last?.Offset) {
				now.Last = now.Last.Copy();
				now.Last.Preview = entry.Preview;
				now.Last.Deleted = entry.Deleted;
			}
			if (!Log.IsMessage(entry)) return;
			now.At = entry.At;
			now.Last = entry.Copy();
			now.Last.Body = JsonValue.Null;
			if (entry.From == client.User) return;
			now.Unread++;
			if (entry.Mentions.Contains(client.User) || entry.Mentions.Contains("room")) now.Mentions++;
		}

		/// <summary>Notes how far the user has read a room; without an offset: all of it.</summary>
		public void Read(string room, ulong? offset) {
			var known = rows.Find(room);
			var to = offset ?? known?.Head ?? client.Rooms.LogOf(room)?.Last;
			if (to > known?.Head) to = known.Head;
			if (known != null && known.Settings.Marked) {
				Change(room, now => (now.Settings = now.Settings.Copy()).Marked = false);
				var unmark = new ConversationSet { Room = room, Marked = false };
				client.Loop.Then(client.Sending.Call(unmark), done => { }, client.Report);
			}
			// A new member's position starts after the earlier messages, but only a Read gives their senders a receipt.
			var earlier = reported.Add(room) && known?.Last?.Offset < known?.Read && known.Last.From != client.User;
			if (to == null || (to <= known?.Read && !earlier)) return;
			if (to == known?.Head) {
				Change(room, now => {
					now.Read = now.Head;
					now.Unread = now.Mentions = 0;
				});
			}
			Owe(room, to.Value);
		}

		void Owe(string room, ulong offset) {
			owed[room] = Math.Max(offset, owed.TryGetValue(room, out var before) ? before : 0);
			Tell();
		}

		void Tell() {
			if (resting || owed.Count == 0 || client.Session.Link == null) return;
			resting = true;
			client.Loop.After(ReadMs, () => {
				resting = false;
				Tell();
			});
			Flush();
		}

		/// <summary>Says what is owed, now.</summary>
		public void Flush() {
			var link = client.Session.Link;
			if (link == null) return;
			var user = client.User;
			foreach (var one in owed) {
				link.Call(new Read { Room = one.Key, Offset = one.Value }, c => {
					if (rows.ContainsKey(one.Key) || early.ContainsKey(one.Key)) Stands(c, null);
				}, error => {
					if (error.Retryable && user == client.User) Owe(one.Key, one.Value);
					else if (one.Value > 0 && error.Code != Codes.UnknownTarget) client.Report(error);
				});
			}
			owed.Clear();
		}

		void Change(string room, Action<Conversation> change) {
			if (!rows.ContainsKey(room)) return;
			change(rows[room] = rows[room].Copy());
			Changed();
		}

		void Drop(string room) {
			rows.Remove(room);
			owed.Remove(room);
			reported.Remove(room);
			client.Rooms.Unfollow(room);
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
