package edge

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"muster/clients/wire"
)

// Stats is a snapshot of an edge. Conns, Sessions, Watches and Waiting are present counts, the
// others have grown since the start.
type Stats struct {
	Conns, Sessions, Watches int64
	Waiting                  int64  // connects that have not begun
	Routed                   int64  // shards whose leader is known
	Terms                    uint64 // sum of their terms: equal on all edges that know the same leaders

	Accepted, Rejected int64 // handshakes
	Opened, Resumed    int64 // connects answered; of these, sessions that went on
	BadTokens          int64
	Commands, Refused  int64 // commands; error replies
	RateLimited        int64
	Shed               int64 // commands and connects that the admission gates have rejected
	Pings              int64
	Changes            int64 // of watched users, as cores told them
	Deliveries         int64 // presences sent
	Frames             int64 // frames they were sent in
	Merged             int64 // changes that took the place of one not yet sent
	Withheld           int64 // views that showed what had been sent
	Stale              int64 // messages of an old term or version
	Slow               int64 // sockets closed because they did not read
	Announced          int64 // shards announced
	Entries            int64 // outbox entries sent
	Redelivered        int64 // outbox entries not sent again, as the socket had yet to read them
	Retried            int64 // publishes tried again
	Lapsed             int64 // views marked stale or unknown
	Unknown            int64 // messages of cores that only a newer build knows
	LobbyLists         int64 // watched at present
	LobbyPages         int64 // of those, pushed
	Panics             int64
	Closes             map[wire.CloseCode]int64

	Answers [len(AnswerBounds) + 1]uint64 // questions to cores, by how long they took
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

// Describe sends the metrics' descriptions.
func (e *Edge) Describe(to chan<- *prometheus.Desc) {
	for _, m := range metrics {
		to <- m.desc
	}
	to <- closesDesc
	to <- answersDesc
}

// Collect sends the metrics.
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
