package cluster

import (
	"encoding/binary"
	"errors"
	"fmt"

	"muster/persistence"
	"muster/persistence/packed"
)

const (
	commandVersion = 1
	maxCommand     = 1 << 20  // bytes of one proposal
	maxGrouped     = 64 << 10 // bytes of several proposals in one entry
)

// ErrCommand means that an entry's payload is not a command that this build can decode.
var ErrCommand = errors.New("cluster: invalid command")

// unsupportedError returns the error for an unknown version or kind in an entry or in snapshot metadata. If a newer
// build wrote the value, the error explains that.
func unsupportedError(what string, found, known byte) error {
	if found <= known {
		return ErrCommand
	}
	return fmt.Errorf("%w: found %s %d, but this build supports up to %d; run the newer build that wrote it",
		ErrCommand, what, found, known)
}

// command is the payload of an entry: a shard's proposals from one turn. In its encoding, numbers are uvarints and byte
// strings have a length prefix:
//
//	version 1 · term · shard time (zigzag) · seq of the last proposal · checkpoint index [· its hash, 8 bytes]
//	· number of ops · ops: kind, key [, value or end]
type command struct {
	term       uint64
	at         int64
	seq        uint64
	checkpoint checkpoint
	ops        []persistence.Op
}

// checkpoint is the log's rolling hash up to an index. Index 0 means no checkpoint.
type checkpoint struct{ index, hash uint64 }

const (
	opPut = iota
	opDelete
	opDeleteRange
	lastOp = opDeleteRange
)

// sizeOf estimates the encoded size of a command with these ops, rounding up slightly.
func sizeOf(ops []persistence.Op) int64 {
	n := int64(32)
	for i := range ops {
		n += 8 + int64(len(ops[i].Key)+len(ops[i].End)+len(ops[i].Value))
	}
	return n
}

func (c *command) encode() []byte {
	b := make([]byte, 0, sizeOf(c.ops)+32)
	b = append(b, commandVersion)
	b = binary.AppendUvarint(b, c.term)
	b = binary.AppendVarint(b, c.at)
	b = binary.AppendUvarint(b, c.seq)
	b = binary.AppendUvarint(b, c.checkpoint.index)
	if c.checkpoint.index != 0 {
		b = binary.BigEndian.AppendUint64(b, c.checkpoint.hash)
	}
	b = binary.AppendUvarint(b, uint64(len(c.ops)))
	for i := range c.ops {
		op := &c.ops[i]
		switch {
		case op.End != nil:
			b = appendBytes(appendBytes(append(b, opDeleteRange), op.Key), op.End)
		case op.Value == nil:
			b = appendBytes(append(b, opDelete), op.Key)
		default:
			b = appendBytes(appendBytes(append(b, opPut), op.Key), op.Value)
		}
	}
	return b
}

func appendBytes(b, p []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(p))), p...)
}

// decodeCommand decodes an entry's payload. The result can share b's memory.
func decodeCommand(b []byte) (c command, err error) {
	if b, err = decompressCommand(b); err != nil {
		return c, err
	}
	r := packed.Reader{Rest: b}
	if v := r.Byte(); v != commandVersion {
		return c, unsupportedError("version", v, commandVersion)
	}
	c.term, c.at, c.seq, c.checkpoint.index = r.Uvarint(), r.Varint(), r.Uvarint(), r.Uvarint()
	if c.checkpoint.index != 0 {
		c.checkpoint.hash = r.Uint64()
	}
	n := r.Uvarint()
	if n > uint64(len(r.Rest))/2 { // an op has at least two bytes
		return command{}, ErrCommand
	}
	c.ops = make([]persistence.Op, 0, n)
	for range n {
		kind := r.Byte()
		op := persistence.Op{Key: r.Bytes()}
		switch kind {
		case opPut:
			op.Value = r.Bytes()
		case opDelete:
		case opDeleteRange:
			op.End = r.Bytes()
		default:
			return command{}, unsupportedError("change kind", kind, lastOp)
		}
		c.ops = append(c.ops, op)
	}
	if !r.Done() {
		return command{}, ErrCommand
	}
	return c, nil
}

// snapshotVersion is the format version of a snapshot's metadata.
const snapshotVersion = 1

// encodeSnapshotData encodes a snapshot's Data field: hash, shard time, generation and members. The receiver appends
// the sender's node ID.
func encodeSnapshotData(s *persistence.State) []byte {
	b := binary.BigEndian.AppendUint64([]byte{snapshotVersion}, s.Hash)
	b = binary.AppendVarint(b, s.At)
	b = binary.AppendUvarint(b, s.Generation)
	return appendMembers(b, s.Members)
}

func decodeSnapshotData(b []byte) (s persistence.State, from uint64, err error) {
	r := packed.Reader{Rest: b}
	if v := r.Byte(); v != snapshotVersion {
		return s, 0, unsupportedError("snapshot version", v, snapshotVersion)
	}
	s.Hash, s.At, s.Generation, s.Members, from = r.Uint64(), r.Varint(), r.Uvarint(), readMembers(&r), r.Uvarint()
	if !r.Done() {
		return persistence.State{}, 0, ErrCommand
	}
	return s, from, nil
}

// appendMembers encodes a member list, for a snapshot or for the context of a configuration change that adds learners.
func appendMembers(b []byte, ms []persistence.Member) []byte {
	b = binary.AppendUvarint(b, uint64(len(ms)))
	for _, m := range ms {
		b = binary.AppendUvarint(binary.AppendUvarint(b, m.Replica), m.Node)
	}
	return b
}

func readMembers(r *packed.Reader) (ms []persistence.Member) {
	n := r.Uvarint()
	if n > uint64(len(r.Rest))/2 {
		r.Fail()
		return nil
	}
	for range n {
		ms = append(ms, persistence.Member{Replica: r.Uvarint(), Node: r.Uvarint()})
	}
	return ms
}
