package runner

import (
	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// submitWithFiles submits a message once ensure has seen that the store has all of its uploads. An object cannot be
// replaced, and is not deleted while its upload exists. So it is enough for the room to check again that the uploads
// exist. ensure may block.
func (r *Run) submitWithFiles(
	from request.Caller, hook *Moderation, ids []string,
	ensure func(from request.Caller, room string, files []*wire.Attachment) *wire.Error,
) {
	query := request.AskUploads(from, r.Command, ids)
	r.Transport.Hold() // or the sender's next message could overtake this one
	r.Transport.Gather([]*link.Up{query}, func(responses []*link.Down) {
		answer, room := responses[0].GetAnswer(), query.GetAsk().GetUploads().Room
		if err := r.Transport.Refusal(responses[0]); err != nil {
			r.reject(answer.GetCode(), err)
			return
		}
		r.require(func() *wire.Error { return ensure(from, room, answer.Files) }, func() {
			r.links = func() (*wire.DownloadReply, error) { return downloadLinks(from, room, answer.Files) }
			r.submitModerated(hook)
		})
	})
}

func checkStored(from request.Caller, room string, files []*wire.Attachment) *wire.Error {
	sizes, err := from.Files.Sizes(from.App, room, files)
	if err != nil {
		return storeUnavailable("send.files")
	}
	for i, f := range files {
		if sizes[i] == 0 {
			return request.Bad("send.files: %s has not been uploaded", f.Id).Wire()
		} else if sizes[i] != f.Size {
			return request.Bad("send.files: %s has %d bytes instead of %d", f.Id, sizes[i], f.Size).Wire()
		}
	}
	return nil
}

func downloadLinks(from request.Caller, room string, files []*wire.Attachment) (*wire.DownloadReply, error) {
	reply := &wire.DownloadReply{}
	for _, f := range files {
		reply.Files = append(reply.Files, &wire.DownloadLink{File: f})
	}
	return from.Files.SignDownload(from.App, room, reply)
}

func storeUnavailable(what string) *wire.Error {
	return wire.CodeNotReady.Error(what+": the file store is not available", request.RetryDelay)
}
