namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;
	using System.Threading;
	using System.Threading.Tasks;

	/// <summary>What happens to the stored writes when a session ends.</summary>
	enum Queued {
		Keep,
		/// <summary>Remove those whose callers get an error. Restored writes and withdrawals stay.</summary>
		FailCallers,
		Discard,
	}

	/// <summary>
	/// Applies every write once and in order. A write is sent only after all earlier writes that it depends on have a
	/// final result, and it is retried with the same ID until it has one too. With a store, a write is saved before the
	/// call returns, and it is sent with the ID that a restart would find. Nothing replaces an unread stored queue.
	/// Only a burst of read positions is saved later, in the next Update, because each save rewrites the whole queue.
	/// </summary>
	sealed class WriteQueue {
		const int MaxPerTarget = 500, MaxWrites = 10000;
		const int ReadIntervalMs = 1000;
		const int MinReadBurst = 20; // this many queued read positions are no longer saved one by one
		const int LoadWaitMs = 30000; // how long new writes wait for stored ones that cannot be read
		const long MinAgeMs = 1000; // a younger write is sent without its age

		readonly MusterClient client;
		readonly List<Write> writes = new List<Write>();
		List<Write> dormant = new List<Write>(); // what the store holds for a user who has not connected; never sent
		long saves; // the number of the last successful save or load
		StoredQueue stored; // that of the connected identity, or null before it has connected
		Identity unpreviewed; // whose stored writes could not be read for Preview
		bool unsaved, unread;
		bool burstUnsaved; // a read position of a burst has changed, and the next Poll saves it
		long nextReadAt, loadWaitEnd;

		public WriteQueue(MusterClient client) {
			this.client = client;
			Backlog = new StoreBacklog(client, RetryStore);
		}

		public StoreBacklog Backlog { get; }
		Session Session => client.Session;
		Loop Loop => client.Loop;
		bool HasReadBurst => writes.Count(write => write.Mergeable) >= MinReadBurst;
		public bool IsEmpty => writes.Count == 0;
		/// <summary>The writes that have neither a result nor been cancelled, oldest first.</summary>
		public IEnumerable<Write> Pending => writes.Where(write => !write.Cancelled);

		/// <summary>The same, after those that wait in the store for their user to connect.</summary>
		public IEnumerable<Write> Unsent => dormant.Concat(writes).Where(write => !write.Cancelled);

		public Task<T> Enqueue<T>(Request<T> request, JsonValue body, CancellationToken cancel, bool takesSeat,
			string key) where T : Message {
			cancel.ThrowIfCancellationRequested();
			var hasOwnIdField = Rules.OfWrite(request.Method).IdField != "client_id";
			var result = new TaskCompletionSource<T>();
			var write = new Write(request.Method, body) {
				Deduplicated = request.Repeat == Repeat.UnderOneId || hasOwnIdField,
				TakesSeat = takesSeat,
				Cancellation = cancel,
				OnReply = reply => result.SetResult(request.AnswerIn(reply) ??
					throw new FormatException("wrong reply to " + request.Method)),
				OnError = result.SetException,
				OnCancel = () => result.TrySetCanceled(cancel),
			};
			write.Key = key ?? write.Key;
			var error = Add(write);
			if (error != null && key != null) ShowFailed(write, error);
			return result.Task;
		}

		/// <summary>Enqueues a read position, or raises the one that is still waiting.</summary>
		public void EnqueueRead(string room, ulong offset, Action<MusterException> failed) {
			client.Lifecycle.Wake();
			var waiting = writes.FindLast(write => write.Mergeable && write.Room == room && write.Attempt == null);
			if (waiting == null || waiting.Epoch != client.EpochOf(room, "")) {
				var read = new Read { Room = room, Offset = offset };
				Add(new Write(read.Method, read.ToJson()) { Mergeable = true, OnError = failed });
			} else if ((ulong)waiting.Body["offset"].AsLong < offset) {
				waiting.Body["offset"] = offset;
				waiting.OnError = failed;
				MarkChanged(waiting);
				Save();
			}
		}

		/// <summary>Returns the error with which the write has failed at once, or null.</summary>
		MusterException Add(Write write) {
			var error = client.Sending.Now.Ended;
			if (error == null && IsFull(write)) {
				error = new MusterException(ErrorNames.QueueFull, "too many commands are queued", true);
			}
			if (error != null) {
				write.OnError(new MusterException(error.Reply));
				return error;
			}
			Session.NoticeJump();
			write.CalledAt = Session.ServerTime;
			if (write.NamesOffset) write.Epoch = client.EpochOf(write.Room, write.User);
			var source = write.Body["forward"];
			if (!source.IsNull && source["epoch"].IsNull) {
				source["epoch"] = client.EpochOf(source["room"].AsString, source["user"].AsString);
			}
			writes.Add(write);
			MarkChanged(write);
			foreach (var view in client.Rooms.ViewsOf(write)) {
				view.Window?.MessageQueued();
				view.Items.Changed();
			}
			SendReady();
			return null;
		}

		bool IsFull(Write write) => writes.Count >= MaxWrites ||
			(writes.Count >= MaxPerTarget && writes.Count(other => other.Holds[0] == write.Holds[0]) >= MaxPerTarget);

		/// <summary>Notices cancellations. It runs first in each Update, before anything is sent.</summary>
		public void Poll() {
			if (NoticeCancellations()) SendReady();
			if (!burstUnsaved) return;
			burstUnsaved = false;
			unsaved = true;
			Save();
		}

		bool NoticeCancellations() {
			var found = false;
			for (var i = writes.Count - 1; i >= 0; i--) {
				var write = writes[i];
				if (write.Cancelled || !write.Cancellation.IsCancellationRequested) continue;
				found = write.Cancelled = true;
				MarkChanged(write);
				write.OnCancel();
				client.Rooms.ViewsOf(write).ForEach(view => view.Items.Changed());
				if (write.Attempt != null && write.Attempt.Withdraw()) write.Attempt = null;
				if (write.Attempt == null && !write.Uncertain) Remove(write);
			}
			return found;
		}

		/// <summary>Sends each write whose turn has come, and saves what has changed.</summary>
		public void SendReady() {
			NoticeCancellations();
			if (unread && Loop.Now < loadWaitEnd) return;
			var link = Session.Link;
			var held = new HashSet<string>();
			var replaced = FindReplaced();
			var mayRead = Loop.Now >= nextReadAt;
			for (var i = 0; link != null && i < writes.Count; i++) {
				var write = writes[i];
				if (replaced.ContainsKey(write)) continue;
				var idle = write.Attempt == null;
				if (idle && write.Cancelled && !write.Deduplicated) {
					Remove(writes[i--]); // the server would execute it instead of withdrawing it
					continue;
				}
				var due = Loop.Now >= write.RetryAt && (mayRead || !write.Mergeable);
				if (idle && due && !write.Needs.Any(held.Contains) && (Session.KnowsTime || !write.NeedsId)) {
					Send(link, write);
				}
				held.UnionWith(write.Holds);
			}
			Save();
		}

		/// <summary>
		/// Maps each unsent write that a later one replaces to that write. It succeeds with it, and is sent only if
		/// that fails. A write of another method between the two keeps them apart, because it may depend on the first.
		/// </summary>
		Dictionary<Write, Write> FindReplaced() {
			var replaced = new Dictionary<Write, Write>();
			var newest = new Dictionary<string, Write>(); // by the ID of a claim
			for (var i = writes.Count - 1; i >= 0; i--) {
				var write = writes[i];
				if (i + 1 < writes.Count && writes[i + 1].Method != write.Method) newest.Clear();
				var later = newest.Find(write.Body["id"].AsString);
				// If only the older write were stored, a restart would apply it over the newer one.
				var isReplaced = later != null && !later.Cancelled && write.NeedsId &&
					(IsStored(later) || !IsStored(write)) &&
					Rules.Replaces(write.Method, later.Body, write.Body);
				if (isReplaced) replaced[write] = later;
				else newest[write.Body["id"].AsString] = write;
			}
			return replaced;
		}

		void Send(Link link, Write write) {
			// An ID contains the server's time, so it is created at the first attempt: a write can wait for days.
			var age = Session.ServerTime - write.CalledAt;
			var needsId = write.NeedsId;
			if (needsId) write.SetId(write.Restored ? write.ImpliedId : NewId(), write.Restored);
			if (write.Mergeable && Loop.Now >= nextReadAt) {
				nextReadAt = Loop.Now + ReadIntervalMs;
				Loop.After(ReadIntervalMs, SendReady);
			}
			var withdraws = write.Cancelled;
			var ageField = age >= MinAgeMs ? $"\"age_ms\":{age}," : "";
			write.Attempt = new Link.Pending {
				Method = write.Method, Body = write.Body, Options = write.FrameOptions + ageField,
				Bulk = write.Mergeable, // so that a burst of read positions delays no message
				Take = reply => {
					SucceedReplaced(write, reply);
					Succeeded(write, reply);
					return true;
				},
				Failed = error => Failed(write, error, withdraws),
			};
			MarkChanged(write);
			Save();
			if (needsId && unsaved && IsStored(write)) write.SetId(write.ImpliedId, true);
			link.Start(write.Attempt);
		}

		void SucceedReplaced(Write newest, Reply reply) {
			foreach (var earlier in FindReplaced().Where(pair => pair.Value == newest).Reverse()) {
				Succeeded(earlier.Key, reply);
			}
		}

		void Succeeded(Write write, Reply reply) {
			if (write.Removed) return;
			NoticeCancellations();
			if (!write.Cancelled) write.OnReply?.Invoke(reply);
			if (write.Cancelled && write.UndoRule != null) InsertUndo(write, reply.ToJson()[write.Method]);
			Remove(write);
			client.Applied(write, reply);
			SendReady();
		}

		/// <summary>Puts the undo of a cancelled write in its place, if there is something to reverse.</summary>
		void InsertUndo(Write write, JsonValue result) {
			if (!HasCreated(write, result)) return;
			var undo = write.BuildUndo(result, client.DirectRoom(write.User));
			undo.CalledAt = Session.ServerTime;
			writes.Insert(writes.IndexOf(write), undo);
		}

		/// <summary>Whether a write has created the seat or ticket in its result, or the user had it before.</summary>
		static bool HasCreated(Write write, JsonValue result) {
			if (result.IsNull) return false;
			switch (write.UndoRule.Guard) {
				case Guard.NewSeat:
					var state = RoomState.FromJson(result);
					return (state.Lobby != null || state.Place > 0 || state.Asking) && !state.Existed;
				case Guard.NewTicket:
					var ticket = Ticket.FromJson(result);
					return ticket.State != TicketStates.Ended && !ticket.Existed;
				default:
					return true;
			}
		}

		void Failed(Write write, MusterException error, bool withdraws) {
			if (write.Removed) return;
			if (error.Code == Codes.UnknownTarget && write.Uncertain && write.RemovesTarget && !withdraws) {
				Succeeded(write, Reply.FromJson(new JsonValue { [write.Method] = new JsonValue() }));
				return;
			}
			write.Attempt = null;
			if (error.Code == Codes.IdExpired && write.HasImpliedId && !write.Uncertain && !write.Cancelled) {
				write.SetId(NewId(), false);
				SendReady();
				return;
			}
			write.Uncertain |= !error.HeldBack;
			// Another command in flight may have caused the close, so allow three.
			var unreadable = error.Name == ErrorNames.Unreadable && ++write.UnreadableCloses == 3;
			if (!error.Retryable || error.Code == Codes.OutboxFull || unreadable) {
				Remove(write);
				if (!write.Cancelled) Fail(write, error);
			} else if (write.Cancelled && !write.Uncertain) {
				Remove(write);
			} else if (error.Name != ErrorNames.Disconnected) {
				var delay = Loop.Backoff(write.Failures++, error.Reply.RetryAfterMs);
				write.RetryAt = Loop.Now + delay;
				Loop.After(delay, SendReady);
			}
			SendReady();
		}

		void Fail(Write write, MusterException error) {
			ShowFailed(write, error);
			(write.OnError ?? client.Report)(error);
		}

		void ShowFailed(Write write, MusterException error) =>
			client.Rooms.ViewsOf(write).ForEach(view => view.Items.Fail(write, error));

		void Remove(Write write) {
			write.Removed = true;
			writes.Remove(write);
			if (!IsInBurst(write)) unsaved = true; // repeating a read position does no harm
			client.Rooms.ViewsOf(write).ForEach(view => view.Items.Changed());
		}

		void MarkChanged(Write write) {
			write.MarkChanged();
			if (IsInBurst(write)) burstUnsaved = true;
			else unsaved = true;
		}

		bool IsInBurst(Write write) => write.Mergeable && HasReadBurst;

		/// <summary>Sends the waiting read positions and changes to the user, because the socket is closing.</summary>
		public void Flush() {
			NoticeCancellations();
			var link = Session.Link;
			var replaced = FindReplaced();
			foreach (var write in Pending.Where(w => link != null && w.PrecedesClose).ToList()) {
				if (replaced.ContainsKey(write)) continue;
				if (write.Attempt == null) Send(link, write);
				write.Attempt.Hurry();
			}
		}

		/// <summary>
		/// Ends all calls and empties the queue. A caller learns whether its write is still in the store, so none is
		/// told of a failure and then sent.
		/// </summary>
		public void End(MusterException reason, Queued queued) {
			NoticeCancellations();
			var all = writes.ToList();
			unsaved |= HasReadBurst;
			unsaved |= writes.RemoveAll(write => queued == Queued.Discard ||
				(queued == Queued.FailCallers && write.OnError != null && !write.Cancelled)) > 0;
			Save();
			if (stored != null) dormant = all.Where(IsStored).ToList();
			if (stored != null && unsaved && !unread) SaveEventually(stored, dormant);
			writes.Clear();
			foreach (var write in all) {
				write.Removed = true;
				if (write.Cancelled || write.OnError == null) continue;
				if (IsStored(write)) write.OnError(Describe(reason, write));
				else Fail(write, Describe(reason, write));
			}
			stored = null;
			unread = false;
			client.Rooms.UnsentChanged();
		}

		/// <summary>Removes from the store the writes that have ended since its last successful save.</summary>
		void SaveEventually(StoredQueue queue, List<Write> kept) {
			var lines = kept.Select(write => write.Serialize()).ToList();
			Backlog.Ensure(queue.User, () => queue.Save(lines));
		}

		bool IsStored(Write write) => write.SavedIn != 0 && write.SavedIn == saves;

		MusterException Describe(MusterException reason, Write write) {
			var reply = reason.Reply.Copy();
			if (IsStored(write)) reply.Message += "; the command is still queued";
			else if (write.MayBeApplied) reply.Message += "; the command may have been applied";
			return new MusterException(reply) { Kept = IsStored(write), MayHaveApplied = write.MayBeApplied };
		}

		/// <summary>Shows the stored writes of a user who has yet to connect as unsent, or none for null.</summary>
		public void Preview(Identity identity) {
			var isShown = identity != null && stored == null;
			var loaded = isShown ? Load(StoredQueueOf(identity), out var found) : new List<Write>();
			unpreviewed = loaded == null ? identity : null;
			dormant = loaded ?? new List<Write>();
			client.Rooms.UnsentChanged();
		}

		/// <summary>Loads a user's stored writes, ahead of those that were enqueued before they connected.</summary>
		public void Restore(Identity identity) {
			if (stored != null) return; // End precedes every change of identity
			stored = StoredQueueOf(identity);
			ReadStored();
			Preview(null);
			if (!unread) return;
			loadWaitEnd = Loop.Now + LoadWaitMs;
			Loop.After(LoadWaitMs, SendReady);
		}

		void ReadStored() {
			var restored = Load(stored, out var found);
			unread = restored == null;
			if (unread) return;
			saves++;
			foreach (var write in restored) write.SavedIn = saves;
			writes.InsertRange(0, restored.Where(write => !write.IsObsolete(Session.ServerTime)));
			unsaved = writes.Count > 0 || found;
		}

		StoredQueue StoredQueueOf(Identity identity) => new StoredQueue(client.Options.QueueStore, identity);

		/// <summary>Returns null if the store has failed.</summary>
		List<Write> Load(StoredQueue from, out bool found) {
			var lines = new string[0];
			var isRead = Backlog.Try(from.User, () => lines = from.Load());
			found = lines.Length > 0;
			if (!isRead) return null;
			var loaded = new List<Write>();
			foreach (var line in lines) {
				try {
					loaded.Add(Write.Parse(line));
				} catch (Exception damage) {
					Backlog.Report(damage);
				}
			}
			return loaded;
		}

		/// <summary>Deletes an identity's stored writes.</summary>
		public void Discard(Identity identity) => Backlog.Ensure(identity.User, StoredQueueOf(identity).Clear);

		void Save() {
			if (!unsaved || unread || stored == null) return;
			unsaved = !Backlog.Try(stored.User, () => {
				stored.Save(writes.Select(write => write.Serialize()));
				saves++;
				foreach (var write in writes) write.SavedIn = saves;
			});
		}

		void RetryStore() {
			if (unpreviewed != null) Preview(unpreviewed);
			if (unread) {
				ReadStored();
				client.Rooms.UnsentChanged();
			}
			SendReady();
		}

		string NewId() => Write.IdOf(Session.ServerTime, Guid.NewGuid());
	}
}
