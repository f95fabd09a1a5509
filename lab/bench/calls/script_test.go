package calls

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"muster/edge/auth"
	"muster/test/testkit"
)

func TestScriptCallsEveryCommandAndRoute(t *testing.T) {
	const size = Size(200)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	limits := []string{"--conn-rate=1000000", "--conn-burst=1000000", "--user-rate=1000000"}
	_, url, api := testkit.Serve(t, slices.Concat(Flags, limits, []string{"--node-name=bench"})...)
	archive, err := os.Create(filepath.Join(t.TempDir(), "data.jsonl"))
	must(err)
	must(size.WriteArchive(archive))
	must(archive.Close())
	_, err = testkit.Run(t, "import", archive.Name(), "--api", api)
	must(err)
	claims := auth.Claims{User: ann, Issued: time.Now(), Expires: time.Now().Add(time.Hour), Caps: Caps()}
	token, err := auth.Sign(auth.Secret("muster-dev"), claims)
	must(err)
	p := NewPlayer(Config{
		Clients: strings.NewReplacer("ws://", "http://", "/v1/ws", "").Replace(url), API: api, APIKey: "muster-dev",
		Token: token, NewID: func() string { return uuid.Must(uuid.NewV7()).String() },
		Measure: func(_ string, call func() error) error { return call() },
	})
	must(p.Populate(t.Context(), size))
	for _, via := range Transports {
		must(p.Pass(t.Context(), via))
	}
	must(p.Finish(t.Context()))
	missing, err := p.Missing(t.Context())
	must(err)
	if len(missing) > 0 {
		t.Errorf("script.txt has no call of %s", strings.Join(missing, ", "))
	}
}
