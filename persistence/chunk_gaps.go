package persistence

import "slices"

// maxGapChunks limits a run of changed chunks that is patched, because a restore holds all of its rows in memory.
const maxGapChunks = 64

// chunkSink receives the chunks of one group in order.
type chunkSink interface {
	add(c chunk) error
	finish() error
}

// cachePatcher patches each chunk with what the chunk cache knows of it.
type cachePatcher struct {
	out      *backupEncoder
	previous *chunkIndex
}

func (p cachePatcher) add(c chunk) error {
	if c.rows != nil {
		c.patch = p.out.newPatch(c, p.previous)
	}
	return p.out.add(c)
}

func (cachePatcher) finish() error { return nil }

// gapPatcher patches chunks without knowing where the base was cut. Unchanged chunks are found by their hash. The
// changed ones between two of them, a gap, can only come from the base's chunks between the same two.
type gapPatcher struct {
	out     *backupEncoder
	written *writtenKeys
	gap     []chunk
}

func (g *gapPatcher) add(c chunk) error {
	if position, ok := g.out.findReusable(c.hash); ok {
		if err := g.closeGap(position); err != nil {
			return err
		}
		return g.out.add(c)
	}
	c.rows = slices.Clone(c.rows)
	g.gap = append(g.gap, c)
	if len(g.gap) <= maxGapChunks {
		return nil
	}
	oldest := g.gap[0]
	g.gap = slices.Delete(g.gap, 0, 1)
	return g.out.add(oldest)
}

func (g *gapPatcher) finish() error { return g.closeGap(len(g.out.base.groups[g.out.group])) }

// closeGap writes the gap, which ends before a position in the base. Its first patch takes all of the base's chunks.
func (g *gapPatcher) closeGap(end int) error {
	for _, c := range g.gap {
		if end-g.out.nextReuse <= maxGapChunks {
			p := emptyPatch(c)
			p.from = uint64(g.out.nextReuse)
			p.to = uint64(end)
			p.written = g.written.filter(p.first, p.last)
			c.patch = p.withRowsOf(c)
		}
		if err := g.out.add(c); err != nil {
			return err
		}
	}
	g.gap = nil
	return nil
}
