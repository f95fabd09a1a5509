using System.Linq;
using System.Threading.Tasks;
using Muster;

static class Lifecycles {
	static Sim Start() {
		var sim = new Sim().Connected();
		sim.Client.SuspendInBackground();
		return sim;
	}

	static Task Send(Sim sim) => sim.Client.CallAsync(new Send { Room = "t:a", Body = "hi" });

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
		Want.True(sim.Last.Closed, "a closed socket without another Update");
		Want.All(sim.All("activity").Concat(sim.All("bye")), "{'away':true}");
		sim.Pass(120000);
		sim.Sleep(3600000);
		sim.Pass(1000);
		Want.Equal($"{sim.Sockets.Count} {sim.Tokens} {sim.Client.Connection.State}", "1 1 Suspended");
		sim.Client.Background = false;
		Want.Between(sim.Until(() => sim.Sockets.Count == 2), 0, 0);
		var connect = sim.Welcome();
		Want.Equal($"{connect["session_id"]} {connect["away"].AsBool} {connect["inactive"].AsBool}", "'s1' False False");
		Want.All(sim.Errors, "");
	}

	public static void WritesGetFiveSeconds() {
		var sim = Start();
		sim.AnswersPings = true;
		var sent = Send(sim);
		sim.Client.Background = true;
		Want.All(sim.All("activity"), "{'away':true}");
		Want.Between(sim.Until(() => sim.Last.Closed), 5000, 5000);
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
		sim.Pass(60000);
		Send(sim);
		var connect = sim.Welcome();
		Want.True(connect["away"].AsBool && connect["inactive"].AsBool, "an away and inactive connect");
		sim.Answer("send", "{'offset':1}");
		Want.True(sim.Last.Closed, "a closed socket");
		Want.Equal(sim.Last.Sent.Last(), "{'activity':{'away':true}}");

		var contacts = sim.Client.ContactsAsync();
		sim.Welcome();
		sim.Answer("contacts");
		Want.True(contacts.IsCompleted && sim.Last.Closed, "a reply and a closed socket");

		sim.Client.MarkRead("t:a", 1);
		sim.Welcome();
		sim.Answer("read", "{'room':'t:a'}");
		Want.True(sim.Last.Closed, "a closed socket");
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
