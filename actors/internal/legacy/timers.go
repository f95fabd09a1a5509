// Package legacy reads the two formats that were used instead of a stored timer before cluster level 0.4.
// Its functions take the place of shard.RegisterDurable, so the state machines know only the stored timer.
package legacy

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/inventory"
	"muster/actors/kernel"
	"muster/actors/match"
	"muster/actors/row"
	"muster/actors/shard"
)

// uploadTimers migrates a shard's upload timer rows. Such a row sorts by its time.
type uploadTimers struct {
	shard    *shard.Shard
	uploads  *shard.DurableKind
	mayExist bool // false once a scan in this term has found no such row
}

// timersPerFlush bounds the rows that are migrated at once.
const timersPerFlush = 100

var timerOwner = core.Actor{Kind: inventory.UploadTimer.Place.Actor}

func timerRow(id string) core.Row { return core.Row{Kind: inventory.UploadTimer.Place.Prefix, ID: id} }

func uploadTimerRow(at int64, room core.Key) core.Row {
	return timerRow(fmt.Sprintf("%012x%s %s", at, room.App, room.ID))
}

func parseUploadTimer(r core.Row) (at int64, room core.Key) {
	at, _ = strconv.ParseInt(r.ID[:12], 16, 64)
	room.App, room.ID, _ = strings.Cut(r.ID[12:], " ")
	return at, room
}

// RegisterUploads registers the kind of uploads actors. spec must have no Index.
func RegisterUploads(s *shard.Shard, spec shard.DurableSpec) *shard.DurableKind {
	u := &uploadTimers{shard: s}
	spec.Index = u.cancelTimer
	u.uploads = shard.RegisterDurable(s, spec)
	s.On.Start.Add(func(shard.Start, time.Time) { u.mayExist = true })
	s.On.Flush.Add(u.migrateEarliest)
	return u.uploads
}

// cancelTimer deletes the row of a timer that a step cancels before it has been migrated.
func (u *uploadTimers) cancelTimer(step *shard.DurableStep, writes []row.Write) (all []row.Write, force bool) {
	if at := step.Out.Timer.Cancel; at != 0 && u.mayExist {
		writes = append(writes, row.Delete(row.DurableKey(timerOwner, uploadTimerRow(at, step.Key))))
	}
	return writes, false
}

// migrateEarliest migrates one batch of rows.
func (u *uploadTimers) migrateEarliest(now time.Time) (busy bool) {
	if !u.mayExist {
		return false
	}
	st := &u.shard.Storage
	batch := core.Keys(st.Rows(timerOwner), timerRow(""), timerRow("\xff"), timersPerFlush)
	u.mayExist = len(batch) > 0
	if u.mayExist && st.KeepsUp() {
		u.migrate(batch, now)
	}
	return u.mayExist
}

// migrate replaces rows with stored timers in one write, so the rows that remain are all the progress that a new leader
// needs. If a row's deletion is already in flight, its actor gets one needless timer.
func (u *uploadTimers) migrate(batch []core.Row, now time.Time) {
	p := u.shard.Storage.NewProposal(nil)
	for _, r := range batch {
		at, room := parseUploadTimer(r)
		p.Writes = append(p.Writes, u.uploads.TimerWrite(room, at, now), row.Delete(row.DurableKey(timerOwner, r)))
	}
	_, _ = p.Propose(now) // on a full disk, a later flush finds the rows again
}

// RegisterSeats registers the kind of seats actors, whose ended tickets 0.3 stored as dedupe rows. Those rows need no
// migration: they are read for at most two hours, and the shard deletes them with the other dedupe rows of their hour.
func RegisterSeats(s *shard.Shard, spec shard.DurableSpec) *shard.DurableKind {
	kind, restore := *spec.Kind, spec.Restore
	kind.Restore = func(id string, rows core.Rows, generation uint64) kernel.Actor {
		return seats{restore(id, rows, generation)}
	}
	spec.Kind = &kind
	return shard.RegisterDurable(s, spec)
}

// seats translates the rows of a seats actor.
type seats struct{ kernel.Actor }

// Step implements kernel.Actor.
func (a seats) Step(now time.Time, in *kernel.Input, rows core.Rows) kernel.Output {
	return a.Actor.Step(now, in, seatsRows{rows})
}

// endedDedupeRow returns the row for the tickets that ended in an hour since 1970.
func endedDedupeRow(hour uint64) core.Row {
	var id kernel.ClientID
	binary.BigEndian.PutUint64(id[:], hour*uint64(time.Hour.Milliseconds())<<16)
	id[len(id)-1] = 1 // the zero ID means none
	return kernel.DedupeRow("", id)
}

type seatsRows struct{ core.Rows }

// Get implements core.Rows. If an hour has a row in both formats, the later one includes the other.
func (r seatsRows) Get(at core.Row, into proto.Message) bool {
	found := r.Rows.Get(at, into)
	if at.Kind != match.OfEnded {
		return found
	}
	ended, old := into.(*match.Ended), &match.Ended{}
	if r.Rows.Get(endedDedupeRow(at.Offset), old) && old.At > ended.At {
		ended.At, ended.Tickets, found = old.At, old.Tickets, true
	}
	return found
}
