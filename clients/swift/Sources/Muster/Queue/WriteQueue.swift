import Foundation

/// Applies every write once and in order.
///
/// A write is sent only when all earlier writes that it depends on have a final result, and it is retried under one ID
/// until it has its own. The storage has that ID before the server does, so a restart repeats the write harmlessly.
///
/// Nothing is sent until the stored queue has been read, because it would overtake that. The writes stay here while
/// the client is closed, until it belongs to someone else.
@MainActor
final class WriteQueue {
  private static let capacity = 2000
  private static let readInterval = 1000
  private static let maxIDAge = 300_000  // lobbies accept an ID for only 10 minutes

  /// How long a failing storage can hold up the writes of a connected client.
  var storagePatience = 30_000
  /// Increases whenever the unconfirmed writes may have changed.
  private(set) var version = 0

  private unowned let engine: Engine
  private lazy var pass = Batched(engine.scheduler) { [unowned self] in sendReady() }
  private var writes: [Write] = [] { didSet { touch() } }
  private var isOpen = false  // whether the stored queue has been requested since the client was last closed
  private var storageWait: Alarm?  // once it has fired, writes no longer wait for the storage
  private var nextReadAt = 0

  init(_ engine: Engine) { self.engine = engine }

  /// The writes without a result, oldest first.
  var all: [Write] { writes }
  /// Those that have not been cancelled.
  var pending: [Write] { writes.filter { !$0.isCancelled } }

  private var scheduler: Scheduler { engine.scheduler }
  private var journal: Journal { engine.journal }

  /// Sends the writes whose turn has come, and saves what has changed, after the current event.
  func schedule() { pass.request() }

  /// Makes the views compute again what depends on the writes.
  func touch() { version += 1 }

  // MARK: Adding and cancelling

  /// Enqueues a write before it suspends, and returns its reply. Cancelling the task cancels the write.
  func perform(_ write: Write) async throws -> JSON {
    let result = Promise<JSON>()
    result.onCancel = { [weak self, key = write.key] in self?.cancel(key: key) }
    defer { engine.views.changed() }
    add(write) { outcome in
      switch outcome {
      case .success(let reply): result.succeed(reply)
      case .failure(let error) where error.name == .cancelled: result.fail(CancellationError())
      case .failure(let error): result.fail(error)
      }
    }
    return try await result.value()
  }

  /// Enqueues a write that nobody awaits. Its failure is reported as an error of the client.
  func enqueue(_ write: Write) {
    add(write) { [self, signOuts = engine.identity.signOuts] result in
      guard case .failure(let error) = result, error.name != .cancelled, !error.isKept else { return }
      // Nothing of a user remains after their sign-out.
      if signOuts == engine.identity.signOuts { engine.report(error) }
    }
  }

  /// Enqueues a write of the client's own.
  func add(_ command: some Command, completion: @escaping (Result<JSON, MusterError>) -> Void) {
    guard let write = Write(command, calledAt: engine.clock.now) else { return }
    write.isInternal = true
    add(write, completion: completion)
  }

  /// Enqueues a read position, or raises the one that is still waiting.
  func addRead(_ offset: Int, in room: String, completion: @escaping (Result<JSON, MusterError>) -> Void) {
    let waiting = writes.last { $0.isMergeable && $0.room == room && $0.attempt == nil }
    if let waiting, waiting.epoch == engine.epoch(ofRoom: room) {
      guard waiting.body.read("offset") < offset else { return }
      waiting.body["offset"] = .int(offset)
      waiting.completion = completion
      changed(waiting)
    } else if let write = Write(ReadRequest(room: room, offset: offset), calledAt: engine.clock.now) {
      write.isMergeable = true
      add(write, completion: completion)
    }
  }

  /// Enqueues a new write, or one that has failed. Without a `completion`, a failure is reported as an error.
  func add(_ write: Write, completion: ((Result<JSON, MusterError>) -> Void)?) {
    write.completion = completion
    write.position = journal.nextPosition()
    write.assignID(at: engine.clock.now)
    noteEpochs(of: write)
    if let reason = engine.term.endReason ?? MusterError(checking: write.body, of: write.method) {
      return refuse(write, error: write.blame(reason))
    }
    guard writes.count < Self.capacity else {
      return refuse(write, error: write.blame(MusterError("QUEUE_FULL", "too many writes wait", isRetryable: true)))
    }
    writes.append(write)
    changed(write)
    for timeline in engine.rooms.timelines where timeline.shows(write) { timeline.window?.messageSent() }
    engine.lifecycle.callStarted()
  }

