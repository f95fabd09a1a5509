import 'dart:async';
import 'dart:convert';
import 'dart:io';

import 'package:connectivity_plus/connectivity_plus.dart';
import 'package:firebase_core/firebase_core.dart';
import 'package:flutter/material.dart';
import 'package:muster/muster.dart';
import 'package:muster/push.dart';

import 'notifications.dart';
import 'screens.dart';

final server = Uri.parse(const String.fromEnvironment('MUSTER_URL', defaultValue: 'ws://127.0.0.1:8000/v1/ws'));
final navigator = GlobalKey<NavigatorState>();
late final MusterPhone phone;

// iOS can run this in the background, for a cancellation.
Future<void> main() async {
  final binding = WidgetsFlutterBinding.ensureInitialized();
  await Firebase.initializeApp();
  final queueStore = await openStore('queue'), cacheStore = await openCache();
  phone = await MusterPhone.open(
    store: await openStore('phone'),
    platform: FirebasePush(),
    createClient: (deviceId) => MusterClient(
      server,
      token: fetchToken,
      options: MusterOptions(deviceId: deviceId, queueStore: queueStore, cacheStore: cacheStore, onOutbox: offerLobby),
    ),
    onError: logError,
  );
  phone.client.errors.listen(logError);
  phone.user.listen((user) {
    if (user == null) navigator.currentState?.popUntil((route) => route.isFirst);
  });

  final isForeground = StreamController<bool>()..add(binding.lifecycleState == AppLifecycleState.resumed);
  AppLifecycleListener(onResume: () => isForeground.add(true), onHide: () => isForeground.add(false));
  phone.followLifecycle(isForeground.stream);
  Connectivity().onConnectivityChanged.listen((_) => phone.networkChanged());
  listenForPushes(phone).catchError(logError).ignore();

  runApp(
    Listener(
      onPointerDown: (_) => phone.client.noteInput(), // a user who only reads must not become away
      child: MaterialApp(navigatorKey: navigator, home: HomeScreen(phone)),
    ),
  );
  await binding.endOfFrame; // the navigator exists from here on
  phone.targets.listen(openTarget);
}

/// Gets a token from a development server, which gives one to anyone. Ask your own backend instead.
Future<String> fetchToken() async {
  final http = HttpClient();
  try {
    final url = server.replace(scheme: server.scheme == 'wss' ? 'https' : 'http', path: '/demo/token');
    final request = await http.postUrl(url);
    request.headers.contentType = ContentType.json;
    request.write(jsonEncode({'user': phone.user.value}));
    return (jsonDecode(await utf8.decodeStream(await request.close())) as Json)['token'] as String;
  } finally {
    http.close();
  }
}

void openTarget(PushTarget target) => openScreen(navigator.currentState!, switch (target) {
  RoomTarget() => RoomScreen(phone.client, target.room),
  LobbyTarget() => LobbyScreen(phone.client, target.room),
});

/// Shows a match or invite that arrives while the app is open, when Muster sends no push.
Future<void> offerLobby(Delivery delivery) async {
  if (delivery.entry?.type != 'lobby') return;
  if (delivery.entry?.body case {'room': final String room, 'event': final String event} when event != 'revoked') {
    if (navigator.currentContext == null) await WidgetsBinding.instance.endOfFrame;
    final join = SnackBarAction(label: 'Join', onPressed: () => openTarget(LobbyTarget(room, event)));
    ScaffoldMessenger.of(navigator.currentContext!).showSnackBar(SnackBar(content: Text('New $event'), action: join));
  }
}
