namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// Ends a device's push notifications after a sign-out, even if that happened offline. It keeps the key of the last
	/// connect. After the sign-out, it sends that key until the server has answered, also after a restart.
	/// </summary>
	sealed class SignOuts {
		const long MaxAgeMs = 90 * 86400000L; // the server rejects an older key

		readonly MusterClient client;
		readonly StoredSignOuts stored;
		readonly Dictionary<string, long> unconfirmed = new Dictionary<string, long>(); // the wall time, by key
		Identity owner = Identity.Unknown; // of ownKey
		string ownKey = "";
		SignOutAttempt attempt;
		Wait backoff;
		int failures;
		bool hasSignedOut; // since the last connect
		bool isStopped;

		public SignOuts(MusterClient client) {
			this.client = client;
			stored = new StoredSignOuts(client.Options.QueueStore);
			Loop.Post(() => UseStore(Load));
		}

		Loop Loop => client.Loop;

		/// <summary>Keeps the key of a connect reply, which is "" from a server before 0.7.</summary>
		public void Connected(Identity identity, string key) {
			owner = identity;
			ownKey = key;
			hasSignedOut = isStopped = false;
			EndBackoff();
			if (key != "") UseStore(() => stored.SaveKey(identity, key));
		}

		/// <summary>Records that the application has signed an identity out.</summary>
		public void Begin(Identity identity) {
			if (hasSignedOut && identity.User == "") return; // it would now stand for an earlier user
			hasSignedOut = true;
			var key = owner.Contradicts(identity) ? "" : ownKey;
			var at = Loop.Clock.Wall;
			ownKey = "";
			if (key != "") unconfirmed[key] = at;
			UseStore(() => stored.SaveSignOut(identity, key, at));
			UseStore(Load);
			EndBackoff();
		}

		/// <summary>Discards the key of an identity that the server has signed out.</summary>
		public void Revoked(Identity identity) {
			hasSignedOut = true;
			ownKey = "";
			UseStore(() => stored.DeleteKey(identity));
		}

		/// <summary>Closes the socket, and leaves the unconfirmed sign-outs to the next client.</summary>
		public void Stop() {
			isStopped = true;
			attempt?.Close();
			attempt = null;
		}

		public void Poll() {
			if (isStopped || backoff != null || unconfirmed.Count == 0) return;
			if (attempt == null) {
				var next = unconfirmed.First();
				attempt = new SignOutAttempt(client.Session.OpenSocket(), Loop, next.Key, next.Value);
			}
			if (!attempt.Poll()) return;
			var ended = attempt;
			attempt = null;
			ended.Close();
			if (ended.IsFinal || ended.AgeMs > MaxAgeMs) Remove(ended.Key);
			else BeginBackoff(ended.RetryAfterMs);
		}

		void Remove(string key) {
			failures = 0;
			unconfirmed.Remove(key);
			UseStore(() => stored.DeleteSignOut(key));
		}

		void BeginBackoff(ulong retryAfterMs) {
			var hasPassed = Loop.Passed(Loop.Backoff(failures++, retryAfterMs));
			backoff = Loop.When(() => hasPassed() && !client.Lifecycle.IsResting, EndBackoff);
		}

		void EndBackoff() {
			backoff?.Stop();
			backoff = null;
		}

		void Load() {
			foreach (var signOut in stored.LoadUnconfirmed()) unconfirmed[signOut.Key] = signOut.Value;
		}

		/// <summary>Runs use now, or in its turn when the store works again. Without a store, it never runs.</summary>
		void UseStore(Action use) => client.Writes.Backlog.Ensure(StoredSignOuts.Name, use);
	}
}
