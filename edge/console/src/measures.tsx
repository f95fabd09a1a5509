// What an operator can do about a user or their content, for the buttons of a page and for resolving a report.
import { type Api, ifThere, path, Refusal } from "./api";
import { Action } from "./confirm";
import type { ArchivePage, Message, Report, Reports, Restrictions, RoomRestrictions } from "./documents";
import { Outcome, useDesk } from "./live";
import { lasting, noEnd } from "./words";

const day = 86_400_000;

/** Each measure is idempotent, so a failed dialog can be confirmed again. */
export interface Measure {
  label: string;
  /** What the action log records when it resolves a report. */
  done: string;
  /** The ID of the operation that the API key must allow. */
  needs: string;
  /** Resolves with Skipped if there is nothing to do. */
  run(api: Api): Promise<unknown>;
}

class Skipped {
  constructor(readonly because: string) {}
}

/** Skips a measure in a room that no longer exists. */
const unlessEnded = (attempt: Promise<unknown>) =>
  attempt.catch((error: Refusal) => {
    if (error.code === "UNKNOWN_TARGET" || error.code === "EXPIRED") return new Skipped("the room has ended");
    throw error;
  });

/** The API replaces a mute, so a measure must not send one that ends earlier than the current one. */
async function extendMute(current = 0, until: number, mute: () => Promise<unknown>) {
  return current > until ? new Skipped(`the user is already muted ${lasting(current)}`) : mute();
}

export const banUser = (user: string): Measure => ({
  label: "Ban the user from the app until you lift the ban",
  done: "banned from the app",
  needs: "ban-user",
  run: (api) => api.call("PUT", path`users/${user}/ban`, {}),
});

export const muteUser = (user: string, forGood = false): Measure => ({
  label: `Mute the user in the app ${forGood ? "until you lift the mute" : "for 24 hours"}`,
  done: "muted in the app",
  needs: "mute-user",
  async run(api) {
    const current = await api.get<Restrictions>(path`users/${user}/restrictions?linearizable=true`);
    const until = forGood ? noEnd : Date.now() + day;
    return extendMute(current.muted_until, until, () => api.call("PUT", path`users/${user}/mute`, { until }));
  },
});

export const banMember = (user: string, room: string): Measure => ({
  label: "Ban the user from this room until you lift the ban",
  done: "banned",
  needs: "remove-members",
  run: (api) =>
    unlessEnded(api.call("POST", path`rooms/${room}/members/remove`, { users: [user], ban: true, final: true })),
});

async function muteInRoom(api: Api, user: string, room: string) {
  const page = await api.get<RoomRestrictions>(path`rooms/${room}/restrictions?prefix=${user}&limit=1`);
  const current = page.restrictions.find((r) => r.user === user);
  const body = { users: [user], until: Date.now() + day, final: true };
  return extendMute(current?.muted_until, body.until, () => api.call("POST", path`rooms/${room}/members/mute`, body));
}

export const muteMember = (user: string, room: string): Measure => ({
  label: "Mute the user in this room for 24 hours",
  done: "muted",
  needs: "mute-members",
  run: (api) => unlessEnded(muteInRoom(api, user, room)),
});

export const revokeTokens = (user: string): Measure => ({
  label: "Revoke all of the user's current tokens",
  done: "tokens revoked",
  needs: "revoke",
  run: (api) => api.call("POST", path`users/${user}/revoke`, {}),
});

export const removeContent = (user: string, room = ""): Measure => ({
  label: `Remove everything the user has shown in ${room ? "this room" : "the app"}`,
  done: room ? "content removed" : "content removed from the app",
  needs: "remove-content",
  run: (api) => api.call("DELETE", path`users/${user}/content` + (room && path`?room=${room}`)),
});

/** Deletes a message, unless it is gone. Its offset may belong to another message after a restore or in a new room. */
export const deleteMessage = (room: string, { offset, at }: Message): Measure => ({
  label: "Delete this message",
  done: `message ${offset} deleted`,
  needs: "delete",
  async run(api) {
    const page = await ifThere(
      api.get<{ messages?: Message[] }>(path`rooms/${room}/messages?after=${offset - 1}&limit=1`),
    );
    const current = page?.messages?.[0];
    if (current?.offset !== offset || current.at !== at || current.deleted) return new Skipped("it is already gone");
    return unlessEnded(api.call("DELETE", path`rooms/${room}/messages/${offset}`));
  },
});

export const removeValue = (room: string, part: string, name: string): Measure => ({
  label: `Remove the room's ${name}`,
  done: `${name} removed`,
  needs: "set-room",
  run: (api) => unlessEnded(api.call("POST", path`rooms/${room}`, { document: { [part]: { [name]: null } } })),
});

export const endRoom = (room: string): Measure => ({
  label: "End the room, and delete its messages",
  done: "room ended",
  needs: "end-room",
  run: (api) => unlessEnded(api.call("DELETE", path`rooms/${room}`)),
});

