package stream

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

func (n *Net) service() *grpc.ServiceDesc {
	handler := func(f func(grpc.ServerStream) error) grpc.StreamHandler {
		return func(_ any, s grpc.ServerStream) error { return f(s) }
	}
	return &grpc.ServiceDesc{ServiceName: service, HandlerType: (*any)(nil), Streams: []grpc.StreamDesc{
		{StreamName: "Class", Handler: handler(n.acceptClass), ServerStreams: true, ClientStreams: true},
		{StreamName: "Bulk", Handler: handler(n.acceptBulk), ServerStreams: true, ClientStreams: true},
		{StreamName: "Call", Handler: handler(n.acceptCall), ServerStreams: true, ClientStreams: true},
	}}
}

// reject logs why a handshake was rejected, and returns the error for the peer.
func (n *Net) reject(h hello, err error) error {
	n.repeats.warn("rejected a node",
		fmt.Sprint(h.self.Name, err), "node", h.self.Name, "addr", h.self.Addr, "why", err)
	return status.Error(codes.FailedPrecondition, "refused: "+err.Error())
}

// admit authenticates the sender of a handshake and negotiates the version. member is false if either node has no
// cluster yet.
func (n *Net) admit(ctx context.Context) (h hello, socket net.Conn, member bool, err error) {
	md, _ := metadata.FromIncomingContext(ctx)
	if h, err = parseHello(md); err == nil {
		socket, err = n.authenticate(ctx, identity{h.cluster, h.self.Node})
	}
	own := n.cluster()
	if err == nil && h.cluster != own && h.cluster != "" && own != "" {
		err = n.clusterMismatchError(h)
	}
	if err == nil {
		var v uint8
		v, err = n.negotiateVersion(h)
		h.wire = [2]uint8{v, v}
	}
	if err != nil {
		return h, nil, false, n.reject(h, err)
	}
	return h, socket, own != "" && h.cluster == own, nil
}

func (n *Net) acceptClass(s grpc.ServerStream) error {
	md, _ := metadata.FromIncomingContext(s.Context())
	f := fields{md: md}
	index := int(f.number(keyStream, 10, 8))
	if f.err != nil {
		return n.reject(hello{}, f.err)
	}
	if index == 0 {
		return n.acceptEpoch(s)
	}
	e, err := n.epochOf(s.Context(), &f)
	if err != nil {
		return n.reject(hello{}, err)
	}
	if index >= len(e.queues) {
		return status.Error(codes.Unimplemented, "no such class")
	}
	return e.serve(s, index)
}

// epochOf returns the epoch that an additional stream belongs to. The stream must come from the epoch's node and
// connection.
func (n *Net) epochOf(ctx context.Context, f *fields) (*epoch, error) {
	id, node := f.number(keyEpoch, 16, 64), f.number(keyNode, 16, 64)
	if f.err != nil {
		return nil, f.err
	}
	n.mu.Lock()
	e := n.accepted[id]
	n.mu.Unlock()
	if e == nil || e.peer.Node != node {
		return nil, errors.New("the stream belongs to an unknown epoch")
	}
	socket, err := n.authenticate(ctx, identity{n.cluster(), node})
	if err == nil && socket != e.socket() {
		err = errors.New("the stream belongs to another connection's epoch")
	}
	return e, err
}

// acceptEpoch answers the hello on an epoch's first stream. Once all streams have joined, the epoch is offered to the
// peer's goroutine.
func (n *Net) acceptEpoch(s grpc.ServerStream) error {
	h, socket, member, err := n.admit(s.Context())
	if err != nil {
		return err
	}
	if !member {
		return n.reject(h, n.clusterMismatchError(h))
	}
	if h.self.Node == n.cfg.Self.Node {
		return n.reject(h, errors.New("the peer has the same ID as this node"))
	}
	if err := n.cfg.Admit(h.self); err != nil {
		return n.reject(h, err)
	}
	e := n.newEpoch(n.ctx, h, min(h.classes, n.cfg.Classes))
	e.setSocket(socket)
	e.first = s.Context()
	e.mark = h.mark
	n.mu.Lock()
	ready := n.started && n.accepted[e.id] == nil
	if ready {
		n.accepted[e.id] = e
	}
	n.mu.Unlock()
	if !ready {
		e.cancel(errStopped)
		return status.Error(codes.Unavailable, "not ready yet")
	}
	defer func() {
		n.mu.Lock()
		delete(n.accepted, e.id)
		n.mu.Unlock()
	}()
	late := time.AfterFunc(handshakeTimeout, func() {
		if !e.complete() {
			e.fail(context.DeadlineExceeded)
		}
	})
	defer late.Stop()
	answer := n.withMark(h.self.Node, n.hello(e.id, h.wire, len(e.queues)-firstClass)).metadata()
	if err := s.SendHeader(answer); err != nil {
		e.fail(err)
		return err
	}
	return e.serve(s, 0)
}

// serve runs the accepting end of one stream.
func (e *epoch) serve(s grpc.ServerStream, index int) error {
	complete, ok := e.join()
	if !ok {
		return status.Error(codes.Unavailable, "the epoch is over")
	}
	if complete {
		e.finishAccept()
	}
	e.run(s, index)
	return status.Error(codes.Unavailable, "the epoch is over: "+context.Cause(e.ctx).Error())
}

// finishAccept checks the dialer's mark, and offers the epoch. The mark is about the node that the dialer expected at
// this address, which may be a predecessor. The dialer opens the other streams only if the expected node has answered.
func (e *epoch) finishAccept() {
	if err := e.net.cfg.Marked(e.peer, e.mark); err != nil {
		e.fail(e.net.reject(hello{self: e.peer}, err))
	} else if !e.net.offer(e) {
		e.fail(errStopped)
	}
}
