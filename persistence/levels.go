package persistence

import (
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
)

// configureLevels sets the shape of the LSM tree. None of it is part of the storage format.
//
// Each flush adds a little to every active room, so a compaction overlaps and rewrites nearly all of the next level.
// Small steps between the levels halve that work, compared with Pebble's defaults, but a read visits more levels.
func configureLevels(o *pebble.Options) {
	o.L0CompactionThreshold = 6 // three sublevels, because Pebble counts each twice
	o.LBaseMaxBytes = 16 << 20
	o.Experimental.LevelMultiplier = 4
	// Pebble would double the size at each level, but large tables make it costly to reclaim space.
	for i, mib := range []int64{2, 4, 6, 10, 16, 24, 48} {
		o.TargetFileSizes[i] = mib << 20
	}
	for i := range o.Levels {
		o.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
		o.Levels[i].IndexBlockSize = 256 << 10 // one level of index: a Get reads one block less
	}
}
