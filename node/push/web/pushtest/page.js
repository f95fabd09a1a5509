// Follows the declarations of host and keys: see Service.Script.
const base64url = { alphabet: "base64url", omitPadding: true };

function subscription() {
  const stored = JSON.parse(localStorage.getItem("pushtest"));
  if (!stored) return null;
  return {
    endpoint: stored.endpoint,
    options: { applicationServerKey: Uint8Array.fromBase64(stored.key, base64url).buffer },
    toJSON: () => ({ endpoint: stored.endpoint, expirationTime: null, keys }),
    async unsubscribe() {
      localStorage.removeItem("pushtest");
      return true;
    },
  };
}

PushManager.prototype.getSubscription = async () => subscription();
PushManager.prototype.subscribe = async ({ userVisibleOnly, applicationServerKey }) => {
  if (!userVisibleOnly || Notification.permission !== "granted") throw new DOMException("denied", "NotAllowedError");
  const key = new Uint8Array(applicationServerKey).toBase64(base64url);
  const stored = JSON.parse(localStorage.getItem("pushtest"));
  if (stored && stored.key !== key) throw new DOMException("subscribed with another key", "InvalidStateError");
  const endpoint = stored?.endpoint ?? `https://${host}/${crypto.randomUUID()}/${key}`;
  localStorage.setItem("pushtest", JSON.stringify({ endpoint, key }));
  return subscription();
};
