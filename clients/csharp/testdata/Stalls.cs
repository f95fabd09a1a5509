using System.Linq;
using System.Threading.Tasks;
using Muster;

/// <summary>Late replies: the probe, spare sockets and the move, in virtual time.</summary>
static class Stalls {
	static Sim Connected() {
		var sim = new Sim().Connected();
		sim.SparesHang = true;
		return sim;
	}

	public static void ACallSurvivesTheMoveAlthoughTheFirstSpareHangs() {
		var sim = Connected();
		var call = sim.Client.CallAsync(new Contacts());
		Want.Between(sim.Until(() => sim.Sockets.Count == 3), 3000, 3100);
		Want.All(sim.Sockets.Select(socket => socket.Closed), "False True False");
		sim.Last.State = SocketState.Open;
		Want.Equal(sim.Welcome()["session_id"].AsString, "s1");
		sim.Pass(9000); // a large reply gets its time now
		Want.All(sim.Sockets.Select(socket => socket.Closed), "True True False");
		sim.Answer("contacts");
		Want.Equal(call.Status, TaskStatus.RanToCompletion);
	}

	public static void ASlowNetworkCostsOneProbeAndOneUnusedSocket() {
		var sim = Connected();
		sim.Client.CallAsync(new Contacts());
		sim.Pass(2500);
		var spare = sim.Sockets[1];
		sim.Sockets.Remove(spare);
		sim.Answer("contacts");
		sim.Pass(750);
		sim.Answer("ping");
		spare.State = SocketState.Open;
		for (var i = 0; i < 5; i++) {
			sim.Client.CallAsync(new Contacts());
			sim.Pass(2500);
			sim.Answer("contacts");
		}
		Want.Equal($"{sim.All("ping").Count} {sim.Sockets.Count} {spare.Sent.Count} {spare.Closed}", "1 1 0 True");
	}

	public static void AnAnnouncedFrameGetsTimeAndEachSpareTwiceAsLong() {
		var sim = new Sim().Connected(more: ",'beat_ms':2000");
		sim.SparesHang = true;
		sim.Push("'beat':{'next_bytes':40000}");
		Want.Between(sim.Until(() => sim.Sockets.Count == 2), 13250, 13350);
		Want.Between(sim.Until(() => sim.Sockets.Count == 3), 3000, 3050);
		Want.Between(sim.Until(() => sim.Sockets.Count == 4), 6000, 6050);
	}

	public static void AGameInTheBackgroundExpectsNoBeats() {
		var sim = new Sim().Connected(more: ",'beat_ms':2000");
		sim.Client.Background = true;
		sim.Answer("client_state");
		sim.Pass(15000);
		Want.Equal($"{sim.All("ping").Count} {sim.Sockets.Count}", "1 1");
	}

	public static void ABusyNodeGetsFewProbes() {
		var sim = Connected();
		var began = sim.Monotonic;
		sim.Client.CallAsync(new Contacts());
		for (var i = 0; i < 4; i++) sim.Answer("ping");
		Want.Between(sim.Monotonic - began, 8250, 8350);
		Want.Equal(sim.Sockets.Count, 1);
	}
}