/** Resolves all reports of a user except some, which also deletes their copies and files. */
export const resolveOthersOf = (user: string, except: Report[]): Measure => ({
  label: "Resolve all other reports of the user too",
  done: "all reports resolved",
  needs: "resolve-reports",
  async run(api) {
    for (let after: number | undefined = 0; after !== undefined;) {
      const page: Reports = await api.get(path`reports?reported=${user}&after=${after}&limit=100`);
      const reports = (page.reports ?? []).map((r) => r.id).filter((id) => !except.some((r) => r.id === id));
      if (reports.length)
        await api.call("POST", "resolutions", { reports, note: "resolved with all reports of the user" });
      after = page.next;
    }
  },
});

/**
 * Runs measures in order. One that fails does not stop the others. The result, or else the error, has a line for each.
 * done has what the action log should record.
 */
async function runAll(api: Api, measures: Measure[]) {
  const lines: string[] = [];
  const done: string[] = [];
  let failed = false;
  for (const measure of measures) {
    const result = await measure.run(api).catch((error: Error) => error);
    if (result instanceof Error) {
      failed = true;
      lines.push(`Failed: ${measure.label}. ${result.message}`);
    } else if (result instanceof Skipped) {
      lines.push(`Skipped, because ${result.because}: ${measure.label}.`);
    } else {
      done.push(measure.done);
      lines.push(`Done: ${measure.label}.`);
    }
  }
  if (failed) throw new Refusal(lines.join("\n"));
  return { done, lines, skipped: done.length < measures.length };
}

const checkedAmong = (measures: Measure[], ticked: string[]) => measures.filter((m) => ticked.includes(m.label));

/** Runs the measures whose labels are checked. */
export const runChecked = (api: Api, measures: Measure[], ticked: string[]) =>
  runAll(api, checkedAmong(measures, ticked));

/** Runs the measures of a button. It has an outcome to show only if it has skipped some. */
async function runForButton(api: Api, measures: Measure[]) {
  const { lines, skipped } = await runAll(api, measures);
  return skipped ? new Outcome(lines, true) : undefined;
}

/** A button for one measure. Its dialog can offer more. */
export function MeasureAction(props: { verb: string; target: string; effect: string; of: Measure; also?: Measure[] }) {
  const { api } = useDesk();
  const { of, also = [], ...question } = props;
  const offered = also.filter((m) => api.may(m.needs));
  const run = (ticked: string[]) => runForButton(api, [of, ...checkedAmong(offered, ticked)]);
  return <Action {...question} needs={of.needs} options={offered.map((m) => m.label)} run={run} />;
}

/** Returns the lines that `muster export --user` writes. */
async function readExport(api: Api, user: string, room = ""): Promise<string[]> {
  const lines: string[] = [];
  for (let after: string | undefined = ""; after !== undefined;) {
    const page: ArchivePage = await api.get(path`archive/export?user=${user}&room=${room}&after=${after}`);
    lines.push(page.lines);
    for (const id of page.rooms ?? []) lines.push(...((await ifThere(readExport(api, user, id))) ?? []));
    after = page.next;
  }
  return lines;
}

async function saveExport(api: Api, user: string) {
  await api.call("POST", path`archive/start?what=export&user=${user}`);
  const href = URL.createObjectURL(new Blob(await readExport(api, user), { type: "application/jsonl" }));
  Object.assign(document.createElement("a"), { href, download: `${user}.jsonl` }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

const forGood = "Mute them until I lift the mute instead";
const withMessages = "Also delete their messages and files";

/** The buttons of a user's page. */
export function UserActions({ user, restrictions }: { user: string; restrictions?: Restrictions }) {
  const { api } = useDesk();
  const lift = (what: string, verb: string, effect: string) => (
    <Action
      verb={verb}
      target={user}
      effect={effect}
      needs={`un${what}-user`}
      run={() => api.call("DELETE", path`users/${user}/${what}`)}
    />
  );
  return (
    <div class="row buttons" id="user-actions">
      {restrictions?.muted_until ? (
        lift("mute", "Unmute", "The user can write again, except in rooms that have muted them.")
      ) : (
        <Action
          verb="Mute"
          target={user}
          effect="For 24 hours, the user can read but cannot show anything to others."
          needs="mute-user"
          options={[forGood]}
          run={(ticked) => runForButton(api, [muteUser(user, ticked.includes(forGood))])}
        />
      )}
      {restrictions?.banned_until ? (
        lift("ban", "Unban", "The user can connect again.")
      ) : (
        <MeasureAction
          verb="Ban"
          target={user}
          effect="Muster ends the user's sessions. They cannot connect with any token until you lift the ban."
          of={banUser(user)}
          also={[removeContent(user)]}
        />
      )}
      <MeasureAction
        verb="Remove content"
        target={`of ${user}`}
        effect="Muster removes everything that the user has shown to others in this app: messages, files, reactions, titles, player data, profile and status. Reports keep their copies. You cannot undo this."
        of={removeContent(user)}
      />
      <Action
        verb="Export"
        target={user}
        effect="Your browser saves a JSON Lines file with the user's personal data and messages."
        needs="export"
        run={() => saveExport(api, user)}
      />
      <Action
        verb="Erase"
        target={user}
        effect="Muster deletes the user's data and removes them from all rooms. Their messages stay without an author. Erasing does not ban them. You cannot undo this."
        needs="erase-user"
        options={[withMessages]}
        run={([messages]) => api.call("DELETE", path`users/${user}` + (messages ? "?messages=erase" : ""))}
      />
    </div>
  );
}
