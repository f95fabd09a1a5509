package edge

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"muster/clients/wire"
)

// Stats is a snapshot of an edge node's metrics. Conns, Sessions, Watches, Waiting, Routed, Terms and LobbyLists are
// current values. The others are totals since the start.
type Stats struct {
	Conns, Sessions, Watches int64
	Waiting                  int64  // connects that are still queued
	Routed                   int64  // shards whose leader is known
	Terms                    uint64 // the sum of those shards' terms; equal on edge nodes that know the same leaders

	Accepted, Rejected int64 // handshakes
	Opened, Resumed    int64 // connects answered; those of them that resumed a session
	BadTokens          int64
	Commands, Refused  int64 // commands received; error replies sent
	RateLimited        int64
	Shed               int64 // commands and connects that the admission gates have rejected
	Pings              int64
	Changes            int64 // presence changes received from core nodes
	Deliveries         int64 // presence updates sent to clients
	Frames             int64 // frames that carried those updates
	Merged             int64 // changes that replaced one that was not sent yet
	Withheld           int64 // updates skipped because the client already had them
	Stale              int64 // messages dropped for an outdated term or version
	Slow               int64 // sockets closed because the client read too slowly
	Announced          int64 // announcements of a shard's sessions and watches
	Entries            int64 // outbox entries sent
	Redelivered        int64 // outbox entries not resent, because the client had yet to read the first copy
	Retried            int64 // publishes resent to a shard
	Lapsed             int64 // views marked stale or unknown
	Unknown            int64 // messages from a newer core node that this build does not understand
	LobbyLists         int64 // lobby lists that sessions are watching
	LobbyPages         int64 // pages of those lists sent to clients
	Panics             int64
	Closes             map[wire.CloseCode]int64

	Answers [len(AnswerBounds) + 1]uint64 // requests to core nodes, by response time
}

// Stats returns the edge node's current counts.
func (e *Edge) Stats() Stats {
	c, h, se, routing := &e.conns.Count, &e.hubs.Count, &e.sessions.Count, e.hubs.Routing()
	s := Stats{
		Conns: e.conns.Sockets.Len(), Accepted: c.Accepted.Load(), Rejected: c.Rejected.Load(), Closes: c.Closes(),
		Commands: c.Commands.Load(), Refused: c.Refused.Load(), RateLimited: c.RateLimited.Load(),
		Pings: c.Pings.Load(), Slow: c.Slow.Load(),

		Routed: routing.Routed, Terms: routing.Terms, Answers: e.answers.counts(),
		Announced: h.Announced.Load(), Stale: h.Stale.Load(), Unknown: h.Unknown.Load(), Panics: h.Panics.Load(),
		Shed: h.Shed.Load(),

		Sessions: se.Sessions.Load(), Waiting: se.Waiting.Load(), Opened: se.Opened.Load(), Resumed: se.Resumed.Load(),
		BadTokens: se.BadTokens.Load(), Entries: se.Entries.Load(), Redelivered: se.Redelivered.Load(),
		Retried: se.Retried.Load(),

		LobbyLists: e.features.Lists.Watched.Load(), LobbyPages: e.features.Lists.Pushed.Load(),
	}
	for _, sv := range e.features.Watch {
		s.Watches += sv.Count.Watches.Load()
		s.Changes += sv.Count.Changes.Load()
		s.Deliveries += sv.Count.Deliveries.Load()
		s.Frames += sv.Count.Frames.Load()
		s.Merged += sv.Count.Merged.Load()
		s.Withheld += sv.Count.Withheld.Load()
		s.Lapsed += sv.Count.Lapsed.Load()
	}
	return s
}

var _ prometheus.Collector = (*Edge)(nil)

type metric struct {
	desc  *prometheus.Desc
	kind  prometheus.ValueType
	value func(*Stats) int64
}

func gauge(name, help string, v func(*Stats) int64) metric {
	return metric{prometheus.NewDesc("muster_edge_"+name, help, nil, nil), prometheus.GaugeValue, v}
}

func counter(name, help string, v func(*Stats) int64) metric {
	return metric{prometheus.NewDesc("muster_edge_"+name+"_total", help, nil, nil), prometheus.CounterValue, v}
}

