import 'dart:async';
import 'dart:convert';
import 'dart:math';

import '../errors.dart';
import '../message.dart';
import '../transport.dart';
import '../wire.g.dart';
import 'pacer.dart';
import 'scheduler.dart';
import 'session.dart';
import 'stall.dart';

typedef OnError = void Function(MusterException error);

/// A command on a [Link], from when it waits for the rate limit until its reply.
final class Call {
  Call._(this._spec, this._body, this._options, this._onReply, this._onError);

  final RequestSpec<Message> _spec;
  final Json _options;
  final void Function(Message reply) _onReply;
  final OnError _onError;
  final Json _body;
  int _id = 0;
  int? _round; // of the overload when the command was sent, unless it was exempt or urgent
  bool _bulk = false;
  Alarm? _alarm;

  /// Whether the server may have processed the command.
  bool sent = false;

  /// Whether the server owes a reply. `connect` and `ping` have their own timeouts.
  bool get _isOwed => sent && _spec.method != 'connect' && _spec.method != 'ping';

  /// What a `BUSY` may be limited to.
  String get _scope => '${_body['room'] ?? _spec.method}';

  late final String? _subject = () {
    if (!_spec.lastWins) return null;
    return jsonEncode([_spec.method.split('.').first, _body['user'], _body['room'], _body['id'], _body['key']]);
  }();
}

/// One socket: its commands, their replies, and the detection of a dead connection.
///
/// Replies and pushes are passed on synchronously, in the order in which they arrive. Errors follow in a microtask.
final class Link implements SocketListener {
  Link(Transport transport, Uri url, this._session, this._scheduler, this._pacer) {
    _socket = transport.open(url, this);
    _watchdog = _scheduler.after(replyMs, _giveUp);
  }

  static const replyMs = 10000;
  static const _pingSlackMs = 1000, _probeMs = 2000;
  static const _maxCalls = 5000;
  static const _quietFailures = 5; // a command that fails this often in a row is reported, and still retried

  final Session _session;
  final Scheduler _scheduler;
  final Pacer _pacer;
  final _calls = <int, Call>{};
  final _failures = <(String, String), int>{}; // in a row, by method and scope
  late final MusterSocket _socket;
  late final _stall = Stall(
    _scheduler,
    _session.patience,
    bytesAhead: () => _owed.fold(_incomingBytes, (sum, call) => sum + utf8.encode(jsonEncode(call._body)).length),
    beatMs: () => _closed || _session.engine.activity.isBackground ? 0 : _beatMs,
    // The server may have rate limited the first request for beats.
    ping: (onReply) => call(Ping(beats: _beatMs > 0), urgent: true, onReply: (_) => onReply()),
    openSpare: _session.openSpare,
  );
  late Alarm _watchdog;
  int _lastId = 0, _receivedAt = 0, _sentAt = 0;
  int _pingMs = 0; // 0 until the server has accepted the connect
  int _beatMs = 0; // the longest time between beats; 0 if the server sends none
  int _incomingBytes = 0; // the size of the next frame, if a beat has announced it
  bool _probing = false, _closed = false;

  bool isOpen = false;

  /// What the server announced before it closed the socket.
  DisconnectPush? farewell;

  /// The error with which the server has answered the connect.
  ErrorReply? rejection;

  /// Whether a newer socket of this client has asked for the session.
  bool superseded = false;

  bool get isAccepted => _pingMs > 0;

  bool get isStalled => _stall.isActive;

  Iterable<Call> get _owed => _calls.values.where((call) => call._isOwed);

  void accept(ConnectReply reply) {
    _pingMs = reply.pingMs > 0 ? reply.pingMs : 20000;
    _beatMs = reply.beatMs;
    if (_beatMs > 0) notify(const Ping(beats: true));
    _watch();
  }

  /// Tells the server whether the app is in the background, where it gets no beats.
  void reportState({required bool inactive}) {
    notify(ClientState(inactive: inactive));
    _stall.expectBeat();
  }

