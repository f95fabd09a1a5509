package archive

import (
	"encoding/json"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/document"
	"muster/actors/chat/schema"
	"muster/actors/chat/threads"
	"muster/actors/chat/unread"
	"muster/actors/domain"
	"muster/actors/files"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// Target is a room during the step that imports a batch. Package chat implements it with its gates.
type Target interface {
	Write(at domain.Row, value proto.Message)
	// Member returns a user's row, which the caller may change and write.
	Member(user string) *schema.Member
	// Limits returns the room's retention, and how many pins and different reactions it allows.
	Limits() (keepMs int64, keepBytes uint64, pins, reactionKeys int)

	// Reuse frees the ID of a room that has ended. It returns false while the room is still deleting its rows.
	Reuse() bool
	// Configure creates the room if necessary, and applies settings and a valid document. With exact, the defaults of
	// the room's kind do not apply.
	Configure(settings *wire.RoomSettings, document *wire.RoomDocument, exact bool) kernel.Reply
	// Append appends an entry with its original author and time. It adds a reply to the thread of parent, if any.
	// A hidden message exists only for its author.
	Append(m *wire.RoomMessage, parent *schema.Entry, hidden bool) *schema.Entry
	// SetPrivateContent gives one user of a direct room other content for a new message.
	SetPrivateContent(e *schema.Entry, user string, content *wire.RoomMessage)
	// SetPrivateReactions does the same with the keys of that user's reactions.
	SetPrivateReactions(e *schema.Entry, user string, keys []string)
	// DeleteFor makes an erased author's new message appear deleted to users, and keeps it out of their counts.
	DeleteFor(e *schema.Entry, users []string)
	// KeepRestrictions stores an erased user's ban and mute in their schema.ErasedRow.
	KeepRestrictions(at domain.Row, m *schema.Member)
	// Remember returns the row of a user whom the room is about to name, and lets their erasure find the room.
	Remember(user string) *schema.Member
	// Number returns a user's Member.Number, and assigns one if they have none.
	Number(user string) uint32
	// SetReactions stores a user's reactions to the message at an offset, and returns the user's Member.Number.
	SetReactions(offset uint64, user string, keys []string) uint32
	// Admit makes a user a member, and adds the room to their conversation list.
	Admit(user string, role schema.Role) kernel.Reply

	// The other methods are for updates. They change a room that clients may have open, and notify them.

	// Settings returns the room's settings, and the defaults of its kind, which may be nil.
	Settings() (current, defaults *wire.RoomSettings)
	IsDirect() bool
	// Reconfigure changes the settings and patches the document.
	Reconfigure(settings *wire.RoomSettings, patches *wire.RoomDocument) kernel.Reply
	// ChangeRole adds, removes, bans or unbans a user.
	ChangeRole(user string, role schema.Role, bannedUntil int64) kernel.Reply
	// Replace edits or deletes a message, and stores it.
	Replace(e *schema.Entry, content *wire.RoomMessage)
	// DeleteFile removes a file from a message and from the file store, and stores the message.
	DeleteFile(e *schema.Entry, id string)
	// CountReaction adds to the count of a message's reaction, or subtracts from it. The caller stores the message.
	CountReaction(e *schema.Entry, key string, change int)
	// IndexLate stores the row through which a late message is found.
	IndexLate(id, offset uint64)
	// Invalidate makes clients fetch the members, the pins and the entry at an offset again. The offset can be 0.
	Invalidate(offset uint64)
	// Announce appends the entries that the step's changes still need. With fetch, it makes subscribers fetch the log.
	Announce(fetch bool)
}

// importer applies one batch.
//
// A room accepts records only until it is used, because offsets are dense and history cannot be inserted. Afterwards it
// still recognizes the records that it has, so that an import can be repeated, and an update can append to it.
type importer struct {
	log
	room    Target
	step    *kernel.Step
	threads *threads.Step
	size    stepSize
	batch   Batch
	used    bool // the log has entries after Imported.Offset

	result   Result
	index    int    // of the current record
	expected uint64 // the offset after that of the last message that was already imported
	bytes    uint64 // at least what Head.Bytes will be after the step, without Head.HiddenBytes

	ids map[uint64]uint64 // Entry.ImportId by offset, for the entries that the step has read or written
}

// Import applies a Batch that an edge node has validated, and replies with its Result. Both are JSON. s and t belong
// to the room's step.
func Import(room Target, s *kernel.Step, t *threads.Step, batch []byte) kernel.Reply {
	im := &importer{log: log{head: t.Head, rows: s.Rows}, room: room, step: s, threads: t}
	if err := json.Unmarshal(batch, &im.batch); err != nil {
		return kernel.Reject(domain.BadRequest, "the batch is malformed: %v", err)
	}
	if im.batch.Restore != nil && im.batch.Room != nil && im.head.EndedAt != 0 && !room.Reuse() {
		return kernel.Reject(domain.Busy, "the room that had this ID is still being deleted")
	}
	im.ids, im.used = map[uint64]uint64{}, im.head.Offset != im.head.Imported.GetOffset()
	im.bytes = im.head.Bytes - min(im.head.Bytes, im.head.HiddenBytes)
	if q := im.batch.Query; q != nil {
		return kernel.Reply{Data: string(AppendLine(nil, Result{Answer: im.answer(q)}))}
	}
	if r := im.batch.Room; r != nil {
		im.apply(1, func() { im.importRoom(r) })
	}
	for _, m := range im.batch.Messages {
		im.apply(m.Cost(), func() { im.importMessage(m) })
	}
	for _, m := range im.batch.Members {
		im.apply(1, func() { im.importAnyMember(m) })
	}
	for _, t := range im.batch.Threads {
		im.apply(2, func() { im.importThread(t) })
	}
	for _, id := range im.batch.Deleted {
		im.apply(1, func() { im.deleteAbsent(id) })
	}
	if pins := im.batch.Pins; pins != nil {
		im.apply(0, func() { im.importPins(pins) })
	}
	if im.head.Imported != nil {
		room.Announce(im.batch.Held && im.result.Messages > 0)
		im.includeEntries()
		room.Write(kernel.HeadRow(), im.head)
	}
	return kernel.Reply{Data: string(AppendLine(nil, im.result))}
}

// apply imports the next record, unless an earlier step has done so or this one cannot.
func (im *importer) apply(cost int, importRecord func()) {
	switch {
	case im.index < im.batch.From || im.result.Stopped || im.result.Next != 0 || im.result.Hold:
	case im.index > im.batch.From && !im.size.fits(&im.step.Out, cost):
		im.result.Next = im.index
	case im.head.Imported == nil && (im.batch.Room == nil || im.index > 0):
		im.stop("the room has ended during the import")
	default:
		importRecord()
		im.includeEntries()
	}
	im.index++
}

func (im *importer) reportAs(kind, format string, args ...any) {
	im.result.Problems = append(im.result.Problems, Problem{im.index, fmt.Sprintf(format, args...), kind})
}

func (im *importer) report(format string, args ...any) { im.reportAs("", format, args...) }

// reportMissing reports a reference to a message that the room lacks, unless a flag has left that out.
func (im *importer) reportMissing(format string, args ...any) {
	if im.batch.MoreMessages {
		im.reportAs(KindNote, format, args...)
	} else if !im.batch.DropExpired {
		im.report(format, args...)
	}
}

// accepts reports whether to apply a change that the archive has made. If not, it reports the difference.
func (im *importer) accepts(format string, args ...any) bool {
	if im.batch.Update {
		im.result.Updated++
	} else {
		im.report("differs from the earlier import: "+format+"; use --update to apply this", args...)
	}
	return im.batch.Update
}

// keep notes that an update does not apply a record's value, because the room's takes precedence.
func (im *importer) keep(format string, args ...any) {
	if im.batch.Update {
		im.result.Kept++
		im.reportAs(KindNote, "not applied: "+format, args...)
	}
}

func (im *importer) stop(format string, args ...any) {
	im.report(format, args...)
	im.result.Stopped = true
}

func (im *importer) importRoom(r *Room) {
	h, exists := im.head, im.head.CreatedAt != 0
	switch {
	case h.EndedAt != 0:
		im.stop("a room with this ID has ended recently, and the ID is still reserved")
		return
	case exists && im.batch.Restore != nil && (h.Imported.GetCreatedAt() != r.CreatedAt || im.used):
		im.stop("the room exists, and a restore would replace its newer history; use --as to restore a copy under " +
			"a new ID")
		return
	case exists && h.Imported == nil:
		im.stop("the room already exists, and history can only be imported into a new room")
		return
	case exists && h.Imported.CreatedAt != r.CreatedAt && !im.mayLackCreationTime(r):
		im.stop("the room was already imported from a record with another created_at")
		return
	case exists && im.batch.Update && im.hasOtherSource(r):
		im.stop("the room was imported from %s, so an update from %s could undo changes that were made in Muster",
			describeSource(h.Imported.Source), describeSource(r.Source))
		return
	case exists && im.batch.Restore == nil:
		im.reviseSource(r)
		if im.used || h.Members > 0 || im.batch.Update {
			im.updateRoom(r)
			im.result.Existing, im.result.Hold = im.result.Existing+1, im.batch.MayHold
			return
		}
	}
	d := &wire.RoomDocument{}
	reply := document.Patch(d, r.Document.Wire(), schema.Backend)
	if reply.OK() {
		reply = im.room.Configure(r.Settings, d, im.batch.Restore != nil)
	}
	if !reply.OK() {
		im.stop("%s", reply.Message)
		return
	}
	h.ClosedFinal, h.HadFinal = r.ClosedFinal, h.HadFinal || r.ClosedFinal
	base := &schema.ImportedRoom{Fields: flatten(r.Settings, d).digests(), Pins: h.Imported.GetRoom().GetPins()}
	if exists {
		h.Imported.Room = base
		im.result.Existing++
		return
	}
	im.room.Append(&wire.RoomMessage{At: uint64(r.CreatedAt)}, nil, false) // every log starts with the room's creation
	h.At = r.CreatedAt
	h.Imported = &schema.Imported{CreatedAt: r.CreatedAt, Offset: h.Offset, Tracked: true, Room: base}
	h.Imported.Source, h.Imported.AcceptsInferred = im.sourceOf(r), r.InferredMembers
	im.result.Rooms++
}

// mayLackCreationTime reports whether the record of an update, or the earlier one, has only the time of its first
// message. That changes with the dates that an export covers.
func (im *importer) mayLackCreationTime(r *Room) bool {
	first := im.batch.Messages
	return im.batch.Update && (len(first) > 0 && first[0].At == r.CreatedAt ||
		int64(im.read(2).GetMessage().GetAt()) == im.head.Imported.CreatedAt)
}

func (im *importer) importMessage(r *Message) {
	keepMs, keepBytes, _, reactionKeys := im.room.Limits()
	expired, known := r.At+keepMs <= im.step.Now, r.ID <= im.head.Imported.LastId
	im.relinkAnswer(r)
	existing := im.find(r.ID, im.expected)
	switch {
	case existing != nil && isSameMessage(existing, r):
		im.result.Existing, im.expected = im.result.Existing+1, existing.Message.Offset+1
		if im.batch.Restore == nil {
			im.updateMessage(existing, r)
		}
	case im.isOwnExport(r):
		im.result.Existing++
	case existing != nil:
		im.report("id: the room already has a different message with the ID %d", r.ID)
	case expired && (known || im.batch.DropExpired) || im.wasTrimmed(r.ID):
		im.result.Expired++
	case known && r.ReplyTo == 0:
		im.report("id: the room already has later messages, and history cannot be inserted")
	case known && !im.batch.Update:
		im.report("id: the room already has later messages, and history cannot be inserted; use --update to append " +
			"this reply")
	case im.used && !im.batch.Update:
		im.withhold("the room has been used since its import")
	case r.Only != nil && im.room.IsDirect() && !im.isHidden(r):
		im.stop("only: in a direct room, a private message needs from, and cannot have users")
	case im.isHidden(r) && im.batch.Erased.covers(r.From, r.At): // an erasure leaves nothing of it
		im.result.Erased++
	case im.batch.Withhold:
		im.withhold("users who no longer have access would read them")
	case expired:
		im.stop("at: the message is older than the room's retention of %s; raise settings.keep_ms, or use "+
			"--keep-forever or --drop-expired", formatDuration(keepMs))
	default:
		if len(r.Reactions) > reactionKeys {
			im.report("reactions: a message can have %d different ones, so the others are left out", reactionKeys)
			r.Reactions = r.Reactions[:reactionKeys]
		}
		im.appendMessage(r, keepBytes, known || im.used)
	}
}

// withhold counts a new message that only an update may add.
func (im *importer) withhold(why string) {
	im.result.Withheld++
	if im.result.Withheld == 1 {
		im.reportAs(KindWithheld, "this and the room's other new messages are left out, because %s; use --update to "+
			"add them", why)
	}
}

// isSameMessage reports whether an entry was imported from a record with the same ID. It ignores the content, which may
// have been edited since, and the author if an erasure or a deletion has removed them from either.
func isSameMessage(e *schema.Entry, r *Message) bool {
	m := e.Message
	anonymous := m.FromErased || r.FromErased || m.Deleted && m.From == "" || r.Deleted && r.From == ""
	return int64(m.At) == r.At && (m.From == r.From || anonymous)
}

// formatDuration returns a duration in the largest unit that divides it, such as "90 days" or "1 minute".
func formatDuration(ms int64) string {
	count, name := ms, "millisecond"
	for _, unit := range []struct {
		name string
		ms   int64
	}{{"second", 1000}, {"minute", 60_000}, {"hour", 3_600_000}, {"day", 86_400_000}} {
		if ms%unit.ms == 0 {
			count, name = ms/unit.ms, unit.name
		}
	}
	if count != 1 {
		name += "s"
	}
	return fmt.Sprintf("%d %s", count, name)
}

// linkBytes is more than an entry's offsets and links add to its size, and to that of its parent.
const linkBytes = 64

// baseBytes is more than one value of Entry.ImportedReactions adds to that.
const baseBytes = 10

func (im *importer) appendMessage(r *Message, keepBytes uint64, late bool) {
	h, anonymous, hidden := im.head, anonymousCounts(r.Reactions), im.isHidden(r)
	if im.batch.Erased.redact(r) {
		im.result.Erased++
	}
	blockers := im.blockersOf(r)
	m := &wire.RoomMessage{
		From: r.From, FromErased: r.FromErased, At: uint64(r.At), Body: string(r.Body), Preview: r.Preview,
		Text: r.Text, Mentions: r.Mentions, EditedAt: uint64(r.EditedAt), Deleted: r.Deleted, Files: r.Files,
		InRoom: r.InRoom, Outcome: r.Outcome, Only: r.Only,
	}
	if hidden {
		m.Only = nil
	}
	for _, r := range r.Reactions {
		m.Reactions = append(m.Reactions, &wire.Reaction{Key: r.Key, Count: uint32(len(r.Users)) + r.Anonymous})
	}
	if keepBytes != wire.NoEnd && im.batch.Restore == nil && !hidden { // a full room must not lose new messages
		e := &schema.Entry{Message: m}
		im.bytes += e.Size() + uint64(e.MeasureExtra()) + linkBytes + uint64(r.Cost()+len(anonymous)-1)*baseBytes
		if im.bytes > keepBytes {
			im.stop("the history exceeds the room's limit of %d bytes; raise settings.keep_bytes, or use "+
				"--keep-forever", keepBytes)
			return
		}
	}
	parent := im.find(r.ReplyTo, 0)
	if parent != nil {
		m.ReplyTo = parent.Message.Offset
	} else if r.ReplyTo != 0 {
		im.reportMissing("reply_to: the room has no message %d, so this one was imported outside its thread", r.ReplyTo)
	}
	if late {
		h.Imported.LastOwn = im.lastOwnMessage()
	}
	if m.Only != nil || parent.IsPrivate() { // neither can be in a thread
		parent, m.InRoom = nil, false
	}
	author := im.countMessage(r, late)
	e := im.room.Append(m, parent, hidden)
	if late {
		e.LateId, h.Imported.LastLate, im.used = r.ID, h.Offset, true
		im.room.IndexLate(r.ID, h.Offset)
	} else {
		e.ImportId, h.Imported.Offset, h.Imported.LastId, im.ids[h.Offset] = r.ID, h.Offset, r.ID, r.ID
	}
	im.room.DeleteFor(e, blockers)
	im.addMentions(e, author, blockers)
	if len(r.Reactions) > 0 {
		named := im.addReactors(m.Offset, r.Reactions)
		e.ImportedReactions = &schema.ImportedReactions{Named: named, Anonymous: anonymous}
	}
	im.importViews(e, r)
	im.ownFiles(m)
	im.result.Messages++
}

// countMessage counts the next message for the room and for its author, whose row it returns.
func (im *importer) countMessage(r *Message, late bool) *schema.Member {
	h, author := im.head, &schema.Member{}
	if r.From != "" {
		author = im.room.Remember(r.From)
		author.SentAt = notBefore(author.SentAt, r.At, late)
	}
	if im.isHidden(r) { // Append counts it for its author
		return author
	}
	if r.Only == nil {
		h.Count, h.LastMessage, h.At, author.Sent = h.Count+1, h.Offset+1, notBefore(h.At, r.At, late), author.Sent+1
		return author
	}
	h.Addressed++
	for _, user := range r.Only.Users {
		im.room.Remember(user)
	}
	return author
}

// notBefore returns the time of a new message, except that a late one does not turn a time back.
func notBefore(current, at int64, late bool) int64 {
	if late {
		return max(current, at)
	}
	return at
}

// lastOwnMessage returns the offset of the last message that was sent in Muster, or 0.
func (im *importer) lastOwnMessage() uint64 {
	if h := im.head; h.LastMessage > max(h.Imported.Offset, h.Imported.LastLate) {
		return h.LastMessage
	}
	return im.head.Imported.LastOwn
}

// ownFiles lets a message's deletion delete its files. They count towards nobody's quota.
func (im *importer) ownFiles(m *wire.RoomMessage) {
	if len(m.Files) == 0 {
		return
	}
	sent := &files.Objects{}
	for _, file := range m.Files {
		sent.Objects = append(sent.Objects, &files.Object{Id: file.Id})
	}
	im.room.Write(files.SentRow(m.Offset), sent)
}

// addMentions records a message's mentions as send does, for members whose read position turns out to precede it.
func (im *importer) addMentions(e *schema.Entry, author *schema.Member, blockers []string) {
	m, counts := e.Message, e.Counts()
	all := counts && slices.Contains(m.Mentions, schema.MentionAll)
	if all {
		im.head.Mentions = unread.AppendRecent(im.head.Mentions, m.Offset)
		author.Mentions = unread.AppendRecent(author.Mentions, m.Offset)
	}
	for _, user := range m.Mentions {
		if user == schema.MentionAll || slices.Contains(blockers, user) {
			continue
		}
		mentioned := im.room.Remember(user)
		if user != m.From && counts && !m.Deleted && !unread.AddressNew(mentioned, user, m) {
			mentioned.Mentions = unread.AppendRecent(mentioned.Mentions, m.Offset)
		}
	}
	for _, user := range m.Only.GetUsers() {
		if user != m.From && !m.Deleted && !slices.Contains(blockers, user) {
			unread.AddressNew(im.room.Remember(user), user, m)
		}
	}
}
