package files

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"muster/clients/wire"
	"muster/edge/auth"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

func forwardCommand(to, from string, offset uint64) string {
	return command(`"send":{NEW_ID,%s,"body":{},"forward":{%s,"offset":%d}}`, to, from, offset)
}

func (u user) forward(want, to, from string, offset uint64) uint64 {
	u.t.Helper()
	return u.call(want, "%s", forwardCommand(to, from, offset)).GetSend().GetOffset()
}

func forwardFiles(s server) {
	t, moe, ned := s.t, s.connect("moe"), s.connect("ned")
	source, target := in(moe.createRoom("team", "", "ned")), in(ned.createRoom("team", ""))
	first, second := moe.upload(source, "first"), moe.upload(source, "the second")
	original := moe.call("", `"send":{NEW_ID,%s,"body":{},"files":[%q,%q]}`, source, first, second).GetSend().Offset

	forward := forwardCommand(target, source, original)
	copied := ned.call("", "%s", forward).GetSend().Offset
	files := ned.download("", target, copied)
	if len(files) != 2 || files[0].File.Id == first || s.get(files[1].Url).body != "the second" ||
		files[1].File.Name != "notes.html" || files[1].File.Type != "text/html" {
		t.Fatalf("the copy has the files %v", files)
	}
	if log := ned.Request(`"history":{` + target + `}`); strings.Contains(log, `"moe"`) ||
		strings.Contains(log, "forward") {
		t.Errorf("the copy refers to the original: %s", log)
	}
	ned.call("ID_REUSED", "%s", strings.Replace(forward, `"body":{}`, `"body":1`, 1))

	ned.call("", `"delete":{%s,"offset":%d}`, target, copied)
	s.awaitDeleted(files[0].File.Id, files[1].File.Id)
	moe.wantContent(source, original, "first")
	if again := ned.call("", "%s", forward).GetSend().Offset; again != copied || s.has(files[0].File.Id) {
		t.Errorf("a retry has the offset %d, want %d, or has stored the files again", again, copied)
	}

	const toOla = `"user":"ola"`
	forward = forwardCommand(toOla, source, original)
	direct := ned.call("", "%s", forward).GetSend().Offset
	due := time.Now().Add(time.Hour).UnixMilli()
	const schedule = `"send":{"client_id":%q,%s,"body":{},"due":%d,"forward":{%s,"offset":%d}}`
	scheduled := clientID()
	ned.call("", schedule, scheduled, target, due, source, original)
	testkit.CallMethod(t, http.MethodDelete, s.api+"/v1/users/moe?messages=erase", "")
	s.awaitDeleted(first, second)
	s.connect("ola").wantContent(`"user":"ned"`, direct, "first")
	if again := ned.call("", "%s", forward).GetSend().Offset; again != direct {
		t.Errorf("a retry without the original has the offset %d, want %d", again, direct)
	}
	ned.forward("UNKNOWN_TARGET", target, source, original)

	head := ned.call("", `"history":{%s}`, target).GetHistory().Head
	ned.call("", `"scheduled":{"client_id":%q,%s,"due":1}`, scheduled, target)
	wait.Until(t, "the scheduled copy", func() bool {
		return ned.call("", `"history":{%s}`, target).GetHistory().Head > head
	})
	ned.wantContent(target, head+1, "first")
	ned.wantContent(target, ned.forward("", target, toOla, direct), "first")
}