  /// Sends a command when the rate limit allows it. A [bulk] command does not delay the others, and an [urgent] one
  /// ignores the limit. For a reply in several parts, [onReply] receives each.
  Call call<R extends Message>(
    Request<R> request, {
    void Function(R reply)? onReply,
    OnError? onError,
    Json? body,
    Json options = const {},
    bool bulk = false,
    bool urgent = false,
  }) {
    final call = Call._(
      request.spec,
      body ?? request.toJson(),
      options,
      (reply) => onReply?.call(reply as R),
      onError ?? (_) {},
    );
    // A command must not overtake an earlier one about its subject, so it waits in the same lane.
    final earlier = call._subject == null ? null : _calls.values.where((c) => c._subject == call._subject).lastOrNull;
    call._bulk = earlier?._bulk ?? bulk;
    if (_closed) {
      _fail(call, _disconnected());
    } else if (_calls.length >= _maxCalls) {
      _fail(call, clientError('QUEUE_FULL', 'too many commands are waiting', retryable: true));
    } else {
      _enqueue(call, urgent: urgent);
    }
    return call;
  }

  /// Sends a command at once, without asking for a reply.
  void notify(Request<Message> request) => _send(jsonEncode({request.spec.method: request.toJson()}));

  /// Like [notify], but drops the command if the rate limit has no room for it.
  void offer(Request<Message> request) {
    if (_pacer.admitNow()) notify(request);
  }

  /// Removes a command that has not been sent, and returns whether it did.
  bool withdraw(Call call) {
    if (call.sent || _calls[call._id] != call) return false;
    _forget(call);
    return true;
  }

  /// Gives the call a new ID, so that a late reply to an earlier attempt is ignored.
  void _enqueue(Call call, {bool urgent = false}) {
    _forget(call);
    final id = call._id = ++_lastId;
    call.sent = false;
    _calls[id] = call;
    if (urgent) {
      _transmit(id, null);
    } else {
      final exempt = call._spec.skipsBackoff;
      _pacer.add((round) => _transmit(id, exempt ? null : round), bulk: call._bulk, exempt: exempt);
    }
  }

  bool _transmit(int id, int? round) {
    final call = _calls[id];
    if (call == null) return false;
    final method = call._spec.method;
    call.sent = true;
    call._round = round;
    call._alarm = _scheduler.after(
      replyMs,
      () => _fail(call, clientError('TIMEOUT', '$method timed out', retryable: true)),
    );
    if (call._isOwed) _stall.expectReply();
    _send(jsonEncode({'id': id, ...call._options, method: call._body}));
    return true;
  }

  void _send(String frame) {
    _sentAt = _scheduler.now;
    if (!_closed) _socket.send(frame);
  }

  void _forget(Call call) {
    call._alarm?.cancel();
    _calls.remove(call._id);
  }

  void _fail(Call call, MusterException error) {
    _forget(call);
    final isExpected = error.code == Codes.busy || error.code == Codes.rateLimited || call._spec.method == 'cast';
    if (error.retryable && !isExpected && !_closed) _countFailure(call, error);
    scheduleMicrotask(() => call._onError(error));
  }

  void _countFailure(Call call, MusterException error) {
    final method = call._spec.method;
    if (_failures.update((method, call._scope), (count) => count + 1, ifAbsent: () => 1) != _quietFailures) return;
    final message = '$method has failed $_quietFailures times, and is still being retried: ${error.message}';
    _session.engine.report(MusterException(error.reply.copyWith(message: message)));
  }

  @override
  void onOpen() {
    if (_closed) return;
    isOpen = true;
    _watchdog.cancel(); // the connect command has its own timeout
    _session.opened(this);
  }

  @override
  void onFrame(String frame) {
    if (_closed) return;
    _receivedAt = _scheduler.now;
    _incomingBytes = 0;
    if (_probing) _watch();
    for (final line in frame.split('\n')) {
      if (_closed || line.isEmpty) continue;
      try {
        _receive(readObject(jsonDecode(line)));
      } on FormatException catch (error) {
        _session.engine.report(_badMessage(error));
      }
    }
    _stall.reset(owed: _owed.isNotEmpty);
    // The server's ping can be stuck behind a lot of data.
    if (isAccepted && _receivedAt - _sentAt >= _pingMs + _pingSlackMs) _send('{}');
  }

