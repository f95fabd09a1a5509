package api

import (
	"cmp"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"muster/clients/wire"
	"muster/edge/secret"
)

const minKey = 16 // bytes of an API key

// Key is a bearer key of the API. One bound to an app acts in that app only.
type Key struct {
	Name string // in the action log
	App  string // empty: any app, chosen by each request
	sum  [sha256.Size]byte
}

// ParseKey reads "key", "app:key", "name/app:key" or "name/*:key"; a key by itself holds no colon. short
// allows less than 16 bytes, for development. The key itself is not kept.
func ParseKey(setting string, short bool) (Key, error) {
	var k Key
	text, written := secret.Clean(setting), strings.TrimSpace(setting)
	if err := secret.Check(text); err != nil {
		return Key{}, fmt.Errorf("API key: %w", err)
	}
	if label, rest, ok := strings.Cut(text, ":"); ok {
		if k.Name, k.App, ok = ParseLabel(label); !ok {
			return Key{}, errors.New(`API key: must be "key", "app:key", "name/app:key" or "name/*:key", ` +
				`where name and app are 1 to 128 characters from A-Z a-z 0-9 . _ @ + = -`)
		}
		text, written = secret.Clean(rest), strings.TrimPrefix(written, label+":")
	}
	if err := secret.Check(text); err != nil {
		return Key{}, fmt.Errorf("API key: %w", err)
	}
	if len(text) < minKey && len(written) < minKey && !short {
		return Key{}, fmt.Errorf("API key: must be at least %d bytes; generate one with: openssl rand -hex 24", minKey)
	}
	k.sum = sha256.Sum256([]byte(text))
	return k, nil
}

// ParseLabel reads what stands before the colon of a key's setting.
func ParseLabel(label string) (name, app string, ok bool) {
	name, app, named := strings.Cut(label, "/")
	switch {
	case !named:
		return "", label, wire.ValidID(label)
	case app == "*":
		return name, "", wire.ValidID(name)
	}
	return name, app, wire.ValidID(name) && wire.ValidID(app)
}

// KeyOf returns which of keys a request has.
func KeyOf(r *http.Request, keys []Key) (Key, *Error) {
	scheme, given, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") || given == "" {
		return Key{}, Fail(wire.CodeUnauthorized, 0, "missing API key: send Authorization: Bearer KEY")
	}
	sum := sha256.Sum256([]byte(secret.Clean(given)))
	found := -1
	for i := range keys { // all of them, so that the time tells nothing
		if subtle.ConstantTimeCompare(sum[:], keys[i].sum[:]) == 1 {
			found = i
		}
	}
	if found < 0 {
		return Key{}, Fail(wire.CodeUnauthorized, 0, "invalid API key")
	}
	return keys[found], nil
}

// app checks the request's key and says for which app it asks, and whether the key is bound to it. A call of Operator is for none.
func (a *API) app(r *http.Request, operator bool) (app string, bound bool, refused *Error) {
	if server := serverOf(r.Context()); server != nil {
		return server.App, true, nil
	}
	key, refused := KeyOf(r, a.cfg.Keys)
	if refused != nil {
		return "", false, refused
	}
	if operator {
		if key.App != "" {
			return "", false, Fail(wire.CodePermissionDenied, 0, "this operation requires an API key that is not bound to an app")
		}
		return "", false, nil
	}
	asked, err := askedApp(r)
	if err != nil {
		return "", false, err
	}
	switch to := key.App; {
	case to == "":
		return cmp.Or(asked, defaultApp), false, nil
	case asked != "" && asked != to:
		return "", false, Fail(wire.CodePermissionDenied, 0, "the API key is bound to another app")
	default:
		return to, true, nil
	}
}

const defaultApp = "default"

func askedApp(r *http.Request) (app string, _ *Error) {
	for _, name := range append(r.Header.Values("X-Muster-App"), r.URL.Query().Get("app")) {
		if app != "" && name != "" && name != app {
			return "", badRequest("X-Muster-App and ?app= name different apps")
		}
		app = cmp.Or(name, app)
	}
	if app != "" && !wire.ValidID(app) {
		return "", badRequest("app: must be 1 to 128 characters from A-Z a-z 0-9 . _ @ + = -")
	}
	return app, nil
}
