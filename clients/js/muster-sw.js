// Muster's service worker. It displays push notifications, and opens the page when the user taps one. Serve it from the
// page's origin, or load it into your own service worker with importScripts.
// See docs/guides/push-notifications.md.

{
  const given = Object.fromEntries(new URL(self.location.href).searchParams);
  const TRIES = 4;

  /** URL for sessionless commands (docs/reference/sse.md). Set by the page, or by a worker that imports this one. */
  self.muster = {
    url: given.command ?? "/v1/command",
    /** Returns the user's token. Without it, the worker sends no commands. */
    token: given.token_url && (async () => {
      const response = await fetch(given.token_url, { credentials: "include", cache: "no-store" });
      if (!response.ok) throw new Error(`no token: ${response.status}`);
      return (await response.text()).trim();
    }),
    /** The titles of the notification buttons. */
    actions: { reply: given.reply, read: given.read },
    /** Builds the message for the text of a reply. */
    message: (text) => ({ body: { text }, preview: [...text].slice(0, 256).join("") }),

    /**
     * Sends a command and resolves to its reply. It retries temporary errors, so give writes a client_id. `device` is
     * the device ID, for the commands that need one.
     */
    async call(method, params = {}, device = "") {
      const body = JSON.stringify({ [method]: params });
      for (let n = 1; ; n++) {
        const answer = await post(body, device).catch(({ message }) => ({ message, retryable: true }));
        if (answer[method]) return answer[method];
        if (!answer.retryable || n === TRIES) throw Object.assign(new Error(answer.message), answer);
        await new Promise((again) => setTimeout(again, answer.retry_after_ms ?? 500 * n));
      }
    },
    /** Sends a reply to a room and marks it as read up to offset. With reply_to, it goes to that thread instead. */
    async answer({ room, offset, reply_to }, text) {
      const { server_at } = await this.call("ping"); // the device's clock may be wrong
      const time = server_at.toString(16).padStart(12, "0");
      const client_id = `${time.slice(0, 8)}-${time.slice(8)}-7${crypto.randomUUID().slice(15)}`; // a UUIDv7
      const read = reply_to ? undefined : offset; // a reply reads its thread, and must not read the room
      return this.call("send", { ...this.message(text), room, client_id, reply_to, read });
    },
    /** Resolves to what the page has saved about the subscription, unless it has ended or is not Muster's. */
    async subscriber() {
      const saved = await caches.match(self.registration.scope, { cacheName: "muster-push" });
      return saved?.json();
    },
    /** Resolves to whether a token is the subscriber's, if that is known. The cookies may be another's by now. */
    async isSubscriber(token) {
      try {
        const { app, user } = await this.subscriber();
        const payload = atob(token.split(".")[1].replaceAll("-", "+").replaceAll("_", "/"));
        const claims = JSON.parse(new TextDecoder().decode(Uint8Array.from(payload, (c) => c.charCodeAt(0))));
        if (app && app !== (claims.app ?? "default")) return false;
        return Object.values(claims).some((value) => String(value) === user); // the server chooses the user's claim
      } catch {
        return undefined; // nothing is saved, or the token is opaque
      }
    },
  };

  const post = async (body, device) => {
    const token = await self.muster.token();
    if ((await self.muster.isSubscriber(token)) === false)
      return { name: "WRONG_USER", message: "the token is not the subscriber's" };
    const url = new URL(self.muster.url, self.location.href);
    if (device) url.searchParams.set("device_id", device);
    const headers = { Authorization: `Bearer ${token}` };
    return (await fetch(url.href, { method: "POST", headers, body })).json();
  };
}

self.addEventListener("push", (event) => {
  let message;
  try {
    message = event.data.json();
  } catch {
    return; // not a Muster push; another listener may handle it
  }
  if (!message?.notification?.tag?.startsWith("muster:")) return;
  const { title, body, icon, tag, navigate, data } = message.notification;
  // Show it even if a page is visible. Browsers penalize a push that shows nothing, and the server has already checked
  // who is active.
  const show = async () => {
    const [shown] = await self.registration.getNotifications({ tag }).catch(() => []);
    const renotify = shown?.data?.offset !== data.offset; // a push may be delivered twice
    const speaks = self.muster.token && data.room;
    const actions = Object.entries(speaks ? self.muster.actions : {})
      .filter(([, title]) => title)
      .map(([name, title]) => ({ action: `muster:${name}`, title, type: name === "reply" ? "text" : "button" }));
    const options = { body, icon, tag, renotify, actions, data: { ...data, navigate } };
    await self.registration.showNotification(title, options);
    await self.navigator.setAppBadge?.(message.app_badge).catch(() => {});
    // If the ack fails, the message is marked as delivered when the page next connects.
    if (speaks) await self.muster.call("ack", { rooms: [{ room: data.room, offset: data.offset }] }).catch(() => {});
  };
  event.waitUntil(show());
});

// The browser has replaced or dropped the subscription. Without a new one, pushes stop until the page is opened again.
self.addEventListener("pushsubscriptionchange", (event) => {
  const { pushManager } = self.registration;
  const renew = async () => {
    const saved = await self.muster.subscriber();
    if (!saved) return;
    const { device, vapid, url } = saved;
    for (const page of await self.clients.matchAll({ type: "window", includeUncontrolled: true }))
      page.postMessage({ musterPush: "changed" });
    if (!self.muster.token || !(await self.muster.isSubscriber(await self.muster.token()))) return;
    const subscription =
      (await pushManager.getSubscription()) ??
      (await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: vapid }));
    const { endpoint, keys } = subscription.toJSON();
    const token = JSON.stringify({ endpoint, keys, vapid, url });
    await self.muster.call("device", { provider: "webpush", token }, device);
  };
  event.waitUntil(self.navigator.locks ? self.navigator.locks.request("muster.push", renew) : renew());
});

self.addEventListener("notificationclick", (event) => {
  if (!event.notification.tag.startsWith("muster:")) return;
  const { navigate, ...about } = event.notification.data;
  event.notification.close();
  const open = async () => {
    const url = new URL(navigate, self.location.href);
    const pages = await self.clients.matchAll({ type: "window", includeUncontrolled: true });
    // Match the query too, because it may select an account. Only the room parameter may differ.
    const query = [...url.searchParams].filter(([, value]) => value !== (about.room ?? ""));
    const same = ({ pathname, searchParams }) =>
      pathname === url.pathname && query.every(([name, value]) => searchParams.get(name) === value);
    const page = pages.find((p) => same(new URL(p.url)));
    if (!page) return self.clients.openWindow(url.href);
    page.postMessage({ muster: about });
    return page.focus();
  };
  // If the command fails, show the notification again, with the text that the user typed.
  const { title, body, icon, tag, actions, data } = event.notification;
  const again = () =>
    self.registration.showNotification(title, { body: `⚠ ${event.reply || body}`, icon, tag, actions, data });
  const { room, offset, reply_to } = about;
  if (event.action === "muster:read")
    event.waitUntil(self.muster.call(reply_to ? "thread.read" : "read", { room, offset, reply_to }).catch(again));
  else if (event.action === "muster:reply" && event.reply)
    event.waitUntil(self.muster.answer(about, event.reply).catch(again));
  else event.waitUntil(open()); // also for a reply, if the notification has no text field
});
