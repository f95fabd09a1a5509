using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Muster;

/// <summary>The application's own copies of the server's state. It fetches each again when it is stale.</summary>
sealed class Fetched {
	const int RetryMs = 100;

	sealed class Copy {
		public StaleData Data;
		public string Room;
		public JsonValue Value;
		public Task<JsonValue> Fetch;
		public bool Stale;
		public long RetryAt;
	}

	readonly MusterClient client;
	readonly Dictionary<string, Copy> copies = new Dictionary<string, Copy>();

	public Fetched(MusterClient client) {
		this.client = client;
		client.SignedOut += copies.Clear;
		client.Stale += (data, room) => {
			if (!copies.ContainsKey(data + room)) copies[data + room] = new Copy { Data = data, Room = room };
			copies[data + room].Stale = true;
		};
	}

	public JsonValue Get(StaleData data, string room = "") =>
		copies.TryGetValue(data + room, out var copy) ? copy.Value : null;

	public void Update() {
		foreach (var copy in copies.Values) {
			if (copy.Fetch != null && copy.Fetch.IsCompleted) Finish(copy);
			if (copy.Fetch != null || !copy.Stale || client.ServerTime < copy.RetryAt) continue;
			copy.Stale = false;
			copy.Fetch = Fetch(copy.Data, copy.Room);
		}
	}

	void Finish(Copy copy) {
		var error = copy.Fetch.Exception?.InnerException as MusterException;
		if (error == null) {
			copy.Value = copy.Fetch.Result;
		} else if (error.Retryable) {
			copy.Stale = true;
			copy.RetryAt = client.ServerTime + RetryMs;
		}
		copy.Fetch = null;
	}

	async Task<JsonValue> Fetch(StaleData data, string room) {
		switch (data) {
		case StaleData.Contacts:
			return new JsonValue((await client.ContactsAsync()).Select(row => row.ToJson()));
		case StaleData.Scheduled:
			return new JsonValue((await client.ScheduledAsync()).Select(message => message.ToJson()));
		case StaleData.Pins:
			return (await client.CallAsync(new Pins { Room = room })).ToJson()["messages"];
		case StaleData.Threads:
			return (await client.CallAsync(new Threads { Room = room })).ToJson()["threads"];
		case StaleData.Notifications:
			return (await client.CallAsync(new Notifications())).ToJson();
		case StaleData.Members:
			return (await client.CallAsync(new RoomMembers { Room = room })).ToJson()["members"];
		default:
			return (await client.CallAsync(new RoomGet { Room = room })).ToJson();
		}
	}
}
