namespace Muster {
	using System;
	using System.Collections.Generic;
	using System.Linq;
	using System.Threading.Tasks;
	using Muster.Internal;

	/// <summary>
	/// A game with turns at one moment: see <see cref="Lobby.Game"/>. Every change replaces the object. Its methods act
	/// on the turn that it shows, so a move that was chosen for an earlier turn fails with CONFLICT.
	/// </summary>
	public sealed class TurnGame {
		readonly GameTracker tracker;

		internal TurnGame(GameTracker tracker, GameStatus status, IReadOnlyList<GameMove> moves, bool loaded,
			LobbyMove pending) {
			this.tracker = tracker;
			Status = status;
			Moves = moves;
			Loaded = loaded;
			Me = Seating.PlayerOf(status, tracker.User);
			Waiting = status.Players.FindAll(player => status.Waiting.Contains(player.Seat));
			var mustMove = Waiting.Contains(Me);
			var unseen = mustMove || (Me != null && status.Moved.Contains(Me.Seat) && status.Sealed == null);
			Pending = unseen && pending?.Turn == status.Turn ? pending : null;
			MyTurn = mustMove && loaded && Pending == null;
			if (status.Cause == "") return;
			Winners = status.Players.FindAll(player => status.Result?.Winners.Contains(player.Seat) == true);
		}

		/// <summary>The turn's number, the piles' sizes, a proposed result and the server's other fields.</summary>
		public GameStatus Status { get; }
		/// <summary>The players, in the order of their turns.</summary>
		public IReadOnlyList<GamePlayer> Players => Status.Players;
		/// <summary>This user as a player, or null for a spectator.</summary>
		public GamePlayer Me { get; }
		/// <summary>The players who must still move in this turn.</summary>
		public IReadOnlyList<GamePlayer> Waiting { get; }
		/// <summary>The user's own items.</summary>
		public IReadOnlyList<GameItem> Hand => Status.Hand;
		/// <summary>The items that transfers have shown to the user, oldest first.</summary>
		public IReadOnlyList<SeenItem> Seen => Status.Seen;
		/// <summary>The other players who were dealt the same item of a pile's Allies as the user.</summary>
		public IReadOnlyList<GamePlayer> Allies => Status.Allies.ConvertAll(PlayerAt);
		/// <summary>The shared state, which moves patch with their State.</summary>
		public JsonValue State => Status.State;
		/// <summary>All moves of this game, in order. The moves of a sealed turn appear together.</summary>
		public IReadOnlyList<GameMove> Moves { get; }
		/// <summary>Whether Moves, Hand and Status.Sealed are complete. Changed is raised once they are.</summary>
		public bool Loaded { get; }
		/// <summary>The move that this client has sent for this turn, until the game shows it or it fails.</summary>
		public LobbyMove Pending { get; }
		/// <summary>Whether the user can move: it is their turn, the game has loaded, and no move is pending.</summary>
		public bool MyTurn { get; }
		/// <summary>
		/// The winners, or null while the game runs. It is empty after a draw or a game without a result. Status.Cause
		/// tells these apart, for example "disputed" or "aborted".
		/// </summary>
		public IReadOnlyList<GamePlayer> Winners { get; }

		/// <summary>The time until this turn times out, by the server's clock.</summary>
		public TimeSpan TimeLeft => AtLeastZero((long)Status.Until - tracker.ServerTime);

		/// <summary>Returns the player with a seat number, such as that of a move, or null.</summary>
		public GamePlayer PlayerAt(ulong seat) {
			foreach (var player in Status.Players) {
				if (player.Seat == seat) return player;
			}
			return null;
		}

		/// <summary>Returns the items of "table" or another open zone, in the order of their arrival.</summary>
		public IReadOnlyList<GameItem> Zone(string name) =>
			Status.Zones.Find(zone => zone.Name == name)?.Items ?? new List<GameItem>();

		/// <summary>Returns the time on a player's chess clock now. It needs the setting ClockMs.</summary>
		public TimeSpan ClockOf(GamePlayer player) {
			var used = Status.Waiting.Contains(player.Seat) ? Math.Max(0, tracker.ServerTime - (long)Status.Since) : 0;
			return AtLeastZero((long)(PlayerAt(player.Seat)?.ClockMs ?? 0) - used);
		}

		/// <summary>Makes a move. The task completes once <see cref="Lobby.Game"/> shows it.</summary>
		public Task MoveAsync(JsonValue body) => MoveAsync(new LobbyMove { Body = body });

		/// <summary>Makes a move with fields such as Transfer or Call. Room and Turn are set for you.</summary>
		public Task MoveAsync(LobbyMove move) {
			var request = move.Copy();
			request.Turn = Status.Turn;
			return tracker.Send(request);
		}

		/// <summary>Makes a move, if any, and claims that the rules have ended the game.</summary>
		public Task ClaimAsync(GameResult result, LobbyMove move = null) => Propose("claim", result, move);

		/// <summary>Makes a move, if any, and offers a result. It stands only if all others accept it.</summary>
		public Task OfferAsync(GameResult result, LobbyMove move = null) => Propose("offer", result, move);

		/// <summary>Uses the turn to confirm Status.Proposal. Any other move rejects the proposal.</summary>
		public Task AcceptAsync() => MoveAsync(new LobbyMove {
			Result = Status.Proposal ?? throw new InvalidOperationException("no result has been proposed"),
		});

		/// <summary>Forfeits the game, even out of turn. The user keeps their seat.</summary>
		public Task ResignAsync() => MoveAsync(new LobbyMove { Resign = true });

		Task Propose(string kind, GameResult result, LobbyMove move) {
			var request = move?.Copy() ?? new LobbyMove();
			request.Result = result;
			request.ProposalKind = kind;
			return MoveAsync(request);
		}

		static TimeSpan AtLeastZero(long ms) => TimeSpan.FromMilliseconds(Math.Max(0, ms));
	}
}
