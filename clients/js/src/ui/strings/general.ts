import type { wire } from "../../index.js";

const ERRORS: Record<string, string> = {
  UNKNOWN_TARGET: "It doesn’t exist, or you don’t have access.",
  EXPIRED: "That has ended.",
  RATE_LIMITED: "Too fast. Wait a moment and try again.",
  TOO_LARGE: "That is too large.",
  NOT_AVAILABLE: "That is not available here.",
  BLOCKED: "You have blocked this user.",
  BANNED: "You are banned.",
  FULL: "It is full.",
  LOCKED: "It is not open to new players.",
  ELSEWHERE: "You already have a seat somewhere else.",
  CLOSED: "You are disconnected.",
  REFUSED: "You are disconnected.",
  NOT_CONNECTED: "You are disconnected.",
  UPLOAD_FAILED: "The upload failed.",
  UNREADABLE_PICTURE: "This browser cannot read that picture.",
  EMPTY_FILE: "The file is empty.",
  TOO_MANY_FILES: "A message can have at most 10 files.",
  TOO_LONG: "The message is too long.",
};

/** Only the message of these errors has the reason, such as that of a moderation hook or the quota that is used up. */
const PREFIXES: Record<string, string> = { PERMISSION_DENIED: "Not allowed: ", LIMIT_EXCEEDED: "Limit reached: " };

export const general = {
  // Everywhere.
  back: "Back",
  cancel: "Cancel",
  close: "Close",
  loading: "Loading…",
  showMore: "Show more",
  retry: "Retry",
  you: "You",
  app: "App",
  erasedUser: "Deleted user",
  connecting: "Connecting…",
  disconnected: "You are disconnected.",
  signedOut: "You are signed out.",
  /** `name` is an error's stable name, and `message` is its English description. */
  error: (name: string, message: string): string => ERRORS[name] ?? (PREFIXES[name] ?? "") + message,

  // Presence.
  online: "Online",
  away: "Away",
  dnd: "Busy",
  offline: "Offline",
  lastSeen: (when: string): string => `Last seen ${when}`,
  lastSeenRoughly: (bucket: wire.Bucket): string =>
    `Last seen ${{ recently: "recently", week: "this week", month: "this month", long_ago: "long ago" }[bucket]}`,
  typing: (names: string, count: number): string =>
    count > 3 ? "Several people are typing" : `${names} ${count === 1 ? "is" : "are"} typing`,
  here: (count: number): string => `${count} here`,
};
