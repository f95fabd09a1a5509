namespace Muster.Internal {
	using System;

	/// <summary>
	/// Suspends the session while the app is in the background, and resumes it for as long as a call needs it. It does
	/// nothing until the application enables it.
	/// </summary>
	sealed class Lifecycle {
		const int FinishMs = 5000; // how long unfinished calls keep the client connected
		const int FarewellMs = 1000; // how long it then waits for the server to confirm that the user is away

		readonly MusterClient client;
		bool enabled;
		long deadline;
		Func<bool> mayDisconnect; // null until the calls have finished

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
			mayDisconnect = null;
			if (!IsResting) {
				client.Activity.Input(); // the user has opened the app
				Session.Resume();
				return;
			}
			deadline = client.Loop.Now + FinishMs;
			// Report it now, because an engine may not call Update again.
			if (client.HasUnfinishedCalls) ReportAway();
			else Poll();
		}

		/// <summary>Called before each new call, which needs a connection.</summary>
		public void Wake() {
			if (!IsResting) return;
			deadline = client.Loop.Now + FinishMs;
			mayDisconnect = null;
			Session.Resume();
		}

		public void Poll() {
			if (!IsResting || !Session.Begun || Session.IsSuspended) return;
			if (client.HasUnfinishedCalls && client.Loop.Now < deadline) return;
			if (mayDisconnect == null) {
				client.Settle();
				mayDisconnect = ReportAway(); // last, because the server counts a write as input
			}
			if (mayDisconnect()) Session.Suspend();
		}

		/// <summary>
		/// Returns a function that reports whether the socket may close. The server drops the commands of a closed
		/// socket that it has yet to run.
		/// </summary>
		Func<bool> ReportAway() {
			var link = Session.Link;
			var activity = new Activity { Away = true };
			var answered = link == null;
			var late = client.Loop.Passed(FarewellMs);
			client.Activity.Note(activity);
			link?.Start(new Link.Pending {
				Method = activity.Method, Body = activity.Freeze(), Transient = true,
				Take = reply => answered = true, Failed = error => answered = true,
			});
			return () => answered || late();
		}
	}
}
