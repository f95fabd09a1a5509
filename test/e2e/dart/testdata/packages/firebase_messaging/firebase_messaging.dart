class NotificationSettings {}

class RemoteNotification {}

class RemoteMessage {
  external Map<String, dynamic> get data;
  external RemoteNotification? get notification;
}

class FirebaseMessaging {
  external static FirebaseMessaging get instance;
  external static Stream<RemoteMessage> get onMessage;
  external static Stream<RemoteMessage> get onMessageOpenedApp;
  external static void onBackgroundMessage(Future<void> Function(RemoteMessage message) handler);
  external Future<RemoteMessage?> getInitialMessage();
  external Future<NotificationSettings> requestPermission();
  external Future<void> setAutoInitEnabled(bool enabled);
  external Future<String?> getAPNSToken();
  @deprecated
  external Future<String?> getToken();
  @deprecated
  external Future<void> deleteToken();
  @deprecated
  external Stream<String> get onTokenRefresh;
}
