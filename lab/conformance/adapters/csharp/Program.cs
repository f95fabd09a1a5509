using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Text;
using System.Threading;
using Muster;

/// <summary>The adapter through which the conformance suite drives the C# SDK.</summary>
static class Program {
	const int FrameMs = 5;

	static readonly Dictionary<string, App> apps = new Dictionary<string, App>();
	static readonly Dictionary<string, Dictionary<string, string>> storages =
		new Dictionary<string, Dictionary<string, string>>();
	static readonly TextWriter output = new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true };

	public static void Print(JsonValue line) => output.Write(line + "\n");

	static void Main() {
		System.Net.ServicePointManager.DefaultConnectionLimit = 1000;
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

	static void Handle(JsonValue request, JsonValue reply) {
		var name = request["client"].AsString;
		switch (request["op"].AsString) {
		case "hello":
			break;
		case "start":
			var storage = request["storage"].AsString;
			if (!storages.ContainsKey(storage)) storages[storage] = new Dictionary<string, string>();
			apps[name] = new App(request["url"].AsString, request["token"].AsString, storages[storage]);
			break;
		case "show":
			apps[name].Show(request["watch"], request["rooms"]);
			break;
		case "older":
			apps[name].LoadOlder(request["room"].AsString);
			break;
		case "call":
			apps[name].Call(request["call"].AsLong, request["method"].AsString, request["params"]);
			break;
		case "cancel":
			apps[name].Cancel(request["call"].AsLong);
			break;
		case "switch":
			apps[name].SwitchUser(request["token"].AsString);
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
