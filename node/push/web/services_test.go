package web

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"muster/node/push/web/pushtest"
)

func TestWhichTokensAreTaken(t *testing.T) {
	services, err := NewServices([]string{"Push.Example:8443", "*.own.example"})
	if err != nil {
		t.Fatal(err)
	}
	b := pushtest.New("fcm.googleapis.com").Subscribe("key")
	for endpoint, want := range map[string]string{
		"https://fcm.googleapis.com/x":                  "google",
		"https://FCM.googleapis.com:443/x":              "google",
		"https://updates.push.services.mozilla.com/x":   "mozilla",
		"https://web.push.apple.com/x":                  "apple",
		"https://wns2-par02p.notify.windows.com/w/?t=x": "microsoft",
		"https://push.example:8443/x":                   "https://push.example:8443",
		"https://a.own.example/x":                       "https://*.own.example",
		"https://push.example/x":                        "",
		"http://fcm.googleapis.com/x":                   "",
		"https://fcm.googleapis.com:8443/x":             "",
		"https://fcm.googleapis.com.other.example/x":    "",
		"https://fcm.googleapis.com@other.example/x":    "",
		"https://u:p@fcm.googleapis.com/x":              "",
		"https://other.example/.push.apple.com":         "",
		"https://notpush.apple.com/x":                   "",
		"https://127.0.0.1/x":                           "",
		"":                                              "",
	} {
		token := strings.Replace(b.Token(), b.Endpoint, endpoint, 1)
		if s, err := services.parse(token); (err == nil) != (want != "") || err == nil && s.service != want {
			t.Errorf("%s: %+v, %v; want %q", endpoint, s, err, want)
		}
	}
	for _, c := range [][2]string{
		{`"p256dh":"B`, `"p256dh":"C`}, {`"auth":"`, `"auth":"AAAA`}, {`"keys"`, `"other"`},
		{"https://app.example/", "javascript:alert(1)//"}, {"#room", strings.Repeat("a", maxPage)},
	} {
		if services.Check(strings.Replace(b.Token(), c[0], c[1], 1)) == nil {
			t.Errorf("taken with %.30s", c[1])
		}
	}
	for _, own := range []string{"", "anything", `{"endpoint":"https://other.example/x"}`} {
		if err := services.Check(own); err != nil {
			t.Errorf("%q, to which the application sends: %v", own, err)
		}
	}
}

func TestSettings(t *testing.T) {
	for _, host := range []string{"", "*", "*example", "https://push.example", "push.example/x", "u@push.example"} {
		if _, err := NewServices([]string{host}); err == nil {
			t.Errorf("host %q is taken", host)
		}
	}
	for subject, good := range map[string]bool{
		"mailto:ops@app.example": true, "https://app.example": true, "ops@app.example": false, "mailto:": false,
		"mailto:mailto:ops@app.example": false, "mailto: ops@app.example": false, "http://app.example": false,
	} {
		if err := CheckSubject(subject); (err == nil) != good {
			t.Errorf("%q: %v", subject, err)
		}
	}
}

func TestLocalSubjectIsLogged(t *testing.T) {
	for subject, local := range map[string]bool{
		"mailto:ops@localhost": true, "mailto:ops@LocalHost.": true, "mailto:ops@mac.local": true,
		"https://localhost:8443": true, "https://app.localhost": true, "https://127.0.0.1": true, "https://[::1]": true,
		"mailto:localhost@app.example": false, "https://localhost.example/local": false,
	} {
		var log strings.Builder
		New(Config{Subject: subject, Log: slog.New(slog.NewTextHandler(&log, nil))})
		if strings.Contains(log.String(), "Apple will reject") != local {
			t.Errorf("%s: the log has %q", subject, log.String())
		}
	}
}

func TestPublicAddresses(t *testing.T) {
	for want, list := range map[bool]string{
		true: "192.0.2.1 ::ffff:192.0.2.1 2001:db8::1 64:ff9b::c000:201",
		false: "0.0.0.0 0.1.2.3 127.0.0.1 10.0.0.1 172.16.0.1 192.168.0.1 169.254.1.1 100.64.0.1 198.18.0.1 " +
			"224.0.0.1 255.255.255.255 :: ::1 ::ffff:127.0.0.1 ::10.0.0.1 fe80::1%eth0 fd00::1 fec0::1%eth0 ff02::1 " +
			"64:ff9b::a00:1 64:ff9b:1::1 2002:a00:1::",
	} {
		for address := range strings.FieldsSeq(list) {
			if public(netip.MustParseAddr(address)) != want {
				t.Errorf("%s: want public %v", address, want)
			}
		}
	}
}

// The listener stands for what the name of a maker's service has been made to resolve to.
func TestOnlyNamedHostsMayBeLoopbackAndNoneRedirects(t *testing.T) {
	var asked atomic.Int64
	listener := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		http.Redirect(w, r, "/elsewhere", http.StatusTemporaryRedirect)
	}))
	defer listener.Close()
	to := service{hosts: []string{listener.Listener.Addr().String()}}
	if _, err := to.client(nil).Get(listener.URL); err == nil || !strings.Contains(err.Error(), "not a public addr") {
		t.Fatalf("a maker's service on loopback: %v", err)
	}
	to.named = true
	resp, err := to.client(nil).Get(listener.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusTemporaryRedirect || asked.Load() != 1 {
		t.Fatalf("%s after %d requests", resp.Status, asked.Load())
	}
}
