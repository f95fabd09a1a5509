package files

import (
	"fmt"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/link"
	"muster/clients/wire"
)

// The names of the kinds of actor.
const (
	UploadsKind = "uploads"
	AccountKind = "file-account"
	TimersKind  = "upload-timers" // not an actor: it owns the timers of all uploads actors of a shard
)

// Key prefixes of an uploads actor's rows.
const (
	OfUpload   = 'u' // by file ID
	OfExpiry   = 'e' // by Upload.ExpiresAt and file ID
	OfDeletion = 'd' // by the time at which it is due, and file ID
)

// OfSent is the key prefix of a room's rows with the Objects of a message, by offset.
const OfSent = 'F'

// SentRow returns the room's row for the files of the message at an offset.
func SentRow(offset uint64) core.Row { return core.Row{Kind: OfSent, Offset: offset} }

func uploadRow(id string) core.Row { return core.Row{Kind: OfUpload, ID: id} }

// OfTimer is the key prefix of the rows of TimersKind, by time, app and room.
const OfTimer = 't'

// TimerRow returns the row for the timer of a room's uploads actor.
func TimerRow(at int64, room core.Key) core.Row { return timedRow(OfTimer, at, room.App+" "+room.ID) }

// DueTimers returns up to limit rooms whose timers are due, and whether any timer is stored.
func DueTimers(rows core.Rows, now int64, limit int) (due []core.Key, stored bool) {
	from, through := allRows(OfTimer)
	rows.Each(from, through, func(row core.Row, _ func(proto.Message)) bool {
		at, key := parseTimedRow(row)
		stored = true
		if at <= now {
			app, room, _ := strings.Cut(key, " ")
			due = append(due, core.Key{App: app, ID: room})
		}
		return at <= now && len(due) < limit
	})
	return due, stored
}

// timedRow returns a row that sorts by a time.
func timedRow(kind byte, at int64, id string) core.Row {
	return core.Row{Kind: kind, ID: fmt.Sprintf("%012x%s", at, id)}
}

func parseTimedRow(row core.Row) (at int64, id string) {
	at, _ = strconv.ParseInt(row.ID[:12], 16, 64)
	return at, row.ID[12:]
}

func allRows(kind byte) (from, through core.Row) {
	return core.Row{Kind: kind}, core.Row{Kind: kind, ID: "\xff"}
}

// readUpload returns nil if there is no such upload.
func readUpload(rows core.Rows, id string) *Upload {
	if u := new(Upload); rows.Get(uploadRow(id), u) {
		return u
	}
	return nil
}

// removal returns the writes that remove an upload's rows.
func (u *Upload) removal() []core.Put {
	return []core.Put{{Row: uploadRow(u.File.Id)}, {Row: timedRow(OfExpiry, u.ExpiresAt, u.File.Id)}}
}

func (u *Upload) object() *Object {
	o := &Object{Id: u.File.Id, UploadUntil: u.ReservedAt + link.UploadWindow.Milliseconds()}
	if u.Charged {
		o.Account, o.Size = AccountOf(u.User), u.File.Size
	}
	return o
}

// AccountOf returns the ID of a user's account. It is a hash, so that refunds can arrive after the user's erasure.
func AccountOf(user string) string { return wire.RoomName("", user)[1:] }
