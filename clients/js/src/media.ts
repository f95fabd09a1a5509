import { asError, type MusterError } from "./error.js";
import type { FileUrl } from "./files.js";
import type { Intervals } from "./intervals.js";
import { sameItems } from "./reuse.js";

const CHECK_MS = 30_000; // the client caches URLs until a minute before they expire

/** Receives the download URLs of a message's files. After an error or a sign-out, there are none. */
export type FileListener = (files: readonly FileUrl[], error?: MusterError) => void;

/** Fetches the URLs, or returns undefined while there is no connection. */
type UrlSource = () => Promise<readonly FileUrl[]> | undefined;

const playersOf = (url: string): HTMLMediaElement[] =>
  [...(globalThis.document?.querySelectorAll?.<HTMLMediaElement>("audio, video") ?? [])]
    .filter((player) => player.currentSrc === url);
const isPlaying = (player: HTMLMediaElement) => !player.paused && !player.ended && !player.error;

/** Makes a player continue at its position after the application has given it another URL. */
function resumeAfterLoad(player: HTMLMediaElement): void {
  const { currentTime, playbackRate, paused, ended } = player;
  if (ended || (paused && !currentTime)) return;
  const resume = () => {
    Object.assign(player, { currentTime, playbackRate });
    if (!paused) player.play().catch(() => {}); // the browser may forbid it, and the controls still work
  };
  player.addEventListener("loadstart", resume, { once: true });
}

/**
 * @internal
 * Keeps the URLs of one message's files valid. Changing a player's URL restarts it, so a URL stays while it is playing.
 * A player that is paused, or has failed because its URL expired, gets the new URL and continues where it was.
 */
export class FileWatch {
  #source: UrlSource;
  #listener: FileListener;
  #shown: readonly FileUrl[] = [];
  #version = 0; // incremented to ignore the request in flight
  #stopChecking: () => void;
  #onError = ({ target }: Event) => {
    if (this.#shown.some(({ url }) => url === (target as HTMLMediaElement).currentSrc)) this.renew();
  };

  constructor(source: UrlSource, listener: FileListener, intervals: Intervals) {
    this.#source = source;
    this.#listener = listener;
    this.#stopChecking = intervals.add(() => this.renew(), CHECK_MS);
    globalThis.document?.addEventListener("error", this.#onError, true); // these events don't bubble
    this.renew();
  }
  stop(): void {
    this.#version++;
    this.#stopChecking();
    globalThis.document?.removeEventListener("error", this.#onError, true);
  }

  renew(): void {
    const version = ++this.#version;
    this.#source()?.then(
      (files) => version === this.#version && this.#show(files),
      // The client's own errors, whose code is 0, mean that there is no connection. The next one renews the URLs.
      (error) => version === this.#version && asError(error).code && this.clear(error),
    );
  }
  clear(error?: MusterError): void {
    this.#version++;
    this.#shown = [];
    this.#listener(this.#shown, error);
  }
  #show(fresh: readonly FileUrl[]): void {
    const files = fresh.map((next) => {
      const old = this.#shown.find(({ file }) => file.id === next.file.id);
      if (!old || old.url === next.url) return old ?? next;
      const players = playersOf(old.url);
      if (players.some(isPlaying)) return old;
      players.forEach(resumeAfterLoad);
      return next;
    });
    if (files.length && sameItems(files, this.#shown)) return;
    this.#shown = Object.freeze(files);
    this.#listener(this.#shown);
  }
}
