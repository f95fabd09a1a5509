using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using Muster;

/// <summary>The adapter through which the conformance suite drives the C# SDK.</summary>
static class Program {
	const int FrameMs = 5;

	static readonly Dictionary<string, App> apps = new Dictionary<string, App>();
	static readonly Dictionary<string, Storage> storages = new Dictionary<string, Storage>();
	static readonly TextWriter output = new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true };

	public static void Print(JsonValue line) => output.Write(line + "\n");

	static void Main() {
#if !NET
		System.Net.ServicePointManager.DefaultConnectionLimit = 1000;
#endif
		var requests = new BlockingCollection<string>();
		new Thread(() => {
			var input = new StreamReader(Console.OpenStandardInput(), Encoding.UTF8);
			for (string line; (line = input.ReadLine()) != null;) requests.Add(line);
			requests.CompleteAdding();
		}) { IsBackground = true }.Start();

		while (!requests.IsCompleted) {
			if (requests.TryTake(out var line, FrameMs)) Answer(JsonValue.Parse(line));
			foreach (var app in apps.Values) app.Update();
		}
	}

	static void Answer(JsonValue request) {
		var reply = new JsonValue { ["id"] = request["id"] };
		try {
			Handle(request, reply);
		} catch (Exception e) {
			reply["failure"] = e.ToString();
		}
		Print(reply);
	}

	static Storage StorageOf(JsonValue request) {
		var name = request["storage"].AsString;
		if (!storages.ContainsKey(name)) storages[name] = new Storage();
		return storages[name];
	}

	static void Handle(JsonValue request, JsonValue reply) {
		var name = request["client"].AsString;
		switch (request["op"].AsString) {
		case "hello":
			reply["break"] = true;
			reply["stored_sign_out"] = true;
			break;
		case "break":
			StorageOf(request).Failing = request["fail"].Items.Select(operation => operation.AsString).ToArray();
			break;
		case "saved":
			apps[name].AwaitSaved(request["call"].AsLong);
			break;
		case "start":
			apps[name] = new App(request, StorageOf(request));
			break;
		case "show":
			apps[name].Show(request["watch"], request["rooms"], request["at"]);
			break;
		case "older":
			apps[name].LoadOlder(request["room"].AsString);
			break;
		case "newer":
			apps[name].LoadNewer(request["room"].AsString);
			break;
		case "jump":
			if (request["time"].IsNull) apps[name].Jump(request["room"].AsString, request["to"]);
			else apps[name].JumpToTime(request["room"].AsString, (ulong)request["time"].AsLong);
			break;
		case "thread":
			apps[name].ShowThread(request["thread"]);
			break;
		case "thread.older":
			apps[name].Thread.OlderAsync();
			break;
		case "thread.newer":
			apps[name].Thread.NewerAsync();
			break;
		case "online":
			apps[name].ShowOnline(RoomOnline.FromJson(request["online"]));
			break;
		case "threads.more":
			apps[name].UnreadThreads.LoadMore();
			break;
		case "token":
			apps[name].SetToken(request);
			break;
		case "bye":
			apps[name].Bye();
			break;
		case "close":
			apps[name].Close();
			break;
		case "connect":
			apps[name].Connect();
			break;
		case "background":
			apps[name].SetBackground(request["on"].AsBool);
			break;
		case "stored":
			reply["text"] = string.Join("\n", StorageOf(request).Values.Values);
			break;
		case "call":
			apps[name].Call(request["call"].AsLong, request["method"].AsString, request["params"]);
			break;
		case "cancel":
			apps[name].Cancel(request["call"].AsLong);
			break;
		case "switch":
			apps[name].Bye();
			apps[name].SetToken(request);
			apps[name].Connect();
			break;
		case "stop":
			apps[name].Stop();
			apps.Remove(name);
			break;
		case "view":
			reply["view"] = apps[name].View();
			break;
		default:
			throw new ArgumentException("unknown operation " + request["op"]);
		}
	}
}
