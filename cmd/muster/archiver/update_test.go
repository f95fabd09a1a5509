package archiver

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"muster/actors/chat/archive"
	"muster/test/testkit/wait"
)

// roomText returns the archive of a room from short records: "room FIELDS", "member USER FIELDS", "message ID FIELDS"
// or "complete FROM TO MESSAGES". A message's time follows from its ID.
func roomText(room string, records ...string) string {
	var text strings.Builder
	for _, record := range records {
		kind, rest, _ := strings.Cut(record, " ")
		first, fields, _ := strings.Cut(rest, " ")
		switch kind {
		case "room":
			fmt.Fprintf(&text, `{"type":"room","id":%q,"created_at":1500000000000,%s}`, room, rest)
		case "member":
			fmt.Fprintf(&text, `{"type":"member","room":%q,"user":%q,%s}`, room, first, fields)
		case "left":
			fmt.Fprintf(&text, `{"type":"member","room":%q,"user":%q}`, room, first)
		case "message":
			fmt.Fprintf(&text, `{"type":"message","room":%q,"id":%s,"at":15000000000%s,%s}`, room, first, first, fields)
		case "complete":
			to, count, _ := strings.Cut(fields, " ")
			fmt.Fprintf(&text, `{"type":"complete","room":%q,"from":%s,"to":%s,"messages":%s}`, room, first, to, count)
		}
		text.WriteByte('\n')
	}
	return text.String()
}

const (
	public  = `room "settings":{"keep_ms":9007199254740991,"keep_bytes":9007199254740991,"join":"everyone"}`
	private = `room "settings":{"keep_ms":9007199254740991,"keep_bytes":9007199254740991,"join":"invite"}`
	plain   = ` "role":"member"`
)

var (
	older = []string{
		public + `,"document":{"public":{"title":"A","icon":"x"},"members":{"topic":"old"}},"pins":[10]`,
		`member ann "role":"owner"`, "member bob" + plain, "member cat" + plain, "member dan" + plain,
		`message 10 "from":"ann","body":"first","reactions":[{"key":"a","users":["bob","cat"],"anonymous":2}]`,
		`message 20 "from":"bob","body":"second"`,
		`message 30 "from":"cat","body":"third"`,
		`message 40 "from":"cat","body":"fourth"`,
	}
	newer = []string{
		private + `,"document":{"public":{"title":"B"},"members":{"topic":"new"}},"pins":[20]`,
		"member ann" + plain, `member cat "role":"owner"`, "member dan" + plain, "member eve" + plain,
		`message 10 "from":"ann","body":"first",` +
			`"reactions":[{"key":"a","users":["cat"],"anonymous":1},{"key":"b","users":["dan"]}]`,
		`message 20 "from":"bob","body":"edited","edited_at":1500000001000`,
		`message 30 "from":"cat","deleted":true`,
		`message 50 "from":"cat","body":"secret","reply_to":10`,
		"complete 10 50 4",
	}
)

// update imports with --update, and returns the notes.
func (s server) update(text string) (archive.Counts, string) {
	s.Helper()
	notes := ""
	i := Import{Client: s.client, Update: true, Note: func(_ int, cause string) { notes += cause + "\n" }}
	summary, problems := runImport(s, i, text)
	expectProblems(s, problems, nil)
	return summary.Counts, notes
}

// differences imports without --update, and returns all problems.
func (s server) differences(text string) (all string) {
	s.Helper()
	i := Import{Client: s.client, Report: func(_ int, cause string) { all += cause + "\n" }}
	if _, err := i.Run(s.Context(), strings.NewReader(text)); err != nil {
		s.Fatal(err)
	}
	return all
}

func (s server) expectSettled(room, text string) {
	s.Helper()
	before := s.export(room, "")
	if got, _ := s.update(text); got.Updated+got.Messages+got.Members != 0 {
		s.Errorf("a repeated update: %+v", got)
	}
	expectSame(s, s.differences(text), "")
	expectSame(s, s.export(room, ""), before)
}

func TestUpdate(t *testing.T) {
	t.Parallel()
	shared := startServer(t)
	for name, test := range map[string]func(s server, room string){
		"unused": updateUnusedRoom, "used": updateUsedRoom, "partial": updateFromPartialArchives,
		"members-last": updateWithMembersLast, "erased": updateAfterErasure, "large": updateLargeRoom,
		"threads": importThreads, "to-threads": updateToThreads, "notes": importNotes,
		"source": updateFromAnotherSource, "inferred": updateWithInferredMembers, "successor": updateRemovesSuccessor,
		"guests": updateKeepsBansOfGuests, "deleted-file": updateDeletesFile, "unread": updateAfterOwnMessage,
		"slack-ids": updateDeletesOnlySlackMessages,
	} {
		t.Run(name, func(t *testing.T) { test(server{t, shared.api, shared.client}, "team:"+name) })
	}
}

