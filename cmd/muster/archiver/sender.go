package archiver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"

	"muster/actors/chat/archive"
	"muster/clients/go/backend"
	edgearchive "muster/edge/feature/archive"
)

// lanes is the number of rooms in progress. Each waits for a disk, so small rooms need many.
const lanes = groupsInFlight * edgearchive.MaxGroup

// maxRequests limits the batches in flight that are not in a group.
const maxRequests = 32

// jobsPerRoom is the most jobs that a small room has. The reader moves on to the next room without waiting for them.
const jobsPerRoom = 3

// job is work for a lane. It has one of Batch, File and end. The exported fields are those that a heldRoom stores.
type job struct {
	room  string // empty for profiles, accounts and erasures
	Batch *archive.Batch
	body  []byte // the encoded batch
	Lines []int  // by archive.Problem.Index
	File  *upload
	end   *roomEnd
}

// removesMembers reports whether the job has only users without a role.
func (j *job) removesMembers() bool {
	return j.Batch != nil && len(j.Batch.Members) > 0 && j.Batch.Members[0].Role == ""
}

// lineError is the failure of the request that starts with a line.
type lineError struct {
	error
	line int
}

func (e lineError) Error() string { return fmt.Sprintf("line %d: %v", e.line, e.error) }
func (e lineError) Unwrap() error { return e.error }

// sender sends jobs concurrently. All jobs of a room take the same lane, so they stay in order, and the next one is
// read, checked and encoded while the server stores the previous one.
type sender struct {
	Import
	ctx     context.Context
	cancel  context.CancelCauseFunc
	queues  [lanes]chan *job
	workers sync.WaitGroup
	groups  *grouper
	slots   chan struct{} // holds an item for each of maxRequests
	stopped atomic.Bool   // a room accepts no more batches
	scratch scratch
	known   sync.Map // has the IDs of the users whose records are not partial

	lastRoom string // of the jobs that send has seen, which is called for one room after another
	lastLane int

	mu      sync.Mutex
	summary Summary
}

func startSender(ctx context.Context, i Import) *sender {
	s := &sender{Import: i, slots: make(chan struct{}, maxRequests)}
	s.ctx, s.cancel = context.WithCancelCause(ctx)
	s.groups = startGrouper(s.ctx, i.Client)
	for lane := range s.queues {
		s.queues[lane] = make(chan *job, jobsPerRoom)
		s.workers.Go(func() { s.runLane(s.queues[lane]) })
	}
	return s
}

func (s *sender) send(j *job) {
	if s.prepare != nil && j.Batch != nil {
		if err := s.prepare(j.Batch); err != nil {
			s.cancel(err)
		}
	}
	if s.Client != nil && j.Batch != nil {
		j.body = archive.AppendLine(nil, j.Batch)
	}
	s.queues[s.chooseLane(j)] <- j
}

// chooseLane gives each room the next lane. Rooms that begin with a large batch share fewer lanes, which bounds the
// memory of the jobs that wait. Users have one lane, because an account's records must stay in order.
func (s *sender) chooseLane(j *job) int {
	if j.room == "" {
		return 0
	}
	if j.room != s.lastRoom {
		s.lastRoom = j.room
		s.lastLane = (s.lastLane + 1) % lanes
		if len(j.body) > maxGroupedBytes {
			s.lastLane %= maxRequests
		}
	}
	return s.lastLane
}

// wait returns once all jobs are done, and then some last batches that belong to no room.
func (s *sender) wait(last ...*job) (Summary, error) {
	for _, queue := range s.queues {
		close(queue)
	}
	s.workers.Wait()
	for _, j := range last {
		j.body = archive.AppendLine(nil, j.Batch)
		(&lane{sender: s}).run(j)
	}
	defer s.cancel(nil)
	s.scratch.remove()
	return s.summary, context.Cause(s.ctx)
}

// count changes the summary.
func (s *sender) count(change func(*Summary)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.summary)
}

func (s *sender) report(line int, cause string) {
	s.count(func(summary *Summary) {
		summary.Problems++
		s.Report(line, cause)
	})
}

