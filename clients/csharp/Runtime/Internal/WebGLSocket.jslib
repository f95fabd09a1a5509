// The browser's half of WebGLSocket.cs, as an Emscripten library. Unity 2021 requires ES5 here.
// The game polls each socket, so nothing calls back into C#.
var MusterSocketLibrary = {
  $musterSockets: {
    next: 1,
    // By handle. A state is a value of the enum SocketState: 0 is Opening, 1 is Open and 2 is Closed.
    all: {},
    // Copies a string to the heap. The caller frees it.
    copy: function (text) {
      var size = lengthBytesUTF8(text) + 1;
      var pointer = _malloc(size);
      stringToUTF8(text, pointer, size);
      return pointer;
    },
  },

  MusterSocketOpen: function (url, protocol) {
    var handle = musterSockets.next++;
    var entry = { socket: null, state: 0, frames: [], code: 1006, reason: "" };
    musterSockets.all[handle] = entry;
    try {
      entry.socket = new WebSocket(UTF8ToString(url), UTF8ToString(protocol));
    } catch (error) {
      // For example, a page that was loaded over HTTPS may not use ws://.
      entry.state = 2;
      entry.reason = String(error.message);
      return handle;
    }
    entry.socket.onopen = function () {
      entry.state = 1;
    };
    entry.socket.onmessage = function (event) {
      if (typeof event.data === "string") entry.frames.push(event.data);
    };
    entry.socket.onclose = function (event) {
      entry.state = 2;
      entry.code = event.code;
      entry.reason = event.reason;
    };
    return handle;
  },

  MusterSocketState: function (handle) {
    var entry = musterSockets.all[handle];
    return entry ? entry.state : 2;
  },

  MusterSocketCloseCode: function (handle) {
    var entry = musterSockets.all[handle];
    return entry ? entry.code : 1006;
  },

  MusterSocketCloseReason: function (handle) {
    var entry = musterSockets.all[handle];
    return musterSockets.copy(entry ? entry.reason : "");
  },

  MusterSocketReceive: function (handle) {
    var entry = musterSockets.all[handle];
    return entry && entry.frames.length > 0 ? musterSockets.copy(entry.frames.shift()) : 0;
  },

  MusterSocketSend: function (handle, frame) {
    var entry = musterSockets.all[handle];
    if (entry && entry.state === 1) entry.socket.send(UTF8ToString(frame));
  },

  MusterSocketClose: function (handle) {
    var entry = musterSockets.all[handle];
    delete musterSockets.all[handle];
    // Code 1000 would end the session, and browsers don't allow 1001.
    if (entry && entry.socket) entry.socket.close(3000);
  },
};

autoAddDeps(MusterSocketLibrary, "$musterSockets");
mergeInto(LibraryManager.library, MusterSocketLibrary);
