import Storage from "expo-sqlite/kv-store";
import { Muster } from "muster-client";
import { AppState } from "react-native";

const SERVER = process.env.EXPO_PUBLIC_MUSTER_URL ?? "http://127.0.0.1:8000";

/** Only a server with --dev has this route. In production, ask your backend for the JWT. */
export async function fetchToken(user: string): Promise<string> {
  const response = await fetch(`${SERVER}/demo/token`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ user }),
  });
  if (!response.ok) throw new Error(`cannot get a token: HTTP ${response.status}`);
  const { token } = await response.json();
  return token;
}

export function createClient(user: string): Muster {
  const muster = new Muster({
    url: `${SERVER.replace(/^http/, "ws")}/v1/ws`,
    token: () => fetchToken(user),
    conversations: true,
    deviceClass: "mobile",
    // The device ID and unsent messages need a synchronous store.
    storage: {
      getItem: (key) => Storage.getItemSync(key),
      setItem: (key, value) => Storage.setItemSync(key, value),
      removeItem: (key) => Storage.removeItemSync(key),
    },
    // The cache is larger, and its store can be asynchronous. It lets the app start offline.
    cache: { store: Storage, user },
  });
  // In the background, the user becomes away at once, and push notifications take over.
  muster.followLifecycle(AppState);
  return muster;
}
