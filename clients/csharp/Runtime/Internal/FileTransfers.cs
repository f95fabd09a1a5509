namespace Muster.Internal {
	using System;
	using System.Threading;
	using System.Threading.Tasks;

	/// <summary>Uploads attachments to the file store, and makes its URLs absolute.</summary>
	sealed class FileTransfers {
		const int AlreadyStored = 412;

		readonly MusterClient client;
		readonly string origin; // of the server, with an HTTP scheme

		public FileTransfers(MusterClient client, Uri server) {
			this.client = client;
			origin = (server.Scheme == "wss" ? "https://" : "http://") + server.Authority;
		}

		/// <summary>Makes a URL absolute, because a single node returns only a path.</summary>
		public string Resolve(string url) => url.StartsWith("/", StringComparison.Ordinal) ? origin + url : url;

		public async Task<Attachment> Upload(Upload request, byte[] data, Action<long, long> progress,
			CancellationToken cancel) {
			var loop = client.Loop;
			var term = client.Sending.Now;
			request = request.Copy();
			request.Size = (ulong)data.Length;
			var reply = await loop.Result(client.CallAsync(request, cancel));
			for (var tries = 0; ; tries++) {
				var status = await loop.Result(Attempt(reply, data, progress, term, cancel));
				if (status / 100 == 2 || status == AlreadyStored) return reply.File;
				if (status != 0 && status != 408 && status != 409 && status != 429 && status < 500) {
					throw new MusterException("UPLOAD_FAILED", $"the file store returned HTTP status {status}");
				}
				var rested = loop.Passed(loop.Backoff(tries));
				await loop.Until(() => rested() || term.Ended != null, cancel);
			}
		}

		/// <summary>Returns the HTTP status, or 0 if there is no response.</summary>
		async Task<int> Attempt(UploadReply reply, byte[] data, Action<long, long> progress, Sending.Term term,
			CancellationToken cancel) {
			if (term.Ended != null) throw new MusterException(term.Ended.Reply);
			var abort = new CancellationTokenSource();
			var upload = new FileUpload {
				Url = new Uri(Resolve(reply.Url)), Headers = reply.Headers, Data = data, Cancellation = abort.Token,
			};
			var put = (client.Options.Put ?? DefaultPut)(upload);
			try {
				for (long reported = 0; !put.IsCompleted;) {
					await client.Loop.Until(
						() => put.IsCompleted || upload.Sent != reported || term.Ended != null, cancel);
					if (term.Ended != null) throw new MusterException(term.Ended.Reply);
					var sent = upload.Sent;
					if (sent != reported) progress?.Invoke(sent, data.Length);
					reported = sent;
				}
			} finally {
				if (!put.IsCompleted) abort.Cancel();
			}
			return put.Exception == null && !put.IsCanceled ? put.Result : 0;
		}

#if UNITY_WEBGL && !UNITY_EDITOR
		static Task<int> DefaultPut(FileUpload upload) {
			throw new MusterException("UPLOAD_FAILED", "a WebGL build must set MusterOptions.Put");
		}
#else
		static Task<int> DefaultPut(FileUpload upload) => NetUpload.Put(upload);
#endif
	}
}
