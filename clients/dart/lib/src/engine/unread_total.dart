import 'dart:math';

import '../live.dart';
import 'engine.dart';
import 'scheduler.dart';

/// The number of unread messages in the conversations that are neither muted nor hidden.
final class UnreadTotal {
  UnreadTotal(this._engine);

  final Engine _engine;
  Alarm? _muteEnd;

  /// It is not cached, because a mute ends without an event.
  late final Computed<int> live = Computed(_compute, isCached: false, onListen: changed, onCancel: changed);

  void changed() {
    _muteEnd?.cancel();
    live.changed();
  }

  int _compute() {
    if (_engine.listSync.unread case final total?) return total;
    final now = _engine.session.serverTime;
    var total = 0;
    int? nextUnmute;
    for (final row in _engine.conversations.all) {
      if (row.unreadVisible == 0 || (row.settings?.hidden ?? false)) continue;
      final mutedUntil = row.settings?.mutedUntil ?? 0;
      mutedUntil <= now ? total += row.unreadVisible : nextUnmute = min(nextUnmute ?? mutedUntil, mutedUntil);
    }
    _muteEnd?.cancel();
    if (nextUnmute != null && live.hasListener && _engine.session.link != null) {
      _muteEnd = _engine.scheduler.after(nextUnmute - now, changed);
    }
    return total;
  }
}
