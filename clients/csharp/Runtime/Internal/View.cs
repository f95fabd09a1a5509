namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>The presence of the watched users.</summary>
	sealed class View {
		sealed class Row {
			public Presence Shown;
			public List<ulong> Ver;
			public long Seen; // the value of Mark at the last update
			public bool Contact; // watched as a contact, not by ID
		}

		readonly Dictionary<string, Row> rows = new Dictionary<string, Row>();
		readonly bool follows; // whether the server adds and removes the user's contacts automatically
		readonly Action<Presence, Presence> changed;

		public View(bool follows, Action<Presence, Presence> changed) {
			this.follows = follows;
			this.changed = changed;
		}

		/// <summary>
		/// Counts updates. A row whose mark is greater than a request's was updated after that request was sent.
		/// </summary>
		public long Mark { get; private set; }
		public IEnumerable<Presence> All => rows.Values.Select(row => row.Shown);
		public IEnumerable<string> Named => rows.Where(row => !row.Value.Contact).Select(row => row.Key);
		public Presence Get(string user) => rows.Find(user)?.Shown;

		static Presence Unknown(string user) => new Presence { User = user, State = State.Unknown };

		public void Add(string user) {
			if (rows.ContainsKey(user)) rows[user].Contact = false;
			else rows[user] = new Row { Shown = Unknown(user) };
		}

		/// <summary>Stops watching a user. A possible contact stays until the server confirms the removal.</summary>
		public void Remove(string user) {
			var row = rows.Find(user);
			if (row != null && follows && row.Shown.State != State.Unknown) row.Contact = true;
			else rows.Remove(user);
		}

		Row RowOf(string user) {
			if (follows && !rows.ContainsKey(user)) rows[user] = new Row { Shown = Unknown(user), Contact = true };
			return rows.Find(user);
		}

		/// <summary>
		/// Removes a user whom the server no longer watches, unless the application watches them by ID.
		/// </summary>
		void RemoveContact(string user) {
			var row = rows.Find(user);
			if (row == null || !row.Contact) return;
			rows.Remove(user);
			changed(Unknown(user), row.Shown);
		}

		/// <summary>Applies pushed presence, and drops outdated versions.</summary>
		public void Push(Presence p) {
			if (follows && p.State == State.Unknown && !p.Stale) {
				RemoveContact(p.User);
				return;
			}
			var row = RowOf(p.User);
			if (row == null) return;
			if (p.Stale && p.State == State.Unknown) {
				MarkStale(row, p.AsOfAt); // the node can no longer confirm the presence that it sent earlier
				return;
			}
			var order = p.Ver.Count > 0 ? Codec.Compare(p.Ver, row.Ver) : 1;
			var shown = row.Shown; // no Ver means offline, inferred from a snapshot
			var confirms = order == 0 && (shown.Ver.Count == 0 || p.Stale != shown.Stale);
			if (order > 0 || confirms || shown.State == State.Unknown) Put(row, p);
		}

		/// <summary>Applies one part of a reply about several users.</summary>
		public void Take(List<Presence> presences, List<string> pending) {
			foreach (var p in presences) {
				if (follows && p.State == State.Unknown) {
					RemoveContact(p.User);
					continue;
				}
				var row = RowOf(p.User);
				if (row == null) continue;
				row.Seen = ++Mark;
				if (row.Shown.State == State.Unknown || Codec.Compare(p.Ver, row.Ver) >= 0) Put(row, p);
			}
			foreach (var row in pending.Select(RowOf).Where(row => row != null)) {
				row.Seen = ++Mark;
				MarkStale(row, row.Shown.AsOfAt);
			}
		}

		/// <summary>Completes a reply: requested users who have had no update since the mark are offline.</summary>
		public void Done(List<string> asked, long mark) {
			foreach (var user in asked) {
				var row = rows.Find(user);
				if (row != null && row.Seen <= mark) Put(row, new Presence { User = user, State = State.Offline });
			}
		}

		/// <summary>Removes the contacts who have had no update since the mark.</summary>
		public void DropContacts(long mark) {
			foreach (var row in rows.Where(row => row.Value.Seen <= mark).ToList()) RemoveContact(row.Key);
		}

		/// <summary>Marks all known presence as stale after the connection is lost.</summary>
		public void Lose(ulong now) {
			foreach (var row in rows.Values) {
				row.Ver = null; // a server that was restored from a backup has lower versions
				if (!row.Shown.Stale) MarkStale(row, now);
			}
		}

		/// <summary>Forgets what the previous user was allowed to see. Those watched by name stay watched.</summary>
		public void Clear() {
			foreach (var user in rows.Keys.ToList()) RemoveContact(user);
			foreach (var row in rows) {
				row.Value.Ver = null;
				Put(row.Value, Unknown(row.Key));
			}
		}

		void MarkStale(Row row, ulong asOf) {
			if (row.Shown.State == State.Unknown) return;
			var stale = row.Shown.Copy();
			stale.Stale = true;
			stale.AsOfAt = asOf;
			Put(row, stale);
		}

		void Put(Row row, Presence p) {
			if (p.State == State.Unspecified) p.State = State.Unknown; // an unknown value from a newer server
			row.Seen = ++Mark;
			if (p.Ver.Count > 0) row.Ver = p.Ver;
			var before = row.Shown;
			if (before.ToString() == p.ToString()) return;
			row.Shown = p;
			changed(p, before);
		}
	}
}
