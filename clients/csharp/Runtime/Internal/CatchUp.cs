namespace Muster.Internal {
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// Catches up on the logs that are not on screen, with one request at a time for up to 50 of them. Separate
	/// requests would use up the rate limit.
	/// </summary>
	sealed class CatchUp {
		const int MaxRooms = 50;

		readonly MusterClient client;
		readonly HashSet<Log> waiting = new HashSet<Log>();
		bool busy;

		public CatchUp(MusterClient client) { this.client = client; }

		public void Add(Log log) {
			waiting.Add(log);
			if (!busy) Continue();
		}

		/// <summary>Sends the next request after the current frame, which can add many more logs.</summary>
		void Continue() {
			busy = true;
			client.Loop.Post(RequestBatch);
		}

		void RequestBatch() {
			var link = client.Session.Link;
			waiting.RemoveWhere(log => link == null || !log.NeedsRequest(link)); // reconnects recheck all logs
			var batch = waiting.Take(MaxRooms).ToList();
			waiting.ExceptWith(batch);
			busy = batch.Count > 0;
			if (batch.Count == 1) batch[0].RequestPage(link, false, Continue);
			if (batch.Count <= 1) return;

			var request = new Histories { Limit = Log.PageSize };
			foreach (var log in batch) {
				request.Rooms.Add(new RoomOffset { Room = log.Id, After = log.Last });
				log.Requested(link);
			}
			link.Call(request, reply => {
				Continue();
				for (var i = 0; i < batch.Count; i++) Distribute(link, batch[i], reply.Pages.ElementAtOrDefault(i));
			}, error => {
				Continue();
				// A token can allow history but not histories.
				if (!error.Retryable) batch.ForEach(log => log.RequestPage(link, false));
				else batch.ForEach(log => log.RequestFailed(link, error));
			}, bulk: true);
		}

		static void Distribute(Link link, Log log, HistoryReply page) {
			if (page == null) log.RequestPage(link, false);
			else if (page.Error != null) log.RequestFailed(link, new MusterException(page.Error));
			else log.Received(page);
		}
	}
}
