package archive

import (
	"google.golang.org/protobuf/proto"

	"muster/actors/kernel"
)

// A step is atomic only if its writes stay below 1 MiB. The difference from maxStepBytes is for one more message and
// its parent, which are rewritten whole.
const (
	maxStepBytes = 768 << 10
	keyBytes     = 300  // a row's key with the longest IDs
	messageBytes = 600  // a message to a conversation list
	userBytes    = 2000 // all that naming one user can write
)

// stepSize estimates what a step stores. It measures each row once, after the record that has first written it.
type stepSize struct {
	measured int // the number of writes in bytes
	bytes    int
}

// fits reports whether the step has room for a record with a cost; see Message.Cost.
func (s *stepSize) fits(out *kernel.Output, cost int) bool {
	for _, put := range out.Writes[s.measured:] {
		s.bytes += keyBytes + len(put.ID) + proto.Size(put.Value)
	}
	s.measured = len(out.Writes)
	return s.bytes+len(out.Messages)*messageBytes+cost*userBytes <= maxStepBytes
}
