import 'dart:async';

import '../cancellation.dart';
import '../errors.dart';
import '../message.dart';
import 'encoding.dart';
import 'engine.dart';
import 'link.dart';
import 'tokens.dart';

/// The ways in which a session ends. See "Sessions" in docs/internals/writing-an-sdk.md.
enum Ending {
  /// The app has closed the client, or another client has taken over the session. Queued writes stay stored.
  close,

  /// The server has refused the connection, or the token is another user's. The writes that fail are removed.
  refusal,

  /// All of the user's writes are removed.
  signOut,
}

/// The time from `connect` until the client is closed. No call outlives its term, so a reply
/// for one user never reaches the next.
final class Term {
  Term(this._engine, [this.ended]);

  final Engine _engine;
  final _running = <Completer<void>>{};
  final _offline = <Completer<void>, void Function(Link link)>{}; // queries that wait for a connection

  /// The user, once they are known.
  String? user;

  /// Until then, whom the last token names.
  Who? hint;

  /// Why the term has ended, or null while it lasts.
  MusterException? ended;

  /// Whether no call is running.
  bool get isIdle => _running.isEmpty;

  void end(MusterException reason) {
    ended = reason;
    for (final result in _running) {
      if (!result.isCompleted) result.completeError(reason);
    }
  }

  /// Returns the result that [start] produces. It fails earlier if the term ends or the call is cancelled, so [start]
  /// must check `isCompleted`.
  Future<T> run<T>(Cancellation? cancellation, void Function(Completer<T> result) start) {
    if (ended case final reason?) return Future.error(reason);
    final result = Completer<T>();
    _running.add(result);
    final stopListening = cancellation?.onCancel(() {
      if (!result.isCompleted) result.completeError(cancelledError());
    });
    if (!result.isCompleted) start(result);
    return result.future.whenComplete(() {
      _running.remove(result);
      _offline.remove(result);
      stopListening?.call();
      _engine.lifecycle.workEnded();
    });
  }

  /// Returns the result of [call], unless its user has signed out by then. One event can bring a reply and revoke the
  /// session, and the caller would then store that user's data again.
  Future<T> unlessSignedOut<T>(Future<T> call) async {
    final signOuts = _engine.identity.signOuts;
    final result = await call;
    if (ended case final reason? when signOuts != _engine.identity.signOuts) throw reason;
    return result;
  }

  Future<void> sleep(int ms, Cancellation? cancellation) => run(cancellation, (result) {
    _engine.scheduler.after(ms, () {
      if (!result.isCompleted) result.complete();
    });
  });

  /// Sends a command that changes nothing. It waits for a connection, and is retried until it has a final result. For
  /// a reply in several parts, [isLast] receives each.
  Future<R> query<R extends Message>(
    Request<R> request, {
    Cancellation? cancellation,
    bool Function(R part)? isLast,
    bool bulk = false,
  }) async {
    final body = freeze(request);
    final answered = run<R>(cancellation, (result) {
      var failures = 0, unreadable = 0;
      void attempt(Link? link) {
        if (result.isCompleted) return;
        if (link == null) {
          _offline[result] = attempt;
          return;
        }
        link.call(
          request,
          body: body,
          bulk: bulk,
          onReply: (reply) {
            if (!result.isCompleted && (isLast?.call(reply) ?? true)) result.complete(reply);
          },
          onError: (error) {
            if (result.isCompleted) return;
            // The first closes can be due to another command.
            if (!error.retryable || (error.name == 'UNREADABLE' && ++unreadable == 3)) {
              return result.completeError(error);
            }
            if (error.name == 'DISCONNECTED') return attempt(_engine.session.link);
            final delay = _engine.scheduler.backoff(failures++, error.reply.retryAfterMs);
            _engine.scheduler.after(delay, () => attempt(_engine.session.link));
          },
        );
      }

      _engine.lifecycle.queryStarted();
      attempt(_engine.session.link);
    });
    return unlessSignedOut(answered);
  }

  void connected(Link link) {
    final waiting = _offline.values.toList();
    _offline.clear();
    for (final attempt in waiting) {
      attempt(link);
    }
  }
}
