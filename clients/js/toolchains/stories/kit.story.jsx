// An app's component tests, in jsdom without any polyfill.
import { cleanup, render, screen } from "@testing-library/react";
import { Muster } from "muster-client";
import { MusterProvider, usePresence } from "muster-client/react";
import { startNode } from "muster-client/testing";
import { Chat, ChatProvider } from "muster-client/ui";

const PATIENCE = { timeout: 60_000 };

let node;
beforeAll(async () => (node = await startNode()));
afterEach(cleanup);
afterAll(() => node.stop());

function Friend() {
  return <p>Bob is {usePresence("bob").state}</p>;
}

test("a hook shows who is online", async () => {
  const app = node.createApp();
  const bob = new Muster(app.client("bob"));
  render(
    <MusterProvider client={new Muster(app.client("ann"))}>
      <Friend />
    </MusterProvider>,
  );
  await screen.findByText("Bob is offline", {}, PATIENCE);
  await bob.connect();
  await screen.findByText("Bob is online", {}, PATIENCE);
  await bob.bye();
});

test("the kit lists a conversation", async () => {
  const app = node.createApp();
  const bob = new Muster(app.client("bob"));
  await bob.connect();
  const { room } = await bob.createRoom({ kind: "team", members: ["ann"] });
  await bob.send(room, { text: "Lunch?" }, { preview: "Lunch?" });
  render(
    <ChatProvider client={new Muster({ ...app.client("ann"), conversations: true })}>
      <Chat />
    </ChatProvider>,
  );
  await screen.findByText(/Lunch\?/, {}, PATIENCE);
  await bob.bye();
});
