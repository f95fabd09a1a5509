package runner

import (
	"errors"
	"io/fs"
	"strings"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// forwardMessage submits a message with copies of the files of another one, if the sender can read that.
//
// Every step can be repeated, and every final error goes through the message's owner. A retry therefore gets the first
// reply even after the original is gone.
func (r *Run) forwardMessage(from request.Caller, hook *Moderation) {
	r.Transport.Hold() // or the sender's next message could overtake this one
	r.Transport.Gather(request.AskForwarded(from, r.Command.GetSend().Forward), func(responses []*link.Down) {
		if err := r.Transport.Refusal(responses[0]); err != nil {
			err.Message = "send.forward: " + strings.TrimPrefix(err.Message, "download.offset: ")
			r.reject(responses[0].GetResult().GetCode(), err)
			return
		}
		var originals []*wire.Attachment
		for _, download := range responses[0].GetResult().GetReply().GetDownload().GetFiles() {
			originals = append(originals, download.File)
		}
		if len(originals) > 0 {
			r.copyFiles(from, hook, originals)
		} else {
			r.submitModerated(hook)
		}
	})
}

// copyFiles reserves the copies before it stores them, so that an interrupted forward leaves only unsent uploads.
func (r *Run) copyFiles(from request.Caller, hook *Moderation, originals []*wire.Attachment) {
	m := r.Command.GetSend()
	uploads, bad := request.ReserveCopies(from, m, originals)
	if bad != nil {
		r.reject(vetoCode(bad.Wire()), bad.Wire())
		return
	}
	r.Transport.Gather(uploads, func(responses []*link.Down) {
		act, source := r.Messages[0].GetAct(), request.ForwardedRoom(from, m.Forward)
		for _, d := range responses {
			if err := r.Transport.Refusal(d); err != nil {
				r.reject(d.GetResult().GetCode(), err)
				return
			}
			act.Copies = append(act.Copies, d.GetResult().GetReply().GetUpload().GetFile().GetId())
		}
		storeCopies := func(from request.Caller, room string, copies []*wire.Attachment) *wire.Error {
			switch err := from.Files.CopyFiles(from.App, source, originals, room, copies); {
			case errors.Is(err, fs.ErrNotExist):
				return wire.CodeUnknownTarget.Error("send.forward: a file of the message is not in the store", 0)
			case err != nil:
				return wire.CodeNotReady.Error("send.forward: the files have not been copied yet", request.RetryDelay)
			}
			return nil
		}
		r.submitWithFiles(from, hook, act.Copies, storeCopies)
	})
}
