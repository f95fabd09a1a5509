import assert from "node:assert/strict";
import { test } from "node:test";
import { Muster } from "../dist/muster.js";
import { Muster as PresenceOnly } from "../dist/muster.presence.js";
import { Socket, Store, turn, up } from "./harness.js";

for (const [name, Client] of Object.entries({ Muster, PresenceOnly })) {
  test(`${name}: a new write has no ID at a full minute, which would not count as input`, async (t) => {
    const minute = 1_800_000_000_000;
    const clock = t.mock.method(performance, "now", () => 0);
    const m = new Client({ url: "ws://test/v1/ws", token: "t", WebSocket: Socket, storage: new Store() });
    t.after(() => m.close());
    const socket = await up(m, { server_at: minute });
    clock.mock.mockImplementation(() => 0.5);
    m.setStatus({ text: "back" }).catch(() => {});
    await turn();
    const id = socket.of("status")[0].status.client_id;
    assert.equal(parseInt(id.slice(0, 8) + id.slice(9, 13), 16), minute + 1);
  });

  for (const [revision, age] of [
    [2, undefined],
    [3, 5_000],
  ]) {
    test(`${name}: a write that has waited has the age ${age} at revision ${revision}`, async (t) => {
      let elapsed = 0;
      t.mock.method(performance, "now", () => elapsed);
      t.mock.method(Date, "now", () => 1_800_000_000_000 + elapsed);
      const m = new Client({ url: "ws://test/v1/ws", token: "t", WebSocket: Socket, storage: new Store() });
      t.after(() => m.close());
      const socket = await up(m, { revision, server_at: Date.now() - 3_600_000 });
      for (const text of ["first", "second"]) {
        m.setStatus({ text }).catch(() => {});
        await turn();
      }
      elapsed = 5_000;
      socket.say({ id: socket.of("status")[0].id, status: {} });
      await turn();
      assert.deepEqual(
        socket.of("status").map((command) => command.age_ms),
        [undefined, age],
      );
    });
  }
}
