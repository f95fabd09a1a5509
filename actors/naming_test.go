package actors

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/internal/presencehost"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/row/userrow"
)

// namesAnn are records of users who name ann, and do not know that she should be told: the first release told nobody.
func namesAnn() map[string]presence.Record {
	only := func(ids ...string) []presence.FieldRule {
		return []presence.FieldRule{{Field: presence.FieldState, Rule: presence.Only, Users: ids}}
	}
	return map[string]presence.Record{
		"contact": presence.RelationSet{Other: "ann", Relation: presence.RelationTo | presence.RelationFrom},
		"request": presence.RelationSet{Other: "ann", Relation: presence.RelationPendingOut, Asked: 7},
		"blocker": presence.RelationSet{Other: "ann", Relation: presence.RelationBlocked},
		"rules":   presence.RulesSet{Rules: only("amy", "ann", "zoe")},
		"grant":   presence.RulesSet{Grants: []presence.HeldGrant{{To: "ann", Fields: presence.FieldState}}},
		"waiter":  presence.NotifySet{Asker: "ann", Until: time.Now().Add(time.Hour)},
	}
}

// asOld makes the shards as if the first release had begun them.
func asOld(d *disk) {
	for shard := range uint32(link.Shards) {
		d.put(shard, row.Write{Key: row.ReferencesKnownKey()})
	}
}

// has stores a record of a user, who has an outbox, too.
func (d *disk) has(shard uint32, user string, r presence.Record) {
	var p userrow.Profile
	entry := presence.EntryPut{Entry: presence.Entry{Offset: 1, At: time.Now(), Until: time.Now().Add(time.Hour)}}
	for _, w := range p.Append(nil, presence.Key{App: app, ID: user}, []presence.Record{r, entry}) {
		d.put(shard, w)
	}
}

// whoNames asks all shards who names a user.
func (e *testEdge) whoNames(user string) (all []string, answers int) {
	for shard := range uint32(link.Shards) {
		ask := &link.Naming{User: user}
		for more := true; more; answers++ {
			call := e.ask(shard, &link.Ask{What: &link.Ask_Naming{Naming: ask}})
			synctest.Wait()
			a := e.answer(call).GetAnswer()
			for _, r := range a.GetContacts() {
				all = append(all, r.User)
			}
			more, ask = a.GetMore(), &link.Naming{User: user, After: a.GetAfter()}
		}
	}
	slices.Sort(all)
	return all, answers
}

// An erasure reaches whoever names the user without its knowing, also those who are on the disk only.
func TestEraseReachesOldRows(t *testing.T) {
	pc := presence.DefaultConfig()
	onDisk(t, 1, Config{Presence: &pc}, func(c *cluster, d *disk) {
		e, others := c.edges[0], namesAnn()
		others["stranger"] = presence.RelationSet{Other: "anna", Relation: presence.RelationTo}
		asOld(d)
		for user, r := range others {
			d.has(shardOf(user), user, r)
		}
		delete(others, "stranger")
		all, _ := e.whoNames("ann")
		if len(all) != len(others) {
			t.Errorf("ann is named by %v", all)
		}
		e.eraseAnn(t, d)
	})
}

// eraseAnn erases her as the API does, and wants no row to have her name afterwards.
func (e *testEdge) eraseAnn(t *testing.T, d *disk) {
	all, _ := e.whoNames("ann")
	e.code(e.act("ann", &link.Act{What: &link.Act_Erase{Erase: true}, Naming: all}))
	pass(5 * time.Minute)
	for shard := range d.shards {
		_ = d.Scan(uint32(shard), []byte{0}, []byte{0xff}, func(k, v []byte) bool {
			if text := strings.ReplaceAll(string(k)+string(v), "anna", ""); strings.Contains(text, "ann") {
				t.Errorf("left: %q: %q", k, v)
			}
			return true
		})
	}
}

// The question is answered in parts, each of whole users, and not at all by a shard that has always told who is named.
func TestWhoNamesInParts(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		const users = presencehost.MaxSearched / 2 // of three rows each, or more
		for i := range users {
			d.has(0, fmt.Sprintf("u%04d", i), presence.RelationSet{Other: "ann", Relation: presence.RelationTo})
		}
		pass(5 * time.Second)
		e := c.edges[0]
		if all, answers := e.whoNames("ann"); len(all) != 0 || answers != link.Shards {
			t.Errorf("%d answers, %d users", answers, len(all))
		}
		asOld(d)
		if all, answers := e.whoNames("ann"); len(slices.Compact(all)) != users || answers <= link.Shards {
			t.Errorf("%d answers, %d users", answers, len(all))
		}
	})
}

// A user remembers only so many who name it. An erasure finds the others, also after their shards have moved.
func TestEraseReachesMoreThanAreRemembered(t *testing.T) {
	pc := presence.DefaultConfig()
	pc.NamedBy = 2
	onDisk(t, 1, Config{Presence: &pc}, func(c *cluster, d *disk) {
		e, fans := c.edges[0], []string{"bob", "cid", "dee", "eve", "fay"}
		only := &link.Rule{Field: uint32(presence.FieldState), Rule: uint32(presence.Only), Users: []string{"ann"}}
		pass(5 * time.Second)
		for _, fan := range fans {
			rules := &link.Act_Audience{Audience: &link.Audience{Rules: []*link.Rule{only}}}
			if code := e.code(e.act(fan, &link.Act{What: rules})); code != link.Code_OK {
				t.Fatalf("%s names Ann: %v", fan, code)
			}
			pass(100 * time.Millisecond)
		}
		if all, _ := e.whoNames("ann"); !slices.Contains(all, "fay") {
			t.Errorf("at once Ann is named by %v", all)
		}
		pass(5 * time.Second)
		for _, fan := range fans {
			d.lose(shardOf(fan), true)
		}
		pass(5 * time.Second)
		e.eraseAnn(t, d)
	})
}
