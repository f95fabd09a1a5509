class FirebaseApp {}

class Firebase {
  external static Future<FirebaseApp> initializeApp();
}
