import 'dart:convert';
import 'dart:io';

import 'cache_store.dart';
import 'queue_store.dart';

/// Stores each user's queue in a file, which it replaces atomically.
final class FileQueueStore implements QueueStore {
  /// Uses [directory], and creates it when it is first needed.
  FileQueueStore(this.directory);

  final Directory directory;

  @override
  Future<String?> load(String user) => _ifExists(_fileOf(user).readAsString());

  @override
  Future<void> save(String user, String queue) => _replace(_fileOf(user), queue);

  File _fileOf(String user) => File('${directory.path}/${_pathOf(user)}.jsonl');
}

/// Stores each user's cache in a directory, with one file for each key. The files are not encrypted.
final class FileCacheStore implements CacheStore {
  /// Uses [directory], and creates it when it is first needed.
  FileCacheStore(this.directory);

  final Directory directory;

  @override
  Future<Map<String, String>> load(String user) async {
    final values = <String, String>{};
    for (final file in (await _ifExists(_directoryOf(user).list().toList()) ?? []).whereType<File>()) {
      final name = file.uri.pathSegments.last;
      if (name.endsWith(_unfinished)) {
        await _ifExists(file.delete()); // left by a crash; no erasure would reach it
      } else if (_decodeName(name) case final key?) {
        values[key] = utf8.decode(await file.readAsBytes(), allowMalformed: true);
      }
    }
    return values;
  }

  @override
  Future<void> save(String user, String key, String value) =>
      _replace(File('${_directoryOf(user).path}/${_encodeName(key)}'), value);

  @override
  Future<void> clear(String user) => _ifExists(_directoryOf(user).delete(recursive: true));

  Directory _directoryOf(String user) => Directory('${directory.path}/${_pathOf(user)}');
}

const _unfinished = '.new';

Future<T?> _ifExists<T>(Future<T> operation) async {
  try {
    return await operation;
  } on PathNotFoundException {
    return null;
  }
}

/// Replaces a file atomically, or deletes it if [text] is empty.
Future<void> _replace(File file, String text) async {
  if (text.isEmpty) {
    await _ifExists(file.delete());
    return;
  }
  await file.parent.create(recursive: true);
  final written = await File('${file.path}$_unfinished').writeAsString(text, flush: true);
  await written.rename(file.path);
}

/// Returns the relative path for a name. One with a long app and a long user ID needs two levels.
String _pathOf(String name) {
  const maxLength = 240;
  final encoded = _encodeName(name);
  return encoded.length <= maxLength ? encoded : '${encoded.substring(0, maxLength)}-/${encoded.substring(maxLength)}';
}

// An ID can contain slashes, or differ from another only in case. In base 36, up to 160 bytes fit in a file name.
String _encodeName(String id) =>
    utf8.encode(id).fold(BigInt.one, (number, byte) => (number << 8) + BigInt.from(byte)).toRadixString(36);

/// Returns null for a name that [_encodeName] has not produced, such as `.DS_Store`.
String? _decodeName(String name) {
  final bytes = <int>[];
  for (var number = BigInt.tryParse(name, radix: 36) ?? BigInt.zero; number > BigInt.one; number >>= 8) {
    bytes.add(number.toUnsigned(8).toInt());
  }
  final id = utf8.decode(bytes.reversed.toList(), allowMalformed: true);
  return _encodeName(id) == name ? id : null;
}
