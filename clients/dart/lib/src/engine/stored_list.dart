import 'dart:convert';

import '../message.dart';
import '../wire.g.dart';
import 'conversation_list.dart';
import 'engine.dart';

/// The conversation list in the device's cache: a value for each row with its profiles, and an index with the token.
///
/// The store has no transactions, and other clients may write to it. So the index has a checksum of the rows, and its
/// token is used only if that matches.
final class StoredList {
  StoredList(this._engine);

  static const _indexKey = 'sync', _rowPrefix = 'row ';
  static const _wholeListKey = 'conversations'; // releases before 0.6 stored all rows in one value
  static const _modulus = 0x7fffffff; // products stay exact on the web

  final Engine _engine;
  final _hashes = <String, int>{}; // of the values in the store, by key
  final _changed = <String>{}; // the keys that may differ from the store
  bool _hasWholeList = false;

  static bool owns(String key) => key == _indexKey || key == _wholeListKey || key.startsWith(_rowPrefix);

  void rowChanged(String room) => _changed.add('$_rowPrefix$room');

  void indexChanged() => _changed.add(_indexKey);

  /// Takes all values of the store, and shows their rows.
  void restore(Map<String, String> values) {
    _hashes
      ..clear()
      ..addAll({for (final key in values.keys.where(owns)) key: _hash(values[key]!)});
    final rows = <String, Conversation>{}, profiles = <Profile>[];
    final wholeList = _decode(values[_wholeListKey], ConversationsReply.fromJson);
    final index = _decode(values[_indexKey], (json) => (sync: Sync.fromJson(json), sum: readInt(json['checksum'])));
    var isIntact = wholeList == null && index?.sum == _checksum;
    for (final row in wholeList?.conversations ?? const <Conversation>[]) {
      rows[row.room] = row;
    }
    for (final key in values.keys.where((key) => key.startsWith(_rowPrefix))) {
      final stored = _decode(values[key], SyncReply.fromJson), row = stored?.conversations.singleOrNull;
      isIntact &= row != null;
      if (row != null) rows[row.room] = row;
      profiles.addAll(stored?.profiles ?? const []);
    }
    if (wholeList != null || index != null || rows.isNotEmpty) {
      _engine.conversations.restore([...rows.values], profiles, isIntact ? index?.sync : null);
    }
    _hasWholeList = wholeList != null;
    // The migration waits for the first change, because writes are slow while the client does not know its app.
    if (!_hasWholeList || _engine.session.link != null) _markAll();
  }

  static T? _decode<T extends Object>(String? text, T Function(Json json) read) {
    try {
      return text == null ? null : read(readObject(jsonDecode(text)));
    } on FormatException {
      return null;
    }
  }

  void _markAll() {
    _changed.addAll([..._hashes.keys, _indexKey]);
    for (final row in _engine.conversations.all) {
      rowChanged(row.room);
    }
  }

  /// Returns the values to store, in that order. An empty one deletes its key.
  Map<String, String> takeWrites() {
    if (_changed.isEmpty) return const {};
    if (_hasWholeList) _markAll();
    _hasWholeList = false;
    final writes = <String, String>{};
    void write(String key, String value) {
      final hash = value.isEmpty ? null : _hash(value);
      if (hash == _hashes[key]) return;
      hash == null ? _hashes.remove(key) : _hashes[key] = hash;
      writes[key] = value;
    }

    for (final key in _changed.where((key) => key.startsWith(_rowPrefix))) {
      write(key, _encodeRow(key.substring(_rowPrefix.length)));
    }
    write(_indexKey, _encodeIndex());
    write(_wholeListKey, '');
    _changed.clear();
    return writes;
  }

  String _encodeRow(String room) {
    final row = _engine.conversations[room];
    if (row == null) return '';
    final profiles = [for (final user in row.users) ?_engine.profiles[user]];
    return SyncReply(conversations: [row], profiles: profiles).toString();
  }

  String _encodeIndex() => _engine.conversations.freshness.isLoaded
      ? jsonEncode({..._engine.listSync.request.toJson(), 'checksum': _checksum})
      : '';

  int get _checksum => _hashes.entries
      .where((entry) => entry.key.startsWith(_rowPrefix))
      .fold(0, (sum, entry) => (sum + entry.value) % _modulus);

  /// The last step is not linear, which keeps changes in two rows from cancelling out in the checksum.
  static int _hash(String text) {
    final linear = text.codeUnits.fold(1, (hash, unit) => (hash * 65599 + unit) % _modulus);
    return (linear * (linear % 65521 + 1)) % _modulus;
  }

  void clear() {
    _hashes.clear();
    discardChanges();
  }

  void discardChanges() {
    _changed.clear();
    _hasWholeList = false;
  }
}
