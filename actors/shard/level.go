package shard

import (
	"errors"
	"slices"

	"muster/actors/row"
	"muster/internal/release"
)

// checkLevel returns an error if the proposal stores a kind of row that some node of the cluster cannot read yet.
// Deleting such a row is harmless.
func (p *Proposal) checkLevel() error {
	cfg := p.storage.shard.Config
	level := cfg.Level()
	if level >= release.Current || cfg.RowSince == nil {
		return nil
	}
	check := func(w row.Write) error {
		if w.Value == nil {
			return nil
		}
		kind, need := cfg.RowSince(w.Key)
		return level.Require(need, kind)
	}
	for _, w := range p.Writes {
		if err := check(w); err != nil {
			// A deferred write may be lost, and this one would otherwise block every later proposal.
			p.deferred = slices.DeleteFunc(p.deferred, func(w row.Write) bool { return check(w) != nil })
			return err
		}
	}
	return nil
}

// Explain returns the message with which to reject a command, as UNAVAILABLE, after an error of Proposal.Propose.
func Explain(err error) string {
	if errors.Is(err, ErrNoRoom) {
		return DiskFull
	}
	return err.Error()
}
