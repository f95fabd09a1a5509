// The components use these instead of the hooks for the same data. The hooks are a separate bundle with their own copy
// of the paging code, which a page would otherwise load twice.
import type { Muster } from "../index.js";
import { notificationSettings, search, threads } from "./fetched.js";
import { storeOf } from "./store.js";

/** @internal */
export const searchStore = (muster: Muster, query: string, room?: string) => storeOf(muster, search(query, { room }));

/** @internal */
export const threadsStore = (muster: Muster, room: string) => storeOf(muster, threads(room));

/** @internal */
export const notificationsStore = (muster: Muster) => storeOf(muster, notificationSettings);
