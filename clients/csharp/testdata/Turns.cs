using System.Linq;
using System.Threading.Tasks;
using Muster;

/// <summary>Games with turns between ann, who has seat 1 and the odd turns, and bob. Entry n + 1 is move n.</summary>
static class Turns {
	const string Epoch = "'room':'g:a','epoch':'0000000000000001'";

	static string Status(int turn, bool users, int hand = 0, string more = "") =>
		$"{{'start':1,'turn':{turn},'first_turn':1,'waiting':[{2 - turn % 2}]{more},'players':[" +
		$"{{'seat':1,'clock_ms':9000,'hand_size':{hand}{(users ? ",'user':'ann'" : "")}}}," +
		$"{{'seat':2,'clock_ms':7000{(users ? ",'user':'bob'" : "")}}}]}}";

	static string Snapshot(int turn, int hand = 0, string more = "") =>
		$"{{{Epoch},'head':{turn},'role':'member','settings':{{'lobby':{{'turn_ms':60000}}}}," +
		"'lobby':{'phase':'in_game','launch':'l','seats':[{'user':'ann','number':1},{'user':'bob','number':2}]}," +
		$"'game':{Status(turn, true, hand, more)}}}";

	static string Move(int turn, int hand = 0) =>
		$"{{'room':'g:a','offset':{turn + 1},'at':1,'move':{{'turn':{turn},'seat':{2 - turn % 2},'body':{turn}}}," +
		$"'game':{Status(turn + 1, false, hand)}}}";

	/// <summary>Answers a request for the moves from one turn up to another, in a log that ends at head.</summary>
	static void Page(Sim sim, int from, int to, int head) {
		var moves = string.Join(",", Enumerable.Range(from, to - from + 1).Select(turn => Move(turn)));
		var more = to + 1 < head ? "true" : "false";
		var page = $"{{{Epoch},'from':{from + 1},'to':{to + 1},'head':{head},'more':{more},'messages':[{moves}]}}";
		Want.Equal(sim.Answer("history", page)["after"], from);
	}

	static Lobby Attach(Sim sim, string snapshot) {
		var attached = sim.Client.Lobbies.AttachAsync("g:a");
		sim.Answer("room.get", snapshot);
		return attached.Result;
	}

	public static void AGameHasAllItsMovesAndTheHand() {
		var sim = new Sim().Connected();
		var lobby = Attach(sim, Snapshot(151));
		Page(sim, 1, 100, 151);
		Want.True(!lobby.Game.Loaded && !lobby.Game.MyTurn, "no turn before the moves");
		Page(sim, 101, 150, 151);
		Want.True(lobby.Game.MyTurn && sim.All("lobby.token").Count == 0, "her turn, and no join token");

		sim.Push($"'messages':[{Move(151, 1)}]");
		Want.True(!lobby.Game.Loaded, "a missing card");
		sim.Answer("room.get", Snapshot(153, 1, ",'hand':[{'pile':'deck','item':'ace'}]"));
		Page(sim, 152, 152, 153);
		Want.All(lobby.Game.Moves.Select(move => move.Body), string.Join(" ", Enumerable.Range(1, 152)));
		Want.True(lobby.Game.MyTurn && lobby.Game.Hand[0].Item == "ace", "her turn, with the card");
	}

	const string Zones = ",'zones':[{'name':'table','open':true}]";

	static string Versioned(string text, int n) => text.Replace("'hand_size':1", $"'hand_size':1,'hand_ver':{n}");

	static string Holding(string item, int turn) =>
		Versioned(Snapshot(turn, 1, Zones + ",'hand':[{'pile':'deck','item':'" + item + "'}]"), turn);

	static string Swap(int turn) => Versioned(Move(turn, 1).Replace(",'players'", Zones + ",'players'"), turn + 1);

	public static void AHandThatKeepsItsSizeIsFetchedAgain() {
		var sim = new Sim().Connected();
		var lobby = Attach(sim, Holding("ace", 1));
		sim.Push($"'messages':[{Swap(1)}]");
		sim.Push($"'messages':[{Swap(2)}]");
		sim.Answer("room.get", Holding("king", 2));
		Want.True(!lobby.Game.Loaded, "an outdated hand");
		sim.Answer("room.get", Holding("queen", 3));
		Want.True(lobby.Game.MyTurn && lobby.Game.Hand[0].Item == "queen", "her turn, with the new card");

		lobby.Game.MoveAsync(new LobbyMove { Call = true });
		Want.True(lobby.Game.MyTurn, "her turn during a call");
		sim.Answer("lobby.move", "{'head':3}");
		lobby.Game.OfferAsync(new GameResult());
		Want.Equal(sim.Answer("lobby.move", "{'head':3}")["proposal_kind"].AsString, "offer");
	}

	public static void AMoveIsPendingUntilTheGameShowsIt() {
		var sim = new Sim().Connected();
		var lobby = Attach(sim, Snapshot(1));
		var seen = lobby.Game;
		var moving = seen.MoveAsync("e4");
		sim.Answer("lobby.move", "{'head':2}");
		Want.True(!moving.IsCompleted && !lobby.Game.MyTurn && lobby.Game.Pending != null, "a pending move");
		sim.Push($"'messages':[{Move(1)},{Move(2)}]");
		Want.True(moving.Status == TaskStatus.RanToCompletion && lobby.Game.MyTurn, "her next turn");

		foreach (var game in new[] { seen, lobby.Game }) {
			var failing = game.MoveAsync("d4");
			Want.Equal(sim.Refuse("lobby.move", 123)["turn"], game.Status.Turn);
			Want.True(failing.IsFaulted && lobby.Game.MyTurn, "the turn after a rejected move");
		}
	}

	public static void OnlyTheClockOfThePlayerToMoveRuns() {
		var sim = new Sim().Connected();
		var now = sim.Client.ServerTime;
		var game = Attach(sim, Snapshot(1, 0, $",'since':{now},'until':{now + 5000}")).Game;
		sim.Pass(2000);
		Want.All(game.Players.Select(player => game.ClockOf(player).TotalSeconds), "7 7");
		Want.Equal(game.TimeLeft.TotalSeconds, 3);
	}

	public static void TheListOfTurnsFollowsPushesAndLobbies() {
		var sim = new Sim().Connected();
		Attach(sim, Snapshot(1));
		var list = sim.Client.Lobbies.OpenTurns();
		sim.Answer("lobby.turns", "{'games':[{'room':'g:a','turn':1,'until':1}]}");
		Want.All(list.Games.Select(game => game.Room), "g:a");
		sim.Push($"'messages':[{Move(1)}]");
		sim.Answer("lobby.turns");
		Want.Equal(list.Games.Count, 0);
		sim.Push("'stale':[{'command':'lobby.turns'}]");
		Want.Equal(list.Status, ViewStatus.Stale);
		sim.Answer("lobby.turns");
		Want.Equal(list.Status, ViewStatus.Ready);
	}
}
