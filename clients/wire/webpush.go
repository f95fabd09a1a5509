package wire

// WebPush is the provider name with which a device registers a browser's push subscription.
const WebPush = "webpush"
