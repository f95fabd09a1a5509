import 'dart:async';

import '../cancellation.dart';
import '../errors.dart';
import '../message.dart';
import '../unsent.dart';
import '../wire.g.dart';
import 'encoding.dart';
import 'engine.dart';
import 'link.dart';
import 'queue_keeper.dart';
import 'queued_file.dart';
import 'replacing.dart';
import 'scheduler.dart';
import 'session.dart';
import 'term.dart';
import 'write.dart';

/// Applies every write once and in order.
///
/// A write is sent only when all earlier writes that it depends on have a final result, and it is retried under one ID
/// until it has its own. The store has that ID before the server does, so a restart repeats the write harmlessly. A
/// message or edit that fails moves to the engine's `unsent`.
final class WriteQueue {
  WriteQueue(this._engine);

  static const _maxWrites = 2000;
  static const _readIntervalMs = 1000;
  static const _minAgeMs = 1000; // a younger write is sent without its age

  final Engine _engine;
  final _writes = <Write>[];
  final _awaitingEmpty = <Completer<void>>[];
  late final _pass = Batched(sendReady);
  int _nextReadAt = 0;

  Session get _session => _engine.session;
  Scheduler get _scheduler => _engine.scheduler;
  QueueKeeper get _keeper => _engine.keeper;

  /// The writes that have no result yet, oldest first. While the client is closed, they are those that the store keeps.
  Iterable<Write> get all => _writes;

  /// Those of [all] that have not been cancelled.
  Iterable<Write> get pending => _writes.where((write) => !write.isCancelled);

  bool get isIdle => _writes.isEmpty && !_keeper.isLoading && _engine.files.isIdle;

  /// Whether a command belongs in the queue.
  static bool accepts(Request<Message> request) {
    final rules = request.spec.queue;
    return rules != null && (rules.queuedIf.isEmpty || request.toJson().containsKey(rules.queuedIf));
  }

  /// Sends the writes whose turn has come, and saves what has changed, in a microtask.
  void schedule() => _pass.request();

  Future<R> add<R extends Message>(
    Request<R> request, {
    Cancellation? cancellation,
    bool takesSeat = false,
    bool isBookkeeping = false,
    List<Attachment> files = const [],
    List<LocalFile> localFiles = const [],
  }) async {
    final result = Completer<R>();
    final write = _create(request, takesSeat: takesSeat, files: files)
      ..onReply = ((reply) => result.complete(reply as R))
      ..onError = result.completeError
      ..isBookkeeping |= isBookkeeping;
    write.localFiles = [for (final (index, file) in localFiles.indexed) QueuedFile('${write.key}-$index', file)];
    enqueue(write);
    final stopListening = cancellation?.onCancel(() => cancel(write));
    return result.future.whenComplete(() => stopListening?.call());
  }

  /// Enqueues a read position, or raises the one that is still waiting.
  void addRead(String room, int offset, void Function(MusterException? error) onDone) {
    final write = _create(Read(room: room, offset: offset))
      ..isMergeable = true
      ..onReply = ((_) => onDone(null))
      ..onError = onDone;
    final waiting = _writes.where((w) => w.isMergeable && w.room == room && w.attempt == null).lastOrNull;
    if (waiting == null || waiting.epoch != write.epoch) return enqueue(write);
    if (readInt(waiting.body['offset']) >= offset) return;
    waiting.body['offset'] = offset;
    waiting.onReply = write.onReply;
    waiting.onError = onDone;
    changed(waiting);
  }

  Write _create(Request<Message> request, {bool takesSeat = false, List<Attachment> files = const []}) {
    final method = request.spec.method;
    if (request case Send(forward: final source?) && final message when source.epoch.isEmpty) {
      request = message.copyWith(forward: source.copyWith(epoch: _engine.epochOf(source.room, source.user)));
    }
    final write = Write(method, freeze(request), calledAt: _session.serverTime, takesSeat: takesSeat, files: files);
    if (write.namesOffset) write.epoch = _engine.epochOf(write.room, write.user);
    return write;
  }

