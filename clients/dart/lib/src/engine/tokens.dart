import 'dart:async';
import 'dart:convert';
import 'dart:math';

import '../errors.dart';
import '../wire.g.dart';
import 'link.dart';
import 'scheduler.dart';
import 'session.dart';

/// The app of a token without the claim `app`.
const defaultApp = 'default';

/// A user in a Muster app. A part that is unknown is empty.
typedef Who = ({String app, String user});

extension WhoMethods on Who {
  /// Whether the two differ in a part that both know.
  bool contradicts(Who other) {
    bool differ(String a, String b) => a.isNotEmpty && b.isNotEmpty && a != b;
    return differ(app, other.app) || differ(user, other.user);
  }

  String get description => app.isEmpty || app == defaultApp ? '"$user"' : '"$user" in the app "$app"';
}

/// Returns the string and integer claims of a JWT without verifying it. An opaque token has none.
Map<String, String> claimsOf(String token) {
  try {
    final payload = base64Url.decode(base64Url.normalize(token.split('.').elementAtOrNull(1) ?? ''));
    if (jsonDecode(utf8.decode(payload)) case final Map<String, Object?> claims) {
      return {
        for (final MapEntry(:key, :value) in claims.entries)
          if (value is String || value is int) key: '$value',
      };
    }
  } on FormatException {
    // The server reports what is wrong with it.
  }
  return const {};
}

/// Returns whom a JWT probably names. An opaque token names nobody.
Who hintOf(String token) {
  final claims = claimsOf(token);
  return (app: claims['app'] ?? (claims.isEmpty ? '' : defaultApp), user: claims['sub'] ?? '');
}

/// Holds the session's token, and replaces it before it expires.
final class Tokens {
  Tokens(this._source, this._session, this._scheduler);

  static const _maxLength = 8192;

  final FutureOr<String> Function() _source;
  final Session _session;
  final Scheduler _scheduler;
  String? _current;
  int _expiresAt = 0; // by the server's clock; 0 if it is unknown or never
  int? _renewAt;
  List<String> _denied = const []; // the subscriptions that the last refresh took away
  Alarm? _renewal;

  /// The token to connect with, or null if a new one is needed.
  String? get usable => _expiresAt == 0 || _session.serverTime < _expiresAt ? _current : null;

  void use(String? token, [int expiresAt = 0]) {
    _current = token;
    _expiresAt = expiresAt;
    _renewAt = null;
  }

  /// Calls the app's token function. Throws `NO_TOKEN` if that fails.
  Future<String> fetch() async {
    final timedOut = Completer<String>();
    final deadline = _scheduler.after(Link.replyMs, () => timedOut.completeError(TimeoutException('no token in 10 s')));
    try {
      final token = await Future.any([Future.sync(_source), timedOut.future]);
      // A captive portal can answer with its own page.
      if (token.isEmpty || token.length > _maxLength) throw const FormatException('the result is not a token');
      return token;
    } on Object catch (error) {
      throw clientError('NO_TOKEN', 'the token function failed: $error', retryable: true, cause: error);
    } finally {
      deadline.cancel();
    }
  }

  /// Plans the next refresh. Call it whenever the server's time is known anew, because timers pause during sleep.
  void scheduleRenewal(Link link) {
    cancelRenewal();
    final now = _session.serverTime, left = _expiresAt - now;
    if (left <= 0) return; // it never expires, or the server is about to close the socket
    final at = _renewAt ??= now + max(1000, left - min(60000, left ~/ 2));
    _renewal = _scheduler.after(max(at - now, 0), () => _renew(link));
  }

  void cancelRenewal() => _renewal?.cancel();

  Future<void> _renew(Link link) async {
    _renewAt = null;
    void failed(MusterException error) {
      if (link != _session.link) return;
      _session.engine.report(error);
      scheduleRenewal(link);
    }

    try {
      final token = await fetch();
      link.call(
        Refresh(token: token),
        onReply: (reply) => _refreshed(link, token, reply),
        onError: (error) {
          if (error.code != Codes.permissionDenied || link != _session.link) return failed(error);
          use(token); // it is for another user or device
          _session.reconnect();
        },
      );
    } on MusterException catch (error) {
      failed(error);
    }
  }

  void _refreshed(Link link, String token, RefreshReply reply) {
    use(token, reply.expAt);
    scheduleRenewal(link);
    // A connect subscribes to everything again.
    if (_denied.any((name) => !reply.denied.contains(name))) _session.dialAfter(0);
    _denied = reply.denied;
    _session.engine.refreshed(reply.denied);
  }
}
