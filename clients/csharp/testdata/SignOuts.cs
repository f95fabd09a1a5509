using System;
using System.Linq;
using System.Threading.Tasks;
using Muster;

/// <summary>Sign-outs that the server learns of later, in virtual time.</summary>
static class SignOuts {
	static Sim SignIn(Writes.Store store, string user = "ann") =>
		Writes.Using(store).Connected(user, $",'sign_out_key':'key-{user}'");

	static Sim SignOutOffline(Writes.Store store) {
		var sim = SignIn(store);
		sim.Lose();
		sim.Client.Bye();
		return sim;
	}

	static bool HasKey(Writes.Store store, string user = "ann") =>
		store.Queues.Values.Any(text => text.Contains("key-" + user));

	static void WantNoSocket(Sim sim) {
		var before = sim.Sockets.Count;
		sim.Pass(60000);
		Want.Equal(sim.Sockets.Count, before);
	}

	public static void TheKeyIsSentUntilTheAnswerIsFinal() {
		foreach (var store in new[] { null, new Writes.Store() }) {
			var sim = SignOutOffline(store);
			var signedOutAt = sim.Wall;
			sim.Asked("bye");
			sim.Lose();
			sim.Asked("bye");
			sim.Until(() => sim.Last.Closed); // no reply
			sim.Refuse("bye", 128, ",'retryable':true,'retry_after_ms':5000");
			Want.Between(sim.Until(() => !sim.Last.Closed), 5000, 6000);
			var age = sim.Wall - signedOutAt;
			Want.Equal(sim.Last.Sent.Single(), $"{{'id':1,'age_ms':{age},'bye':{{'key':'key-ann'}}}}");
			sim.Refuse("bye", 107);
			Want.True(sim.Last.Closed && (store == null || !HasKey(store)), "no socket and no key");
			WantNoSocket(sim);
		}
	}

	public static void AFailingStoreCatchesUp() {
		var store = new Writes.Store { Broken = true };
		var sim = SignOutOffline(store);
		sim.Asked("bye");
		store.Broken = false;
		sim.Until(() => HasKey(store));
		sim.Client.Dispose();
		Want.All(sim.Errors, "STORAGE_FAILED");
		Want.True(sim.Last.Closed, "a closed socket");
		WantNoSocket(sim);

		store.Locked = true;
		var next = Writes.Using(store);
		WantNoSocket(next);
		store.Locked = false;
		Want.Equal(next.Answer("bye"), "{'key':'key-ann'}");
		Want.Equal(HasKey(store), false);
	}

	public static void WithoutATokenTheLastUserSignsOut() {
		var store = new Writes.Store { Queues = { [" sign-outs"] = "{damaged" } };
		SignIn(store, "bob").Client.Dispose();
		SignIn(store).Client.Dispose();
		var sim = new Sim(options => {
			options.QueueStore = store;
			options.Token = () => Task.FromException<string>(new Exception("offline"));
		});
		sim.Client.ConnectAsync();
		WantNoSocket(sim);
		sim.Client.Bye();
		Want.Equal(sim.Answer("bye"), "{'key':'key-ann'}");
		sim.Client.Bye();
		WantNoSocket(sim);
		Want.Equal(HasKey(store, "bob"), true);
	}

	public static void ARevocationDiscardsTheKey() {
		var store = new Writes.Store();
		var sim = SignIn(store);
		sim.Lose(4505);
		Want.Equal(HasKey(store), false);
		sim.Client.Bye();
		WantNoSocket(sim);
	}

	public static void RetriesWaitForTheForeground() {
		var sim = SignOutOffline(null);
		sim.Client.FollowLifecycle();
		sim.Client.Background = true;
		sim.Refuse("bye", 128, ",'retryable':true");
		WantNoSocket(sim);
		sim.Client.Background = false;
		sim.Answer("bye");
	}
}
