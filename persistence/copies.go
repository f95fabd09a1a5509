package persistence

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// A node cannot tell on its own that its directory is an older copy, but its peers can. The file "marks" lists the
// processes that have started on this directory, and records how far each peer's directory had been synced. An older
// copy either lacks the start that a peer's mark refers to, or has fewer writes from that process than the mark
// records.
const (
	marksFile = "marks"
	maxStarts = 256
	maxPeers  = 128
)

// Mark records how far a node's disk had been synced while one of its processes was running.
type Mark struct {
	Start uint64 `json:"start"` // the incarnation of the process; 0 means no mark
	At    uint64 `json:"at"`    // the sequence number of the first write after the last sync
}

type peerMark struct {
	Node uint64 `json:"node"`
	Mark
}

// copyDetector holds the state that distinguishes copies of a directory.
type copyDetector struct {
	mu      sync.Mutex
	opened  uint64 // the sequence number of the next write when this process started
	changed bool   // marks has changed since the file was written
	marks   struct {
		Starts []Mark     `json:"starts"` // oldest first; At is the next sequence number when the process started
		Peers  []peerMark `json:"peers"`  // the most recently updated is last
	}
}

// loadMarks reads the marks file, after Pebble has recovered all writes before at. If the file is missing, the
// directory is assumed not to be a copy.
func (s *Store) loadMarks(at uint64) error {
	s.copies.opened = at
	b, err := readWhole(s.fs, s.path(marksFile))
	if err != nil || b == nil {
		return err
	}
	if err := json.Unmarshal(b, &s.copies.marks); err != nil {
		s.log.Warn("cannot read the file that detects copied data directories",
			"file", s.path(marksFile), "error", err)
	}
	return nil
}

// readWhole returns a file's contents, or nil if the file does not exist.
func readWhole(vs vfs.FS, path string) ([]byte, error) {
	f, err := vs.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(f)
	return b, errors.Join(err, f.Close())
}

// RecordStart adds this process, whose incarnation is start, to the directory's list of starts. Call it before any
// other node records a mark of this process. It first syncs the recovered writes, so that this process's mark is never
// behind that of its predecessor.
func (s *Store) RecordStart(start uint64) error {
	if err := s.Write(nil, true); err != nil {
		return err
	}
	c := &s.copies
	c.mu.Lock()
	starts := append(c.marks.Starts, Mark{Start: start, At: c.opened})
	c.marks.Starts = slices.Clone(starts[max(0, len(starts)-maxStarts):])
	c.changed = true
	c.mu.Unlock()
	return s.SaveMarks()
}

// SaveMarks writes the marks file if the marks have changed. It must not run concurrently with itself or RecordStart.
func (s *Store) SaveMarks() error {
	c := &s.copies
	c.mu.Lock()
	changed := c.changed
	b, err := json.Marshal(&c.marks)
	c.changed = false
	c.mu.Unlock()
	if err == nil && changed {
		err = s.writeFile(marksFile, string(b)+"\n")
	}
	if err != nil {
		return s.failStore(err, "writing "+marksFile)
	}
	return nil
}

// Synced returns the sequence number of the first write after the last sync.
func (s *Store) Synced() uint64 { return s.mark.at.Load() }

// Compare checks the directory against the mark that the node named witness holds for an earlier process of this node.
// lives means that the earlier process still responds to the witness.
//
// If the directory lacks writes that the mark covers, the store fails with ErrOld or ErrCopied, because such a node
// must neither vote nor serve. If nothing is missing but the process lives, Compare returns ErrCopied without failing
// the store. That process may have just exited, so the caller should check again.
func (s *Store) Compare(m Mark, lives bool, witness string) error {
	complete := s.copies.covers(m)
	if complete && !lives {
		return nil
	}
	e := &Error{Code: ErrOld,
		Text: "the directory is an older copy, such as a restored disk snapshot: it lacks writes that this node " +
			"had acknowledged, according to node " + witness}
	if lives {
		e = &Error{Code: ErrCopied, Text: "the directory is a copy: this node is already running elsewhere, " +
			"according to node " + witness}
	}
	if complete {
		return e
	}
	return s.setFailure(e)
}

// covers reports whether the directory has all writes that a mark covers.
func (c *copyDetector) covers(m Mark) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	starts, end := c.marks.Starts, c.opened
	// An unlisted start either precedes the first listed one, or happened on another copy.
	if next := 1 + slices.IndexFunc(starts, func(own Mark) bool { return own.Start == m.Start }); next < len(starts) {
		end = starts[next].At
	}
	return m.At <= end
}

// Peer returns the latest mark of another node.
func (s *Store) Peer(node uint64) Mark {
	c := &s.copies
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range c.marks.Peers {
		if p.Node == node {
			return p.Mark
		}
	}
	return Mark{}
}

// SetPeer records the mark of another node in memory. SaveMarks writes it to disk.
func (s *Store) SetPeer(node uint64, m Mark) {
	c := &s.copies
	c.mu.Lock()
	defer c.mu.Unlock()
	p := peerMark{node, m}
	if slices.Contains(c.marks.Peers, p) {
		return
	}
	peers := slices.DeleteFunc(c.marks.Peers, func(p peerMark) bool { return p.Node == node })
	peers = append(peers, p)
	c.marks.Peers = peers[max(0, len(peers)-maxPeers):]
	c.changed = true
}
