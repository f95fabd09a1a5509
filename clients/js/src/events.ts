import type { Conversation } from "./conversations.js";
import type { MusterError } from "./error.js";
import type { Notified, PushState } from "./push.js";
import type { Ticks } from "./receipts.js";
import type { Message } from "./sending.js";
import type { Connection } from "./session.js";
import type { TypingEvent } from "./typing.js";
import type { Contact, PresenceChange } from "./view.js";
import type * as wire from "./wire.js";
import type { RoomEvent } from "./wishes.js";

/** What the events carry in `detail`. */
export interface MusterEvents {
  /** The connection changed. */
  state: Connection;
  /** A watched user became visible. */
  enter: PresenceChange;
  /** A watched user changed. */
  update: PresenceChange;
  /** A watched user went offline. */
  leave: PresenceChange;
  /** The user's own view: what others cannot see is in it. */
  self: wire.Self;
  typing: TypingEvent;
  /** A room that was entered changed; with error, it could not be entered and is no longer wanted. */
  room: RoomEvent;
  /**
   * An entry of the log of a room that was entered, or with the option `conversations` of any that the user belongs to:
   * each comes once and in order, also what was missed.
   */
  message: wire.RoomMessage;
  /** What a room shows: see {@link Muster#messages}. `user` is the other one of two, also while `room` is empty. */
  messages: { room: string; user?: string | undefined; messages: readonly Message[] };
  /** The list of the user's conversations, after each change: see {@link Muster#conversations}. */
  conversations: readonly Conversation[];
  /** What somebody else shows in a room that was entered: see {@link Muster#cast}. */
  cast: wire.CastPush;
  /** The others have got more of a room, or read more. */
  ticks: Ticks & { room: string };
  /** How the wait for a match goes on: see {@link Lobbies#queue}. */
  ticket: wire.Ticket;
  /** A relation changed, by either side or on another device. */
  contact: Contact;
  /** {@link Push#state} has changed. */
  push: { state: PushState };
  /** A notification was tapped while this page was open. */
  notification: Notified;
  /** The answer to a ping of ours. */
  latency: { ms: number };
  /** An error that no caller waits for, or what the outbox's handler threw. */
  error: MusterError;
}

/** An event with its data. */
export interface MusterEvent<T> extends Event {
  readonly detail: T;
}
type Handler<E> = ((event: E) => void) | { handleEvent(event: E): void } | null;
interface ListenOptions {
  capture?: boolean;
  once?: boolean;
  passive?: boolean;
  signal?: AbortSignal;
}

/** An EventTarget whose listeners know what comes with each event. */
export interface Target<M> extends EventTarget {
  addEventListener<K extends keyof M>(
    type: K,
    listener: Handler<MusterEvent<M[K]>>,
    options?: boolean | ListenOptions,
  ): void;
  addEventListener(type: string, listener: Handler<Event>, options?: boolean | ListenOptions): void;
  removeEventListener<K extends keyof M>(
    type: K,
    listener: Handler<MusterEvent<M[K]>>,
    options?: boolean | { capture?: boolean },
  ): void;
  removeEventListener(type: string, listener: Handler<Event>, options?: boolean | { capture?: boolean }): void;
}
export const Target = EventTarget as new <M>() => Target<M>;
