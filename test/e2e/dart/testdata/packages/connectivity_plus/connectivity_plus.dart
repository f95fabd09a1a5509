enum ConnectivityResult { wifi, mobile, none }

class Connectivity {
  external factory Connectivity();
  external Stream<List<ConnectivityResult>> get onConnectivityChanged;
}
