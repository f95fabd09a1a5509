namespace Muster.Internal {
	using System;

	/// <summary>
	/// Tracks the user's last input and whether the game is in the background, and reports both to the server.
	/// </summary>
	sealed class UserActivity {
		const int ReportMs = 30000;
		const int AttentiveMs = 60000; // how long after their last input the user is assumed to be looking

		readonly MusterClient client;
		long at; // the time of the last input
		long reportedAt; // the time of the last input that was reported to the server
		long declaredAt; // the time of the input that the last connect reported
		bool away; // set by a command, until the next input
		bool background;
		bool hasSeenUser; // there has been input, or a connect in the foreground
		Wait lateReport;

		public UserActivity(MusterClient client) {
			this.client = client;
			at = client.Loop.Now;
		}

		/// <summary>
		/// Records a command that counts as input. The server sees the command, but a reconnect needs its time.
		/// </summary>
		public void Note(Message command) {
			if (command is Activity activity && activity.Away) {
				away = true;
				CancelLateReport();
				reportedAt = at - ReportMs;
			} else if (command is Activity || command is Status || command is Send || command is Edit ||
				command is StatusUpdate ||
				command is React || command is Typing || (command is Publish publish && publish.Class != "presence")) {
				at = client.Loop.Now;
				away = false;
				hasSeenUser = true;
			}
		}

		/// <summary>Records input that causes no command, and reports it before the device would become away.</summary>
		public void Input() {
			at = client.Loop.Now;
			away = false;
			hasSeenUser = true;
			var third = client.Session.Pace.AwayMs / 3;
			var elapsed = at - reportedAt;
			if (elapsed >= (third > 0 ? Math.Min(third, ReportMs) : ReportMs)) {
				Tell();
			} else if (third > 0 && lateReport == null) {
				lateReport = client.Loop.After(2 * third - elapsed, () => Tell(client.Loop.Now - at));
			}
		}

		void Tell(long idleMs = 0) {
			CancelLateReport();
			if (client.Session.Link?.Offer(new Activity { IdleMs = (ulong)idleMs }) != false) reportedAt = at;
		}

		void CancelLateReport() {
			lateReport?.Stop();
			lateReport = null;
		}

		// It has an ID so that it is repeated after RATE_LIMITED. A new connection declares the state anyway.
		void SendState(Link link) => link?.Call(new ClientState { Inactive = background }, done => { }, error => {
			if (!error.Retryable) client.Report(error);
		});

		/// <summary>Accounts for time asleep, which the monotonic clock has not counted.</summary>
		public void Slept(long ms) {
			at -= ms;
			reportedAt -= ms;
		}

		/// <summary>Whether the user is likely to see what is on screen.</summary>
		public bool IsAttentive => !background && !away && client.Loop.Now - at < AttentiveMs;

		public bool Background {
			get { return background; }
			set {
				if (background == value) return;
				background = value;
				SendState(client.Session.Link);
				if (!value && !hasSeenUser) Input();
				if (!value) client.Session.Check();
				client.Lifecycle.BackgroundChanged();
			}
		}

		public void Declare(Connect connect) {
			declaredAt = at;
			hasSeenUser |= !background || connect.Class == DeviceClass.Bot;
			if (hasSeenUser) connect.IdleMs = (ulong)Math.Max(client.Loop.Now - at, 0);
			connect.Away = away || !hasSeenUser || client.Lifecycle.IsResting;
			connect.Inactive = background;
		}

		/// <summary>Reports the changes since connect was sent.</summary>
		public void Connected(Link link, Connect connect) {
			CancelLateReport();
			reportedAt = away || !hasSeenUser ? at - ReportMs : declaredAt;
			if (connect.Inactive != background) SendState(link);
			if (at > declaredAt) Tell();
		}
	}
}
