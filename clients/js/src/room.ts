import { compare } from "./frame.js";
import type { Position } from "./outbox.js";
import type { Message } from "./unsent.js";
import type * as wire from "./wire.js";

/** The occupants who entered, changed or left. */
export interface RoomChange {
  enter: wire.Occupant[];
  update: wire.Occupant[];
  leave: wire.RoomLeft[];
}

/** An entered room, with its occupants and, if it is persistent, its messages. See {@link Muster#enter}. */
export class Room<Body = unknown> {
  /**
   * The occupants by user ID. In `merged` mode, the map fills automatically, one page at a time. In `counted` mode, it
   * is empty: use {@link Muster#window}.
   */
  occupants = new Map<string, wire.Occupant>();
  count = 0;
  /** How the room reports its occupants, which depends on its size. A small ephemeral room has no mode. */
  mode: wire.RoomPush["mode"] = undefined;
  /**
   * @internal While a merged room's occupants load: the known users whom no page has listed yet. The last page removes
   * them.
   */
  declare unseen: Set<string> | undefined;
  ver: number[] | undefined = undefined;
  /** The loaded log entries in order, followed by this user's unsent messages. Every change creates a new array. */
  messages: readonly Message<Body>[] = [];
  /** Whether older messages exist. Load them with {@link Muster#older}. */
  more = false;
  /** Whether `messages` ends before the latest entry. Load more with {@link Muster#newer}. */
  newer = false;
  /**
   * After entering with `at` or a jump, the offset of the message to scroll to. It is undefined after a jump to the
   * end, and once `messages` no longer has that message.
   */
  declare anchor?: number | undefined;
  /** The position of the last entry received. Pass it to {@link Muster#enter} as `after` to resume from there. */
  position: Position | undefined = undefined;
  id: string;
  /** The parameters that the room was entered with. */
  params: wire.RoomEnter;

  constructor(id: string, params: wire.RoomEnter) {
    this.id = id;
    this.params = params;
  }

  /** Replaces the occupants with a full list and returns the difference. */
  reset(reply: Pick<wire.RoomEnterReply, "ver" | "occupants" | "count" | "mode">): RoomChange {
    this.ver = reply.ver;
    this.mode = reply.mode;
    this.count = reply.count ?? reply.occupants?.length ?? 0;
    const before = this.occupants;
    const paged = this.mode === "merged" && !this.params.enter_only;
    this.unseen = paged ? new Set(before.keys()) : undefined;
    if (paged) return { enter: [], update: [], leave: [] };
    this.occupants = new Map((reply.occupants ?? []).map((o) => [o.user, o]));
    const gone = [...before.keys()].filter((user) => !this.occupants.has(user));
    return difference(before, [...this.occupants.values()], gone);
  }

  /** Applies a pushed change and returns the difference, or undefined if the push is outdated. */
  apply(push: Omit<wire.RoomPush, "room">): RoomChange | undefined {
    if (push.ver && compare(push.ver, this.ver) <= 0) return undefined;
    if (push.all) return this.reset({ ...push, occupants: push.enter });
    this.ver = push.ver ?? this.ver;
    this.mode = push.mode;
    const change = this.merge({ enter: push.enter ?? [], update: push.update ?? [], leave: push.leave ?? [] });
    this.count = push.count ?? (this.mode ? 0 : this.occupants.size);
    return change;
  }

  /** @internal Applies a change to the occupants, and returns it. */
  merge(change: RoomChange): RoomChange {
    for (const o of [...change.enter, ...change.update]) {
      this.occupants.set(o.user, o);
      this.unseen?.delete(o.user);
    }
    for (const o of change.leave) this.occupants.delete(o.user);
    return change;
  }
}

/** @internal Returns how a list of occupants differs from the known ones. */
export function difference(before: Map<string, wire.Occupant>, now: wire.Occupant[], gone: string[]): RoomChange {
  return {
    enter: now.filter((o) => !before.has(o.user)),
    update: now.filter((o) => before.has(o.user) && JSON.stringify(o) !== JSON.stringify(before.get(o.user))),
    leave: gone.map((user) => ({ user })),
  };
}
