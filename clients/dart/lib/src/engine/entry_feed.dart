import 'dart:async';
import 'dart:math';

import '../errors.dart';
import '../wire.g.dart';
import 'engine.dart';
import 'entries.dart';
import 'log.dart';

/// Passes the entries of one log to the app's listeners, once and in order. When the log skips a long gap, the feed
/// falls behind it, and reads pages in the background until it has caught up.
final class EntryFeed {
  EntryFeed(this._engine, this._log);

  final Engine _engine;
  final Log _log;
  int? _behind; // the last offset emitted, while that is not the log's
  bool _isReading = false;

  /// Takes the log's next entry.
  void add(RoomMessage entry) {
    _behind == null ? _emit([entry]) : resume();
  }

  /// Notes that the log skips the entries after an offset.
  void fallBehind(int after) => _behind ??= after;

  /// Notes that the offsets after [began] are used again.
  void rewind(int began) {
    if (_behind case final behind?) _behind = min(behind, began);
  }

  /// Continues reading the gap, if there is one.
  void resume() {
    if (_behind != null && !_isReading) unawaited(_read());
  }

  Future<void> _read() async {
    _isReading = true;
    try {
      while (_behind! < _log.last && _engine.entries.hasListener && !_log.hasEnded) {
        final after = _behind!;
        final page = await _engine.rooms.catchUp.inTurn(() => _requestPage(after));
        if (page == null) return;
        if (page.epoch != _log.epoch) return _log.catchUp(); // its reply resumes the feed
        if (after != _behind) continue;
        final end = _behind = page.to > after ? min(page.to, _log.last) : _log.last;
        _emit(page.messages.where((entry) => entry.offset > after && entry.offset <= end));
      }
      _behind = null;
    } on MusterException catch (error) {
      _behind = null;
      if (!Codes.isGone(error.code)) _engine.report(error);
    } finally {
      _isReading = false;
    }
  }

  /// Makes one attempt, so that a room that is unavailable does not hold up the others. Returns null if the feed
  /// resumes later: after a backoff, or with the next connection.
  Future<HistoryReply?> _requestPage(int after) {
    final link = _engine.session.link, result = Completer<HistoryReply?>();
    if (link == null) return Future.value();
    link.call(
      History(room: _log.id, after: after, limit: Log.pageSize),
      bulk: true,
      onReply: result.complete,
      onError: (error) {
        if (!error.retryable) return result.completeError(error);
        result.complete(null);
        // A socket that has replaced this one found the feed busy.
        final current = _engine.session.link;
        if (current != null) _engine.session.retryOrReport(current, error, resume);
      },
    );
    return result.future;
  }

  void _emit(Iterable<RoomMessage> entries) {
    for (final entry in entries) {
      if (!_log.hasEnded && !_engine.entries.isClosed && !isPlaceholder(entry)) _engine.entries.add(entry);
    }
  }
}
