import { useState } from "preact/hooks";
import { type Api, ifThere, path } from "./api";
import { Action } from "./confirm";
import type { Message, Report, Reports } from "./documents";
import { useDesk, useLive } from "./live";
import { type Column, LinkTo, Pager, Shown, Table, Title, When } from "./parts";
import { instant, listed } from "./words";

const pageSize = 100; // the most that one request can resolve
const day = 86_400_000;

/** Reports of the same version of a message, or of the same user in the same room. */
type Case = [Report, ...Report[]];

function groupIntoCases(reports: Report[]): Case[] {
  const cases = new Map<string, Case>();
  for (const r of reports) {
    const key = JSON.stringify([r.user, r.room, r.message?.offset, r.message?.at, r.message?.body, r.message?.text]);
    const same = cases.get(key);
    if (same) same.push(r);
    else cases.set(key, [r]);
  }
  return [...cases.values()];
}

/** Something that an operator can do about a report. Each is idempotent, so a failed dialog can be confirmed again. */
interface Measure {
  label: string;
  /** What the action log records. */
  done: string;
  run(api: Api): Promise<unknown>;
}

/** Deletes a message, unless it is gone. Its offset may belong to another message after a restore or in a new room. */
async function deleteMessage(api: Api, room: string, { offset, at }: Message) {
  const page = await ifThere(
    api.get<{ messages?: Message[] }>(path`rooms/${room}/messages?after=${offset - 1}&limit=1`),
  );
  const current = page?.messages?.[0];
  if (current?.offset === offset && current.at === at) await api.call("DELETE", path`rooms/${room}/messages/${offset}`);
}

/** Returns the measures that apply to a report, in the order in which they run: first stop the user, then clean up. */
function measuresFor({ user, room, message }: Report): Measure[] {
  const post = (to: string, body: object) => (api: Api) => api.call("POST", path`rooms/${room ?? ""}/` + to, body);
  const inGroup = user && room && !room.startsWith("direct:");
  const measures: (Measure | false | "" | undefined)[] = [
    inGroup && {
      label: "Mute the user in this room for 24 hours",
      done: "muted",
      run: (api) => post("members/mute", { users: [user], until: Date.now() + day, final: true })(api),
    },
    inGroup && {
      label: "Ban the user from this room",
      done: "banned",
      run: post("members/remove", { users: [user], ban: true, final: true }),
    },
    user && {
      label: "Revoke all of the user's current tokens",
      done: "tokens revoked",
      run: (api) => api.call("POST", path`users/${user}/revoke`, {}),
    },
    room &&
      message && {
        label: "Delete this message",
        done: `message ${message.offset} deleted`,
        run: (api) => deleteMessage(api, room, message),
      },
    user &&
      room && {
        label: "Delete all of the user's messages in this room",
        done: "all messages deleted",
        run: post("messages/delete", { author: user }),
      },
  ];
  return measures.filter((m) => !!m);
}

function Resolve({ reports }: { reports: Case }) {
  const { api } = useDesk();
  const [first] = reports;
  const measures = measuresFor(first);
  const run = async (ticked: string[]) => {
    const chosen = measures.filter((m) => ticked.includes(m.label));
    for (const measure of chosen) await measure.run(api);
    const note = listed(...chosen.map((m) => m.done)) || "dismissed";
    await api.call("POST", "resolutions", {
      reports: reports.map((r) => r.id),
      note: first.room ? `${note} in ${first.room}` : note,
    });
  };
  const about = first.message ? `message ${first.message.offset} in ${first.room}` : first.user;
  return (
    <Action
      verb="Resolve"
      target={`${reports.length > 1 ? `${reports.length} reports` : "the report"} of ${about}`}
      effect="Resolving deletes the report and its copy of the message. Select nothing below to dismiss it. Deletions are permanent, and only your backend can lift a ban or mute."
      options={measures.map((m) => m.label)}
      run={run}
    />
  );
}

/** Returns a body as plain text if that is all it holds, and otherwise as JSON, so that no field can hide anything. */
function bodyText(body: unknown): string {
  if (typeof body === "string") return body;
  const [only, ...others] = Object.entries(body ?? {});
  return only?.[0] === "text" && typeof only[1] === "string" && !others.length
    ? only[1]
    : JSON.stringify(body, null, 2);
}

function Copy({ message }: { message: Message }) {
  const body = bodyText(message.body);
  return (
    <>
      <blockquote>
        <pre dir="auto">{[body, message.text].filter(Boolean).join("\n")}</pre>
        {message.preview && message.preview !== body && (
          <p>
            <span class="dim">Preview:</span> <bdi>{message.preview}</bdi>
          </p>
        )}
        {message.files?.map((file) => (
          <p key={file.id}>
            <span class="dim">File:</span> <bdi>{file.name}</bdi> <span class="dim">{file.type}</span>
          </p>
        ))}
      </blockquote>
      <p class="dim">
        Sent {instant(message.at)}
        {message.edited_at ? `, edited ${instant(message.edited_at)}` : ""}. This is a copy from the time of the report.
      </p>
    </>
  );
}

const userOr = (id: string | undefined, erased: boolean | undefined) =>
  id ? <LinkTo page="user" id={id} /> : erased ? "an erased user" : "your backend";

const columns: Column<Report>[] = [
  ["Reported by", (r) => userOr(r.from, r.from_erased)],
  ["Reason", (r) => r.reason && <span class="line">{r.reason}</span>],
  ["Comment", (r) => r.comment && <bdi class="line">{r.comment}</bdi>],
  ["Reported", (r) => <When at={r.at} />],
  ["Expires", (r) => <When at={r.expires_at} />],
];

function CaseCard({ reports }: { reports: Case }) {
  const [{ user, room, message }] = reports;
  return (
    <article class="card report" data-name={user}>
      <header>
        <h2>
          {message ? "Message from " : "User "}
          {userOr(user, message?.from_erased)}
          {room && " in "}
          {room && <LinkTo page="room" id={room} />}
        </h2>
        <Resolve reports={reports} />
      </header>
      {message && <Copy message={message} />}
      <Table rows={reports} columns={columns} name={(r) => String(r.id)} />
    </article>
  );
}

/** Shows the review queue of the current app, oldest report first. */
export function ReportsPage() {
  const { app } = useDesk();
  const [visited, setVisited] = useState<number[]>([]);
  const after = visited.at(-1) ?? 0;
  const live = useLive((api) => api.get<Reports>(path`reports?after=${after}&limit=${pageSize}`), after);
  return (
    <>
      <Title name="Reports" />
      <Shown live={live}>
        {({ reports }) =>
          reports ? (
            groupIntoCases(reports).map((same) => <CaseCard key={same[0].id} reports={same} />)
          ) : (
            <p class="card">{after ? "No further reports." : `No open reports in app ${app}.`}</p>
          )
        }
      </Shown>
      <Pager visited={visited} next={live.data?.next} go={setVisited} />
    </>
  );
}
