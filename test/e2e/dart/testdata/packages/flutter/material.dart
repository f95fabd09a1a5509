typedef VoidCallback = void Function();

external void Function(String? message, {int? wrapWidth}) get debugPrint;
external void runApp(Widget app);

enum AppLifecycleState { detached, resumed, inactive, hidden, paused }

class AppLifecycleListener {
  AppLifecycleListener({VoidCallback? onResume, VoidCallback? onHide});
}

class WidgetsBinding {
  external static WidgetsBinding get instance;
  external AppLifecycleState? get lifecycleState;
  external Future<void> get endOfFrame;
}

class WidgetsFlutterBinding {
  external static WidgetsBinding ensureInitialized();
}

class Key {}

class ValueKey<T> extends Key {
  ValueKey(T value);
}

class GlobalKey<T extends State<StatefulWidget>> extends Key {
  external T? get currentState;
  external BuildContext? get currentContext;
}

abstract class BuildContext {}

abstract class Widget {
  const Widget({Key? key});
}

abstract class StatelessWidget extends Widget {
  const StatelessWidget({super.key});
  Widget build(BuildContext context);
}

abstract class StatefulWidget extends Widget {
  const StatefulWidget({super.key});
  State<StatefulWidget> createState();
}

abstract class State<T extends StatefulWidget> {
  external T get widget;
  external BuildContext get context;
  external void initState();
  external void dispose();
  Widget build(BuildContext context);
}

abstract class Route<T> {
  external bool get isFirst;
}

class MaterialPageRoute<T> extends Route<T> {
  MaterialPageRoute({required Widget Function(BuildContext context) builder});
}

abstract class Navigator extends StatefulWidget {
  external static NavigatorState of(BuildContext context);
}

abstract class NavigatorState extends State<Navigator> {
  Future<T?> pushAndRemoveUntil<T extends Object?>(Route<T> newRoute, bool Function(Route<dynamic>) predicate);
  void popUntil(bool Function(Route<dynamic>) predicate);
  void pop<T extends Object?>([T? result]);
}

abstract class ScaffoldMessenger {
  external static ScaffoldMessengerState of(BuildContext context);
}

abstract class ScaffoldMessengerState {
  Object showSnackBar(SnackBar snackBar);
}

class AsyncSnapshot<T> {
  external T? get data;
  external Object? get error;
  external bool get hasError;
}

typedef AsyncWidgetBuilder<T> = Widget Function(BuildContext context, AsyncSnapshot<T> snapshot);

class TextEditingController {
  external void clear();
  external void dispose();
}

class InputDecoration {
  const InputDecoration({String? hintText});
}

class PointerDownEvent {}

class AppBar extends Widget {
  AppBar({Widget? title, List<Widget>? actions});
}

class Column extends Widget {
  const Column({List<Widget> children = const []});
}

class Expanded extends Widget {
  const Expanded({required Widget child});
}

class FutureBuilder<T> extends Widget {
  const FutureBuilder({required Future<T>? future, required AsyncWidgetBuilder<T> builder});
}

class ListTile extends Widget {
  const ListTile({super.key, Widget? title, Widget? subtitle, VoidCallback? onTap});
}

class ListView extends Widget {
  ListView({bool reverse = false, List<Widget> children = const []});
}

class Listener extends Widget {
  const Listener({void Function(PointerDownEvent event)? onPointerDown, Widget? child});
}

class MaterialApp extends Widget {
  const MaterialApp({GlobalKey<NavigatorState>? navigatorKey, Widget? home});
}

class SafeArea extends Widget {
  const SafeArea({required Widget child});
}

class Scaffold extends Widget {
  const Scaffold({AppBar? appBar, Widget? body});
}

class SnackBar extends Widget {
  const SnackBar({required Widget content, SnackBarAction? action});
}

class SnackBarAction extends Widget {
  const SnackBarAction({required String label, required VoidCallback onPressed});
}

class StreamBuilder<T> extends Widget {
  const StreamBuilder({required Stream<T>? stream, required AsyncWidgetBuilder<T> builder});
}

class Text extends Widget {
  const Text(String data);
}

class TextButton extends Widget {
  const TextButton({required VoidCallback? onPressed, required Widget child});
}

class TextField extends Widget {
  const TextField({TextEditingController? controller, InputDecoration? decoration, void Function(String)? onSubmitted});
}
