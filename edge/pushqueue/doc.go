// Package pushqueue retries push notifications per device, so that a device that is throttled or failing delays no
// other. It knows no push service: the sender supplies the pushes of an event and the function that sends each.
//
// A shard's events are read through a feed of package hooks. A push that must be retried joins its device's queue, as
// do later pushes for that device, and the feed moves on. The queues are stored before the feed's cursor is, so the
// next leader resumes them. They hold only event numbers and hashes. Each retry reads its event again, and therefore
// never sends what has been erased since.
//
// An outage of a whole service is the sender's concern. It should block in Push.Send, which pauses the feed.
package pushqueue
