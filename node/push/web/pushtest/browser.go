package pushtest

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"
)

// Message is a push as it has arrived.
type Message struct {
	Payload []byte // decrypted
	Topic   string
	TTL     time.Duration
	Urgency string

	Authorization string // the header
	Subject       string // of its token
}

// Browser is one subscription. Safe for concurrent use.
type Browser struct {
	Endpoint string
	key      string // VAPID
	keys     keys

	mu       sync.Mutex
	messages []Message
	next     int
	gone     bool
	came     chan struct{} // closed and replaced with each message
}

// Token is the subscription as a device registers it.
func (b *Browser) Token() string {
	token, _ := json.Marshal(map[string]any{
		"endpoint": b.Endpoint, "keys": b.keys.public(), "vapid": b.key, "url": "https://app.example/#room={room}",
	})
	return string(token)
}

// Unsubscribe has the service answer 410 from now on.
func (b *Browser) Unsubscribe() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.gone = true
}

// Messages returns all messages that have arrived so far.
func (b *Browser) Messages() []Message {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.messages)
}

// Next waits for the first message that it has not returned yet.
func (b *Browser) Next(ctx context.Context) (Message, error) {
	for {
		b.mu.Lock()
		came := b.came
		if b.next < len(b.messages) {
			defer b.mu.Unlock()
			b.next++
			return b.messages[b.next-1], nil
		}
		b.mu.Unlock()
		select {
		case <-came:
		case <-ctx.Done():
			return Message{}, fmt.Errorf("no push came: %w", ctx.Err())
		}
	}
}

func (b *Browser) add(m Message) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.gone {
		return false
	}
	b.messages = append(b.messages, m)
	close(b.came)
	b.came = make(chan struct{})
	return true
}

//go:embed page.js
var page string

// Script returns JavaScript to run before a page loads. It makes the page subscribe to this service instead of the
// browser vendor's. The subscription is stored in localStorage, under "pushtest".
func (s *Service) Script() string {
	keys, _ := json.Marshal(s.pages.public())
	return fmt.Sprintf("{ const host = %q, keys = %s;\n%s}", s.Host, keys, page)
}
