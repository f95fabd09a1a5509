package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"muster/actors"
	"muster/actors/ledger"
	"muster/internal/bucket"
	"muster/internal/sleep"
	"muster/node/attachments"
	"muster/node/backups"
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

// BackupDoc describes the scheduled backups in a ClusterDoc.
type BackupDoc struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Location   string `json:"location" doc:"The URL of the bucket, or the directory."`
	Node       string `json:"node,omitempty" doc:"The node that writes the backups. Absent if none responds."`
	IntervalMs int64  `json:"interval_ms" doc:"The time between backups."`
	LastAt     int64  `json:"last_at,omitempty" doc:"The time of the last good backup, in Unix milliseconds. Absent if none is known."`
	AgeMs      int64  `json:"age_ms,omitempty" doc:"The age of that backup."`
	Overdue    bool   `json:"overdue,omitempty" doc:"True if that backup is older than two intervals and 30 minutes."`
	Error      string `json:"error,omitempty" doc:"Why the last attempt failed, or how the settings contradict each other."`

	FilesWaiting   int    `json:"files_waiting,omitempty" doc:"The number of attachments that are not backed up yet."`
	RetentionError string `json:"retention_error,omitempty" doc:"Why expired backups are not really deleted."`
}

func (c *Config) backupBucket() bucket.Config {
	return bucket.Config{
		URL: c.BackupLocation, Region: c.BackupRegion, AccessKey: c.BackupAccessKey, Secret: c.BackupSecretKey,
		Credentials: c.BackupCredentials,
	}
}

// OpenBackupLocation validates BackupLocation with its credentials, and opens it without any I/O.
func (c *Config) OpenBackupLocation() (*backups.Location, error) {
	l, err := backups.Open(c.backupBucket())
	if err != nil {
		return nil, fmt.Errorf("backup-location: %w, or a directory", err)
	}
	if backups.IsBucket(c.BackupLocation) {
		if err := checkBucketAccess("backup", "backup-location", c.backupBucket()); err != nil {
			return nil, err
		}
	}
	return l, nil
}

func (c *Config) checkBackups() error {
	if _, err := backups.ParseRecipients(c.BackupRecipient); err != nil {
		return fmt.Errorf("backup-recipient: %w", err)
	}
	if !slices.Contains([]string{"", emptyWait, emptyRestore, emptyFresh}, c.BackupIfEmpty) {
		return fmt.Errorf("backup-if-empty: %q is not wait, restore or fresh", c.BackupIfEmpty)
	}
	if c.BackupLocation == "" {
		if c.BackupIfEmpty == emptyRestore && c.isCore() {
			return errors.New("backup-if-empty: restore requires backup-location")
		}
		if len(c.BackupRecipient) > 0 || c.BackupAccessKey+c.BackupSecretKey != "" {
			return errors.New("backup-recipient, backup-access-key, backup-secret-key: require backup-location")
		}
		return nil
	}
	if _, err := c.OpenBackupLocation(); err != nil {
		return err
	}
	location, _ := filepath.Abs(c.BackupLocation) // without a working directory, opening the data fails
	data, _ := filepath.Abs(c.Data)
	if inside, err := filepath.Rel(data, location); c.Data != "" && !backups.IsBucket(c.BackupLocation) &&
		err == nil && filepath.IsLocal(inside) {
		return errors.New("backup-location: is inside the data directory; choose a directory on another disk")
	}
	return nil
}

// scheduledBackups connects package backups to a core node.
type scheduledBackups struct {
	n         *Node
	location  *backups.Location
	scheduler *backups.Scheduler
	recorder  *backups.Recorder

	mu       sync.Mutex
	status   backups.Status // the last that the responsible node reported, so that it outlasts that node
	writer   string         // that node's name, if it answered last time
	unshared int            // how often in a row this node has not found its files in a directory
}

