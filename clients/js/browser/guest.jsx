// An app around the kit, for guest.browser.js. ?props= selects the provider's props.
import { Muster } from "muster-client";
import { Chat, ChatProvider, MessageContent } from "muster-client/ui";
import "muster-client/ui.css";
import { createRoot } from "react-dom/client";

const query = new URLSearchParams(location.search);
const token = async () => (await fetch(`/token${location.search}`)).text();
const client = new Muster({ url: MUSTER_URL, token, conversations: true });

function fail() {
  throw new Error("a bug in the app");
}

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

const props = {
  posix: { locale: "pt_BR.UTF-8" },
  invalid: { locale: "not a locale!", strings: { chats: undefined, search: {}, memberCount: fail }, pictureOrigins: 5 },
  failing: { components: { Header: fail, NewChatDialog: fail, Avatar: "not a tag" } },
  clientless: { client: undefined },
  card: {
    components: { MessageContent: (props) => (props.message.body.order ? <Card /> : <MessageContent {...props} />) },
  },
}[query.get("props")];

createRoot(document.getElementById("root")).render(
  <>
    <h1>The app</h1>
    <ChatProvider client={client} {...props}>
      <Chat defaultRoom={query.get("room")} />
    </ChatProvider>
    <div id="outside">{query.get("props") === "card" && <Card />}</div>
  </>,
);
