import 'dart:convert';

import '../queue_store.dart';
import 'identity_storage.dart';
import 'store_access.dart';
import 'store_part.dart';
import 'write.dart';

/// The queue in the app's [QueueStore], with one line for each write.
final class SavedQueue {
  SavedQueue(this._access);

  final StoreAccess _access;

  bool get exists => _access.exists;

  /// Completes when all operations so far have ended.
  Future<void> get idle => _access.idle;

  Future<List<Write>> load(IdentityStorage owner) async {
    final writes = <Write>[];
    await owner.useQueue((part) async {
      for (final line in LineSplitter.split(await _text(part))) {
        try {
          writes.add(Write.decode(line));
        } on FormatException catch (error) {
          _access.failed(error);
        }
      }
    });
    return writes;
  }

  Future<void> replace(IdentityStorage owner, List<Write> writes) {
    if (!exists) return idle;
    final text = _encode(writes);
    return owner.useQueue((part) => part.save(Stores.queueKey, text));
  }

  /// Adds writes behind those that are stored, and removes the lines in [without].
  Future<void> append(IdentityStorage owner, List<Write> writes, {required Set<String> without}) {
    final text = _encode(writes);
    return owner.useQueue((part) async {
      final stored = LineSplitter.split(await _text(part)).where((line) => !without.contains(line));
      await part.save(Stores.queueKey, [...stored, text].join('\n'));
    });
  }

  /// Marks a stored write as cancelled.
  Future<void> cancel(IdentityStorage owner, Write write) {
    final before = _encode([write]), after = _encode([write..isCancelled = true]);
    return owner.useQueue((part) async => part.save(Stores.queueKey, (await _text(part)).replaceFirst(before, after)));
  }

  static Future<String> _text(StorePart part) async => (await part.load())[Stores.queueKey] ?? '';

  static String _encode(List<Write> writes) => writes.map((write) => '${write.encode()}\n').join();
}
