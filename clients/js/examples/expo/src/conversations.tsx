import { useMuster } from "muster-client/react";
import { conversationsStore } from "muster-client/stores";
import { useMemo } from "react";
import { FlatList, Pressable, Text } from "react-native";
import { styles, UserInput } from "./controls";
import { Person } from "./person";
import { useStore } from "./store";

/** The user's direct rooms. */
export function Conversations({ onOpen }: { onOpen(user: string): void }) {
  const muster = useMuster();
  const { items } = useStore(useMemo(() => conversationsStore(muster), [muster]));
  return (
    <>
      <UserInput label="Write to" onSubmit={onOpen} />
      <FlatList
        data={items.filter(({ user, hidden }) => user && !hidden)}
        keyExtractor={({ room }) => room}
        renderItem={({ item: { user = "", last, unread_visible } }) => (
          <Pressable role="button" style={styles.item} onPress={() => onOpen(user)}>
            <Person user={user} />
            <Text numberOfLines={1}>{last?.preview}</Text>
            {unread_visible > 0 && <Text style={styles.faint}>{unread_visible} unread</Text>}
          </Pressable>
        )}
      />
    </>
  );
}
