import { usePresence, useProfile } from "muster-client/react";
import { Text } from "react-native";
import { styles } from "./controls";

/** A user's name and presence. */
export function Person({ user }: { user: string }) {
  const name = useProfile(user)?.name ?? user;
  const { state } = usePresence(user);
  return <Text style={styles.name}>{state === "unknown" ? name : `${name} is ${state}`}</Text>;
}