  private func noteEpochs(of write: Write) {
    if var source = write.message?.forward, source.epoch.isEmpty, !write.mayHaveBeenSent {
      source.epoch = engine.epoch(ofRoom: source.room, user: source.user)
      write.body["forward"] = source.json
    }
    if write.epoch.isEmpty && write.rules.offsets.contains(where: { write.body.has($0) }) {
      write.epoch = engine.epoch(ofRoom: write.room, user: write.user)
    }
  }

  private func refuse(_ write: Write, error: MusterError) {
    // What is written after a sign-out has no owner, and must not reach the next user.
    let isOrphan = engine.user.isEmpty && engine.identity.signOuts > 0 && engine.term.endReason != nil
    if write.hasContent && !isOrphan { engine.unsent.fail(write, error: error) }
    schedule()
    (exchange(&write.completion, with: nil) ?? report)(.failure(error))
  }

  private func report(_ result: Result<JSON, MusterError>) {
    if case .failure(let error) = result { engine.report(error) }
  }

  /// Fails the caller at once. A write that may have arrived stays in its place until it is withdrawn or undone.
  func cancel(key: Int) {
    guard let write = pending.first(where: { $0.key == key }) else { return }
    write.isCancelled = true
    write.completion?(.failure(MusterError(.cancelled, "the write was cancelled")))
    exchange(&write.uploading, with: nil)?.cancel()
    if let call = write.attempt, engine.link?.withdraw(call) == true { write.attempt = nil }
    write.mayHaveBeenSent ? changed(write) : remove(write)
  }

  /// Saves and shows a change to a write.
  func changed(_ write: Write) {
    journal.save(write)
    touch()
    schedule()
  }

  private func remove(_ write: Write) {
    writes.removeAll { $0 === write }
    journal.remove(write)
    schedule()
  }

  // MARK: Sending

  private func sendReady() {
    if engine.link == nil || !engine.store.isFailing { exchange(&storageWait, with: nil)?.cancel() }
    if let link = engine.link, !writes.isEmpty, engine.clock.isReliable, !journal.isLoading || hasWaitedForStorage() {
      var held: Set<Write.Subject> = []
      let mayRead = scheduler.now >= nextReadAt
      let replacements = findReplacements()
      for write in writes {
        if write.attempt == nil && isPointless(write) {
          remove(write)
          continue
        }
        guard replacements[write.key] == nil else { continue }
        let isDue = write.attempt == nil && !write.isBackingOff && (mayRead || !write.isMergeable)
        if isDue && write.needs.isDisjoint(with: held) { advance(write, on: link) }
        held.formUnion(write.holds)
      }
    }
    journal.flush()
  }

  /// Takes the next step of a write whose turn it is.
  private func advance(_ write: Write, on link: Link) {
    guard write.isCancelled || write.uploads.allSatisfy(\.isDone) else {
      return engine.uploads.start(write) { [self] in giveUp(write, error: write.blame($0)) }
    }
    prepare(write)
    guard write.isMarked && agreesWithStorage(write) else { return }
    send(write, on: link, priority: write.isMergeable ? .bulk : .normal)  // a burst of reads must delay no message
  }

  /// Returns whether a restart would find the write's ID, or no write at all. Otherwise it would apply the write again.
  private func agreesWithStorage(_ write: Write) -> Bool {
    guard let saved = write.savedID, saved != write.id else { return true }
    guard !write.hasRenewedID else { return hasWaitedForStorage() }
    (write.id, write.isInDoubt) = (saved, true)
    changed(write)
    return true
  }

  /// A storage that is broken for good must not stop the app.
  private func hasWaitedForStorage() -> Bool {
    if storageWait == nil && engine.store.isFailing { storageWait = scheduler.after(storagePatience, schedule) }
    return storageWait?.isActive == false
  }

  /// The server would apply a cancelled write that it does not deduplicate, instead of withdrawing it.
  private func isPointless(_ write: Write) -> Bool {
    write.isCancelled ? !write.spec.isDeduplicated || !write.mayHaveBeenSent : write.isObsolete(at: engine.clock.now)
  }

