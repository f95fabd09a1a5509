import 'dart:async';

import '../errors.dart';
import 'backlog.dart';
import 'engine.dart';
import 'identity_storage.dart';
import 'saved_queue.dart';
import 'scheduler.dart';
import 'term.dart';
import 'write.dart';

/// Ties the waiting and failed writes to the stored queue of their identity: when it is read, and when it is saved.
///
/// Another client may use the store while this one is closed. So the writes that a close keeps count as restored, and
/// the next [open] replaces them with what the store has then.
final class QueueKeeper {
  QueueKeeper(this._engine);

  static const _loadWaitMs = 30000; // of connection, so that a store which is broken for good does not stop the app

  final Engine _engine;
  Alarm? _loadWait; // until it has fired, new writes wait for the stored ones
  bool _isOpen = false, _isRead = false, _isSignedOut = false;
  bool _hasChanges = false;
  int _running = 0; // saves, and first attempts to load; the changes meanwhile go into one save

  /// The stored queue, once the user is known. It stays null without a store.
  SavedQueue? saved;

  bool get _hasStore => _engine.stores.queue.exists;

  Iterable<Write> get _all => _engine.unsent.failed.followedBy(_engine.writes.all);

  bool get isLoading => _isOpen && !_isRead;

  /// Whether the client knows all of the user's unsent writes.
  bool get isRead => !_hasStore || (saved == null ? _isSignedOut && _engine.term.ended != null : _isRead && canKeep);

  /// Whether writes outlast a close.
  bool get canKeep => !(saved?.owner.isAmbiguous ?? true);

  bool get isFailing => saved?.isFailing ?? false;

  /// Returns false while new writes would overtake stored ones. Call it only while there is a connection.
  bool allowsSending() =>
      !isLoading || !(_loadWait ??= _engine.scheduler.after(_loadWaitMs, _engine.writes.schedule)).isActive;

  void disconnected() {
    if (!(_loadWait?.isActive ?? false)) return;
    _loadWait?.cancel();
    _loadWait = null;
  }

  /// Whether a write is still this client's to send. A running load may show that another client has taken it.
  bool isCurrent(Write write) => !isLoading || !write.isRestored;

  /// Whether a restart would not send a write under another ID. It does not wait for a store that is failing.
  bool hasStored(Write write) => saved == null || ((write.isStored || isFailing) && write.id.isRepeatable);

  void put(Write write) {
    saved?.put(write);
    _hasChanges = true;
  }

  void remove(Write write) {
    saved?.remove(write);
    // Repeating a read position does no harm, so a burst of them leaves the store with the last one's save.
    final isInBurst = write.isMergeable && _engine.writes.all.any((w) => w.isMergeable && w.attempt != null);
    if (!isInBurst) _hasChanges = true;
  }

  /// Loads an identity's stored writes, ahead of those that were added before it was known.
  ///
  /// If the user is known before their app, it runs twice. Nothing is sent in between.
  void open(IdentityStorage owner) {
    if (!_hasStore || (saved?.owner == owner && _isOpen)) return;
    if (saved?.owner != owner) {
      final earlier = saved;
      saved = _create(owner);
      earlier?.abandon(saved);
      _all.where((write) => !write.isRestored).forEach(put);
    }
    _isOpen = _hasChanges = true;
    _isRead = _isSignedOut = false;
    _endLoadWait();
    _track(saved!.load(_loaded));
    _engine.views.changed();
  }

  SavedQueue _create(IdentityStorage owner) {
    final name = _engine.scheduler.newId(_engine.session.serverTime);
    return SavedQueue(owner, _engine.stores.queue, name, _engine.writes.schedule);
  }

  void _loaded(List<Write> stored) {
    final held = {for (final write in _all) write.key: write};
    Write merge(Write write) => held[write.key]?.revision == write.revision ? held[write.key]! : write;
    final writes = [
      ...stored.where((write) => held[write.key]?.isRestored ?? true).map(merge),
      ...held.values.where((write) => !write.isRestored),
    ];
    _isRead = true;
    _endLoadWait();
    _engine.writes.replaceAll([...writes.where((write) => write.error == null)]);
    _engine.unsent.replaceFailed([...writes.where((write) => write.error != null)]);
    _engine.views.changed();
  }

  void _endLoadWait() {
    _loadWait?.cancel();
    _loadWait = null;
  }

  /// Starts saving the changes, unless the store is busy.
  void save() {
    final saved = this.saved;
    if (!_hasChanges || _running > 0 || saved == null) return;
    _hasChanges = false;
    final prepared = {for (final write in _engine.writes.all.where((write) => !write.isStored)) write: write.revision};
    _track(saved.save(), () {
      prepared.forEach((write, revision) => write.isStored = write.preparedAt != 0 && write.revision == revision);
    });
  }

  void _track(Future<void> attempt, [void Function()? onDone]) {
    _running++;
    unawaited(
      attempt.then((_) {
        _running--;
        onDone?.call();
        _engine.writes.schedule();
      }),
    );
  }

  /// Completes after one attempt to save the changes so far.
  Future<void> saveNow() async {
    await saved?.save();
    await _engine.stores.queue.idle;
  }

  /// Attempts to save the queue as it is now. Returns why some writes could not be passed to the store, or null.
  Future<MusterException?> flush() async {
    final access = _engine.stores.queue;
    Future<void> idle;
    do {
      await (idle = access.idle);
      _engine.writes.sendReady();
    } while (_running > 0 || idle != access.idle);
    if (_all.isEmpty || !_hasStore) return null;
    if (!canKeep) return _unsaved('the writes are not saved: pass the user and their app to connect');
    if (_engine.stores.files == null && _all.any((write) => write.localFiles.isNotEmpty)) {
      return _unsaved('the files of a message are not saved: the queue store is not a QueueFileStore');
    }
    return isLoading ? access.errorOf(const [Effect.read]) : null;
  }

  static MusterException _unsaved(String message) => clientError('STORAGE_FAILED', message);

  /// Leaves the writes to the store, because the session has ended. Completes after one attempt to save them.
  Future<void> end(Ending ending) {
    _isOpen = false;
    _endLoadWait();
    if (ending == Ending.signOut) return _engine.stores.queue.idle;
    if (saved == null) return _saveForToken();
    for (final write in _all) {
      write
        ..isRestored = true
        ..mayHaveArrived |= write.preparedAt != 0; // the next client of the store may send it
    }
    saved?.release();
    return saveNow();
  }

  /// Stores the failed writes under the identity that the token has named, because the server has confirmed none.
  Future<void> _saveForToken() {
    final owner = _engine.identity.storage;
    if (owner == null || !_hasStore || _all.isEmpty) return Future.value();
    final queue = _create(owner);
    for (final write in _all) {
      queue.put(write..isRestored = true);
    }
    return queue.save();
  }

  /// Stops saving, because the identity's data is about to be deleted.
  void abandon() {
    saved?.abandon();
    _isSignedOut = true;
  }

  /// Stops showing the writes of a session that has ended, because their identity is no longer the client's.
  void forget() {
    saved?.release();
    saved = null;
    _isOpen = _isRead = false;
    _engine.writes.replaceAll([..._engine.writes.all.where((write) => !write.isRestored)]);
    _engine.unsent.clear();
    _engine.views.changed();
  }
}
