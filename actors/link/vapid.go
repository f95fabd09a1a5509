package link

// VapidShard is the shard that stores the cluster's VAPID key for Web Push.
const VapidShard = 0

// AskVapid returns a query for the VAPID key. The answer includes the private key only if private is true.
func AskVapid(private bool) *Up {
	return &Up{Shard: VapidShard, Body: &Up_Ask{Ask: &Ask{What: &Ask_Vapid{Vapid: &Vapid{Private: private}}}}}
}