  /// Appends a new write, or a failed one that the user retries.
  void enqueue(Write write) {
    final isFull = _writes.length >= _maxWrites;
    final refusal = isFull
        ? clientError('QUEUE_FULL', 'too many writes are queued', retryable: true)
        : _engine.term.ended;
    if (refusal != null) {
      final onError = write.takeCaller() ?? _engine.report;
      final isKept = write.revision > 0 || _engine.user.isNotEmpty; // a new one needs an owner
      if (isKept && !_engine.isDisposed) _retire(write, refusal, isRejected: false);
      return onError(write.blame(refusal));
    }
    _writes.add(write);
    _keeper.saved?.moveToEnd(write);
    changed(write);
    _engine.rooms.sending(write);
    _engine.lifecycle.callStarted();
  }

  /// Fails the caller at once. A write that may have arrived stays in its place until it is withdrawn or undone.
  void cancel(Write write) {
    if (write.isCancelled || !_writes.contains(write)) return;
    write.isCancelled = true;
    write.takeCaller()?.call(write.blame(cancelledError()));
    _engine.uploads.stop(write);
    if (write.attempt case final call? when _session.link?.withdraw(call) ?? false) write.attempt = null;
    if (write.isRestored && write.undoRule != null && write.localFiles.every((file) => file.uploadedAs.isNotEmpty)) {
      write
        ..prepare(_session.serverTime, isStoreFailing: true)
        ..mayHaveArrived = true;
    }
    write.attempt == null && !write.mayHaveArrived ? _remove(write) : changed(write);
  }

  /// Stores and shows a write that is new or has changed.
  void changed(Write write) {
    _keeper.put(write);
    _engine.unsent.changed(write);
    schedule();
  }

  /// Deletes a write from the store and the views.
  void removed(Write write) {
    _keeper.remove(write);
    _engine.unsent.changed(write);
    schedule();
  }

  void _remove(Write write) {
    _writes.remove(write);
    removed(write);
  }

  /// Replaces all writes, without changing the store.
  void replaceAll(List<Write> writes) {
    _writes.followedBy(writes).forEach(_engine.unsent.changed);
    _writes
      ..clear()
      ..addAll(writes);
    schedule();
  }

  /// Like [schedule], but at once.
  void sendReady() {
    if (_session.link case final link? when _session.knowsTime && _keeper.allowsSending()) {
      final held = <String>{};
      final mayRead = _scheduler.now >= _nextReadAt;
      final replaced = _findReplaced();
      for (final write in _writes.where(_keeper.isCurrent).toList()) {
        if (write.attempt == null && _isPointless(write)) {
          _remove(write);
          continue;
        }
        if (replaced.containsKey(write)) continue;
        final isDue = write.attempt == null && !write.isBackingOff && (mayRead || !write.isMergeable);
        if (isDue && !write.needs.any(held.contains) && (write.isCancelled || !_engine.uploads.start(write))) {
          _prepare(write);
          if (_keeper.hasStored(write)) _send(link, write);
        }
        held.addAll(write.holds);
      }
    }
    _keeper.save();
    if (isIdle) _notifyEmpty();
  }

  Map<Write, Write> _findReplaced() => findReplaced(_writes, isStoreFailing: _keeper.isFailing);

  bool _isPointless(Write write) {
    if (!write.isCancelled) return write.isObsolete(_session.serverTime);
    return !write.isDeduplicated || !write.mayHaveArrived; // the server withdraws only what it deduplicates
  }

  void _prepare(Write write) {
    if (write.prepare(_session.serverTime, isStoreFailing: _keeper.isFailing)) _keeper.put(write);
  }

