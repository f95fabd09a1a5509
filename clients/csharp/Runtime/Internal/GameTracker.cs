namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;
	using System.Threading.Tasks;

	/// <summary>
	/// Derives a lobby's TurnGame from its state, and collects the game's moves. The room's window has only the latest
	/// entries, and a snapshot skips entries, so the tracker reads whatever it has not seen from the log.
	/// </summary>
	sealed class GameTracker {
		const int PageSize = 100;

		/// <summary>The moves of one game in one epoch, as far as the log has been read.</summary>
		sealed class Replay {
			public string Epoch;
			public ulong Start;
			public ulong Cursor; // the last offset that has been read; it never exceeds the lobby's Head
			public ulong Began; // the Head when reading began; deletions up to there are part of what is read
			public readonly List<GameMove> Moves = new List<GameMove>();
			public readonly HashSet<ulong> Offsets = new HashSet<ulong>(); // of the moves
		}

		readonly MusterClient client;
		readonly Lobby lobby;
		Replay replay;
		GameMove[] shown = new GameMove[0]; // a copy of the last complete list
		bool outdated; // the replay's moves differ from that copy
		bool revealing; // more moves of a sealed turn follow
		bool reading;
		LobbyMove pending;

		public GameTracker(MusterClient client, Lobby lobby) {
			this.client = client;
			this.lobby = lobby;
			User = client.User;
		}

		public TurnGame Game { get; private set; }
		public string User { get; }
		public long ServerTime => client.ServerTime;

		RoomState State => lobby.State;
		bool IsBehind => replay != null && lobby.LeftReason == null && replay.Cursor < State.Head;

		/// <summary>Follows the lobby's new state, which is the result of the entry or else a snapshot.</summary>
		public void Update(RoomMessage entry) {
			revealing = entry?.Move != null && entry.Game == null;
			if (State.Game?.Start != replay?.Start || (replay != null && State.Epoch != replay.Epoch)) {
				shown = new GameMove[0];
				StartOver();
			} else if (entry != null && replay?.Cursor == entry.Offset - 1) Take(new[] { entry }, entry.Offset);
			Publish();
			Read();
		}

		void StartOver() {
			var game = State.Game;
			replay = game == null ? null :
				new Replay { Epoch = State.Epoch, Start = game.Start, Cursor = game.Start, Began = State.Head };
			outdated = true;
		}

		/// <summary>Adds the moves among the entries that follow the cursor, up to an offset.</summary>
		void Take(IEnumerable<RoomMessage> entries, ulong to) {
			foreach (var entry in entries.Where(entry => entry.Offset > replay.Cursor && entry.Offset <= to)) {
				var deletes = entry.Erased || entry.Reload?.To > replay.Start || replay.Offsets.Contains(entry.Edits);
				if (deletes && entry.Offset > replay.Began) {
					StartOver();
					return;
				}
				if (entry.Move == null) continue;
				replay.Moves.Add(entry.Move);
				replay.Offsets.Add(entry.Offset);
				outdated = true;
			}
			replay.Cursor = Math.Max(replay.Cursor, to);
		}

		/// <summary>Reads the next page of missing entries. After a failure, the next state retries.</summary>
		void Read() {
			if (reading || !IsBehind) return;
			reading = true;
			var asked = replay;
			var head = State.Head;
			var query = new History { Room = lobby.Id, After = asked.Cursor, Limit = PageSize };
			client.Loop.Then(client.Sending.Call(query), page => {
				reading = false;
				if (asked == replay) {
					if (page.Epoch != asked.Epoch) return; // the lobby's log notices that too, and fetches a snapshot
					Take(page.Messages, Math.Min(page.More ? page.To : Math.Max(head, page.Head), State.Head));
				}
				if (IsBehind) Read();
				else Report();
			}, error => {
				reading = false;
				if (error.Code != 0 && lobby.LeftReason == null) client.Report(error);
			});
		}

		void Publish() {
			if (revealing) return;
			var complete = !IsBehind;
			if (complete && outdated && replay != null) {
				shown = replay.Moves.ToArray();
				outdated = false;
			}
			var before = Describe(Game);
			var loaded = complete && !lobby.LacksSecrets;
			Game = State.Game == null ? null : new TurnGame(this, State.Game, shown, loaded, pending);
			if (Describe(Game) != before) client.Lobbies.TurnsChanged(); // the server may push nothing else for that
		}

		static string Describe(TurnGame game) =>
			game?.Me == null ? "" : $"{game.Status.Cause} {game.Waiting.Contains(game.Me)}";

		/// <summary>Publishes a change that leaves the lobby's state as it is.</summary>
		void Report() {
			if (lobby.LeftReason != null) return;
			Publish();
			lobby.ReportChange();
		}

		public async Task Send(LobbyMove move) {
			move.Room = lobby.Id;
			var epoch = State.Epoch;
			var term = client.Sending.Now;
			var written = client.Sending.Call(move);
			if (!move.Resign && !move.Call && Game?.Pending == null) SetPending(move);
			try {
				var reply = await client.Loop.Result(written);
				await client.Loop.Until(() => lobby.LeftReason != null || term.Ended != null || State.Epoch != epoch ||
					(State.Head >= reply.Head && !lobby.LacksSecrets));
			} finally {
				if (pending == move) SetPending(null);
			}
		}

		void SetPending(LobbyMove move) {
			var visible = (move ?? Game?.Pending) != null;
			pending = move;
			if (visible) Report();
		}
	}
}
