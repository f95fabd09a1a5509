package chaos

import "slices"

// checkRetriedWrites requires that every message whose sender retries was acknowledged in the end. Those are the
// messages to users with a device; a probe is a single attempt.
func checkRetriedWrites(sends []send, devices []device) verdict {
	v := verdict{Checker: "retried writes", Of: "messages"}
	for _, s := range sends {
		if !slices.ContainsFunc(devices, func(d device) bool { return d.user == s.user }) {
			continue
		}
		v.Examined++
		if !s.acked {
			v.fail("%s for %s was never acknowledged, although it was retried from %v to %v",
				s.id, s.user, inMs(s.call), inMs(s.ret))
		}
	}
	return v.finish()
}
