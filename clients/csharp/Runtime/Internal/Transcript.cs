namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;
	using System.Text;
	using System.Threading.Tasks;

	/// <summary>
	/// The latest entries of a log as a room shows them: edits, reactions and pieces change earlier ones.
	/// </summary>
	sealed class Transcript {
		// One load of older entries stops after this many messages or pages. Only a server that ignores MessagesOnly
		// needs more than two pages.
		const int Enough = 25, MaxPages = 40;

		readonly MusterClient client;
		readonly Room room;
		readonly HashSet<ulong> rereading = new HashSet<ulong>(); // messages that grow, of which a piece was missed
		int most = 500; // entries; more if the application asks for older ones
		ulong first; // the oldest offset that was looked at
		bool bare; // it has too few of the messages from before the room was entered
		bool sparse; // the oldest page was sparse, so the next one skips to the messages

		public Transcript(MusterClient client, Room room) {
			this.client = client;
			this.room = room;
		}

		void BeginAt(ulong offset, bool more) {
			first = offset;
			room.More = more;
		}

		public void BeginWith(HistoryReply latest) {
			BeginAt(latest.From, latest.More);
			bare = sparse = latest.More && IsSparse(latest.Messages);
		}

		public void BeginAfter(ulong offset) {
			BeginAt(offset + 1, offset > 0);
			bare = true;
		}

		/// <summary>Shows a page of what was said before the room was entered.</summary>
		public void Fill(Link link) {
			if (!bare) return;
			client.Loop.Then(Older(), more => bare = false,
				error => client.Session.Amiss(link, error, () => Fill(link)));
		}

		public async Task<bool> Older() {
			for (int pages = 0, found = 0; room.More && found < Enough && pages < MaxPages; pages++) {
				var before = first;
				var request = new History { Room = room.Id, Before = before, MessagesOnly = sparse };
				var page = await client.Loop.Result(client.Sending.Call(request));
				if (first != before) break; // the list is another one by now
				var older = page.Messages.Where(Stands).ToList();
				most += older.Count;
				BeginAt(page.From, page.More);
				sparse = IsSparse(page.Messages);
				room.Show(older.Concat(room.Messages).ToList());
				if (!sparse) break;
				found += older.Count(Log.IsMessage);
			}
			return room.More;
		}

		/// <summary>Whether a page has no message, or mostly entries that are not shown, such as edits.</summary>
		static bool IsSparse(List<RoomMessage> entries) =>
			entries.Count > 0 && (!entries.Any(Log.IsMessage) || 2 * entries.Count(Stands) < entries.Count);

		static bool Stands(RoomMessage entry) => entry.Edits == 0 && entry.Reacted.Count == 0 && !Log.Blank(entry);

		/// <summary>Up to the offset read they are of a page, and the others were pushed.</summary>
		public void Add(List<RoomMessage> entries, ulong read) {
			var all = room.Messages.Concat(entries.Where(Stands)).ToList();
			foreach (var e in entries) {
				if (e.Edits != 0) Change(all, e.Edits, m => Edit(m, e));
				if (e.ReplyTo != 0) Change(all, e.ReplyTo, m => m.Replies = Math.Max(m.Replies, e.ReplyNumber));
				foreach (var now in e.Reacted) Change(all, now.Offset, m => React(m, now.Reactions, e.Offset > read));
			}
			if (all.Count > most) {
				all.RemoveRange(0, all.Count - most);
				BeginAt(all[0].Offset, true);
			}
			room.Show(all);
		}

		static void Edit(RoomMessage m, RoomMessage edit) {
			m.Body = edit.Body;
			m.Preview = edit.Preview;
			m.Text = edit.Text;
			m.Deleted = edit.Deleted;
			m.EditedAt = edit.EditedAt;
			m.Open = false;
			if (edit.Deleted) m.Reactions = new List<Reaction>();
		}

		/// <summary>Pushed entries do not say which reactions are this user's.</summary>
		static void React(RoomMessage m, List<Reaction> now, bool pushed) =>
			m.Reactions = now.Select(r => new Reaction {
				Key = r.Key, Count = r.Count,
				Mine = r.Mine || (pushed && m.Reactions.Any(old => old.Key == r.Key && old.Mine)),
			}).ToList();

		/// <summary>Takes what this user has reacted, on whichever device.</summary>
		public void Take(Reacted own) => Change(own.Offset, m => m.Reactions = own.Reactions);

		public void Take(AppendPush piece) => Change(piece.Offset, m => {
			var length = (ulong)Encoding.UTF8.GetByteCount(m.Text);
			if (m.Open && length == piece.At) m.Text += piece.Text;
			else if (m.Open && length < piece.At) Reread(piece.Offset);
		});

		/// <summary>If that fails the next piece tries again, and the end has all.</summary>
		void Reread(ulong offset) {
			var link = client.Session.Link;
			if (link == null || !rereading.Add(offset)) return;
			link.Call(new History { Room = room.Id, After = offset - 1, Limit = 1 }, page => {
				rereading.Remove(offset);
				var now = page.Messages.Find(m => m.Offset == offset);
				if (now != null) Change(offset, m => m.Text = m.Open ? now.Text : m.Text);
			}, error => rereading.Remove(offset));
		}

		public void Rewind(ulong began) {
			first = Math.Min(first, began + 1);
			room.Show(room.Messages.Where(m => m.Offset <= began).ToList());
		}

		void Change(ulong offset, Action<RoomMessage> change) {
			var all = room.Messages.ToList();
			if (Change(all, offset, change)) room.Show(all);
		}

		/// <summary>Changes a copy: what the application was shown stays as it is.</summary>
		static bool Change(List<RoomMessage> all, ulong offset, Action<RoomMessage> change) {
			var at = all.FindLastIndex(m => m.Offset == offset);
			if (at >= 0) change(all[at] = all[at].Copy());
			return at >= 0;
		}
	}
}
