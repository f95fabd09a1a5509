// What the client does when its user changes or loses access.
import 'package:muster/muster.dart';

import 'runner.dart';
import 'sim.dart';

void main() {
  _refusals();
  _users();
  _copies();
}

void _refusals() {
  simTest('an outdated refusal does not undo a later enter', (sim) async {
    final client = await sim.connected();
    final room = client.chat.enter('team:a');
    await sim.elapse();
    sim.sent('room.enter').single.reply(const RoomEnterReply(room: 'team:a'));
    sim.socket.push(const Push(expelled: ['team:a']));
    sim.socket.push(const Push(expelled: ['team:a']));
    await sim.elapse();
    sim.sent('room.enter')[1].reject(104, 'UNKNOWN_TARGET');
    sim.sent('room.enter')[2].reply(const RoomEnterReply(room: 'team:a'));
    await sim.elapse();
    expect([sim.sent('room.leave').length, room.error.value], [0, null]);
  });

  for (final (code, keepsQueue, keepsData) in [(4505, false, false), (4506, false, true), (4510, true, true)]) {
    simTest('close code $code: keeps the write: $keepsQueue, keeps the data: $keepsData', (sim) async {
      final store = MemoryQueueStore();
      final client = await sim.connected(store: store);
      sim.socket.push(
        const Push(
          conversations: [Conversation(room: 'team:a', epoch: 'e')],
        ),
      );
      final send = Outcome(client.chat.send('hi', room: 'team:a'));
      await sim.elapse();
      sim.socket.drop(code);
      await sim.elapse();
      expect([send.name, client.connection.value.code], ['REFUSED', code]);
      expect([store.load('ann') != null, client.chat.conversations.value.isNotEmpty], [keepsQueue, keepsData]);
      await client.connect();
      await sim.elapse();
      expect(sim.sent('send').length, keepsQueue ? 2 : 1);
    });
  }
}

void _users() {
  simTest("connect fails if the token is not the named user's, and keeps only their earlier writes", (sim) async {
    final store = MemoryQueueStore();
    sim.user = 'bob';
    final earlier = sim.client(store: store)..connect(user: 'ann').ignore();
    earlier.chat.send('earlier', room: 'team:a').ignore();
    await earlier.dispose();
    final client = sim.client(store: store);
    final connect = Outcome(client.connect(user: 'ann'));
    final send = Outcome(client.chat.send('hi', room: 'team:a'));
    await sim.elapse(60000);
    expect([connect.name, send.name, client.user], ['WRONG_USER', 'WRONG_USER', 'ann']);
    expect(sim.methods, ['connect', 'bye']);
    await client.connect(user: 'bob');
    await sim.elapse();
    expect([client.user, sim.sent('send').length, store.load('ann')?.contains('earlier')], ['bob', 0, true]);
    expect(store.load('ann')?.contains('"hi"'), false);
  });

  simTest('neither a reconnect nor a second connect changes the user', (sim) async {
    final client = await sim.connected();
    final named = Outcome(client.connect(user: 'bob'));
    await sim.elapse();
    expect([named.name, client.connection.value.isConnected], ['WRONG_USER', true]);
    sim
      ..user = 'bob'
      ..socket.drop();
    await sim.elapse(5000);
    expect([sim.errors.single.name, client.connection.value.status], ['WRONG_USER', ConnectionStatus.closed]);
    final again = Outcome(client.connect());
    await sim.elapse();
    expect([again.name, client.user], ['WRONG_USER', 'ann']);
  });

  simTest("the previous user's room does not act for the next", (sim) async {
    final client = await sim.connected();
    final old = client.chat.enter('team:a')..isVisible = true;
    await client.signOut();
    sim.user = 'bob';
    await client.connect();
    final writes = [old.send('a'), old.edit(1, 'b'), old.delete(1), old.react(1, 'x'), old.report(1)];
    final outcomes = writes.map(Outcome.new).toList();
    old
      ..isVisible = true
      ..sendTyping()
      ..cast('c');
    client.chat.enter('team:a').send('new').ignore();
    await sim.elapse();
    expect(outcomes.map((outcome) => outcome.name).toSet(), ['WRONG_USER']);
    expect([old.isVisible, sim.sent('cast').length, sim.sent('typing').length], [false, 0, 0]);
    expect(sim.sent('send').single.body['body'], 'new');
  });
}

void _copies() {
  const conversation = Conversation(room: 'team:a', epoch: 'e', ticks: Ticks(delivered: 1));
  const ended = RoomMessage(room: 'team:a', offset: 1, ended: true);
  final changes = <String, void Function(SimSocket socket)>{
    'a ban': (socket) => socket.push(const Push(expelled: ['team:a'])),
    'a removal': (socket) => socket.push(const Push(conversations: [Conversation(room: 'team:a', gone: true)])),
    "the room's end": (socket) => socket.push(const Push(messages: [ended])),
    'a reconnect': (socket) => socket.drop(),
  };
  for (final MapEntry(key: name, value: change) in changes.entries) {
    simTest('file links are fetched again after $name', (sim) async {
      sim.answer = (command) => command.method == 'download' ? DownloadReply(expiresAt: sim.serverTime + 900000) : null;
      final client = await sim.connected();
      Future<int> downloads() async {
        sim.socket.push(const Push(conversations: [conversation])); // the epoch is part of the cache's key
        await sim.elapse();
        await client.chat.fileLinks('team:a', 1);
        return sim.sent('download').length;
      }

      expect([await downloads(), await downloads()], [1, 1]);
      change(sim.socket);
      await sim.elapse(5000);
      expect(await downloads(), 2);
    });
  }

  simTest("a conversation's ticks follow the pushes, and never go back", (sim) async {
    final client = await sim.connected();
    for (final (push, read) in const [
      (Push(conversations: [conversation]), 0),
      (Push(ticks: [Ticks(room: 'team:a', delivered: 3, read: 2)]), 2),
      (Push(conversations: [conversation]), 2),
    ]) {
      sim.socket.push(push);
      await sim.elapse();
      expect(client.chat.conversations.value.single.ticks?.read, read);
    }
  });
}
