namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// The sign-out keys in the queue store. It may throw what that throws.
	///
	/// All identities share one entry, so that any client finds every sign-out. Each line is a JSON object with a key,
	/// and either the app and user who are signed in, or the time of the sign-out.
	/// </summary>
	sealed class StoredSignOuts {
		public const string Name = " sign-outs"; // no user ID starts with a space
		const int MaxLines = 20; // of each kind
		static readonly object editing = new object(); // clients on two threads must not undo each other's changes

		readonly IQueueStore store;

		public StoredSignOuts(IQueueStore store) { this.store = store; }

		/// <summary>Returns the time of each unconfirmed sign-out, by key.</summary>
		public Dictionary<string, long> LoadUnconfirmed() {
			var times = new Dictionary<string, long>();
			lock (editing) {
				foreach (var line in Parse(store.Load(Name)).Where(IsSignOut)) times[KeyOf(line)] = line["at"].AsLong;
			}
			return times;
		}

		public void SaveKey(Identity identity, string key) => Edit(lines => {
			lines.Remove(FindLogin(lines, identity));
			lines.Add(new JsonValue { ["app"] = identity.App, ["user"] = identity.User, ["key"] = key });
		});

		public void DeleteKey(Identity identity) => Edit(lines => lines.Remove(FindLogin(lines, identity)));

		/// <summary>Replaces an identity's stored key with a sign-out, which uses that key if key is "".</summary>
		public void SaveSignOut(Identity identity, string key, long at) => Edit(lines => {
			var login = FindLogin(lines, identity);
			lines.Remove(login);
			var used = key == "" && login != null ? KeyOf(login) : key;
			if (used != "") lines.Add(new JsonValue { ["key"] = used, ["at"] = at });
		});

		public void DeleteSignOut(string key) =>
			Edit(lines => lines.RemoveAll(line => IsSignOut(line) && KeyOf(line) == key));

		void Edit(Action<List<JsonValue>> change) {
			lock (editing) {
				var before = store.Load(Name) ?? "";
				var lines = Parse(before);
				change(lines);
				var kept = lines.GroupBy(IsSignOut).SelectMany(kind => kind.Skip(kind.Count() - MaxLines));
				var after = string.Join("\n", kept);
				if (after != before) store.Save(Name, after);
			}
		}

		/// <summary>An unknown user or app stands for the last one that has connected.</summary>
		static JsonValue FindLogin(List<JsonValue> lines, Identity identity) => lines.FindLast(line =>
			!IsSignOut(line) && !identity.Contradicts(new Identity(line["app"].AsString, line["user"].AsString)));

		static List<JsonValue> Parse(string text) =>
			(text ?? "").Split('\n').Where(line => line != "").Select(ParseLine).Where(HasKey).ToList();

		static JsonValue ParseLine(string line) {
			try {
				return JsonValue.Parse(line);
			} catch (FormatException) {
				return new JsonValue(); // a damaged line must not block the others
			}
		}

		static bool IsSignOut(JsonValue line) => line["user"].IsNull;
		static bool HasKey(JsonValue line) => KeyOf(line) != "";
		static string KeyOf(JsonValue line) => line["key"].AsString;
	}
}
