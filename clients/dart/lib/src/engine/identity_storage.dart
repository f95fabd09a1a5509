import 'dart:async';
import 'dart:convert';

import '../cache_store.dart';
import 'store_access.dart';
import 'store_part.dart';

/// All that the device keeps for one identity: its queue and its cache. Nothing else calls the stores.
///
/// Each store also lists the apps that a user has data in. If [app] is unknown and the lists have one, that one is
/// assumed. If they have several, nothing is loaded or stored.
final class IdentityStorage {
  IdentityStorage(this._stores, this.app, this.user) {
    if (app.isEmpty) {
      _stores.waitFor(_findApps());
    } else {
      _candidates = {app};
    }
  }

  /// The app is empty if it is unknown.
  final String app, user;

  final Stores _stores;
  final _parts = <StoreAccess, StorePart>{};
  Set<String> _candidates = const {}; // the apps that it can be; set before any operation runs
  bool _isListed = false;

  /// The app whose data it holds, which may be assumed, or an empty string.
  String get likelyApp => _candidates.singleOrNull ?? '';

  bool get isAmbiguous => _candidates.length > 1;

  Future<void> useQueue(Future<void> Function(StorePart part) operation) => _use(_stores.queue, operation);

  Future<void> useCache(Future<void> Function(StorePart part) operation) => _use(_stores.cache, operation);

  Future<void> _use(StoreAccess access, Future<void> Function(StorePart part) operation) => access.use((store) async {
    if (!isAmbiguous) await operation(_parts[access] ??= StorePart(store, likelyApp, user));
  });

  /// Adds [app] to the user's lists, so that an offline start can find it.
  void listApp() {
    if (_isListed) return;
    _isListed = true;
    unawaited(_inBoth((store) => _changeList(store, (apps) => {...apps, app})));
  }

  /// Deletes the queue and the cache. If [app] is unknown, it deletes those of all the user's apps.
  void erase() => _inBoth((store) async {
    for (final app in _candidates.isEmpty ? const {''} : _candidates) {
      await StorePart(store, app, user).clear();
    }
    await _changeList(store, (apps) => apps.difference(_candidates));
  }).ignore();

  Future<void> _findApps() async {
    final apps = <String>{};
    await _inBoth((store) async {
      final listed = await _loadList(store);
      apps.addAll(listed.isNotEmpty ? listed : {?StorePart.appOf((await store.load(user)).values)});
    });
    _candidates = apps.difference({''});
  }

  Future<void> _inBoth(Future<void> Function(CacheStore store) operation) =>
      [for (final access in _stores.both) access.use(operation)].wait;

  String get _listName => ' apps $user';

  Future<Set<String>> _loadList(CacheStore store) async =>
      (await store.load(_listName)).values.expand(LineSplitter.split).toSet();

  Future<void> _changeList(CacheStore store, Set<String> Function(Set<String> apps) change) async {
    final before = await _loadList(store);
    final after = change(before);
    if (after.length == before.length) return;
    await (after.isEmpty ? store.clear(_listName) : store.save(_listName, 'apps', after.join('\n')));
  }
}
