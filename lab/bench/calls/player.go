package calls

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"regexp"
	"strings"
	"time"

	"muster/clients/wire"
)

// Transport is how Ann's commands reach the server.
type Transport string

// The transports.
const (
	Socket Transport = "WebSocket"
	Stream Transport = "SSE"
	API    Transport = "API"
)

// Transports lists all transports.
var Transports = []Transport{Socket, Stream, API}

const (
	passTimeout = 10 * time.Minute
	maxTries    = 100
	retryPause  = 200 * time.Millisecond
	maxResponse = 1 << 20 // bytes that are kept
	fileSize    = 64 << 10
)

// Config describes a server that was started with Flags.
type Config struct {
	Clients, API string // base URLs
	APIKey       string
	Token        string        // Ann's, with Caps
	NewID        func() string // returns a client ID

	// Measure must make a call once, and return its error.
	Measure func(name string, call func() error) error
}

// Player makes the script's calls, one at a time.
type Player struct {
	Config
	values   map[string]string // the script's variables
	passes   int
	commands map[string]bool // those that it has sent
	requests []request       // those of the HTTP API that it has sent
}

// NewPlayer returns a player for a server.
func NewPlayer(cfg Config) *Player {
	values := map[string]string{"token": cfg.Token, "due": fmt.Sprint(time.Now().Add(time.Hour).UnixMilli())}
	return &Player{Config: cfg, values: values, commands: map[string]bool{}}
}

// Pass makes all calls of a transport that can be repeated.
func (p *Player) Pass(ctx context.Context, via Transport) (err error) {
	ctx, cancel := context.WithTimeout(ctx, passTimeout)
	defer cancel()
	p.passes++
	p.values["n"] = fmt.Sprint(p.passes)
	steps := section("commands")
	var s *session
	switch via {
	case Socket:
		s, err = p.openSocket(ctx)
	case Stream:
		s, err = p.openStream(ctx)
	case API:
		steps = append(steps, section("routes")...)
	}
	if err != nil {
		return err
	}
	return p.play(ctx, via, s, steps)
}

// Finish makes the remaining calls.
func (p *Player) Finish(ctx context.Context) error { return p.play(ctx, API, nil, section("last")) }

func (p *Player) play(ctx context.Context, via Transport, s *session, steps []step) error {
	for _, st := range steps {
		if st.isCommand() && via == API && len(routesOf(st.call)) == 0 {
			continue
		}
		if err := p.playStep(ctx, via, s, st); err != nil {
			return fmt.Errorf("%s %s through %s: %w", st.call, st.body, via, err)
		}
	}
	return nil
}

func (p *Player) playStep(ctx context.Context, via Transport, s *session, st step) error {
	if st.user != ann {
		via = API
		s = nil
	}
	name := st.call
	if st.isCommand() {
		name += " via " + string(via)
	}
	if st.label != "" {
		name += " (" + st.label + ")"
	}
	var reply string
	err := p.Measure(name, func() (err error) {
		reply, err = withRetries(func() (string, error) { return p.send(ctx, s, st) })
		return err
	})
	if err := p.applyResult(st, reply, err); err != nil {
		return err
	}
	return p.transferFile(ctx, st.call, reply)
}

// rejection is a reply with an error, from a socket or the HTTP API.
type rejection string

func (r rejection) Error() string { return string(r) }

func (r rejection) isRetryable() bool {
	var reply struct {
		Retryable bool                     // from the HTTP API
		Error     struct{ Retryable bool } // from a socket
	}
	err := json.Unmarshal([]byte(r), &reply)
	return err == nil && (reply.Retryable || reply.Error.Retryable)
}

// withRetries repeats a call while the server is too busy for it.
func withRetries(call func() (string, error)) (reply string, err error) {
	for range maxTries {
		reply, err = call()
		if rejected, ok := errors.AsType[rejection](err); !ok || !rejected.isRetryable() {
			break
		}
		time.Sleep(retryPause)
	}
	return reply, err
}

