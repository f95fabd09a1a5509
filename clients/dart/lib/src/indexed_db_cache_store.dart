import 'dart:async';
import 'dart:js_interop';

import 'cache_store.dart';

/// Stores caches in the browser's IndexedDB. All tabs of an origin share it, so a sign-out reaches each of them.
final class IndexedDbCacheStore implements SharedCacheStore {
  /// Uses the database with the given [name]. Give each Muster cluster that one origin uses a name of its own.
  IndexedDbCacheStore([this.name = 'muster.dart']) : _channel = _Channel(name) {
    _channel.on('message', (event) {
      if (event.data.dartify() case [final String user, final bool revoked]) {
        _signOuts.add((user: user, revoked: revoked));
      }
    });
  }

  static const _table = 'cache'; // its keys are [user, key]

  /// The name of the database, and of the broadcast channel between the tabs.
  final String name;

  final _Channel _channel;
  final _signOuts = StreamController<SignOutNote>.broadcast(sync: true);
  _Database? _database;

  @override
  Future<Map<String, String>> load(String user) async {
    late final _Request keys, values;
    await _transact('readonly', (table) {
      keys = table.getAllKeys(_allOf(user));
      values = table.getAll(_allOf(user));
    });
    List<Object?> list(_Request request) => request.result.dartify() as List<Object?>;
    return Map.fromIterables(list(keys).map((key) => '${(key as List<Object?>).last}'), list(values).map((v) => '$v'));
  }

  @override
  Future<void> save(String user, String key, String value) => _transact('readwrite', (table) {
    final id = [user.toJS, key.toJS].toJS;
    value.isEmpty ? table.delete(id) : table.put(value, id);
  });

  @override
  Future<void> clear(String user) => _transact('readwrite', (table) => table.delete(_allOf(user)));

  @override
  void announceSignOut(SignOutNote note) {
    _channel.postMessage([note.user.toJS, note.revoked.toJS].toJS);
    _signOuts.add(note); // a channel does not deliver to itself
  }

  @override
  Stream<SignOutNote> get signOuts => _signOuts.stream;

  // IndexedDB sorts an array after every string.
  static JSAny _allOf(String user) => _bound([user.toJS].toJS, [user.toJS, JSArray<JSAny>()].toJS);

  Future<void> _transact(String mode, void Function(_Table table) action) async {
    final transaction = (_database ??= await _open()).transaction(_table, mode);
    action(transaction.objectStore(_table));
    await transaction.until('complete', failure: 'abort');
  }

  Future<_Database> _open() async {
    final request = _openDatabase(name, 1);
    request.on('upgradeneeded', (_) => (request.result as _Database).createObjectStore(_table));
    await request.until('success', failure: 'error');
    final database = request.result as _Database;
    // The user can clear the site's data, and Safari closes the databases of a tab in the background.
    for (final type in const ['versionchange', 'close']) {
      database.on(type, (_) {
        database.close();
        _database = null;
      });
    }
    return database;
  }
}

@JS('indexedDB.open')
external _Request _openDatabase(String name, int version);

@JS('IDBKeyRange.bound')
external JSAny _bound(JSAny lower, JSAny upper);

extension type _Event._(JSObject _) implements JSObject {
  external JSAny? get data;
}

extension type _Target._(JSObject _) implements JSObject {
  external JSAny? get error;
  external void addEventListener(String type, JSFunction listener);

  void on(String type, void Function(_Event event) listener) =>
      addEventListener(type, Zone.current.bindUnaryCallbackGuarded(listener).toJS);

  Future<void> until(String success, {required String failure}) {
    final done = Completer<void>();
    on(success, (_) => done.complete());
    on(failure, (_) => done.completeError(StateError('IndexedDB: $error')));
    return done.future;
  }
}

@JS('BroadcastChannel')
extension type _Channel._(JSObject _) implements _Target {
  external factory _Channel(String name);
  external void postMessage(JSAny message);
}

extension type _Request._(JSObject _) implements _Target {
  external JSAny? get result;
}

extension type _Database._(JSObject _) implements _Target {
  external void createObjectStore(String name);
  external _Transaction transaction(String table, String mode);
  external void close();
}

extension type _Transaction._(JSObject _) implements _Target {
  external _Table objectStore(String name);
}

extension type _Table._(JSObject _) implements JSObject {
  external _Request getAll(JSAny range);
  external _Request getAllKeys(JSAny range);
  external void put(String value, JSAny key);
  external void delete(JSAny keyOrRange);
}
