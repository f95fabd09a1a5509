package node

import (
	"muster/edge/auth"
)

// Reread reloads the keys for client tokens and the TLS certificate, as `muster serve` does on SIGHUP. If one is
// invalid, it logs the error and keeps the previous one. It also resumes requests to the webhook, the moderation hook
// and the audience hook if their responses had paused them.
func (n *Node) Reread() {
	list, err := n.loadKeys()
	if err == nil {
		err = n.verifier.SetKeys(list)
	}
	if err != nil {
		n.log.Error("cannot load the new client token keys; keeping the previous ones", "error", err)
	} else {
		n.log.Info("client token keys reloaded", "keys", len(list))
	}
	if n.certificate != nil {
		n.certificate.Reload()
	}
	if n.webhook != nil {
		n.webhook.Resume()
	}
	if n.checker != nil {
		n.checker.Resume()
	}
	if n.audience != nil {
		n.audience.Resume()
	}
}

// loadKeys returns the configured keys for client tokens, and logs those that it skips.
func (n *Node) loadKeys() ([]auth.Key, error) {
	list, skipped, err := n.cfg.parseKeys()
	for _, why := range skipped {
		n.log.Warn("ignoring a client token key", "error", why)
	}
	return list, err
}
