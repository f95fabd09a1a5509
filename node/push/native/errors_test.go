package native

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"muster/clients/wire"
	"muster/node/push/native/providertest"
)

// action is what the sender does about a provider's error.
type action int

const (
	drop       action = iota // remove the token
	skipToken                // never retry, and log it; skip the token for an hour
	giveUp                   // never retry, and log it
	renew                    // repeat the request with a new credential
	reconnect                // repeat the request on a new connection
	stop                     // pause the service and alert
	retryLater               // only this device waits
)

var outcomes = map[action]string{
	drop: "gone", skipToken: "bad_token", giveUp: "refused", renew: "sent", reconnect: "sent", stop: "retrying",
	retryLater: "retrying",
}

type errorCase struct {
	provider string
	answer   answer
	action   action
	wait     time.Duration // the least time until the retry
}

var errorTable = []errorCase{
	{"apns", answer{Status: 410, Reason: "Unregistered", Timestamp: 1_700_000_000_000}, drop, 0},
	{"apns", answer{Status: 410, Reason: "ExpiredToken", Timestamp: 1_700_000_000_001}, drop, 0},
	{"apns", answer{Status: 400, Reason: "BadDeviceToken"}, skipToken, 0},
	{"apns", answer{Status: 400, Reason: "DeviceTokenNotForTopic"}, skipToken, 0},
	{"apns", answer{Status: 403, Reason: "Forbidden"}, giveUp, 0},
	{"apns", answer{Status: 413, Reason: "PayloadTooLarge"}, giveUp, 0},
	{"apns", answer{Status: 403, Reason: "ExpiredProviderToken"}, renew, 0},
	{"apns", answer{Status: 403, Reason: "InvalidProviderToken"}, stop, time.Minute},
	{"apns", answer{Status: 403, Reason: "BadEnvironmentKeyIdInToken"}, stop, time.Minute},
	{"apns", answer{Status: 400, Reason: "BadTopic"}, stop, time.Minute},
	{"apns", answer{Status: 429, Reason: "TooManyProviderTokenUpdates"}, stop, time.Minute},
	{"apns", answer{Status: 403, Reason: "UnrelatedKeyIdInToken"}, reconnect, 0},
	{"apns", answer{Status: 429, Reason: "TooManyRequests"}, retryLater, time.Second / 2},
	{"apns", answer{Status: 500, Reason: "InternalServerError"}, retryLater, 15 * time.Minute},
	{"apns", answer{Status: 503, Reason: "ServiceUnavailable"}, retryLater, 15 * time.Minute},
	{"apns", answer{Status: 503, Reason: "Shutdown"}, retryLater, 15 * time.Minute},

	{"fcm", answer{Status: 404, Reason: "UNREGISTERED"}, drop, 0},
	{"fcm", answer{Status: 404}, giveUp, 0},
	{"fcm", answer{Status: 403, Reason: "SENDER_ID_MISMATCH"}, skipToken, 0},
	{"fcm", answer{Status: 400, Reason: "INVALID_ARGUMENT", Field: "message.token"}, skipToken, 0},
	{"fcm", answer{Status: 400, Reason: "INVALID_ARGUMENT", Field: "message.data"}, giveUp, 0},
	{"fcm", answer{Status: 401, Reason: "THIRD_PARTY_AUTH_ERROR"}, skipToken, 0}, // see TestThirdPartyErrorsStopFCM
	{"fcm", answer{Status: 401}, stop, time.Minute},
	{"fcm", answer{Status: 403}, stop, time.Minute},
	{"fcm", answer{Status: 429, Reason: "QUOTA_EXCEEDED"}, retryLater, time.Minute},
	{"fcm", answer{Status: 429, Reason: "QUOTA_EXCEEDED", RetryAfter: "300"}, retryLater, 5 * time.Minute},
	{"fcm", answer{Status: 500, Reason: "INTERNAL"}, retryLater, 10 * time.Second},
	{"fcm", answer{Status: 503, Reason: "UNAVAILABLE", RetryAfter: "120"}, retryLater, 2 * time.Minute},
}

func (c errorCase) String() string {
	return fmt.Sprint(c.provider, "_", c.answer.Status, c.answer.Reason, c.answer.Field, c.answer.RetryAfter)
}

