package archiver

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"muster/actors/chat/archive"
	"muster/actors/link"
	"muster/clients/wire"
	"muster/node"
	"muster/test/testkit/wait"
)

func TestImportedRoomBehavesLikeAnyOther(t *testing.T) {
	t.Parallel()
	s, text := startServer(t), sample(t)
	s.call("POST", "users/bob/devices/phone", `{"provider":"fcm","token":"t"}`)
	if got := s.mustImport(text); stored(got) != 12 {
		t.Errorf("imported %+v, want 12 records", got)
	}
	account, rest, _ := strings.Cut(s.export("", ""), "\n")
	expectParts(t, account, `"user":"bob","push_tokens"`)
	expectSame(t, rest, text)
	expectParts(t, s.call("GET", "actions", ""), `"what":"import"`, `"what":"export"`)
	expectParts(t, s.await("users/ann/conversations", "team:general"), `"at":1500000006000`, `!"unread"`)
	expectParts(t, s.await("users/bob/conversations", "team:general"),
		`"unread":3`, `"unread_visible":3`, `"mentions":1`)
	expectParts(t, s.call("GET", "rooms/team:general/threads?user=ann", ""), `"replies":2`, `!"unread"`)
	expectParts(t, s.call("GET", "rooms/team:general/messages?user=cat", ""), "second reply", "!streamed")
	expectParts(t, s.call("GET", "rooms/team:general/search?query=second", ""), "second reply")

	s.call("POST", "users/bob/devices/phone", `{"provider":"fcm","token":"b0b"}`)
	// Old events and pushes would expire in any case, so this message is new. Its push would precede the next one.
	s.mustImport(fmt.Sprintf(`{"type":"room","id":"team:new","created_at":%d}
{"type":"member","room":"team:new","user":"bob","role":"member","read":0}
{"type":"message","room":"team:new","id":1,"at":%[1]d,"body":1,"mentions":["bob"]}`, time.Now().UnixMilli()))
	s.call("POST", "rooms", `{"room":"team:live","members":["bob"]}`)
	s.call("POST", "rooms/team:live/messages", `{"body":1}`)
	expectParts(t, s.await("events", "push.request"), `"room.message"`, "!team:general", "!team:new")

	s.call("POST", "rooms/team:general/messages?user=bob", `{"body":"new","reply_to":2}`)
	s.call("PUT", "users/bob/profile", `{"name":"Robert"}`)
	expectParts(t, s.call("GET", "users/ann/conversations", ""), `"unread":1`)
	if got := s.mustImport(text); got != (archive.Counts{Existing: 12}) {
		t.Errorf("a repeated import: %+v", got)
	}
	expectParts(t, s.export("", ""), "Robert", `"id":46,`, `"body":"new","reply_to":10`)
	later := `{"type":"message","room":"team:general","id":99,"at":1600000000000,"body":1}`
	_, problems := runImport(t, Import{Client: s.client}, text+later)
	expectProblems(t, problems, map[int]string{13: "has been used"})

	s.call("POST", "rooms/team:general/messages/delete", `{"author":"ann"}`)
	expectParts(t, s.export("", "")+s.export("", "ann"), "!鈴虫", "!👍", `!"preview"`)
}

