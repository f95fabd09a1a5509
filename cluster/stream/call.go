package stream

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// The kinds of envelope on the call stream. Except for the relay handshake, each starts with an 8-byte ID that the
// caller chose.
const (
	requestKind  = iota // timeout in ms and length of the method (uvarints), the method, the request
	responseKind        // the outcome, then the response or the error text
	cancelKind          // the caller has stopped waiting
	pullKind            // asks the dialer to open the bulk stream with this ID
	helloKind           // starts a relayed epoch; carries a hello
	welcomeKind         // the response to helloKind
)

// The outcomes of a call.
const (
	outcomeOK = iota
	outcomeError
	outcomeNoMethod
	outcomeBusy
)

const (
	callTimeout = 10 * time.Second
	maxCalls    = 256 // concurrent incoming calls per peer
)

// Handler answers a call. ctx ends when the caller stops waiting.
type Handler func(ctx context.Context, from Peer, req []byte) ([]byte, error)

type handler struct {
	f    Handler
	open bool
}

type answer struct {
	payload []byte
	err     error
}

// RemoteError is an error that another node's handler returned.
type RemoteError struct{ Text string }

func (e *RemoteError) Error() string { return e.Text }

// Handle registers the handler of a method. An open method can also be called while either node has no cluster yet.
func (n *Net) Handle(method string, open bool, h Handler) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.handlers[method] = handler{h, open}
}

func (n *Net) handler(method string) (handler, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	h, ok := n.handlers[method]
	return h, ok
}

// withCallTimeout adds the default timeout to a context that has no deadline.
func withCallTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, ok := ctx.Deadline(); ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, callTimeout)
}

// Call calls a method on a connected node, or on this one. The timeout is 10 s unless ctx has a deadline. A handler's
// error is returned as a *RemoteError. After ErrLost or a context error, the outcome is unknown. After ErrDown,
// ErrNoMethod or ErrBusy, the handler did not run.
func (n *Net) Call(ctx context.Context, to uint64, method string, req []byte) ([]byte, error) {
	ctx, cancel := withCallTimeout(ctx)
	defer cancel()
	if to == n.cfg.Self.Node {
		return n.callSelf(ctx, method, req)
	}
	if len(req) > MaxPayload {
		return nil, ErrTooLarge
	}
	e := n.epoch(to)
	if e == nil {
		return nil, ErrDown
	}
	return e.call(ctx, n.calls.Add(1), method, req)
}

func (n *Net) callSelf(ctx context.Context, method string, req []byte) ([]byte, error) {
	h, ok := n.handler(method)
	if !ok {
		return nil, ErrNoMethod
	}
	resp, err := h.f(ctx, n.cfg.Self, req)
	if err != nil {
		return nil, &RemoteError{err.Error()}
	}
	return resp, nil
}

func (e *epoch) call(ctx context.Context, id uint64, method string, req []byte) ([]byte, error) {
	wait := make(chan answer, 1)
	e.mu.Lock()
	if e.over {
		e.mu.Unlock()
		return nil, ErrDown
	}
	e.calls[id] = wait
	e.mu.Unlock()
	defer func() {
		e.mu.Lock()
		delete(e.calls, id)
		e.mu.Unlock()
	}()
	v := envelope{kind: requestKind, payload: encodeRequest(ctx, id, method, req)}
	if err := e.putWait(ctx, callStream, v); err != nil {
		return nil, err
	}
	select {
	case a := <-wait:
		return a.payload, a.err
	case <-ctx.Done():
		_ = e.put(callStream, envelope{kind: cancelKind, payload: binary.BigEndian.AppendUint64(nil, id)})
		return nil, ctx.Err()
	}
}

func encodeRequest(ctx context.Context, id uint64, method string, req []byte) []byte {
	left := callTimeout
	if at, ok := ctx.Deadline(); ok {
		left = max(0, time.Until(at))
	}
	b := binary.BigEndian.AppendUint64(make([]byte, 0, 24+len(method)+len(req)), id)
	b = binary.AppendUvarint(b, uint64(left/time.Millisecond))
	b = binary.AppendUvarint(b, uint64(len(method)))
	return append(append(b, method...), req...)
}

// handleCallEnvelope handles an envelope from the call stream.
func (e *epoch) handleCallEnvelope(v envelope) {
	if e.via != nil && v.kind == welcomeKind {
		e.handleWelcome(v.payload)
		return
	}
	if len(v.payload) < 8 {
		e.net.skipped.Add(1)
		return
	}
	id, rest := binary.BigEndian.Uint64(v.payload), v.payload[8:]
	switch v.kind {
	case requestKind:
		e.serveRequest(id, rest)
	case responseKind:
		e.mu.Lock()
		wait := e.calls[id]
		delete(e.calls, id)
		e.mu.Unlock()
		if wait != nil {
			wait <- decodeAnswer(rest)
		}
	case cancelKind:
		e.mu.Lock()
		cancel := e.serving[id]
		e.mu.Unlock()
		if cancel != nil {
			cancel()
		}
	case pullKind:
		e.net.running.Go(func() { e.servePull(id) })
	default:
		e.net.skipped.Add(1)
	}
}

