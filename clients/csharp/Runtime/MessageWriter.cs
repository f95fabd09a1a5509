namespace Muster {
	using System;
	using System.Text;
	using System.Threading;
	using System.Threading.Tasks;
	using Muster.Internal;

	/// <summary>
	/// Writes the text of a streamed message, and keeps it open until EndAsync. Get one from
	/// <see cref="MusterClient.OpenStreamAsync"/>.
	/// </summary>
	public sealed class MessageWriter {
		const int KeepAliveMs = 20000; // the server abandons a stream after 60 s without a chunk
		const int ChunkLength = 8192; // UTF-16 units, which fit in a frame however they are escaped

		readonly MusterClient client;
		readonly Append next;
		readonly Task<MusterException> sending;
		string unsent = "";
		bool ending;

		internal MessageWriter(MusterClient client, Send opened, ulong offset) {
			this.client = client;
			next = new Append { Room = opened.Room, User = opened.User, Offset = offset, Writer = opened.Writer };
			sending = SendChunks();
		}

		/// <summary>The message's offset.</summary>
		public ulong Offset => next.Offset;

		/// <summary>
		/// Adds text, without waiting for the server. Throws the error of an earlier chunk, such as EXPIRED after
		/// someone has stopped the message.
		/// </summary>
		public void Write(string text) {
			if (sending.IsCompleted && sending.Result != null) throw sending.Result;
			if (ending) throw new InvalidOperationException("the message has ended");
			unsent += text;
		}

		/// <summary>
		/// Ends the message once its text is stored. body and preview replace the message's. Fails with EXPIRED if the
		/// message has ended in another way.
		/// </summary>
		public async Task EndAsync(string outcome = Outcomes.Done, JsonValue body = null, string preview = "") {
			ending = true;
			var error = await client.Loop.Result(sending);
			if (error != null && outcome == Outcomes.Done) throw error;
			var last = next.Copy();
			last.End = true;
			last.Outcome = outcome;
			last.Body = body ?? last.Body;
			last.Preview = preview;
			await client.Loop.Result(Call(last));
		}

		Task<AppendReply> Call(Append chunk) => client.Sending.Call(chunk, CancellationToken.None);

		/// <summary>Returns the length of the next chunk, which does not split a surrogate pair.</summary>
		int NextLength() {
			var length = Math.Min(unsent.Length, ChunkLength);
			return length > 0 && char.IsHighSurrogate(unsent[length - 1]) ? length - 1 : length;
		}

		/// <summary>Sends the text, and empty chunks while there is none. Returns an error or null.</summary>
		async Task<MusterException> SendChunks() {
			for (var open = true; ;) {
				var silent = client.Loop.Passed(KeepAliveMs);
				Func<bool> needsKeepAlive = () => open && silent() && !client.Session.IsSuspended;
				await client.Loop.Until(() => ending || NextLength() > 0 || needsKeepAlive());
				if (ending && NextLength() == 0) return null;
				var chunk = next.Copy();
				chunk.Text = unsent.Substring(0, NextLength());
				unsent = unsent.Substring(chunk.Text.Length);
				try {
					open = (await client.Loop.Result(Call(chunk))).Outcome == "";
				} catch (MusterException error) {
					return error;
				}
				next.At += (ulong)Encoding.UTF8.GetByteCount(chunk.Text);
			}
		}
	}
}
