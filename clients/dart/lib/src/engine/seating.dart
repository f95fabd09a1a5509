import '../message.dart';
import '../wire.g.dart';

/// Returns the state of a lobby after its next entry, as [user] sees it.
RoomState applyEntry(RoomState state, RoomMessage entry, String user) {
  final seats = [...?state.lobby?.seats];
  state = state.copyWith(head: entry.offset, count: entry.count == 0 ? null : entry.count);
  if (entry.roomChange case RoomChange(:final settings, :final document)) {
    state = state.copyWith(
      ver: entry.offset,
      settings: settings == null ? null : RoomSettings.fromJson(_patched(state.settings, settings)),
      document: document == null ? null : RoomDocument.fromJson(_patched(state.document, document)),
    );
  }
  for (final change in entry.members) {
    seats.removeWhere((seat) => seat.user == change.user);
    if (change.seat case final seat?) seats.add(seat.copyWith(user: change.user));
    if (change.user == user) state = state.copyWith(role: change.role, mutedUntil: change.mutedUntil);
  }
  seats.sort((a, b) => a.number.compareTo(b.number));
  final members = seats.where((seat) => seat.state != 'reserved' && seat.state != 'pending').length;
  return state.copyWith(
    lobby: (entry.lobby ?? state.lobby)?.copyWith(seats: List.unmodifiable(seats)),
    members: entry.members.isEmpty ? null : members,
    game: entry.move == null && entry.game == null ? null : _played(state.game, seats, entry, user),
  );
}

/// Returns whether [user] has items or a sealed move that only a snapshot can show.
bool lacksSecrets(GameStatus? game, String user) {
  final me = _playerOf(game, user);
  if (game == null || me == null) return false;
  return game.hand.length != me.handSize || (game.moved.contains(me.seat) && game.sealed == null);
}

/// Returns whether the `hand` or `seen` of [user] has changed in a game with zones, even if its size has not.
bool handChanged(GameStatus? before, GameStatus? after, String user) =>
    after != null && after.zones.isNotEmpty && _playerOf(before, user)?.handVer != _playerOf(after, user)?.handVer;

/// A user who has left and been admitted again is listed twice.
GamePlayer? _playerOf(GameStatus? game, String user) => game?.players.where((player) => player.user == user).lastOrNull;

/// Returns a zone of an entry with its items, if it is open.
GameZone _withItems(GameZone zone, GameStatus? before, GameMove? move) {
  if (!zone.open) return zone;
  final items = [...?before?.zones.where((other) => other.name == zone.name).firstOrNull?.items];
  for (final transfer in move?.transfer ?? const <ItemTransfer>[]) {
    if (transfer.to.isNotEmpty && transfer.from == zone.name) transfer.items.forEach(items.remove);
    if (transfer.to == zone.name) items.addAll(transfer.items);
  }
  return zone.copyWith(items: List.unmodifiable(items));
}

/// Returns a game with turns after an entry. The hand loses the items that [user] shows, and gains none.
GameStatus? _played(GameStatus? game, List<Seat> seats, RoomMessage entry, String user) {
  final status = entry.game ?? game, move = entry.move;
  if (status == null) return null;
  final before = game?.start == status.start ? game : null;
  final users = {
    for (final seat in seats) seat.number: seat.user,
    for (final player in before?.players ?? const <GamePlayer>[]) player.seat: player.user,
  };
  final hand = [...?before?.hand];
  if (move != null && users[move.seat] == user) move.show.forEach(hand.remove);
  return status.copyWith(
    players: List.unmodifiable(status.players.map((player) => player.copyWith(user: users[player.seat]))),
    state: move?.state == null ? before?.state : mergePatch(before?.state, move?.state),
    hand: List.unmodifiable(hand),
    sealed: before?.turn == status.turn && status.moved.isNotEmpty ? before?.sealed : null,
    zones: List.unmodifiable(status.zones.map((zone) => _withItems(zone, before, move))),
    seen: before?.seen,
    allies: before?.allies,
  );
}

Json _patched(Message? target, Message patch) => readObject(mergePatch(target?.toJson(), patch.toJson()));