func (s *sender) note(line int, cause string) {
	if s.Note != nil {
		s.count(func(*Summary) { s.Note(line, cause) })
	}
}

func (s *sender) abandon(records int) {
	s.count(func(summary *Summary) { summary.Abandoned += records })
}

// lane sends the jobs of one room after those of another. Its other fields concern the current room.
type lane struct {
	*sender
	room      string
	closed    bool      // it accepts no more batches
	held      *heldRoom // nil unless its jobs wait for its end
	restricts bool      // see archive.Result
	withheld  bool      // it has reported that it withholds messages
}

func (s *sender) runLane(queue <-chan *job) {
	l := &lane{sender: s}
	for j := range queue {
		if j.room != "" && j.room != l.room {
			l = &lane{sender: s, room: j.room}
		}
		switch {
		case s.ctx.Err() != nil:
		case j.room == "":
			(&lane{sender: s}).run(j)
		case l.held == nil:
			l.run(j)
		case j.end == nil:
			l.fail(l.held.add(j))
		default:
			l.fail(l.release(j.end))
		}
	}
	l.held.close()
}

// fail ends the import if there is an error.
func (s *sender) fail(err error) {
	if err != nil {
		s.cancel(err)
	}
}

func (l *lane) run(j *job) {
	switch {
	case j.end != nil || l.ctx.Err() != nil:
	case j.File != nil:
		l.fail(l.storeFile(j))
	case l.closed:
		l.abandon(len(j.Batch.Messages) + len(j.Batch.Members) + len(j.Batch.Threads))
	default:
		l.fail(l.sendBatch(j))
	}
}

// sendBatch sends a batch until the server has handled all of it.
func (l *lane) sendBatch(j *job) error {
	for {
		result, err := l.request(j)
		if err != nil {
			return lineError{err, j.Lines[j.Batch.From]}
		}
		l.account(j, result)
		if result.Stopped {
			l.closed = true
			l.stopped.Store(true)
		} else if result.Hold {
			return l.hold(j)
		}
		if result.Next <= j.Batch.From || result.Next >= len(j.Lines) {
			return nil
		}
		j.Batch.From = result.Next
		j.body = archive.AppendLine(nil, j.Batch)
	}
}

// account reports the problems of a result, and adds it to the summary.
func (l *lane) account(j *job, result archive.Result) {
	for i, p := range result.Problems {
		index := min(p.Index, len(j.Lines)-1)
		if result.Stopped && i == len(result.Problems)-1 {
			if j.Batch.Restore == nil || j.Batch.Room == nil || index > 0 {
				p.Cause += "; the rest of this room is left out"
			}
			l.abandon(max(len(j.Lines)-1-index-min(len(j.Batch.Pins), 1), 0))
		}
		switch {
		case p.Kind == archive.KindNote:
			l.note(j.Lines[index], p.Cause)
		case p.Kind != archive.KindWithheld || !l.withheld:
			l.report(j.Lines[index], p.Cause)
		}
		l.withheld = l.withheld || p.Kind == archive.KindWithheld
	}
	l.restricts = l.restricts || result.Restricts
	l.count(func(summary *Summary) { summary.Add(result.Counts) })
}

func (s *sender) request(j *job) (result archive.Result, err error) {
	if s.Client != nil {
		if grouped := s.groups.send(j); grouped != nil {
			return *grouped, nil
		}
		s.slots <- struct{}{}
		defer func() { <-s.slots }()
		query := url.Values{"room": {j.room}}
		err = s.Client.call(s.ctx, http.MethodPost, edgearchive.ImportPath, query, j.body, &result)
		if len(j.Batch.Accounts) > 0 && errors.Is(err, backend.ErrBadRequest) { // they have passed the same checks here
			err = fmt.Errorf("%w; importing accounts needs a server of release 0.7 or later", err)
		}
		return result, err
	}
	result.Users, result.Messages, result.Members = len(j.Batch.Profiles), len(j.Batch.Messages), len(j.Batch.Members)
	result.Accounts, result.Erasures = len(j.Batch.Accounts), len(j.Batch.Erasures)
	if result.Threads = len(j.Batch.Threads); j.Batch.Room != nil {
		result.Rooms = 1
	}
	return result, nil
}
