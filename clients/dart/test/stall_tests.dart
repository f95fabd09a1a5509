// Late replies: the probe, spare sockets and the move.
import 'package:muster/muster.dart';

import 'runner.dart';
import 'sim.dart';

void main() {
  simTest('a late reply moves the session, although the first spare hangs', (sim) async {
    final client = await sim.connected();
    final old = sim.socket..isDead = true;
    sim.openMs = 60000;
    client.call(const Contacts()).ignore();
    await sim.elapse(2900);
    expect([sim.sockets.length, old.isClosed], [2, false]);
    sim.openMs = 0;
    await sim.elapse(100);
    expect([sim.sent('connect').last.body['session_id'], sim.sent('contacts').length], ['session', 1]);
    sim.socket.isDead = true; // a large reply gets its time now
    await sim.elapse(9000);
    expect([for (final socket in sim.sockets) socket.isClosed], [true, true, false]);
  });

  simTest('an announced frame gets time to arrive, and a slow handshake is not abandoned', (sim) async {
    sim.beatMs = 2000;
    await sim.connected();
    sim.socket.push(const Push(beat: Beat(nextBytes: 40000)));
    await sim.elapse(10);
    sim.socket.isDead = true;
    sim.openMs = 2000;
    await sim.elapse(13000);
    expect(sim.sockets.length, 1);
    await sim.elapse(4000);
    expect([sim.sockets.length, sim.sent('connect').length], [2, 2]);
  });

  simTest('a listener abandons a spare after three seconds, and gives the next twice as long', (sim) async {
    sim.beatMs = 2000;
    await sim.connected();
    sim.socket.isDead = true;
    sim.openMs = 5000;
    await sim.elapse(6500);
    expect([sim.sockets.length, sim.sent('connect').length], [3, 1]);
    await sim.elapse(5000);
    expect([sim.sockets.length, sim.sent('connect').length], [3, 2]);
  });

  simTest('an app expects beats only in the foreground', (sim) async {
    sim.beatMs = 2000;
    final client = await sim.connected();
    client.isBackground = true;
    sim.socket.isDead = true;
    await sim.elapse(10000);
    expect(sim.sockets.length, 1);
    client.isBackground = false;
    await sim.elapse(3300);
    expect(sim.sent('connect').length, 2);
  });

  simTest('a late reply on a slow network costs one probe and one unused socket', (sim) async {
    final client = await sim.connected();
    sim.openMs = 5000;
    sim.socket.delayMs = 2500;
    sim.answer = (_) => const ContactsReply();
    for (var i = 0; i < 5; i++) {
      client.call(const Contacts()).ignore();
      await sim.elapse(4000);
    }
    expect([sim.sent('ping').length, sim.sent('connect').length, sim.sockets.length], [1, 1, 2]);
  });

  simTest('a late reply from a busy node causes few probes, and no move', (sim) async {
    (await sim.connected()).call(const Contacts()).ignore();
    await sim.elapse(9000);
    expect([sim.sent('ping').length, sim.sockets.length], [4, 1]);
  });
}
