import '../live.dart';
import '../wire.g.dart';
import 'conversation_list.dart';
import 'engine.dart';
import 'link.dart';
import 'views.dart';
import 'watch_list.dart';

/// The profiles that the app listens to or has listened to recently, and those that the conversations name. Profiles
/// have no versions, so the last reply or push wins.
final class ProfileCache {
  ProfileCache(this._engine);

  // Without these, a scrolling list would request the same profiles again and again.
  static const _maxUnused = 500;

  final Engine _engine;
  final _profiles = <String, Profile>{};
  final _confirmed = <String>{}; // on the current link
  final _listed = <String>{}; // on the current link, a sync watches these
  final _pushedDuringSync = <String>{};
  final _unused = <String>{}; // least recently used first

  late final LiveMap<Profile?> live = LiveMap(
    (user) => _profiles[user],
    onListen: (user) {
      _unused.remove(user);
      watched.add(user);
    },
    onCancel: (user) {
      _unused.add(user);
      if (_unused.length <= _maxUnused) return;
      watched.remove(_unused.first);
      _unused.remove(_unused.first);
    },
  );

  late final WatchList watched = WatchList(
    _engine,
    limit: 200,
    watch: _watch,
    unwatch: (link, users, onError) => link.call(Profiles(unwatch: users), onError: onError, bulk: true),
    forget: (user) {
      _confirmed.remove(user);
      if (_rowsNaming(user).isEmpty) _remove(user);
    },
    // While pages are outstanding, the profiles that the client has of its rows are likely to be confirmed.
    isCovered: (user) =>
        _listed.contains(user) || (_engine.listSync.isPaging && this[user] != null && _rowsNaming(user).isNotEmpty),
  );

  Profile? operator [](String user) => _profiles[user];

  Iterable<Conversation> _rowsNaming(String user) =>
      _engine.conversations.all.where((row) => row.user == user || row.last?.from == user);

  Freshness freshnessOf(String user) => (
    isLoaded: _profiles.containsKey(user),
    isCurrent: _confirmed.contains(user) || _listed.contains(user),
    error: watched.errorOf(user),
  );

  void connected() {
    _confirmed.clear();
    _listed.clear();
    watched.connected();
  }

  /// Takes the profiles of a page of the conversation list.
  void takePage(SyncReply page) {
    final found = {for (final profile in page.profiles) profile.user: profile};
    for (final row in page.conversations) {
      for (final user in row.users) {
        if (_pushedDuringSync.contains(user)) _engine.listSync.rowChanged(row.room); // the token has an older one
        if (found[user] case final profile?) {
          _store(profile);
          _listed.add(user);
        } else if (!page.partial && !_confirmed.contains(user)) {
          _remove(user); // the user may no longer see it
        }
      }
    }
    _engine.views.changed();
  }

  /// Notes that a sync has found no change in the profiles of [users].
  void confirm(Iterable<String> users) => _listed.addAll(users.where(_profiles.containsKey));

  /// Discards the profiles that nothing needs, and requests those that the sync has not covered.
  void pagingEnded() {
    final named = {for (final row in _engine.conversations.all) ...row.users};
    _profiles.keys.where((user) => !named.contains(user) && !watched.contains(user)).toList().forEach(_remove);
    _pushedDuringSync.clear();
    watched
      ..confirm(_listed)
      ..update();
  }

  /// Takes profiles that nothing keeps current, unless the client has its own.
  void offer(Iterable<Profile> profiles) {
    for (final profile in profiles.where((profile) => !_profiles.containsKey(profile.user))) {
      _store(profile);
    }
  }

  void pushed(Profile profile) {
    if (_engine.listSync.isPaging) _pushedDuringSync.add(profile.user);
    _put(profile);
  }

  void _watch(Link link, List<String> users, OnError onError) => link.call(
    Profiles(users: users, watch: true),
    bulk: true,
    onError: onError,
    onReply: (reply) {
      final found = {for (final profile in reply.profiles) profile.user: profile};
      _confirmed.addAll(users.where(watched.contains));
      watched.confirm(users);
      for (final user in users) {
        _put(found[user] ?? Profile(user: user));
      }
    },
  );

  /// Takes a profile that no sync has returned.
  void _put(Profile profile) {
    final user = profile.user, before = _profiles[user];
    if (before == null && !watched.contains(user)) return;
    _store(profile);
    if (profile == (before ?? Profile(user: user))) return;
    for (final row in _rowsNaming(user)) {
      _engine.listSync.rowChanged(row.room);
      _engine.cache.rowChanged(row.room);
    }
  }

  void _store(Profile profile) {
    if (_profiles[profile.user] == profile) return;
    _profiles[profile.user] = profile;
    live.changed(profile.user);
  }

  void _remove(String user) {
    _listed.remove(user);
    if (_profiles.remove(user) != null) live.changed(user);
  }

  /// Discards what the previous user has seen.
  void clear() {
    _profiles.keys.forEach(live.changed);
    _profiles.clear();
    _listed.clear();
    _unused
      ..forEach(watched.remove)
      ..clear();
  }
}
