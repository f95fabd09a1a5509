package chat

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"muster/actors/actorstest"
	"muster/actors/chat/archive"
	"muster/actors/chat/schema"
	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// privateWireFields are the stored fields of the protocol's messages that an export leaves out. The public schema does
// not declare this, because it describes no storage. The fields of schema.proto use the option (exported).
var privateWireFields = map[protoreflect.Name]string{
	"RoomSettings": "lobby",          // lobbies are not exported
	"Reaction":     "mine",           // depends on the reader
	"Recipients":   "type inherited", // occur only in lobbies
	"RoomMessage": "client_id open " + // meaningful only to the sender's client
		"thread_only last_reply_at participants deleted_replies " + // derived
		"members edits room_change ended asks reacted lobby erased pins_changed reload move game " +
		"stated targets", // not in messages
}

func isPrivate(field protoreflect.FieldDescriptor) bool {
	if options := field.Options(); proto.HasExtension(options, schema.E_Exported) {
		return !proto.GetExtension(options, schema.E_Exported).(bool)
	}
	return slices.Contains(strings.Fields(privateWireFields[field.Parent().Name()]), string(field.Name()))
}

// Every field of a room, a member and an entry is either declared private, or has the same value after an export and an
// import.
func TestFieldsSurviveExport(t *testing.T) {
	compared := map[protoreflect.FullName]bool{}
	for _, source := range []*world{sampleRoom(t), sampleDirectRoom(t)} {
		imported := source.exportAndImport()
		for at := range source.rows {
			want, got := source.exportedRow(at), imported.exportedRow(at)
			if want == nil {
				continue
			}
			if got == nil {
				t.Fatalf("%s: the import lacks the row %v", source.id, want)
			}
			compareFields(t, want.ProtoReflect(), got.ProtoReflect(), compared)
		}
	}
	for _, root := range []proto.Message{
		&schema.Head{}, &wire.RoomSettings{}, &wire.RoomDocument{}, &schema.Member{}, &schema.Entry{},
	} {
		requireCompared(t, root.ProtoReflect().Descriptor(), compared)
	}
}

// compareFields checks the fields that want has, unless they are private, and adds them to compared.
func compareFields(t *testing.T, want, got protoreflect.Message, compared map[protoreflect.FullName]bool) {
	for field, value := range want.Range {
		if isPrivate(field) {
			continue
		}
		compared[field.FullName()] = true
		switch other, nested := got.Get(field), field.Message() != nil && !field.IsMap(); {
		case nested && !field.IsList():
			compareFields(t, value.Message(), other.Message(), compared)
		case nested && value.List().Len() == other.List().Len():
			for i := range value.List().Len() {
				compareFields(t, value.List().Get(i).Message(), other.List().Get(i).Message(), compared)
			}
		case !value.Equal(other):
			t.Errorf("%s does not survive an export and an import: got {%v}, want {%v}; add it to package archive",
				field.FullName(), got.Interface(), want.Interface())
		}
	}
}

// requireCompared reports each field of a message, and of those in it, that is neither private nor in compared.
func requireCompared(t *testing.T, m protoreflect.MessageDescriptor, compared map[protoreflect.FullName]bool) {
	for i := range m.Fields().Len() {
		switch field := m.Fields().Get(i); {
		case isPrivate(field):
		case !compared[field.FullName()]:
			t.Errorf("%s: either export it in package archive and give it a value in sampleRoom, or declare it "+
				"private with [(exported) = false] or in privateWireFields", field.FullName())
		case field.Message() != nil && !field.IsMap():
			requireCompared(t, field.Message(), compared)
		}
	}
}

// sampleRoom returns a room that uses the exported fields. An import writes only the first entry and the messages, so
// the messages come first here, which keeps their offsets the same.
func sampleRoom(t *testing.T) *world {
	w := newWorld(t)
	w.do("ann", `"room.create":{"members":["bob","cat","gone"],"settings":{"join":"ask","send":"members",`+
		`"enter":"members","history":"since_join","slow_ms":1,"keep_ms":600000,"keep_bytes":2000000,"max_members":9,`+
		`"threads":true,"wake":"all","wake_on_reply":true,"private_messages":true}}`)
	for _, message := range [][2]string{
		{"ann", `"body":"first","preview":"First","mentions":["bob"]`}, // offset 2
		{"bob", `"body":"reply","reply_to":2,"in_room":true`},
		{"cat", `"body":"to delete"`},
		{"gone", `"body":"from an erased user"`},
		{"ann", `"body":"streamed","open":true`}, // offset 6
		{"bob", `"body":"whisper","only":{"users":["cat","gone"],"owner":true},"reply_to":2`},
		{"ann", `"body":"last"`},
	} {
		w.now = w.now.Add(time.Second)
		w.do(message[0], `"send":{`+message[1]+`}`)
	}
	w.do("ann", `"room.add":{"users":["late"]}`)
	w.do("ann", `"append":{"offset":6,"text":"chunk","end":true}`)
	w.do("bob", `"edit":{"offset":3,"body":"edited"}`)
	w.do("cat", `"delete":{"offset":4}`)
	w.do("bob", `"react":{"offset":2,"key":"+1"}`)
	w.do("bob", `"read":{"offset":3}`)
	w.do("cat", `"room.clear":{"offset":2}`)
	w.do("ann", `"pin":{"offset":3}`)
	w.erase("gone")
	until := w.now.Add(time.Hour).UnixMilli()
	w.do("", fmt.Sprintf(`"room.mute":{"users":["cat"],"until":%d,"final":true}`, until))
	w.do("", fmt.Sprintf(`"room.remove":{"users":["eve"],"ban":true,"until":%d,"final":true}`, until))
	w.do("", `"room.set":{"settings":{"closed":true},"final":true,`+
		`"document":{"public":{"a":1},"members":{"a":2},"owner":{"a":3},"server":{"a":4}}}`)

	first := schema.ReadEntry(w.rows, 2) // an upload would need a second actor
	first.Message.Files = []*wire.Attachment{{Id: "f", Name: "a.png", Type: "image/png", Size: 7}}
	w.rows.Put([]domain.Put{{Row: schema.EntryRow(2), Value: first}})
	return w
}

