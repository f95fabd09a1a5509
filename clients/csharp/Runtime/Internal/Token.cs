namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;
	using System.Text;
	using System.Threading.Tasks;

	/// <summary>Holds the current token, and fetches the next one before it expires.</summary>
	sealed class Token {
		const int MaxLength = 8192;

		readonly Func<Task<string>> source;
		readonly Session session;
		readonly Loop loop;
		List<string> denied = new List<string>(); // the subscriptions that the last refresh took away
		Wait renewal;
		int renewals; // incremented by Stop, which invalidates a running renewal

		/// <summary>The token in use, or null if one must be fetched.</summary>
		public string Current;

		public Token(Func<Task<string>> source, Session session, Loop loop) {
			this.source = source;
			this.session = session;
			this.loop = loop;
		}

		/// <summary>Returns the claims of a JWT without verifying it. An opaque token has none.</summary>
		public static JsonValue ClaimsOf(string token) {
			var claims = (token.Split('.').ElementAtOrDefault(1) ?? "").Replace('-', '+').Replace('_', '/');
			try {
				var bytes = Convert.FromBase64String(claims.PadRight((claims.Length + 3) / 4 * 4, '='));
				return JsonValue.Parse(Encoding.UTF8.GetString(bytes));
			} catch (FormatException) {
				return JsonValue.Null;
			}
		}

		public async Task<string> Fetch() {
			var late = loop.Passed(Link.AnswerMs);
			string token;
			try {
				var asked = source();
				await loop.Until(() => asked.IsCompleted || late());
				if (!asked.IsCompleted) throw new TimeoutException("the token function timed out after 10 s");
				token = asked.GetAwaiter().GetResult();
			} catch (Exception e) {
				throw new MusterException("NO_TOKEN", e.Message, true, cause: e);
			}
			if (!string.IsNullOrEmpty(token) && token.Length <= MaxLength) return token;
			// The function may have fetched something else, such as a captive portal's page.
			throw new MusterException("NO_TOKEN", "the token function did not return a token", true);
		}

		/// <summary>Schedules a refresh before the token expires. expiresAt is on the server's clock.</summary>
		public void RenewBefore(ulong expiresAt) {
			Stop();
			var left = (long)expiresAt - session.ServerTime;
			if (left <= 0) return; // it never expires, or it has expired and the server will close with 4013
			var at = session.ServerTime + Math.Max(1000, left - Math.Min(60000, left / 2));
			var mine = renewals;
			renewal = loop.When(() => session.ServerTime >= at, () => loop.Then(Renew(mine), next => {
				if (mine == renewals) RenewBefore(next);
			}, error => {
				if (mine != renewals) return;
				session.Report(error);
				RenewBefore(expiresAt);
			}));
		}

		async Task<ulong> Renew(int mine) {
			var token = await loop.Result(Fetch());
			if (mine != renewals) return 0;
			var answer = new TaskCompletionSource<RefreshReply>();
			session.Link.Call(new Refresh { Token = token }, answer.SetResult, answer.SetException);
			await loop.Until(() => answer.Task.IsCompleted);
			var error = answer.Task.Exception?.InnerException as MusterException;
			if (mine != renewals) return 0;
			if (error != null && error.Code != Codes.PermissionDenied) throw error;
			Current = token;
			if (error != null) { // the token is for another user or device
				session.ReconnectWithToken(error.Reply.Message);
				return 0;
			}
			var reply = answer.Task.Result;
			if (denied.Except(reply.Denied).Any()) session.Redial(0); // a connect subscribes to everything again
			denied = reply.Denied;
			session.Refreshed(denied);
			return reply.ExpAt;
		}

		/// <summary>Cancels the scheduled refresh, because the connection is closed.</summary>
		public void Stop() {
			renewals++;
			renewal?.Stop();
		}
	}
}
