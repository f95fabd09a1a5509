package node

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"muster/actors"
	"muster/actors/bots"
	"muster/edge/demo/assistant"
)

// bots returns the users that the setting bots declares. Config.Dev adds the demo's assistant, if there is room for it.
func (c *Config) bots() bots.Roster {
	if c.Dev {
		if roster, err := bots.ParseRoster(append(slices.Clip(c.Bots), "default:"+assistant.User)); err == nil {
			return roster
		}
	}
	roster, _ := bots.ParseRoster(c.Bots) // Check has validated it
	return roster
}

// registerBots exports a core node's metrics of bots.
func registerBots(r prometheus.Registerer, stats *actors.Stats) {
	for i, reason := range bots.Reasons {
		r.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "muster_bot_leases_total", Help: "Leases of bots that have ended, with the reason.",
			ConstLabels: prometheus.Labels{"reason": reason},
		}, func() float64 { return float64(stats.BotLeases[i].Load()) }))
	}
	registerCounter(r, "muster_bot_gave_up_total", "Work of bots that was given up after five failed attempts.",
		stats.BotsGaveUp.Load)
	registerGauge(r, "muster_bot_waiting", "Work that no worker has claimed, for each room and bot.",
		func() float64 { return float64(stats.BotsWaiting.Load()) })
}
