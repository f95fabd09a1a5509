namespace Muster.Internal {
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>
	/// Applies log entries to a lobby's snapshot to get the next snapshot. clients/testdata/lobby has examples.
	/// </summary>
	static class Seating {
		/// <summary>
		/// Returns a lobby's state for a user after the next log entry. Unchanged parts keep their object identity.
		/// </summary>
		public static RoomState Applied(RoomState state, RoomMessage entry, string user) {
			var now = state.Copy();
			now.Head = entry.Offset;
			if (entry.Count != 0) now.Count = entry.Count;
			now.Lobby = (entry.Lobby ?? state.Lobby).Copy();
			now.Lobby.Seats = state.Lobby.Seats;
			if (entry.RoomChange != null) Change(now, entry.RoomChange);
			if (entry.Members.Count > 0) Reseat(now, entry.Members, user);
			return now;
		}

		static void Change(RoomState now, RoomChange change) {
			now.Ver = now.Head;
			if (change.Settings != null) now.Settings = RoomSettings.FromJson(Patched(now.Settings, change.Settings));
			if (change.Document != null) now.Document = RoomDocument.FromJson(Patched(now.Document, change.Document));
		}

		static JsonValue Patched(Message before, Message patch) =>
			(before?.ToJson() ?? JsonValue.Null).Patched(patch.ToJson());

		static void Reseat(RoomState now, List<MemberChange> changes, string me) {
			var seats = now.Lobby.Seats.ToList();
			foreach (var change in changes) {
				seats.RemoveAll(seat => seat.User == change.User);
				if (change.Seat != null) {
					var seat = change.Seat.Copy();
					seat.User = change.User;
					seats.Add(seat);
				}
				if (change.User != me) continue;
				now.Role = change.Role;
				now.MutedUntil = change.MutedUntil;
			}
			seats.Sort((a, b) => a.Number.CompareTo(b.Number));
			now.Lobby.Seats = seats;
			now.Members = (uint)seats.Count(seat => seat.State != "reserved" && seat.State != "pending");
		}
	}
}