// openBackups prepares scheduled backups, if the node has a location. It runs before the core starts.
func (n *Node) openBackups() (err error) {
	c := &n.cfg
	if c.BackupLocation == "" || !c.isCore() {
		return nil
	}
	b := &scheduledBackups{n: n, recorder: backups.NewRecorder()}
	if b.location, err = c.OpenBackupLocation(); err != nil {
		return err
	}
	recipients, _ := backups.ParseRecipients(c.BackupRecipient) // checkBackups has validated them
	cfg := backups.Config{
		Location: b.location, Recipients: recipients, Interval: c.BackupInterval, FullInterval: c.BackupFullInterval,
		Keep: c.BackupKeep, Cluster: b, ClusterID: n.durable.Store.Identity().Cluster, Now: n.clock.Now, Log: n.log,
	}
	if c.hasBucket() && !c.BackupSkipFiles {
		cfg.Files = &backups.FileSource{Named: attachments.Named, Open: n.files.Open}
	}
	if backups.IsBucket(c.BackupLocation) {
		cfg.MaxObject = backups.MaxObject
	}
	if problem := b.contradiction(); problem != "" {
		n.log.Error(problem)
	}
	b.scheduler = backups.NewScheduler(cfg)
	if n.members != nil {
		n.members.HandleCoreCall(backupStatusMethod, b.serveStatus)
		n.members.HandleCoreCall(ledgerMethod, b.serveLedger)
	}
	n.backups = b
	return nil
}

// startBackups starts the background tasks, once the node serves its cluster.
func (n *Node) startBackups(ctx context.Context) {
	b := n.backups
	if b == nil {
		return
	}
	b.registerMetrics()
	n.serveAsOwner(ctx, func() { b.scheduler.Run(ctx) })
	n.serveAsOwner(ctx, func() { b.recorder.Run(ctx, n.core, b.record, n.log) })
	n.serving.Go(func() {
		for sleep.For(ctx, min(backupStatusPoll, n.cfg.BackupInterval)) {
			b.refresh(ctx)
		}
	})
}

// ledger returns a nil interface if the node has no backup location.
func (n *Node) ledger() actors.Ledger {
	if n.backups == nil {
		return nil
	}
	return n.backups.recorder
}

// flushLedger gives recent erasures and revocations a moment to reach the location, because a restore may be next.
func (n *Node) flushLedger() {
	if n.backups != nil && n.gate.Check() == nil {
		ctx, cancel := context.WithTimeout(context.Background(), flushTimeout)
		defer cancel()
		n.backups.recorder.Flush(ctx)
	}
}

// Leads implements backups.Cluster.
func (b *scheduledBackups) Leads() bool {
	select {
	case <-b.n.edgeStarted:
		return b.n.gate.Check() == nil && b.n.core.Serves(ledger.SeriesShard)
	default:
		return false
	}
}