func restrictForwarding(s server) {
	pam, quy := s.connect("pam"), s.connect("quy")
	source, own := in(pam.createRoom("team", "", "quy")), in(quy.createRoom("team", ""))
	forum, foreign := in(quy.createRoom("forum", "")), in(pam.createRoom("team", ""))
	spam, ham := pam.send("", source, pam.upload(source, "spam")), pam.send("", source, pam.upload(source, "ham"))
	quy.forward("PERMISSION_DENIED", forum, source, spam)
	quy.forward("", forum, source, ham)
	quy.forward("UNKNOWN_TARGET", foreign, source, ham)
	quy.forward("UNKNOWN_TARGET", own, source, 1) // the room's creation
	quy.forward("UNKNOWN_TARGET", own, source+`,"epoch":"0000000000010000"`, ham)
	quy.forward("UNKNOWN_TARGET", own, foreign, pam.call("", `"send":{NEW_ID,%s,"body":1}`, foreign).GetSend().Offset)

	for _, claims := range []auth.Claims{
		{Caps: []string{"send", "download"}}, {Caps: []string{"send", "upload"}}, {Only: []string{"forum:*"}},
	} {
		claims.User, claims.Expires = "quy", time.Now().Add(time.Hour)
		token, _ := auth.Sign(auth.Secret(node.DevSecret), claims)
		body := []byte("{" + forwardCommand(forum, source, ham) + "}")
		r := fetch(s.t, http.MethodPost, s.base, wire.CommandPath, body, "Authorization", "Bearer "+token)
		if !strings.Contains(r.body, "the token") {
			s.t.Errorf("a narrow token got %s", r.body)
		}
	}

	large := pam.send("", source, pam.upload(source, strings.Repeat("x", 1<<20)))
	forward := forwardCommand(own, source, large)
	quy.call("", "%s", forward)
	quy.call("", "%s", forward)
	quy.forward("LIMIT_EXCEEDED", own, source, large)
	pam.upload(source, strings.Repeat("x", 1<<19)) // the copies are not hers
}

func forwardOverHTTP(s server) {
	s.base = s.api
	rex := s.connect("rex")
	post := func(path, format string, args ...any) string {
		_, text := testkit.Request(s.t, node.DevSecret, s.api+path, fmt.Sprintf(format, args...))
		return text
	}
	post("/v1/rooms", `{"room":"team:large"}`)
	post("/v1/rooms", `{"room":"team:copies","members":["rex"]}`)
	content, reply := strings.Repeat("x", 1<<20+1), &wire.UploadReply{}
	_ = wire.Decode([]byte(post("/v1/rooms/team:large/uploads", `{"name":"a","size":%d}`, len(content))), reply)
	s.put(reply, content, http.StatusOK)
	post("/v1/rooms/team:large/messages", `{"body":1,"files":[%q]}`, reply.File.Id)

	forward := func(query, want string) {
		s.t.Helper()
		text := post("/v1/rooms/team:copies/messages"+query, `{"body":1,"forward":{"room":"team:large","offset":2}}`)
		if !strings.Contains(text, want) {
			s.t.Errorf("a forward with %q got %s, want %s", query, text, want)
		}
	}
	forward("", `"offset":2`)
	rex.wantContent(in("team:copies"), 2, content)
	forward("?user=rex", "UNKNOWN_TARGET")
	post("/v1/rooms/team:large/members", `{"users":["rex"]}`)
	forward("?user=rex&rights=user", "TOO_LARGE")
	forward("?user=rex", `"offset":3`)
}

func serveRecording(s server) {
	const mediaType = "video/webm;codecs=vp8,opus"
	sam := s.connect("sam")
	room := in(sam.createRoom("team", ""))
	ticket := sam.call("", `"upload":{NEW_ID,%s,"name":"clip","type":%q,"size":6}`, room, mediaType).GetUpload()
	s.put(ticket, "frames", http.StatusOK)
	link := sam.download("", room, sam.forward("", room, room, sam.send("", room, ticket.File.Id)))[0]
	r := s.get(link.Url, "Range", "bytes=0-1", "If-Range", s.get(link.Url).header.Get("ETag"))
	if h := r.header; link.File.Type != mediaType || r.status != http.StatusPartialContent || h.Get("ETag") == "" ||
		h.Get("Content-Type") != "video/webm" || !strings.HasPrefix(h.Get("Content-Disposition"), "inline") {
		s.t.Errorf("%v is served as %+v", link.File, r)
	}
	if policy := r.header.Get("Content-Security-Policy"); !s.bucket && !strings.Contains(policy, "media-src 'self'") {
		s.t.Errorf("a recording cannot play in its own tab with the policy %s", policy)
	}
}
