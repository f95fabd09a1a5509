//go:build linux

package bench

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"time"

	"muster/edge/auth"
)

// fleet is the generator's side of a run: sessions of users u0, u1, … on one engine.
type fleet struct {
	e       *engine
	t       *target
	opt     Options
	token   map[int]string
	attempt uint64
	upgrade []byte
	members []*member

	up       int    // sessions that are connected
	resumed  uint64 // connect replies that said so
	refused  uint64 // connects refused for now and tried again
	pushes   uint64 // presence pushes
	failures []error

	view  func(m *member, v view) // every view that arrives
	reply func(m *member)         // every reply to a command
	busy  func(m *member)         // every command that is rejected as BUSY; nil if that is a failure
	caps  []string                // of the tokens; nil: all that a client may by itself
	seen  bool                    // Centrifugo: watchers are told who comes and goes
}

// member is one session of the generator.
type member struct {
	client
	f       *fleet
	user    int
	device  string
	watch   []int
	session string
	ready   bool   // connect was answered in full
	leaving bool   // the socket is meant to close
	follows bool   // connect asks for the rooms that last
	due     int    // Centrifugo: answers that are missing before it is ready
	after   func() // called when ready

	pending map[int]bool // watched users whose first view is still to come
}

func newFleet(t *target, opt Options) (*fleet, error) {
	e, err := newEngine()
	if err != nil {
		return nil, err
	}
	return newFleetOn(e, t, opt), nil
}

func newFleetOn(e *engine, t *target, opt Options) *fleet {
	return &fleet{
		e: e, t: t, opt: opt, token: map[int]string{}, attempt: 1,
		upgrade: upgradeRequest(t.addr.String(), t.path),
	}
}

func userName(user int) string { return fmt.Sprintf("u%d", user) }

// add makes the session of a user; it connects later. The token is minted here, so
// that the clock does not see it.
func (f *fleet) add(user int, device string, watch ...int) (*member, error) {
	m := &member{f: f, user: user, device: device, watch: watch}
	m.upgrade, m.tlsConfig = f.upgrade, f.t.tls
	m.opened, m.line, m.gone = opened, line, gone
	m.client.owner = m
	sign := f.sign
	if f.t.peer {
		m.opened, m.line = peerOpened, peerLine
		sign = f.signForPeer
	}
	if f.token[user] == "" {
		token, err := sign(user, time.Now())
		if err != nil {
			return nil, err
		}
		f.token[user] = token
	}
	f.members = append(f.members, m)
	return m, nil
}

func (f *fleet) sign(user int, now time.Time) (string, error) {
	return f.opt.sign(userName(user), f.caps, now)
}

// sign returns a client token.
func (o Options) sign(user string, caps []string, now time.Time) (string, error) {
	claims := auth.Claims{
		User: user, App: o.App, Issuer: o.Issuer, Issued: now, Expires: now.Add(6 * time.Hour), Caps: caps,
	}
	if o.Audience != "" {
		claims.Audience = []string{o.Audience}
	}
	return auth.Sign(auth.Secret(o.Key), claims)
}

// addFloor makes n members for a floor server.
func (f *fleet) addFloor(n int) error {
	for i := range n {
		m, err := f.add(i, "d1")
		if err != nil {
			return err
		}
		m.upgrade = upgradeRequest(f.t.addr.String(), fmt.Sprintf("/floor?i=%d", i))
	}
	return nil
}

func (m *member) connectFrame() []byte {
	var b bytes.Buffer
	m.f.attempt++
	fmt.Fprintf(&b, `{"id":1,"connect":{"token":"%s","device_id":"%s","class":"desktop","attempt":%d`, m.f.token[m.user], m.device, m.f.attempt)
	if m.session != "" {
		fmt.Fprintf(&b, `,"session_id":"%s"`, m.session)
	}
	if len(m.watch) > 0 {
		b.WriteString(`,"watch":[`)
		for i, u := range m.watch[:min(len(m.watch), 1000)] {
			if i > 0 {
				b.WriteByte(',')
			}
			fmt.Fprintf(&b, `"u%d"`, u)
		}
		b.WriteByte(']')
	}
	if m.follows {
		b.WriteString(`,"conversations":true`)
	}
	b.WriteString("}}")
	return appendFrame(nil, opText, b.Bytes())
}

// watchFrames are the watch commands for what does not fit into connect.
func (m *member) watchFrames() (frames [][]byte) {
	for from := 1000; from < len(m.watch); from += 1000 {
		var ids []string
		for _, u := range m.watch[from:min(len(m.watch), from+1000)] {
			ids = append(ids, fmt.Sprintf(`"u%d"`, u))
		}
		frames = append(frames, textFrame(`{"id":2,"watch":{"add":[%s]}}`, strings.Join(ids, ",")))
	}
	return frames
}

func opened(c *client) {
	m := c.owner
	m.f.e.send(c, m.connectFrame())
}

var (
	pushPrefix  = []byte(`{"push":`)
	selfKey     = []byte(`"self":{`)
	connectKey  = []byte(`"connect":{`)
	errorKey    = []byte(`"error":{`)
	doneKey     = []byte(`"done":true`)
	resumedKey  = []byte(`"resumed":true`)
	presenceKey = []byte(`"presence":[`)
	retryKey    = []byte(`"retry_after_ms":`)
)

