package link

// VapidShard keeps the cluster's key for Web Push.
const VapidShard = 0

// AskVapid is the question for that key.
func AskVapid(private bool) *Up {
	return &Up{Shard: VapidShard, Body: &Up_Ask{Ask: &Ask{What: &Ask_Vapid{Vapid: &Vapid{Private: private}}}}}
}