  /// Maps the key of each unsent write that a later one replaces to that write. It succeeds with it, and is sent only
  /// if that fails. A write of another method between the two keeps them apart, because it may depend on the first.
  private func findReplacements() -> [Int: Write] {
    var replacements: [Int: Write] = [:]
    var newest: [JSON?: Write] = [:]  // by the ID of a claim
    var following = ""
    for write in writes.reversed() {
      if exchange(&following, with: write.method) != write.method { newest = [:] }
      guard write.spec.replaces != nil else { continue }
      let isNeeded = write.preparedAt != 0 || !write.hasOwnID  // it may have been sent, or its caller may repeat it
      if let later = newest[write.body["id"]], !isNeeded, isDependable(later), later.replaces(write) {
        replacements[write.key] = later
      } else {
        newest[write.body["id"]] = write
      }
    }
    return replacements
  }

  /// If the storage had only the skipped write, a restart would send that after its replacement.
  private func isDependable(_ replacement: Write) -> Bool {
    !replacement.isCancelled && (replacement.savedID != nil || !engine.store.isFailing)
  }

  /// Notes that a write is about to be sent. An ID contains the server's time, and a write can wait for days, so it
  /// gets a new one if it needs that. An ID that may have reached the server never changes.
  private func prepare(_ write: Write) {
    let now = engine.clock.now
    if write.hasOwnID && !write.mayHaveBeenSent && abs(now - UUID.time(of: write.id)) >= Self.maxIDAge {
      write.renewID(at: now)
    }
    guard write.preparedAt == 0 else { return }
    write.preparedAt = now
    changed(write)
  }

  private func send(_ write: Write, on link: Link, priority: Call.Priority) {
    if write.isMergeable && scheduler.now >= nextReadAt {
      nextReadAt = scheduler.now + Self.readInterval
      scheduler.after(Self.readInterval, sendReadsNow)
    }
    let withdraws = write.isCancelled
    let age = engine.clock.now - write.calledAt
    var options: JSON = [:]
    options.write("cancel", withdraws)
    options.write("epoch", write.epoch)
    options.write("age_ms", age >= 1000 ? age : 0)
    write.attempt = link.send(write.method, write.body, options: options, priority: priority) { [self] reply in
      let replacements = findReplacements()
      for other in writes where other === write || replacements[other.key] === write { succeeded(other, reply: reply) }
    } onError: { [self] in
      failed(write, error: $0, wasWithdrawal: withdraws)
    }
  }

  private func succeeded(_ write: Write, reply: JSON) {
    guard let index = writes.firstIndex(where: { $0 === write }) else { return }
    if let next = successor(of: write, reply: reply) {
      // It replaces the write in the storage in one step.
      (next.name, next.position) = (write.name, write.position)
      next.assignID(at: engine.clock.now)
      writes[index] = next
      changed(next)
      if let owner = journal.owner { engine.uploads.remove(write, of: owner) }
    } else {
      remove(write)
    }
    engine.applied(write, reply: reply)
    if !write.isCancelled { write.completion?(.success(reply)) }
  }

  /// Returns the undo of a cancelled write, or the edit that the user has made while it was on its way.
  private func successor(of write: Write, reply: JSON) -> Write? {
    guard write.isCancelled else {
      return write.amendment.flatMap { write.edit(to: $0, reply: SendReply(json: reply), in: engine) }
    }
    let directRoom = engine.conversations.direct(with: write.user)?.room ?? ""
    return write.undo(reply: reply, at: engine.clock.now, directRoom: directRoom)
  }

  private func failed(_ write: Write, error: MusterError, wasWithdrawal: Bool) {
    guard write.attempt != nil, writes.contains(where: { $0 === write }) else { return }
    // An earlier attempt has already removed the target.
    if error.code == Code.unknownTarget && write.mayHaveArrived && write.body.has(write.rules.removesIf) {
      if !wasWithdrawal { return succeeded(write, reply: [:]) }
    }
    if startOver(write, after: error) { return }
    if exchange(&write.attempt, with: nil)?.isSent == true { write.mayHaveArrived = true }
    if error.name == .unreadable { write.unreadableCloses += 1 }  // the first closes can be due to another command
    if !error.isRetryable || error.code == Code.outboxFull || write.unreadableCloses == 3 {
      giveUp(write, error: write.blame(error))
    } else if write.isCancelled && !write.mayHaveBeenSent {
      remove(write)
    } else if error.name != .disconnected {
      write.isBackingOff = true
      scheduler.after(scheduler.backoff(write.failures, retryAfter: error.reply.retryAfterMs)) { [self] in
        write.isBackingOff = false
        schedule()
      }
      write.failures += 1
    }
    schedule()
  }

