package archiver

import (
	"bytes"
	"context"
	"net/http"

	"github.com/go-faster/jx"

	"muster/actors/chat/archive"
	edgearchive "muster/edge/feature/archive"
)

const (
	groupsInFlight  = 2
	maxGroupedBytes = maxBatchBytes / edgearchive.MaxGroup // of one batch
)

// grouper sends the small batches that wait at the same time in one request. A request of its own would cost a small
// room about as much as storing it.
type grouper struct {
	ctx     context.Context
	client  *Client
	waiting chan groupedJob
}

type groupedJob struct {
	*job
	result chan *archive.Result
}

// startGrouper returns a grouper that runs until ctx ends.
func startGrouper(ctx context.Context, client *Client) *grouper {
	g := &grouper{ctx: ctx, client: client, waiting: make(chan groupedJob, lanes)}
	for range groupsInFlight {
		go g.run()
	}
	return g
}

// send returns the result of a job. It returns nil if the job is unfit for a group or has failed in one, and the
// caller must then send it alone.
func (g *grouper) send(j *job) *archive.Result {
	if j.room == "" || len(j.body) > maxGroupedBytes {
		return nil
	}
	result := make(chan *archive.Result, 1)
	g.waiting <- groupedJob{j, result}
	select {
	case r := <-result:
		return r
	case <-g.ctx.Done():
		return nil
	}
}

func (g *grouper) run() {
	for {
		select {
		case <-g.ctx.Done():
			return
		case first := <-g.waiting:
			group := g.collect(first)
			for i, result := range g.request(group) {
				group[i].result <- result
			}
		}
	}
}

// collect returns a job with those that wait behind it.
func (g *grouper) collect(first groupedJob) []groupedJob {
	group := []groupedJob{first}
	for len(group) < edgearchive.MaxGroup {
		select {
		case next := <-g.waiting:
			group = append(group, next)
		default:
			return group
		}
	}
	return group
}

// request returns one result for each job, as send does.
func (g *grouper) request(group []groupedJob) []*archive.Result {
	var body jx.Encoder
	body.ObjStart()
	for _, j := range group {
		body.FieldStart(j.room)
		body.Raw(j.body)
	}
	body.ObjEnd()
	ctx, cancel := context.WithTimeout(g.ctx, requestTimeout)
	defer cancel()
	var results []*archive.Result
	url := g.client.url + edgearchive.GroupPath
	err := g.client.send(ctx, http.MethodPost, url, "application/json", bytes.NewReader(body.Bytes()), &results)
	if err != nil || len(results) != len(group) {
		return make([]*archive.Result, len(group))
	}
	return results
}
