// @ts-check
// Reads /v1/events with the eventsource package, and breaks the stream before the first event. It then prints a line,
// and reconnects when the test has brought a user online and closed the standard input.
import assert from "node:assert/strict";
import { once } from "node:events";
import { EventSource } from "eventsource";

const [api, key] = process.argv.slice(2);
process.exitCode = 1; // until the event arrives
/** @type {(string | undefined)[]} The Last-Event-ID of each request. */
const resumedFrom = [];

const source = new EventSource(`${api}/v1/events?cursor=now`, {
  async fetch(url, init) {
    resumedFrom.push(init.headers["Last-Event-ID"]);
    const response = await fetch(url, { ...init, headers: { ...init.headers, Authorization: `Bearer ${key}` } });
    if (resumedFrom.length > 1) return response;
    let text = "";
    for await (const chunk of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
      text += chunk;
      if (text.includes("\n\n")) break;
    }
    console.log("disconnected");
    await once(process.stdin.resume(), "end");
    return new Response(`retry: 1\n\n${text}`, { headers: response.headers });
  },
});
source.addEventListener("open", () => {
  assert.ok(resumedFrom.length === 1 || resumedFrom[1], "the second request has no Last-Event-ID");
});
source.addEventListener("user.online", ({ data }) => {
  assert.equal(JSON.parse(data).user, "ann");
  process.exit(0);
});
