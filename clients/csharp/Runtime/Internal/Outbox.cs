namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Linq;
	using System.Threading.Tasks;

	/// <summary>
	/// Reads the user's outbox on this device. The server delivers at least once, and this class drops duplicates by
	/// offset, so the handler receives each entry once.
	/// </summary>
	sealed class Outbox {
		const int AckMs = 1000, AckEntries = 64;
		const int Window = 512; // the limit of queued deliveries; the server has at most 256 in flight

		readonly MusterClient client;
		readonly Queue<Delivery> queue = new Queue<Delivery>(); // the handler may be processing the first
		string epoch;
		ulong queued; // the offset of the last queued delivery
		bool any; // the next entry may have any offset
		int resets; // the resets in the queue; offsets before a reset must not be acknowledged
		ulong done; // the last offset that was processed
		ulong acked; // the last offset that was acknowledged
		ulong received; // the highest offset received on this link; the server rejects a higher ack
		Wait timer; // for the next ack
		long nextAckAt; // the rate limit allows no ack before this time
		int tries;
		bool running;
		bool signedOut; // the next connect may be another user's, whose entries the position must not acknowledge

		public Outbox(MusterClient client) {
			this.client = client;
			epoch = client.Options.OutboxPosition?.Epoch ?? "";
			queued = done = client.Options.OutboxPosition?.Offset ?? 0;
			any = queued == 0;
		}

		/// <summary>Returns the position to send in connect, which also acknowledges it.</summary>
		public OutboxPosition Declare() =>
			signedOut ? new OutboxPosition() : new OutboxPosition { Epoch = epoch, Offset = done };

		public void SignOut() => signedOut = true;

		/// <summary>Forgets the previous user's position and undelivered entries.</summary>
		public void Clear() {
			queue.Clear();
			epoch = "";
			queued = done = acked = received = 0;
			resets = 0;
			any = true;
		}

		public void Connected(Connect connect) {
			signedOut = false;
			received = acked = connect.Outbox.Epoch == epoch ? connect.Outbox.Offset : 0;
			Run();
		}

		/// <summary>Queues the new items of an outbox push.</summary>
		public void Take(OutboxPush push) {
			if (push.Reset || (epoch != "" && push.Epoch != epoch)) {
				epoch = push.Epoch;
				queued = done = acked = received = 0;
				any = true;
				resets++;
				Add(new Delivery { Reset = true });
			}
			epoch = push.Epoch;
			received = Math.Max(received, Math.Max(push.Gap?.To ?? 0, push.Entries.LastOrDefault()?.Offset ?? 0));
			if (push.Entries.FirstOrDefault()?.Offset <= done) { // the server has missed an ack
				acked = Math.Min(acked, push.Entries[0].Offset - 1);
				ScheduleAck();
			}
			if (push.Gap != null && !Skip(push.Gap)) return;
			foreach (var entry in push.Entries.Where(entry => entry.Offset > queued)) {
				if ((!any && entry.Offset != queued + 1) || queue.Count >= Window) return; // it will be resent
				queued = entry.Offset;
				any = false;
				Add(new Delivery { Entry = entry });
			}
		}

		bool Skip(OutboxGap gap) {
			var next = queued + 1;
			if (gap.To < next) return true;
			if (gap.From > next && !any) return false;
			queued = gap.To;
			any = false;
			if (next == 1 && gap.Reason == "acked") return true; // the gap predates this device
			gap.From = Math.Max(gap.From, next);
			Add(new Delivery { Gap = gap });
			return true;
		}

		void Add(Delivery delivery) {
			delivery.Position = new OutboxPosition { Epoch = epoch, Offset = queued };
			queue.Enqueue(delivery);
			Run();
		}

		void Run() {
			if (running || queue.Count == 0) return;
			running = true;
			client.Loop.Post(Next);
		}

		void Next() {
			running = queue.Count > 0 && client.Session.Begun && !client.Session.IsSuspended && !signedOut;
			if (!running) return;
			client.Loop.Then(Handle(queue.Peek()), Finished, error => {
				client.Report(error);
				client.Loop.After(client.Loop.Backoff(tries++), Next);
			});
		}

		async Task<Delivery> Handle(Delivery delivery) {
			try {
				var task = client.Options.Outbox(delivery);
				await client.Loop.Until(() => task.IsCompleted);
				task.GetAwaiter().GetResult();
				return delivery;
			} catch (Exception e) {
				throw new MusterException("HANDLER_FAILED", e.Message, true, cause: e);
			}
		}

		void Finished(Delivery delivery) {
			if (queue.Count == 0 || queue.Peek() != delivery) { // the user has changed
				Next();
				return;
			}
			queue.Dequeue();
			tries = 0;
			if (delivery.Reset) resets--;
			if (resets == 0) done = delivery.Position.Offset;
			if (done >= acked + AckEntries && client.Loop.Now >= nextAckAt) Ack();
			else ScheduleAck();
			Next();
		}

		void ScheduleAck() => timer = timer ?? client.Loop.After(Math.Max(AckMs, nextAckAt - client.Loop.Now), Ack);

		/// <summary>Acknowledges the processed entries. Without a connection, the next connect does that.</summary>
		public void Ack() {
			timer?.Stop();
			timer = null;
			var offset = Math.Min(done, received);
			if (offset <= acked || client.Session.Link == null) return;
			acked = offset;
			nextAckAt = client.Loop.Now + client.Session.Pace.AckMs;
			client.Session.Link.Tell(new Ack { Outbox = offset, Epoch = epoch });
		}
	}
}
