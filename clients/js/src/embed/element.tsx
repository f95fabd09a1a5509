import { type ReactNode, useState } from "react";
import { type Root, createRoot } from "react-dom/client";
import { Muster, type MusterOptions } from "../index.js";
import { useEvent, useMuster } from "../react/index.js";
import { type Place, conversationsStore } from "../stores/index.js";
import { IconButton } from "../ui/controls.js";
import { Chat, ChatProvider, type ChatProviderProps, Conversation, SupportChat, useKit } from "../ui/index.js";
import { useRoomId, useStoreOf } from "../ui/index.js";
import css from "./styles.js";

const ATTRIBUTES = ["room", "user", "support", "default-room", "group-kind", "floating", "theme", "lang"];
const PICTURES = "picture-origins";
const CONNECTION = ["token", "token-url", "url"];

/** The kit's styles, for a page that renders components itself: add it to `document.adoptedStyleSheets`. */
export const styles = new CSSStyleSheet(); // unlike a <style> element, it needs no exception in a page's CSP
styles.replaceSync(css);

/** The client's options, and the props of the provider. */
export type ElementOptions = Partial<MusterOptions> & Omit<ChatProviderProps, "client" | "children">;

type LauncherProps = { place: Place | undefined; support: string | undefined; children: ReactNode };

/** A button in a corner of the window, which opens its children above it and counts their unread messages. */
function Launcher({ place, support, children }: LauncherProps) {
  const muster = useMuster();
  const { strings, format } = useKit();
  const [open, setOpen] = useState<boolean>();
  // A case keeps no read positions, so count its messages as they arrive. Only a mounted chat receives them.
  const [arrived, setArrived] = useState(0);
  useEvent(muster, "message", ({ room, body, edits, from }) => {
    const isReply = body !== undefined && !edits && from !== muster.user;
    if (isReply && room.startsWith(`${support}:`)) setArrived((n) => n + 1);
  });
  const room = useRoomId(place ?? "");
  const listed = useStoreOf(conversationsStore).items
    .filter((one) => (place ? one.room === room : one.muted_until < Date.now()));
  const unread = support ? arrived : listed.reduce((sum, one) => sum + one.unread_visible + one.unread_replies, 0);
  return (
    <>
      <div className="mu-floating" hidden={!open}>{(open !== undefined || support) && children}</div>
      <IconButton className="mu-launcher" icon={open ? "down" : "chat"} label={strings.chats} aria-expanded={!!open}
        onClick={() => (setOpen(!open), setArrived(0))} />
      <div className="mu-launcher-count" role="status">
        {!open && unread > 0 && (
          <>
            <span className="mu-badge" aria-hidden="true">{format.number(unread)}</span>
            <span className="mu-hidden">{strings.chats}: {strings.unread(unread)}</span>
          </>
        )}
      </div>
    </>
  );
}

/** The element `<muster-chat>`. See "One script tag" in docs/reference/ui.md. */
export class MusterChatElement extends HTMLElement {
  static observedAttributes = [...ATTRIBUTES, PICTURES, ...CONNECTION];
  #shadow = this.attachShadow({ mode: "open" });
  #root: Root | undefined;
  #options: ElementOptions = {};
  #client: Muster | undefined;
  #due = false;

  constructor() {
    super();
    this.#shadow.adoptedStyleSheets = [styles];
    // A script may have set the property before the element was defined, which hides the setter.
    const early = Object.getOwnPropertyDescriptor(this, "options");
    if (early && Reflect.deleteProperty(this, "options")) this.#options = early.value;
  }

  get options(): ElementOptions {
    return this.#options;
  }
  /** Setting it replaces the client. */
  set options(options: ElementOptions) {
    this.#options = options;
    this.#client = undefined;
    this.#renderSoon();
  }
  /** The element's client. It is undefined until the element has a token or a way to get one. */
  get client(): Muster | undefined {
    const tokenUrl = this.getAttribute("token-url");
    const token = this.#options.token ?? this.getAttribute("token") ?? (tokenUrl && (() => fetchToken(tokenUrl)));
    const url = this.getAttribute("url") ?? new URL("../ws", import.meta.url).href.replace(/^http/, "ws");
    const defaults = { url, conversations: true, hideBlocked: true, storage: persistentStorage() };
    if (token) this.#client ??= new Muster({ ...defaults, ...this.#options, token });
    return this.#client;
  }

  connectedCallback(): void {
    this.#renderSoon();
  }
  disconnectedCallback(): void {
    this.#renderSoon();
  }
  attributeChangedCallback(name: string, before: string | null, now: string | null): void {
    if (CONNECTION.includes(name) && before !== now) this.#client = undefined;
    this.#renderSoon();
  }

  /** Renders once for several changes, so that moving the element keeps its connection. */
  #renderSoon(): void {
    if (!this.#due) queueMicrotask(() => this.#render());
    this.#due = true;
  }
  #render(): void {
    this.#due = false;
    const { client } = this;
    this.#root ??= createRoot(this.#shadow);
    if (!client || !this.isConnected) return this.#root.render(null);
    const [room, user, support, defaultRoom, groupKind, floating, theme, lang] =
      ATTRIBUTES.map((name) => this.getAttribute(name) ?? undefined);
    const place = user ? { user } : room;
    const view = support
      ? <SupportChat kind={support} />
      : place ? <Conversation room={place} /> : <Chat defaultRoom={defaultRoom} groupKind={groupKind} />;
    this.#root.render(
      <ChatProvider theme={theme as "light" | "dark"} locale={lang || undefined}
        pictureOrigins={this.getAttribute(PICTURES)?.match(/\S+/g) ?? undefined} {...this.#options} client={client}>
        {floating === undefined ? view : <Launcher place={place} support={support}>{view}</Launcher>}
      </ChatProvider>,
    );
  }
}

/** Returns the storage in which unsent messages survive a closed tab, unless the browser forbids it. */
function persistentStorage(): Storage | undefined {
  try {
    return localStorage;
  } catch {
    return undefined;
  }
}

/** Fetches a token, with the page's cookies. The response is the token, or JSON with the field `token`. */
async function fetchToken(url: string): Promise<string> {
  const response = await fetch(url, { cache: "no-store" });
  if (!response.ok) throw new Error(`${url} returned HTTP ${response.status}`);
  const text = (await response.text()).trim();
  return text.startsWith("{") ? JSON.parse(text).token : text;
}
