package calls

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/coder/websocket"

	"muster/clients/wire"
)

// session is one of Ann's connections. It ends with the context that opened it.
type session struct {
	send    func(id int, frame string) error
	replies chan string // closed when the connection ends
	lastID  int
}

func newSession() *session { return &session{replies: make(chan string, 1024)} }

// receive handles a line from the server. It drops pushes.
func (s *session) receive(line string) {
	if strings.HasPrefix(line, `{"id":`) {
		s.replies <- line
	}
}

// call sends a command and returns the first part of its reply.
func (s *session) call(command string, args []byte) (string, error) {
	s.lastID++
	start := fmt.Sprintf(`{"id":%d,`, s.lastID)
	if err := s.send(s.lastID, fmt.Sprintf("%s%q:%s}", start, command, args)); err != nil {
		return "", err
	}
	for line := range s.replies {
		if strings.HasPrefix(line, start+`"error":`) {
			return "", rejection(line)
		}
		if reply, ok := strings.CutPrefix(line, start); ok {
			return reply, nil
		}
	}
	return "", io.ErrUnexpectedEOF
}

func (p *Player) openSocket(ctx context.Context) (*session, error) {
	options := &websocket.DialOptions{Subprotocols: []string{wire.Subprotocol}}
	ws, _, err := websocket.Dial(ctx, p.Clients+wire.Path, options)
	if err != nil {
		return nil, err
	}
	ws.SetReadLimit(wire.MaxReply)
	s := newSession()
	s.send = func(_ int, frame string) error { return ws.Write(ctx, websocket.MessageText, []byte(frame)) }
	go func() {
		defer close(s.replies)
		for _, frame, err := ws.Read(ctx); err == nil; _, frame, err = ws.Read(ctx) {
			for line := range strings.Lines(string(frame)) {
				s.receive(line)
			}
		}
	}()
	return s, nil
}

func (p *Player) openStream(ctx context.Context) (*session, error) {
	url := p.Clients + wire.StreamPath
	header := http.Header{"Authorization": {"Bearer " + p.Token}}
	stream, err := open(ctx, request{"GET", url, ""}, header)
	if err != nil {
		return nil, err
	}
	lines := bufio.NewScanner(stream)
	lines.Buffer(nil, wire.MaxReply)
	for header.Get("Muster-Stream") == "" && lines.Scan() {
		header.Set("Muster-Stream", fieldOf(lines.Text(), "key"))
	}
	s := newSession()
	s.send = func(id int, frame string) error {
		header.Set("Muster-Frame", fmt.Sprint(id))
		_, err := fetch(ctx, request{"POST", url, frame}, header)
		return err
	}
	go func() {
		defer close(s.replies)
		defer stream.Close()
		for lines.Scan() {
			s.receive(strings.TrimPrefix(lines.Text(), "data: "))
		}
	}()
	return s, nil
}
