package chaos

import (
	"fmt"
	"time"
)

// send is one durable message to a user.
type send struct {
	id, user, body string
	call, ret      time.Duration // when the send began and returned
	acked          bool
	offset         uint64 // offset in the acknowledgement; 0 if it had none
}

// device is a client that reads a user's outbox from the beginning.
type device struct{ user, name string }

// delivery is what a device received from its outbox: an entry, a gap or a reset.
type delivery struct {
	device
	epoch    string
	at       time.Duration
	from, to uint64 // offsets; equal for an entry
	id, body string // set for an entry
	reason   string // set for a gap
	reset    bool
}

func (s delivery) isEntry() bool { return !s.reset && s.reason == "" }

// statusOp is one write or read of a user's status text.
type statusOp struct {
	user         string
	write        bool
	value        string
	call, ret    time.Duration
	unknown      bool // a write without a reply, which may or may not have taken effect
	linearizable bool // a read with ?linearizable=true
}

// outboxRead is one read of the state of a user's outbox.
type outboxRead struct {
	user         string
	call, ret    time.Duration
	linearizable bool              // the read had ?linearizable=true
	head         uint64            // the last offset
	entries      int               // how many it stores
	devices      map[string]uint64 // each device's read offset
}

// auditEntry is one line of a server's audit file: a write that the server acknowledged.
type auditEntry struct {
	Shard    uint32 `json:"shard"`
	Term     uint64 `json:"term"`
	Index    uint64 `json:"index"`
	ClientID string `json:"client_id"`
	Node     string `json:"node"`
	At       int64  `json:"at"` // Unix ns
}

// observedView is a view of a user that a watcher received on one socket.
type observedView struct {
	watcher, user string
	socket        int
	via           string // the server that delivered it
	at            time.Duration
	term, number  uint64
	state, reason string
	stale         bool
}

// nodeSpan is a period of a user, such as a stay, and the node that they were first connected to. Without a user, it is
// a period during which the node had a fault.
type nodeSpan struct {
	user, node string
	from, to   time.Duration
}

// expectedView is how a watcher must see a user at the end of the campaign.
type expectedView struct {
	watcher, user string
	present       bool
	text          string
	room          string // the room whose occupants are checked; "" for the watch list
}

// actualView is how a watcher sees a user at the end of the campaign.
type actualView struct {
	present, stale bool
	state, text    string
	source         string // the view's version and server, for violation messages
}

// probe is one attempt to write to a shard.
type probe struct {
	shard     uint32
	call, ret time.Duration
	ok        bool
}

// sample is the resource usage of one process between faults.
type sample struct {
	Node       string        `json:"node"`
	PID        int           `json:"pid"`
	At         time.Duration `json:"at"`
	RSS        float64       `json:"rss"`
	Garbage    float64       `json:"garbage"` // the part of RSS that is heap but was not live at the last collection
	Files      float64       `json:"files"`   // without clients' sockets
	Goroutines float64       `json:"goroutines"`
	Ahead      float64       `json:"resume_ahead"` // devices that resumed beyond the end of their outbox
	Panics     float64       `json:"panics"`
}

// sampleOf builds a sample from the metrics of a process.
func sampleOf(m map[string]float64) sample {
	heap := m["go_memstats_heap_sys_bytes"] - m["go_memstats_heap_released_bytes"]
	return sample{
		Garbage: max(0, heap-m["go_gc_heap_live_bytes"]),
		RSS:     m["process_resident_memory_bytes"], Files: m["process_open_fds"] - m["muster_edge_conns"],
		Goroutines: m["go_goroutines"],
		Ahead:      m["muster_core_resume_ahead_total"],
		Panics:     m["muster_core_panics_total"] + m["muster_edge_panics_total"] + m["muster_api_panics_total"],
	}
}

// maxDetails limits how many violations of one checker the report lists.
const maxDetails = 20

// verdict is the result of one checker.
type verdict struct {
	Checker    string   `json:"checker"`
	Examined   int      `json:"examined"`
	Of         string   `json:"of"` // what was examined
	Violations []string `json:"violations,omitempty"`
	More       int      `json:"more,omitempty"` // number of violations beyond maxDetails
	Note       string   `json:"note,omitempty"`

	Exempt map[string]int `json:"exempt,omitempty"` // number of cases that the rule was not applied to, by reason
}

// exempt counts a case that the checker lets pass without applying its full rule.
func (v *verdict) exempt(reason string) {
	if v.Exempt == nil {
		v.Exempt = map[string]int{}
	}
	v.Exempt[reason]++
}

func (v verdict) violationCount() int { return len(v.Violations) + v.More }

func (v *verdict) fail(format string, args ...any) {
	if len(v.Violations) == maxDetails {
		v.More++
		return
	}
	v.Violations = append(v.Violations, fmt.Sprintf(format, args...))
}

// finish returns the final verdict. A checker that examined nothing fails.
func (v *verdict) finish() verdict {
	if v.Examined == 0 {
		v.fail("nothing was examined: there were no %s", v.Of)
	}
	return *v
}

// faultSpan is a fault on the report's timeline.
type faultSpan struct {
	Fault fault         `json:"fault"`
	Nodes []string      `json:"nodes"`
	From  time.Duration `json:"from"`
	To    time.Duration `json:"to"`    // when the fault was healed
	Whole time.Duration `json:"whole"` // when the cluster was healthy again
}
