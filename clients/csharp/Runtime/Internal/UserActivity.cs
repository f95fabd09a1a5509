namespace Muster.Internal {
	using System;

	/// <summary>
	/// Whether the user is there: the last input, whether the game is seen, and what the server knows.
	/// </summary>
	sealed class UserActivity {
		const int TellMs = 30000;
		const int AttentiveMs = 60000; // how long after their last input the user is assumed to be looking

		readonly MusterClient client;
		long at; // of the last input
		long toldAt; // of the last one that the server knows
		long declaredAt; // of the last one before the last connect
		bool away; // by a command, and no input since
		bool background;

		public UserActivity(MusterClient client) {
			this.client = client;
			at = client.Loop.Now;
		}

		/// <summary>Notes a command, of which the server knows; a reconnect has to say how long ago it was.</summary>
		public void Note(Message command) {
			if (command is Activity activity && activity.Away) {
				away = true;
				toldAt = at - TellMs;
			} else if (command is Activity || command is Status || command is Send || command is Edit ||
				command is React || command is Typing || (command is Publish publish && publish.Class != "presence")) {
				at = client.Loop.Now;
				away = false;
			}
		}

		/// <summary>Notes input that is no command, and tells of it at most once in 30 s.</summary>
		public void Input() {
			at = client.Loop.Now;
			away = false;
			if (at - toldAt >= TellMs) Tell();
		}

		void Tell() {
			toldAt = at;
			client.Session.Link?.Tell(new Activity());
		}

		/// <summary>A time has passed that the monotonic clock has not counted.</summary>
		public void Slept(long ms) {
			at -= ms;
			toldAt -= ms;
		}

		/// <summary>Whether the user is likely to see what is on screen.</summary>
		public bool IsAttentive => !background && !away && client.Loop.Now - at < AttentiveMs;

		public bool Background {
			get { return background; }
			set {
				if (background == value) return;
				background = value;
				client.Session.Link?.Tell(new ClientState { Inactive = value });
				if (!value) client.Session.Check();
			}
		}

		public void Declare(Connect connect) {
			declaredAt = at;
			connect.IdleMs = (ulong)Math.Max(client.Loop.Now - at, 0);
			connect.Away = away;
			connect.Inactive = background;
		}

		/// <summary>Tells what has changed since that connect was sent.</summary>
		public void Connected(Link link, Connect connect) {
			toldAt = away ? at - TellMs : declaredAt;
			if (connect.Inactive != background) link.Tell(new ClientState { Inactive = background });
			if (at > declaredAt) Tell();
		}
	}
}
