namespace Muster.Internal {
	using System;
	using System.Linq;

	/// <summary>
	/// Reads a gap that a log has skipped, for the application's listeners. Until it has reached the log's cursor, it
	/// alone announces entries, so that they stay in order.
	/// </summary>
	sealed class Backlog : ICursor {
		readonly MusterClient client;
		readonly Log log;
		ulong? last; // the offset of the last entry announced, or null if there is no gap to read
		Link reading;
		ulong? requestedAfter;

		public Backlog(MusterClient client, Log log) {
			this.client = client;
			this.log = log;
		}

		public string Id => log.Id;
		public ulong After => last ?? 0;
		public bool IsEmpty => last == null;

		/// <summary>Notes that the entries after an offset were skipped.</summary>
		public void Begin(ulong after) => last = last ?? after;

		/// <summary>Called with a new epoch, in which the offsets after began are used again.</summary>
		public void Rewind(ulong began) {
			if (last > began) last = began;
		}

		/// <summary>Requests the next page. After a failure, the log calls this again once it has a page.</summary>
		public void Read() {
			if (last >= log.Last || !client.HasListener(log.Id)) last = null;
			if (last != null) client.Rooms.CatchUp.Add(this);
		}

		public bool NeedsRequest(Link link) => last != null && reading != link && log.IsReadable;

		public void Requested(Link link) {
			reading = link;
			requestedAfter = last;
		}

		public void Received(HistoryReply page) {
			reading = null;
			if (!log.IsReadable) return;
			if (page.Epoch != log.Epoch) {
				log.Missed();
				return;
			}
			if (last == requestedAfter) Announce(page);
			Read();
		}

		public void RequestFailed(Link link, MusterException error) {
			if (reading == link) reading = null;
			log.ReadFailed(link, error);
		}

		void Announce(HistoryReply page) {
			// The log announces the entries after its cursor. An empty last page means that the rest has expired.
			var end = page.To > last || page.More ? Math.Min(page.To, log.Last) : log.Last;
			foreach (var entry in page.Messages.Where(m => m.Offset > last && m.Offset <= end)) client.Announce(entry);
			last = Math.Max(last.Value, end);
		}
	}
}
