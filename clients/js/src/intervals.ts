/** A client's repeating timers. Pausing them lets a phone sleep. */
export class Intervals {
  #all = new Set<{ ms: number; run(): void; timer?: ReturnType<typeof setInterval> | undefined }>();
  #paused = false;

  /** Calls `run` every `ms` milliseconds, until the returned function is called. */
  add(run: () => void, ms: number): () => void {
    const interval = { ms, run, timer: this.#paused ? undefined : setInterval(run, ms) };
    this.#all.add(interval);
    return () => {
      clearInterval(interval.timer);
      this.#all.delete(interval);
    };
  }
  setPaused(paused: boolean): void {
    if (paused === this.#paused) return;
    this.#paused = paused;
    for (const interval of this.#all) {
      clearInterval(interval.timer);
      interval.timer = paused ? undefined : setInterval(interval.run, interval.ms);
    }
  }
}
