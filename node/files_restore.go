package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/access"
	"muster/edge/api"
	"muster/internal/sleep"
	"muster/node/attachments"
	"muster/node/backups"
	"muster/node/owner"
)

// FileRestorePath is where the HTTP API refills the file bucket from the backup location.
const FileRestorePath = "/v1/file-store/restore"

// restoreFilesMethod has a core node restore the files of its replicas. It takes and returns a fileRestore.
const restoreFilesMethod = "restore-files"

// FileRestoreDoc is the response to POST /v1/file-store/restore.
type FileRestoreDoc struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Restored int `json:"restored" doc:"The number of files that were put back."`
	Lost     int `json:"lost" doc:"The number of missing files without a usable backup. The logs name them."`
}

// fileRestore is a restore of attachments, which passes from node to node.
type fileRestore struct {
	FileRestoreDoc
	Left []uint32 `json:"left"` // shards
}

var errNoFileBackup = errors.New("this node lacks backup-location or a file bucket")

func (n *Node) hasFileBackup() bool { return n.backups != nil && n.cfg.hasBucket() }

func (n *Node) addFileRestoreRoute(a *api.API) {
	api.Operator(a, access.Writes(access.Cluster).Logged("restore-file-store"), huma.Operation{
		OperationID: "restore-file-store", Method: http.MethodPost, Path: FileRestorePath,
		Summary:     "Restore the attachments that the bucket lacks",
		Description: "Copies them from the backup location, and responds when that is done.",
	}, map[wire.Code]string{
		wire.CodeNotAvailable: "this is an edge node or a copy, or it lacks backup-location or a file bucket",
		wire.CodeNotReady:     "a bucket or a node has failed, or an hour has passed; repeat the request to continue",
	}, func(ctx context.Context, _ *struct{}) (FileRestoreDoc, error) {
		if !n.hasFileBackup() {
			return FileRestoreDoc{}, api.Fail(wire.CodeNotAvailable, 0, "%v, or is an edge node", errNoFileBackup)
		}
		if err := n.gate.Check(); err != nil {
			return FileRestoreDoc{}, api.Fail(wire.CodeNotAvailable, 0, "%v", err)
		}
		doc, err := n.restoreFiles(ctx)
		if err != nil {
			return doc, api.Fail(wire.CodeNotReady, 0, "%v; repeat the request to continue", err)
		}
		return doc, nil
	})
}

// refillBucket restores the attachments of a cluster that takes over, and reports whether it is done.
func (n *Node) refillBucket(ctx context.Context) bool {
	if !n.hasFileBackup() {
		return true
	}
	n.log.Info("restoring the attachments that the bucket lacks")
	doc, err := n.restoreFiles(ctx)
	if err != nil {
		n.log.Error("cannot restore all attachments yet", "error", err)
		return false
	}
	n.log.Info("restored attachments", "files", doc.Restored, "lost", doc.Lost)
	return true
}

// keepRefilling retries a failed refillBucket, also after a restart.
func (n *Node) keepRefilling(ctx context.Context) {
	if n.gate.Standing() != owner.Refilling {
		return
	}
	for pause := time.Second; sleep.For(ctx, pause); pause = min(2*pause, time.Minute) {
		if n.refillBucket(ctx) {
			_ = n.durable.Store.SetStanding(string(owner.Owner)) // otherwise the next start looks again
			return
		}
	}
}

// restoreFiles has the leader of each shard restore its files. A follower's rows could lack an erasure.
func (n *Node) restoreFiles(ctx context.Context) (FileRestoreDoc, error) {
	r := &fileRestore{}
	for shard := range uint32(link.Shards) {
		r.Left = append(r.Left, shard)
	}
	err := n.restoreOwnFiles(ctx, r)
	if err == nil && n.members != nil {
		for _, core := range n.members.Cores() {
			if len(r.Left) > 0 {
				err = errors.Join(err, n.callFileRestore(ctx, core.ID, r))
			}
		}
	}
	if len(r.Left) > 0 {
		return r.FileRestoreDoc, errors.Join(fmt.Errorf("%d shards are not done", len(r.Left)), err)
	}
	return r.FileRestoreDoc, nil
}

func (n *Node) callFileRestore(ctx context.Context, node uint64, r *fileRestore) error {
	ctx, cancel := context.WithTimeout(ctx, purgeTimeout)
	defer cancel()
	request, _ := json.Marshal(r) // numbers always encode
	response, err := n.members.CallCore(ctx, node, restoreFilesMethod, request)
	if err != nil {
		return err
	}
	return json.Unmarshal(response, r)
}

func (n *Node) serveFileRestore(ctx context.Context, request []byte) ([]byte, error) {
	select {
	case <-n.edgeStarted:
	default:
		return nil, errors.New("the node is starting")
	}
	r := &fileRestore{}
	if err := json.Unmarshal(request, r); err != nil {
		return nil, err
	}
	if err := n.restoreOwnFiles(ctx, r); err != nil {
		return nil, fmt.Errorf("node %s: %w", n.cfg.NodeName, err)
	}
	return json.Marshal(r)
}

func (n *Node) restoreOwnFiles(ctx context.Context, r *fileRestore) error {
	if !n.hasFileBackup() {
		return errNoFileBackup
	}
	led := slices.DeleteFunc(slices.Clone(r.Left), func(shard uint32) bool { return !n.core.Serves(shard) })
	if len(led) == 0 {
		return nil
	}
	key, err := n.ownership.seriesKey(ctx)
	if err != nil {
		return err
	}
	restorer := attachments.Restorer{
		Store: n.durable.Store, Bucket: n.ownership.files, Open: n.backups.location.Files(backups.NewSeries(key)).Open,
		Report: func(file string, lost error) {
			if lost == nil {
				r.Restored++
				return
			}
			r.Lost++
			n.log.Warn("an attachment is missing, and has no usable backup", "file", file, "error", lost)
		},
	}
	err = n.fileJobs.run(n.withPatience(ctx), func(ctx context.Context) error { return restorer.Run(ctx, led) })
	if err == nil {
		r.Left = slices.DeleteFunc(r.Left, func(shard uint32) bool { return slices.Contains(led, shard) })
	}
	return err
}
