package api

import (
	"context"
	"sync/atomic"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/publish"
	"muster/edge/request"
)

const (
	// publishRetryFor is how long a publish with an unknown outcome is retried, with the same client ID.
	publishRetryFor = 10 * time.Second
	// publishStartWindow is how long a request may start new entries, not counting the time for duplicates. The
	// remaining recipients get BUSY. A backend that publishes too fast thus finds out quickly, and core nodes do not
	// queue seconds of work.
	publishStartWindow = 150 * time.Millisecond
)

type publishRequest struct {
	Body publishRequestBody
}

type publishRequestBody struct {
	Users       []Item[string] `json:"users" maxItems:"1000" doc:"The recipients." nullable:"false"`
	ClientID    string         `json:"client_id,omitempty" doc:"An idempotency key: a UUIDv7 or ULID. Repeating it within 24 hours does not create a second entry for any recipient who already has one." example:"0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e55"`
	Body        Document       `json:"body" doc:"The entry's content: any JSON value of at most 16 KiB and 26 levels of nesting."`
	Class       string         `json:"class,omitempty" enum:"critical,normal,presence" default:"normal" doc:"The entry's class."`
	TTLMs       uint64         `json:"ttl_ms,omitempty" maximum:"2592000000" doc:"How long the entry waits for delivery, in milliseconds. At least 10,000; defaults to 7 days."`
	CollapseKey string         `json:"collapse_key,omitempty" maxLength:"64" doc:"If set, the entry replaces an older entry with the same key, unless a device has already acknowledged that entry."`
	AckMode     string         `json:"ack_mode,omitempty" enum:"each_device,any_device" default:"each_device" doc:"When the entry leaves the outbox: each_device waits until all registered devices have acknowledged it, and any_device waits only for the first."`
}

// Published is the outcome of a publish for one recipient.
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
	entry := &wire.Publish{
		ClientId: defaultID(ctx, b.ClientID), Body: string(b.Body), Class: b.Class, TtlMs: b.TTLMs,
		CollapseKey: b.CollapseKey, AckMode: b.AckMode,
	}
	x := a.newCommand(ctx, request.Caller{}, &wire.Command{Method: &wire.Command_Publish{Publish: entry}})
	if err := x.check(); err != nil {
		return publishReply{}, err
	}
	p := request.Entry(x.From.Caller, entry)
	reply := publishReply{Results: make([]Published, len(b.Users))}
	first := map[string]int{}
	for i, item := range b.Users {
		user, wrong := a.readUser(item)
		reply.Results[i] = Published{User: user, Error: wrong}
		if _, again := first[user]; !again && wrong == nil {
			first[user] = i
		}
	}
	var budget publishBudget
	parallel(len(reply.Results), func(i int) {
		if r := &reply.Results[i]; r.Error == nil && first[r.User] == i {
			began := time.Now()
			a.publishTo(ctx, &budget, r, p)
			budget.charge(r, time.Since(began))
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

// publishBudget decides when a request stops trying recipients. Each repetition gets further than the last, because
// duplicates are free, and because a request does not stop before it has stored an entry.
type publishBudget struct {
	spent  atomic.Int64 // nanoseconds, summed over the goroutines of parallel
	stored atomic.Bool
}

func (b *publishBudget) charge(r *Published, took time.Duration) {
	if r.Duplicate {
		return
	}
	b.spent.Add(int64(took))
	if r.Error == nil {
		b.stored.Store(true)
	}
}

func (b *publishBudget) isSpent() bool {
	return time.Duration(b.spent.Load()) >= link.Shards*publishStartWindow
}

// publishTo adds an entry to one user's outbox, and stores the outcome in r. It retries BUSY for publishStartWindow, if
// the budget lasts. Once the entry may have been stored, it retries for up to publishRetryFor.
func (a *API) publishTo(ctx context.Context, budget *publishBudget, r *Published, p *link.Publish) {
	if ctx.Err() != nil || budget.isSpent() && budget.stored.Load() {
		const why = "entries are being published faster than they can be stored; nothing was stored for this user"
		r.Error = errorOf(coreRefusal(link.Code_BUSY, why))
		return
	}
	began, uncertain := time.Now(), false
	for try := 1; ; try++ {
		v, err := a.callUserShard(ctx, &link.Act{User: r.User, What: &link.Act_Publish{Publish: p}})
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
		case !r.Error.Retryable || v != nil && !publish.ShouldRetry(v.Code),
			busy && !uncertain && (budget.isSpent() || time.Since(began) >= publishStartWindow):
			return
		case !busy:
			uncertain = true
		}
		pause := publish.RetryDelay(try)
		if ctx.Err() != nil || time.Since(began)+pause > publishRetryFor {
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
