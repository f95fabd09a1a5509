namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// What is said in a room that lasts: each entry once and in order, whatever the server says twice, late or not at
	/// all. Offsets are dense, so a hole shows with the next entry, and history fills it.
	/// </summary>
	sealed class Log {
		const int MaxAhead = 100, Page = 100;

		readonly MusterClient client;
		readonly string id;
		readonly SortedDictionary<ulong, RoomMessage> ahead = new SortedDictionary<ulong, RoomMessage>(); // of a hole
		string epoch;
		ulong? last; // offset of the last entry given; null: it begins with the latest page
		ulong lastAt; // when that was written
		ulong head; // the highest offset heard of
		Link reading; // on which a page is on its way
		bool missed; // something, since that page was asked for
		bool ended;

		public Log(MusterClient client, string id, string epoch = "", ulong? after = null) {
			this.client = client;
			this.id = id;
			this.epoch = epoch;
			last = after;
		}

		/// <summary>null unless the room is entered.</summary>
		public Transcript Shown { get; private set; }
		public ulong Last => last ?? 0;

		/// <summary>Whether an entry stands for one that this user is not to know.</summary>
		public static bool Blank(RoomMessage entry) => entry.Body.IsNull &&
			entry.ToJson().Members.All(m => m.Key == "room" || m.Key == "offset" || m.Key == "at" || m.Key == "count");

		/// <summary>Whether an entry is a message, even a deleted one.</summary>
		public static bool IsMessage(RoomMessage entry) => entry.Edits == 0 && (!entry.Body.IsNull || entry.Deleted);

		public void ShowIn(Room room) {
			Shown = room == null ? null : new Transcript(client, room);
			if (last != null) Shown?.BeginAfter(Last);
		}

		public void End() => ended = true;

		/// <summary>
		/// Takes what the server says as it is written; it may come before the room is known to be entered.
		/// </summary>
		public void Push(RoomMessage entry) {
			if (reading == null && entry.Offset == last + 1) {
				Give(new List<RoomMessage> { entry }, entry.Offset, 0);
				return;
			}
			if (entry.Offset <= last && entry.At <= lastAt) return; // said twice; what is newer stands in another epoch
			head = Math.Max(head, entry.Offset);
			if (ahead.Count < MaxAhead) ahead[entry.Offset] = entry;
			if (last != null) Read();
		}

		/// <summary>Takes how far the log goes.</summary>
		public void Stands(string epoch, ulong head) {
			if (last != null && (epoch != this.epoch || head > last)) Missed();
		}

		/// <summary>There may be entries that no push tells of, nor a page that is on its way.</summary>
		public void Missed() {
			missed = true;
			Read();
		}

		void Read() {
			var link = client.Session.Link;
			if (ended || link == null || reading == link) return;
			reading = link;
			missed = false;
			link.Call(new History { Room = id, After = last, Limit = last == null ? 0u : Page }, page => {
				reading = null;
				if (ended) return;
				client.Take(page);
				if (Take(page) || missed) Read();
				else Shown?.Fill(link);
			}, error => {
				if (reading == link) reading = null;
				if (ended || (Shown == null && error.Code == Codes.UnknownTarget)) return; // the list tells that
				client.Session.Amiss(link, error, Read);
			});
		}

		/// <summary>
		/// Gives what is new in a page, and what follows it. Returns whether something is missing still.
		/// </summary>
		bool Take(HistoryReply page) {
			var rewound = epoch != "" && epoch != page.Epoch && Rewind(page.Began);
			epoch = page.Epoch;
			if (rewound) return true;
			head = Math.Max(head, page.Head);
			var first = last == null;
			if (first) Shown?.BeginWith(page);
			ulong before = Last, end = Math.Max(before, page.To);
			var entries = page.Messages.Where(m => m.Offset > before).ToList();
			foreach (var entry in ahead.Values.ToList()) {
				if (entry.Offset > end + 1) break;
				ahead.Remove(entry.Offset);
				if (entry.Offset <= end) continue;
				entries.Add(entry);
				end++;
			}
			Give(entries, end, page.To);
			return end > before && ((page.More && !first) || end < head);
		}

		/// <summary>
		/// What came after an offset was lost, and others stand there now. False: none of it was given.
		/// </summary>
		bool Rewind(ulong began) {
			ahead.Clear();
			head = 0;
			if (Last <= began) return false;
			last = began;
			lastAt = 0;
			Shown?.Rewind(began);
			return true;
		}

		/// <summary>Up to the offset read they are of a page, and the others were pushed.</summary>
		void Give(List<RoomMessage> entries, ulong end, ulong read) {
			last = end;
			if (entries.Count == 0) return;
			lastAt = entries[entries.Count - 1].At;
			Shown?.Add(entries, read);
			foreach (var entry in entries.TakeWhile(entry => !ended)) client.Take(entry);
		}
	}
}