func updateUnusedRoom(s server, room string) {
	s.mustImport(roomText(room, older...))
	text := roomText(room, newer...)
	expectParts(s, s.differences(text), "bob is no longer in the room", "cat has the role owner", "settings.join",
		"document.public", "message 20 is edited", "message 30 is deleted", "message 40 is deleted",
		"reactions to the message 10", "pins have changed", "new messages are left out")
	expectParts(s, s.export(room, ""), "!secret", "!edited", "third", `"user":"bob"`, `"owner"`)

	s.update(text)
	s.mustImport(roomText(room+"-fresh", append(newer[:8:8], `message 40 "from":"cat","deleted":true`, newer[8])...))
	want := strings.ReplaceAll(s.export(room+"-fresh", ""), "-fresh", "")
	expectSame(s, s.export(room, ""), want)
	s.expectSettled(room, text)
	expectParts(s, s.await("rooms/"+room+"/search?query=edited", "edited"), "!second")
	expectParts(s, s.call("GET", "events", ""), "!"+room)

	// The room is still unused, so a plain import can add to it.
	s.mustImport(roomText(room, "room "+forever, `message 60 "body":"more"`))
	expectParts(s, s.export(room, ""), `"id":60`, `"title":"B"`, `"pins":[20]`)
}

func updateUsedRoom(s server, room string) {
	s.mustImport(roomText(room, older...))
	path := "rooms/" + room
	s.callAll([][3]string{
		{"PUT", path + "/messages/3", `{"body":"edited here"}`},
		{"POST", path + "/messages/2/reactions?user=cat", `{"key":"a","end":true}`},
		{"POST", path + "/messages/2/reactions?user=bob", `{"key":"c"}`},
		{"POST", path + "/messages/5/pin", `{}`},
		{"POST", path + "/quit?user=dan", ""},
		{"POST", path + "/members", `{"users":["fay"]}`},
		{"POST", path, `{"document":{"members":{"topic":"ours"}}}`},
		{"POST", path + "/messages?user=cat", `{"body":"sent here"}`},
	})
	expectSame(s, s.differences(roomText(room, older...)), "")
	text := roomText(room, append(newer[:8:8], `message 40 "from":"cat","body":"fourth"`,
		`message 45 "from":"ann","body":"late","reply_to":20`, newer[8])...)
	expectParts(s, s.differences(text), "bob is no longer", "eve has the role member", "has been used", "!dan", "!fay")

	_, notes := s.update(text)
	expectParts(s, notes, "message 20 was edited in Muster", "document.members was changed in Muster")
	expectParts(s, s.export(room, ""), `!"user":"bob"`, `!"user":"dan"`, `"user":"eve"`, `"user":"fay"`,
		`"user":"cat","role":"owner"`, `"user":"ann","role":"member"`, "edited here", "!third", `"pins":[20,40]`,
		`"public":{"title":"B"},"members":{"topic":"ours"}`, `"join":"invite"`, `"body":"secret","reply_to":10`,
		`[{"key":"a","anonymous":1},{"key":"c","users":["bob"]},{"key":"b","users":["dan"]}]`)
	s.expectSettled(room, text)
	expectSame(s, s.differences(s.export(room, "")), "")

	// Late messages can be updated like the others, and stay deleted.
	text = strings.Replace(text, `"body":"late"`, `"body":"later","edited_at":1500000002000`, 1)
	s.update(text + roomText(room, `message 60 "body":"answer","reply_to":50`))
	expectParts(s, s.export(room, ""), `"body":"later","reply_to":20`, `"body":"answer","reply_to"`)
	s.call("POST", path+"/messages/delete", `{"author":"ann"}`)
	s.update(text)
	expectParts(s, s.export(room, ""), "!later", "!first")
}