func decodeAnswer(b []byte) answer {
	if len(b) == 0 {
		return answer{err: errFrame}
	}
	switch b[0] {
	case outcomeOK:
		return answer{payload: b[1:]}
	case outcomeNoMethod:
		return answer{err: ErrNoMethod}
	case outcomeBusy:
		return answer{err: ErrBusy}
	default:
		return answer{err: &RemoteError{string(b[1:])}}
	}
}

// serveRequest decodes a request and runs its handler in a new goroutine.
func (e *epoch) serveRequest(id uint64, b []byte) {
	ms, k := binary.Uvarint(b)
	if k <= 0 {
		e.net.skipped.Add(1)
		return
	}
	size, j := binary.Uvarint(b[k:])
	if j <= 0 || size > uint64(len(b)-k-j) {
		e.net.skipped.Add(1)
		return
	}
	method, req := string(b[k+j:k+j+int(size)]), b[k+j+int(size):]
	h, ok := e.net.handler(method)
	ctx, cancel := context.WithTimeout(e.ctx, min(time.Duration(min(ms, 1<<32))*time.Millisecond, time.Hour))
	e.mu.Lock()
	busy := len(e.serving) >= maxCalls
	if ok && !busy {
		e.serving[id] = cancel
	}
	e.mu.Unlock()
	if !ok || busy {
		cancel()
		what := byte(outcomeNoMethod)
		if ok {
			what = outcomeBusy
		}
		_ = e.put(callStream, encodeResponse(id, what, nil))
		return
	}
	e.net.running.Go(func() {
		defer cancel()
		resp, err := h.f(ctx, e.peer, req)
		r := encodeResponse(id, outcomeOK, resp)
		if err == nil && len(resp) > MaxPayload {
			err = ErrTooLarge
		}
		if err != nil {
			r = encodeResponse(id, outcomeError, []byte(err.Error()))
		}
		e.mu.Lock()
		delete(e.serving, id)
		e.mu.Unlock()
		_ = e.putWait(e.ctx, callStream, r)
	})
}

func encodeResponse(id uint64, outcome byte, payload []byte) envelope {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, 9+len(payload)), id)
	return envelope{kind: responseKind, payload: append(append(b, outcome), payload...)}
}

// CallAddr calls a node that is not a peer yet, over a connection for this call only. If both nodes are in the same
// cluster it can reach every method, and otherwise only the open ones. It returns the same errors as Call, or the
// reason why the handshake was rejected.
func (n *Net) CallAddr(ctx context.Context, addr, method string, req []byte) ([]byte, error) {
	if len(req) > MaxPayload {
		return nil, ErrTooLarge
	}
	ctx, cancel := withCallTimeout(ctx)
	defer cancel()
	sock := socket{}
	conn, err := n.newClient(addr, sock.set)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer sock.close()
	stop := context.AfterFunc(n.ctx, cancel)
	defer stop()
	md := n.hello(0, n.cfg.Wire, 0).metadata()
	md.Set(keyMethod, method)
	s, err := conn.NewStream(metadata.NewOutgoingContext(ctx, md), bidiStream, callMethod)
	if err != nil {
		return nil, callError(err)
	}
	if err := s.SendMsg(&message{out: frameBuffer(req)}); err != nil && !errors.Is(err, io.EOF) {
		return nil, callError(err)
	}
	var m message
	if err := s.RecvMsg(&m); err != nil {
		return nil, callError(err)
	}
	header, err := s.Header()
	if err != nil {
		return nil, callError(err)
	}
	h, err := parseHello(header)
	if err == nil {
		_, err = n.authenticate(s.Context(), identity{h.cluster, h.self.Node})
	}
	if err == nil {
		err = n.cfg.Marked(h.self, h.mark)
	}
	if err != nil {
		return nil, err
	}
	a := decodeAnswer(m.in)
	return a.payload, a.err
}

// callError translates a gRPC error into this package's errors.
func callError(err error) error {
	s, _ := status.FromError(err)
	switch s.Code() {
	case codes.DeadlineExceeded:
		return context.DeadlineExceeded
	case codes.Canceled:
		return context.Canceled
	case codes.Unavailable:
		return errors.Join(ErrDown, errors.New(s.Message()))
	default:
		return errors.New("stream: " + s.Message())
	}
}

// acceptCall serves CallAddr. It reads the request before it authenticates the caller, whose secret may have been
// revoked since it opened the stream.
func (n *Net) acceptCall(s grpc.ServerStream) error {
	var m message
	if err := s.RecvMsg(&m); err != nil {
		return err
	}
	h, _, member, err := n.admit(s.Context())
	if err != nil {
		return err
	}
	md, _ := metadata.FromIncomingContext(s.Context())
	f := fields{md: md}
	method := f.text(keyMethod)
	if f.err != nil {
		return n.reject(h, f.err)
	}
	if err := s.SendHeader(n.withMark(h.self.Node, n.hello(0, h.wire, 0)).metadata()); err != nil {
		return err
	}
	send := func(outcome byte, payload []byte) error {
		return s.SendMsg(&message{out: frameBuffer([]byte{outcome}, payload)})
	}
	found, ok := n.handler(method)
	if !ok {
		return send(outcomeNoMethod, nil)
	}
	if !member && !found.open {
		return send(outcomeError, []byte("stream: only a node of the same cluster may call "+method))
	}
	resp, err := found.f(s.Context(), h.self, m.in)
	if err != nil {
		return send(outcomeError, []byte(err.Error()))
	}
	return send(outcomeOK, resp)
}
