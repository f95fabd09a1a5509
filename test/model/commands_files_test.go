package model

import (
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"

	"muster/test/testkit"
)

// The commands about attachments. A file's name is a marker.
func init() {
	register(map[string]command{
		"upload": {4, inRoom(member, anyRoom, func(t *turn, _ *room) object {
			return object{"name": t.disguise(t.content()), "size": len(fileContent)}
		}), fileReserved},
		"download": {3, onMessage(0, false, anyMessage, justOffset), nil},
	})
	rules = append(rules, checkDownload)
	addOpenings(opening{"files", openWithFiles})
}

// openWithFiles sends a file before and after a user joins, and has everyone try to download both.
func openWithFiles(r *run) {
	author, newcomer := r.users[0], r.users[1]
	m := r.createRoom("team", object{"history": "since_join"}, author, r.users[2])
	before := r.sendFile(author, m)
	r.must(r.server(nil, "room.add", object{"room": m.id, "users": []string{newcomer.id}}))
	for _, offset := range []int64{before, r.sendFile(author, m)} {
		for _, u := range r.users {
			r.client(u, "download", m.address(u, object{"offset": offset}))
		}
	}
	r.must(r.client(author, "delete", m.address(author, object{"offset": before})))
	r.client(author, "download", m.address(author, object{"offset": before}))
}

// sendFile sends a message with a file and returns its offset.
func (r *run) sendFile(author *user, m *room) int64 {
	reserved := r.client(author, "upload", m.address(author, object{"name": r.mark(), "size": len(fileContent)}))
	args := object{"body": r.mark(), "files": []string{r.must(reserved).reply.str("file.id")}}
	return r.must(r.client(author, "send", m.address(author, args))).reply.num("offset")
}

const fileContent = "content"

// startBucket starts a stand-in for S3 that checks no signatures, and returns the flags for it. It returns none for a
// release without attachments. The tests in test/e2e/files use a real server.
func (c *cluster) startBucket(t *testing.T) (flags []string) {
	if help, _ := testkit.Run(t, "serve", "--help"); !strings.Contains(help, "--file-store") {
		return nil
	}
	bucket := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conditional := strings.Contains(r.URL.Query().Get("X-Amz-SignedHeaders"), "if-none-match")
		key, source := objectName(r.URL.Path), r.Header.Get("X-Amz-Copy-Source")
		original, copyable := c.objects.Load(objectName(source))
		switch content, exists := c.objects.Load(key); {
		case r.URL.Query().Has("list-type"): // only to learn the name
			_, _ = io.WriteString(w, "<ListBucketResult><Name>model</Name></ListBucketResult>")
		case source != "" && !copyable:
			http.Error(w, "<Error><Code>NoSuchKey</Code></Error>", http.StatusNotFound)
		case source != "":
			c.objects.Store(key, original)
			_, _ = io.WriteString(w, "<CopyObjectResult/>")
		case r.Method == http.MethodPut && conditional && exists:
			w.WriteHeader(http.StatusPreconditionFailed)
		case r.Method == http.MethodPut:
			body, _ := io.ReadAll(r.Body)
			c.objects.Store(key, body)
		case r.Method == http.MethodDelete:
			c.objects.Delete(key)
		case exists:
			w.Header().Set("Content-Length", strconv.Itoa(len(content.([]byte))))
			_, _ = w.Write(content.([]byte))
		default:
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	t.Cleanup(bucket.Close)
	return []string{"--file-store", bucket.URL, "--file-access-key", "model", "--file-secret-key", "model"}
}

// objectName returns the ID of the file in an object's path.
func objectName(objectPath string) string {
	id, _, _ := strings.Cut(path.Base(objectPath), "-")
	return id
}

// upload is a file that is stored, and has been sent if a message has it.
type upload struct {
	user     *user // nil for the backend
	id, name string
}

func fileReserved(r *run, s *step) {
	r.reveal(s.args, onlyUser(s.user, "access/unsent-file"))
	content := strings.NewReader(fileContent)
	req, _ := http.NewRequestWithContext(r.t.Context(), http.MethodPut, s.reply.str("url"), content)
	resp, err := r.cluster.http.Do(req)
	if err != nil {
		panic(outage(err.Error()))
	}
	resp.Body.Close()
	s.room.uploads = append(s.room.uploads, &upload{s.user, s.reply.str("file.id"), s.args.str("name")})
}

// attachUpload adds one of the room's uploads to a message, and usually makes its owner the sender.
func (t *turn) attachUpload(m *room, args object) {
	file := pick(t.run, m.uploads...)
	if file == nil || args.has("due") || args.has("forward") || !t.chance(70) {
		return
	}
	if args["files"] = []string{file.id}; file.user != nil && !file.user.erased && t.chance(85) {
		t.user = file.user
	}
}

// filesSent gives the names of a new message's files the audience of the message.
func (r *run) filesSent(s *step, m *message) {
	for _, id := range s.args.strings("files") {
		file := first(s.room.uploads, func(file *upload) bool { return file.id == id })
		if file == nil || file.user != s.user {
			r.violate("access/foreign-file", "the message has a file of another user or message")
			continue
		}
		s.room.uploads = slices.DeleteFunc(s.room.uploads, func(other *upload) bool { return other == file })
		r.attach(s.room, m, file)
	}
}

// attach adds a file to a message. Forwarded copies share its name, which those who see any of them may see.
func (r *run) attach(in *room, m *message, file *upload) {
	m.files = append(m.files, file)
	name := markersIn(file.name)[0]
	r.fileAudiences[name] = append(r.fileAudiences[name], in.messageAudience(m, func(*content) bool { return true }))
	all := r.fileAudiences[name]
	r.reveal(name, func(v *viewer) string {
		if slices.ContainsFunc(all, func(a audience) bool { return a(v) == "" }) {
			return ""
		} else if slices.ContainsFunc(all, func(a audience) bool { return a(v) == clearedMessage }) {
			return clearedMessage
		}
		return all[0](v)
	})
}

// checkDownload checks that a client gets the files of exactly those messages that history shows them.
func checkDownload(r *run, s *step) {
	if s.method != "download" || !s.byClient() || s.rights != allRights || s.room == nil ||
		!s.room.timersIdle(s.roomBefore()) {
		return
	}
	e := first(s.logs[s.room][s.user], func(e object) bool { return e.num("offset") == s.args.num("offset") })
	if e.has("body") != s.reply.ok() || len(e.objects("files")) != len(s.reply.objects("files")) {
		r.violate("access/download", "history has %s, but download returns %s", encode(e), s.reply.text)
	}
}
