using System.Threading.Tasks;
using Muster;

static class Lifecycles {
	static Sim Start() {
		var sim = new Sim().Connected();
		sim.Client.FollowLifecycle();
		return sim;
	}

	static Task Send(Sim sim) => sim.Client.CallAsync(new Send { Room = "t:a", Body = "hi" });

	static void Leave(Sim sim) {
		Want.True(!sim.Last.Closed, "an open socket until the server has seen that the user is away");
		Want.Equal(sim.Answer("activity"), "{'away':true}");
		Want.True(sim.Last.Closed && sim.All("bye").Count == 0, "a closed socket without bye");
	}

	public static void NothingChangesWithoutTheCall() {
		var sim = new Sim().Connected();
		sim.Client.Background = true;
		sim.Answer("client_state");
		sim.Live(6000);
		Want.True(!sim.Last.Closed && sim.All("activity").Count == 0, "an open socket, and no activity");
	}

	public static void AnIdleClientLeavesAtOnceAndReturnsAtOnce() {
		var sim = Start();
		sim.Client.Background = true;
		Want.All(sim.All("activity"), "{'away':true}"); // without another Update
		Leave(sim);
		sim.Pass(120000);
		sim.Sleep(3600000);
		sim.Pass(1000);
		Want.Equal($"{sim.Sockets.Count} {sim.Tokens} {sim.Client.Connection.State}", "1 1 Suspended");
		sim.Client.Background = false;
		Want.Between(sim.Until(() => sim.Sockets.Count == 2), 0, 0);
		var connect = sim.Welcome();
		Want.Equal(connect["session_id"], "'s1'");
		Want.True(!connect["away"].AsBool && !connect["inactive"].AsBool, "an active connect");
		Want.All(sim.Errors, "");
	}

	public static void WritesGetFiveSeconds() {
		var sim = Start();
		sim.AnswersPings = true;
		var sent = Send(sim);
		sim.Client.Background = true;
		Want.All(sim.All("activity"), "{'away':true}");
		Want.Between(sim.Until(() => sim.All("activity").Count == 2), 5000, 5000);
		Want.Between(sim.Until(() => sim.Last.Closed), 1000, 1000);
		sim.Pass(60000);
		Want.Equal(sim.Sockets.Count, 1);
		sim.Client.Background = false;
		sim.Welcome();
		sim.Answer("send", "{'offset':1}");
		Want.Equal(sent.Status, TaskStatus.RanToCompletion);
	}

	public static void ACallInTheBackgroundConnectsBriefly() {
		var sim = Start();
		var stale = 0;
		sim.Client.Stale += (data, room) => stale++;
		sim.Client.Background = true;
		Leave(sim);
		sim.Pass(60000);
		Send(sim);
		var connect = sim.Welcome();
		Want.True(connect["away"].AsBool && connect["inactive"].AsBool, "an away and inactive connect");
		sim.Answer("send", "{'offset':1}");
		Leave(sim);

		var contacts = sim.Client.ContactsAsync();
		sim.Welcome();
		sim.Answer("contacts");
		Want.Equal(contacts.Status, TaskStatus.RanToCompletion);
		Leave(sim);

		sim.Client.MarkRead("t:a", 1);
		sim.Welcome();
		sim.Answer("read", "{'room':'t:a'}");
		Leave(sim);
		Want.Equal(stale, 0);
		sim.Client.Background = false;
		sim.Pass(10);
		Want.Equal(stale, 3);
	}

	public static void AnOpenStreamDoesNotWakeTheClient() {
		var sim = Start();
		sim.Client.OpenStreamAsync(new Send { Room = "t:a", Body = "hi" });
		sim.Answer("send", "{'offset':1}");
		sim.Client.Background = true;
		sim.Pass(60000);
		Want.Equal(sim.Sockets.Count, 1);
	}
}