  /// Repeats a write in its place if it was rejected only because it has waited too long, and returns whether it does.
  private func startOver(_ write: Write, after error: MusterError) -> Bool {
    guard !write.isCancelled else { return false }
    if error.code == Code.unknownTarget && !write.uploads.isEmpty && !write.hasUploadedAgain {
      write.hasUploadedAgain = true
      write.resetUploads()
    } else if error.name != .idExpired || !write.hasOwnID || write.hasRenewedID || !wasNeverAccepted(write) {
      return false
    }
    write.attempt = nil
    write.renewID(at: engine.clock.now)
    write.hasRenewedID = true
    changed(write)
    return true
  }

  /// Returns whether the ID that the server now finds expired was so at each earlier attempt, too.
  private func wasNeverAccepted(_ write: Write) -> Bool {
    let age = write.preparedAt - UUID.time(of: write.id)
    return !write.mayHaveArrived || age > write.longestIDAge || age < -2 * Self.maxIDAge
  }

  private func giveUp(_ write: Write, error: MusterError) {
    writes.removeAll { $0 === write }
    let completion = exchange(&write.completion, with: nil) ?? report
    engine.unsent.fail(write, error: error)
    schedule()
    guard !write.isCancelled else { return }
    // The server remembers its own rejections. If the client gives up, a restart must not send the write.
    guard error.code == 0 || error.isRetryable else { return completion(.failure(error)) }
    journal.flush()
    engine.store.whenIdle { completion(.failure(error)) }
  }

  /// Ends the pause between two rounds of read positions.
  func sendReadsNow() {
    nextReadAt = 0
    schedule()
  }

  /// Sends the waiting read positions and changes to the user, because the socket is about to close.
  func flush(on link: Link) {
    let replacements = findReplacements()
    for write in writes where !write.isCancelled && write.precedesClose && replacements[write.key] == nil {
      if let call = write.attempt, !link.withdraw(call) { continue }
      // There is no time to store another ID.
      if write.preparedAt == 0 { write.preparedAt = engine.clock.now }
      changed(write)
      send(write, on: link, priority: .urgent)
    }
  }

  // MARK: Opening and closing

  /// Loads an identity's stored writes, ahead of those that were added before they were known.
  func restore(_ who: Who) {
    guard !exchange(&isOpen, with: true) || journal.owner != who else { return }
    journal.open(who) { [self] in
      writes + engine.unsent.failed
    } then: { [self] all in
      writes = all.filter { $0.failure == nil }
      engine.unsent.restore(all.filter { $0.failure != nil })
      schedule()
      if !writes.isEmpty && engine.session.isRunning { engine.lifecycle.queryStarted() }
    }
    schedule()
  }

  /// Fails all callers. A write that fails is stored as such first, so that it is never sent.
  func end(_ ending: Ending, reason: MusterError) {
    isOpen = false
    for write in exchange(&writes, with: []) {
      let completion = exchange(&write.completion, with: nil)
      let hasCaller = completion != nil && !write.isCancelled && !write.isMergeable
      let isKept = journal.isStoring && (ending == .close || (ending == .refusal && !hasCaller))
      let error = write.ended(by: reason, isKept: isKept)
      write.stop()
      if isKept {
        write.isRestored = true
        writes.append(write)
      } else if ending != .signOut {
        engine.unsent.fail(write, error: error)
      }
      guard let completion, !write.isCancelled else { continue }
      // A read position's caller is the conversation list, which must hear of it before its user is forgotten.
      if exchange(&write.isMergeable, with: false) {
        completion(.failure(error))
      } else {
        scheduler.soon { [self] in engine.store.whenIdle { completion(.failure(error)) } }
      }
    }
    journal.flush()
  }

  /// Lets go of the previous identity's writes, which stay stored. Calls that wait for a user to be named remain.
  func forget() {
    let hasOwner = journal.owner != nil
    journal.close()
    writes.removeAll { hasOwner || $0.completion == nil }
    engine.unsent.clear()
    engine.overlay.clear()
  }
}
