import { compare } from "./frame.js";
import type { Position } from "./outbox.js";
import type { Message } from "./sending.js";
import type * as wire from "./wire.js";

/** How a room differs from before. */
export interface RoomChange {
  enter: wire.Occupant[];
  update: wire.Occupant[];
  leave: wire.RoomLeft[];
}

/** Who is in one room, and what is said there if it is one that lasts; kept by {@link Muster#enter}. */
export class Room {
  occupants = new Map<string, wire.Occupant>();
  count = 0;
  ver: number[] | undefined = undefined;
  /**
   * The latest entries of its log, in order, and after them what this user writes and is not stored. Each change makes
   * another list.
   */
  messages: readonly Message[] = [];
  /** There are older ones: {@link Muster#older} shows them. */
  more = false;
  /** How far its log was read: give it to {@link Muster#enter} as `after`, and it goes on from there. */
  position: Position | undefined = undefined;
  id: string;
  /** How it was entered. */
  params: wire.RoomEnter;

  constructor(id: string, params: wire.RoomEnter) {
    this.id = id;
    this.params = params;
  }

  /** Takes a whole list of occupants; returns what differs. */
  reset(reply: Pick<wire.RoomEnterReply, "ver" | "occupants" | "count">): RoomChange {
    const before = this.occupants;
    this.occupants = new Map((reply.occupants ?? []).map((o) => [o.user, o]));
    const now = [...this.occupants.values()];
    this.ver = reply.ver;
    this.count = reply.count ?? now.length;
    return {
      enter: now.filter((o) => !before.has(o.user)),
      update: now.filter((o) => before.has(o.user) && JSON.stringify(o) !== JSON.stringify(before.get(o.user))),
      leave: [...before.values()].filter((o) => !this.occupants.has(o.user)).map((o) => ({ user: o.user })),
    };
  }

  /** Applies a pushed change; returns what differs, nothing when it is not newer than what is known. */
  apply(push: Omit<wire.RoomPush, "room">): RoomChange | undefined {
    if (push.ver && compare(push.ver, this.ver) <= 0) return undefined;
    if (push.all) return this.reset({ ...push, occupants: push.enter });
    this.ver = push.ver ?? this.ver;
    for (const o of [...(push.enter ?? []), ...(push.update ?? [])]) this.occupants.set(o.user, o);
    for (const o of push.leave ?? []) this.occupants.delete(o.user);
    this.count = push.count ?? this.occupants.size;
    return { enter: push.enter ?? [], update: push.update ?? [], leave: push.leave ?? [] };
  }
}
