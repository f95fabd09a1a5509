import 'dart:async';

import 'errors.dart';

/// A value that changes over time, and the stream of its changes.
///
/// Each listener first receives the current value. Changes in quick succession can arrive as one event. The stream
/// never emits an error. In Flutter, use `StreamBuilder(stream: live, initialData: live.value, ...)`.
abstract base class Live<T> extends Stream<T> {
  /// The current value.
  T get value;

  @override
  bool get isBroadcast => true;
}

/// How far a [LiveView] can be trusted.
enum ViewStatus {
  /// Nothing has been loaded yet, with or without a connection.
  loading,

  /// The value is what the server has, which may be nothing.
  ready,

  /// The value is from earlier, because there is no connection or the client is catching up.
  stale,

  /// The value can't be loaded, and has nothing from the server. [LiveView.error] says why.
  failed,
}

/// A [Live] copy of the server's state. Its [status] tells an empty value from one that is still loading.
abstract base class LiveView<T> extends Live<T> {
  /// The status of [value]. Listening to it counts as listening to the value.
  Live<ViewStatus> get status;

  /// Why the status is [ViewStatus.failed], or null.
  MusterException? get error;
}

/// A [Live] whose value is computed on demand, and by default cached until [changed] is called.
base class Computed<T> extends Live<T> {
  Computed(this._compute, {this.onListen, this.onCancel, bool isCached = true}) : _isCached = isCached;

  /// Called when the first listener arrives, and when the last one leaves.
  final void Function()? onListen, onCancel;

  final T Function() _compute;
  final bool _isCached;
  final _listeners = <MultiStreamController<T>>{};
  (T,)? _cached;
  bool _scheduled = false, _closed = false;

  bool get hasListener => _listeners.isNotEmpty;

  @override
  T get value => _isCached ? (_cached ??= (_compute(),)).$1 : _compute();

  /// Notifies the listeners in a microtask, so that they never see half of an update.
  void changed() {
    _cached = null;
    if (_scheduled || _closed || !hasListener) return;
    _scheduled = true;
    scheduleMicrotask(_emit);
  }

  void _emit() {
    if (!_scheduled) return;
    _scheduled = false;
    for (final listener in _listeners) {
      listener.add(value);
    }
  }

  /// Emits a pending change and ends the stream.
  void close() {
    _emit();
    _closed = true;
    for (final listener in _listeners.toList()) {
      listener.close().ignore();
    }
  }

  @override
  StreamSubscription<T> listen(
    void Function(T value)? onData, {
    Function? onError,
    void Function()? onDone,
    bool? cancelOnError,
  }) => Stream<T>.multi(_add).listen(onData, onError: onError, onDone: onDone, cancelOnError: cancelOnError);

  void _add(MultiStreamController<T> listener) {
    listener.add(value);
    if (_closed) return listener.close().ignore();
    _listeners.add(listener);
    listener.onCancel = () {
      if (_listeners.remove(listener) && !hasListener) onCancel?.call();
    };
    if (_listeners.length == 1) onListen?.call();
  }
}

/// A [Live] that stores its value.
final class Variable<T> {
  Variable(this._value);

  late final live = Computed<T>(() => _value);
  T _value;

  T get value => _value;

  set value(T value) {
    if (value == _value) return;
    _value = value;
    live.changed();
  }
}

/// A [Live] for each key. It holds memory only for the keys that have listeners.
final class LiveMap<T> {
  LiveMap(this._compute, {this.onListen, this.onCancel});

  final void Function(String key)? onListen, onCancel;
  final T Function(String key) _compute;
  final _listened = <String, Computed<T>>{};
  bool _closed = false;

  Live<T> operator [](String key) => _Entry(this, key);

  void changed(String key) => _listened[key]?.changed();

  void close() {
    _closed = true;
    for (final live in _listened.values.toList()) {
      live.close();
    }
  }

  Stream<T> _streamOf(String key) {
    if (_closed) return Stream.value(_compute(key));
    return _listened[key] ??= Computed(
      () => _compute(key),
      onListen: () => onListen?.call(key),
      onCancel: () {
        _listened.remove(key);
        onCancel?.call(key);
      },
    );
  }
}

/// Entries for the same key are equal, so that a StreamBuilder keeps its subscription when its widget is rebuilt.
final class _Entry<T> extends Live<T> {
  _Entry(this._map, this._key);

  final LiveMap<T> _map;
  final String _key;

  @override
  T get value => _map._compute(_key);

  @override
  StreamSubscription<T> listen(
    void Function(T value)? onData, {
    Function? onError,
    void Function()? onDone,
    bool? cancelOnError,
  }) => _map._streamOf(_key).listen(onData, onError: onError, onDone: onDone, cancelOnError: cancelOnError);

  @override
  bool operator ==(Object other) => other is _Entry<T> && other._map == _map && other._key == _key;

  @override
  int get hashCode => Object.hash(_map, _key);
}
