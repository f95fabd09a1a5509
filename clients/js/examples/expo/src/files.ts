import { getDocumentAsync } from "expo-document-picker";

/** Reads a local file into React Native's Blob. Unlike Expo's fetch, this does not copy it through JavaScript. */
function readBlob(uri: string): Promise<Blob> {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.open("GET", uri);
    request.responseType = "blob";
    request.onload = () => resolve(request.response);
    request.onerror = () => reject(new Error("cannot read the file"));
    request.send();
  });
}

/** Lets the user choose files. The result is empty if they cancel. */
export async function pickFiles(): Promise<File[]> {
  const { assets } = await getDocumentAsync({ multiple: true });
  const files: File[] = [];
  for (const { uri, name, mimeType } of assets ?? []) {
    files.push(new File([await readBlob(uri)], name, { type: mimeType }));
  }
  return files;
}
