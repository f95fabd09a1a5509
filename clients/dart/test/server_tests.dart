// Real sockets and files, against the development server in -DMUSTER_URL. test/e2e/dart starts it.
import 'dart:async';
import 'dart:convert';
import 'dart:io';
import 'dart:typed_data';

import 'package:muster/io.dart';
import 'package:muster/muster.dart';
import 'package:muster/push.dart';

import 'handset.dart';
import 'runner.dart';

final _url = Uri.parse(const String.fromEnvironment('MUSTER_URL'));

/// Returns the data of the pushes that the server has sent to a token, which is the path.
final _pushesUrl = Uri.parse(const String.fromEnvironment('PUSHES_URL'));
final _clients = <MusterClient>[];

Future<List<int>> _fetch(Uri url, [Json? body]) async {
  final http = HttpClient();
  try {
    final request = await http.openUrl(body == null ? 'GET' : 'POST', url);
    request.headers.contentType = ContentType.json;
    if (body != null) request.write(jsonEncode(body));
    return await (await request.close()).expand((chunk) => chunk).toList();
  } finally {
    http.close();
  }
}

Future<String> _token(String user) async {
  final reply = await _fetch(_url.replace(scheme: 'http', path: '/demo/token'), {'user': user});
  return (jsonDecode(utf8.decode(reply)) as Json)['token'] as String;
}

Future<MusterClient> _connect(String user, [MusterOptions options = const MusterOptions()]) async {
  final client = MusterClient(_url, token: () => _token(user), options: options);
  _clients.add(client);
  await client.connect(user: user);
  return client;
}

void _serverTest(String name, Future<void> Function() body) => test('server: $name', () async {
  await body();
  await _clients.map((client) => client.dispose()).wait;
  _clients.clear();
});

/// Waits for a push to the handset's token that has all of [fields].
Future<Json> _awaitPush(Handset handset, Map<String, String> fields) async {
  while (true) {
    final pushes = jsonDecode(utf8.decode(await _fetch(_pushesUrl.resolve('/${handset.token}')))) as List<Object?>;
    for (final push in pushes.cast<Json>()) {
      if (fields.entries.every((field) => push[field.key] == field.value)) return push;
    }
    await Future<void>.delayed(const Duration(milliseconds: 20));
  }
}

/// Starts the app, which cannot connect while the handset is offline.
Future<MusterPhone> _startApp(Handset handset, String user) => handset.start(
  (deviceId) => MusterClient(
    _url,
    token: () => handset.isOnline ? _token(user) : throw const SocketException('offline'),
    options: MusterOptions(deviceId: deviceId, deviceClass: DeviceClass.mobile),
  ),
);

/// Signs in, waits until the token is registered, and closes the app.
Future<void> _install(Handset handset, String user) async {
  final phone = await _startApp(handset, user);
  await phone.signIn(user);
  phone.enterForeground();
  await handset.issued.future;
  await phone.client.connection.firstWhere((connection) => connection.isConnected);
  await phone.client.suspend(drain: const Duration(minutes: 1)); // sends the queued registration
  await phone.dispose();
}

