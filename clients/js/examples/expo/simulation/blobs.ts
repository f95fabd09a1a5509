// React Native's own Blob, File and FileReader, which lack much of the browser's, over a simulated native side.
import { NativeModules } from "react-native";

type BlobData = { blobId: string; offset: number; size: number };
type Part = { data: string | BlobData };

const stored = new Map<string, Buffer>();
/** The phone's files, by URI. */
export const disk = new Map<string, string>();

function bytesOf({ data }: Part): Buffer<ArrayBuffer> {
  if (typeof data === "string") return Buffer.from(data);
  return Buffer.from(stored.get(data.blobId) ?? []).subarray(data.offset, data.offset + data.size);
}

NativeModules.BlobModule.createFromParts = (parts: Part[], id: string) =>
  stored.set(id, Buffer.concat(parts.map(bytesOf)));
NativeModules.FileReaderModule = {
  readAsDataURL: async (data: BlobData) => `data:;base64,${bytesOf({ data }).toString("base64")}`,
};
for (const name of ["Blob", "File", "FileReader"]) {
  Object.assign(globalThis, { [name]: require(`react-native/Libraries/Blob/${name}`).default });
}

/** Reads the disk, and uploads to the real server. */
class SimulatedRequest {
  private url = "";
  private headers: Record<string, string> = {};
  private controller = new AbortController();
  upload = {};
  status = 0;
  response?: Blob;
  onload?: () => void;
  onloadend?: () => void;

  open(_method: string, url: string) {
    this.url = url;
  }
  setRequestHeader(name: string, value: string) {
    this.headers[name] = value;
  }
  abort() {
    this.controller.abort();
  }
  async send(blob?: Part) {
    if (blob) {
      const request = { method: "PUT", headers: this.headers, body: bytesOf(blob), signal: this.controller.signal };
      this.status = (await fetch(this.url, request)).status;
    } else {
      this.response = new Blob([disk.get(this.url) ?? ""]);
    }
    this.onload?.();
    this.onloadend?.();
  }
}
Object.assign(globalThis, { XMLHttpRequest: SimulatedRequest });