func TestErasedUsersStayErased(t *testing.T) {
	t.Parallel()
	s := startServer(t)
	text := sample(t) + `{"type":"room","id":"direct:1","created_at":1500000000000,"users":["ann","bob"]}
{"type":"member","room":"direct:1","user":"ann","role":"member"}
{"type":"member","room":"direct:1","user":"bob","role":"member"}`
	s.mustImport(sample(t))
	for _, user := range []string{"ann", "bob", "dan", "fay"} { // the last two were never members
		wait.Until(t, "the reference to the room", func() bool {
			return strings.Contains(s.export("", user), "team:general")
		})
	}
	for _, request := range []string{"fay", "dan?messages=erase", "bob"} {
		s.call("DELETE", "users/"+request, "")
	}
	var erased string
	wait.Until(t, "the erasures", func() bool {
		erased = s.export("", "")
		return !regexp.MustCompile(`"(bob|dan|fay)"`).MatchString(erased)
	})
	expectParts(t, erased, `{"key":"👍","anonymous":3}`, `!"body":"reply"`)
	if s.mustImport(sample(t)); s.export("", "") != erased {
		t.Errorf("a repeated import has changed the data: %s", s.export("", ""))
	}

	got := s.mustImport(strings.ReplaceAll(text, "team:general", "team:copy"))
	if got.Erased == 0 {
		t.Errorf("the erasures are not reported: %+v", got)
	}
	copied := strings.ReplaceAll(s.export("team:copy", ""), "team:copy", "team:general")
	expectSame(t, copied, s.export("team:general", ""))
	expectParts(t, s.export("", ""), "direct:", "!bob", "!Bob")

	restored := strings.ReplaceAll(sample(t), "team:general", "team:restored")
	runImport(t, Import{Client: s.client, RestoreErased: true}, restored)
	expectParts(t, s.export("", ""), `"name":"Bob"`, `"from":"dan","body":"reply"`)
}

func TestExportsHideBlocksAndOtherUsersData(t *testing.T) {
	t.Parallel()
	s, direct := startServer(t), "rooms/"+wire.DirectRoom("ann", "bob")
	s.callAll([][3]string{
		{"POST", "users/ann/direct", `{"user":"bob"}`},
		{"POST", direct + "/messages?user=ann", `{"body":"visible"}`},
		{"POST", "users/ann/blocks", `{"add":["bob","eve"]}`},
		{"POST", "users/eve/direct", `{"user":"ann"}`},
		{"POST", "rooms/" + wire.DirectRoom("ann", "eve") + "/messages?user=eve", `{"body":"hidden greeting"}`},
		{"POST", "users/ann/contacts", `{"contacts":[{"user":"cat","subscription":"both"}]}`},
		{"PUT", "users/ann/notifications", `{"level":"mentions"}`},
		{"POST", "rooms?user=cat", `{"room":"team:a","members":["ann"],"document":{"owner":{"a":"secret"}}}`},
		{"POST", "rooms/team:a/messages?user=cat", `{"body":"not mine"}`},
		{"POST", "rooms/team:a/messages?user=ann", `{"body":"mine"}`},
		{"POST", "rooms/team:a/messages/2/reactions?user=ann", `{"key":"liked"}`},
		{"POST", "reports?user=ann", `{"room":"team:a","offset":2,"reason":"spam","comment":"again"}`},
		{"POST", "rooms?user=ann", `{"room":"team:left","document":{"public":{"a":"secret"}}}`},
		{"POST", "rooms/team:left/members", `{"users":["cat"]}`},
		{"POST", "rooms/team:left/messages?user=ann", `{"body":"farewell"}`},
		{"POST", "rooms/team:left/quit?user=ann", ""},
	})
	s.await("users/ann/conversations", "team:a")
	s.call("POST", "users/ann/conversations/team:a", `{"level":"none"}`)
	s.call("POST", direct+"/messages?user=bob", `{"body":"hidden reply"}`)
	s.call("POST", direct+"/messages/2/reactions?user=bob", `{"key":"hidden key"}`)
	s.call("POST", "users/ann/blocks", manyBlocks(520)) // more than a page

	moved := startServer(t)
	moved.mustImport(s.export("", ""))
	expectParts(t, moved.export("", "ann"), "visible", "!hidden")
	expectParts(t, moved.export("", "bob"), "hidden reply", `"keys":["hidden key"]`)
	own := s.export("", "ann")
	expectParts(t, own, "visible", `"body":"mine"`, "farewell", `"message":2,"user":"ann","keys":["liked"]`,
		`"kind":"contact","id":"bob","value":{"blocked":true}`, `"id":"cat","value":{"from":true,"to":true}`,
		`"kind":"notification_settings","value":{"level":"mentions"}`, `"settings":{"level":"none"}`,
		`"reason":"spam","comment":"again"`, "!hidden", "!not mine", "!secret", "!"+wire.DirectRoom("ann", "eve"))
	if n := strings.Count(own, `"kind":"contact"`); n != 523 {
		t.Errorf("the export has %d contacts and blocks, want 523", n)
	}
	expectParts(t, s.export("", "bob"), "hidden reply", `"keys":["hidden key"]`, `!"kind":"contact"`, "!visible")
	expectParts(t, s.call("GET", "actions", ""), `"what":"export","target":"ann"`)
	if summary, problems := runImport(t, Import{}, own); summary.Skipped < 523 || len(problems) > 0 {
		t.Errorf("checking a user's export: %+v, %v", summary, problems)
	}
}

