import 'dart:io';

external Future<Directory> getApplicationCacheDirectory();
external Future<Directory> getApplicationSupportDirectory();
