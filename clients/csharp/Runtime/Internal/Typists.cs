namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>Tracks other users' typing indicators, and throttles this user's own.</summary>
	sealed class Typists {
		const int TellMs = 3000;

		readonly Dictionary<string, Action> others = new Dictionary<string, Action>(); // each action ends an indicator
		readonly Dictionary<string, Wait> timers = new Dictionary<string, Wait>();
		readonly Dictionary<string, Wait> own = new Dictionary<string, Wait>(); // throttle timers
		readonly Loop loop;
		readonly Action<TypingPush> changed;

		public Typists(Loop loop, Action<TypingPush> changed) {
			this.loop = loop;
			this.changed = changed;
		}

		/// <summary>
		/// Records that this user is typing or has stopped, and returns whether to send that to the server.
		/// </summary>
		public bool ShouldSend(Typing typing) {
			var key = typing.Room + "\n" + typing.User;
			var told = own.Find(key);
			if (typing.Stop) {
				told?.Stop();
				own.Remove(key);
			} else if (told == null) {
				own[key] = loop.After(TellMs, () => own.Remove(key));
			}
			return typing.Stop || told == null;
		}

		/// <summary>Whether the server has recently been told that this user is typing there.</summary>
		public bool IsTyping(string room, string user) => own.ContainsKey(room + "\n" + user);

		/// <summary>Ends the indicator of a message's author.</summary>
		public void MessageArrived(RoomMessage message) {
			if (others.Count == 0 || !Log.IsMessage(message)) return;
			others.Find(message.Room + "\n" + message.From)?.Invoke();
			if (Rooms.IsDirect(message.Room)) others.Find("\n" + message.From)?.Invoke();
		}

		public void Push(TypingPush push) {
			var key = push.Room + "\n" + push.User;
			if (push.Stop) {
				others.Find(key)?.Invoke();
				return;
			}
			if (!others.ContainsKey(key)) changed(push);
			timers.Find(key)?.Stop();
			others[key] = () => {
				timers[key].Stop();
				timers.Remove(key);
				others.Remove(key);
				changed(new TypingPush { User = push.User, Room = push.Room, Stop = true });
			};
			timers[key] = loop.After(push.TtlMs > 0 ? (long)push.TtlMs : 6000, others[key]);
		}

		public void EndAll() {
			foreach (var end in others.Values.ToList()) end();
		}
	}
}
