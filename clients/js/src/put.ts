import { reasonOf } from "./retry.js";
import type * as wire from "./wire.js";

const STALL_MS = 60_000; // an attempt fails after this long without progress

/** @internal One attempt to store a file's bytes. */
export interface Put {
  url: string;
  headers: wire.UploadHeader[];
  data: Blob;
  signal: AbortSignal;
  progress(sent: number): void;
}

/** @internal Sends an HTTP PUT, and resolves to its status, or to 0 if there was no response. */
export function put(request: Put): Promise<number> {
  if (request.signal.aborted) return Promise.reject(reasonOf(request.signal));
  return typeof XMLHttpRequest === "function" ? putWithXhr(request) : putWithFetch(request);
}

/** In browsers, only XMLHttpRequest reports the progress of an upload. */
function putWithXhr({ url, headers, data, signal, progress }: Put): Promise<number> {
  return new Promise((resolve, reject) => {
    const xhr = new XMLHttpRequest();
    const abort = () => xhr.abort();
    xhr.open("PUT", url);
    for (const { name, value } of headers) xhr.setRequestHeader(name, value);
    let stall = setTimeout(abort, STALL_MS);
    xhr.upload.onprogress = ({ loaded }) => {
      clearTimeout(stall);
      stall = setTimeout(abort, STALL_MS);
      progress(loaded);
    };
    xhr.onloadend = () => {
      clearTimeout(stall);
      signal.removeEventListener("abort", abort);
      if (signal.aborted) reject(reasonOf(signal));
      else resolve(xhr.status);
    };
    signal.addEventListener("abort", abort);
    xhr.send(data);
  });
}

async function putWithFetch({ url, headers, data, signal }: Put): Promise<number> {
  try {
    const pairs = headers.map(({ name, value }): [string, string] => [name, value]);
    const response = await fetch(url, { method: "PUT", headers: pairs, body: data, signal, credentials: "omit" });
    await response.body?.cancel();
    return response.status;
  } catch {
    if (signal.aborted) throw reasonOf(signal);
    return 0;
  }
}
