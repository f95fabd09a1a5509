namespace Muster.Internal {
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// A user in an app. The same user ID in another app is someone else. A connect reply names both parts. A token is
	/// only a hint, in which an unknown part is "".
	/// </summary>
	sealed class Identity {
		public const string DefaultApp = "default";
		public static readonly Identity Unknown = new Identity("", "");

		public readonly string App, User;
		// The claims that had the user's ID in the accepted token. The server takes the user from one of them.
		List<string> userClaims = new List<string>();

		public Identity(string app, string user) {
			App = app;
			User = user;
		}

		/// <summary>Returns whom the server has connected.</summary>
		public static Identity OfReply(ConnectReply reply, string token) {
			var claims = Token.ClaimsOf(token);
			return new Identity(reply.App, reply.User) {
				userClaims = claims.Members.Where(c => c.Value.AsString == reply.User).Select(c => c.Key).ToList(),
			};
		}

		/// <summary>Returns whom a token probably names, going by the claims that have named this user.</summary>
		public Identity ReadToken(string token) {
			var claims = Token.ClaimsOf(token);
			if (claims.Kind != JsonKind.Object) return Unknown;
			var users = userClaims.DefaultIfEmpty("sub").Select(name => claims[name].AsString).ToList();
			if (users.Contains(User)) return new Identity(AppIn(claims), User);
			return new Identity(AppIn(claims), users.Contains("") ? "" : users[0]);
		}

		/// <summary>Whether a result of ReadToken is someone else, so that the server need not be asked.</summary>
		public bool RulesOut(Identity token) => userClaims.Count > 0 ? Contradicts(token) : Differ(App, token.App);

		/// <summary>Whether the two differ in a part that both know.</summary>
		public bool Contradicts(Identity other) => Differ(App, other.App) || Differ(User, other.User);

		public override string ToString() => App == DefaultApp ? User : $"{User} in the app {App}";

		static bool Differ(string a, string b) => a != "" && b != "" && a != b;
		static string AppIn(JsonValue claims) => claims["app"].AsString != "" ? claims["app"].AsString : DefaultApp;
	}
}
