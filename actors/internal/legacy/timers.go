// Package legacy has the two formats that 0.3 used instead of a stored timer. Its functions take the place of
// shard.RegisterDurable, so the state machines know only the stored timer.
//
// Below cluster level 0.4, it writes what 0.3 writes, because a node of 0.3 may lead the shard next. It reads both
// formats at every level, because a new leader may learn of the level later than the previous one did.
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
	"muster/clients/wire"
	"muster/internal/release"
)

func writesOldFormat(s *shard.Shard) bool { return s.Config.Level() < release.V04 }

// uploadTimers fires or migrates a shard's upload timer rows. Such a row sorts by its time, and stays until its actor
// cancels it.
type uploadTimers struct {
	shard   *shard.Shard
	uploads *shard.DurableKind

	mayExist     bool   // false only if the shard has no such row, committed or proposed
	writtenAfter uint64 // the last such row is in the proposal after this one, or in an earlier one
}

// timersPerFlush bounds the rows that are fired or migrated at once.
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
	spec.Index = u.storeTimer
	u.uploads = shard.RegisterDurable(s, spec)
	s.On.Start.Add(func(shard.Start, time.Time) { u.noteWrite() }) // after a panic, proposals are still in flight
	s.On.Flush.Add(u.handleRows)
	return u.uploads
}

func (u *uploadTimers) noteWrite() { u.mayExist, u.writtenAfter = true, u.shard.Storage.Status().Seq }

// storeTimer cancels a step's timer in both formats, and sets the new one in the old format if necessary.
func (u *uploadTimers) storeTimer(step *shard.DurableStep, writes []row.Write) (all []row.Write, force bool) {
	var puts []core.Put
	timer := &step.Out.Timer
	if timer.Cancel != 0 && u.mayExist {
		puts = append(puts, core.Put{Row: uploadTimerRow(timer.Cancel, step.Key)})
	}
	if timer.At != 0 && writesOldFormat(u.shard) {
		puts = append(puts, core.Put{Row: uploadTimerRow(timer.At, step.Key), Value: &wire.Empty{}})
		timer.At = 0
		u.noteWrite()
	}
	return row.Puts(writes, timerOwner, puts), false
}

// handleRows fires or migrates the earliest rows.
func (u *uploadTimers) handleRows(now time.Time) (busy bool) {
	if !u.mayExist {
		return false
	}
	st := &u.shard.Storage
	var batch []core.Row
	st.Rows(timerOwner).Each(timerRow(""), timerRow("\xff"), func(r core.Row, _ func(proto.Message)) bool {
		batch = append(batch, r)
		return len(batch) < timersPerFlush
	})
	switch status := st.Status(); {
	case len(batch) == 0: // the scan sees only committed rows
		u.mayExist = status.InFlight > 0 && status.Seq-uint64(status.InFlight) <= u.writtenAfter
	case writesOldFormat(u.shard):
		u.fireDue(batch, now)
	case st.KeepsUp():
		u.migrate(batch, now)
	}
	return true
}

func (u *uploadTimers) fireDue(batch []core.Row, now time.Time) {
	for _, r := range batch {
		if at, room := parseUploadTimer(r); at <= now.UnixMilli() {
			u.uploads.FireTimer(room, now)
		}
	}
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
		return &seats{restore(id, rows, generation), s}
	}
	spec.Kind = &kind
	return shard.RegisterDurable(s, spec)
}

// seats translates the rows of a seats actor.
type seats struct {
	kernel.Actor
	shard *shard.Shard
}

// Step implements kernel.Actor.
func (a *seats) Step(now time.Time, in *kernel.Input, rows core.Rows) kernel.Output {
	out := a.Actor.Step(now, in, seatsRows{rows})
	for i, put := range out.Writes {
		if put.Kind == match.OfEnded && put.Value != nil && writesOldFormat(a.shard) {
			out.Writes[i].Row, out.Timer.At = endedDedupeRow(put.Offset), 0
		}
	}
	return out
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
