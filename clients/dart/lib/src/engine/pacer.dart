import 'dart:collection';
import 'dart:math';

import '../errors.dart';
import 'overload.dart';
import 'scheduler.dart';

/// A waiting command. Its `send` takes the round of the [Overload], and returns whether it has sent anything.
typedef _Waiting = ({bool Function(int round) send, bool isExempt});

/// Keeps commands below the server's rate limit of 20 a second with bursts of 50, and holds them back while the server
/// is overloaded.
final class Pacer {
  Pacer(this._scheduler);

  final Scheduler _scheduler;
  late final _overload = Overload(_scheduler);

  // The two lanes take turns, so that background work does not hold up what the user does.
  final _interactive = Queue<_Waiting>(), _bulk = Queue<_Waiting>();
  bool _interactiveTurn = false;
  int _interval = 55, _burst = 40;
  int _refilledAt = 0; // when a whole burst is available again
  int _pausedUntil = 0, _jumpedAt = -1000;
  Alarm? _alarm;

  /// Calls [send] when its turn has come. An [exempt] command does not wait for an overload to end.
  void add(bool Function(int round) send, {required bool bulk, required bool exempt}) {
    (bulk ? _bulk : _interactive).add((send: send, isExempt: exempt));
    _drain();
  }

  /// Records the reply to a command that was sent in [round].
  void record(int round, String scope, MusterException? error) {
    if (_overload.record(round, scope, error)) pause(0); // a backoff does not end with a burst
    _alarm?.cancel();
    // Not at once, because the link has yet to handle the answer.
    if (_interactive.isNotEmpty || _bulk.isNotEmpty) _alarm = _scheduler.after(0, _drain);
  }

  void _drain() {
    _alarm?.cancel();
    while (_interactive.isNotEmpty || _bulk.isNotEmpty) {
      final held = _overload.delay;
      final exempt = held > 0 ? _interactive.followedBy(_bulk).where((next) => next.isExempt).firstOrNull : null;
      final delay = max(_delay(), exempt == null ? held : 0);
      if (delay > 0) {
        _alarm = _scheduler.after(delay, _drain);
        return;
      }
      _interactiveTurn = !_interactiveTurn;
      final lane = _bulk.isEmpty || (_interactiveTurn && _interactive.isNotEmpty) ? _interactive : _bulk;
      final next = exempt ?? lane.removeFirst();
      if (exempt != null && !_interactive.remove(exempt)) _bulk.remove(exempt);
      if (!next.send(_overload.round)) continue;
      _refilledAt += _interval;
      if (!next.isExempt) _overload.sent();
    }
  }

  int _delay() {
    final now = _scheduler.now;
    _refilledAt = max(_refilledAt, now);
    return max(_pausedUntil, _refilledAt - (_burst - 1) * _interval) - now;
  }

  /// Returns whether a command that cannot wait may be sent now. One a second may jump the queue.
  bool admitNow() {
    if (_delay() > 0 && _scheduler.now - _jumpedAt < 1000) return false;
    _jumpedAt = _scheduler.now;
    _refilledAt += _interval;
    return true;
  }

  /// Sends nothing for [ms], and no burst after that.
  void pause(int ms) {
    _pausedUntil = _scheduler.now + ms;
    _refilledAt = max(_refilledAt, _scheduler.now + _burst * _interval);
  }

  /// Halves the rate, because the server has a lower limit than the default.
  void slowDown() {
    _interval = min(_interval * 2, 1000);
    _burst = max(_burst ~/ 2, 1);
  }
}
