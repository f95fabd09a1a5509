class MethodChannel {
  const MethodChannel(String name);
  external Future<T?> invokeMethod<T>(String method, [dynamic arguments]);
}