func TestBeingBlockedDoesNotChangeAnExport(t *testing.T) {
	t.Parallel()
	s, direct := startServer(t), wire.DirectRoom("ann", "bob")
	s.callAll([][3]string{
		{"POST", "users/bob/contacts", `{"contacts":[{"user":"ann","subscription":"both"}]}`},
		{"POST", "users/bob/direct", `{"user":"ann"}`},
		{"POST", "rooms/" + direct + "/messages?user=bob", `{"body":"hello"}`},
		{"POST", "rooms/" + direct + "/messages/2/reactions?user=bob", `{"key":"x"}`},
		{"POST", "rooms?user=bob", `{"room":"team:a"}`},
		{"POST", "rooms/team:a/messages?user=bob", `{"body":"mine"}`},
	})
	s.await("users/bob/conversations", direct)
	s.await("users/bob/conversations", "team:a")
	exportAll := func() string { return s.export("", "bob") + s.export("", "cat") } // cat has no data at all
	before := exportAll()
	expectParts(t, before, "hello", "mine", `"kind":"contact"`, `"kind":"conversation"`)
	s.call("POST", "users/ann/blocks", `{"add":["bob","cat"]}`) // which returns once their shards have stored it
	expectSame(t, exportAll(), before)
}

func manyBlocks(n int) string {
	var users []string
	for i := range n {
		users = append(users, fmt.Sprintf(`"u%d"`, i))
	}
	return `{"add":[` + strings.Join(users, ",") + `]}`
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }

// interrupt returns a reader of a text that calls a function in the middle, and continues if that returns io.EOF.
func interrupt(text string, middle func() error) io.Reader {
	return io.MultiReader(strings.NewReader(text[:len(text)/2]),
		readerFunc(func([]byte) (int, error) { return 0, middle() }), strings.NewReader(text[len(text)/2:]))
}

