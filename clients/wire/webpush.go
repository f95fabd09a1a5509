package wire

// WebPush is the provider under which a device registers the subscription of its browser.
const WebPush = "webpush"