func TestErrorsOverHTTP2(t *testing.T) {
	for _, c := range errorTable {
		t.Run(c.String(), func(t *testing.T) {
			r, d := onLoopback(t), phone(c.provider, 1)
			if c.action == retryLater { // a retry must not change what is checked below
				r.reject(c.answer, 0, d)
			} else {
				r.reject(c.answer, 1, d)
			}
			r.push(wire.PushEvent{Offset: 1}, d)
			got := r.attempts(1)[0]
			r.Close()
			requests, log := r.server.Requests(d.Token), r.log.String()
			switch {
			case got.Outcome != outcomes[c.action]:
				t.Errorf("got %+v", got)
			case c.action == renew && requests[0].Bearer == requests[1].Bearer:
				t.Error("the credential was not renewed")
			case c.action == reconnect && requests[0].Connection == requests[1].Connection:
				t.Error("the connection was reused")
			case got.Outcome != "sent" && !strings.Contains(got.Answer, c.answer.Reason):
				t.Errorf("the answer is %q", got.Answer)
			case got.Outcome != "sent" && c.action != drop && !strings.Contains(log, c.answer.Reason+" ") &&
				!strings.Contains(log, c.answer.Reason+":") && !strings.Contains(log, c.answer.Reason+`"`):
				t.Errorf("the log has %q", log)
			case strings.Contains(log+got.Answer, d.Token) || strings.Contains(log+got.Answer, requests[0].Bearer):
				t.Errorf("a secret is shown in %q", log+got.Answer)
			}
			if dropped := slices.Equal(r.dropped, []string{fmt.Sprint(d.Token, " ", c.answer.Timestamp)}); dropped !=
				(c.action == drop) || len(r.dropped) > 0 && !dropped {
				t.Errorf("dropped %q", r.dropped)
			}
			if stopped := r.metric("stopped", "default/"+c.provider) == 1; stopped != (c.action == stop) {
				t.Errorf("stopped is %v", stopped)
			}
		})
	}
}

func TestWhoWaitsAfterAnError(t *testing.T) {
	for _, c := range errorTable {
		t.Run(c.String(), func(t *testing.T) {
			inVirtualTime(t, []string{c.provider}, func(r *rig, provider string) {
				d, neighbor := phone(provider, 1), phone(provider, 2)
				foreign := phone(map[string]string{"apns": "fcm", "fcm": "apns"}[provider], 3)
				r.reject(c.answer, 1, d)
				r.push(wire.PushEvent{Offset: 1}, d)
				r.push(wire.PushEvent{Offset: 2}, neighbor, foreign)
				r.wantAccepted(foreign, "2")
				if waits := len(r.server.Accepted(neighbor.Token)) == 0; waits != (c.action == stop) {
					r.t.Errorf("another device waits: %v", waits)
				}
				pass(20 * time.Minute)
				r.wantAccepted(neighbor, "2")
				requests, final := r.server.Requests(d.Token), outcomes[c.action]
				if c.action > giveUp {
					r.wantAccepted(d, "1")
					if waited := requests[1].At.Sub(requests[0].At); waited < c.wait || waited > 2*c.wait {
						r.t.Errorf("retried after %v, want %v", waited, c.wait)
					}
				} else if len(requests) != 1 || r.metric("pushes_total", final, "default/"+provider) != 1 {
					r.t.Errorf("%d requests, or %s was not counted", len(requests), final)
				}
				r.push(wire.PushEvent{Offset: 3}, d)
				if skipped := len(r.server.Requests(d.Token)) == len(requests); skipped != (c.action == skipToken) {
					r.t.Errorf("the next push was skipped: %v", skipped)
				}
				if r.metric("stopped", "default/"+provider) != 0 {
					r.t.Error("the service has not recovered")
				}
			})
		})
	}
}

func TestBadTokenIsTriedAgainAfterAnHour(t *testing.T) {
	inVirtualTime(t, []string{"apns"}, func(r *rig, provider string) {
		d := phone(provider, 1)
		r.reject(answer{Status: 400, Reason: "BadDeviceToken"}, 1, d)
		r.push(wire.PushEvent{Offset: 1}, d)
		pass(time.Hour)
		r.push(wire.PushEvent{Offset: 2}, d)
		r.wantAccepted(d, "2")
	})
}

func TestThirdPartyErrorsStopFCM(t *testing.T) {
	inVirtualTime(t, []string{"fcm"}, func(r *rig, provider string) {
		android := phone(provider, 0)
		var iPhones []wire.PushDevice
		for i := range 5 {
			iPhones = append(iPhones, phone(provider, i+1))
		}
		r.reject(answer{Status: 401, Reason: "THIRD_PARTY_AUTH_ERROR"}, 0, iPhones...)
		r.push(wire.PushEvent{Offset: 1}, iPhones[:2]...)
		r.push(wire.PushEvent{Offset: 2}, android)
		r.wantAccepted(android, "2")
		r.push(wire.PushEvent{Offset: 3}, iPhones[2:]...)
		r.push(wire.PushEvent{Offset: 4}, android)
		if r.wantAccepted(android, "2"); r.metric("stopped", "default/fcm") != 1 {
			r.t.Error("the service is not stopped")
		}
		pass(time.Minute)
		r.wantAccepted(android, "2", "4")
	})
}

func TestExpiredProviderTokenIsRenewedOnce(t *testing.T) {
	inVirtualTime(t, []string{"apns"}, func(r *rig, provider string) {
		d := phone(provider, 1)
		r.reject(answer{Status: 403, Reason: "ExpiredProviderToken"}, 0, d)
		r.push(wire.PushEvent{Offset: 1}, d)
		pass(19 * time.Minute)
		if n := countBearers(r.server.Requests(d.Token)); n != 2 || r.metric("stopped", "default/apns") != 1 {
			r.t.Errorf("%d provider tokens, or the service is not stopped", n)
		}
	})
}