func updateFromPartialArchives(s server, room string) {
	s.mustImport(roomText(room, append(older[:9:9], `message 45 "from":"ann","body":"reply","reply_to":10`)...))
	before := s.export(room, "")
	for _, records := range [][]string{
		{older[0]},
		{older[0] + `,"more_members":true`, older[1], older[6], older[8]},
		{older[0], older[6], "complete 10 45 5"}, // it has lost lines
		{older[0], older[8], "complete 40 50 1"}, // the parent of 45 is outside
		{older[0], `message 20 "from":"bob","body":"[hidden]","partial":true`},
	} {
		s.update(roomText(room, records...))
		expectSame(s, s.export(room, ""), before)
	}
	_, notes := s.update(roomText(room, older[0], older[6], older[7]))
	expectParts(s, notes, "lacks 2 of the room's messages, such as 40")
	_, problems := runImport(s, Import{Client: s.client, Update: true}, roomText(room, older[:2]...)+`{"type":"memb`)
	expectProblems(s, problems, map[int]string{3: "not valid JSON"})
	if _, err := (Import{Client: s.client, Update: true}).Run(s.Context(), strings.NewReader(
		`{"type":"data","user":"ann","kind":"last_seen","value":{}}`+"\n"+s.export(room, "ann"))); err == nil {
		s.Error("a user's export can update rooms")
	}
	expectSame(s, s.export(room, ""), before)

	s.update(roomText(room, older[0]+`,"more_members":true`, "left bob", `message 15 "body":"old reply","reply_to":10`,
		"complete 45 45 0"))
	expectParts(s, s.export(room, ""), `!"user":"bob"`, `"user":"cat"`, "old reply", `!"body":"reply"`)
}

func updateWithMembersLast(s server, room string) {
	s.mustImport(roomText(room, older...))
	records := []string{older[0], older[1], `message 50 "body":"secret"`, older[3], older[4]}
	expectParts(s, s.differences(roomText(room, records...)), "bob is no longer", "!cat", "!dan")
	expectParts(s, s.export(room, ""), "!secret")
	s.update(roomText(room, append(records, `member bob "banned_until":9007199254740991`)...))
	log := s.call("GET", "rooms/"+room+"/messages", "")
	if removal := strings.Index(log, `"members"`); removal < 0 || removal > strings.Index(log, "secret") {
		s.Errorf("the message precedes the removal: %s", log)
	}
	expectParts(s, s.export(room, ""), `"user":"bob","banned_until"`)
	s.update(roomText(room, append(records, older[2])...))
	expectParts(s, s.export(room, ""), `"user":"bob","role":"member"}`)
}

func updateAfterErasure(s server, room string) {
	rename := strings.NewReplacer("bob", "gone", "cat", "spam").Replace
	profiles := `{"type":"user","id":"gone","name":"Gone"}` + "\n" + `{"type":"user","id":"spam","name":"Spam"}` + "\n"
	s.mustImport(profiles + rename(roomText(room, older...)))
	for _, user := range []string{"gone", "spam"} {
		s.await("users/"+user+"/conversations", room)
	}
	s.call("DELETE", "users/gone", "")
	s.call("DELETE", "users/spam/content", "")
	wait.Until(s, "the erasure and the removal", func() bool {
		text := s.export(room, "")
		return !strings.Contains(text, "gone") && !strings.Contains(text, `["spam"]`)
	})
	records := append(older[:6:6], `message 20 "from":"bob","body":"edited","edited_at":1500000001000`,
		`message 30 "from":"cat","body":"back","edited_at":1500000001000`,
		`message 50 "from":"bob","body":"new","mentions":["bob"],"reactions":[{"key":"z","users":["bob"]}]`)
	text := profiles + rename(roomText(room, records...))
	_, notes := s.update(text)
	expectParts(s, notes, "spam has another profile", "message 30 has been deleted", "!gone")
	expectParts(s, s.export("", ""), "!gone", "!Gone", "!Spam", "!back", `"from_erased":true,"body":"second"`,
		`"from_erased":true,"body":"new"`, `"body":"first","reactions":[{"key":"a","anonymous":3}]`)
	s.expectSettled(room, text)
}

// The changes take several batches and several pages of each query.
func updateLargeRoom(s server, room string) {
	const n = 1100
	var before, after strings.Builder
	fmt.Fprintf(&before, `{"type":"room","id":%q,"created_at":1500000000000,%s}`+"\n", room, forever)
	after.WriteString(before.String())
	for i := 1; i <= n; i++ {
		record := fmt.Sprintf(`{"type":"member","room":%q,"user":"u%d","role":"member"}`+"\n"+
			`{"type":"message","room":%[1]q,"id":%[2]d,"at":1500000000000,"body":"old"}`+"\n", room, i)
		if before.WriteString(record); i%4 != 0 {
			after.WriteString(strings.Replace(record, "old", "new", 1))
		}
	}
	s.mustImport(before.String())
	s.update(after.String() + roomText(room, fmt.Sprintf("complete 1 %d %d", n, n*3/4)))
	text := s.export(room, "")
	for part, want := range map[string]int{`"role"`: n * 3 / 4, `"new"`: n * 3 / 4, `"deleted"`: n / 4} {
		if got := strings.Count(text, part); got != want {
			s.Errorf("the export has %s %d times, want %d", part, got, want)
		}
	}
}

