package meta

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
)

// Errors of calls to the leader of group 0.
var (
	ErrNotLeader  = errors.New("meta: this node is not the leader of the meta group")
	ErrNoLeader   = errors.New("meta: the meta group has no reachable leader")
	ErrNameInUse  = errors.New("meta: another running node has this name")
	ErrGone       = errors.New("meta: the node was removed from the cluster; restart it with an empty data directory")
	ErrNoNode     = errors.New("meta: no such node")
	ErrAlive      = errors.New("meta: the node is still running; drain it instead")
	ErrBadRequest = errors.New("meta: invalid request")
	ErrVersion    = errors.New("meta: this build's version is incompatible with the cluster")
)

// errorsByCode lists the errors that are sent between nodes as their index. Only append to it.
var errorsByCode = []error{nil, ErrNotLeader, ErrNoLeader, ErrNameInUse, ErrGone, ErrNoNode, ErrAlive, ErrBadRequest, ErrVersion}

// Method describes a method that Handle answers.
type Method struct {
	Name string
	Open bool // nodes outside the cluster may call it
}

const (
	methodJoin   = "meta.join"   // Node → Joined; to the leader
	methodHold   = "meta.hold"   // node ID → holdings; to the leader
	methodView   = "meta.view"   // → View; to the leader
	methodDrain  = "meta.drain"  // nodeRequest; to the leader
	methodRemove = "meta.remove" // name or nodeRequest; to the leader
	methodCopies = "meta.copies" // copiesRequest; to the leader; requires level 0.6
	methodReport = "meta.report" // clusterTable → Report; from the leader
	methodOrder  = "meta.order"  // termOrder; from the leader
)

// Methods returns all methods that Handle answers.
func Methods() []Method {
	return []Method{{methodJoin, true}, {methodHold, false}, {methodView, false}, {methodDrain, false},
		{methodRemove, false}, {methodCopies, false}, {methodReport, false}, {methodOrder, false}}
}

// answer is the JSON response to every call. Unknown fields are ignored.
type answer struct {
	Code   int             `json:"code,omitempty"` // an index into errorsByCode
	Error  string          `json:"error,omitempty"`
	Leader uint64          `json:"leader,omitempty"` // with ErrNotLeader: the probable leader of group 0
	Addr   string          `json:"addr,omitempty"`   // its Raft address
	Body   json.RawMessage `json:"body,omitempty"`
}

// refusal is the error in an answer.
type refusal struct {
	cause  error // one of errorsByCode, or nil
	text   string
	leader uint64
	addr   string
}

func (r *refusal) Error() string { return r.text }
func (r *refusal) Unwrap() error { return r.cause }

func encodeAnswer(body any, err error) []byte {
	var a answer
	if err == nil {
		a.Body, err = json.Marshal(body)
	}
	if err != nil {
		a.Error = err.Error()
		for i, known := range errorsByCode {
			if i > 0 && errors.Is(err, known) {
				a.Code = i
			}
		}
		if r := (*refusal)(nil); errors.As(err, &r) {
			a.Leader, a.Addr = r.leader, r.addr
		}
	}
	b, err := json.Marshal(a)
	if err != nil {
		panic(err)
	}
	return b
}

// decodeAnswer decodes an answer into body, or returns its error.
func decodeAnswer(b []byte, body any) error {
	a := struct {
		answer
		Body any `json:"body"` // decoded in the same pass, because a View is large
	}{Body: body}
	if err := json.Unmarshal(b, &a); err != nil {
		return fmt.Errorf("meta: cannot decode a response: %w", err)
	}
	if a.Error != "" {
		r := &refusal{text: a.Error, leader: a.Leader, addr: a.Addr}
		if a.Code > 0 && a.Code < len(errorsByCode) {
			r.cause = errorsByCode[a.Code]
		}
		return r
	}
	return nil
}

func decodeRequest(b []byte, into any) error {
	if err := json.Unmarshal(b, into); err != nil {
		return fmt.Errorf("%w: %w", ErrBadRequest, err)
	}
	return nil
}

// Joined is the result of Join.
type Joined struct {
	Cluster Cluster `json:"cluster"`
	Nodes   []Node  `json:"nodes"`
}

// Join asks the core nodes at addrs, one at a time, to admit a node to their cluster. A node that does not lead group 0
// redirects the call to the leader. A node joins again at each start, which updates its record.
//
// ErrNameInUse, ErrGone and ErrVersion are final. All other errors are retryable.
func Join(ctx context.Context, call func(ctx context.Context, addr, method string, req []byte) ([]byte, error), addrs []string, self Node) (Joined, error) {
	req, err := json.Marshal(self)
	if err != nil {
		return Joined{}, err
	}
	last := ErrNoLeader
	seen := map[string]bool{}
	for queue := addrs; len(queue) > 0 && ctx.Err() == nil; {
		addr := queue[0]
		queue = queue[1:]
		if addr == "" || seen[addr] {
			continue
		}
		seen[addr] = true
		b, err := call(ctx, addr, methodJoin, req)
		if err != nil {
			last = err
			continue
		}
		var joined Joined
		if err = decodeAnswer(b, &joined); err == nil {
			return joined, nil
		}
		last = err
		if errors.Is(err, ErrNameInUse) || errors.Is(err, ErrGone) || errors.Is(err, ErrVersion) {
			break
		}
		if r := (*refusal)(nil); errors.As(err, &r) && r.addr != "" {
			queue = append([]string{r.addr}, queue...)
		}
	}
	return Joined{}, last
}
