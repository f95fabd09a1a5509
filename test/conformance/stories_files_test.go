package conformance

import (
	"encoding/base64"
	"strings"

	"muster/test/testkit"
)

// fileStories are about attachments.
var fileStories = append(
	storiesOf(singleNode, uploadWithLostReplies, reloadAfterUpload),
	story{name: nameOf(filesOfMessages), topology: singleNode, body: change(filesOfMessages).play},
)

// uploadStories are about stores that don't answer, or answer too soon.
var uploadStories = storiesOf(singleNode, stalledUpload, uploadAnsweredEarly, uploadRenewsItsURL, refusedUpload)

// fileData returns the content of a file in base64. It is not valid UTF-8, and needs more than one read.
func fileData(name string) string {
	return base64.StdEncoding.EncodeToString([]byte(strings.Repeat("\x00\xff\r\n"+name, 10_000)))
}

// startUpload starts uploading a picture to the team.
func (t *tab) startUpload(name string) *call {
	return t.call("upload", object{"room": team, "name": name, "type": "image/png", "data": fileData(name)})
}

// sendFiles sends the results of uploads in one message, and returns a function that returns its offset.
func (t *tab) sendFiles(uploads ...*call) (offset func() int64) {
	r, params := t.run, message(team, t.run.marker())
	var ids []string
	for _, c := range uploads {
		ids = append(ids, r.awaitResult(c).str("id"))
	}
	params["files"] = ids
	positions := func() []int64 { return offsetsOf(r.history("", team), "body", params.str("body")) }
	t.perform("send", params, team, positions)
	return func() int64 { return positions()[0] }
}

// checkFiles downloads the files of a message.
func (t *tab) checkFiles(offset int64, names ...string) {
	var want []string
	for _, name := range names {
		want = append(want, describe(object{"name": name, "data": fileData(name)}, "name data"))
	}
	t.checkQuery("download", object{"room": team, "offset": offset}, "files", "name data", want...)
}

// Every step loses its reply once, and the store is unavailable at first.
func uploadWithLostReplies(r *run) {
	ann, bob := r.open("ann", team), r.open("bob", team)
	ann.link.breakUploads(storeUnavailable, responseLost)
	ann.setFault(holdReplies)
	first := ann.startUpload("first.png")
	ann.awaitHeld(`"upload":`)
	ann.cut()
	r.awaitResult(first)
	second := ann.startUpload("二.png")
	r.awaitResult(second)

	ann.setFault(holdReplies)
	offset := ann.sendFiles(second, first)
	r.awaitApplied()
	ann.cut()
	r.checkCalls()
	bob.checkFiles(offset(), "二.png", "first.png")
}

// One message is queued before the reload, and the other gets its file's ID from the previous client.
func reloadAfterUpload(r *run) {
	ann := r.open("ann", team)
	queued, unsent := ann.startUpload("queued.png"), ann.startUpload("unsent.png")
	ann.awaitCalls()
	ann.goOffline()
	first := ann.sendFiles(queued)
	ann.reload()
	second := ann.sendFiles(unsent)
	r.checkCalls()
	ann.checkFiles(first(), "queued.png")
	ann.checkFiles(second(), "unsent.png")
}

// The story lowers the stall limit. The file is tiny, because an SDK that sees no progress adds time for its size.
func stalledUpload(r *run) {
	ann := r.openWith(object{"stall_ms": 1500}, "ann", team)
	ann.link.breakUploads(storeStalls)
	ann.sendFiles(ann.call("upload", object{"room": team, "name": "slow.txt", "type": "text/plain", "data": "aGk="}))
}

// largeUpload is more than the buffers of a connection hold, so the client is still sending when the store answers.
var largeUpload = object{"room": team, "name": "large.bin", "type": "application/zip", "size": 12 << 20}

func uploadAnsweredEarly(r *run) {
	ann := r.open("ann")
	for _, fault := range []uploadFault{alreadyStored, urlExpired} {
		ann.link.breakUploads(fault)
		r.awaitResult(ann.call("upload", largeUpload))
	}
}

func uploadRenewsItsURL(r *run) {
	ann := r.open("ann", team)
	ann.link.breakUploads(urlExpired)
	offset := ann.sendFiles(ann.startUpload("renewed.png"))
	r.checkCalls()
	ann.checkFiles(offset(), "renewed.png")
}

func refusedUpload(r *run) {
	ann := r.open("ann")
	ann.link.breakUploads(urlExpired, urlExpired)
	c := ann.call("upload", object{"room": team, "name": "refused.txt", "type": "text/plain", "data": "aGk="})
	if err := r.awaitFailure(c); !strings.Contains(err.str("message"), "403") {
		r.fail("the error does not name the store's status: %s", encode(err))
	}
}

// postFile sends a message with a file from another device of the user, and returns its offset.
func (r *run) postFile(user string) int64 {
	params := object{"room": team, "body": "see " + r.marker(), "files": []string{r.uploadFile(user)}}
	return r.as(user, "send", params).num("offset")
}

// uploadFile uploads a file to the team from another device of the user, and returns its ID.
func (r *run) uploadFile(user string) string {
	name := r.marker() + ".txt"
	upload := r.as(user, "upload", object{"room": team, "name": name, "type": "text/plain", "size": len(name)})
	headers := map[string]string{}
	for _, h := range upload.list("headers") {
		headers[h.str("name")] = h.str("value")
	}
	url := func(m *testkit.Member) string { return m.API + upload.str("url") }
	if _, rejection := r.fetchWith("PUT", url, headers, name); rejection != nil {
		r.fail("the store rejected %s: %s", name, encode(rejection))
	}
	return upload.str("file.id")
}

// An edit keeps a message's files, although its entry has none. A deletion and an erasure remove them.
func filesOfMessages(r *run) []func() {
	offset := r.postFile("bob")
	return []func(){
		func() {
			r.as("bob", "edit", object{"room": team, "offset": offset, "body": "edited"})
			r.postFile("cat")
		},
		func() { r.as("bob", "delete", object{"room": team, "offset": offset}); r.erase("cat", true, team) },
	}
}
