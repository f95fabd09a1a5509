class Message {}

enum Importance { defaultImportance, high }

enum Priority { defaultPriority, high }

class AndroidInitializationSettings {
  const AndroidInitializationSettings(String defaultIcon);
}

class InitializationSettings {
  const InitializationSettings({AndroidInitializationSettings? android});
}

class AndroidNotificationDetails {
  const AndroidNotificationDetails(
    String channelId,
    String channelName, {
    String? icon,
    Importance importance = Importance.defaultImportance,
    Priority priority = Priority.defaultPriority,
    int? timeoutAfter,
    String? tag,
    int? number,
  });
}

class NotificationDetails {
  const NotificationDetails({AndroidNotificationDetails? android});
}

class NotificationResponse {
  external String? get payload;
}

class NotificationAppLaunchDetails {
  external bool get didNotificationLaunchApp;
  external NotificationResponse? get notificationResponse;
}

class FlutterLocalNotificationsPlugin {
  external factory FlutterLocalNotificationsPlugin();
  external Future<bool?> initialize({
    required InitializationSettings settings,
    void Function(NotificationResponse details)? onDidReceiveNotificationResponse,
  });
  external Future<NotificationAppLaunchDetails?> getNotificationAppLaunchDetails();
  external Future<void> show({
    required int id,
    String? title,
    String? body,
    NotificationDetails? notificationDetails,
    String? payload,
  });
  external Future<void> cancel({required int id, String? tag});
  external Future<void> cancelAll();
}
