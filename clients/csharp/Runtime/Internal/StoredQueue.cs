namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// One identity's lines in the queue store. It may throw what that throws.
	///
	/// Each line is a JSON object, which is stored with the app as its first member. An identity has an entry of its
	/// own, whose name is no user's ID. The entry under the plain user ID belongs to the app that its lines name, and
	/// to the default app while it is empty. Releases before 0.6 named none, and the first app to load adopts those.
	/// </summary>
	sealed class StoredQueue {
		const string AnyTag = "{\"app\":";
		static readonly object adoption = new object(); // clients on two threads must not adopt the same lines

		readonly IQueueStore store;
		readonly string user, ownName, tag;
		readonly bool isDefaultApp;
		string name; // of the entry in use

		public StoredQueue(IQueueStore store, Identity identity) {
			this.store = store;
			user = identity.User;
			name = ownName = $" app {identity.App} {user}"; // no user ID starts with a space, and no app ID has one
			tag = AnyTag + (JsonValue)identity.App + ",";
			isDefaultApp = identity.App == Identity.DefaultApp;
		}

		public string User => user;

		public string[] Load() {
			lock (adoption) {
				var lines = Find(out var entry);
				if (lines.Length > 0 && !lines.Any(HasTag)) store.Save(entry, Encode(lines));
				name = entry;
				return lines;
			}
		}

		/// <summary>Replaces the lines. Call Load first.</summary>
		public void Save(IEnumerable<string> lines) {
			var text = Encode(lines);
			store.Save(name, text);
			if (text == "" && !isDefaultApp) name = ownName;
		}

		/// <summary>Deletes all lines, including those that Load would adopt.</summary>
		public void Clear() {
			if (Read(ownName).Length > 0) store.Save(ownName, "");
			if (MayUse(Read(user))) store.Save(user, "");
		}

		string[] Find(out string entry) {
			entry = ownName;
			var own = Read(ownName);
			if (own.Length > 0) return own;
			var shared = Read(user);
			if (!MayUse(shared)) return own;
			entry = user;
			return shared;
		}

		bool MayUse(string[] shared) => shared.Length == 0 ? isDefaultApp :
			shared.Where(HasTag).All(line => line.StartsWith(tag, StringComparison.Ordinal));

		string[] Read(string entry) =>
			(store.Load(entry) ?? "").Split(new[] { '\n' }, StringSplitOptions.RemoveEmptyEntries);

		string Encode(IEnumerable<string> lines) => string.Join("\n", lines.Select(line => tag + line.Substring(1)));

		static bool HasTag(string line) => line.StartsWith(AnyTag, StringComparison.Ordinal);
	}
}
