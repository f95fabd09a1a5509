import 'dart:async';

import '../wire.g.dart';
import 'engine.dart';
import 'scheduler.dart';

/// Follows the app's life cycle, if the app has opted in.
///
/// In the background, the client is awake only while it has work, and at most until a deadline. While it is asleep, it
/// has neither a socket nor a timer.
final class Lifecycle {
  Lifecycle(this._engine);

  static const _drainMs = 5000; // for the work from the foreground
  static const _callMs = 10000; // for a call in the background, which may have to connect first

  final Engine _engine;
  StreamSubscription<bool>? _subscription;
  bool _isBackground = false;
  Alarm? _deadline, _idleCheck;
  Alarm? _finishing; // the deadline for which the last report is on its way

  bool get _isAsleep => _engine.scheduler.isPaused;

  bool get _hasWork =>
      _engine.session.isRunning &&
      (!_engine.writes.isIdle || !_engine.term.isIdle || _engine.listSync.isPaging || !_engine.windowSync.isIdle);

  void follow(Stream<bool> isForeground, void Function() onForeground) {
    dispose();
    _subscription = isForeground.distinct().listen((value) => value ? onForeground() : _enterBackground());
  }

  void _enterBackground() {
    if (_isBackground) return;
    _isBackground = true;
    _engine.activity
      ..isAway = true
      ..isBackground = true;
    _engine.writes.sendReadsNow();
    _stayAwake(_drainMs);
  }

  /// Leaves the background. The caller resumes the session.
  void enterForeground() {
    _isBackground = false;
    _deadline?.cancel();
    _idleCheck?.cancel();
    _engine.activity.isAway = false;
    _engine.scheduler.resume();
  }

  /// Connects for a call that is made in the background.
  void callStarted() {
    if (!_isBackground) return;
    final wasAsleep = _isAsleep;
    _engine.scheduler.resume();
    if (wasAsleep) _engine.session.resume();
    _stayAwake(_callMs);
  }

  /// Like [callStarted], but does not postpone the deadline, because the client also makes queries of its own.
  void queryStarted() {
    if (_isAsleep) callStarted();
  }

  void _stayAwake(int ms) {
    _deadline?.cancel();
    _deadline = _engine.scheduler.after(ms, () {
      _engine.activity.reportAway();
      _sleep();
    });
    workEnded();
  }

  /// Sleeps unless work is left. It waits for one turn of the event loop, in which a caller can make their next call.
  void workEnded() {
    if (!_isBackground || _isAsleep || (_idleCheck?.isActive ?? false)) return;
    _idleCheck = _engine.scheduler.after(0, () => _hasWork ? null : _finish());
  }

  /// Reports `away` again, because the server counts a write as input. A command that is followed by the close can be
  /// lost, so this waits for its reply.
  void _finish() {
    final link = _engine.session.link, deadline = _deadline;
    if (link == null) return _sleep();
    if (_finishing == deadline) return;
    _finishing = deadline;
    void answered(Object? _) {
      if (_finishing == deadline) _finishing = null;
      if (deadline!.isActive && !_hasWork) _sleep(); // a new call or the foreground cancels the deadline
    }

    link.call(const Activity(away: true), urgent: true, onReply: answered, onError: answered);
  }

  void _sleep() {
    _deadline?.cancel();
    _idleCheck?.cancel();
    _engine.outbox?.acknowledge();
    _engine.session.suspend();
    _engine.scheduler.pause();
    _engine.whenSaved().ignore();
  }

  void dispose() => _subscription?.cancel().ignore();
}
