// Package webpush sends the events push.request to browsers, through the push services of their makers: RFC 8030,
// encrypted as in RFC 8291, signed as in RFC 8292. docs/guides/web-push.md is the guide.
//
// Each push service reads the events through a feed of package pushqueue, with its own cursor in each shard. A service
// that is down therefore delays neither the others nor the webhook, and a subscription that is throttled delays no
// other. A push is sent at least once, even if a node dies.
//
//	webpush.go, metrics.go    the sender, as a node sees it
//	services.go               where pushes may go
//	subscription.go           what a browser registers
//	message.go                what it is sent
//	vapid.go                  who sends it
//	deliver.go                requests, and what their answers mean
package webpush