//muster:tier more
//muster:race release handles large amounts of data
func TestRoundTripThroughAFailover(t *testing.T) {
	t.Parallel()
	source, direct := startServer(t), wire.DirectRoom("ann", "bob")
	source.callAll([][3]string{
		{"PUT", "users/ann/profile", `{"name":"Ann"}`},
		{"POST", "rooms?user=ann", `{"room":"team:a","members":["bob"],"settings":{"history":"since_join"}}`},
		{"POST", "rooms/team:a/messages?user=ann", `{"body":{ "text" : "<early>" },"mentions":["bob"]}`},
		{"POST", "rooms/team:a/members", `{"users":["cat"]}`},
		{"POST", "rooms/team:a/messages?user=bob", `{"body":"two","reply_to":2}`},
		{"POST", "rooms/team:a/messages?user=cat", `{"body":"three"}`},
		{"POST", "rooms/team:a/read?user=bob", `{"offset":4}`},
		{"PUT", "rooms/team:a/messages/4", `{"body":"edited"}`},
		{"DELETE", "rooms/team:a/messages/5", ""},
		{"POST", "rooms/team:a/messages/2/pin", `{}`},
		{"POST", "rooms/team:a/messages/2/reactions?user=bob", `{"key":"x"}`},
		{"POST", "rooms", `{"room":"team:closed","members":["ann"],"settings":{"closed":true}}`},
		{"POST", "rooms", `{"room":"game:lobby","settings":{"lobby":{}}}`},
		{"POST", "users/ann/direct", `{"user":"bob"}`},
		{"POST", "rooms/" + direct + "/messages?user=ann", `{"body":"hello"}`},
	})
	var history strings.Builder
	writeHistory(&history, "team:long", 4000)
	source.mustImport(history.String())
	first := source.export("", "")
	expectParts(t, first, `"users":["ann","bob"]`, `"joined_after":2`, `"pins":[2]`, `"edited"`,
		"!three", "!game:lobby")
	_, problems := runImport(t, Import{Client: source.client}, source.export("team:a", ""))
	expectProblems(t, problems, map[int]string{1: "already exists"})

	config := serverConfig(t)
	config.Log = slog.New(slog.DiscardHandler)
	nodes, err := node.StartCluster(t.Context(), 3, config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nodes.Stop)
	shard := link.ShardOf("default", link.KindRoom, "team:long")
	leader := -1
	wait.Until(t, "the room's leader", func() bool {
		var cluster node.ClusterDoc
		if err := json.Unmarshal([]byte(connect(t, nodes[0]).call("GET", "cluster", "")), &cluster); err != nil {
			t.Fatal(err)
		}
		leader = slices.IndexFunc(nodes, func(n *node.Node) bool { return n.Name() == cluster.Shards[shard].Leader })
		return leader >= 0
	})
	target := connect(t, nodes[(leader+1)%3])
	report := func(line int, cause string) { t.Errorf("line %d: %s", line, cause) }
	if _, err := (Import{Client: target.client, Report: report}).Run(t.Context(), interrupt(first, func() error {
		target.await("rooms", "team:long")
		nodes[leader].Kill()
		return io.EOF
	})); err != nil {
		t.Fatal(err)
	}
	expectSame(t, target.export("", ""), first) // which also waits until all shards have a leader
	expectParts(t, target.call("GET", "rooms/team:a/messages?user=cat", ""), "edited", "!early")
	target.await("users/bob/conversations", direct)
	target.call("POST", "rooms/"+direct+"/messages?user=bob", `{"body":"back"}`)
	expectParts(t, target.call("GET", "rooms/"+direct+"/messages?user=bob", ""), "hello", "back")
}

//muster:race release handles large amounts of data
func TestInterruptedImportResumes(t *testing.T) {
	t.Parallel()
	var users, history strings.Builder
	for i := range 2100 { // more than a page of some shards
		fmt.Fprintf(&users, `{"type":"user","id":"u%d","name":"n"}`+"\n", i)
	}
	writeHistory(&history, "team:long", 2000)
	s, text, lost := startServer(t), history.String(), errors.New("the disk is gone")
	if _, err := (Import{Client: s.client}).Run(t.Context(), interrupt(text, func() error {
		s.await("rooms", "team:long")
		return lost
	})); !errors.Is(err, lost) {
		t.Fatalf("got %v, want %v", err, lost)
	}
	if got := s.mustImport(users.String() + text); got.Existing < 400 || stored(got) != 4102 {
		t.Errorf("resumed with %+v", got)
	}
	expectSame(t, s.export("", ""), users.String()+text)
	s.await("rooms/team:long/search?query=word0", "word0")

	own := s.export("team:long", "u1")
	messages, reactions := strings.Count(own, `"type":"message"`), strings.Count(own, `"type":"reaction"`)
	if messages != 20 || reactions != 200 {
		t.Errorf("the user's export has %d messages and %d reactions, want 20 and 200", messages, reactions)
	}
	changed := strings.Replace(text, `"at":1500000000007`, `"at":1500000000008`, 1)
	changed = strings.Replace(changed, `"from":"u8"`, `"from":"u9"`, 1)
	_, problems := runImport(t, Import{Client: s.client}, strings.Replace(changed, `"id":33,`, `"id":32,`, 1))
	expectProblems(t, problems, map[int]string{
		9: "a different message", 10: "a different message", 13: "cannot be inserted",
	})
}