func countBearers(pushes []push) int {
	return len(slices.CompactFunc(pushes, func(a, b push) bool { return a.Bearer == b.Bearer }))
}

func TestCredentialsAreReusedAndRenewedInTime(t *testing.T) {
	inVirtualTime(t, providers, func(r *rig, provider string) {
		d := phone(provider, 1)
		for range 36 { // the server rejects a credential after an hour
			r.push(wire.PushEvent{}, d)
			pass(5*time.Minute - time.Second)
		}
		accepted := r.server.Accepted(d.Token)
		if n, want := len(accepted), map[string]int{"apns": 5, "fcm": 3}[provider]; n != 36 ||
			countBearers(accepted) != want {
			r.t.Errorf("%d pushes, or not %d credentials in three hours", n, want)
		}
	})
}

func TestFailedTokenExchange(t *testing.T) {
	for status, stopped := range map[int]float64{400: 1, 401: 1, 503: 0} {
		inVirtualTime(t, []string{"fcm"}, func(r *rig, provider string) {
			d := phone(provider, 1)
			r.server.FailTokenExchange(status)
			r.push(wire.PushEvent{Offset: 1}, d)
			if got := r.attempts(1)[0].Answer; !strings.Contains(got, "invalid_grant") ||
				r.metric("stopped", "default/fcm") != stopped {
				r.t.Errorf("%d: the answer is %q, or stopped is not %v", status, got, stopped)
			}
			r.server.FailTokenExchange(0)
			pass(2 * time.Minute)
			r.wantAccepted(d, "1")
		})
	}
}

func TestFCMBackOffDoublesUntilThePushIsAbandoned(t *testing.T) {
	inVirtualTime(t, []string{"fcm"}, func(r *rig, provider string) {
		d := phone(provider, 1)
		r.reject(answer{Status: 503, Reason: "UNAVAILABLE"}, 0, d)
		r.push(wire.PushEvent{Offset: 1}, d)
		pass(3 * time.Hour)
		requests, jitter := r.server.Requests(d.Token), false
		for i, p := range requests[1:] {
			waited, least := p.At.Sub(requests[i].At), 10*time.Second<<min(i, 5)
			if jitter = jitter || waited != least; waited < least || waited > least*3/2 {
				r.t.Errorf("retry %d came after %v", i+1, waited)
			}
		}
		if _, failed := r.Totals(); !jitter || failed != 1 || len(requests) > 20 {
			r.t.Errorf("jitter %v, %d failed, %d requests", jitter, failed, len(requests))
		}
	})
}

func TestGoAwayAndResetStreams(t *testing.T) {
	for _, provider := range providers {
		t.Run(provider, func(t *testing.T) {
			t.Parallel()
			r, d, reset := onLoopback(t), phone(provider, 1), phone(provider, 2)
			r.reject(answer{GoAway: true}, 1, d)
			r.push(wire.PushEvent{Offset: 1}, d)
			r.push(wire.PushEvent{Offset: 2}, d)
			r.attempts(2)
			if got := r.wantAccepted(d, "1", "2"); got[0].Connection == got[1].Connection {
				t.Error("the connection was reused after GOAWAY")
			}
			r.reject(answer{Abort: true}, 1, reset)
			r.push(wire.PushEvent{Offset: 3}, reset)
			if got := r.attempts(4)[2]; got.Outcome != "retrying" || strings.Contains(got.Answer, reset.Token) {
				t.Errorf("got %+v", got)
			}
			r.wantAccepted(reset, "3")
		})
	}
}

// Apple allows one stream on a connection until it has accepted a provider token.
func TestOneStreamPerConnection(t *testing.T) {
	t.Parallel()
	r := newRig(t, providertest.Start(t, 1), false)
	var devices []wire.PushDevice
	for i := range 10 {
		devices = append(devices, phone("apns", i))
	}
	r.push(wire.PushEvent{Offset: 1}, devices...)
	for n, sent := 1, 0; sent < len(devices); n++ {
		if r.attempts(n)[n-1].Outcome == "sent" {
			sent++
		}
	}
}

// The mock must notice a wrong credential, or the other tests prove nothing about credentials.
func TestWrongCredentialsAreRejected(t *testing.T) {
	server, other := providertest.Start(t, 0), providertest.New(t)
	for _, c := range []struct{ file, team, topic, want string }{
		{file: other.AppleKeyFile, want: "InvalidProviderToken"},
		{team: "WRONGTEAM1", want: "InvalidProviderToken"},
		{topic: "com.example.other", want: "BadTopic"},
	} {
		services, err := Settings{APNs: []string{
			cmp.Or(c.file, server.AppleKeyFile), "team=" + cmp.Or(c.team, providertest.Team),
			"topic=" + cmp.Or(c.topic, providertest.Topic), server.Endpoint(),
		}}.Services(time.Now)
		if err != nil {
			t.Fatal(err)
		}
		r := sendOnce(t, services[0], phone("apns", 1).Token)
		if !r.Stop || !strings.Contains(r.Answer, c.want) || server.TakeFaults() == nil {
			t.Errorf("%+v: got %+v", c, r)
		}
	}
}
