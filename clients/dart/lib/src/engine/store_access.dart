import '../cache_store.dart';
import '../errors.dart';
import '../options.dart';
import '../queue_store.dart';
import 'link.dart';

/// The app's two stores.
final class Stores {
  Stores(MusterOptions options, OnError report)
    : queue = StoreAccess(options.queueStore?.asValues, options.queueStore, 'queue store', report),
      cache = StoreAccess(options.cacheStore, options.cacheStore, 'cache store', report);

  /// The key of the only value that the queue store has under each name.
  static const queueKey = 'queue';

  final StoreAccess queue, cache;

  List<StoreAccess> get both => [queue, cache];

  /// Delays later operations until [other] has completed.
  void waitFor(Future<void> other) {
    queue._waitFor(other);
    cache._waitFor(other);
  }
}

/// Uses one of the app's stores, one operation at a time, also among the clients that share it. Its futures never fail:
/// the first error is reported, and the client continues in memory.
final class StoreAccess {
  StoreAccess(this._store, Object? original, this._name, this._report) : _original = original ?? Object();

  static const _timeout = Duration(seconds: 5);
  static final _lastOperations = Expando<Future<void>>();

  final CacheStore? _store;
  final Object _original; // the object that the app has passed
  final String _name;
  final OnError _report;
  bool _hasFailed = false;

  /// Whether the app has set this store.
  bool get exists => _store != null;

  /// Completes when all operations so far have ended.
  Future<void> get idle => _lastOperations[_original] ??= Future.value();

  Future<void> use(Future<void> Function(CacheStore store) operation) {
    final store = _store;
    if (store == null) return idle;
    return _lastOperations[_original] = idle.then((_) => operation(store).timeout(_timeout)).catchError(failed);
  }

  void _waitFor(Future<void> other) => _lastOperations[_original] = idle.then((_) => other);

  void failed(Object error) {
    if (!_hasFailed) _report(clientError('STORAGE_FAILED', 'the $_name failed: $error', cause: error));
    _hasFailed = true;
  }
}

extension on QueueStore {
  CacheStore get asValues => _QueueValues(this);
}

/// Gives a queue store the shape of a cache store, so that one rule keeps identities apart in both.
final class _QueueValues implements CacheStore {
  _QueueValues(this._store);

  final QueueStore _store;

  @override
  Future<Map<String, String>> load(String user) async {
    final text = await _store.load(user) ?? '';
    return {if (text.isNotEmpty) Stores.queueKey: text};
  }

  @override
  Future<void> save(String user, String key, String value) async => _store.save(user, value);

  @override
  Future<void> clear(String user) async => _store.save(user, '');
}
