using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using System.Threading.Tasks;
using Muster;

/// <summary>The calls that have a result.</summary>
static class Queries {
	/// <summary>Returns null if the method has no result.</summary>
	public static Task<JsonValue> Start(MusterClient client, string method, JsonValue body) {
		switch (method) {
		case "upload": return UploadFile(client, body);
		case "download": return DownloadFiles(client, Download.FromJson(body));
		case "search": return SearchAll(client, Search.FromJson(body));
		case "room.list": return ListAll(client, RoomList.FromJson(body));
		case "reactions": return Reactors(client, Reactions.FromJson(body));
		default: return null;
		}
	}

	static JsonValue Result(string field, IEnumerable<Message> items) =>
		new JsonValue { [field] = new JsonValue(items.Select(item => item.ToJson())) };

	static async Task<JsonValue> UploadFile(MusterClient client, JsonValue body) {
		var text = body["data"];
		var data = text.IsNull ? new byte[body["size"].AsLong] : Convert.FromBase64String(text.AsString);
		return (await client.UploadAsync(Upload.FromJson(body), data)).ToJson();
	}

	// This blocks the loop, because the adapter has no SynchronizationContext to return to its thread.
	static async Task<JsonValue> DownloadFiles(MusterClient client, Download request) {
		var reply = await client.FileUrlsAsync(request.Room, request.Offset);
		using (var http = new HttpClient()) {
			return new JsonValue {
				["files"] = new JsonValue(reply.Files.Select(link => new JsonValue {
					["name"] = link.File.Name,
					["data"] = Convert.ToBase64String(http.GetByteArrayAsync(link.Url).Result),
				})),
			};
		}
	}

	static async Task<JsonValue> SearchAll(MusterClient client, Search request) {
		var all = new List<RoomMessage>();
		do {
			var page = await client.SearchAsync(request);
			all.AddRange(page.Messages);
			request.After = page.Next;
		} while (request.After != "");
		return Result("messages", all);
	}

	static async Task<JsonValue> ListAll(MusterClient client, RoomList request) {
		var all = new List<RoomSummary>();
		do {
			var page = await client.ListRoomsAsync(request);
			all.AddRange(page.Rooms);
			request.After = page.Next;
		} while (request.After != "");
		return Result("rooms", all);
	}

	static async Task<JsonValue> Reactors(MusterClient client, Reactions request) =>
		Result("reactors", await client.ReactorsAsync(request.Room, request.Offset));
}
