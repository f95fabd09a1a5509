import { randomUUID } from "node:crypto";
import type { Backend, Conversation, SendRequest } from "../dist/muster.server.js";

/** A new room with the browser's user and Maria, as the backend sees it. */
export class Chat {
  readonly user = randomUUID();
  readonly maria = randomUUID();
  readonly room = `team:${randomUUID()}`;
  readonly backend: Backend;

  constructor(backend: Backend) {
    this.backend = backend;
  }

  async create(): Promise<void> {
    await this.backend.setProfile(this.user, { name: "Ann Lee" });
    await this.backend.setProfile(this.maria, { name: "Maria Silva" });
    await this.backend.createRoom({
      room: this.room,
      members: [this.user, this.maria],
      settings: { threads: true },
      document: { public: { title: "Orders" } },
    });
  }

  /** Sends a message as Maria. */
  post(text: string, more?: Partial<SendRequest>) {
    return this.backend.as(this.maria).send(this.room, { body: { text }, preview: text, ...more });
  }

  /** Returns the stored message with a text. */
  async find(text: string) {
    const { messages } = await this.backend.history(this.room);
    return messages?.find(({ body }) => Object(body).text === text);
  }

  /** Returns what the user has read. */
  async conversation(): Promise<Partial<Conversation>> {
    const { conversations } = await this.backend.conversations(this.user);
    return conversations?.[0] ?? {};
  }
}