func line(c *client, text []byte) {
	m := c.owner
	f := m.f
	if bytes.HasPrefix(text, pushPrefix) {
		if i := bytes.Index(text, selfKey); i >= 0 {
			text = text[:i]
		}
		if bytes.HasPrefix(text[len(pushPrefix)+1:], presenceKey) {
			f.pushes++
			m.views(text)
		}
		return
	}
	switch {
	case bytes.Contains(text, errorKey):
		m.refusal(text)
	case bytes.Contains(text, connectKey):
		m.connected(text)
	default:
		if f.reply != nil {
			f.reply(m)
		}
		m.replied(text)
	}
}

func (m *member) views(text []byte) {
	if m.f.view == nil {
		return
	}
	eachView(text, func(v view) {
		if v.initial = m.pending[v.user]; v.initial {
			delete(m.pending, v.user)
		}
		if v.state != 0 && v.user != m.user {
			m.f.view(m, v)
		}
	})
}

// replied handles the views in a reply, and notes which are still to come.
func (m *member) replied(text []byte) {
	if m.f.view == nil {
		return
	}
	m.views(text)
	for _, user := range pendingUsers(text) {
		if m.pending == nil {
			m.pending = map[int]bool{}
		}
		m.pending[user] = true
	}
}

func (m *member) connected(text []byte) {
	if id := stringField(text, "session_id"); id != "" {
		m.session = id
	}
	if bytes.Contains(text, resumedKey) {
		m.f.resumed++
	}
	m.replied(text)
	if bytes.Contains(text, doneKey) && !m.ready {
		m.ready = true
		m.f.up++
		for _, frame := range m.watchFrames() {
			m.f.e.send(&m.client, frame)
		}
		if m.after != nil {
			m.after()
		}
	}
}

// refusal handles an error reply. It is a failure, unless the connect or the command is to be tried again.
func (m *member) refusal(text []byte) {
	if !m.ready && bytes.Contains(text, retryKey) {
		m.f.refused++
		return
	}
	if m.f.busy != nil && bytes.Contains(text, busyName) {
		m.f.busy(m)
		return
	}
	m.f.fail(fmt.Errorf("u%d: %.300s", m.user, text))
}

func (f *fleet) fail(err error) {
	if len(f.failures) < 3 { // the first ones tell
		f.failures = append(f.failures, err)
	}
}

func gone(c *client, err error) {
	m := c.owner
	if m.ready {
		m.ready = false
		m.f.up--
	}
	if !m.leaving {
		if err == nil {
			err = errors.New("closed by the server")
		}
		m.f.fail(fmt.Errorf("u%d: socket lost, close code %d: %w", m.user, c.code, err))
	}
}

// connect connects the members given, at most width at a time, and waits for all.
func (f *fleet) connect(members []*member, width int, limit time.Duration, progress func(done int)) error {
	next, before, target := 0, f.up, f.up+len(members)
	deadline := time.Now().Add(limit)
	for f.up < target {
		for next < len(members) && next-(f.up-before) < width {
			m := members[next]
			m.leaving = false
			if err := f.e.dial(&m.client, f.t.entry(m.user)); err != nil {
				return err
			}
			next++
		}
		f.e.poll(5 * time.Millisecond)
		if err := f.err(); err != nil {
			return err
		}
		if f.refused > 0 {
			return errors.New("the server is throttling connects; raise its admit-new and admit-resume settings")
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("%d of %d sessions connected after %v", f.up-before, len(members), limit)
		}
		if progress != nil {
			progress(f.up - before)
		}
	}
	return nil
}

// err is what went wrong so far.
func (f *fleet) err() error { return errors.Join(f.failures...) }

// change makes a member set a status that says when it was set. One that ends by itself within five minutes is kept in memory; any
// other is stored before watchers hear of it.
func (f *fleet) change(m *member, seq uint64, stored bool) {
	if f.t.peer {
		f.e.send(&m.client, peerChange(m.user, seq, f.e.now()))
		return
	}
	ttl := `,"ttl_ms":300000`
	if stored {
		ttl = ""
	}
	f.e.send(&m.client, textFrame(`{"id":9,"status":{"state":"dnd","text":"%d.%d"%s}}`, seq, f.e.now(), ttl))
}

// cut drops the sockets of members without a goodbye.
func (f *fleet) cut(members []*member) {
	for _, m := range members {
		m.leaving = true
		f.e.drop(&m.client, nil)
	}
}

var byeFrame = textFrame(`{"id":3,"bye":{}}`)

// leave ends a session for good: watchers see its user offline at once.
func (f *fleet) leave(m *member) {
	m.leaving = true
	if f.t.peer {
		f.e.drop(&m.client, nil) // its cheapest end
		return
	}
	f.e.send(&m.client, byeFrame)
}

// bye ends the sessions of members and waits until the server has closed the sockets.
func (f *fleet) bye(members []*member, limit time.Duration) error {
	for _, m := range members {
		f.leave(m)
	}
	left := func() bool {
		for _, m := range members {
			if m.phase != closed {
				return false
			}
		}
		return true
	}
	if !f.e.until(limit, left) {
		return fmt.Errorf("sockets still open %v after bye", limit)
	}
	return nil
}
