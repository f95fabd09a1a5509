// A client that follows its app's life cycle.
import 'dart:async';

import 'package:muster/muster.dart';

import 'handset.dart';
import 'runner.dart';
import 'sim.dart';

Future<(MusterClient, Sink<bool>)> _start(Sim sim, {CacheStore? cache}) async {
  final isForeground = StreamController<bool>();
  sim.answer = (command) => command.method == 'activity' ? const Empty() : null;
  final client = await sim.connected(cache: cache);
  return (client..followLifecycle(isForeground.stream), isForeground);
}

void _expectAsleep(Sim sim) =>
    expect([sim.sockets.every((socket) => socket.isClosed), sim.activeTimers, sim.sent('bye').length], [true, 0, 0]);

void main() {
  simTest('lifecycle: the user is away at once, and the client sleeps after its writes', (sim) async {
    final cache = MemoryCacheStore();
    final (client, isForeground) = await _start(sim, cache: cache);
    client.chat.enter('team:refused');
    final send = Outcome(client.chat.send('hi', room: 'team:a'));
    isForeground.add(false);
    await sim.elapse(100);
    expect([sim.sent('activity').single.body['away'], sim.socket.isClosed], [true, false]);
    sim.sent('room.enter').single.reject(103, 'PERMISSION_DENIED'); // it is retried with a timer
    sim.socket.push(
      const Push(
        conversations: [Conversation(room: 'team:a', epoch: 'e')],
      ),
    );
    sim.sent('send').single.reply(const SendReply(offset: 1));
    await sim.elapse();
    _expectAsleep(sim);
    expect([send.name, cache.load('ann').containsKey('row team:a')], ['ok', true]);

    isForeground.add(true);
    await sim.elapse();
    final connect = Connect.fromJson(sim.sent('connect').last.body);
    expect([sim.sockets.length, connect.sessionId, connect.away, connect.inactive], [2, 'session', false, false]);
  });

  simTest('lifecycle: a write that takes over 5 seconds continues in the foreground', (sim) async {
    final (client, isForeground) = await _start(sim);
    client.chat.send('hi', room: 'team:a').ignore();
    isForeground.add(false);
    await sim.elapse(4999);
    expect(sim.socket.isClosed, false);
    await sim.elapse(1);
    _expectAsleep(sim);
    isForeground.add(true);
    await sim.elapse();
    expect(sim.sent('send').length, 2);
  });

  final calls = <String, Future<Object?> Function(MusterClient client)>{
    'a write': (client) => client.chat.send('hi', room: 'team:a'),
    'a query': (client) => client.chat.search('hi').toList(),
  };
  for (final MapEntry(key: name, value: call) in calls.entries) {
    simTest('lifecycle: $name in the background connects as away, for a limited time', (sim) async {
      final (client, isForeground) = await _start(sim);
      isForeground.add(false);
      await sim.elapse(60000);
      sim.answer = (_) => const Empty();
      final outcome = Outcome(call(client));
      await sim.elapse();
      final connect = Connect.fromJson(sim.sent('connect').last.body);
      expect([outcome.name, connect.away, connect.inactive, sim.methods.last], ['ok', true, true, 'activity']);
      _expectAsleep(sim);

      sim.isReachable = false;
      call(client).ignore();
      await sim.elapse(10000);
      _expectAsleep(sim);
    });
  }

  simTest('lifecycle: a quick return keeps the socket, and ends the away state', (sim) async {
    final (client, isForeground) = await _start(sim);
    client.chat.send('hi', room: 'team:a').ignore();
    isForeground
      ..add(false)
      ..add(true);
    await sim.elapse(6000);
    expect([sim.socket.isClosed, ...sim.sent('activity').map((command) => command.body['away'])], [false, true, null]);
  });

  simTest('lifecycle: a phone connects only in the foreground', (sim) async {
    sim.answer = (_) => const Empty();
    final isForeground = StreamController<bool>();
    final phone = await Handset().start((_) => sim.client());
    phone.followLifecycle(isForeground.stream);
    await phone.signIn('ann');
    await sim.elapse();
    expect(sim.sockets.length, 0);
    isForeground.add(true);
    await sim.elapse();
    isForeground.add(false);
    await sim.elapse();
    expect([sim.sent('device').length, sim.sent('activity').last.body['away']], [1, true]);
    _expectAsleep(sim);
  });
}