func fileRecords(room, id string, content []byte) string {
	var text strings.Builder
	w := &ChunkWriter{To: &text, Room: room, ID: id}
	_, _ = w.Write(content)
	_ = w.Flush()
	return text.String()
}

func (s server) exportFiles(room string) (text, missing string) {
	s.Helper()
	var out strings.Builder
	export := Export{Client: s.client, Room: room, To: &out, Progress: func(int) {}, Files: true}
	export.Missing = func(cause string) { missing += cause }
	if err := export.Run(s.Context()); err != nil {
		s.Fatal(err)
	}
	return out.String(), missing
}

func TestFilesTravelWithTheirMessages(t *testing.T) {
	t.Parallel()
	const room, a, b = "team:files", "aaaaaaaaaaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbbbbbbbbbb"
	large := make([]byte, 2*archive.MaxChunk+1)
	_, _ = rand.NewChaCha8([32]byte{}).Read(large)
	message := func(id int, from, file string, size int) string {
		return fmt.Sprintf(`message %d "from":%q,"body":{},"files":[{"id":%q,"name":"a.bin","type":"a/b","size":%d}]`,
			id, from, file, size)
	}
	start := roomText(room, "room "+forever, "member ann"+plain, message(10, "ann", a, len(large)))
	second := roomText(room, message(20, "bob", b, 3))
	text := start + fileRecords(room, a, large) + second + fileRecords(room, b, []byte("abc"))

	s := startServer(t)
	cut := text[:strings.Index(text, `"offset"`)]
	summary, problems := runImport(t, Import{Client: s.client}, cut[:strings.LastIndex(cut, "\n")+1]+second)
	if expectProblems(t, problems, map[int]string{3: "has only 196608 of"}); summary.BareFiles != 1 {
		t.Errorf("got %+v, want one file without bytes", summary)
	}
	if _, missing := s.exportFiles(room); !strings.Contains(missing, "message 10: the file store lacks") {
		t.Errorf("the export reports %q", missing)
	}
	if got := s.mustImport(text); got.Files != 2 || s.mustImport(text).Files != 0 {
		t.Errorf("imported %+v, want 2 files, and only once", got)
	}
	got, _ := s.exportFiles(room)
	expectSame(t, got, text)
	expectParts(t, s.export(room, ""), `!"type":"file"`)

	// The file of a message is deleted, and its ID then returns without bytes.
	again := strings.ReplaceAll(start, room, "team:again")
	s.mustImport(again + fileRecords("team:again", a, large))
	s.update(roomText("team:again", "room "+forever, `message 10 "from":"ann","body":{},"deleted_files":["`+a+`"]`))
	s.update(again)
	wait.Until(t, "the bytes are deleted", func() bool {
		_, missing := s.exportFiles("team:again")
		return strings.Contains(missing, "the file store lacks")
	})

	s.call("DELETE", "rooms/"+room+"/messages/2", "")
	s.call("DELETE", "users/bob?messages=erase", "")
	for _, name := range []string{room, "team:copy"} {
		summary, _ = runImport(t, Import{Client: s.client, Update: true}, strings.ReplaceAll(text, room, name))
		got, _ = s.exportFiles(name)
		if name != room {
			expectParts(t, got, "!"+base64.StdEncoding.EncodeToString([]byte("abc"))+`"`, a)
		}
		if summary.UnwantedFiles == 0 {
			t.Errorf("%s: got %+v, want the file of a deleted message left out", name, summary)
		}
	}
}

func TestFileRecordsAreChecked(t *testing.T) {
	const id = "aaaaaaaaaaaaaaaaaaaaaaaa"
	start := roomText("team:a", "room "+forever, `message 10 "body":{},"files":[{"id":"`+id+`","name":"a","size":3}]`)
	whole := fileRecords("team:a", id, []byte("abc"))
	for records, want := range map[string]map[int]string{
		whole:         nil,
		whole + whole: {4: "only once"},
		fileRecords("team:a", id, []byte("abcd")):                {3: "this chunk has 4 bytes"},
		fileRecords("team:a", "b", []byte("abc")):                {3: "must follow the message"},
		strings.Replace(whole, `"data"`, `"offset":1,"data"`, 1): {3: "at offset 1"},
		strings.Replace(whole, "YWJj", "*", 1):                   {3: "base64"},
	} {
		_, problems := runImport(t, Import{}, start+records)
		expectProblems(t, problems, want)
	}
}

func TestDownloadResumesAfterWhatIsWritten(t *testing.T) {
	var got bytes.Buffer
	to := &resumed{to: &got, skip: 3}
	for _, part := range []string{"ab", "cde", "f"} {
		_, _ = to.Write([]byte(part))
	}
	expectSame(t, got.String(), "def")
}
