package pushtest

import (
	"crypto/ecdh"
	"strings"
	"testing"
	"time"
)

// The example of RFC 8291, section 5.
func TestDecryptsTheExampleOfTheRFC(t *testing.T) {
	private, err := ecdh.P256().NewPrivateKey(decode("q1dXpw3UpT5VOmu_cf_v6ih07Aems3njxI-JWgLcM94"))
	if err != nil {
		t.Fatal(err)
	}
	k := keys{private, decode("BTBZMqHH6r4Tts7J_aSIgg")}
	body := decode("DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27ml" +
		"mlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_yl95bQpu6cVPT" +
		"pK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN")
	if text, err := k.decrypt(body); err != nil || string(text) != "When I grow up, I want to be a watermelon" {
		t.Fatalf("%q, %v", text, err)
	}
	body[len(body)-1]++
	if text, err := k.decrypt(body); err == nil {
		t.Fatalf("a changed message gave %q", text)
	}
}

// The example of RFC 8292, section 2.4.
func TestVerifiesTheExampleOfTheRFC(t *testing.T) {
	const (
		key    = "BA1Hxzyi1RUM1b5wjxsn7nGxAszw2u61m164i3MrAIxHF6YK5h4SDYic-dRuU_RCPCfA5aq9ojSwk5Y2EmClBPs"
		header = "vapid t=eyJ0eXAiOiJKV1QiLCJhbGciOiJFUzI1NiJ9.eyJhdWQiOiJodHRwczovL3B1c2guZXhhbXBsZS5uZXQiLCJleHAiO" +
			"jE0NTM1MjM3NjgsInN1YiI6Im1haWx0bzpwdXNoQGV4YW1wbGUuY29tIn0.i3CYb7t4xfxCDquptFOepC9GAu_HLGkMlMuCGSK2rpiUf" +
			"nK9ojFwDXb1JrErtmysazNjjvW2L9OkSSHzvoD1oA, k=" + key
		origin = "https://push.example.net"
	)
	exp := time.Unix(1453523768, 0)
	before := exp.Add(-time.Hour)
	if subject, err := verify(header, key, origin, before); err != nil || subject != "mailto:push@example.com" {
		t.Fatalf("%q, %v", subject, err)
	}
	for name, c := range map[string]struct {
		header, key, origin string
		now                 time.Time
	}{
		"signature":   {strings.Replace(header, ".i3", ".j3", 1), key, origin, before},
		"another key": {header, newKeys().public()["p256dh"], origin, before},
		"audience":    {header, key, origin + ":8443", before},
		"expired":     {header, key, origin, exp},
		"too long":    {header, key, origin, exp.Add(-25 * time.Hour)},
	} {
		if _, err := verify(c.header, c.key, c.origin, c.now); err == nil {
			t.Errorf("%s: taken", name)
		}
	}
}
