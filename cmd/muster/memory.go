package main

import (
	"fmt"
	"math"
	"os"
	"runtime/debug"

	"muster/node"
	"muster/node/capacity"
)

// Shares of a container's memory. The rest is for the kernel's socket buffers, which count there, too.
const (
	heapShare  = 0.8
	cacheShare = 1.0 / 8
)

// followContainer fills in the memory settings that nobody has set: Go's own variables GOGC and GOMEMLIMIT count first,
// then the limit of the container.
func (c *Config) followContainer(from sources, container func() (uint64, error)) {
	if from["gogc"] == "default" && os.Getenv("GOGC") != "" {
		c.GOGC, from["gogc"] = collectorPercent(), "GOGC"
	}
	limit, err := container()
	limited := err == nil && limit > 0
	if from["gomemlimit"] == "default" {
		if text := os.Getenv("GOMEMLIMIT"); text != "" {
			c.GOMEMLIMIT, from["gomemlimit"] = text, "GOMEMLIMIT"
		} else if limited {
			c.GOMEMLIMIT, from["gomemlimit"] = mebibytes(float64(limit)*heapShare), "container"
		}
	}
	if limited && from["max-memory"] == "default" {
		c.MaxMemory, from["max-memory"] = mebibytes(float64(limit)), "container"
	}
	if cache, _ := node.ParseBytes("cache", c.Cache); limited && from["cache"] == "default" &&
		float64(limit)*cacheShare < float64(cache) {
		c.Cache, from["cache"] = mebibytes(max(float64(limit)*cacheShare, node.MinCache)), "container"
	}
}

func mebibytes(n float64) string { return fmt.Sprintf("%dMiB", max(1, int64(n)>>20)) }

// collectorPercent is the percentage in force; -1: the collector is off.
func collectorPercent() int {
	percent := debug.SetGCPercent(100)
	debug.SetGCPercent(percent)
	return percent
}

// limitMemory gives the runtime its goals. What comes from a variable of the runtime itself is in force already.
func limitMemory(cfg Config, from sources) {
	if from["gogc"] != "GOGC" {
		debug.SetGCPercent(cfg.GOGC)
	}
	if from["gomemlimit"] == "GOMEMLIMIT" {
		return
	}
	if limit, _ := node.ParseBytes("gomemlimit", cfg.GOMEMLIMIT); limit > 0 {
		debug.SetMemoryLimit(limit)
	}
}

// minHeapRoom is how far the collector's goal must exceed the cache to count as a limit. A lower goal only asks the
// collector to work hard, and a node could exceed it without any clients.
const minHeapRoom = 128 << 20

// heapLimit returns node.Config.HeapLimit for the collector's goal. A node that needs more than that goal collects
// garbage all the time, so it is better off rejecting clients. A max-memory that was given takes precedence.
func heapLimit(cfg Config, from sources, goal int64) int64 {
	cache, _ := node.ParseBytes("cache", cfg.Cache)
	given := from["max-memory"] != "default" && from["max-memory"] != "container"
	switch {
	case given || goal == math.MaxInt64 || goal < cache+minHeapRoom:
		return 0
	case from["gomemlimit"] == "container": // heapShare leaves room for the program
		return goal
	}
	return capacity.WithoutProgram(goal)
}
