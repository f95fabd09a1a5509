package api

import (
	"context"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/publish"
	"muster/edge/request"
)

const (
	// publishFor is how long a publish is tried again, with the same client id, while its outcome is not known.
	publishFor = 10 * time.Second
	// publishSoon is how long a request begins new entries. Those that are left over then are answered BUSY, so that a
	// backend hears soon that it sends more than is stored, and the cores are not given work for seconds ahead.
	publishSoon = 150 * time.Millisecond
)

type publishRequest struct {
	Body publishRequestBody
}

type publishRequestBody struct {
	Users       []Item[string] `json:"users" minItems:"1" maxItems:"1000" doc:"The recipients." nullable:"false"`
	ClientID    string         `json:"client_id" doc:"An idempotency key: a UUIDv7 or ULID. Repeating it within 24 hours does not create a second entry for any recipient who already has one." example:"0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e55"`
	Body        Document       `json:"body" doc:"The entry's content: any JSON value of at most 16 KiB and 26 levels of nesting."`
	Class       string         `json:"class,omitempty" enum:"critical,normal,presence" default:"normal" doc:"The entry's class."`
	TTLMs       uint64         `json:"ttl_ms,omitempty" maximum:"2592000000" doc:"How long the entry waits for delivery, in milliseconds. At least 10,000; defaults to 7 days."`
	CollapseKey string         `json:"collapse_key,omitempty" maxLength:"64" doc:"If set, the entry replaces an older entry with the same key, unless a device has already acknowledged that entry."`
	AckMode     string         `json:"ack_mode,omitempty" enum:"each_device,any_device" default:"each_device" doc:"When the entry leaves the outbox: each_device waits until all registered devices have acknowledged it, and any_device waits only for the first."`
}

// Published is what became of an entry for one user.
type Published struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	User      string `json:"user" doc:"The recipient."`
	Epoch     string `json:"epoch,omitempty" doc:"The epoch of the user's outbox."`
	Offset    uint64 `json:"offset,omitempty" doc:"The entry's offset in the user's outbox."`
	At        int64  `json:"at,omitempty" doc:"When the entry was stored, in Unix milliseconds."`
	Duplicate bool   `json:"duplicate,omitempty" doc:"True if the entry was already stored with the same client_id."`
	Error     *Error `json:"error,omitempty" doc:"Why publishing to this user failed. Absent if the entry is durably stored."`
}

type publishReply struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Results []Published `json:"results" doc:"One result for each user, in the order of the request." nullable:"false"`
}

func (a *API) publish(ctx context.Context, in *publishRequest) (publishReply, error) {
	b := &in.Body
	from, entry := request.Caller{}, &wire.Publish{
		ClientId: b.ClientID, Body: string(b.Body), Class: b.Class, TtlMs: b.TTLMs, CollapseKey: b.CollapseKey, AckMode: b.AckMode,
	}
	if err := a.check(ctx, &from, &wire.Command{Method: &wire.Command_Publish{Publish: entry}}); err != nil {
		return publishReply{}, err
	}
	p := request.Entry(from, entry)
	reply := publishReply{Results: make([]Published, len(b.Users))}
	first := map[string]int{}
	for i, item := range b.Users {
		user, wrong := a.readUser(item)
		reply.Results[i] = Published{User: user, Error: wrong}
		if _, again := first[user]; !again && wrong == nil {
			first[user] = i
		}
	}
	soon, cancel := context.WithTimeout(ctx, publishSoon)
	defer cancel()
	parallel(len(reply.Results), func(i int) {
		if r := &reply.Results[i]; r.Error == nil && first[r.User] == i {
			a.publishTo(ctx, soon, r, p)
		}
	})
	for i := range reply.Results {
		if j, ok := first[reply.Results[i].User]; ok && j != i {
			reply.Results[i] = reply.Results[j]
			reply.Results[i].Duplicate = reply.Results[i].Error == nil
		}
	}
	return reply, nil
}

// publishTo puts an entry into one outbox. Who is busy is asked again while it is soon; who may have stored the entry,
// for longer.
func (a *API) publishTo(ctx, soon context.Context, r *Published, p *link.Publish) {
	until, room := time.Now().Add(publishFor), soon
	for try := 1; ; try++ {
		v, err := a.put(ctx, room, r.User, p)
		if err == nil && v.Code == link.Code_OK {
			r.Epoch, r.Offset = wire.EpochWord(v.GetPublished().GetEpoch()), v.GetPublished().GetOffset()
			r.At, r.Duplicate = v.GetPublished().GetAt(), v.GetPublished().GetDuplicate()
			return
		}
		if err == nil {
			err = coreError(v.Code, v.Message)
		}
		r.Error = callError(err)
		switch busy := r.Error.Code == uint32(wire.CodeBusy); {
		case !r.Error.Retryable || v != nil && !publish.Unsettled(v.Code), busy && room == soon && soon.Err() != nil:
			return
		case !busy:
			room = ctx
		}
		pause := publish.Pause(try)
		if ctx.Err() != nil || time.Now().Add(pause).After(until) {
			r.Error.Message = "the entry may or may not have been stored: retry with the same client_id"
			return
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
		r.Error = nil
	}
}

// put asks a user's shard once, while there is time.
func (a *API) put(ctx, room context.Context, user string, p *link.Publish) (*link.Result, error) {
	if room.Err() != nil {
		return &link.Result{Code: link.Code_BUSY, Message: "entries are being published faster than they can be stored; nothing was stored for this user"}, nil
	}
	return a.acted(ctx, &link.Act{User: user, What: &link.Act_Publish{Publish: p}})
}
