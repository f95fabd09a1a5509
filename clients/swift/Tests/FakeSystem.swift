import Foundation

@testable import Muster

/// The directory of the example chat of release 0.6. It was killed while its server did not respond, with one message
/// in flight and one waiting. Never edit it.
let fixture = URL(fileURLWithPath: "../testdata/storage-0.6", relativeTo: URL(fileURLWithPath: #filePath))
  .standardizedFileURL

extension ClientStorage {
  /// Returns kim's stored writes, in order.
  func queue() throws -> [JSON] {
    let values = try load(folder: "queue-7-default-kim")
    let texts = values.values.flatMap { $0.split(separator: UInt8(ascii: "\n")) }
    return try texts.map(JSON.init(parsing:)).sorted { $0["called_at"]?.int ?? 0 < $1["called_at"]?.int ?? 0 }
  }
}

/// Returns when a condition holds. The test's time limit ends the wait.
@MainActor
func wait(until condition: () throws -> Bool) async throws {
  while try !condition() {
    try Task.checkCancellation()
    await withCheckedContinuation { done in DispatchQueue.main.async { done.resume() } }
  }
}

/// A network with a server that accepts kim, and answers each command with what `reply` returns.
@MainActor
final class FakeNetwork: Transport {
  /// A `PUT` that the test advances.
  struct Put {
    let progress: @Sendable (Int) -> Void
    let status: AsyncStream<Int>.Continuation
  }

  private struct Socket: WebSocket {
    let network: FakeNetwork
    let incoming = AsyncStream.makeStream(of: WebSocketEvent.self)

    var events: AsyncStream<WebSocketEvent> { incoming.stream }

    func send(_ text: String) {
      MainActor.assumeIsolated {
        if let reply = network.receive(text) { incoming.continuation.yield(.text(reply.description)) }
      }
    }

    func close() { incoming.continuation.finish() }
  }

  nonisolated let maxFrameBytes: Int? = nil
  /// Returns nil to leave a command unanswered.
  var reply: (_ method: String, _ parameters: JSON) -> JSON? = { _, _ in [:] }
  /// The limits that the server announces.
  var limits: JSON?
  private(set) var commands: [(method: String, parameters: JSON)] = []
  private(set) var puts: [Put] = []

  func sent(_ method: String) -> [JSON] { commands.filter { $0.method == method }.map(\.parameters) }

  func makeClient(storage: (any ClientStorage)? = nil, host: FakeHost? = nil) -> MusterClient {
    var configuration = MusterClient.Configuration(storage: storage)
    (configuration.transport, configuration.host, configuration.keepsConversations) = (self, host, false)
    configuration.maxBackoff = .milliseconds(20)
    return MusterClient(url: URL(string: "ws://127.0.0.1/v1/ws")!, configuration: configuration) { "token" }
  }

  nonisolated func open(_ url: URL) -> any WebSocket {
    let socket = Socket(network: self)
    socket.incoming.continuation.yield(.opened)
    return socket
  }

  func put(
    _ body: UploadBody, to url: URL, headers: [String: String], progress: @escaping @Sendable (Int) -> Void
  ) async throws -> Int {
    let (statuses, status) = AsyncStream.makeStream(of: Int.self)
    puts.append(Put(progress: progress, status: status))
    for await status in statuses { return status }
    throw CancellationError()
  }

  private func receive(_ text: String) -> JSON? {
    guard let frame = try? JSON(parsing: Data(text.utf8)),
      let (method, parameters) = frame.object?.first(where: { $0.value.object != nil })
    else { return nil }
    commands.append((method, parameters))
    guard let id = frame["id"], var result = reply(method, parameters) else { return nil }
    let now = Date().milliseconds
    switch method {
    case "connect":
      result = ["app": "default", "user": "kim", "revision": 5, "server_at": .int(now)]
      if let limits { result["limits"] = limits }
    case "ping": result = ["server_at": .int(now)]
    case "upload":
      result = ["file": ["id": "f1", "name": "a", "size": 100], "url": "/f1", "expires_at": .int(2 * now)]
    default: break
    }
    return .object(["id": id, method: result])
  }
}

/// Stands in for iOS.
@MainActor
final class FakeHost: AppHost {
  var isInForeground = false
  var enterForeground: (@MainActor () -> Void)?
  private(set) var expire: (@MainActor () -> Void)?
  /// The number of background tasks that have begun and not ended.
  private(set) var tasks = 0

  func onForeground(_ action: @escaping @MainActor () -> Void) { enterForeground = action }

  func beginBackgroundTask(onExpiry: @escaping @MainActor () -> Void) -> @MainActor () -> Void {
    tasks += 1
    expire = onExpiry
    return { self.tasks -= 1 }
  }
}
