// The service worker of Muster's client: it shows pushes, and opens the page when one is tapped. Serve it from the
// page's origin, or take it into a service worker of your own with importScripts. docs/webpush.md is the guide.

self.addEventListener("push", (event) => {
  let message;
  try {
    message = event.data.json();
  } catch {
    return; // not Muster's, so another listener's
  }
  if (!message?.notification?.tag?.startsWith("muster:")) return;
  const { title, body, tag, navigate, data } = message.notification;
  // Also while a page is visible: browsers punish a push that shows nothing, and the server has seen who is there.
  const show = async () => {
    const [shown] = await self.registration.getNotifications({ tag }).catch(() => []);
    const renotify = shown?.data?.offset !== data.offset; // a push may come twice
    await self.registration.showNotification(title, { body, tag, renotify, data: { ...data, navigate } });
    await self.navigator.setAppBadge?.(message.app_badge).catch(() => {});
  };
  event.waitUntil(show());
});

self.addEventListener("notificationclick", (event) => {
  if (!event.notification.tag.startsWith("muster:")) return;
  const { navigate, ...about } = event.notification.data;
  event.notification.close();
  const open = async () => {
    const url = new URL(navigate, self.location.href);
    const pages = await self.clients.matchAll({ type: "window", includeUncontrolled: true });
    // Another query may be another account. The room alone may differ.
    const query = [...url.searchParams].filter(([, value]) => value !== (about.room ?? ""));
    const same = ({ pathname, searchParams }) =>
      pathname === url.pathname && query.every(([name, value]) => searchParams.get(name) === value);
    const page = pages.find((p) => same(new URL(p.url)));
    if (!page) return self.clients.openWindow(url.href);
    page.postMessage({ muster: about });
    return page.focus();
  };
  event.waitUntil(open());
});
