#if UNITY_WEBGL && !UNITY_EDITOR
namespace Muster.Internal {
	using System;
	using System.Runtime.InteropServices;

	/// <summary>The browser's WebSocket in a Unity WebGL build. WebGLSocket.jslib has the other half.</summary>
	sealed class WebGLSocket : ISocket {
		readonly int handle;

		public WebGLSocket(Uri url) { handle = MusterSocketOpen(url.AbsoluteUri, MusterClient.Protocol); }

		public SocketState State => (SocketState)MusterSocketState(handle);
		public int CloseCode => MusterSocketCloseCode(handle);
		public string CloseReason => MusterSocketCloseReason(handle);
		public string Receive() => MusterSocketReceive(handle);
		public void Send(string frame) => MusterSocketSend(handle, frame);
		public void Close() => MusterSocketClose(handle);

		// The marshaller frees the strings that these return.
		[DllImport("__Internal")] static extern int MusterSocketOpen(string url, string protocol);
		[DllImport("__Internal")] static extern int MusterSocketState(int handle);
		[DllImport("__Internal")] static extern int MusterSocketCloseCode(int handle);
		[DllImport("__Internal")] static extern string MusterSocketCloseReason(int handle);
		[DllImport("__Internal")] static extern string MusterSocketReceive(int handle);
		[DllImport("__Internal")] static extern void MusterSocketSend(int handle, string frame);
		[DllImport("__Internal")] static extern void MusterSocketClose(int handle);
	}
}
#endif