  void _send(Link link, Write write, {bool urgent = false}) {
    if (write.isMergeable && _scheduler.now >= _nextReadAt) {
      _nextReadAt = _scheduler.now + _readIntervalMs;
      _scheduler.after(_readIntervalMs, sendReadsNow);
    }
    final withdraws = write.isCancelled;
    final age = _session.serverTime - write.calledAt;
    late final Call call;
    write.attempt = call = link.call(
      write.request,
      body: write.body,
      options: {
        if (withdraws) 'cancel': true,
        if (write.epoch.isNotEmpty) 'epoch': write.epoch,
        if (age >= _minAgeMs) 'age_ms': age,
      },
      bulk: write.isMergeable, // so that a burst of read positions delays no message
      urgent: urgent,
      onReply: (reply) => write.attempt == call ? _succeededWithReplaced(write, reply) : null,
      onError: (error) => write.attempt == call ? _attemptFailed(write, error, withdraws) : null,
    );
  }

  void _succeededWithReplaced(Write write, Message reply) {
    final replaced = _findReplaced();
    for (final one in _writes.where((other) => other == write || replaced[other] == write).toList()) {
      _succeeded(one, reply);
    }
  }

  void _succeeded(Write write, Message reply) {
    final index = _writes.indexOf(write);
    if (index < 0) return;
    final now = _session.serverTime;
    Write? next;
    if (write.isCancelled) {
      next = write.undo(reply, now: now, directRoom: _engine.conversations.directWith(write.user)?.room ?? '');
    } else {
      write.onReply?.call(reply);
      _engine.pendingChanges.confirm(write, reply);
      if (reply is SendReply && write.holdsText) _engine.unsent.confirmed(write, reply);
      if (write.amendment case final text?) next = write.editOf(reply as SendReply, text, now: now, takesPlace: true);
    }
    _remove(write);
    if (next != null) {
      _writes.insert(index, next);
      changed(next);
    }
    _engine.applied(write, reply);
  }

  void _attemptFailed(Write write, MusterException error, bool withdraws) {
    if (!_writes.contains(write)) return;
    final isRepeat = write.mayHaveArrived;
    if (error.code == Codes.unknownTarget && isRepeat && write.removesTarget && !withdraws) {
      return _succeeded(write, write.request.spec.decodeReply(const {}));
    }
    write.mayHaveArrived |= write.attempt?.sent ?? false;
    write.attempt = null;
    // The first closes can be due to another command.
    final isUnreadable = error.name == 'UNREADABLE' && ++write.unreadableCloses == 3;
    if (!error.retryable && _recover(write, error, isRepeat: isRepeat)) return;
    if (!error.retryable || error.code == Codes.outboxFull || isUnreadable) {
      fail(write, error, isRejected: !error.retryable && error.code != 0);
    } else if (write.isCancelled && !write.mayHaveArrived) {
      _remove(write);
    } else if (error.name != 'DISCONNECTED') {
      final delay = _scheduler.backoff(write.failures++, error.reply.retryAfterMs);
      write.isBackingOff = true;
      _scheduler.after(delay, () {
        write.isBackingOff = false;
        schedule();
      });
    }
    schedule();
  }

  /// Handles the rejections that result from a write's long wait. Returns whether [error] is one of them.
  bool _recover(Write write, MusterException error, {required bool isRepeat}) {
    if (error.code == Codes.idReused && write.hasOwnId && write.isRestored) {
      // An earlier process has sent another version, and could not store that.
      if (write.revertText()) {
        changed(write);
      } else if (write.amendment == null) {
        _remove(write);
      } else {
        return false;
      }
      return true;
    }
    if (write.isCancelled) return false;
    if (error.code == Codes.idExpired && write.hasOwnId && !isRepeat && write.id.expire()) {
      write.unprepare(newId: false);
    } else if (error.code == Codes.unknownTarget && write.localFiles.isNotEmpty && !write.hasUploadedAgain) {
      write
        ..hasUploadedAgain = true
        ..detachFiles()
        ..unprepare(newId: true);
    } else {
      return false;
    }
    changed(write);
    return true;
  }