// sampleDirectRoom returns a direct room that one of its users has removed from their conversation list.
func sampleDirectRoom(t *testing.T) *world {
	w := newWorld(t)
	w.id = wire.DirectRoom("ann", "bob")
	send := w.input("ann", `"send":{"user":"bob","body":"hi"}`)
	w.step(send)
	for _, user := range []string{"ann", "bob"} {
		w.step(&kernel.Input{From: user, Message: &schema.Message{What: &schema.Message_Blocks{}}})
	}
	send.Resumed = true
	w.expect(send, `"offset":2`)
	w.do("bob", `"room.quit":{}`)
	return w
}

// exportedRow returns a row that an export covers, or nil. It undoes the differences that an import makes on purpose.
func (w *world) exportedRow(at domain.Row) proto.Message {
	head := domain.Read[schema.Head](w.rows, kernel.HeadRow())
	switch at.Kind {
	case kernel.OfHead:
		if head.Imported != nil {
			head.CreatedAt = head.Imported.CreatedAt
		}
		return head
	case schema.OfSettings:
		return domain.Read[wire.RoomSettings](w.rows, at)
	case schema.OfDocument:
		return domain.Read[wire.RoomDocument](w.rows, at)
	case schema.OfMember:
		m := domain.Read[schema.Member](w.rows, at)
		m.Read = min(m.Read, head.LastMessage) // an archive has positions only at messages
		return m
	case schema.OfEntry:
		if e := schema.ReadEntry(w.rows, at.Offset); e != nil && e.IsMessage() {
			return e
		}
	}
	return nil
}

// exportAndImport returns the room that results from importing the text of the room's export, a minute later.
func (w *world) exportAndImport() *world {
	w.t.Helper()
	page, r := archive.Export(w.rows, w.id, "", "", w.now.UnixMilli())
	if !r.OK() || page.Next != "" {
		w.t.Fatalf("the export returned %v and %+v, want one page", r, page)
	}
	records := map[string][]json.RawMessage{}
	for line := range strings.Lines(page.Lines) {
		var record struct{ Type string }
		if err := json.Unmarshal([]byte(line), &record); err != nil {
			w.t.Fatal(err)
		}
		records[record.Type] = append(records[record.Type], json.RawMessage(line))
	}
	var batch archive.Batch
	if err := json.Unmarshal(archive.AppendLine(nil, map[string]any{
		"room": records[archive.TypeRoom][0], "members": records[archive.TypeMember],
		"messages": records[archive.TypeMessage], "threads": records[archive.TypeThread],
	}), &batch); err != nil {
		w.t.Fatal(err)
	}
	batch.Users, batch.Pins = batch.Room.Users, batch.Room.Pins

	imported := &world{t: w.t, id: w.id, rows: actorstest.Table{}, now: w.now.Add(time.Minute)}
	m := &schema.Message{What: &schema.Message_ImportBatch{ImportBatch: archive.AppendLine(nil, batch)}}
	out := imported.step(&kernel.Input{Caller: kernel.Caller{Backend: true}, Message: m})
	var result archive.Result
	err := json.Unmarshal([]byte(out.Reply.Data), &result)
	if err != nil || result.Problems != nil || result.Next != 0 {
		w.t.Fatalf("the import of %s returned %+v", page.Lines, out.Reply)
	}
	return imported
}

// An author's list hears of an imported room once if they are a member. A direct room also reports that it names them,
// because it sends nothing further if their list rejects it.
func TestImportNotifiesAnAuthorsListOnce(t *testing.T) {
	for room, want := range map[string]string{
		"team:1":                      "bob:false ann:true",
		wire.DirectRoom("ann", "bob"): "ann:false bob:false ann:true",
	} {
		w := newWorld(t)
		w.id = room
		at := w.now.UnixMilli()
		batch := archive.Batch{
			Room: &archive.Room{ID: room, CreatedAt: at},
			Messages: []*archive.Message{
				{ID: 1, At: at, From: "ann", Body: []byte("1")}, {ID: 2, At: at, From: "bob", Body: []byte("2")},
			},
			Members: []*archive.Member{{User: "ann", Role: "member"}},
		}
		m := &schema.Message{What: &schema.Message_ImportBatch{ImportBatch: archive.AppendLine(nil, batch)}}
		var got []string
		for _, sent := range w.step(&kernel.Input{Caller: kernel.Caller{Backend: true}, Message: m}).Messages {
			if sent.To.Kind == ListKind {
				got = append(got, fmt.Sprint(sent.To.ID, ":", sent.Body.(*schema.Message).GetMember()))
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: the lists received %v, want %s", room, got, want)
		}
	}
}
