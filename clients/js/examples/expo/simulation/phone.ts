// Replaces the native modules with an iPhone that has a development build.
import { EventEmitter } from "node:events";
import { getDocumentAsync } from "expo-document-picker";
import { AppState, type AppStateStatus } from "react-native";
import { disk } from "./blobs";

jest.mock("react-native-safe-area-context", () => require("react-native-safe-area-context/jest/mock").default);
jest.mock("expo-document-picker", () => ({ getDocumentAsync: jest.fn() }));
jest.mock("expo-application", () => ({ getIosPushNotificationServiceEnvironmentAsync: async () => "development" }));
jest.mock("expo-notifications", () => ({
  requestPermissionsAsync: async () => ({ granted: true }),
  getDevicePushTokenAsync: async () => ({ type: "ios", data: "0a1b" }),
  addPushTokenListener: () => ({ remove: jest.fn() }),
}));
jest.mock("expo-sqlite/kv-store", () => {
  const items = new Map<string, string>();
  return {
    getItemSync: (key: string) => items.get(key) ?? null,
    setItemSync: (key: string, value: string) => items.set(key, value),
    removeItemSync: (key: string) => items.delete(key),
    clearSync: () => items.clear(),
    getItem: async (key: string) => items.get(key) ?? null,
    setItem: async (key: string, value: string) => items.set(key, value),
    removeItem: async (key: string) => items.delete(key),
  };
});

// Node has these, and React Native does not.
for (const name of ["BroadcastChannel", "crypto", "navigator", "sessionStorage"]) {
  Object.defineProperty(globalThis, name, { value: undefined });
}

const changes = new EventEmitter();
jest.mocked(AppState.addEventListener).mockImplementation((type, listener) => {
  changes.on(type, listener);
  return { remove: () => changes.off(type, listener) };
});

export function setAppState(currentState: AppStateStatus): void {
  Object.assign(AppState, { currentState });
  changes.emit("change", currentState);
}

/** Sets what the user chooses in the next file picker. */
export function chooseFile(name: string, mimeType: string, content: string): void {
  const uri = `file:///cache/${name}`;
  disk.set(uri, content);
  const assets = [{ uri, name, mimeType, lastModified: 0 }];
  jest.mocked(getDocumentAsync).mockResolvedValueOnce({ canceled: false, assets });
}
