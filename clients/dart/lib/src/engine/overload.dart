import 'dart:math';

import '../errors.dart';
import 'scheduler.dart';

/// Makes the client back off as a whole: after a `BUSY`, commands wait for one deadline, and then go one at a time
/// until the server accepts one. See "Back off together" in docs/internals/writing-an-sdk.md.
final class Overload {
  Overload(this._scheduler);

  static const _maxLevel = 4; // for a jitter of up to 3.2 s
  static const _probeMs = 1000; // how long an unanswered probe holds up the next one

  final Scheduler _scheduler;
  bool _isProbing = false;
  int _level = 0, _jitter = 0, _until = 0;
  String? _suspect; // the scope whose BUSY began the last wait

  /// Counts the waits. A reply to a command from an earlier round reveals nothing new about the load.
  int round = 0;

  /// How long commands must still wait.
  int get delay => _isProbing ? _until - _scheduler.now : 0;

  /// Notes that a command was sent, which is a probe if the client is backing off.
  void sent() => _until = _scheduler.now + _probeMs;

  /// Records the reply to a command that was sent in [sentIn], and returns whether it ends the backoff.
  bool record(int sentIn, String scope, MusterException? error) {
    final wasProbing = _isProbing;
    if (error == null || error.code != Codes.busy) {
      if (sentIn != round) return false;
      _isProbing = false;
      _level = max(_level - 1, 0);
      if (scope == _suspect) _suspect = null;
      return wasProbing;
    }
    if (sentIn == round && (wasProbing || scope != _suspect)) {
      round++;
      _isProbing = true;
      _suspect = scope;
      _jitter = _scheduler.backoff(_level);
      _until = 0;
      _level = min(_level + 1, _maxLevel);
    }
    _until = max(_until, _scheduler.now + error.reply.retryAfterMs + _jitter);
    return false;
  }
}
