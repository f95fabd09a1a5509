part of 'client.dart';

/// Writes the text of a streamed message. Get one from [Chat.openStream]. It keeps the message open until [end].
final class MessageWriter {
  MessageWriter._(this._owner, this._message) {
    _flushLater();
  }

  /// The server abandons a stream after three times as long without a chunk.
  static const _keepAliveMs = 20000;

  /// UTF-16 units, which fit in a frame however they are escaped.
  static const _chunkLength = 8192;

  final _Owner _owner;
  final Append _message;
  late Alarm _keepAlive;
  Future<void>? _sending;
  MusterException? _error;
  var _unsent = '', _at = 0, _isEnding = false;

  /// The message's offset.
  int get offset => _message.offset;

  /// Adds text, without waiting for the server. It throws the error of an earlier chunk, such as `EXPIRED` after
  /// someone has stopped the message.
  void write(String text) {
    if (_error case final error?) throw error;
    if (_isEnding) throw StateError('the message has ended');
    _unsent += text;
    if (_sending == null && _nextChunk().isNotEmpty) _flush();
  }

  /// Ends the message once its text is stored. [outcome] is `done`, `failed`, `stopped` or `abandoned`. [body] and
  /// [preview] replace the message's. It fails with `EXPIRED` if the message has ended in another way.
  Future<void> end({String outcome = 'done', Object? body, String preview = ''}) async {
    _isEnding = true;
    await _sending;
    _keepAlive.cancel();
    if (_error case final error? when outcome == 'done') throw error;
    await _owner.call(_message.copyWith(at: _at, end: true, outcome: outcome, body: body, preview: preview));
  }

  /// Returns the start of the unsent text, without splitting a surrogate pair.
  String _nextChunk() {
    final length = _unsent.length.clamp(0, _chunkLength);
    final splits = length > 0 && _unsent.codeUnitAt(length - 1) & 0xfc00 == 0xd800;
    return _unsent.substring(0, splits ? length - 1 : length);
  }

  void _flushLater() => _keepAlive = _owner._engine.scheduler.after(_keepAliveMs, _flush);

  void _flush() => _sending = _sendUnsent();

  /// Sends at least one chunk, which is empty if it only keeps the stream alive.
  Future<void> _sendUnsent() async {
    _keepAlive.cancel();
    try {
      AppendReply reply;
      do {
        final text = _nextChunk();
        _unsent = _unsent.substring(text.length);
        reply = await _owner.call(_message.copyWith(at: _at, text: text));
        _at += utf8.encode(text).length;
      } while (_nextChunk().isNotEmpty);
      if (reply.outcome.isEmpty) _flushLater();
    } on MusterException catch (error) {
      _error = error;
    }
    _sending = null;
  }
}
