//go:build linux

package bench

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	sdk "muster/clients/go"
	"muster/clients/wire"
	"muster/node"
)

func TestLobbySizesAreThoseOfTheModel(t *testing.T) {
	var players, small, inFours, fanOut float64
	for i := range 24_000 {
		n := float64(lobbySize(i))
		players, fanOut = players+n, fanOut+n*n
		if n <= 2 {
			small++
		} else if n == 4 {
			inFours += n
		}
	}
	largest := 24 * float64(lobbySize(999)*lobbySize(999))
	for name, ratio := range map[string]float64{
		"players": players / 100_000, "small": small / 12_000, "in fours": inFours / players / 0.2,
		"fan-out": largest / fanOut / 0.7,
	} {
		if ratio < 0.95 || ratio > 1.05 {
			t.Errorf("%s: %.2f times what the model has", name, ratio)
		}
	}
}

func TestAStormIsExact(t *testing.T) {
	seats := []*wire.Seat{{User: "ann"}, {User: "bob"}}
	both := map[string]bool{"ann": true, "bob": true}
	if err := exact(seats, both, 2); err != nil {
		t.Error(err)
	}
	for name, err := range map[string]error{
		"one too many":        exact(seats, both, 1),
		"FULL, and one free":  exact(seats, both, 3),
		"FULL, and seated":    exact(seats, map[string]bool{"ann": true, "cat": true}, 2),
		"told, and no seat":   exact(seats, map[string]bool{"ann": true, "bob": true, "cat": true}, 2),
		"a seat that is lost": exact(seats[:1], both, 2),
	} {
		if err == nil {
			t.Errorf("%s is not noticed", name)
		}
	}
}

func TestAListIsAsOldAsTheFirstChangeThatItLacks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l changeLog
		for range 2 {
			l.end(l.begin())
			time.Sleep(time.Second)
		}
		l.begin()
		for latest, want := range []time.Duration{2 * time.Second, time.Second, 0, 0} {
			if got := l.age(latest); got != want {
				t.Errorf("with change %d it is %v old, want %v", latest, got, want)
			}
		}
	})
}

func TestRowsOfALobbyAreFound(t *testing.T) {
	dir := t.TempDir()
	n, err := node.Start(t.Context(), node.Config{Data: dir})
	if err != nil {
		t.Fatal(err)
	}
	token, _ := n.Token("ann")
	c, err := sdk.Dial(t.Context(), n.URL(), sdk.Options{Token: token, Wait: true})
	if err == nil {
		_, err = c.CreateLobby(t.Context(), game(2, "left"))
		c.Close()
	}
	if n.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := rowsOfLobbies(dir, newResult("", "")); err == nil || !strings.Contains(err.Error(), "are left") {
		t.Errorf("a lobby is there: %v", err)
	}
}
