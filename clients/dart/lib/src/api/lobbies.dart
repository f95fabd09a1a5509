part of 'client.dart';

/// Creates, finds and joins lobbies and parties, and runs matchmaking.
final class Lobbies {
  Lobbies._(this._engine);

  static const _pollMs = 3000; // on a waitlist, whose seats are held for 15 seconds

  final Engine _engine;

  /// Returns a lobby that this client is in, or null.
  Lobby? operator [](String id) => switch (_engine.lobbies[id]) {
    final lobby? => Lobby._(_engine, lobby),
    null => null,
  };

  Lobby _track(RoomState state) => Lobby._(_engine, _engine.lobbies.track(state));

  Future<RoomState> _requestSeat(Request<RoomState> request, Cancellation? cancellation) =>
      _engine.term.unlessSignedOut(_engine.call(request, cancellation: cancellation, takesSeat: true));

  /// Creates a lobby and takes its first seat. The kind's defaults or the settings must make it a lobby.
  Future<Lobby> create(RoomCreate request, {Cancellation? cancellation}) async =>
      _track(await _requestSeat(request, cancellation));

  /// Takes a seat, or returns to the user's seat. Select the lobby with `room`, `code`, `friend` or `quick`.
  ///
  /// With `wait`, or if the host must approve, the future completes once the user is seated. Until then, [onPlace]
  /// receives their place on the waitlist: 1 is next, and 0 means that the host has yet to approve.
  Future<Lobby> join(RoomJoin request, {void Function(int place)? onPlace, Cancellation? cancellation}) async {
    final term = _engine.term;
    var state = await _requestSeat(request, cancellation);
    try {
      while (state.place > 0 || state.asking) {
        onPlace?.call(state.place);
        await term.sleep(_pollMs, cancellation);
        final wasAsking = state.asking;
        final poll = wasAsking ? RoomGet(room: state.room) : request.copyWith(clientId: '');
        state = await _requestSeat(poll, cancellation);
        if (wasAsking && !state.asking && state.role.isEmpty) {
          throw clientError('DECLINED', 'the host declined the request to join');
        }
      }
    } on MusterException catch (error) {
      if (error.name == 'CANCELLED') _engine.call(RoomQuit(room: state.room)).ignore(); // gives up the place
      rethrow;
    }
    return _track(state);
  }

  /// Follows a lobby without joining it, for a user whom your backend has seated.
  Future<Lobby> attach(String room, {Cancellation? cancellation}) async =>
      _track(await _engine.term.query(RoomGet(room: room), cancellation: cancellation));

  /// Lists the user's tickets, and their seats in lobbies that belong to a group. Call it at startup to rejoin.
  Future<LobbyMineReply> mine() => _engine.tickets.fetch();

  /// Emits the first page of a lobby list, and again whenever it changes. It emits an error if the query is rejected.
  Stream<LobbyPage> watch(LobbyList query) => _engine.lobbies.watch(query);

  /// Like [watch], as a value with a status. It loads while it has a listener, and is null until then. Each call starts
  /// a subscription of its own, so keep the result instead of calling this in `build`.
  LiveView<LobbyPage?> list(LobbyList query) {
    final list = _engine.lobbies.list(query);
    return _engine.views.of(list.live, () => list.freshness);
  }

  /// The user's latest ticket in each pool, including one that has just ended. Once a ticket is `matched`, [join] its
  /// room. Tickets from before the app started load while this has a listener.
  LiveView<Map<String, Ticket>> get tickets => _engine.views.of(_engine.tickets.live, () => _engine.tickets.freshness);

  /// Starts matchmaking, alone or with a party. Cancelling the call ends the ticket only if the call created it.
  Future<Ticket> queue(QueueJoin request, {Cancellation? cancellation}) =>
      _engine.call(request, cancellation: cancellation);

  /// Cancels matchmaking, or declines a match.
  Future<void> unqueue(String pool) => _engine.call(QueueLeave(pool: pool));
}

/// A lobby that stays up to date across reconnects. Its streams end when the user has [left].
final class Lobby {
  Lobby._(this._engine, this._lobby) : _owner = _Owner(_engine);

  final Engine _engine;
  final JoinedLobby _lobby;
  final _Owner _owner;

  /// The lobby's room ID.
  String get id => _lobby.id;

  /// The lobby's settings, document, seats and phase.
  LiveView<RoomState> get state => _engine.views.of(_lobby.state.live, () => _lobby.freshness);

