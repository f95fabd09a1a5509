package node_test

import (
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	muster "muster/clients/go"
	"muster/clients/go/backend"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

func TestProfileFromStandardClaims(t *testing.T) {
	t.Parallel()
	const picture = "https://provider.example/ann.png"
	for usesInfo, name := range map[bool]string{false: "Ann", true: "Al"} {
		n := testkit.StartNode(t, node.Config{
			APIKey: []string{backendKey}, JWTKey: tokenSecret, TokenProfiles: usesInfo,
			ProfileClaims: []string{"name=nickname", "picture"},
		})
		api := must(backend.New(backend.Options{URLs: apiURLs(n), Key: backendKey}))
		connect := func(user string, claims jwt.MapClaims) {
			claims["sub"], claims["exp"] = user, time.Now().Add(time.Hour).Unix()
			token := must(jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(tokenSecret)))
			t.Cleanup(must(muster.Dial(t.Context(), n.URL(), muster.Options{Token: token})).Close)
		}
		want := func(user, name string) {
			var found []backend.Profile
			wait.Until(t, "the profile of "+user, func() bool {
				found = must(api.Profiles(t.Context(), backend.ProfilesRequest{Users: []string{user}})).Profiles
				return len(found) > 0 && found[0].Name == name
			})
			if found[0].Picture != picture {
				t.Errorf("%+v lacks the picture", found[0])
			}
		}
		connect("invalid", jwt.MapClaims{"nickname": 7}) // the token is still valid
		connect("standard", jwt.MapClaims{"nickname": "Ann", "picture": picture})
		want("standard", "Ann")
		connect("unlisted", jwt.MapClaims{"name": "Ann Lee", "picture": picture})
		want("unlisted", "")
		connect("both", jwt.MapClaims{"nickname": "Ann", "picture": picture, "info": map[string]any{"name": "Al"}})
		want("both", name)
		if usesInfo {
			continue
		}
		must(api.SetProfile(t.Context(), "kept", backend.SetProfileRequest{Picture: picture}))
		connect("kept", jwt.MapClaims{"nickname": "Kim"})
		want("kept", "Kim")
	}
}

func TestProfileClaimsAreValidated(t *testing.T) {
	for _, entries := range [][]string{{"email"}, {"name="}, {"name", "name=nickname"}} {
		cfg := node.Config{ProfileClaims: entries}
		if err := cfg.Check(); err == nil || !strings.HasPrefix(err.Error(), "profile-claims:") {
			t.Errorf("%q: %v", entries, err)
		}
	}
}
