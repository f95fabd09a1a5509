// @ts-check
// Runs the JavaScript half of the WebGL socket with stand-ins for Emscripten and the browser's WebSocket.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { runInNewContext } from "node:vm";

/** @type {FakeSocket[]} */
const sockets = [];

class FakeSocket {
  /** @type {(string | number)[]} the URL, the protocol, each frame sent and the close code */
  calls;
  onopen = () => {};
  onmessage = (/** @type {{ data: string }} */ _) => {};
  onclose = (/** @type {{ code: number, reason: string }} */ _) => {};

  constructor(/** @type {string} */ url, /** @type {string} */ protocol) {
    if (url.startsWith("ws:")) throw new Error("insecure");
    this.calls = [url, protocol];
    sockets.push(this);
  }
  send(/** @type {string} */ frame) {
    this.calls.push(frame);
  }
  close(/** @type {number} */ code) {
    this.calls.push(code);
  }
}

const heap = Buffer.alloc(4096);
let free = 8;
const malloc = (/** @type {number} */ size) => (free += size) - size;
const read = (/** @type {number} */ pointer) => heap.toString("utf8", pointer, heap.indexOf(0, pointer));
function allocate(/** @type {string} */ text) {
  const pointer = malloc(Buffer.byteLength(text) + 1);
  heap.write(text, pointer);
  return pointer;
}

/** @type {Record<string, (...args: number[]) => number>} */
const library = {};
const globals = {
  WebSocket: FakeSocket,
  LibraryManager: { library },
  mergeInto: Object.assign,
  autoAddDeps: (/** @type {Record<string, object>} */ from, /** @type {string} */ name) =>
    Object.assign(globals, { [name.slice(1)]: from[name] }),
  _malloc: malloc,
  UTF8ToString: read,
  lengthBytesUTF8: Buffer.byteLength,
  stringToUTF8: (/** @type {string} */ text, /** @type {number} */ pointer, /** @type {number} */ size) =>
    heap.write(text, pointer, size - 1),
};
runInNewContext(readFileSync("Runtime/Internal/WebGLSocket.jslib", "utf8"), globals);

// C# imports exactly the functions that the library has, each with the same number of parameters.
const imports = readFileSync("Runtime/Internal/WebGLSocket.cs", "utf8").matchAll(/extern \w+ (\w+)\((.*)\)/g);
const exported = Object.entries(library).filter(([name]) => !name.startsWith("$"));
assert.deepEqual(
  [...imports].map(([, name, parameters]) => [name, parameters.split(",").length]),
  exported.map(([name, fn]) => [name, fn.length]),
);

const [OPENING, OPEN, CLOSED] = [0, 1, 2];
const handle = library.MusterSocketOpen(allocate("wss://muster.example/v1/ws"), allocate("muster.v1.json"));
const [socket] = sockets;
assert.equal(library.MusterSocketState(handle), OPENING);
socket.onopen();
assert.equal(library.MusterSocketState(handle), OPEN);
library.MusterSocketSend(handle, allocate("größer 😀"));

// Frames can still be read after the socket has closed.
socket.onmessage({ data: "é😀" });
socket.onmessage({ data: "{}" });
socket.onclose({ code: 4011, reason: "drain" });
assert.equal(library.MusterSocketState(handle), CLOSED);
assert.equal(read(library.MusterSocketReceive(handle)), "é😀");
assert.equal(read(library.MusterSocketReceive(handle)), "{}");
assert.equal(library.MusterSocketReceive(handle), 0);
assert.equal(library.MusterSocketCloseCode(handle), 4011);
assert.equal(read(library.MusterSocketCloseReason(handle)), "drain");
library.MusterSocketClose(handle);
library.MusterSocketSend(handle, allocate("too late"));
assert.deepEqual(socket.calls, ["wss://muster.example/v1/ws", "muster.v1.json", "größer 😀", 3000]);

const refused = library.MusterSocketOpen(allocate("ws://muster.example/v1/ws"), allocate("muster.v1.json"));
assert.equal(library.MusterSocketState(refused), CLOSED);
assert.equal(read(library.MusterSocketCloseReason(refused)), "insecure");
library.MusterSocketClose(refused);
