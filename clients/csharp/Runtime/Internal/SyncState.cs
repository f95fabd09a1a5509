namespace Muster.Internal {
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// The sync token, and how the client's conversations differ from those that it describes. The server can't see
	/// that a row has changed and changed back, so each request names the altered ones. See docs/reference/sync.md.
	/// </summary>
	sealed class SyncState {
		const int MaxRefresh = 200, MaxRefreshBytes = 16000;

		/// <summary>One sync, from its first request to its last page.</summary>
		public sealed class Round {
			public Sync Request; // the latest one
			public string Basis; // the client's token when it began
			public long StartedAt; // on the scale of the alterations
		}

		readonly Dictionary<string, long> altered = new Dictionary<string, long>(); // by room, its last alteration
		// By room, the users whom its row named when a sync returned it. The token covers their profiles.
		readonly Dictionary<string, string[]> named = new Dictionary<string, string[]>();
		long alterations;
		string token = "";

		public IEnumerable<string> NamedUsers => named.Values.SelectMany(users => users);

		public static string[] UsersOf(Conversation c) =>
			new[] { c.User, c.Last?.From ?? "" }.Where(user => user != "").ToArray();

		public Round Begin() {
			var request = new Sync { Conversations = true };
			var refresh = Codec.Portion(altered.Keys, MaxRefresh, MaxRefreshBytes);
			if (token != "" && refresh.Count == altered.Count) {
				request.Token = token;
				request.Refresh = refresh;
			}
			return new Round { Request = request, Basis = token, StartedAt = alterations };
		}

		/// <summary>Whether the token has changed since a round began, so that its first page doesn't apply.</summary>
		public bool IsOutdated(Round round) => round.Basis != token;

		/// <summary>Records a page, and prepares the request for the next one.</summary>
		public void Take(Round round, SyncReply page) {
			if (page.Token != "") token = page.Token;
			round.Request = new Sync { Conversations = true, Token = token };
			foreach (var c in page.Conversations) named[c.Room] = UsersOf(c);
			// After a reset, every row is returned or removed, even if another connection has to finish the sync.
			if (!page.ResetAll && (page.More || page.Partial)) return;
			foreach (var one in altered.Where(one => one.Value <= round.StartedAt).ToList()) altered.Remove(one.Key);
		}

		public void MarkAltered(string room) => altered[room] = ++alterations;

		/// <summary>Marks a room as altered if two versions of its row differ. Null stands for no row.</summary>
		public void Compare(string room, Conversation one, Conversation other) {
			if (one != other && ContentOf(one) != ContentOf(other)) MarkAltered(room);
		}

		/// <summary>Leaves out the receipts, which only ever advance, and the segment.</summary>
		static string ContentOf(Conversation c) {
			if (c == null) return null;
			var content = c.Copy();
			content.Acked = 0;
			content.Segment = "";
			if (c.Ticks != null) content.Ticks = new Ticks();
			return content.ToString();
		}

		public void ProfileChanged(string user) {
			foreach (var one in named.Where(one => one.Value.Contains(user))) MarkAltered(one.Key);
		}

		public void Remove(string room) => named.Remove(room);

		public void Clear() {
			token = "";
			altered.Clear();
			named.Clear();
		}
	}
}
