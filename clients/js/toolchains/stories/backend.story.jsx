// A backend's tests.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Muster } from "muster-client";
import { Backend } from "muster-client/server";
import { startNode } from "muster-client/testing";

test("apps share no rooms", async () => {
  const node = await startNode();
  try {
    const first = new Backend(node.createApp().backend);
    const second = new Backend(node.createApp().backend);
    await first.createRoom({ room: "team:general" });
    await first.history("team:general");
    await expect(second.history("team:general")).rejects.toMatchObject({ name: "UNKNOWN_TARGET" });
  } finally {
    await node.stop();
  }
});

test("a configuration describes only the app", async () => {
  const dir = mkdtempSync(join(tmpdir(), "muster-config-"));
  const file = join(dir, "muster.yaml");
  writeFileSync(file, `data: ${dir}/data\napi-key: the-key-of-the-production-backend\n`);
  const node = await startNode({ flags: ["--config", file] });
  try {
    await new Backend(node.createApp().backend).createRoom({ room: "team:general" });
    expect(readdirSync(dir)).toEqual(["muster.yaml"]);
  } finally {
    await node.stop();
    rmSync(dir, { recursive: true });
  }
});

test("a node that does not start says why", async () => {
  await expect(startNode({ flags: ["--no-such-flag"] })).rejects.toThrow("no-such-flag");
  await expect(startNode({ binary: "no-such-program" })).rejects.toThrow("TEST_MUSTER_BINARY");
});

test("a client finds a WebSocket without the fixture's help", async () => {
  const node = await startNode();
  const { url, token } = node.createApp().client("ann");
  const ann = new Muster({ url, token });
  try {
    await ann.connect();
    expect(ann.connection.state).toBe("connected");
  } finally {
    ann.close();
    await node.stop();
  }
});