var metrics = []metric{
	gauge("conns", "Open client connections.", func(s *Stats) int64 { return s.Conns }),
	gauge("sessions", "Sessions with a connection on this node.", func(s *Stats) int64 { return s.Sessions }),
	gauge("connects_waiting", "Connect commands queued behind earlier ones.",
		func(s *Stats) int64 { return s.Waiting }),
	gauge("routed", "Shards whose leader this node knows.", func(s *Stats) int64 { return s.Routed }),
	gauge("watches", "Watches: pairs of a session and a watched user.", func(s *Stats) int64 { return s.Watches }),
	gauge("lobby_lists", "Lobby lists that sessions are watching.", func(s *Stats) int64 { return s.LobbyLists }),
	counter("lobby_pages", "Pages of watched lobby lists sent to clients.",
		func(s *Stats) int64 { return s.LobbyPages }),
	counter("accepted", "WebSocket handshakes accepted.", func(s *Stats) int64 { return s.Accepted }),
	counter("rejected", "WebSocket handshakes rejected.", func(s *Stats) int64 { return s.Rejected }),
	counter("connects", "Connect commands answered.", func(s *Stats) int64 { return s.Opened }),
	counter("resumes", "Connects that resumed a session.", func(s *Stats) int64 { return s.Resumed }),
	counter("bad_tokens", "Tokens rejected.", func(s *Stats) int64 { return s.BadTokens }),
	counter("commands", "Commands received from clients.", func(s *Stats) int64 { return s.Commands }),
	counter("refusals", "Error replies sent to clients.", func(s *Stats) int64 { return s.Refused }),
	counter("rate_limited", "Commands rejected by a rate limit.", func(s *Stats) int64 { return s.RateLimited }),
	counter("shed", "Commands and connects rejected with BUSY because they waited too long on this node.",
		func(s *Stats) int64 { return s.Shed }),
	counter("pings", "Pings sent.", func(s *Stats) int64 { return s.Pings }),
	counter("changes", "Presence changes received from core nodes.", func(s *Stats) int64 { return s.Changes }),
	counter("deliveries", "Presence updates sent to clients.", func(s *Stats) int64 { return s.Deliveries }),
	counter("presence_frames", "Frames that carried presence updates.", func(s *Stats) int64 { return s.Frames }),
	counter("withheld", "Presence updates skipped after a leader change because the client already had them.",
		func(s *Stats) int64 { return s.Withheld }),
	counter("coalesced", "Presence changes replaced by a newer one before they were sent.",
		func(s *Stats) int64 { return s.Merged }),
	counter("stale", "Messages dropped because their term or version was outdated.",
		func(s *Stats) int64 { return s.Stale }),
	counter("slow", "Connections closed because the client read too slowly.", func(s *Stats) int64 { return s.Slow }),
	counter("announcements", "Times this node announced a shard's sessions and watches to a core node.",
		func(s *Stats) int64 { return s.Announced }),
	counter("outbox_entries", "Outbox entries sent to clients.", func(s *Stats) int64 { return s.Entries }),
	counter("outbox_withheld", "Outbox entries not resent because the client had not yet read the first copy.",
		func(s *Stats) int64 { return s.Redelivered }),
	counter("publish_retries", "Publishes resent to a shard.", func(s *Stats) int64 { return s.Retried }),
	counter("views_lapsed", "Presences marked stale or unknown because their shard was unreachable.",
		func(s *Stats) int64 { return s.Lapsed }),
	counter("unknown", "Messages from a newer core node that this build does not understand.",
		func(s *Stats) int64 { return s.Unknown }),
	counter("panics", "Panics recovered in the edge node's hubs.", func(s *Stats) int64 { return s.Panics }),
}

var closesDesc = prometheus.NewDesc("muster_edge_closes_total",
	"Connections closed by the server, by close code.", []string{"code"}, nil)

// Describe implements prometheus.Collector.
func (e *Edge) Describe(to chan<- *prometheus.Desc) {
	for _, m := range metrics {
		to <- m.desc
	}
	to <- closesDesc
	to <- answersDesc
}

// Collect implements prometheus.Collector.
func (e *Edge) Collect(to chan<- prometheus.Metric) {
	s := e.Stats()
	for _, m := range metrics {
		to <- prometheus.MustNewConstMetric(m.desc, m.kind, float64(m.value(&s)))
	}
	to <- e.answers.metric()
	for code, n := range s.Closes {
		to <- prometheus.MustNewConstMetric(closesDesc, prometheus.CounterValue, float64(n), strconv.Itoa(int(code)))
	}
}
