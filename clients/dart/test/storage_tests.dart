// A store that fails, and later recovers.
import 'dart:convert';

import 'package:muster/muster.dart';

import 'runner.dart';
import 'sim.dart';

final class _FailingStore implements QueueStore {
  final values = MemoryQueueStore();
  bool canLoad = true, canSave = true;
  int written = 0; // characters

  List<Object?> get texts => [
    for (final line in LineSplitter.split(values.load('ann') ?? '')) RegExp('"body":"(\\w+)"').firstMatch(line)?[1],
  ];

  @override
  String? load(String user) => canLoad ? values.load(user) : throw StateError('locked');

  @override
  void save(String user, String queue) {
    if (!canSave) throw StateError('locked');
    written += queue.length;
    values.save(user, queue);
  }
}

/// Returns a store with the unsent message `old`, and leaves the network down.
Future<_FailingStore> _storeWithMessage(Sim sim) async {
  final store = _FailingStore();
  final client = await sim.connected(store: store);
  await sim.goOffline();
  client.chat.send('old', room: 'team:a').ignore();
  await client.dispose();
  sim.answer = (command) => command.method == 'send' ? const SendReply() : null;
  return store;
}

/// Starts a client, and sends the message `new`.
MusterClient _startAndSend(Sim sim, QueueStore store) {
  final client = sim.client(store: store)..connect(user: 'ann').ignore();
  client.chat.send('new', room: 'team:a').ignore();
  return client;
}

Iterable<Object?> _sentTexts(Sim sim) => sim.sent('send').map((send) => send.body['body']);

void main() {
  simTest('a late read of the queue goes ahead of new writes', (sim) async {
    final store = (await _storeWithMessage(sim))..canLoad = false;
    sim.isReachable = true;
    _startAndSend(sim, store);
    await sim.elapse(1);
    expect([store.texts, _sentTexts(sim)].map((texts) => texts.join(' ')), ['old', '']);
    store.canLoad = true;
    await sim.elapse(2000);
    expect([store.texts, _sentTexts(sim)].map((texts) => texts.join(' ')), ['', 'old new']);
  });

  simTest('an unreadable queue stays, and does not stop new writes for good', (sim) async {
    final store = (await _storeWithMessage(sim))..canLoad = false;
    sim.isReachable = true;
    _startAndSend(sim, store);
    await sim.elapse(60000);
    expect([store.texts, _sentTexts(sim)].map((texts) => texts.join(' ')), ['old', 'new']);
    store.canLoad = true;
    await sim.elapse(60000);
    expect([store.texts, _sentTexts(sim)].map((texts) => texts.join(' ')), ['', 'new old']);
    expect(sim.errors.where((error) => error.name == 'STORAGE_FAILED').length, 1);
  });

  simTest('a close fails while the queue is unreadable, and appends to it later', (sim) async {
    final store = (await _storeWithMessage(sim))..canLoad = false;
    final closing = Outcome(_startAndSend(sim, store).close());
    await sim.elapse(1000);
    expect([closing.name, ...store.texts], ['STORAGE_FAILED', 'old']);
    store.canLoad = true;
    await sim.elapse(60000);
    expect(store.texts, ['old', 'new']);
  });

  simTest('a failed save fails suspend, and is retried', (sim) async {
    final store = (await _storeWithMessage(sim))..canSave = false;
    final suspending = Outcome(_startAndSend(sim, store).suspend());
    await sim.elapse(1000);
    expect([suspending.name, ...store.texts], ['STORAGE_FAILED', 'old']);
    store.canSave = true;
    await sim.elapse(60000);
    expect([sim.activeTimers, ...store.texts], [0, 'old', 'new']);
  });

  simTest('a failed deletion fails the sign-out, and is retried', (sim) async {
    final store = (await _storeWithMessage(sim))..canSave = false;
    final signingOut = Outcome(sim.client(store: store).signOut(user: 'ann'));
    await sim.elapse(1000);
    expect([signingOut.name, ...store.texts], ['STORAGE_FAILED', 'old']);
    store.canSave = true;
    await sim.elapse(60000);
    expect([store.values.load('ann'), store.values.load(' apps ann')], [null, null]);
  });

  simTest('marking 500 conversations as read stores little, and delays no message', (sim) async {
    final store = _FailingStore();
    sim.answer = (command) => switch (command.method) {
      'read' => const Conversation(room: 'team:0'),
      'send' => const SendReply(),
      _ => null,
    };
    final client = await sim.connected(store: store);
    for (var n = 0; n < 500; n++) {
      client.chat.markRead('team:$n', offset: 1);
    }
    await sim.elapse();
    client.chat.send('hello', room: 'team:499').ignore();
    await sim.elapse(200);
    final sentAtOnce = sim.sent('send').length;
    await sim.elapse(28000);
    final written = store.written < 300000 ? 'little' : store.written;
    expect([sentAtOnce, sim.sent('read').length, store.texts, written], [1, 500, <Object?>[], 'little']);
  });
}
