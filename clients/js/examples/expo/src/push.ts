import { getIosPushNotificationServiceEnvironmentAsync } from "expo-application";
import * as Notifications from "expo-notifications";
import type { Muster } from "muster-client";
import { useEffect } from "react";
import { Platform } from "react-native";

async function findProvider(): Promise<string> {
  if (Platform.OS === "android") return "fcm";
  // The environment follows the provisioning profile, so __DEV__ cannot tell it.
  const environment = await getIosPushNotificationServiceEnvironmentAsync();
  return environment === "development" ? "apns-sandbox" : "apns";
}

async function requestPermission(): Promise<boolean> {
  if (Platform.OS === "android") {
    const importance = Notifications.AndroidImportance.HIGH;
    await Notifications.setNotificationChannelAsync("messages", { name: "Messages", importance });
  }
  const { granted } = await Notifications.requestPermissionsAsync();
  return granted;
}

/** Registers the native token, and each later one until the signal aborts. Muster cannot send to an Expo push token. */
async function followToken(muster: Muster, signal: AbortSignal): Promise<void> {
  const provider = await findProvider();
  const granted = await requestPermission();
  if (!granted || signal.aborted) return;
  const register = ({ data }: Notifications.DevicePushToken) => {
    if (!signal.aborted) muster.registerPush(provider, data).catch(console.warn);
  };
  const subscription = Notifications.addPushTokenListener(register);
  signal.addEventListener("abort", () => subscription.remove());
  register(await Notifications.getDevicePushTokenAsync());
}

/** Keeps this device registered for push notifications. Without them, the app still works. */
export function usePush(muster: Muster): void {
  useEffect(() => {
    const unmounted = new AbortController();
    followToken(muster, unmounted.signal).catch(console.warn);
    return () => unmounted.abort();
  }, [muster]);
}
