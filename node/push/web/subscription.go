package web

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	rfc8291 "github.com/ergochat/webpush-go/v2"
)

const maxPage = 1024 // bytes of a subscription's url

// subscription is the token of a device: PushSubscription.toJSON(), and two more fields.
type subscription struct {
	Endpoint string       `json:"endpoint"`
	Keys     rfc8291.Keys `json:"keys"`
	Key      string       `json:"vapid"` // the public VAPID key that it was made with
	URL      string       `json:"url"`   // of the page that a notification opens

	host, service string
}

// errNotOurs means that a token has no VAPID key, so the backend sends to that device itself.
var errNotOurs = errors.New("not a subscription for this server")

// Check validates the token of a device whose provider is wire.WebPush.
func (ss Services) Check(token string) error {
	if _, err := ss.parse(token); !errors.Is(err, errNotOurs) {
		return err
	}
	return nil
}

func (ss Services) parse(token string) (*subscription, error) {
	var ours struct {
		Key string `json:"vapid"`
	}
	if json.Unmarshal([]byte(token), &ours) != nil || ours.Key == "" {
		return nil, errNotOurs
	}
	s := &subscription{URL: "/"}
	if json.Unmarshal([]byte(token), s) != nil || s.Keys.P256dh == nil {
		return nil, errors.New("must contain endpoint, keys.p256dh and keys.auth as the browser returns them")
	}
	to, err := url.Parse(s.Endpoint)
	if err != nil || to.Scheme != "https" || to.User != nil {
		return nil, errors.New("endpoint: must be an https URL")
	}
	s.host = hostOf(to)
	if s.service = ss.of(s.host); s.service == "" {
		return nil, fmt.Errorf("endpoint: %.100q is not an allowed push service", s.host)
	}
	page, err := url.Parse(s.page(""))
	if err != nil || !slices.Contains([]string{"https", "http", ""}, page.Scheme) || len(s.URL) > maxPage {
		return nil, fmt.Errorf("url: must be a page URL of at most %d bytes", maxPage)
	}
	return s, nil
}

// page returns the URL that a notification about a room opens.
func (s *subscription) page(room string) string {
	return strings.Replace(s.URL, "{room}", strings.ReplaceAll(url.QueryEscape(room), "+", "%20"), 1)
}
