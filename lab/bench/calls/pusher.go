package calls

import (
	"context"
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"github.com/coder/websocket"
)

// The Pusher app of --dev.
const pusherPath, pusherKey, pusherSecret = "/apps/1", "dev", "dev"

// callPusher signs and sends a request of Pusher's HTTP API.
func (p *Player) callPusher(ctx context.Context, r request) (string, error) {
	path := pusherPath + r.target
	query := fmt.Sprintf("auth_key=%s&auth_timestamp=%d&auth_version=1.0&body_md5=%x",
		pusherKey, time.Now().Unix(), md5.Sum([]byte(r.body)))
	signature := hmac.New(sha256.New, []byte(pusherSecret))
	fmt.Fprintf(signature, "%s\n%s\n%s", r.method, path, query)
	r.target = fmt.Sprintf("%s%s?%s&auth_signature=%x", p.Clients, path, query, signature.Sum(nil))
	return fetch(ctx, r, nil)
}

// subscribe opens a Pusher socket, which stays subscribed to some channels until ctx ends.
func (p *Player) subscribe(ctx context.Context, channels ...string) error {
	ws, _, err := websocket.Dial(ctx, p.Clients+"/app/"+pusherKey+"?protocol=7", nil)
	if err != nil {
		return err
	}
	for _, channel := range channels {
		frame := fmt.Appendf(nil, `{"event":"pusher:subscribe","data":{"channel":%q}}`, channel)
		err := ws.Write(ctx, websocket.MessageText, frame)
		for err == nil && !strings.Contains(string(frame), "subscription_succeeded") {
			_, frame, err = ws.Read(ctx)
		}
		if err != nil {
			return err
		}
	}
	go func() {
		for err == nil {
			_, _, err = ws.Read(ctx)
		}
	}()
	return nil
}