// send makes a step's call, in a session if there is one.
func (p *Player) send(ctx context.Context, s *session, st step) (string, error) {
	expand := func(text string) string { return os.Expand(text, func(name string) string { return p.values[name] }) }
	if !st.isCommand() {
		call, isPusher := strings.CutPrefix(expand(st.call), "PUSHER ")
		method, target, _ := strings.Cut(call, " ")
		if isPusher {
			return p.callPusher(ctx, request{method, target, st.body})
		}
		p.requests = append(p.requests, request{method: method, target: target})
		return p.callAPI(ctx, request{method, target, expand(st.body)})
	}
	p.commands[st.call] = true
	args := arguments{}
	if err := json.Unmarshal([]byte(expand(cmp.Or(st.body, "{}"))), &args); err != nil {
		return "", err
	}
	if wire.SpecOf(st.call).GetWrites() && st.call != "scheduled" { // there, the field names a message
		p.values["client_id"] = p.NewID()
		args["client_id"] = fmt.Appendf(nil, "%q", p.values["client_id"])
	}
	if s != nil {
		encoded, _ := json.Marshal(args) // its values are valid
		return s.call(st.call, encoded)
	}
	r, err := toRequest(st.call, st.user, args)
	if err != nil {
		return "", err
	}
	p.requests = append(p.requests, r)
	return p.callAPI(ctx, r)
}

// applyResult compares the outcome of a call with its step, and sets the step's variables.
func (p *Player) applyResult(st step, reply string, err error) error {
	if st.result != "" && !strings.Contains(st.result, "=") {
		if err == nil || !strings.Contains(err.Error(), st.result) {
			return fmt.Errorf("got the error %v, want %s", err, st.result)
		}
		return nil
	}
	for pair := range strings.SplitSeq(st.result, ",") {
		if name, field, ok := strings.Cut(pair, "="); ok {
			p.values[name] = cmp.Or(fieldOf(reply, field), p.values[field])
		}
	}
	return err
}

// transferFile sends or fetches the bytes of a file, if a command has returned a URL for that.
func (p *Player) transferFile(ctx context.Context, command, reply string) error {
	var r request
	switch command {
	case "upload":
		r = request{method: "PUT", body: strings.Repeat("a", fileSize)}
	case "download":
		r = request{method: "GET"}
	default:
		return nil
	}
	if err := json.Unmarshal([]byte(`"`+fieldOf(reply, "url")+`"`), &r.target); err != nil {
		return err
	}
	if strings.HasPrefix(r.target, "/") {
		r.target = p.Clients + r.target
	}
	return p.Measure(r.method+" of a file", func() error {
		_, err := fetch(ctx, r, http.Header{"Content-Type": {"text/plain"}})
		return err
	})
}

// fieldOf returns the first string or number of a name in JSON text, at any depth.
func fieldOf(text, name string) string {
	if m := regexp.MustCompile(`"` + name + `":(?:"([^"]*)"|(\d+))`).FindStringSubmatch(text); m != nil {
		return m[1] + m[2]
	}
	return ""
}

func (p *Player) callAPI(ctx context.Context, r request) (string, error) {
	r.target = p.API + r.target
	return fetch(ctx, r, http.Header{"Authorization": {"Bearer " + p.APIKey}})
}

// fetch reads a whole response, and returns its beginning.
func fetch(ctx context.Context, r request, header http.Header) (string, error) {
	body, err := open(ctx, r, header)
	if err != nil {
		return "", err
	}
	defer body.Close()
	text, err := io.ReadAll(io.LimitReader(body, maxResponse))
	if err == nil {
		_, err = io.Copy(io.Discard, body)
	}
	return string(text), err
}

// open returns the body of a successful response. The request's target is a URL.
func open(ctx context.Context, r request, header http.Header) (io.ReadCloser, error) {
	req, err := http.NewRequestWithContext(ctx, r.method, r.target, strings.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	maps.Copy(req.Header, header)
	response, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	if response.StatusCode/100 != 2 {
		defer response.Body.Close()
		text, _ := io.ReadAll(response.Body)
		return nil, fmt.Errorf("%s: %w", response.Status, rejection(text))
	}
	return response.Body, nil
}
