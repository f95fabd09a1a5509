// Package queue is the sender of push notifications, for Web Push, APNs and FCM alike. It knows none of their
// protocols: a Provider builds each request and classifies the answer.
//
// Each service has a lane, which reads a shard's events through a feed of package hooks with its own cursor. A service
// that is down pauses its feed, and delays neither the other services nor the webhook.
//
// A push that is slow or must be retried joins its device's queue, as do later pushes for that device, and the feed
// moves on. The queues are stored before the feed's cursor is, so the next leader resumes them, and each push is sent
// at least once. They hold only event numbers and hashes. Immediately before each request, the lane reads the event
// again and has the user's shard review it, so it never sends what has been erased, blocked or read in the meantime.
//
// Source files, in reading order:
//
//	sender.go        the sender, as a node sees it
//	provider.go      what a provider implements and returns
//	notification.go  what a notification shows
//	queue.go         the queues of one service in one shard
//	lane.go          one attempt, and the state of a whole service
//	metrics.go       metrics
package queue
