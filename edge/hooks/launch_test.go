package hooks

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestWhichLaunchIsAskedAgain(t *testing.T) {
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{200, `{"address":"there"}`, "there"}, {202, ``, ""}, {200, `{}`, ""},
		{200, `<html>`, "again"}, {429, ``, "again"}, {408, ``, "again"}, {503, ``, "again"},
		{404, ``, "never"}, {410, ``, "never"},
	} {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		}))
		l, err := NewLauncher(srv.URL, false, []string{"whsec_bXVzdGVyLWRldi1tdXN0ZXItZGV2LW11c3Rlcg=="}, nil)
		if err != nil {
			t.Fatal(err)
		}
		got, err := l.Ask(t.Context(), "l1", []byte(`{}`))
		if errors.Is(err, ErrNoServer) {
			got.Address = "never"
		} else if err != nil {
			got.Address = "again"
		}
		if got.Address != c.want {
			t.Errorf("%d %s: %q (%v), want %q", c.status, c.body, got.Address, err, c.want)
		}
		l.Close()
		srv.Close()
	}
}
