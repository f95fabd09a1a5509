package members

import (
	"context"
	"encoding/binary"
	"errors"
	"time"

	"muster/cluster/meta"
	"muster/cluster/stream"
	"muster/persistence"
)

// An older copy of a data directory must not vote: what only it and a lost node had acknowledged would be gone without
// a word. Nor must two copies at once. So cores keep marks of each other's disks. Pongs tell how far a disk is synced,
// and each handshake tells the other end its mark, and whether the process lives that the mark is of.

const (
	markMethod = "mark" // asks for nothing: the handshake has it
	keepEvery  = 10 * time.Second
	markWait   = 3 * time.Second        // for cores that are starting too
	markCall   = time.Second            // for one answer
	markAgain  = 100 * time.Millisecond // between two calls of one core
)

// askForMarks asks the other cores that it reaches for their marks of this node's disk, and whoever is where this node
// was.
func (n *Node) askForMarks() error {
	if n.cfg.Store == nil {
		return nil
	}
	s, err := meta.Load(n.cfg.Store)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(n.ctx, markWait)
	defer cancel()
	answers, asked := make(chan error, len(s.Nodes)), 0
	for _, m := range s.Nodes {
		if m.Raft != "" && m.Raft != n.self.Raft && m.State != meta.Left && m.State != meta.Lost {
			asked++
			go func() { answers <- n.askForMark(ctx, m.Raft, m.ID != n.self.Node && m.State != meta.Down) }()
		}
	}
	for range asked {
		if err := <-answers; err != nil {
			return err
		}
	}
	return nil
}

// askForMark returns an error if this node must not start. again: the core may be starting, as this one is.
func (n *Node) askForMark(ctx context.Context, addr string, again bool) (copied error) {
	for {
		call, cancel := context.WithTimeout(ctx, markCall)
		_, err := n.raft.CallAddr(call, addr, markMethod, nil)
		cancel()
		switch {
		case n.cfg.Store.Err() != nil:
			return n.cfg.Store.Err()
		case errors.Is(err, persistence.ErrCopied): // perhaps until somebody notices that the last process has ended
			copied = err
		case again && (errors.Is(err, stream.ErrDown) || errors.Is(err, context.DeadlineExceeded)):
		default:
			return nil
		}
		select {
		case <-time.After(markAgain):
		case <-ctx.Done():
			return copied
		}
	}
}

// mark is what this node knows of another one's disk.
func (n *Node) mark(node, lives uint64) string {
	store := n.store.Load()
	if store == nil {
		return ""
	}
	m := store.Peer(node)
	if node == n.self.Node {
		lives = n.self.Incarnation
		m = persistence.Mark{Start: lives, At: store.Synced()}
	}
	if m.Start == 0 {
		return ""
	}
	b := binary.AppendUvarint(binary.AppendUvarint(nil, m.Start), m.At)
	if lives == m.Start {
		b = append(b, 1)
	}
	return string(b)
}

// marked compares another node's mark of this one's disk with the disk.
func (n *Node) marked(from stream.Peer, mark string) error {
	start, k := binary.Uvarint([]byte(mark))
	at, l := binary.Uvarint([]byte(mark)[max(k, 0):])
	store := n.store.Load()
	if store == nil || k <= 0 || l <= 0 || start == n.self.Incarnation {
		return nil
	}
	return store.Compare(persistence.Mark{Start: start, At: at}, len(mark) > k+l, from.Name)
}

// keepMarks stores what pongs have told.
func (n *Node) keepMarks() {
	tick := time.NewTicker(keepEvery)
	defer tick.Stop()
	for on := true; on; {
		select {
		case <-tick.C:
		case <-n.ctx.Done():
			on = false
		}
		if n.store.Load().KeepMarks() != nil {
			return // the store has failed, and said so
		}
	}
}
