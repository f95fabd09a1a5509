/** The response of GET /cluster/state: see snapshot in routes.go. */
export interface State {
  cluster: string;
  nodes: Node[];
  /** The name of each shard's leader, or "". Without a majority, this is the last known placement. */
  leaders: string[];
  /** The first user is the visitor. A cluster with the user's own settings has none. */
  actors: Actor[];
  events: NodeEvent[];
  can_freeze: boolean;
  proxy_down: boolean;
}

export type Action = "kill" | "silence" | "freeze" | "thaw" | "restart";

export interface Node {
  name: string;
  state: "running" | "frozen" | "silenced" | "stopping" | "down";
  health: "ready" | "not ready" | "silent";
  pid?: number;
  actions: Action[];
}

export interface Actor {
  kind: "user" | "room";
  id: string;
  name: string;
  shard: number;
}

export interface NodeEvent {
  seq: number;
  node: string;
  what: Action | "exit";
  detail?: string;
}

/** The time from one event to the next. */
export interface Period {
  /** Absent for the time before the first event. */
  event?: NodeEvent;
  /** When it began, by `performance.now()`. */
  since: number;
  /** The longest time that a message waited within this period to reach all clients, in milliseconds. */
  longest: number;
}

/** A message that has not reached all clients yet. */
export interface Pending {
  sentAt: number;
  /** The users who have not received it. */
  missing: Set<string>;
  /** Where Muster has stored it, once the sender has the acknowledgement. */
  stored?: { room: string; offset: number };
}
