// Uses the app's screens against a real server, which is `muster` on the PATH or TEST_MUSTER_BINARY.
import { chooseFile, setAppState } from "./phone"; // first, because it replaces modules

import { cleanup, configure, fireEvent, render, screen, waitFor } from "@testing-library/react-native";
import Storage from "expo-sqlite/kv-store";
import { Muster } from "muster-client";
import { startNode, type TestNode } from "muster-client/testing";
import { Linking } from "react-native";

configure({ asyncUtilTimeout: 60_000 });

let node: TestNode;
let server: ReturnType<TestNode["createApp"]>;
let App: typeof import("../src/app").App;
let bob: Muster;
let user: string;
let users = 0;

beforeAll(async () => {
  node = await startNode();
  server = node.createApp();
  process.env.EXPO_PUBLIC_MUSTER_URL = `http://${new URL(server.client("").url).host}`;
  ({ App } = require("../src/app")); // it reads the variable
  const { fetchToken } = require("../src/client");
  bob = new Muster({ url: server.client("").url, token: () => fetchToken("bob"), conversations: true });
  await bob.connect();
});
afterAll(() => {
  bob?.bye();
  return node.stop();
});
beforeEach(async () => {
  user = `ann${++users}`;
  Storage.clearSync();
  setAppState("active");
  await render(<App />);
  await fireEvent(screen.getByPlaceholderText("Sign in as"), "submitEditing", { nativeEvent: { text: user } });
  await screen.findByText("connected");
  await bob.send({ user }, { text: "Lunch?" }, { preview: "Lunch?" });
  await press("1 unread");
  await screen.findByText("Lunch?");
});

async function press(text: string) {
  await fireEvent.press(await screen.findByText(text));
}
async function send(text: string) {
  await fireEvent.changeText(screen.getByPlaceholderText("Message"), text);
  await press("Send");
}
const untilBobReceives = (text: string) =>
  waitFor(() => expect(bob.conversations.find((one) => one.user === user)?.last?.preview).toBe(text));

/** Reads something of the user from the HTTP API. */
async function fetchOfUser(path: string) {
  const { urls, key } = server.backend;
  const response = await fetch(`${urls[0]}/v1/users/${user}/${path}`, { headers: { Authorization: `Bearer ${key}` } });
  expect(response.status).toBe(200);
  return response.json();
}

test("it shows presence, and sends and reads messages", async () => {
  await screen.findByText(/^bob is (online|away)$/i);
  await press("Back");
  await waitFor(() => expect(screen.queryByText("1 unread")).toBeNull());
  await press("Lunch?");
  await send("At noon");
  await untilBobReceives("At noon");
});

test.each([
  ["menu.txt", "text/plain", "Soup", false],
  ["soup.jpg", "image/jpeg", "pixels", true],
  ["renamed.bin", "", "RIFF....WEBP", true],
])("it uploads %s", async (name, type, content, isPhoto) => {
  chooseFile(name, type, content);
  await press("Attach");
  if (isPhoto) await press("Attach anyway");
  await screen.findByText(`${name}: 100%`);
  await send("A file");
  const openURL = jest.mocked(Linking.openURL).mockResolvedValue(undefined);
  await press(name);
  const download = await fetch(String(openURL.mock.lastCall?.[0]));
  expect(await download.text()).toBe(content);
});

test("a message that arrives in the background is read in the foreground", async () => {
  const countUnread = async () => (await fetchOfUser("conversations")).conversations[0].unread_visible ?? 0;
  await waitFor(async () => expect(await countUnread()).toBe(0));
  const frames = jest.spyOn(WebSocket.prototype, "send");
  setAppState("background");
  await screen.findByText("waiting");
  await bob.send({ user }, { text: "Hello?" });
  expect(frames).toHaveBeenCalledWith(expect.stringContaining('"away":true'));
  expect(await countUnread()).toBe(1);
  setAppState("active");
  await screen.findByText("Hello?");
  await waitFor(async () => expect(await countUnread()).toBe(0));
});

test("it has a push token until the user signs out", async () => {
  const listDevices = async () => JSON.stringify(await fetchOfUser("outbox"));
  await waitFor(async () => expect(await listDevices()).toContain("apns-sandbox"));
  await press("Sign out");
  await waitFor(async () => expect(await listDevices()).not.toContain("apns-sandbox"));
});

test("it starts offline, and sends after the next start", async () => {
  await cleanup();
  const offline = jest.spyOn(globalThis, "fetch").mockRejectedValue(new Error("offline"));
  await render(<App />);
  await press("Lunch?");
  await screen.findByText("Lunch?");
  await send("In a tunnel");
  await screen.findByText("In a tunnel");
  await cleanup();
  offline.mockRestore();
  await render(<App />);
  await untilBobReceives("In a tunnel");
});
