package muster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func names(users string) string {
	var list []string
	for user := range strings.FieldsSeq(users) {
		list = append(list, `{"user":"`+user+`","state":"online"}`)
	}
	return "[" + strings.Join(list, ",") + "]"
}

// The names of a merged room are read by pages, between which pushes come. After a new beginning nobody is taken to
// have left before the last page, and a page that does not fit is asked for again.
func TestMergedRoomIsReadByPages(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		o := srv.options()
		o.Rooms = []RoomOptions{{Room: "hall:1"}}
		c, p, _ := srv.dial(o, `,"rooms":[{"room":"hall:1","ver":[1,5],"count":3,"mode":"merged"}],"done":true`)
		r := c.Room("hall:1")
		var counts []string
		go func() {
			for n, mode := range r.Counts(t.Context()) {
				counts = append(counts, fmt.Sprint(n, " ", mode))
			}
		}()
		page := func(after, answer string) {
			t.Helper()
			cmd := p.read()
			if w := cmd.GetRoomWindow(); w.GetRoom() != "hall:1" || w.After != after {
				t.Fatalf("asks %v instead of the page after %q", cmd, after)
			}
			p.send(`{"id":%d,%s}`, cmd.Id, answer)
		}
		window := func(ver, users string, more bool) string {
			const format = `"room.window":{"ver":[%s],"mode":"merged","occupants":%s,"more":%v}`
			return fmt.Sprintf(format, ver, names(users), more)
		}
		has := func(want string) {
			t.Helper()
			synctest.Wait()
			var got []string
			for _, o := range r.Occupants() {
				got = append(got, o.User)
			}
			if !slices.Equal(got, strings.Fields(want)) {
				t.Fatalf("it has %v instead of %s", got, want)
			}
		}
		page("", window("1,5", "ann bob", true))
		p.push(`"room":{"room":"hall:1","ver":[1,6],"mode":"merged","count":3,"enter":%s,"leave":[{"user":"ann"}]}`,
			names("al"))
		page("bob", window("1,5", "gone", false))
		page("bob", `"error":{"code":110,"retryable":true}`)
		page("bob", window("1,6", "cat", false))
		has("al bob cat")

		p.push(`"room":{"room":"hall:1","ver":[2,1],"mode":"merged","count":4,"all":true}`)
		page("", window("2,1", "al", true))
		has("al bob cat")
		page("al", window("2,1", "cat dan eve", false))
		has("al cat dan eve")

		p.push(`"room":{"room":"hall:1","ver":[2,2],"mode":"counted","count":5001,"all":true}`)
		time.Sleep(time.Second)
		has("")
		if want := []string{"3 merged", "4 merged", "5001 counted"}; !slices.Equal(counts, want) {
			t.Errorf("the counts were %v", counts)
		}
		go func() {
			if w, err := c.Window(t.Context(), "hall:1", "x", 1); err != nil || !w.More || w.Count != 5001 ||
				w.Mode != ModeCounted || w.Occupants[0].User != "y" {
				t.Error(w, err)
			}
		}()
		page("x", `"room.window":{"count":5001,"mode":"counted","more":true,"occupants":`+names("y")+`}`)
		has("")
		c.Close()
		p.end()
	})
}
