import Observation

/// How far a ``Live`` value can be trusted.
public enum LoadStatus: Equatable, Sendable {
  /// Nothing has been loaded yet, with or without a connection.
  case loading
  /// The value is what Muster has, which may be nothing.
  case ready
  /// The value is from earlier, because the client is offline or catching up.
  case stale
  /// The value can't be loaded, or was discarded when the session ended.
  case failed(MusterError)
}

/// A value that the client keeps current for as long as you hold this object.
///
/// SwiftUI updates a view that reads ``value`` or ``status``. Elsewhere, iterate over ``values``.
@MainActor
public final class Live<Value: Equatable & Sendable>: Observable {
  private struct State: Equatable {
    var value: Value
    var status: LoadStatus
  }

  private let engine: Engine
  private let read: () -> (Value, Freshness)
  private let hasEnded: () -> Bool
  private let showsEnd: Bool
  private let release: @MainActor () -> Void
  private let registrar = ObservationRegistrar()
  private let changes = Broadcast<Value>()
  private var published: State
  private var wasReadEarly = false  // a reader has seen a state that was not published
  private var lease: Lease?

  /// Once the source `hasEnded`, the value from before stays, unless it `showsEnd` or has an error.
  init(
    _ engine: Engine, hasEnded: @escaping () -> Bool = { false }, showsEnd: Bool = false,
    release: @escaping @MainActor () -> Void = {}, read: @escaping () -> (Value, Freshness)
  ) {
    self.engine = engine
    self.read = read
    self.hasEnded = hasEnded
    self.showsEnd = showsEnd
    self.release = release
    let (value, freshness) = read()
    published = State(value: value, status: engine.views.status(of: freshness))
    engine.views.add { [weak self] in self?.publish() != nil }
  }

  deinit { Task { @MainActor [engine, release] in engine.scheduler.soon(release) } }

  /// The current value.
  public var value: Value { state.value }

  /// Whether the value has loaded, and is current.
  public var status: LoadStatus { state.status }

  /// Yields the current value, and again whenever it or its status changes. A slow consumer gets only the newest.
  ///
  /// The sequence ends when you leave the value's room or lobby, or release the client.
  public var values: AsyncStream<Value> {
    engine.views.changed()
    return changes.stream(buffering: .bufferingNewest(1), first: value, owner: self)
  }

  /// Returns the first value that meets a condition.
  ///
  /// - Throws: `CancellationError` if the task is cancelled or ``values`` ends first.
  @discardableResult
  public func first(where condition: (Value) -> Bool) async throws -> Value {
    for await value in values where condition(value) { return value }
    throw CancellationError()
  }

  func holding(_ lease: Lease) -> Self {
    self.lease = lease
    return self
  }

  // Observers hear of a change at the end of its event, but a reader sees it at once.
  private var state: State {
    registrar.access(self, keyPath: \.published)
    guard engine.views.isOutdated else { return published }
    let current = compute()
    if current != published { wasReadEarly = true }
    return current
  }

  private func compute() -> State {
    let (value, freshness) = read()
    if hasEnded() && !showsEnd && freshness.error == nil { return published }
    return State(value: value, status: engine.views.status(of: freshness))
  }

  private func publish() {
    let next = compute()
    // Even if the state is back to the published one, an early reader must hear that theirs is gone.
    if exchange(&wasReadEarly, with: false) || next != published {
      registrar.withMutation(of: self, keyPath: \.published) { published = next }
      changes.send(next.value)
    }
    if engine.isDisposed || hasEnded() { changes.finish() }
  }
}
