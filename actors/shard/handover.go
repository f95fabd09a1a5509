package shard

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
)

// handover is what the previous leader sent for the term after its own: soft state that no edge node can announce.
type handover struct {
	term    uint64    // of that leader
	attempt uint64    // a failed move is repeated in the same term, and only the last attempt counts
	at      time.Time // by the node's clock, because the shard's time may jump when it opens
	items   *link.Handover
}

const (
	maxHandoverBytes = 64 << 10        // approximate size of one message
	handoverKept     = 3 * time.Second // while waiting for the shard to open
)

// Leaving prepares the move of a shard's leadership, and must be called just before it. It passes the handover to send,
// which must carry each message to Routed on the next leader. It also commits the lazy writes, without which that
// leader would presume users online who have just left. It returns when both are done, or ErrNotLeader if the shard is
// not open here.
func (n *Node) Leaving(ctx context.Context, shard uint32, send func(*link.Up) error) error {
	collected, durable := make(chan error, 1), make(chan error, 1)
	var all []*link.Up
	n.Do(shard, func(s *Shard, now time.Time) {
		all = s.collectHandover(now)
		s.Storage.Flush(now)
		s.Storage.WhenDurable(func(err error) { durable <- err })
		collected <- nil
	}, func(err error) { collected <- err })
	if err := n.await(ctx, collected); err != nil {
		return err
	}
	for _, m := range all {
		if err := send(m); err != nil {
			return err
		}
	}
	return n.await(ctx, durable)
}

func (n *Node) await(ctx context.Context, result <-chan error) error {
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	case <-n.stop:
		return ErrNotLeader
	}
}

func (s *Shard) collectHandover(now time.Time) (all []*link.Up) {
	var h *link.Handover
	size := 0
	next := func() {
		h, size = &link.Handover{Term: s.term}, 0
		all = append(all, &link.Up{Shard: s.ID, Epoch: uint64(now.UnixNano()), Body: &link.Up_Handover{Handover: h}})
	}
	next() // even an empty message replaces the handover of a failed move
	for _, f := range s.On.HandOver {
		f(func(item proto.Message) *link.Handover {
			n := proto.Size(item)
			if size > 0 && size+n > maxHandoverBytes {
				next()
			}
			size += n
			return h
		}, now)
	}
	return all
}

// receiveHandover keeps a message of the previous leader until the shard opens, or applies it if it just has.
func (s *Shard) receiveHandover(m *link.Up, now time.Time) {
	h := &s.handover
	if term := m.GetHandover().GetTerm(); h.items == nil || h.term != term || h.attempt != m.Epoch {
		*h = handover{term, m.Epoch, s.node.clock.Now(), &link.Handover{}}
	}
	proto.Merge(h.items, m.GetHandover())
	if s.out != nil && now.Sub(s.opened) < handoverKept {
		s.applyHandover(now)
	}
}

func (s *Shard) applyHandover(now time.Time) {
	h := s.handover
	if waited := s.node.clock.Now().Sub(h.at); h.term+1 == s.term && waited < handoverKept {
		for _, f := range s.On.TakeOver {
			f(h.items, waited, now)
		}
		s.applyRecentStorm(now)
	}
	s.handover.items = &link.Handover{}
}
