package server

import (
	"fmt"
	"testing"
	"time"

	"muster/edge/auth"
	"muster/node"
	"muster/test/testkit"
)

// Whoever signs in after everybody was signed out gets in, and no token that was issued before does: also if the login
// server's clock is ahead.
func TestSignInAfterSignOutEverywhere(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{Dev: true})
	for user, ahead := range map[string]time.Duration{"ann": 0, "bob": 30 * time.Second} {
		comes := func(issued time.Time) *testkit.Device {
			t.Helper()
			token, err := auth.Sign(auth.Secret(node.DevSecret), auth.Claims{
				User: user, Issued: issued, Expires: issued.Add(time.Hour),
			})
			if err != nil {
				t.Fatal(err)
			}
			d, _, err := testkit.Dial(t, s.URL(), nil)
			if err != nil {
				t.Fatal(err)
			}
			d.Send(fmt.Sprintf(`{"id":1,"connect":{"token":%q,"device_id":"d","attempt":%d}}`,
				token, time.Now().UnixNano()))
			d.Await("the answer to connect", func() bool { return d.Ready || d.Closed != nil })
			return d
		}
		issued := time.Now().Add(ahead)
		first := comes(issued)
		testkit.CallJSON[any](t, s, "/v1/users/"+user+"/revoke", "{}")
		again := time.Now().Add(ahead)
		if code := first.CloseCode(); code != 4505 {
			t.Errorf("%s: close code %d of who was there", user, code)
		}
		if code := comes(issued).CloseCode(); code != 4505 {
			t.Errorf("%s: close code %d with the revoked token", user, code)
		}
		if d := comes(again); !d.Ready {
			t.Errorf("%s: who signed in again is refused: %+v", user, d.Frames)
		}
	}
}
