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
			if (entry.Move != null || entry.Game != null) now.Game = Played(now, entry, user);
			return now;
		}

		/// <summary>Returns whether the user has items or a sealed move that only a snapshot can show.</summary>
		public static bool LacksSecrets(GameStatus game, string user) {
			var me = PlayerOf(game, user);
			if (me == null) return false;
			return game.Hand.Count != me.HandSize || (game.Moved.Contains(me.Seat) && game.Sealed == null);
		}

		/// <summary>Returns whether the user's Hand or Seen has changed in a game with zones, at any size.</summary>
		public static bool HandChanged(GameStatus before, GameStatus after, string user) =>
			after?.Zones.Count > 0 && PlayerOf(before, user)?.HandVer != PlayerOf(after, user)?.HandVer;

		/// <summary>Returns a user as a player. One who has left and been admitted again is listed twice.</summary>
		public static GamePlayer PlayerOf(GameStatus game, string user) =>
			game?.Players.FindLast(player => player.User == user);

		/// <summary>Returns a zone of an entry with its items, if it is open.</summary>
		static GameZone WithItems(GameZone zone, GameStatus before, GameMove move) {
			if (!zone.Open) return zone;
			var after = zone.Copy();
			after.Items = before?.Zones.Find(other => other.Name == zone.Name)?.Items.ToList() ?? new List<GameItem>();
			foreach (var transfer in move?.Transfer ?? Enumerable.Empty<ItemTransfer>()) {
				if (transfer.To != "" && transfer.From == zone.Name) Remove(after.Items, transfer.Items);
				if (transfer.To == zone.Name) after.Items.AddRange(transfer.Items);
			}
			return after;
		}

		static void Remove(List<GameItem> items, List<GameItem> taken) {
			foreach (var one in taken) items.Remove(items.Find(held => held.Pile == one.Pile && held.Item == one.Item));
		}

		/// <summary>Returns the game after an entry. The hand loses what the user shows, and gains nothing.</summary>
		static GameStatus Played(RoomState state, RoomMessage entry, string user) {
			var game = (entry.Game ?? state.Game)?.Copy();
			if (game == null) return null;
			var before = state.Game?.Start == game.Start ? state.Game : null;
			game.Players = game.Players.ConvertAll(player => player.Copy());
			foreach (var player in game.Players) {
				player.User = before?.Players.Find(other => other.Seat == player.Seat)?.User ??
					state.Lobby.Seats.Find(seat => seat.Number == player.Seat)?.User ?? "";
			}
			game.State = before?.State ?? JsonValue.Null;
			game.Hand = before?.Hand.ToList() ?? new List<GameItem>();
			game.Sealed = before?.Turn == game.Turn && game.Moved.Count > 0 ? before.Sealed : null;
			game.Seen = before?.Seen ?? new List<SeenItem>();
			game.Allies = before?.Allies ?? new List<ulong>();
			var move = entry.Move;
			game.Zones = game.Zones.ConvertAll(zone => WithItems(zone, before, move));
			if (move == null) return game;
			if (!move.State.IsNull) game.State = game.State.Patched(move.State);
			if (!game.Players.Exists(player => player.Seat == move.Seat && player.User == user)) return game;
			Remove(game.Hand, move.Show);
			return game;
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
