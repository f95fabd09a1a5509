import 'dart:async';

import '../errors.dart';
import '../wire.g.dart';
import 'encoding.dart';
import 'engine.dart';
import 'joined_lobby.dart';
import 'link.dart';

/// The lobbies that this client is in, and the lobby lists that it subscribes to.
final class LobbySet {
  LobbySet(this._engine);

  final Engine _engine;
  final _lobbies = <String, JoinedLobby>{};
  final _lists = <String, (LobbyList, MultiStreamController<LobbyPage>)>{};
  int _lastList = 0;

  JoinedLobby? operator [](String id) => _lobbies[id];

  Iterable<String> get ids => _lobbies.keys;

  /// Starts tracking the lobby in the reply to a create, a join or a `room.get`.
  JoinedLobby track(RoomState state) {
    final id = state.room;
    // The reply to a retried join can show that the user has lost the seat since.
    final isGone = state.lobby == null && state.role.isEmpty;
    if (state.lobby == null && !isGone) throw clientError('NO_LOBBY', '$id is not a lobby');
    final request = _engine.rooms[id]?.request;
    // A user who only subscribes would lose their seat.
    final room = request == null || request.subscribeOnly
        ? _engine.rooms.enter(RoomEnter(room: id, info: request?.info))
        : _engine.rooms[id]!;
    if (_lobbies[id]?.room != room) _lobbies[id]?.end('detached'); // the app has left its room
    final lobby = _lobbies[id] ??= JoinedLobby(_engine, state, room);
    if (isGone) return lobby..end('gone');
    lobby.adopt(state);
    if ((_engine.rooms.logOf(id)?.last ?? 0) > lobby.state.value.head) lobby.refresh();
    return lobby;
  }

  void forget(JoinedLobby lobby) {
    _lobbies.remove(lobby.id);
    _engine.rooms.leave(lobby.room);
  }

  Stream<LobbyPage> watch(LobbyList query) {
    final frozen = LobbyList.fromJson(freeze(query));
    return Stream.multi((listener) {
      final name = 'list${++_lastList}';
      _lists[name] = (frozen.copyWith(watch: name), listener);
      listener.onCancel = () {
        _lists.remove(name);
        if (_engine.session.link case final link?) _unsubscribe(link, name);
      };
      if (_engine.session.link case final link?) _subscribe(link, name);
    });
  }

  void _unsubscribe(Link link, String name) => link.call(
    LobbyList(watch: name, end: true),
    onError: (error) {
      if (error.retryable) _engine.session.retryOrReport(link, error, () => _unsubscribe(link, name));
    },
  );

  void _subscribe(Link link, String name) {
    if (_lists[name] case (final request, final listener)) {
      link.call(
        request,
        onReply: (page) => pagePushed(page.copyWith(watch: name)),
        onError: (error) {
          if (error.retryable) return _engine.session.retryOrReport(link, error, () => _subscribe(link, name));
          if (!listener.isClosed) listener.addError(error);
        },
      );
    }
  }

  void pagePushed(LobbyPage page) => _lists[page.watch]?.$2.add(page);

  void connected(Link link) {
    for (final name in _lists.keys) {
      _subscribe(link, name);
    }
    for (final lobby in _lobbies.values) {
      lobby.refresh(); // no entry describes private data
    }
  }

  /// Discards the lobbies of the previous user.
  void clear() {
    for (final lobby in _lobbies.values.toList()) {
      lobby.end('detached');
    }
  }

  void closeLists() {
    for (final (_, listener) in _lists.values.toList()) {
      listener.close().ignore();
    }
    _lists.clear();
  }
}
