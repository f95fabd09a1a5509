package conn

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"sync"

	"muster/clients/wire"
)

const (
	maxUnverified    = 64 << 20 // bytes in the read buffers of all unauthenticated sockets together
	sharedReadBuffer = 2 << 10  // enough to read a connect and its token with one system call
	ownReadBuffer    = 256      // for a socket that keeps its decoder while it is idle
)

// decoders holds the decoders that polled sockets borrow while they have data.
var decoders = sync.Pool{New: func() any { return &decoder{in: bufio.NewReaderSize(nil, sharedReadBuffer)} }}

// Readable is called by the poller.
func (s *Socket) Readable(ended bool) {
	if ended {
		s.nc.End()
	}
	switch srv := s.server; {
	case !s.in.Note():
	case s.Phase() == Live:
		srv.batch.add(s, srv.Count.Commands.Load())
	default:
		srv.readers.Add(s)
	}
}

func (s *Socket) handleEvents() { s.in.Run(&s.nc, s.readAvailable) }

// readAvailable reads frames until the kernel's buffer is empty.
func (s *Socket) readAvailable() {
	d := decoders.Get().(*decoder)
	defer decoders.Put(d)
	d.in.Reset(&s.nc)
	d.out = s
	for s.readFrame(d) {
		if d.in.Buffered() == 0 && s.nc.Drained() {
			return
		}
	}
}

// readUntilClosed reads from a connection that the poller cannot watch, starting with the bytes in early.
func (s *Socket) readUntilClosed(early []byte) {
	d := &decoder{in: bufio.NewReaderSize(io.MultiReader(bytes.NewReader(early), &s.nc), ownReadBuffer), out: s}
	for s.readFrame(d) {
	}
}

var (
	errTooLarge = errors.New("frame larger than 64 KiB")
	errCrowded  = errors.New("too many unauthenticated frames at once")
)

// readFrame reads and handles one message. It returns false when there is nothing more to read.
func (s *Socket) readFrame(d *decoder) bool {
	if s.Closing() {
		return s.awaitCloseFrame(d)
	}
	op, err := d.next()
	if err != nil {
		s.Lost(err)
		return false
	}
	if op == opPing || op == opPong {
		if s.speaker != nil { // in Muster's own protocol, only a message shows that the client's code is running
			s.lastRead.Store(s.server.Now())
			s.chargeFrame()
		}
		return true
	}
	holder := buffers.get()
	b, err := s.readMessage(d, *holder)
	defer func() { buffers.put(holder, b) }()
	switch {
	case err == nil:
		if !s.Closing() {
			s.handleMessage(op, b)
		}
	case errors.Is(err, errTooLarge):
		s.Fail(wire.CloseDecode)
		s.Set(midFrame, true)
	case errors.Is(err, errCrowded):
		s.Close(rateLimited)
		s.Set(midFrame, true)
	default:
		s.Lost(err)
		return false
	}
	return true
}

// awaitCloseFrame discards input until the peer answers the close frame, so that the peer sees the close code and not
// a TCP reset. The timer wheel closes the transport if no answer comes.
func (s *Socket) awaitCloseFrame(d *decoder) bool {
	var op byte
	var err error
	if s.Is(midFrame) { // the frame boundaries are unknown
		_, err = d.in.Discard(max(d.in.Buffered(), 1))
	} else {
		op, err = d.skipFrame()
	}
	if err != nil || op == opClose {
		s.shutDown()
		return false
	}
	return true
}

// readMessage reads a whole message into b, which grows up to the frame limit.
func (s *Socket) readMessage(r io.Reader, b []byte) (_ []byte, err error) {
	unverified := s.Phase() == Fresh
	charged := 0
	charge := func(n int) bool {
		charged += n
		return !unverified || s.server.unverified.Add(int64(n)) <= maxUnverified
	}
	defer func() {
		if unverified {
			s.server.unverified.Add(int64(-charged))
		}
	}()
	if !charge(cap(b)) {
		return b, errCrowded
	}
	for {
		if len(b) > wire.MaxFrame {
			return b, errTooLarge
		}
		if len(b) == cap(b) {
			more := min(3*cap(b), wire.MaxFrame+1-cap(b))
			if !charge(more) {
				return b, errCrowded
			}
			b = append(make([]byte, 0, cap(b)+more), b...)
		}
		n, err := r.Read(b[len(b):cap(b)])
		b = b[:len(b)+n]
		if err == io.EOF && len(b) <= wire.MaxFrame {
			return b, nil
		}
		if err != nil && err != io.EOF {
			return b, err
		}
	}
}

func (s *Socket) handleMessage(op byte, b []byte) {
	s.lastRead.Store(s.server.Now())
	switch {
	case op == opBinary:
		s.Fail(wire.CloseDecode)
	case s.speaker != nil:
		if s.chargeFrame() {
			s.speaker.Read(b)
		}
	case !wire.IsPing(b):
		if s.decodeCommands(b) != nil {
			s.Fail(wire.CloseDecode)
		}
	case s.Phase() == Fresh:
		s.Fail(wire.CloseBeforeConnect)
	default:
		s.chargeFrame()
	}
}

// decodeCommands handles the commands of a frame. An invalid field fails only its command. Any other error fails the
// frame and is returned.
func (s *Socket) decodeCommands(frame []byte) error {
	lines, err := wire.Lines(frame)
	if err != nil {
		return err
	}
	for line := range lines {
		c := new(wire.Command)
		err := wire.Decode(line, c)
		bad, _ := err.(*wire.FieldError)
		switch {
		case err != nil && bad == nil:
			return err
		case s.Phase() == Fresh:
			s.server.handler.Open(s, c, bad)
		default:
			s.HandleCommand(c, bad)
		}
		if s.Closing() {
			break
		}
	}
	return nil
}

// HandleCommand applies the rate limits to a command of an authenticated socket, and passes it to the handler if it is
// well-formed. Only the reading goroutine may call it.
func (s *Socket) HandleCommand(c *wire.Command, bad *wire.FieldError) {
	s.server.Count.Commands.Add(1)
	wait, ok, abusive := s.chargeCommand(c)
	switch {
	case abusive:
		s.Close(rateLimited)
	case !ok:
		s.server.Count.RateLimited.Add(1)
		id := c.Id
		if bad != nil {
			id = bad.ID
		}
		s.Reject(id, wire.CodeRateLimited.Error("", wait))
	case bad != nil:
		s.Reject(bad.ID, wire.CodeBadRequest.Error(bad.Error(), 0))
	case c.Method == nil && c.Id == 0:
		s.Fail(wire.CloseUnknownCommand)
	case c.Method == nil:
		s.Reject(c.Id, wire.CodeMethodNotFound.Error("", 0))
	default:
		s.server.handler.Command(s, c)
	}
}
