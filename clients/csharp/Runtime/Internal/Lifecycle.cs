namespace Muster.Internal {
	/// <summary>
	/// Suspends the session while the app is in the background, and resumes it for as long as a call needs it. It does
	/// nothing until the application enables it.
	/// </summary>
	sealed class Lifecycle {
		const int FinishMs = 5000; // how long unfinished calls keep the client connected

		readonly MusterClient client;
		bool enabled;
		long deadline;

		public Lifecycle(MusterClient client) { this.client = client; }

		Session Session => client.Session;
		/// <summary>Whether it is enabled and the app is in the background.</summary>
		public bool IsResting => enabled && client.Activity.Background;

		public void Enable() {
			if (enabled) return;
			enabled = true;
			if (IsResting) BackgroundChanged();
		}

		public void BackgroundChanged() {
			if (!enabled) return;
			if (!IsResting) {
				client.Activity.Input(); // the user has opened the app
				Session.Resume();
				return;
			}
			deadline = client.Loop.Now + FinishMs;
			Poll(); // now, because an engine may not call Update again
			client.Activity.ReportAway();
		}

		/// <summary>Called before each new call, which needs a connection.</summary>
		public void Wake() {
			if (!IsResting) return;
			deadline = client.Loop.Now + FinishMs;
			Session.Resume();
		}

		public void Poll() {
			if (!IsResting || !Session.Begun || Session.IsSuspended) return;
			if (client.HasUnfinishedCalls && client.Loop.Now < deadline) return;
			client.Settle();
			client.Activity.ReportAway(); // last, because the server counts a write as input
			Session.Suspend();
		}
	}
}
