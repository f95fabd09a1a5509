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

const minKey = 16 // the minimum length of an API key, in bytes

// Key is an API key, which callers send as a bearer token. A key that is bound to an app can act only in that app.
type Key struct {
	Name string // identifies the key in the action log
	App  string // if empty, each request chooses its app
	sum  [sha256.Size]byte
}

// ParseKey parses "key", "app:key", "name/app:key" or "name/*:key". In the first form, the key cannot contain a colon.
// If short is set, keys of less than 16 bytes are allowed, for development. Only the key's hash is kept.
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

// ParseLabel parses the part of a key's setting before the colon: "app", "name/app" or "name/*".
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

// KeyOf returns the key in keys that matches the request's bearer token.
func KeyOf(r *http.Request, keys []Key) (Key, *Error) {
	scheme, given, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") || given == "" {
		return Key{}, Fail(wire.CodeUnauthorized, 0, "missing API key: send Authorization: Bearer KEY")
	}
	sum := sha256.Sum256([]byte(secret.Clean(given)))
	found := -1
	for i := range keys { // compare all keys, so that timing does not reveal which one matched
		if subtle.ConstantTimeCompare(sum[:], keys[i].sum[:]) == 1 {
			found = i
		}
	}
	if found < 0 {
		return Key{}, Fail(wire.CodeUnauthorized, 0, "invalid API key")
	}
	return keys[found], nil
}

// authenticate checks the request's key. It returns the app to act in, and whether the key is bound to that app. An
// operator request has no app.
func (a *API) authenticate(r *http.Request, operator bool) (authenticate string, bound bool, refused *Error) {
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
	asked, err := requestedApp(r)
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

func requestedApp(r *http.Request) (app string, _ *Error) {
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
