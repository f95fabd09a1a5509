"use client";
import { Muster } from "muster-client";
import { Chat, ChatProvider } from "muster-client/ui";
import "muster-client/ui.css";
import { useState } from "react";

const url = `ws://${process.env.NEXT_PUBLIC_MUSTER_HOST}/v1/ws`;
const token = async () => (await fetch("/token")).text();

/** It has the classes of both Tailwind and Bootstrap. Its font is set, because it would inherit the kit's. */
const Card = () => (
  <div className="card rounded-lg border p-4 text-black" style={{ font: "16px / 1.5 serif" }}>
    <h3 className="card-title text-xl font-bold">Order 7</h3>
    <p className="card-text my-2">Shipped</p>
    <ul>
      <li>
        <small>One kettle</small>
      </li>
    </ul>
    <button type="button" className="btn btn-primary rounded-md bg-blue-700 px-4 py-2 text-white">
      Track
    </button>
  </div>
);

/** Shows the same card as each message's content, and outside the kit. */
export default function Page() {
  const [muster] = useState(() => new Muster({ url, token, conversations: true }));
  return (
    <>
      <ChatProvider client={muster} components={{ MessageContent: Card }}>
        <Chat />
      </ChatProvider>
      <div id="outside">
        <Card />
      </div>
    </>
  );
}
