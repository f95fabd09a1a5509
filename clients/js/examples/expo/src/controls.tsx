import { Alert, StyleSheet, TextInput } from "react-native";

export const styles = StyleSheet.create({
  fill: { flex: 1 },
  bar: { flexDirection: "row", alignItems: "center", gap: 8, padding: 8 },
  item: { padding: 12, gap: 2 },
  input: { margin: 8, padding: 8, borderWidth: 1, borderRadius: 8, borderColor: "#999" },
  name: { fontWeight: "600" },
  faint: { color: "#666" },
});

export function showError(error: Error): void {
  Alert.alert("That did not work", error.message);
}

/** Asks for a user ID. */
export function UserInput({ label, onSubmit }: { label: string; onSubmit(user: string): void }) {
  return (
    <TextInput
      style={styles.input}
      placeholder={label}
      autoCapitalize="none"
      autoCorrect={false}
      onSubmitEditing={({ nativeEvent }) => onSubmit(nativeEvent.text.trim())}
    />
  );
}
