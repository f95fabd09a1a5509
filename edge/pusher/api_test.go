package pusher

import (
	"context"
	"crypto/md5"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/edge/largebody"
)

func TestLargeBodiesInFlightAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := Config{Credentials: Credentials{"1", "key", "secret"}, Now: time.Now}
		s := &Server{cfg: cfg, largeBodies: largebody.NewPool(), metrics: newMetrics()}
		proceed := make(chan struct{})
		handler := s.requireSignature(func(context.Context, call) (object, error) {
			<-proceed
			return object{}, nil
		})
		const admitted = largebody.MaxOfOneApp / largebody.MaxBody
		body := strings.Repeat(" ", largebody.MaxBody)
		query := fmt.Sprintf("auth_key=key&auth_timestamp=%d&body_md5=%x", time.Now().Unix(), md5.Sum([]byte(body)))
		query += "&auth_signature=" + s.cfg.sign("POST\n/apps/1/events\n"+query)
		statuses := make(chan int, admitted+1)
		for range admitted + 1 {
			r := httptest.NewRequest("POST", "/apps/1/events?"+query, strings.NewReader(body))
			r.SetPathValue("app", "1")
			go func() {
				w := httptest.NewRecorder()
				handler(w, r)
				statuses <- w.Code
			}()
		}
		synctest.Wait()
		if len(statuses) != 1 || <-statuses != http.StatusServiceUnavailable {
			t.Error("want exactly one request to be rejected, with the status 503")
		}
		close(proceed)
		synctest.Wait()
		if size, _ := s.largeBodies.Held(); size != 0 || len(statuses) != admitted {
			t.Errorf("%d more requests have ended, want %d; %d bytes stay reserved", len(statuses), admitted, size)
		}
	})
}
