package main

import (
	"fmt"
	"muster/node"
	"os"
	"runtime/debug"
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
