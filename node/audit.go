package node

import (
	"encoding/json"
	"os"
	"sync"
	"time"
)

// auditRecord is one line of the --audit file.
type auditRecord struct {
	Shard    uint32 `json:"shard"`
	Term     uint64 `json:"term"`
	Index    uint64 `json:"index"`
	ClientID string `json:"client_id"`
	Node     string `json:"node"`
	At       int64  `json:"at"` // Unix ns
}

// openAudit opens the --audit file, and returns the function that appends a record, or nil if no file is set. Each
// record is written without buffering before the sender gets a reply, so it survives if the process is killed.
func (n *Node) openAudit() (func(shard uint32, term, index uint64, clientID string), error) {
	if n.cfg.Audit == "" {
		return nil, nil
	}
	f, err := os.OpenFile(n.cfg.Audit, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, faultf("audit: %w", err)
	}
	var mu sync.Mutex
	return func(shard uint32, term, index uint64, clientID string) {
		line, _ := json.Marshal(auditRecord{shard, term, index, clientID, n.cfg.NodeName, time.Now().UnixNano()})
		mu.Lock()
		defer mu.Unlock()
		if _, err := f.Write(append(line, '\n')); err != nil {
			n.log.Error("cannot write the audit file", "file", n.cfg.Audit, "err", err)
		}
	}, nil
}
