import type { Message } from "muster-client";
import { useFileUrls, useMuster, useReadWhileVisible } from "muster-client/react";
import { readBody, resend, timelineStore, typingStore } from "muster-client/stores";
import { useMemo } from "react";
import { Button, FlatList, Linking, Text, View } from "react-native";
import { Composer } from "./composer";
import { showError, styles } from "./controls";
import { Person } from "./person";
import { useStore } from "./store";

/** The direct room with a user. */
export function Chat({ user }: { user: string }) {
  const muster = useMuster();
  const { room, messages, more, newer, error } = useStore(
    useMemo(() => timelineStore(muster, { user }), [muster, user]),
  );
  const typists = useStore(useMemo(() => typingStore(muster, room), [muster, room]));
  useReadWhileVisible({ user });
  return (
    <>
      <View style={styles.bar}>
        <Person user={user} />
        {typists.length > 0 && <Text style={styles.faint}>typing…</Text>}
      </View>
      {error && <Text role="alert">{error.message}</Text>}
      <FlatList
        inverted
        data={messages.filter(({ body, files }) => body || files?.length).reverse()}
        renderItem={({ item }) => <Row message={item} />}
        onEndReached={() => room && more && muster.older(room).catch(console.warn)}
        onStartReached={() => room && newer && muster.newer(room).catch(console.warn)}
      />
      <Composer user={user} />
    </>
  );
}

function Row({ message }: { message: Message }) {
  const muster = useMuster();
  const { files } = useFileUrls(message);
  return (
    <View style={styles.item}>
      <Text style={styles.name}>{message.from}</Text>
      <Text>{readBody(message).text}</Text>
      {files.map(({ file, url }) => (
        <Button key={file.id} title={file.name} onPress={() => Linking.openURL(url).catch(showError)} />
      ))}
      {message.state !== "sent" && <Text style={styles.faint}>{message.state}</Text>}
      {message.state === "failed" && <Button title="Retry" onPress={() => resend(muster, message).catch(showError)} />}
    </View>
  );
}
