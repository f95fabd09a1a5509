import { useMuster } from "muster-client/react";
import { type ComposerStore, composerStore, type Upload } from "muster-client/stores";
import { Button, Text, TextInput, View } from "react-native";
import { showError, styles } from "./controls";
import { pickFiles } from "./files";
import { useStore } from "./store";

export function Composer({ user }: { user: string }) {
  const muster = useMuster();
  const composer = composerStore(muster, { user });
  const { text, uploads } = useStore(composer);
  const attach = async () => composer.attach(await pickFiles());
  const changeText = (next: string) => {
    muster.activity(); // touches on the keyboard don't reach the root view
    composer.setText(next);
  };
  return (
    <>
      {uploads.map((upload) => (
        <UploadRow key={upload.id} composer={composer} upload={upload} />
      ))}
      <View style={styles.bar}>
        <Button title="Attach" onPress={() => attach().catch(showError)} />
        <TextInput style={[styles.input, styles.fill]} placeholder="Message" value={text} onChangeText={changeText} />
        <Button title="Send" onPress={() => composer.send().catch(showError)} />
      </View>
    </>
  );
}

function UploadRow({ composer, upload }: { composer: ComposerStore; upload: Upload }) {
  const { id, file, progress, error } = upload;
  // React Native has no canvas with which the store could remove a photo's metadata, so the user decides.
  const needsConsent = error?.name === "UNREADABLE_PICTURE";
  const problem = needsConsent ? "may reveal where it was taken" : error?.message;
  return (
    <View style={styles.bar}>
      <Text style={styles.fill}>
        {file.name}: {problem ?? `${Math.round(progress * 100)}%`}
      </Text>
      {needsConsent && <Button title="Attach anyway" onPress={() => composer.setOriginal(id, true)} />}
      <Button title="Remove" onPress={() => composer.removeUpload(id)} />
    </View>
  );
}
