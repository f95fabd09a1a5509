using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using Muster;

/// <summary>The order, cancellation and storage of writes, in virtual time.</summary>
static class Writes {
	internal sealed class Store : IQueueStore {
		public readonly Dictionary<string, string> Queues = new Dictionary<string, string>();
		public bool Broken, Locked;
		public long Written; // characters

		public string Load(string user) {
			if (Locked) throw new IOException("the device is locked");
			return Queues.TryGetValue(user, out var queue) ? queue : null;
		}

		public void Save(string user, string queue) {
			if (Broken) throw new IOException("the disk is full");
			Queues[user] = queue;
			Written += queue.Length;
		}
	}

	internal static Sim Using(IQueueStore store) => new Sim(options => options.QueueStore = store);
	static Send Message(int body, string room = "a:b") => new Send { Room = room, Body = body };
	static IEnumerable<string> Methods(Sim sim) => sim.Last.Sent.Skip(1).Select(frame => frame.Members.Last().Key);

	public static void AWriteWaitsOnlyForThoseItDependsOn() {
		var sim = new Sim().Connected();
		sim.Client.CallAsync(new Edit { Room = "a:b", Offset = 1, Body = 1 });
		sim.Client.CallAsync(new Delete { Room = "a:b", Offset = 1 });
		sim.Client.CallAsync(new Send { User = "bob", Body = 1 });
		sim.Client.CallAsync(new Block { Add = { "bob" } });
		sim.Client.CallAsync(new Pin { Room = "a:c", Offset = 1 });
		Want.All(Methods(sim), "edit send");
		sim.Answer("send");
		sim.Answer("block");
		sim.Answer("edit");
		Want.All(Methods(sim), "edit send block pin delete");
	}

	public static void ACancelledWriteIsWithdrawnAndThenUndone() {
		var sim = new Sim().Connected();
		var cancel = new CancellationTokenSource();
		var sent = sim.Client.CallAsync(Message(1), cancel.Token);
		sim.Client.CallAsync(Message(2));
		var original = sim.Asked("send").ToString();
		sim.Lose();
		cancel.Cancel();
		sim.Client.Update();
		Want.Failed(sent, "Canceled");
		sim.Welcome();
		Want.Equal($"{sim.Answer("send", "{'offset':7}")} {sim.Last.Sent[1]["cancel"]}", original + " true");
		Want.All(Methods(sim), "send delete");
		Want.Equal($"{sim.Answer("delete")["offset"]} {sim.Asked("send")["body"]}", "7 2");
	}

	public static void ACancelledChangeOfAScheduledMessageIsWithdrawn() {
		var sim = new Sim().Connected();
		var cancel = new CancellationTokenSource();
		sim.Client.CallAsync(new Scheduled { Room = "a:b", ClientId = "m", Body = 1 }, cancel.Token);
		sim.Lose();
		cancel.Cancel();
		sim.Welcome();
		Want.All(sim.Last.Sent.Skip(1).Select(frame => frame["cancel"]), "true");
	}

	public static void ACancelledWriteLeavesTheRateLimiter() {
		var sim = new Sim().Connected();
		for (var i = 0; i < 41; i++) sim.Client.CallAsync(new Contacts());
		var cancel = new CancellationTokenSource();
		sim.Client.CallAsync(Message(1), cancel.Token);
		cancel.Cancel();
		sim.Pass(2000);
		Want.Equal(sim.All("send").Count, 0);
	}

	public static void StoredWritesWaitForTheirUserAndKeepTheirIds() {
		var store = new Store();
		var crashed = Using(store).Connected();
		crashed.Client.CallAsync(new Send { Room = "a:b", Body = 1, Files = { "f1" } });
		crashed.Client.CallAsync(Message(2));
		var first = crashed.Asked("send");
		Want.All(Methods(Using(store).Connected("bob")), "");

		var sim = Using(store);
		sim.Client.ConnectAsync();
		sim.Client.CallAsync(Message(3));
		sim.Welcome();
		Want.Equal(sim.Refuse("send", 103), first);
		Want.All(new[] { sim.Answer("send")["body"], sim.Answer("send")["body"] }, "2 3");
		Want.Equal($"{sim.Errors.Single()} [{store.Load("ann")}]", "E103 []");
	}

	public static void OnlyByeDiscardsTheStoredQueue() {
		var store = new Store();
		var sim = Using(store).Connected();
		sim.Client.CallAsync(Message(1));
		sim.Client.Dispose();
		sim = Using(store).Connected();
		Want.All(Methods(sim), "send");
		sim.Client.Bye();
		Want.All(Methods(Using(store).Connected()), "");
	}

	public static void ObsoleteWritesAreNotRestored() {
		var store = new Store();
		var sim = Using(store).Connected();
		sim.Client.CallAsync(new Status { State = "dnd", TtlMs = 60000 });
		sim.Client.Lobbies.QueueAsync(new QueueJoin { Pool = "p" });
		sim.Client.Lobbies.JoinAsync(new RoomJoin { Room = "game:a" });
		sim.Client.CallAsync(new RoomJoin { Room = "team:a" });
		sim = Using(store);
		sim.ServerAt += 601000;
		Want.Equal($"{Methods(sim.Connected()).Single()} {sim.Asked("room.join")["room"]}", "room.join 'team:a'");
	}

