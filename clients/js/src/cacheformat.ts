// How the device's cache is stored: an index, and one part for each room. Later releases read it, so change `FORMAT`
// along with its fields. Format 1, up to release 0.5, had everything in the index.
import type { SavedConversation } from "./conversation.js";
import type { SyncState } from "./listsync.js";
import type { SavedWindow } from "./copy.js";
import type { Retention } from "./expiry.js";
import { reuse } from "./reuse.js";
import type * as wire from "./wire.js";

const FORMAT = 2;
const DRAFTS = "drafts"; // the name of a part; a persistent room's ID has a colon

/** @internal What is kept for one identity. */
export interface Cached {
  conversations?: readonly SavedConversation[] | undefined;
  /** It is absent if the conversations may not be exactly those that it describes. */
  sync?: SyncState | undefined;
  blocked?: string[] | null | undefined;
  /** The claims that named the user in their last token. */
  claims?: string[] | undefined;
  retention?: Retention | undefined;
  /** Least recently used first. */
  windows: [room: string, window: SavedWindow][];
  /** The rooms among `windows` that the user has not opened. */
  unopened: string[];
  /** Only those that a conversation or a window names are stored. */
  profiles: wire.Profile[];
  drafts?: string | undefined;
}

interface Index extends Pick<Cached, "sync" | "blocked" | "claims" | "retention"> {
  format: number;
  hasList: boolean;
  /** The rooms of the windows that the user has opened, least recently used first. */
  opened: string[];
}

interface Part extends Pick<Cached, "drafts"> {
  name: string;
  conversation?: SavedConversation | undefined;
  /** Its messages have no `room`. */
  window?: SavedWindow | undefined;
  profiles?: wire.Profile[];
}

/** @internal */
export const authorsOf = (window: SavedWindow | undefined): string[] =>
  window?.messages.flatMap(({ from }) => from ?? []) ?? [];

/** Removes what the client can add again. */
const compact = ({ room, ...entry }: wire.RoomMessage) => entry as wire.RoomMessage;

/** @internal Returns the index, and the text of each part by name. */
export function split(cached: Cached): [index: object, parts: Map<string, string>] {
  const { conversations, windows, unopened, drafts, sync, blocked, claims, retention } = cached;
  const profiles = new Map<string | undefined, wire.Profile>();
  for (const profile of cached.profiles) profiles.set(profile.user, profile);
  const textOf = (name: string, conversation?: SavedConversation, saved?: SavedWindow) => {
    const users = new Set([conversation?.user, conversation?.last?.from, ...authorsOf(saved)]);
    const window = saved && { ...saved, messages: saved.messages.map(compact) };
    const named = [...users].flatMap((user) => profiles.get(user) ?? []);
    return JSON.stringify({ name, conversation, window, profiles: named } satisfies Part);
  };
  const byRoom = new Map(windows);
  const parts = new Map<string, string>();
  for (const c of conversations ?? []) {
    const window = byRoom.get(c.room); // a new object each time, but most parts have none
    const inputs = [window, profiles.get(c.user), profiles.get(c.last?.from)];
    const text = reuse(c, inputs, () => textOf(c.room, c, window));
    parts.set(c.room, text);
  }
  for (const [room, window] of windows) if (!parts.has(room)) parts.set(room, textOf(room, undefined, window));
  if (drafts) parts.set(DRAFTS, JSON.stringify({ name: DRAFTS, drafts }));
  const opened = windows.map(([room]) => room).filter((room) => !unopened.includes(room));
  const index: Index = { format: FORMAT, hasList: !!conversations, opened, sync, blocked, claims, retention };
  return [index, parts];
}

/** @internal Returns the name of a stored part, or undefined if it is damaged. */
export function nameOfPart(text: string): string | undefined {
  try {
    return JSON.parse(/^\{"name":("(?:[^"\\]|\\.)*")/.exec(text)?.[1] ?? "");
  } catch {
    return undefined;
  }
}

/**
 * @internal The reverse of {@link split}. It returns undefined for data that it can't read.
 * @param isWhole Whether the parts are exactly those that the index was written with.
 */
export function join(indexText: string, partTexts: string[], isWhole: boolean): Cached | undefined {
  try {
    const index = JSON.parse(indexText);
    if (index.format !== 1 && index.format !== FORMAT) return undefined;
    const { blocked, claims = [], conversations, windows } = index;
    const contents =
      index.format === 1
        ? { conversations, windows, unopened: [], profiles: [] }
        : joinParts(
            index,
            partTexts.map((text) => JSON.parse(text)),
          );
    const sync = isWhole && index.sync ? { token: index.sync.token, refresh: [...index.sync.refresh] } : undefined;
    const rest = { sync, blocked: blocked && [...blocked], claims: [...claims], retention: { ...index.retention } };
    return isValid(contents) ? { ...contents, ...rest } : undefined;
  } catch {
    return undefined;
  }
}

function joinParts({ hasList, opened }: Index, parts: Part[]): Cached {
  const windows: Cached["windows"] = [];
  for (const { name: room, window } of parts) {
    if (window) windows.push([room, { ...window, messages: window.messages.map((m) => ({ ...m, room })) }]);
  }
  return {
    conversations: hasList ? parts.flatMap(({ conversation }) => conversation ?? []) : undefined,
    windows: windows.sort(([a], [b]) => opened.indexOf(a) - opened.indexOf(b)),
    unopened: windows.map(([room]) => room).filter((room) => !opened.includes(room)),
    profiles: parts.flatMap(({ profiles = [] }) => profiles),
    drafts: parts.find(({ name }) => name === DRAFTS)?.drafts,
  };
}

function isValid({ conversations = [], windows, profiles }: Cached): boolean {
  const isEntry = (m: wire.RoomMessage) => m.offset > 0 && typeof m.room === "string";
  const isWindow = ([room, w]: Cached["windows"][number]) => room && w.epoch && w.messages.every(isEntry);
  return windows.every(isWindow) && conversations.every((c) => c.room && c.epoch) && profiles.every((p) => p.user);
}
