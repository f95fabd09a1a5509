namespace Muster.Internal {
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// Sends the application's watched users to the server. Each connect declares them, and those who do not fit or are
	/// added later follow as commands.
	/// </summary>
	sealed class Watching {
		readonly Session session;
		readonly Loop loop;
		readonly View view;
		readonly HashSet<string> unasked = new HashSet<string>(); // users whose watch has yet to be removed
		HashSet<string> asked = new HashSet<string>(); // users whom the server was asked to watch
		bool syncing;

		public Watching(Session session, Loop loop, View view) {
			this.session = session;
			this.loop = loop;
			this.view = view;
		}

		public void Add(IEnumerable<string> users) {
			foreach (var user in users) view.Add(user);
			Sync();
		}

		public void Remove(IEnumerable<string> users) {
			foreach (var user in users) {
				view.Remove(user);
				if (asked.Remove(user)) unasked.Add(user);
			}
			Sync();
		}

		public void Connected(Connect connect) {
			asked = new HashSet<string>(connect.Watch);
			unasked.Clear();
			unasked.UnionWith(asked.Except(view.Named));
			asked.ExceptWith(unasked);
			Sync();
		}

		/// <summary>Sends the changes in the next Update, so that many calls become one command.</summary>
		void Sync() {
			if (syncing) return;
			syncing = true;
			loop.Post(() => {
				syncing = false;
				var link = session.Link;
				if (link == null) return;
				while (unasked.Count > 0) RemoveWatches(link, Codec.Portion(unasked));
				while (view.Named.Except(asked).Any()) AddWatches(link, Codec.Portion(view.Named.Except(asked)));
			});
		}

		void RemoveWatches(Link link, List<string> users) {
			unasked.ExceptWith(users);
			link.Call(new Watch { Remove = users }, part => view.Take(part.Presences, part.Pending),
				error => session.RetryOrReport(link, error, () => {
					unasked.UnionWith(users.Except(asked));
					Sync();
				}), part => part.Done);
		}

		void AddWatches(Link link, List<string> users) {
			var mark = view.Mark;
			asked.UnionWith(users);
			link.Call(new Watch { Add = users }, part => {
				view.Take(part.Presences, part.Pending);
				if (part.Done) view.Done(users, mark);
			}, error => {
				if (link == session.Link && (error.Code == Codes.BadRequest || error.Code == Codes.TooLarge)) {
					Bisect(link, users, error);
					return;
				}
				session.RetryOrReport(link, error, () => {
					asked.ExceptWith(users);
					Sync();
				});
			}, part => part.Done);
		}

		/// <summary>Bisects a rejected batch, so that one invalid ID does not block the others.</summary>
		void Bisect(Link link, List<string> users, MusterException error) {
			if (users.Count > 1) {
				AddWatches(link, users.Take(users.Count / 2).ToList());
				AddWatches(link, users.Skip(users.Count / 2).ToList());
				return;
			}
			asked.Remove(users[0]);
			view.Remove(users[0]);
			var why = $"cannot watch {users[0]}: {error.Reply.Message}";
			session.Report(new MusterException("BAD_REQUEST", why, code: Codes.BadRequest));
		}
	}
}
