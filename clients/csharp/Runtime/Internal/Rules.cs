namespace Muster.Internal {
	using System.Linq;

	/// <summary>What the schema declares about each command. The tables are generated into Wire.g.cs.</summary>
	static partial class Rules {
		/// <summary>Whether a command is sent during an overload. Its reply does not affect the backoff.</summary>
		public static bool SkipsBackoff(string method) => skipsBackoff.Contains(method);
		/// <summary>Whether a command must stay in order for each subject when it is rate limited.</summary>
		public static bool LastWins(string method) => lastWins.Contains(method);

		/// <summary>Whether a command makes an earlier one with the same method unnecessary.</summary>
		public static bool Replaces(string method, JsonValue later, JsonValue earlier) =>
			replaces.TryGetValue(method, out var same) &&
			same.All(name => later[name].ToString() == earlier[name].ToString()) &&
			earlier.Members.All(field => !later[field.Key].IsNull);

		/// <summary>Whether a command goes through the write queue.</summary>
		public static bool IsWrite(string method, JsonValue body) =>
			queued.TryGetValue(method, out var rules) && (rules.QueuedIf == "" || !body[rules.QueuedIf].IsNull);

		/// <summary>Returns the rules of a write, or the defaults for one that a later release has stored.</summary>
		public static QueueRules OfWrite(string method) => queued.Find(method) ?? new QueueRules();
	}

	enum Order { Target, User, Seat, Read }
	enum Expiry { Never, Restart, Ttl, Game }
	enum Guard { Always, NewSeat, NewTicket }

	/// <summary>How the write queue orders, expires and undoes a command. See QueueRules in muster.proto.</summary>
	sealed class QueueRules {
		public Order Order;
		public Expiry Expiry;
		public Undo[] Undo = { };
		public string ExpiresUnless = "", QueuedIf = "", IdField = "client_id", RemovesIf = "", ReadsIf = "";
		public string[] ExpiresIf = { }, UserLists = { };
		/// <summary>The fields for which the command takes an epoch.</summary>
		public string[] Offsets = { };
	}

	/// <summary>A command that reverses a write which was applied before it could be cancelled.</summary>
	sealed class Undo {
		public string Command, OnlyIf = "", Set = "";
		public string[] FromWrite = { }, FromReply = { };
		public Guard Guard;
	}
}