// Confirm implements backups.Cluster.
func (b *scheduledBackups) Confirm(ctx context.Context) error {
	done := make(chan error, 1)
	b.n.durable.Confirm(ledger.SeriesShard, func(err error) { done <- err })
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// SeriesKey implements backups.Cluster.
func (b *scheduledBackups) SeriesKey() ([]byte, error) { return b.n.core.SeriesKey() }

// WriteBackup implements backups.Cluster.
func (b *scheduledBackups) WriteBackup(ctx context.Context, w io.Writer, base *persistence.Manifest) error {
	sources, err := b.n.chooseBackupSources(ctx)
	if err != nil {
		return err
	}
	plan := persistence.BackupPlan{Base: base, NoFiles: b.n.cfg.BackupSkipFiles, NoHashes: true}
	return b.n.writeCompressed(ctx, w, sources, plan)
}

// callWriter calls the node that writes the backups, and returns its name too.
func (b *scheduledBackups) callWriter(ctx context.Context, method string, request []byte) ([]byte, string, error) {
	if m := b.n.members; m != nil {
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

func (b *scheduledBackups) record(ctx context.Context, entries []*ledger.Entry) error {
	if b.Leads() {
		return b.scheduler.Record(ctx, entries)
	}
	request, err := json.Marshal(entries)
	if err == nil {
		_, _, err = b.callWriter(ctx, ledgerMethod, request)
	}
	return err
}

func (b *scheduledBackups) serveLedger(ctx context.Context, request []byte) ([]byte, error) {
	var entries []*ledger.Entry
	if err := json.Unmarshal(request, &entries); err != nil {
		return nil, err
	}
	return nil, b.scheduler.Record(ctx, entries)
}

func (b *scheduledBackups) serveStatus(context.Context, []byte) ([]byte, error) {
	if !b.Leads() {
		return nil, backups.ErrNotLeader
	}
	return json.Marshal(b.ownStatus())
}

func (b *scheduledBackups) ownStatus() backups.Status {
	status := b.scheduler.Status()
	if b.n.ownership.contested.Load() {
		status.Error = contestedText
	}
	return status
}

// refresh fetches the status from the node that writes the backups.
func (b *scheduledBackups) refresh(ctx context.Context) {
	status, writer, lacks := b.ownStatus(), b.n.cfg.NodeName, false
	if !b.Leads() {
		ctx, cancel := context.WithTimeout(ctx, backupStatusTimeout)
		defer cancel()
		response, name, err := b.callWriter(ctx, backupStatusMethod, nil)
		writer = name
		if err != nil || json.Unmarshal(response, &status) != nil {
			status, writer = backups.Status{}, ""
		}
		lacks = b.location.Lacks(status.FullKey)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if !status.Listed {
		status.LastAt = b.status.LastAt
	}
	b.status, b.writer = status, writer
	b.unshared++
	if !lacks {
		b.unshared = 0
	} else if b.unshared > 1 { // a network file system can lag
		b.status.Error = fmt.Sprintf("%s does not see the backups that %s writes; all core nodes must share the "+
			"directory, or use a bucket", b.n.cfg.NodeName, writer)
		if b.unshared == 2 {
			b.n.log.Error("backup-location: " + b.status.Error)
		}
	}
}

// contradiction explains why the backups may not be where, or as secret as, the operator thinks, or returns "". The
// node still writes them, but reports none as good.
func (b *scheduledBackups) contradiction() string {
	for _, setting := range []string{"backup-location", "backup-recipient"} {
		if b.n.agreement.disagrees(setting) {
			return setting + " differs between the core nodes, so the backups depend on which node writes them"
		}
	}
	access := b.n.cfg.backupBucket()
	hasCredentials := access.AccessKey+access.Secret != "" || !access.UsesKey()
	if hasCredentials && !backups.IsBucket(access.URL) {
		return fmt.Sprintf("backup-location: %s is a local directory, but the credentials of a bucket are set; start "+
			"it with https://, or remove them", access.URL)
	}
	return ""
}

func (b *scheduledBackups) maxAge() time.Duration { return 2*b.n.cfg.BackupInterval + backupGrace }

// doc returns the status as of the last refresh.
func (b *scheduledBackups) doc() *BackupDoc {
	b.mu.Lock()
	defer b.mu.Unlock()
	doc := &BackupDoc{
		Location: b.location.String(), Node: b.writer, IntervalMs: b.n.cfg.BackupInterval.Milliseconds(),
		LastAt: b.status.LastAt, Error: b.status.Error, FilesWaiting: b.status.FilesWaiting,
		RetentionError: b.status.RetentionError,
	}
	if problem := b.contradiction(); problem != "" {
		doc.LastAt = 0
		doc.Error = problem
	}
	if doc.LastAt != 0 {
		doc.AgeMs = max(1, b.n.clock.Now().UnixMilli()-doc.LastAt)
		doc.Overdue = doc.AgeMs > b.maxAge().Milliseconds()
	}
	return doc
}

// backupDoc returns the current status, or nil if the node has no backup location.
func (n *Node) backupDoc(ctx context.Context) *BackupDoc {
	if n.backups == nil {
		return nil
	}
	n.backups.refresh(ctx)
	return n.backups.doc()
}

func (b *scheduledBackups) registerMetrics() {
	r := b.n.registry
	registerGauge(r, "muster_backup_last_success_timestamp_seconds",
		"The time of the cluster's last good scheduled backup, or 0 if this core node knows of none.",
		func() float64 { return float64(b.doc().LastAt) / 1000 })
	registerGauge(r, "muster_backup_max_age_seconds",
		"The age at which the last backup is overdue: twice backup-interval, plus 30 minutes.", b.maxAge().Seconds)
	registerGauge(r, "muster_backup_ledger_delay_seconds",
		"How long an erasure or revocation on this node has waited to be recorded at the backup location.",
		func() float64 { return b.recorder.Delay(b.n.clock.Now()).Seconds() })
	registerGauge(r, "muster_backup_files_waiting",
		"Attachments that a scheduled backup names, but has not copied yet.",
		func() float64 { return float64(b.doc().FilesWaiting) })
	registerFlag(r, "muster_backup_retention_problem", "1 if expired backups are not really deleted.",
		func() bool { return b.doc().RetentionError != "" })
	registerCounter(r, "muster_backup_failures_total",
		"Failed attempts of this node to write, check or delete scheduled backups.", b.scheduler.Failures.Load)
}
