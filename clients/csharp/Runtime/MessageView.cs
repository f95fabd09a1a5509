namespace Muster {
	using System;
	using System.Collections.Generic;
	using System.Linq;
	using System.Threading.Tasks;
	using Muster.Internal;

	/// <summary>The messages that a <see cref="Room"/> or a <see cref="ThreadView"/> shows.</summary>
	public abstract class MessageView {
		internal readonly MusterClient Client;
		internal Filter Filter;
		ViewStatus reported;

		internal MessageView(MusterClient client) {
			Client = client;
			Items = new Timeline(client, this);
		}

		/// <summary>Raised when <see cref="Messages"/> changes.</summary>
		public event Action MessagesChanged;
		/// <summary>Raised at most once per Update when <see cref="Timeline"/> has changed.</summary>
		public event Action TimelineChanged;
		public event Action<ViewStatus> StatusChanged;

		/// <summary>Why the view has failed, or null.</summary>
		public abstract MusterException Error { get; }
		/// <summary>How current the messages are.</summary>
		public abstract ViewStatus Status { get; }
		/// <summary>The loaded log entries in order, with edits and reactions applied.</summary>
		public IReadOnlyList<RoomMessage> Messages { get; private set; } = new RoomMessage[0];
		/// <summary>
		/// <see cref="Messages"/>, followed by the user's messages that are being sent or have failed. Each appears
		/// once, and keeps its key.
		/// </summary>
		public IReadOnlyList<TimelineItem> Timeline => Items.Items;
		/// <summary>Whether older messages exist. Load them with <see cref="OlderAsync"/>.</summary>
		public bool More { get; internal set; }
		/// <summary>
		/// Whether newer messages exist, after a jump or because many have arrived while the user was reading older
		/// ones. Load them with <see cref="NewerAsync"/>.
		/// </summary>
		public bool MoreNewer => Window?.HasNewer ?? false;

		/// <summary>Loads one page of older messages. Returns whether even older ones exist.</summary>
		public Task<bool> OlderAsync() => Window?.Older() ?? Task.FromResult(false);
		/// <summary>
		/// Loads one page of newer messages. Returns whether even newer ones exist. If none do, the user counts as
		/// reading at the end again. After the first call, the view can stop following new messages while the user
		/// reads older ones.
		/// </summary>
		public Task<bool> NewerAsync() => Window?.Newer() ?? Task.FromResult(false);
		/// <summary>
		/// Replaces <see cref="Messages"/> with the page around an offset. Call it right after Enter to open the room
		/// there.
		/// </summary>
		public Task JumpAsync(ulong offset) => Jump(new MessageWindow.Target { Offset = offset });
		/// <summary>Replaces <see cref="Messages"/> with the latest page.</summary>
		public Task JumpToLatestAsync() => Jump(new MessageWindow.Target());

		/// <summary>
		/// Jumps to the first entry at or after a time in Unix milliseconds, and returns its offset. If there is none,
		/// it shows the latest page and returns 0.
		/// </summary>
		public async Task<ulong> JumpToTimeAsync(ulong at) {
			var request = Filter.Restrict(new History { Room = Home.Id, At = Math.Max(at, 1), Limit = 1 });
			var page = await Client.Loop.Result(Client.Sending.Call(request));
			var offset = page.Messages.FirstOrDefault()?.Offset ?? (page.More ? page.To + 1 : (ulong?)null);
			await Client.Loop.Result(Jump(new MessageWindow.Target { Offset = offset }));
			return offset ?? 0;
		}

		/// <summary>Whether the application has asked for newer messages.</summary>
		internal bool PagesForward { get; set; }

		internal Task<ulong> Jump(MessageWindow.Target target) => Window?.Jump(target) ?? Task.FromResult(0UL);

		/// <summary>Sends a failed message of <see cref="Timeline"/> again. It keeps its key.</summary>
		public Task<SendReply> RetryAsync(TimelineItem failed) {
			var write = TakeFailed(failed);
			if (write == null) throw new ArgumentException("not a failed message", nameof(failed));
			var send = Send.FromJson(write.Body);
			if (failed.Error?.MayHaveApplied != true) send.ClientId = ""; // a rejection is final for its ID
			return Client.Sending.Call(send, key: write.Key);
		}

		/// <summary>Removes a failed message from <see cref="Timeline"/>.</summary>
		public void Dismiss(TimelineItem failed) => TakeFailed(failed);

		/// <summary>A reply can be both in its thread's timeline and in the room's.</summary>
		Write TakeFailed(TimelineItem failed) {
			var write = Items.Dismiss(failed.Key);
			foreach (var view in Home.Views) view.Items.Dismiss(failed.Key);
			return write;
		}

		/// <summary>The room whose log has the messages.</summary>
		internal abstract Room Home { get; }
		internal MessageWindow Window =>
			Client.Rooms.Get(Home.Id) == Home ? Client.Rooms.LogOf(Home.Id)?.WindowOf(this) : null;
		internal Timeline Items { get; }

		/// <summary>Discards the messages that the server has sent.</summary>
		internal virtual void ClearMessages() {
			Window?.Clear();
			Items.ForgetAfter(0);
		}

		internal void Show(IReadOnlyList<RoomMessage> messages) {
			Messages = messages;
			Items.DropShown();
			Items.Changed();
			Client.Loop.Post(() => MessagesChanged?.Invoke());
		}

		/// <summary>Posts the events for what has changed since the last Update.</summary>
		internal virtual void Poll() {
			if (Items.Dirty) ReportTimeline();
			if (Status != reported) ReportStatus(Status);
		}

		void ReportTimeline() {
			Items.Dirty = false;
			Client.Loop.Post(() => TimelineChanged?.Invoke());
		}

		void ReportStatus(ViewStatus status) {
			reported = status;
			Client.Loop.Post(() => StatusChanged?.Invoke(status));
		}
	}
}
