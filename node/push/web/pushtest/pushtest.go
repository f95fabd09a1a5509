// Package pushtest is a push service with its browsers, for tests. It takes a message only if a real one would: it
// verifies who sends it (RFC 8292) and its headers (RFC 8030), and decrypts it (RFC 8291). It is written from the RFCs
// with the standard library alone, and shares nothing with the sender.
package pushtest

import (
	"cmp"
	"crypto/rand"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Service is a push service. Safe for concurrent use.
type Service struct {
	Host   string // of its endpoints, with the port
	CAFile string // holds its certificate

	server *httptest.Server
	pages  keys // of all subscriptions that Script makes

	mu       sync.Mutex
	browsers map[string]*Browser // by endpoint
	faults   []error
	refuse   func(*http.Request) (int, string)
}

// New makes a service that does not listen: it is an http.RoundTripper, for tests in virtual time.
func New(host string) *Service {
	return &Service{Host: host, pages: newKeys(), browsers: map[string]*Browser{}}
}

// Start makes a service that listens on loopback, and writes its certificate into dir.
func Start(dir string) (*Service, error) {
	s := New("")
	s.server = httptest.NewUnstartedServer(s)
	s.server.EnableHTTP2 = true
	s.Host, s.CAFile = s.server.Listener.Addr().String(), filepath.Join(dir, "push-service.pem")
	s.server.StartTLS()
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.server.Certificate().Raw})
	if err := os.WriteFile(s.CAFile, certificate, 0o600); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// Close ends a service that was started.
func (s *Service) Close() { s.server.Close() }

// Flags returns the flags that let `muster serve --dev` send to this service.
func (s *Service) Flags() []string {
	return []string{"--push", "--webpush-hosts", s.Host, "--webpush-ca", s.CAFile}
}

// Refuse sets a function that is called for each request. If it returns a status other than 0, the service responds
// with that. nil removes the function.
func (s *Service) Refuse(f func(*http.Request) (status int, retryAfter string)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refuse = f
}

// Faults returns what was wrong with the requests so far, or nil.
func (s *Service) Faults() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(s.faults...)
}

// Subscribe creates a browser that accepts messages signed for a public VAPID key, which is given in base64url.
func (s *Service) Subscribe(key string) *Browser {
	return s.browser("https://"+s.Host+"/"+rand.Text()+"/"+key, newKeys())
}

// Browser returns the browser with an endpoint, which Subscribe or a page with Script has created.
func (s *Service) Browser(endpoint string) *Browser { return s.browser(endpoint, s.pages) }

func (s *Service) browser(endpoint string, k keys) *Browser {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.browsers[endpoint] == nil {
		key := endpoint[strings.LastIndex(endpoint, "/")+1:]
		s.browsers[endpoint] = &Browser{Endpoint: endpoint, key: key, keys: k, came: make(chan struct{})}
	}
	return s.browsers[endpoint]
}

// RoundTrip implements http.RoundTripper.
func (s *Service) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)
	return w.Result(), nil
}

// ServeHTTP takes a message.
func (s *Service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	refuse := s.refuse
	s.mu.Unlock()
	if refuse != nil {
		if status, retryAfter := refuse(r); status != 0 {
			if retryAfter != "" {
				w.Header().Set("Retry-After", retryAfter)
			}
			w.WriteHeader(status)
			return
		}
	}
	status, err := s.take(r)
	if err != nil {
		s.mu.Lock()
		s.faults = append(s.faults, err)
		s.mu.Unlock()
		http.Error(w, err.Error(), status)
		return
	}
	w.WriteHeader(status)
}

const (
	maxBody = 4096
	maxTTL  = 28 * 24 * 60 * 60
)

func (s *Service) take(r *http.Request) (status int, err error) {
	origin := "https://" + s.Host
	b := s.Browser(origin + r.URL.Path)
	m, err := headers(r)
	if err != nil {
		return http.StatusBadRequest, err
	}
	m.Authorization = r.Header.Get("Authorization")
	if m.Subject, err = verify(m.Authorization, b.key, origin, time.Now()); err != nil {
		return http.StatusForbidden, err
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, maxBody+1))
	if err != nil {
		return http.StatusBadRequest, nil // the sender has disconnected, which is not a fault
	}
	if len(body) > maxBody {
		return http.StatusRequestEntityTooLarge, fmt.Errorf("more than %d bytes", maxBody)
	}
	if m.Payload, err = b.keys.decrypt(body); err != nil {
		return http.StatusBadRequest, err
	}
	if !b.add(m) {
		return http.StatusGone, nil
	}
	return http.StatusCreated, nil
}

var goodTopic = regexp.MustCompile(`^[A-Za-z0-9_-]{0,32}$`)

func headers(r *http.Request) (Message, error) {
	m := Message{Topic: r.Header.Get("Topic"), Urgency: cmp.Or(r.Header.Get("Urgency"), "normal")}
	ttl, err := strconv.ParseUint(r.Header.Get("TTL"), 10, 32)
	switch {
	case r.Method != http.MethodPost || r.Header.Get("Content-Encoding") != "aes128gcm":
		return m, errors.New("want POST with Content-Encoding aes128gcm")
	case err != nil || ttl > maxTTL:
		return m, fmt.Errorf("bad TTL %q", r.Header.Get("TTL"))
	case !goodTopic.MatchString(m.Topic):
		return m, fmt.Errorf("bad Topic %q", m.Topic)
	case !slices.Contains([]string{"very-low", "low", "normal", "high"}, m.Urgency):
		return m, fmt.Errorf("bad Urgency %q", m.Urgency)
	}
	m.TTL = time.Duration(ttl) * time.Second
	return m, nil
}