void main() {
  _serverTest('a cancellation starts the app in the background, which stays offline', () async {
    final handset = Handset('kim');
    await _install(handset, 'kim');
    final lee = await _connect('lee');
    final sent = await lee.chat.send('oops', user: 'kim', preview: 'Oops');
    final alert = await _awaitPush(handset, {'body': 'Oops'});
    final room = (PushPayload.parse(alert)!.target as RoomTarget).room;
    await handset.receiveInBackground(alert);
    expect(handset.tray, {room: 'Oops'});

    await lee.call(Delete(room: room, offset: sent.offset));
    final cancellation = await _awaitPush(handset, {'kind': 'cancel', 'tag': room});
    final phone = await _startApp(handset, 'kim');
    phone
      ..tapped(cancellation)
      ..networkChanged();
    await phone.inbox.receive(cancellation);
    await phone.inbox.receive(alert); // a late duplicate
    expect(handset.tray, <String, String>{});

    final lobby = await lee.lobbies.create(const RoomCreate(kind: 'duel'));
    await lobby.invite(['kim']);
    final invite = await _awaitPush(handset, {'lobby_event': 'invite'});
    expect(phone.client.connection.value.status, ConnectionStatus.idle);
    phone
      ..tapped(invite)
      ..enterForeground();
    final target = await phone.targets.first as LobbyTarget;
    expect((await phone.client.lobbies.join(RoomJoin(room: target.room))).id, lobby.id);
    await phone.dispose();
  });

  _serverTest('a phone that signs out offline shows no previews after a restart', () async {
    final handset = Handset('max');
    await _install(handset, 'max');
    handset.isOnline = false;
    final phone = await _startApp(handset, 'max');
    phone.enterForeground();
    await phone.signOut();
    await phone.dispose();

    await (await _connect('ned')).chat.send('secret', user: 'max', preview: 'Secret');
    final alert = await _awaitPush(handset, {'body': 'Secret'}); // Muster still has the token
    await handset.receiveInBackground(alert);
    expect([handset.shown, handset.isEnabled, handset.deletions], [0, false, 0]);
    handset.isOnline = true;
    await handset.receiveInBackground(alert);
    expect([handset.shown, handset.deletions], [0, 1]);
  });

  _serverTest('a phone that is suspended and killed sends its message at the next start', () async {
    final directory = await Directory.systemTemp.createTemp('muster');
    final options = MusterOptions(
      deviceId: 'phone',
      deviceClass: DeviceClass.mobile,
      queueStore: FileQueueStore(directory),
    );
    final ann = await _connect('ann', options), bob = await _connect('bob');
    await ann.registerPush('fcm', 'c0ffee');
    await ann.setStatus('dnd', text: 'driving', ttl: const Duration(minutes: 5));
    await ann.suspend();
    await bob.chat.send('are you there?', user: 'ann');
    ann.resume();
    final [conversation] = await ann.chat.conversations.firstWhere((all) => all.firstOrNull?.unread == 1);
    expect((await bob.queryPresence(['ann']))['ann']?.text, 'driving');

    await ann.suspend();
    ann.chat.send('from the tunnel', user: 'bob').ignore();
    await ann.dispose();
    await _connect('ann', options);
    final timeline = await bob.chat.enter(conversation.room).timeline.firstWhere((t) => t.messages.length == 2);
    expect(timeline.messages.last.body, 'from the tunnel');
    await _clients.last.dispose();
    await directory.delete(recursive: true);
  });

  _serverTest('an attachment is uploaded, found, downloaded and reported', () async {
    final cat = await _connect('cat'), dan = await _connect('dan');
    final id = (await cat.call(const RoomCreate(kind: 'team', members: ['dan']))).room;
    final bytes = Uint8List.fromList([for (var i = 0; i < 200000; i++) i % 251]);
    var progress = 0;
    final file = await cat.chat.upload(bytes, name: 'plan.bin', room: id, onProgress: (sent) => progress = sent);
    final offset = (await cat.chat.send('the floor plan', room: id, files: [file])).offset;
    final room = dan.chat.enter(id);
    final timeline = await room.timeline.firstWhere((timeline) => timeline.messages.isNotEmpty);
    expect(
      [progress, timeline.messages.single.files],
      [
        bytes.length,
        [file],
      ],
    );
    final [link] = await dan.chat.fileLinks(id, offset);
    expect(base64Encode(await _fetch(link.url)) == base64Encode(bytes), true);
    expect((await dan.chat.search('floor', room: id).single).offset, offset);
    expect(await room.report(offset, reason: 'spam') > 0, true);
  });

  _serverTest('players find a lobby, are invited, wait for a seat and play', () async {
    final invite = Completer<Object?>();
    final eve = await _connect('eve'), gus = await _connect('gus');
    final fay = await _connect('fay', MusterOptions(onOutbox: (delivery) => invite.complete(delivery.entry?.body)));
    const rules = LobbySettings(capacity: 2, listed: true, countdownMs: 0, server: 'owner', hostMigration: true);
    final hosted = await eve.lobbies.create(
      const RoomCreate(
        kind: 'game',
        settings: RoomSettings(lobby: rules),
      ),
    );
    await gus.lobbies.watch(const LobbyList(kind: 'game')).firstWhere((page) => page.lobbies.isNotEmpty);
    await hosted.invite(['fay']);
    final invited = await fay.lobbies.join(RoomJoin(room: (await invite.future as Json)['room'] as String));

    final place = Completer<int>();
    final waiting = gus.lobbies.join(
      RoomJoin(room: hosted.id, wait: true),
      onPlace: (value) => place.isCompleted ? null : place.complete(value),
    );
    expect(await place.future, 1);
    await hosted.kick('fay');
    expect(await invited.left, 'kicked');

    final seated = await waiting;
    await seated.setData(private: {'deck': 7});
    await seated.state.firstWhere((state) => state.self != null);
    await seated.setReady();
    await hosted.state.firstWhere((state) => state.lobby!.seats.any((seat) => seat.ready));
    await hosted.start();
    await hosted.state.firstWhere((state) => state.lobby!.phase == 'allocating');
    await hosted.serve(address: 'game.example:7777');
    expect((await seated.game.firstWhere((game) => game != null))?.address, 'game.example:7777');

    final term = (await hosted.hosting.firstWhere((hosting) => hosting != null))!.term;
    await hosted.update(document: const RoomDocument(owner: {'tick': 7}));
    await hosted.handOver('gus');
    expect(((await seated.hosting.firstWhere((hosting) => hosting != null))!.checkpoint as Json)['tick'], 7);
    await seated.serve(address: 'gus.example');
    await hosted.game.firstWhere((game) => game?.address == 'gus.example');
    expect(hosted.hosting.value, null);
    final late = hosted.room.send('late', term: term);
    expect(await late.then((_) => '', onError: (Object e) => (e as MusterException).name), 'CONFLICT');
    final whisper = gus.chat.entries.firstWhere((entry) => entry.only != null);
    await hosted.room.send('psst', only: const Recipients(owner: true));
    expect((await whisper).only!.users.single, 'gus');
    await seated.close();
    expect(await hosted.left, 'closed');
  });

  _serverTest('hands and zones follow the transfers of a game with turns', () async {
    const rules = LobbySettings(
      start: 'ready',
      minReady: 2,
      countdownMs: 0,
      turnMs: 3600000,
      turnOrder: 'together',
      code: true,
      piles: [
        Pile(name: 'deck', items: ['a', 'b'], deal: 1),
      ],
      transfers: [
        TransferRule(from: 'hand', to: 'hands'),
        TransferRule(from: 'hand', to: 'table'),
      ],
    );
    final clients = [await _connect('uma'), await _connect('vic')];
    final first = await clients[0].lobbies.create(
      const RoomCreate(
        kind: 'game',
        settings: RoomSettings(lobby: rules),
      ),
    );
    final lobbies = [first, await clients[1].lobbies.join(RoomJoin(code: first.status.code))];
    Future<GameStatus> until(int i, bool Function(GameStatus) holds) async =>
        (await lobbies[i].state.firstWhere((state) => state.game != null && holds(state.game!))).game!;
    await Future.wait(lobbies.map((lobby) => lobby.setReady()));
    final hands = [
      for (final i in [0, 1]) (await until(i, (game) => game.hand.isNotEmpty)).hand,
    ];
    for (final i in [0, 1]) {
      final pass = ItemTransfer(from: 'hand', to: 'hand', toSeat: lobbies[1 - i].ownSeat!.number, items: hands[i]);
      await clients[i].call(LobbyMove(room: first.id, turn: 1, transfer: [pass]));
    }
    await until(1, (game) => game.hand.firstOrNull == hands[0].first);
    for (final i in [0, 1]) {
      await clients[i].call(LobbyMove(room: first.id, turn: 2, show: i == 0 ? hands[1] : []));
    }
    expect((await until(1, (game) => game.turn == 3)).zones.first.items, hands[1]);
  });

  _serverTest('matchmaking seats two players in one lobby', () async {
    Future<Lobby> play(String user) async {
      final lobbies = (await _connect(user)).lobbies;
      await lobbies.queue(const QueueJoin(pool: 'duel'));
      final tickets = await lobbies.tickets.firstWhere((tickets) => tickets['duel']?.state == 'matched');
      final lobby = await lobbies.join(RoomJoin(room: tickets['duel']!.room));
      await lobby.state.firstWhere((state) => state.lobby!.match!.complete);
      return lobby;
    }

    final (one, other) = await (play('hal'), play('ivy')).wait;
    expect([one.id, one.status.seats.length], [other.id, 2]);
  });
}