// Each small reply rewrites a large parent, so one batch of them takes several steps.
//
//muster:race release handles large amounts of data
func TestLargeWritesTakeSeveralSteps(t *testing.T) {
	t.Parallel()
	const n = 600
	const message = `{"type":"message","room":"team:a","id":%d,"at":1500000000000,"from":"ann","body":%s}` + "\n"
	s, parents, replies := startServer(t), &strings.Builder{}, &strings.Builder{}
	fmt.Fprintf(parents, `{"type":"room","id":"team:a","created_at":1500000000000,%s}`+"\n", forever)
	for i := 1; i <= n; i++ {
		fmt.Fprintf(parents, message, i, `"`+strings.Repeat("x", 4000)+`"`)
		fmt.Fprintf(replies, message, n+i, fmt.Sprintf(`1,"reply_to":%d`, i))
	}
	text := parents.String() + replies.String()
	if got := s.mustImport(text); stored(got) != 2*n+1 {
		t.Errorf("imported %+v, want %d records", got, 2*n+1)
	}
	expectSame(t, s.export("", ""), text)
	own := strings.Replace(text, forever, `"more_members":true`, 1)
	expectSame(t, s.export("team:a", "ann"), own) // over a skip link
}

func TestRetentionNeverDropsHistorySilently(t *testing.T) {
	t.Parallel()
	s, text := startServer(t), strings.Replace(sample(t), forever, `"settings":{"keep_ms":7776000000}`, 1)
	summary, problems := runImport(t, Import{Client: s.client}, text)
	if expectProblems(t, problems, map[int]string{8: "retention of 90 days"}); summary.Abandoned != 8 {
		t.Errorf("got %+v, want 8 abandoned records", summary)
	}
	_, problems = runImport(t, Import{Client: s.client, KeepForever: true}, text)
	expectProblems(t, problems, nil)
	expectSame(t, s.export("", ""), sample(t))
	text = strings.ReplaceAll(text, "team:", "recent:")
	summary, problems = runImport(t, Import{Client: s.client, DropExpired: true}, text)
	if expectProblems(t, problems, nil); summary.Expired != 5 || stored(summary.Counts) != 7 {
		t.Errorf("got %+v, want 5 expired messages and 7 stored records", summary)
	}
	s.call("POST", "rooms/recent:general/messages", `{"body":1}`)
	start, _, _ := strings.Cut(text, `{"type":"member"`)
	_, problems = runImport(t, Import{Client: s.client, KeepForever: true}, start)
	expectProblems(t, problems, map[int]string{3: "keeps its settings"})
	text = strings.NewReplacer("team:", "brief:", `"keep_ms":9007199254740991`, `"keep_ms":60000`).Replace(sample(t))
	_, problems = runImport(t, Import{Client: s.client}, text)
	expectProblems(t, problems, map[int]string{8: "retention of 1 minute;"})

	var history strings.Builder
	writeHistory(&history, "team:small", 6000)
	text = strings.Replace(history.String(), `"keep_bytes":9007199254740991`, `"keep_bytes":1048576`, 1)
	if _, problems = runImport(t, Import{Client: s.client}, text); len(problems) != 1 {
		t.Fatalf("got the problems %v, want one", problems)
	}
	expectParts(t, fmt.Sprint(problems), "exceeds the room's limit")
}

func TestMessageWithTheMostBlockersAndReactorsMoves(t *testing.T) {
	t.Parallel()
	m := &archive.Message{
		Type: archive.TypeMessage, Room: "team:a", ID: 1, At: 1500000001000, FromErased: true, Body: []byte("1"),
		Reactions: []archive.Reaction{{Key: "k"}},
	}
	for i := range 500 {
		m.DeletedFor = append(m.DeletedFor, fmt.Sprintf("blocker%057d", i))
	}
	for i := range archive.MaxReactors {
		m.Reactions[0].Users = append(m.Reactions[0].Users, fmt.Sprintf("reactor%057d", i))
	}
	text := `{"type":"room","id":"team:a","created_at":1500000000000,` +
		`"settings":{"keep_ms":9007199254740991,"keep_bytes":9007199254740991}}` + "\n" +
		string(archive.AppendLine(nil, m))
	s := startServer(t)
	s.mustImport(text)
	expectSame(t, s.export("team:a", ""), text)
}
