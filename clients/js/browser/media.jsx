// The messenger of media.browser.js. It records its commands in window.sent.
import { Muster } from "muster-client";
import { Chat, ChatProvider } from "muster-client/ui";
import "muster-client/ui.css";
import { createRoot } from "react-dom/client";

window.sent = [];
window.WebSocket = class extends WebSocket {
  send(frame) {
    const commands = frame.trim().split("\n").map(JSON.parse);
    window.sent.push(...commands.flatMap(Object.keys).filter((key) => !["id", "epoch"].includes(key)));
    super.send(frame);
  }
};

const token = async () => (await fetch(`/token${location.search}`)).text();
window.muster = new Muster({ url: MUSTER_URL, token, conversations: true, hideBlocked: true });
document.body.style.margin = "0";
createRoot(document.getElementById("root")).render(
  <ChatProvider client={window.muster}>
    <Chat defaultRoom={new URLSearchParams(location.search).get("room") || undefined} />
  </ChatProvider>,
);
