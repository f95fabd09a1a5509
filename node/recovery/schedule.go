package recovery

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"sync"
	"time"

	"muster/actors/ledger"
	"muster/internal/sleep"
	"muster/node/backups"
	"muster/node/owner"
	"muster/persistence"
)

// The calls that the node which writes the backups answers.
const (
	backupStatusMethod = "backup-status" // returns a backups.Status
	ledgerMethod       = "ledger"        // takes a list of ledger entries
)

const (
	backupStatusPoll    = 10 * time.Second
	backupStatusTimeout = 2 * time.Second
	// backupGrace is how long a backup may take, in addition to two intervals, before the next is overdue.
	backupGrace = 30 * time.Minute
)

// Schedule is a core node's part in the scheduled backups. Only the leader of the series writes to the location, and
// only while its gate is open. The other nodes send it their ledger entries, and poll it for the status.
type Schedule struct {
	*Host
	Sources       func(context.Context) (*Sources, error)
	ConfirmLeader func(shard uint32, done func(error))
	Contested     func() bool   // see owner.Keeper
	Contradiction func() string // why the settings allow no good backup, or ""
	SkipFiles     bool

	Scheduler *backups.Scheduler // set by Open, as is Interval
	Interval  time.Duration

	mu       sync.Mutex
	status   Status // the last that the responsible node reported, so that it outlasts that node
	unshared int    // how often in a row this node has not found its files in a directory
}

// Status is what any core node knows about the backups.
type Status struct {
	backups.Status
	Writer string // the name of the responsible node, if it answered last time
}

// Open creates the scheduler, whose Cluster it sets, and starts to answer other nodes.
func (s *Schedule) Open(cfg backups.Config) {
	if problem := s.Contradiction(); problem != "" {
		s.Log.Error(problem)
	}
	cfg.Cluster = s
	s.Interval = cfg.Interval
	s.Scheduler = backups.NewScheduler(cfg)
	if s.Members != nil {
		s.Members.HandleCoreCall(backupStatusMethod, s.serveStatus)
		s.Members.HandleCoreCall(ledgerMethod, s.serveLedger)
	}
}

// Start adds the background tasks to a group, once the node serves its cluster.
func (s *Schedule) Start(ctx context.Context, tasks *sync.WaitGroup) {
	s.Gate.Go(ctx, tasks, func() { s.Scheduler.Run(ctx) })
	s.Gate.Go(ctx, tasks, func() { s.Recorder.Run(ctx, s.Shards, s.record, s.Log) })
	tasks.Go(func() {
		for sleep.For(ctx, min(backupStatusPoll, s.Interval)) {
			s.Refresh(ctx)
		}
	})
}

// Flush gives recent erasures and revocations a moment to reach the location, because a restore may be next.
// It does nothing on a nil Schedule.
func (s *Schedule) Flush(timeout time.Duration) {
	if s != nil && !s.Gate.Isolated() {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		defer cancel()
		s.Recorder.Flush(ctx)
	}
}

// Leads implements backups.Cluster.
func (s *Schedule) Leads() bool { return s.hasStarted() && !s.Gate.Isolated() && s.LeadsSeries() }

// Confirm implements backups.Cluster.
func (s *Schedule) Confirm(ctx context.Context) error {
	done := make(chan error, 1)
	s.ConfirmLeader(ledger.SeriesShard, func(err error) { done <- err })
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// WriteBackup implements backups.Cluster.
func (s *Schedule) WriteBackup(ctx context.Context, w io.Writer, base *persistence.Manifest) error {
	sources, err := s.Sources(ctx)
	if err != nil {
		return err
	}
	plan := persistence.BackupPlan{Base: base, NoFiles: s.SkipFiles, NoHashes: true}
	return sources.WriteCompressed(ctx, w, plan)
}

// callWriter calls the node that writes the backups, and returns its name too.
func (s *Schedule) callWriter(ctx context.Context, method string, request []byte) ([]byte, string, error) {
	if m := s.Members; m != nil {
		leader := m.Meta().Leader(ledger.SeriesShard)
		for _, core := range m.Cores() {
			if core.ID == leader {
				response, err := m.CallCore(ctx, leader, method, request)
				return response, core.Name, err
			}
		}
	}
	return nil, "", backups.ErrNotLeader
}

func (s *Schedule) record(ctx context.Context, entries []*ledger.Entry) error {
	if s.Leads() {
		return s.Scheduler.Record(ctx, entries)
	}
	request, err := json.Marshal(entries)
	if err == nil {
		_, _, err = s.callWriter(ctx, ledgerMethod, request)
	}
	return err
}

func (s *Schedule) serveLedger(ctx context.Context, request []byte) ([]byte, error) {
	var entries []*ledger.Entry
	if err := json.Unmarshal(request, &entries); err != nil {
		return nil, err
	}
	return nil, s.Scheduler.Record(ctx, entries)
}

func (s *Schedule) serveStatus(context.Context, []byte) ([]byte, error) {
	if !s.Leads() {
		return nil, backups.ErrNotLeader
	}
	return json.Marshal(s.ownStatus())
}

func (s *Schedule) ownStatus() backups.Status {
	status := s.Scheduler.Status()
	if s.Contested() {
		status.Error = owner.ContestedText
	}
	return status
}

// Refresh fetches the status from the node that writes the backups.
func (s *Schedule) Refresh(ctx context.Context) {
	status, writer, lacks := s.ownStatus(), s.Name, false
	if !s.Leads() {
		ctx, cancel := context.WithTimeout(ctx, backupStatusTimeout)
		defer cancel()
		response, name, err := s.callWriter(ctx, backupStatusMethod, nil)
		writer = name
		if err != nil || json.Unmarshal(response, &status) != nil {
			status, writer = backups.Status{}, ""
		}
		lacks = s.Location.Lacks(status.FullKey)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !status.Listed {
		status.LastAt = s.status.LastAt
	}
	s.status = Status{status, writer}
	s.unshared++
	if !lacks {
		s.unshared = 0
	} else if s.unshared > 1 { // a network file system can lag
		s.status.Error = fmt.Sprintf("%s does not see the backups that %s writes; all core nodes must share the "+
			"directory, or use a bucket", s.Name, writer)
		if s.unshared == 2 {
			s.Log.Error("backup-location: " + s.status.Error)
		}
	}
}

// Status returns the status as of the last Refresh.
func (s *Schedule) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	status := s.status
	if problem := s.Contradiction(); problem != "" {
		status.LastAt = 0
		status.Error = problem
	}
	return status
}

// MaxAge returns the age at which the last backup is overdue.
func (s *Schedule) MaxAge() time.Duration { return 2*s.Interval + backupGrace }
