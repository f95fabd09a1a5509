package model

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"muster/clients/wire"
)

// Syncing from any earlier token gives what a fresh client sees.
//
// After each step, one user takes one of the copies that they have ever had, and syncs it as docs/reference/sync.md
// describes. The result must equal what conversations, profiles and history return, and becomes another copy.

// deviceCopy is what a device has stored. Its maps are never modified once it is in user.copies.
type deviceCopy struct {
	token    string
	rows     map[string]object // by room
	profiles map[string]object // by user
	windows  map[string]savedWindow
}

type savedWindow struct {
	epoch    string
	from, to int64
	entries  map[int64]object // by offset
}

func checkSync(r *run, _ *step) {
	choice := rand.New(rand.NewPCG(uint64(r.stepNumber), 0)) // the run's own source chooses only steps
	u := r.users[choice.IntN(len(r.users))]
	earlier := deviceCopy{rows: map[string]object{}, profiles: map[string]object{}, windows: map[string]savedWindow{}}
	if len(u.copies) > 0 {
		earlier = u.copies[choice.IntN(len(u.copies))]
	}
	var synced deviceCopy
	r.eventually("sync/list", func() string { // a timer can change a room between the two reads
		synced = r.syncList(u, earlier)
		return r.listDifference(u, synced)
	})
	if rooms := slices.Sorted(maps.Keys(synced.rows)); len(rooms) > 0 {
		room := rooms[choice.IntN(len(rooms))]
		r.eventually("sync/messages", func() string {
			synced.windows[room] = r.syncWindow(u, room, earlier.windows[room])
			return r.windowDifference(u, room, synced.windows[room])
		})
	}
	u.copies = append(u.copies, synced)
}

func (r *run) syncList(u *user, earlier deviceCopy) deviceCopy {
	c := deviceCopy{earlier.token, maps.Clone(earlier.rows), maps.Clone(earlier.profiles), maps.Clone(earlier.windows)}
	for more := true; more; {
		page := r.read(u, "sync", object{"conversations": true, "token": c.token})
		maps.DeleteFunc(c.rows, func(_ string, row object) bool {
			return page.flag("reset_all") || slices.Contains(page.strings("reset_segments"), row.str("segment"))
		})
		maps.Copy(c.rows, page.index("conversations", "room"))
		maps.Copy(c.profiles, page.index("profiles", "user"))
		if page.has("token") {
			c.token = page.str("token")
		}
		more = page.flag("more")
	}
	return c
}

// listDifference compares a copy with fresh reads that don't use sync.
func (r *run) listDifference(u *user, c deviceCopy) string {
	want := map[string]object{}
	for args, more := (object{}), true; more; {
		page := r.read(u, "conversations", args)
		for _, row := range page.objects("conversations") {
			want[row.str("room")], args["before"] = row, row.num("at")
		}
		more = page.flag("more")
	}
	if got, rooms := slices.Sorted(maps.Keys(c.rows)), slices.Sorted(maps.Keys(want)); !slices.Equal(got, rooms) {
		return fmt.Sprintf("%s has the rooms %v after a sync, want %v", u.id, got, rooms)
	}
	var named []string
	for room, row := range c.rows {
		unsynced := object{"segment": nil, "members": nil, "acked": nil}
		if got, want := encode(mergePatch(row, unsynced)), encode(mergePatch(want[room], unsynced)); got != want {
			return fmt.Sprintf("%s has %s after a sync, want %s", u.id, got, want)
		}
		if m := r.roomByID(room); m != nil && !m.isDirect() && row.num("members") != m.view.state.num("members") {
			return fmt.Sprintf("%s counts %d members in %s", u.id, row.num("members"), m.view.text)
		}
		named = append(named, filter([]string{row.str("user"), row.str("last.from")}, wire.ValidID)...)
	}
	slices.Sort(named)
	named = slices.Compact(named)
	profiles := u.reader.call("profiles", object{"users": named}).index("profiles", "user")
	for _, id := range named {
		if got, want := c.profiles[id].str("name"), profiles[id].str("name"); got != want {
			return fmt.Sprintf("%s knows %s as %q after a sync, want %q", u.id, id, got, want)
		}
	}
	return ""
}

func (r *run) syncWindow(u *user, room string, w savedWindow) savedWindow {
	w.entries = maps.Clone(w.entries)
	for offset, entry := range w.entries {
		if entry.flag("open") { // its chunks are not entries
			w.to = min(w.to, offset-1)
		}
	}
	for head := w.to + 1; w.to < head; {
		held := object{"room": room, "epoch": w.epoch, "from": w.from, "after": w.to, "limit": 100}
		update := r.read(u, "sync", object{"rooms": []object{held}}).index("rooms", "room")[room]
		if w.entries == nil || update.flag("discard") || update.num("from") > w.to+1 {
			w.from, w.entries = update.num("from"), map[int64]object{}
		} else {
			addEntries(w.entries, update.objects("changed"))
		}
		addEntries(w.entries, update.objects("messages"))
		maps.DeleteFunc(w.entries, func(offset int64, _ object) bool { return offset < update.num("first") })
		w.epoch, w.to, head = update.str("epoch"), update.num("to"), update.num("head")
	}
	return w
}

func addEntries(byOffset map[int64]object, entries []object) {
	for _, entry := range entries {
		byOffset[entry.num("offset")] = entry
	}
}

// windowDifference compares the messages of a window with the room's history.
func (r *run) windowDifference(u *user, room string, w savedWindow) string {
	log := readLog(func(method string, args object) reply {
		args["room"] = room
		return r.read(u, method, args)
	})
	want := map[int64]object{}
	addEntries(want, filter(log, func(entry object) bool { return isMessage(entry) && entry.num("offset") >= w.from }))
	for offset, entry := range w.entries {
		if (isMessage(entry) || want[offset] != nil) && encode(entry) != encode(want[offset]) {
			return fmt.Sprintf("%s has %s after a sync, want %s", u.id, encode(entry), encode(want[offset]))
		}
		delete(want, offset)
	}
	return when(len(want) > 0, fmt.Sprintf("%s lacks %s after a sync", u.id, shorten(encode(want), 400)))
}

func init() { addOpenings(opening{"changes behind a token", changesBehindToken}) }

// changesBehindToken changes old messages and removes a room, with enough steps in between that every user has copies.
func changesBehindToken(r *run) {
	ann, bob := r.users[0], r.users[1]
	m := r.createRoom("team", object{}, r.users...)
	offset := r.say(ann, m)
	for range 8 {
		r.say(bob, m)
	}
	r.must(r.client(bob, "react", object{"room": m.id, "offset": offset, "key": thumbsUp}))
	for range 8 {
		r.must(r.client(ann, "edit", object{"room": m.id, "offset": offset, "body": r.mark()}))
	}
	r.must(r.client(ann, "room.end", object{"room": m.id}))
	for range 8 {
		r.audit()
	}
}
