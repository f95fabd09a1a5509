import 'dart:async';
import 'dart:convert';

import '../cache_store.dart';
import '../message.dart';
import '../wire.g.dart';
import 'engine.dart';
import 'identity_storage.dart';
import 'scheduler.dart';
import 'store_access.dart';

/// Mirrors the conversation list and the saved windows in the app's [CacheStore], as the protocol's JSON.
final class DeviceCache {
  DeviceCache(this._engine) : _access = _engine.stores.cache;

  static const _delayMs = 500; // changes within this time are written together
  static const _listKey = 'conversations', _claimsKey = 'claims', _roomPrefix = 'room ';

  final Engine _engine;
  final StoreAccess _access;
  final _changed = <String>{};
  IdentityStorage? _owner;
  Object? _loading; // identifies the running load
  Alarm? _alarm;
  bool _isWriting = false;

  /// Whether anything from the device may be on screen.
  bool hasRestored = false;

  /// Shows what is stored for [owner], and stores the changes from now on.
  Future<void> open(IdentityStorage owner) async {
    if (_owner == owner || !_access.exists) return;
    await _load(_owner = owner);
  }

  /// Adopts the rooms that other clients have stored since the load, so that erasures reach those too.
  void connected() {
    final isShared = _engine.options.cacheStore is SharedCacheStore;
    if (_owner case final owner? when isShared && _loading == null) unawaited(_load(owner));
  }

  Future<void> _load(IdentityStorage owner) async {
    final loading = _loading = Object();
    var values = const <String, String>{};
    await owner.useCache((part) async => values = await part.load());
    if (_loading != loading) return;
    _loading = null;
    final claims = _engine.session.link == null ? values[_claimsKey] : null;
    if (claims != null && _engine.identity.userClaims.isEmpty) {
      _engine.identity.userClaims = claims.split('\n');
      if (_engine.session.rejectTokenOfOtherUser()) return;
    }
    hasRestored = values.isNotEmpty;
    for (final MapEntry(:key, :value) in values.entries) {
      if (key == _claimsKey) continue;
      try {
        // What has changed meanwhile is newer, and may be the removal of a room.
        if (key == _listKey || !_changed.contains(key)) _restore(key, readObject(jsonDecode(value)));
      } on FormatException {
        _changed.add(key);
      }
    }
    _write();
  }

  void _restore(String key, Json json) {
    if (key == _listKey) return _engine.conversations.restore(ConversationsReply.fromJson(json).conversations);
    if (!key.startsWith(_roomPrefix)) throw FormatException('unknown key $key');
    _engine.savedWindows.restore(key.substring(_roomPrefix.length), HistoryReply.fromJson(json));
  }

  void listChanged() => _change(_listKey);

  void claimsChanged() => _change(_claimsKey);

  void roomChanged(String room) => _change('$_roomPrefix$room');

  void _change(String key) {
    if (_owner == null) return;
    _changed.add(key);
    if (!(_alarm?.isActive ?? false)) _alarm = _engine.scheduler.after(_delayMs, _writeUnlessBusy);
  }

  void _writeUnlessBusy() => _isWriting ? _alarm = _engine.scheduler.after(_delayMs, _writeUnlessBusy) : _write();

  void _write() {
    final owner = _owner;
    if (owner == null || _loading != null) return;
    _alarm?.cancel();
    for (final key in _changed) {
      final value = key == _claimsKey ? _engine.identity.userClaims.join('\n') : _valueOf(key)?.toString() ?? '';
      unawaited(owner.useCache((part) => part.save(key, value)));
    }
    _changed.clear();
    _isWriting = true;
    unawaited(_access.idle.then((_) => _isWriting = false));
  }

  Message? _valueOf(String key) {
    if (key.startsWith(_roomPrefix)) return _engine.savedWindows.latest(key.substring(_roomPrefix.length));
    final list = _engine.conversations;
    return key == _listKey && list.freshness.isLoaded ? ConversationsReply(conversations: list.live.value) : null;
  }

  /// Writes all changes now. The future completes when the store has them.
  Future<void> flush() {
    _write();
    return _access.idle;
  }

  /// Stops storing, because the copies are about to be discarded.
  void close() {
    _write();
    _owner = _loading = null;
    hasRestored = false;
    _changed.clear();
  }

  /// Closes without writing the changes, because what is stored is about to be deleted.
  void abandon() {
    _changed.clear();
    close();
  }
}
