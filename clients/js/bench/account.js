import { randomUUID } from "node:crypto";
import { Backend } from "../dist/muster.server.js";

const TEXT = "Are we still on for tomorrow? I can bring the slides and some coffee.";
const GROUP_SIZE = 10;
export const CACHED_ROOMS = 20;

/** A user who has read all of their conversations. Three quarters are direct rooms, and all IDs are UUIDs. */
export class Account {
  user = randomUUID();
  /** @type {{ room: string, authors: string[] }[]} */
  groups = [];

  /** @param {import("../dist/muster.testing.js").TestNode} node */
  constructor(node) {
    this.app = node.createApp();
    this.backend = new Backend(this.app.backend);
  }

  /** @param {number} conversations */
  async fill(conversations) {
    const peers = Array.from({ length: conversations * 0.75 }, () => randomUUID());
    for (const [i, peer] of peers.entries()) {
      await this.backend.setProfile(peer, { name: `Contact number ${i}`, picture: `https://app.example/${peer}.jpg` });
      const { room = "" } = await this.backend.openDirectRoom(peer, { user: this.user });
      await this.#read(room, await this.post({ room, authors: [peer] }, 2));
    }
    for (let i = 0; i < conversations / 4; i++) {
      const group = { room: `group:${randomUUID()}`, authors: peers.slice(i, i + GROUP_SIZE - 1) };
      const document = { public: { title: `Group number ${i}` } };
      await this.backend.createRoom({ room: group.room, members: [this.user, ...group.authors], document });
      await this.#read(group.room, await this.post(group, i < CACHED_ROOMS ? 100 : 2));
      this.groups.push(group);
    }
    return this;
  }
  /**
   * @param {string} room
   * @param {number} offset
   */
  #read(room, offset) {
    return this.backend.as(this.user).read(room, { offset });
  }
  /**
   * Posts messages, and returns the last offset.
   * @param {{ room: string, authors: string[] }} to
   * @param {number} count
   */
  async post({ room, authors }, count) {
    const send = (/** @type {unknown} */ _, /** @type {number} */ i) =>
      this.backend.as(authors[i % authors.length]).send(room, { body: { text: TEXT }, preview: TEXT });
    const sent = await Promise.all(Array.from({ length: count }, send));
    return Math.max(...sent.map(({ offset = 0 }) => offset));
  }
  /** Returns the server's CPU time in milliseconds. */
  async serverCpu() {
    const { urls, key } = this.app.backend;
    const response = await fetch(`${urls[0]}/metrics`, { headers: { Authorization: `Bearer ${key}` } });
    return 1000 * Number(/^process_cpu_seconds_total (\S+)/m.exec(await response.text())?.[1]);
  }
}
