package stream

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"sync"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"golang.org/x/time/rate"
	"google.golang.org/protobuf/proto"

	"muster/cluster"
)

const (
	raftClass    = 0 // appends, in order
	urgentClass  = 1 // all other messages, so that entries cannot delay heartbeats or crowd them out
	raftStream   = 0
	raftMessages = 0 // envelope kind; per message: its group and size (uvarints), then the raftpb.Message

	raftBytes = 1 << 20 // the size limit of a payload, unless it has one larger message
)

var errMessage = errors.New("stream: invalid Raft message")

// raftTransport adapts a Net to cluster.Transport.
type raftTransport struct {
	net   *Net
	ctx   context.Context
	end   context.CancelFunc
	limit *rate.Limiter // shared by all outgoing snapshots, in bytes

	mu           sync.Mutex // also orders Reset and Connected
	r            cluster.Receiver
	receiving    sync.WaitGroup
	incarnations map[uint64]uint64
}

// RaftClasses is how many classes Raft uses.
const RaftClasses = 2

// Raft returns a transport that sends Raft messages on the first RaftClasses classes, and snapshots on bulk streams of
// kind 0, at up to 32 MB/s in total. Config's callbacks receive only the other classes and kinds. Call Raft before
// SetPeers. A peer that falls silent is disconnected immediately, so that its earlier messages cannot arrive after it
// is suspected. The transport's Stop does not stop the Net.
func Raft(n *Net) cluster.Transport {
	ctx, end := context.WithCancel(n.ctx)
	n.raft = &raftTransport{net: n, ctx: ctx, end: end, limit: rate.NewLimiter(snapshotRate, chunkBytes),
		incarnations: map[uint64]uint64{}}
	return n.raft
}

func (r *raftTransport) Start(to cluster.Receiver) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.r = to
}

// Stop aborts snapshots and waits for the deliveries in progress.
func (r *raftTransport) Stop() {
	r.mu.Lock()
	r.r = nil
	r.mu.Unlock()
	r.end()
	r.receiving.Wait()
}

// acquireReceiver returns the receiver, or nil before Start and after Stop. If it returns one, the caller must call
// r.receiving.Done.
func (r *raftTransport) acquireReceiver() cluster.Receiver {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.r != nil {
		r.receiving.Add(1)
	}
	return r.r
}

// Send sends appends and other messages on separate classes, unless the peer has only one class.
func (r *raftTransport) Send(to uint64, ms []cluster.Message) {
	if !r.net.hasClass(to, urgentClass) {
		r.send(to, raftClass, ms)
		return
	}
	var urgent, entries []cluster.Message
	for _, m := range ms {
		if m.Raft.GetType() == raftpb.MsgApp {
			entries = append(entries, m)
		} else {
			urgent = append(urgent, m)
		}
	}
	r.send(to, urgentClass, urgent)
	r.send(to, raftClass, entries)
}

// send splits messages into several payloads if necessary. A node that reconnects can get up to 256 KiB from each group
// at once.
func (r *raftTransport) send(to uint64, c Class, ms []cluster.Message) {
	for len(ms) > 0 {
		b, n := encodeMessages(ms)
		_ = r.net.Send(to, c, raftMessages, b) // raft resends lost messages
		ms = ms[n:]
	}
}

// encodeMessages encodes as many messages as fit into one payload, and returns their number.
func encodeMessages(ms []cluster.Message) (b []byte, n int) {
	size := 0
	for ; n < len(ms); n++ {
		more := 2*binary.MaxVarintLen32 + proto.Size(ms[n].Raft)
		if n > 0 && size+more > raftBytes {
			break
		}
		size += more
	}
	b = make([]byte, 0, size)
	sized := proto.MarshalOptions{UseCachedSize: true}
	for _, m := range ms[:n] {
		b = binary.AppendUvarint(b, uint64(m.Group))
		b = binary.AppendUvarint(b, uint64(sized.Size(m.Raft)))
		var err error
		if b, err = sized.MarshalAppend(b, m.Raft); err != nil {
			panic(err) // raft's messages always encode
		}
	}
	return b, n
}

func decodeMessages(b []byte, from, to uint64) (ms []cluster.Message, err error) {
	for len(b) > 0 {
		group, n := binary.Uvarint(b)
		if n <= 0 || group > 1<<32-1 {
			return nil, errMessage
		}
		size, k := binary.Uvarint(b[n:])
		if k <= 0 || size > uint64(len(b)-n-k) {
			return nil, errMessage
		}
		b = b[n+k:]
		m := cluster.Message{Group: uint32(group), From: from, To: to, Raft: &raftpb.Message{}}
		if err := proto.Unmarshal(b[:size], m.Raft); err != nil {
			return nil, err
		}
		ms, b = append(ms, m), b[size:]
	}
	return ms, nil
}

func (r *raftTransport) receive(from Peer, v envelope) {
	if v.kind != raftMessages {
		r.net.skipped.Add(1)
		return
	}
	ms, err := decodeMessages(v.payload, from.Node, r.net.cfg.Self.Node)
	if err != nil {
		r.net.repeats.warn("cannot decode Raft messages", from.Name, "from", from.Name, "error", err)
		return
	}
	if to := r.acquireReceiver(); to != nil {
		defer r.receiving.Done()
		to.Receive(from.Node, ms)
	}
}

// Late implements cluster.Transport.
func (r *raftTransport) Late() time.Duration { return time.Duration(r.net.late.Load()) }

func (r *raftTransport) SendSnapshot(m cluster.Message, rows io.WriterTo, done func(error)) {
	header, _ := encodeMessages([]cluster.Message{m})
	body := &paced{r.ctx, r.limit, rows}
	go func() { done(r.net.Stream(r.ctx, m.To, raftStream, header, body)) }()
}

func (r *raftTransport) receiveSnapshot(from Peer, header []byte, body io.Reader) error {
	ms, err := decodeMessages(header, from.Node, r.net.cfg.Self.Node)
	if err != nil {
		return err
	}
	if len(ms) != 1 {
		return errMessage
	}
	to := r.acquireReceiver()
	if to == nil {
		return ErrDown
	}
	defer r.receiving.Done()
	return to.ReceiveSnapshot(from.Node, ms[0], &contextReader{r.ctx, body})
}

// contextReader is a reader that fails once ctx has ended.
type contextReader struct {
	ctx  context.Context
	body io.Reader
}

func (u *contextReader) Read(b []byte) (int, error) {
	if err := u.ctx.Err(); err != nil {
		return 0, err
	}
	return u.body.Read(b)
}

// reportPeer reports a peer's state to the receiver. up is the epoch that is beginning, if any.
func (r *raftTransport) reportPeer(p *peer, up *epoch, refused bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p.mu.Lock()
	live, silent := p.liveness.live, p.liveness.silent
	p.mu.Unlock()
	if r.r == nil {
		return
	}
	if up != nil {
		old, known := r.incarnations[p.node]
		r.incarnations[p.node] = up.peer.Incarnation
		if known && old != up.peer.Incarnation {
			r.r.Reset(p.node) // the peer restarted before its failure was detected
		}
	}
	switch {
	case refused:
		r.r.Reset(p.node)
	case silent && !live:
		r.r.Silent(p.node)
	case live && !silent:
		r.r.Connected(p.node)
	}
}
