package presence

import (
	"slices"
	"testing"
	"time"
)

// phoneUser is a user whose phone has registered a push token at noon, and their stored records.
type phoneUser struct {
	*User
	records []Record
}

func phoneAttach(jti string, iat int64) Attach {
	return Attach{Conn: Edge{Name: "e"}.Conn(1), Session: "s", Device: "phone", JTI: jti, IssuedAt: iat}
}

func newPhoneUser() *phoneUser {
	u, a := &phoneUser{User: NewUser(new(DefaultConfig()), time.Time{})}, phoneAttach("first", 0)
	u.step(noon, a)
	u.step(noon, SetDevice{Session: a.Session, Conn: a.Conn, Provider: "fcm", Token: "t", Push: true})
	return u
}

func (u *phoneUser) step(now time.Time, in Input) Reply {
	out := u.Step(now, in)
	u.records = Fold(u.records, out.Records...)
	return out.Reply
}

// failOver loses the user's sessions.
func (u *phoneUser) failOver() {
	u.User = NewUser(u.cfg, time.Time{})
	u.Restore(u.records...)
}

func TestPushTokenEndsAfterAFailover(t *testing.T) {
	later := noon.Add(48 * time.Hour) // long after the JWT has expired
	signOut := func(at time.Time) Detach {
		return Detach{Session: "s", Cause: Bye, SignOut: &SignOut{Device: "phone", JTI: "first", At: at.UnixMilli()}}
	}
	for name, c := range map[string]struct {
		in   Input
		want int
	}{
		"time passes":                   {Tick{}, 1},
		"another login is revoked":      {Revoke{JTI: "second", Until: later.Unix()}, 1},
		"the login is revoked":          {Revoke{JTI: "first", Until: later.Unix()}, 0},
		"a lost sign-out is repeated":   {signOut(noon.Add(time.Second)), 0},
		"an older sign-out is repeated": {signOut(noon.Add(-time.Second)), 1},
	} {
		u := newPhoneUser()
		u.failOver()
		u.step(later, c.in)
		u.failOver()
		if got := len(u.PushDevices(later.UnixMilli())); got != c.want {
			t.Errorf("%s: %d devices, want %d", name, got, c.want)
		}
	}
}

func TestSignOutEndsATokenThatWasRegisteredWithoutPush(t *testing.T) {
	a := phoneAttach("first", 0)
	for name, in := range map[string]Input{
		"a sign-out":      Detach{Session: a.Session, Conn: a.Conn, Cause: Bye, SignOut: &SignOut{Device: "phone"}},
		"a late sign-out": SignOut{Device: "phone", At: noon.UnixMilli()},
	} {
		u := &phoneUser{User: NewUser(new(DefaultConfig()), time.Time{})}
		hasToken := func() bool {
			return slices.ContainsFunc(u.records, func(r Record) bool {
				device, ok := r.(DeviceSet)
				return ok && device.Token != ""
			})
		}
		u.step(noon, a)
		u.step(noon, SetDevice{Session: a.Session, Conn: a.Conn, Provider: "fcm", Token: "t"})
		if !hasToken() {
			t.Fatal("the token was not stored")
		}
		u.step(noon, in)
		if hasToken() {
			t.Errorf("the token is still stored after %s", name)
		}
	}
}

// The revocation can arrive between the edge node's check and the command.
func TestRevokedBearerRegistersNoPushToken(t *testing.T) {
	u := newPhoneUser()
	u.step(noon, Revoke{JTI: "first", Until: noon.Unix()})
	in := SetDevice{Bearer: &Bearer{JTI: "first"}, Device: "phone", Provider: "fcm", Token: "t", Push: true}
	if r := u.step(noon, in); r.Code != RevokedToken || u.PushDevices(noon.UnixMilli()) != nil {
		t.Errorf("got %v and the devices %v", r, u.PushDevices(noon.UnixMilli()))
	}
}

func TestErasureRevokesEarlierTokens(t *testing.T) {
	u, second := NewUser(new(DefaultConfig()), time.Time{}), noon.Unix()
	u.SetErasedAt(second*1000 + 500)
	var got []Code
	for _, iat := range []int64{0, second, second + 1, second, 0} {
		got = append(got, u.Step(noon.Add(time.Minute), phoneAttach("", iat)).Reply.Code)
	}
	if want := []Code{RevokedToken, RevokedToken, OK, RevokedToken, OK}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// No JWT that an earlier cutoff has revoked can have registered a push token since.
func TestOnlyALaterCutoffEndsPushTokens(t *testing.T) {
	cutoff := noon.Unix() - 60
	for before, want := range map[int64]int{cutoff - 1: 1, cutoff: 1, cutoff + 1: 0} {
		u, a := newPhoneUser(), phoneAttach("second", cutoff)
		u.step(noon, Revoke{Before: cutoff})
		u.step(noon, a)
		u.step(noon, SetDevice{Session: a.Session, Conn: a.Conn, Provider: "fcm", Token: "t", Push: true})
		u.step(noon, Revoke{Before: before})
		if got := len(u.PushDevices(noon.UnixMilli())); got != want {
			t.Errorf("%d s after the first cutoff: %d devices, want %d", before-cutoff, got, want)
		}
	}
}

func TestCutoffSparesPushTokensOfLaterJWTs(t *testing.T) {
	cutoff := noon.Unix() - 60
	a := phoneAttach("first", cutoff)
	for name, c := range map[string]struct {
		in     SetDevice
		before int64
		want   int
	}{
		"a later session":         {SetDevice{Session: a.Session, Conn: a.Conn}, cutoff, 1},
		"an earlier session":      {SetDevice{Session: a.Session, Conn: a.Conn}, cutoff + 1, 0},
		"everything is revoked":   {SetDevice{Bearer: &Bearer{noon.Unix() + 5, ""}, Device: "tv"}, noon.Unix() + 1, 0},
		"a later bearer":          {SetDevice{Bearer: &Bearer{cutoff, "second"}, Device: "tv"}, cutoff, 1},
		"an earlier, same bearer": {SetDevice{Bearer: &Bearer{cutoff - 1, "first"}, Device: "phone"}, cutoff, 0},
		"the backend, connected":  {SetDevice{Device: "phone"}, cutoff, 1},
		"the backend, offline":    {SetDevice{Device: "tv"}, cutoff, 0},
	} {
		u := &phoneUser{User: NewUser(new(DefaultConfig()), time.Time{})}
		u.step(noon, a)
		c.in.Provider, c.in.Token, c.in.Push = "fcm", "t", true
		u.step(noon, c.in)
		u.failOver()
		if len(u.PushDevices(noon.UnixMilli())) != 1 {
			t.Fatalf("%s: the token is not registered", name)
		}
		u.step(noon, Revoke{Before: c.before})
		if got := len(u.PushDevices(noon.UnixMilli())); got != c.want {
			t.Errorf("%s: %d devices, want %d", name, got, c.want)
		}
	}
}