  /// The current seats, phase, join code and game address.
  LobbyStatus get status => _lobby.status;

  /// The user's own seat, or null.
  Seat? get ownSeat => _lobby.ownSeat;

  /// The lobby's chat and casts. Don't leave this room: [quit] or [detach] the lobby instead.
  late final Room room = Room._(_engine, _lobby.room, _owner);

  /// The address and join token of the running game, or null while there is none. The token is valid for a minute, so
  /// use [newToken] to reconnect to the game later.
  Live<JoinToken?> get game => _lobby.game.live;

  /// With the setting `host_migration`, set while this user must run the game. `checkpoint` is the `owner` part of the
  /// document when they took over. Pass `term` with the host's casts and messages.
  Live<({int term, Object? checkpoint})?> get hosting => _lobby.hosting.live;

  /// Completes when the user is no longer in the lobby, with a reason such as `left`, `kicked`, `banned`, `timeout`,
  /// `closed` or `detached`. It is `gone` if they lost the seat while disconnected.
  Future<String> get left => _lobby.left.future;

  /// Sets whether the user is ready to play. Getting ready fails with `CONFLICT` if the lobby's rules or the user's
  /// team have changed, and [state] does not show that yet.
  Future<void> setReady([bool ready = true]) => _owner.call(LobbyReady(room: id, ready: ready, seen: state.value.head));

  /// Moves the user to a seat of another type, such as a team or `spectator`. Moderators can move another [user].
  Future<void> move(String type, {String user = ''}) => _owner.call(
    LobbySeat(
      room: id,
      moves: [Move(user: user, type: type)],
      term: user.isEmpty ? 0 : status.term,
    ),
  );

  /// Applies JSON merge patches to the data of the user's seat. Only this user sees [private]. In a party, [match]
  /// replaces the user's matchmaking preferences.
  Future<void> setData({Json? public, Json? private, MatchPreferences? match}) => _owner.call(
    LobbySeat(
      room: id,
      data: MemberData(public: public, self: private, match: match),
    ),
  );

  /// Allows users to join, and sends an invite to their outboxes.
  Future<void> invite(List<String> users) => _owner.call(LobbyInvite(room: id, users: users));

  /// Requests a new join token for the running game.
  Future<JoinToken> newToken() => _owner.run(() => _engine.term.query(LobbyToken(room: id)));

  // The owner's commands name the owner term, so that they fail after the lobby has changed hands.

  /// Starts the countdown, or the ready check that precedes it. Only the owner can do this.
  Future<void> start() => _owner.call(LobbyStart(room: id, term: status.term, seen: state.value.head));

  /// Returns the lobby to the phase `open`. Only the owner can do this.
  Future<void> cancelStart() => _owner.call(LobbyStart(room: id, term: status.term, cancel: true));

  /// Removes a player. With [ban], they cannot join again.
  Future<void> kick(String user, {bool ban = false}) =>
      _owner.call(RoomRemove(room: id, term: status.term, users: [user], ban: ban));

  /// Changes the lobby's settings and document. Omitted fields keep their values.
  Future<void> update({RoomSettings? settings, RoomDocument? document}) =>
      _owner.call(RoomSet(room: id, term: status.term, settings: settings, document: document));

  /// Makes another member the owner.
  Future<void> handOver(String user) => _owner.call(LobbyOwner(room: id, term: status.term, user: user));

  /// Starts a game that runs on the owner's device, publishes its [address] and [data], or ends it.
  Future<void> serve({String address = '', Json? data, bool end = false}) => _owner.call(
    LobbyServer(
      room: id,
      launch: status.launch,
      term: _lobby.migrates ? status.term : 0,
      address: address,
      data: data,
      end: end,
    ),
  );

  /// Ends the lobby for everyone. Only the owner can do this.
  Future<void> close() async {
    await _owner.call(RoomEnd(room: id));
    _lobby.end('closed');
  }

  /// Leaves the lobby and frees the seat.
  Future<void> quit() async {
    try {
      await _owner.call(RoomQuit(room: id));
      _lobby.end('left');
    } on MusterException {
      if (!_lobby.left.isCompleted) rethrow;
    }
  }

  /// Stops following the lobby. The user keeps the seat until its grace period ends.
  void detach() => _lobby.end('detached');

  @override
  bool operator ==(Object other) => other is Lobby && other._lobby == _lobby;

  @override
  int get hashCode => _lobby.hashCode;
}
