package auth

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/time/rate"

	"muster/edge/secret"
)

const (
	refreshEvery = 5 * time.Minute  // the interval between background fetches of a set
	refreshGap   = 30 * time.Second // the minimum interval between fetches that tokens trigger, per set
	fetchTimeout = 10 * time.Second
	maxJWKS      = 1 << 20 // bytes of a fetched set
)

// jwks holds the keys fetched from the JWKS URLs. If a fetch fails or returns no keys, the set keeps its previous keys,
// so that a broken identity provider does not log users out.
type jwks struct {
	sets        []*jwkSet
	refreshLock chan struct{} // a mutex for refresh; a channel, so that waiting can be canceled
}

type jwkSet struct {
	url    string
	client *http.Client
	log    *slog.Logger
	limit  *rate.Limiter         // limits the fetches that tokens trigger
	keys   atomic.Pointer[[]Key] // nil until the URL first returns keys

	mu          sync.Mutex
	lastSkipped string // the skipped keys that were last logged
}

func newJWKS(ctx context.Context, cfg Config) (*jwks, error) {
	for _, raw := range cfg.JWKSURLs {
		u, err := url.Parse(raw)
		if err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" {
			return nil, fmt.Errorf("auth: JWKS URL %q: must have the form https://host/path", raw)
		}
		if u.Scheme == "http" {
			cfg.Log.Warn("JWKS over plain http: anyone on the network path can forge tokens; use https", "url", raw)
		}
	}
	j := &jwks{refreshLock: make(chan struct{}, 1)}
	client := boundedClient(cfg.Client)
	var first sync.WaitGroup
	for _, raw := range cfg.JWKSURLs {
		s := &jwkSet{url: raw, client: client, log: cfg.Log, limit: rate.NewLimiter(rate.Every(refreshGap), 1)}
		j.sets = append(j.sets, s)
		first.Go(func() {
			s.fetch(ctx)
			go s.fetchPeriodically(ctx)
		})
	}
	first.Wait()
	return j, nil
}

// fetchPeriodically fetches the set every refreshEvery until ctx is done.
func (s *jwkSet) fetchPeriodically(ctx context.Context) {
	tick := time.NewTicker(refreshEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			s.fetch(ctx)
		}
	}
}

// fetch downloads the set and updates its keys.
func (s *jwkSet) fetch(ctx context.Context) {
	keys, skipped, err := s.download(ctx)
	if err == nil && len(keys)+len(skipped) == 0 {
		err = errors.New("the response contains no keys")
	}
	if err == nil && (len(keys) > 0 || s.keys.Load() == nil) {
		s.keys.Store(&keys)
	}
	if ctx.Err() != nil {
		return
	}
	if err != nil {
		s.log.Error("JWKS fetch failed; keeping the previous keys", "url", s.url, "error", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if summary := fmt.Sprint(skipped); summary != s.lastSkipped && err == nil {
		s.lastSkipped = summary
		for _, why := range skipped {
			s.log.Warn("JWKS: ignoring an unusable key", "url", s.url, "error", why)
		}
	}
}

func (s *jwkSet) download(ctx context.Context) (keys []Key, skipped []error, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url, nil)
	if err != nil {
		return nil, nil, err
	}
	r.Header.Set("Accept", "application/jwk-set+json, application/json")
	resp, err := s.client.Do(r)
	if err != nil {
		return nil, nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, nil, fmt.Errorf("the response status is %s", resp.Status)
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxJWKS+1))
	if err != nil {
		return nil, nil, err
	}
	if len(body) > maxJWKS {
		return nil, nil, fmt.Errorf("the response is larger than %d bytes", maxJWKS)
	}
	return parseJWKS(secret.Plain(string(body)), false)
}

// boundedClient returns a copy of client that has a timeout and follows no redirects.
func boundedClient(client *http.Client) *http.Client {
	bounded := http.Client{}
	if client != nil {
		bounded = *client
	}
	bounded.Timeout = fetchTimeout
	bounded.CheckRedirect = func(*http.Request, []*http.Request) error {
		return errors.New("redirects are not followed")
	}
	return &bounded
}

// selectKeys returns the keys that may have signed a token. If there are none, it refreshes the sets. Each set is
// fetched at most once per refreshGap, however many tokens trigger a refresh.
func (j *jwks) selectKeys(ctx context.Context, alg, kid string) (jwt.VerificationKeySet, error) {
	keys, _ := j.currentKeys()
	set, err := selectKeys(keys, alg, kid)
	if err == nil || alg == HS256 {
		return set, err
	}
	if !j.refresh(ctx) {
		return set, unavailable()
	}
	keys, all := j.currentKeys()
	if set, err = selectKeys(keys, alg, kid); err != nil && !all {
		err = unavailable()
	}
	return set, err
}

// refresh waits for any refresh in progress, and then fetches the sets. It returns false if ctx is done while it waits.
func (j *jwks) refresh(ctx context.Context) bool {
	select {
	case j.refreshLock <- struct{}{}:
	case <-ctx.Done():
		return false
	}
	// The fetch is rate limited and shared, so one client's disconnect must not cancel it.
	j.fetchAllowedSets(context.WithoutCancel(ctx))
	<-j.refreshLock
	return true
}

func unavailable() *Error {
	return reject(Unavailable, "token: cannot fetch the keys to verify it; try again")
}

// fetchAllowedSets fetches each set for which no token has triggered a fetch in the last refreshGap.
func (j *jwks) fetchAllowedSets(ctx context.Context) {
	var wg sync.WaitGroup
	for _, s := range j.sets {
		if s.limit.Allow() {
			wg.Go(func() { s.fetch(ctx) })
		}
	}
	wg.Wait()
}

// currentKeys returns the keys of all sets, and whether every URL has returned keys at least once.
func (j *jwks) currentKeys() (keys []Key, all bool) {
	all = true
	for _, s := range j.sets {
		if found := s.keys.Load(); found != nil {
			keys = append(keys, *found...)
		} else {
			all = false
		}
	}
	return keys, all
}
