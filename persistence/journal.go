package persistence

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io/fs"
	"iter"

	"github.com/cockroachdb/pebble/v2/vfs"

	"muster/persistence/packed"
)

// The journal lists the keys that recent log entries wrote. Log indexes are the same on every replica, so with it any
// node can tell which rows have changed since any backup, also after a restart. It has two files of this form:
//
//	file   = frame…
//	frame  = uvarint(n) record…(n) crc(4)      one Write
//	record = group generation from to keys     uvarints; from and to are an applied index and its shard time
//	keys   = uvarint(n) (key end)…(n)
//
// The files are never synced. Each record names the entries that it covers, so a reader notices a lost one, and the
// backup is then only larger.
const (
	journalFile    = "journal"
	oldJournalFile = "journal.old"

	// journalFileBytes is the size at which the current file replaces the old one.
	journalFileBytes = 8 << 20
)

// journal appends to the current file. It is guarded by Store.mu.
type journal struct {
	file          vfs.File // nil until the next append
	size          int64
	records, keys []byte // buffers
}

// openJournal continues the journal after its last intact frame, or removes it if the options don't ask for one.
func (s *Store) openJournal() error {
	if !s.o.Journal {
		return s.clearJournal()
	}
	data, _ := readWhole(s.fs, s.path(journalFile)) // otherwise it is overwritten
	for frame := range eachFrame(data) {
		s.journal.size = frame.end
	}
	return nil
}

// appendJournal records the keys of a batch before it is committed, so that a killed process leaves no gap.
func (s *Store) appendJournal(updates []Update) {
	if !s.o.Journal || s.format.Load() < int64(firstPatchFormat) { // an older release would never purge the files
		return
	}
	j := &s.journal
	j.records = j.records[:0]
	for i := range updates {
		u := &updates[i]
		before := s.groups[u.Group]
		if before != nil && u.State != nil && u.State.Applied > before.applied {
			j.addRecord(before, u)
		}
	}
	if len(j.records) == 0 {
		return
	}
	if err := s.writeJournalFrame(); err != nil {
		s.log.Debug("cannot write the journal", "error", err) // a failed disk also fails the batch
	}
}

func (j *journal) addRecord(before *replicaLog, u *Update) {
	j.keys = j.keys[:0]
	for _, op := range u.Ops {
		j.keys = appendBytes(appendBytes(j.keys, op.Key), op.End)
	}
	for _, n := range []uint64{
		uint64(u.Group), before.generation, before.applied, uint64(before.at), u.State.Applied, uint64(u.State.At),
	} {
		j.records = binary.AppendUvarint(j.records, n)
	}
	j.records = appendBytes(j.records, j.keys)
}

func (s *Store) writeJournalFrame() error {
	j := &s.journal
	if j.size >= journalFileBytes {
		if err := errors.Join(j.close(), s.fs.Rename(s.path(journalFile), s.path(oldJournalFile))); err != nil {
			return err
		}
		j.size = 0
	}
	if j.file == nil {
		file, err := s.fs.OpenReadWrite(s.path(journalFile), vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		j.file = file
	}
	frame := appendBytes(j.keys[:0], j.records)
	frame = binary.BigEndian.AppendUint32(frame, crc32.Checksum(j.records, castagnoli))
	j.keys = frame
	if _, err := j.file.WriteAt(frame, j.size); err != nil {
		return err
	}
	j.size += int64(len(frame))
	return nil
}

func (j *journal) close() error {
	file := j.file
	if file == nil {
		return nil
	}
	j.file = nil
	return file.Close()
}

// clearJournal removes both files, which hold the keys of deleted rows.
func (s *Store) clearJournal() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	errs := []error{s.journal.close()}
	s.journal.size = 0
	for _, name := range []string{journalFile, oldJournalFile} {
		if err := s.fs.Remove(s.path(name)); !errors.Is(err, fs.ErrNotExist) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// journalFrame is the records of one Write, and the offset after them.
type journalFrame struct {
	records []byte
	end     int64
}

// eachFrame yields the frames of a file, up to the first that is torn.
func eachFrame(file []byte) iter.Seq[journalFrame] {
	return func(yield func(journalFrame) bool) {
		for d := (packed.Reader{Rest: file}); ; {
			records := d.Bytes()
			sum := d.Take(crc32.Size)
			if d.Bad || len(records) == 0 || binary.BigEndian.Uint32(sum) != crc32.Checksum(records, castagnoli) {
				return
			}
			if !yield(journalFrame{records: records, end: int64(len(file) - len(d.Rest))}) {
				return
			}
		}
	}
}
