// Implements "Late replies" in docs/internals/writing-an-sdk.md.
import 'dart:math';

import 'scheduler.dart';

/// What a client has learned about its network. It outlives the sockets.
final class Patience {
  Patience(this._scheduler);

  static const _minMs = 750, _maxMs = 5000, _halfLifeMs = 60000, _afterMoveMs = 10000;
  static const _bytesPerMs = 4; // on the thinnest line that the client allows for

  final Scheduler _scheduler;
  int _learned = 0, _learnedAt = 0, _staysUntil = 0;

  /// How long an answer may take before it is late.
  int get ms => max(_minMs, (_learned * pow(0.5, (_scheduler.now - _learnedAt) / _halfLifeMs)).round());

  void recordRoundTrip(int roundTrip) {
    _learned = min(max(ms, 2 * roundTrip), _maxMs);
    _learnedAt = _scheduler.now;
  }

  /// If the move was needless, its cause is likely to recur, so the new socket gets time to deliver.
  void recordMove() => _staysUntil = _scheduler.now + _afterMoveMs;

  /// Returns how long to wait for a probe that may be queued behind some bytes.
  int forProbe(int bytesAhead) => max(ms + bytesAhead ~/ _bytesPerMs, _staysUntil - _scheduler.now);
}

/// Tracks the silence of a socket that owes replies or beats.
final class Stall {
  Stall(
    this._scheduler,
    this._patience, {
    required this.bytesAhead,
    required this.beatMs,
    required this.ping,
    required this.openSpare,
  });

  static const _quickSpares = 3; // each later spare gets twice as long to open as the one before
  static const _beatSlackMs = 500; // how late a beat may be
  // The clients of a dead node all miss their beats at once, and would keep abandoning their slow handshakes. Their
  // first spare gets this long to open, which soon gives up on a frozen proxy, and each later one twice as long.
  static const _crowdOpenMs = 3000;

  final Scheduler _scheduler;
  final Patience _patience;

  /// Returns the size of the commands that await replies, and of a frame that the server has announced.
  final int Function() bytesAhead;

  /// Returns the longest time between beats, or 0 if the server sends none now.
  final int Function() beatMs;
  final void Function(void Function() onReply) ping;
  final void Function() openSpare;
  Alarm? _alarm, _beatAlarm;
  bool _isProbing = false; // nothing has arrived since the last probe
  int _crowdMs = 0; // for the next spare to open; 0 until a beat is late
  int _probes = 0; // since the last command
  int _spares = 0; // since the last data

  /// Whether a probe is late, and nothing has arrived since.
  bool get isActive => _spares > 0;

  void expectReply() {
    _probes = 0;
    _alarm ??= _scheduler.after(_patience.ms, _probe);
  }

  /// Starts the wait for the next beat, or ends it if the server sends none now.
  void expectBeat() {
    _beatAlarm?.cancel();
    if (beatMs() > 0) _beatAlarm = _scheduler.after(beatMs() + _beatSlackMs, _missBeat);
  }

  /// Ends the silence. If replies are still [owed], or beats, a new one begins.
  void reset({required bool owed}) {
    _alarm?.cancel();
    _spares = _crowdMs = 0;
    _isProbing = false;
    expectBeat();
    // A node that is merely busy gets fewer probes.
    _alarm = owed ? _scheduler.after(_patience.ms << min(_probes, 2), _probe) : null;
  }

  void _missBeat() {
    _crowdMs = _crowdOpenMs;
    if (!_isProbing) _probe();
  }

  void _probe() {
    final sentAt = _scheduler.now;
    _alarm?.cancel();
    _isProbing = true;
    _probes++;
    _alarm = _scheduler.after(_patience.forProbe(bytesAhead()), _nextSpare);
    ping(() => _patience.recordRoundTrip(_scheduler.now - sentAt));
  }

  void _nextSpare() {
    _spares++;
    final wait = (2 * _patience.ms) << max(_spares - _quickSpares, 0);
    _alarm = _scheduler.after(max(wait, _crowdMs), _nextSpare);
    _crowdMs *= 2;
    openSpare();
  }
}
