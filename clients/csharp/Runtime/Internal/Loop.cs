namespace Muster.Internal {
	using System;
	using System.Collections.Generic;
	using System.Diagnostics;
	using System.Runtime.CompilerServices;
	using System.Threading;
	using System.Threading.Tasks;

	/// <summary>
	/// Schedules timers, events and async methods. Update polls each for whether it is due, so everything runs on
	/// Update's thread, with or without a SynchronizationContext. Code in the client must await only this loop.
	/// </summary>
	sealed class Loop {
		static readonly Func<bool> always = () => true;

		readonly List<Wait> waits = new List<Wait>();
		readonly Random random = new Random(Guid.NewGuid().GetHashCode());
		public readonly IClock Clock;

		public Loop(IClock clock) { Clock = clock ?? new SystemClock(); }

		/// <summary>The monotonic time in milliseconds. Use it for durations.</summary>
		public long Now => Clock.Monotonic;

		/// <summary>Runs the due continuations, oldest first, until none is due.</summary>
		public void Run() {
			for (var again = true; again;) {
				again = false;
				for (var i = 0; i < waits.Count; i++) {
					var wait = waits[i];
					if (wait.Then != null && !wait.IsCompleted) continue;
					waits.RemoveAt(i--);
					again = true;
					wait.Then?.Invoke();
				}
			}
		}

		public void Add(Wait wait) => waits.Add(wait);
		public void Post(Action then) => When(always, then);
		public Wait After(long ms, Action then) => When(Passed(ms), then);
		public Wait When(Func<bool> ready, Action then) {
			var wait = Until(ready);
			wait.OnCompleted(then);
			return wait;
		}

		/// <summary>Calls done or failed on the loop when a task ends.</summary>
		public void Then<T>(Task<T> task, Action<T> done, Action<MusterException> failed) =>
			When(() => task.IsCompleted, () => {
				if (task.Exception?.InnerException is MusterException error) failed(error);
				else done(task.GetAwaiter().GetResult());
			});

		public Wait Until(Func<bool> ready, CancellationToken cancel = default(CancellationToken)) =>
			new Wait(this, ready, cancel);
		public Wait<T> Result<T>(Task<T> task, CancellationToken cancel = default(CancellationToken)) =>
			new Wait<T>(this, task, cancel);

		/// <summary>Returns a function that reports whether ms have passed since this call.</summary>
		public Func<bool> Passed(long ms) {
			var at = Now + ms;
			return () => Now >= at;
		}

		/// <summary>
		/// Returns the delay before attempt n: retryAfterMs plus a random time of up to 200 ms · 2^n, capped at 20 s.
		/// </summary>
		public long Backoff(int n, ulong retryAfterMs = 0) =>
			(long)retryAfterMs + Jitter(Math.Min(20000, 200 << Math.Min(n, 16)));
		public int Jitter(int most) => 1 + random.Next(most);

		sealed class SystemClock : IClock {
			readonly Stopwatch watch = Stopwatch.StartNew();

			public long Monotonic => watch.ElapsedMilliseconds;
			public long Wall => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
		}
	}

	/// <summary>A condition that can be awaited.</summary>
	class Wait : INotifyCompletion {
		readonly Loop loop;
		readonly Func<bool> ready;
		readonly CancellationToken cancel;

		public Wait(Loop loop, Func<bool> ready, CancellationToken cancel) {
			this.loop = loop;
			this.ready = ready;
			this.cancel = cancel;
		}

		public Action Then { get; private set; }
		public bool IsCompleted => cancel.IsCancellationRequested || ready();
		public Wait GetAwaiter() => this;
		public void GetResult() => cancel.ThrowIfCancellationRequested();
		public void Stop() => Then = null;

		public void OnCompleted(Action then) {
			Then = then;
			loop.Add(this);
		}
	}

	/// <summary>Awaits a task on the loop, regardless of which thread completes it.</summary>
	sealed class Wait<T> : Wait {
		readonly Task<T> task;

		public Wait(Loop loop, Task<T> task, CancellationToken cancel) : base(loop, () => task.IsCompleted, cancel) {
			this.task = task;
		}

		public new Wait<T> GetAwaiter() => this;
		public new T GetResult() {
			if (!task.IsCompleted) base.GetResult();
			return task.GetAwaiter().GetResult();
		}
	}
}
