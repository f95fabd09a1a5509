package pass

import (
	"context"
	"errors"
	"testing"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/auth"
)

// office is that of a cluster with a secret; while it is empty the cluster does not answer.
func office(secret *string, now *time.Time) *Office {
	return New(func(context.Context, *link.Up) (*link.Down, error) {
		answer := &link.Answer{Message: "moving", Vapid: &link.VapidKey{Private: []byte(*secret)}}
		return &link.Down{Body: &link.Down_Answer{Answer: answer}}, nil
	}, func() time.Time { return *now })
}

func TestCredential(t *testing.T) {
	now, secret := time.Unix(1_800_000_000, 0), ""
	token, err := office(new("ours"), &now).Credential(t.Context(), "shop", "game:1", "l1")
	if err != nil {
		t.Fatal(err)
	}
	refuses := func(o *Office, token string, want auth.Reason) {
		t.Helper()
		var bad *auth.Error
		if _, err := o.Verify(t.Context(), token); !errors.As(err, &bad) || bad.Reason != want {
			t.Errorf("%v, want %s", err, want)
		}
	}
	other := office(&secret, &now) // node of the same cluster
	refuses(other, token, auth.Unavailable)
	secret = "ours"
	c, err := other.Verify(t.Context(), token)
	if err != nil || c.App != "shop" || c.User != "$server/l1" || len(c.Only) != 1 || c.Only[0] != "game:1" {
		t.Errorf("%+v, %v", c, err)
	}
	refuses(office(new("theirs"), &now), token, auth.Signature)

	join := &wire.JoinToken{Launch: issuer, User: "$server/l1", Room: "game:1", ExpiresAt: wire.NoEnd}
	if err := other.Sign(t.Context(), "shop", join); err != nil {
		t.Fatal(err)
	}
	refuses(other, join.Token, auth.Signature)
	now = now.Add(credentialLasts + time.Second)
	refuses(other, token, auth.Signature)
}
