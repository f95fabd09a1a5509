namespace Muster.Internal {
	using System;
	using System.Collections.Concurrent;
	using System.IO;
	using System.Net.WebSockets;
	using System.Text;
	using System.Threading;
	using System.Threading.Tasks;

	/// <summary>
	/// Wraps .NET's WebSocket. It runs on other threads, and exchanges frames with the client through queues.
	/// </summary>
	sealed class NetSocket : ISocket {
		const int MaxFrame = 32 << 20;
		const int MaxWaiting = 1024; // the limit of frames that wait for Update; reading pauses when it is reached
		const int FarewellMs = 2000;

		readonly ConcurrentQueue<string> incoming = new ConcurrentQueue<string>();
		readonly ConcurrentQueue<string> outgoing = new ConcurrentQueue<string>(); // null closes the socket
		readonly SemaphoreSlim room = new SemaphoreSlim(MaxWaiting), unsent = new SemaphoreSlim(0);
		readonly CancellationTokenSource over = new CancellationTokenSource();
		volatile SocketState state = SocketState.Opening;
		int progress; // 1 if a part of a frame has arrived

		public NetSocket(Uri url) { Task.Run(() => Run(url)); }

		public SocketState State => state;
		public int CloseCode { get; private set; } = 1006;
		public string CloseReason { get; private set; } = "";

		public string Receive() {
			if (!incoming.TryDequeue(out var frame)) return null;
			room.Release();
			return frame;
		}

		/// <summary>Returns whether a part of an unfinished frame has arrived since the last call.</summary>
		public bool TakeProgress() => Interlocked.Exchange(ref progress, 0) != 0;

		public void Send(string frame) {
			outgoing.Enqueue(frame);
			unsent.Release();
		}

		public void Close() {
			Send(null);
			over.CancelAfter(FarewellMs);
		}

		async Task Run(Uri url) {
			var writing = Task.CompletedTask;
			try {
				using (var socket = new ClientWebSocket()) {
					socket.Options.AddSubProtocol(MusterClient.Protocol);
					socket.Options.KeepAliveInterval = TimeSpan.Zero; // the protocol has pings
					await socket.ConnectAsync(url, over.Token);
					state = SocketState.Open;
					writing = Write(socket);
					await Read(socket);
				}
			} catch (Exception e) {
				CloseReason = e.GetBaseException().Message;
			}
			state = SocketState.Closed;
			over.Cancel();
			await writing;
		}

		async Task Read(ClientWebSocket socket) {
			var buffer = new byte[16384];
			for (var frame = new MemoryStream(); frame.Length <= MaxFrame;) {
				var part = await socket.ReceiveAsync(new ArraySegment<byte>(buffer), over.Token);
				if (part.MessageType == WebSocketMessageType.Close) {
					CloseCode = (int)(part.CloseStatus ?? WebSocketCloseStatus.Empty);
					CloseReason = part.CloseStatusDescription ?? "";
					return;
				}
				frame.Write(buffer, 0, part.Count);
				if (!part.EndOfMessage) {
					Interlocked.Exchange(ref progress, 1);
					continue;
				}
				await room.WaitAsync(over.Token);
				incoming.Enqueue(Encoding.UTF8.GetString(frame.GetBuffer(), 0, (int)frame.Length));
				frame.SetLength(0);
			}
			CloseReason = "received a frame larger than 32 MiB";
		}

		async Task Write(ClientWebSocket socket) {
			try {
				for (; ; ) {
					await unsent.WaitAsync(over.Token);
					string frame;
					if (!outgoing.TryDequeue(out frame) || frame == null) break;
					var bytes = new ArraySegment<byte>(Encoding.UTF8.GetBytes(frame));
					await socket.SendAsync(bytes, WebSocketMessageType.Text, true, over.Token);
				}
				await socket.CloseOutputAsync(WebSocketCloseStatus.EndpointUnavailable, "", over.Token);
			} catch (Exception) {
				over.CancelAfter(FarewellMs); // the reader may still receive the close code
			}
		}
	}
}