  /// Ends a write with an error. With [isRejected], the server has a final result for its ID.
  void fail(Write write, MusterException error, {required bool isRejected}) {
    final blamed = write.blame(error), onError = write.takeCaller() ?? _engine.report;
    _retire(write, error, isRejected: isRejected);
    if (write.isCancelled) return;
    // The server remembers its own rejections. If the client gives up, a restart must not send the write.
    isRejected ? onError(blamed) : unawaited(_keeper.saveNow().then((_) => onError(blamed)));
  }

  /// Takes a write out of the queue, and keeps it as failed if it has the user's text.
  void _retire(Write write, MusterException error, {required bool isRejected}) {
    _writes.remove(write);
    _engine.uploads.stop(write);
    if (!write.holdsText || write.isCancelled) return removed(write);
    if (isRejected || !write.mayHaveArrived) write.unprepare(newId: isRejected);
    if (isRejected) write.id.time = _session.serverTime;
    write
      ..error = write.blame(error)
      ..hasUploadedAgain = false
      ..failures = 0
      ..unreadableCloses = 0;
    _engine.unsent.addFailed(write);
  }

  /// Ends the pause between two rounds of read positions.
  void sendReadsNow() {
    _nextReadAt = 0;
    schedule();
  }

  /// Completes when no write or upload is left, or after [ms].
  Future<void> whenEmpty(int ms) {
    if (isIdle) return Future.value();
    final done = Completer<void>();
    _awaitingEmpty.add(done);
    return done.future.whenComplete(_scheduler.after(ms, _notifyEmpty).cancel);
  }

  void _notifyEmpty() {
    for (final done in _awaitingEmpty) {
      done.complete();
    }
    _awaitingEmpty.clear();
    _engine.lifecycle.workEnded();
  }

  /// Sends the waiting read positions and changes to the user, because the socket is about to close.
  void flush(Link link) {
    final replaced = _findReplaced();
    for (final write in pending.where((write) => write.precedesClose && _keeper.isCurrent(write)).toList()) {
      if (replaced.containsKey(write)) continue;
      if (write.attempt case final call? when !link.withdraw(call)) continue;
      _prepare(write);
      _send(link, write, urgent: true);
    }
  }

  /// Fails all callers. A write that fails leaves the stored queue first, so that it is never sent.
  void end(Ending ending, MusterException reason) {
    final callers = <(Write, OnError?)>[], kept = <Write>{};
    for (final write in _writes.toList()) {
      final stays = ending == Ending.close || (ending == Ending.refusal && !_hasCaller(write));
      final onError = write.takeCaller();
      _engine.uploads.stop(write);
      write
        ..mayHaveArrived |= write.attempt?.sent ?? false
        ..attempt = null;
      if (stays && _keeper.canKeep) {
        kept.add(write);
      } else {
        ending == Ending.signOut ? _remove(write) : _retire(write, write.ended(reason, kept: false), isRejected: false);
      }
      // A read position's caller must hear of it before its user is forgotten.
      write.isMergeable ? onError?.call(write.ended(reason, kept: stays)) : callers.add((write, onError));
      write.isMergeable = false;
    }
    final owner = _keeper.saved?.owner;
    void failCallers(void _) {
      for (final (write, onError) in callers) {
        // The storage may find out only now that it cannot tell the app.
        final isKept = kept.contains(write) && !owner!.isAmbiguous, error = write.ended(reason, kept: isKept);
        if (!isKept && kept.contains(write) && _writes.contains(write)) _retire(write, error, isRejected: false);
        onError?.call(error);
      }
    }

    unawaited(_keeper.end(ending).then(failCallers));
    _notifyEmpty();
  }

  static bool _hasCaller(Write write) => write.onError != null && !write.isMergeable;
}