	public static void AFailingStoreStopsNoWrite() {
		var store = new Store { Broken = true, Queues = { ["ann"] = "{damaged" } };
		var sim = Using(store).Connected();
		sim.AnswersPings = true;
		sim.Client.CallAsync(Message(1));
		sim.Answer("send");
		Want.All(sim.Errors, ErrorNames.StorageFailed);
	}

	static Store StoreWithMessage() {
		var store = new Store();
		Using(store).Connected().Client.CallAsync(Message(1));
		return store;
	}

	public static void ALateReadGoesAheadOfNewWrites() {
		var store = StoreWithMessage();
		store.Locked = true;
		var sim = Using(store).Connected();
		sim.Client.CallAsync(Message(2));
		store.Locked = false;
		Want.All(new[] { sim.Answer("send")["body"], sim.Answer("send")["body"] }, "1 2");
		Want.All(sim.Errors, ErrorNames.StorageFailed);
	}

	public static void AnUnreadableQueueStaysAndStopsNoWrite() {
		var store = StoreWithMessage();
		var before = store.Queues["ann"];
		store.Locked = true;
		var sim = Using(store).Connected();
		sim.AnswersPings = true;
		sim.Client.CallAsync(Message(2));
		Want.Equal(sim.Answer("send")["body"].AsLong, 2L);
		Want.Equal(store.Queues["ann"], before);
		store.Locked = false;
		Want.Equal(sim.Answer("send")["body"].AsLong, 1L);
	}

	public static void AFailedSaveAndAFailedDeletionAreRetried() {
		var store = new Store { Broken = true };
		var sim = Using(store).Connected();
		sim.Client.CallAsync(Message(1));
		store.Broken = false;
		sim.Pass(250);
		Want.All(Methods(Using(store).Connected()), "send");
		store.Broken = true;
		sim.Client.Bye();
		store.Broken = false;
		sim.Pass(250);
		Want.Equal(store.Load("ann"), "");
	}

	public static void AFailedSaveDoesNotEraseTheRestoredQueue() {
		var store = StoreWithMessage();
		store.Broken = true;
		var sim = Using(store).Connected();
		sim.Lose(4510);
		store.Broken = false;
		sim.Pass(5000);
		Want.All(Methods(Using(store).Connected()), "send");
	}

	public static void ARestoredWriteGetsANewIdOnlyIfItsOwnHasExpired() {
		var store = new Store();
		var crashed = Using(store).Connected();
		crashed.Lose();
		crashed.Client.CallAsync(Message(1));
		var sim = Using(store);
		sim.ServerAt += 601000;
		var first = sim.Connected().Refuse("send", 126)["client_id"].AsString;
		var second = sim.Refuse("send", 126)["client_id"].AsString;
		Want.True(first != second, "a new ID");
		Want.Equal($"{sim.All("send").Count} {sim.Errors.Single()}", "2 E126");
	}

	public static void ChangesToTheUserAreSentBeforeSigningOut() {
		var sim = new Sim().Connected();
		sim.Client.CallAsync(new Status { State = "away" });
		sim.Client.CallAsync(new Device { Forget = true });
		sim.Client.Bye();
		Want.All(Methods(sim), "status device bye");
	}

	public static void ReadPositionsAreMerged() {
		var sim = new Sim().Connected();
		sim.Client.MarkRead("a:b", 1);
		sim.Answer("read");
		sim.Client.MarkRead("a:b", 2);
		sim.Client.MarkRead("a:b", 3);
		Want.Equal(sim.Until(() => sim.All("read").Count > 1), 1000);
		Want.All(sim.All("read").Select(read => read["offset"]), "1 3");
	}

	static void MarkManyAsRead(Sim sim) {
		for (var n = 0; n < 500; n++) sim.Client.MarkRead($"team:{n}", 1);
	}

	static int CountStored(Store store) => store.Queues["ann"].Split('\n').Count(line => line != "");

	public static void ABurstOfReadsDelaysNoMessage() {
		var sim = new Sim().Connected();
		MarkManyAsRead(sim);
		for (var n = 0; n < 100; n++) sim.Answer("read");
		sim.Client.CallAsync(Message(1, "team:499"));
		for (var n = 100; n < 500; n++) sim.Answer("read");
		sim.Answer("send");
		var ahead = Methods(sim).TakeWhile(method => method != "send").Count(method => method == "read");
		Want.True(ahead <= 101, $"at most 101 reads before the message, not {ahead}");
	}

	public static void ABurstOfReadsStoresLittle() {
		var store = new Store();
		var sim = Using(store).Connected();
		MarkManyAsRead(sim);
		sim.Pass(Sim.Frame);
		Want.Equal(CountStored(store), 500);
		for (var n = 0; n < 500; n++) sim.Answer("read");
		Want.Equal(CountStored(store), 0);
		Want.True(store.Written < 300000, $"few characters written, not {store.Written}");
	}

	public static void ClosingStoresABurstOfReads() {
		var store = new Store();
		var sim = Using(store).Connected();
		sim.Lose();
		MarkManyAsRead(sim);
		sim.Client.Close();
		Want.Equal(CountStored(store), 500);
	}

	public static void FilesKeepUsersApart() {
		var directory = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
		var store = new FileQueueStore(directory);
		store.Save("../ann", "old");
		store.Save("../ann", "größer");
		store.Save("../Ann", "other");
		Want.Equal($"{store.Load("../ann")} {store.Load("bob")} {Directory.GetFiles(directory).Length}", "größer  2");
		store.Save("../ann", "");
		store.Save("../Ann", "");
		Directory.Delete(directory); // fails unless it is empty
	}
}