  void _receive(Json json) {
    final id = readInt(json['id']);
    final error = json['error'] == null ? null : MusterException(ErrorReply.fromJson(readObject(json['error'])));
    if (id != 0) {
      final call = _calls[id];
      if (call == null) return;
      if (call._round case final round? when error?.code != Codes.rateLimited) _pacer.record(round, call._scope, error);
      error == null ? _complete(call, json) : _reject(call, error);
    } else if (json['push'] != null) {
      final push = Push.fromJson(readObject(json['push']));
      if (push.beat case final beat?) {
        _incomingBytes = beat.nextBytes;
      } else {
        _session.pushed(this, push);
      }
    } else if (error != null) {
      // Commands without an ID, such as `typing`, are not worth repeating.
      if (error.code != Codes.rateLimited && error.code != Codes.busy) _session.engine.report(error);
    } else if (json.isEmpty) {
      _send('{}');
    }
  }

  void _complete(Call call, Json json) {
    final Message reply;
    try {
      reply = call._spec.decodeReply(readObject(json[call._spec.method]));
    } on FormatException catch (error) {
      return _fail(call, _badMessage(error));
    }
    if (reply is! WatchReply && reply is! QueryReply || reply.toJson()['done'] == true) _forget(call);
    _failures.remove((call._spec.method, call._scope));
    call._onReply(reply);
  }

  void _reject(Call call, MusterException error) {
    if (call._spec.method == 'connect') rejection = error.reply; // the close can arrive before the call's callback runs
    if (error.code != Codes.rateLimited || !isAccepted || call._spec.method == 'cast') return _fail(call, error);
    final delay = error.reply.retryAfterMs > 0 ? error.reply.retryAfterMs : 1000;
    if (call._subject == null) {
      if (_isSharedLimit(call._spec.method, delay)) _pacer.pause(min(delay, 1000));
      call.sent = false;
      call._alarm?.cancel();
      call._alarm = _scheduler.after(delay, () => _enqueue(call));
      return;
    }
    // Later commands about the same subject may have overtaken this one, so they are repeated too.
    _pacer.pause(delay);
    _calls.values.where((c) => c._id >= call._id && c._subject == call._subject).toList().forEach(_enqueue);
  }

  /// Whether a `RATE_LIMITED` also concerns other commands. Searches, slow mode and join codes have limits of their
  /// own, and the last two ask for longer waits than the budgets of a connection or user.
  static bool _isSharedLimit(String method, int delay) => switch (method) {
    'search' => false,
    'send' || 'room.join' => delay <= 250,
    _ => true,
  };

  /// Waits briefly for the close that follows a rejected connect, because only its code reveals a revocation.
  void awaitClose() {
    _watchdog.cancel();
    if (!_closed) _watchdog = _scheduler.after(_probeMs, _giveUp);
  }

  /// Probes the server once it has been silent for longer than its pings allow.
  void _watch() {
    _probing = false;
    _watchdog.cancel();
    final remaining = _receivedAt + _pingMs + _pingSlackMs - _scheduler.now;
    remaining > 0 ? _watchdog = _scheduler.after(remaining, _watch) : probe();
  }

  /// Gives up the connection unless the server sends something within 2 seconds.
  void probe() {
    if (_probing || _closed || !isAccepted) return;
    _probing = true;
    _watchdog.cancel();
    _watchdog = _scheduler.after(_probeMs, _giveUp);
    _session.askTime(this);
  }

  void _giveUp() => onClose(Codes.silent, 'the server does not respond');

  @override
  void onClose(int code, String reason) {
    if (_closed) return;
    discard(code);
    _session.lost(this, code, reason);
  }

  /// Closes the socket and fails its commands, without notifying the session.
  void discard([int code = 0]) {
    if (_closed) return;
    _closed = true;
    _watchdog.cancel();
    _stall.reset(owed: false);
    _socket.close();
    for (final call in _calls.values.toList()) {
      final isSuspect = call.sent && Codes.isUnreadable(code);
      _fail(call, isSuspect ? clientError('UNREADABLE', 'closed with code $code', retryable: true) : _disconnected());
    }
  }

  static MusterException _disconnected() =>
      clientError('DISCONNECTED', 'the connection was lost before the reply', retryable: true);

  static MusterException _badMessage(FormatException error) =>
      clientError('BAD_MESSAGE', 'invalid message from the server: ${error.message}');
}
