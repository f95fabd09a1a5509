package node

import "time"

// SetRebalanceRound speeds up rebalancing.
func (c *Config) SetRebalanceRound(d time.Duration) { c.rebalanceRound = d }
