package usage

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"muster/actors/link"
	"muster/cluster/stream"
	"muster/persistence"
)

const (
	inventoryTimeout = 2 * time.Second  // for a node to list its shards
	retentionTimeout = 3 * time.Second  // for a node to read a RetentionPage
	reportTimeout    = 25 * time.Second // for the whole report; the HTTP server allows 30 s
)

// A Core is a core node that a report covers.
type Core struct {
	Name string
	// Call passes a request to Serve on that node's Meter.
	Call func(ctx context.Context, request []byte) ([]byte, error)
}

// request asks a node for the measurement of a shard or, without a shard, for its inventory or its files.
type request struct {
	Shard *uint32 `json:"shard,omitempty"`
	Query Query   `json:"query"`
	Files bool    `json:"files,omitempty"`
}

// Serve answers a request from Gather.
func (m *Meter) Serve(ctx context.Context, encoded []byte) ([]byte, error) {
	var r request
	err := json.Unmarshal(encoded, &r)
	if err != nil {
		return nil, err
	}
	var response any
	if r.Files {
		response, err = m.store.FileTotals(ctx)
	} else if r.Shard == nil {
		response, err = m.inventory()
	} else {
		response, err = m.measure(ctx, *r.Shard, r.Query)
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(response)
}

// source is a core node during one report.
type source struct {
	Core
	inventory *inventory // nil if the node did not report
	files     persistence.FileTotals
	slots     chan struct{} // limits the requests in flight to the node's maxScans

	mu  sync.Mutex
	err error // the first failure
}

// ask sends a request and decodes the response. It records a failure and returns false.
func (s *source) ask(ctx context.Context, r request, response any) bool {
	s.slots <- struct{}{}
	defer func() { <-s.slots }()
	encoded, err := json.Marshal(r)
	if err == nil {
		encoded, err = s.Call(ctx, encoded)
	}
	if err == nil {
		err = json.Unmarshal(encoded, response)
	}
	if err == nil {
		return true
	}
	err = explain(err)
	if r.Shard != nil {
		err = fmt.Errorf("shard %d: %w", *r.Shard, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = cmp.Or(s.err, err)
	return false
}

// explain rewords the errors of the transport for an operator.
func explain(err error) error {
	switch {
	case errors.Is(err, stream.ErrDown), errors.Is(err, stream.ErrLost):
		return errors.New("the node is unreachable")
	case errors.Is(err, context.DeadlineExceeded):
		return errors.New("the node did not respond in time")
	}
	return err
}

// Gather builds the report for the cluster that consists of cores. It measures the most current replica of each shard,
// and falls back to the others. Failures are part of the report.
func Gather(ctx context.Context, cores []Core, query Query) DiskUsage {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()
	sources := takeInventories(ctx, cores)

	report := DiskUsage{MissingShards: []uint32{}, Shards: []ShardUsage{}, Rooms: []RoomUsage{}}
	apps := appTotals{}
	var mu sync.Mutex
	var measuring sync.WaitGroup
	for shard := range uint32(link.Shards) {
		measuring.Go(func() {
			found, node, ok := measureShard(ctx, sources, shard, query)
			mu.Lock()
			defer mu.Unlock()
			if !ok {
				report.MissingShards = append(report.MissingShards, shard)
				return
			}
			report.Total.add(found.Total)
			report.Shards = append(report.Shards, ShardUsage{Shard: shard, Node: node, UsageTotals: found.Total})
			report.Rooms = largestRooms(append(report.Rooms, found.Rooms...), query.Limit)
			report.FileRooms = largestFileRooms(append(report.FileRooms, found.FileRooms...), query.Limit)
			for app, total := range found.Apps {
				apps.add(app, total)
			}
		})
	}
	for _, s := range sources {
		if s.inventory != nil {
			measuring.Go(func() { s.ask(ctx, request{Files: true}, &s.files) })
		}
	}
	measuring.Wait()

	slices.Sort(report.MissingShards)
	slices.SortFunc(report.Shards, func(a, b ShardUsage) int {
		return cmp.Or(compareTotals(a.UsageTotals, b.UsageTotals), cmp.Compare(a.Shard, b.Shard))
	})
	report.AppCount, report.Apps = len(apps), apps.sorted()[:min(len(apps), query.Limit)]
	report.Nodes = describeNodes(sources)
	return report
}

func takeInventories(ctx context.Context, cores []Core) []*source {
	ctx, cancel := context.WithTimeout(ctx, inventoryTimeout)
	defer cancel()
	sources := make([]*source, len(cores))
	var asking sync.WaitGroup
	for i, core := range cores {
		s := &source{Core: core, slots: make(chan struct{}, maxScans)}
		sources[i] = s
		asking.Go(func() {
			if inv := new(inventory); s.ask(ctx, request{}, inv) {
				s.inventory = inv
			}
		})
	}
	asking.Wait()
	return sources
}

// measureShard tries the replicas of a shard, the most current first.
func measureShard(ctx context.Context, sources []*source, shard uint32, query Query) (measurement, string, bool) {
	var holders []*source
	for i := range sources {
		s := sources[(i+int(shard))%len(sources)] // spreads the work over replicas that are equally current
		if s.inventory == nil {
			continue
		}
		if _, holds := s.inventory.Applied[shard]; holds {
			holders = append(holders, s)
		}
	}
	slices.SortStableFunc(holders, func(a, b *source) int {
		return cmp.Compare(b.inventory.Applied[shard], a.inventory.Applied[shard])
	})
	for _, s := range holders {
		var found measurement
		if s.ask(ctx, request{Shard: &shard, Query: query}, &found) {
			return found, s.Name, true
		}
	}
	return measurement{}, "", false
}

func describeNodes(sources []*source) []NodeUsage {
	nodes := make([]NodeUsage, len(sources))
	for i, s := range sources {
		nodes[i].Name, nodes[i].Files, nodes[i].FileBytes = s.Name, uint64(s.files.Files), uint64(s.files.FileBytes)
		if inv := s.inventory; inv != nil {
			nodes[i].UsedBytes, nodes[i].FreeBytes, nodes[i].Low = &inv.UsedBytes, inv.FreeBytes, inv.Low
		}
		if s.err != nil {
			nodes[i].Error = s.err.Error()
		}
	}
	used := func(n NodeUsage) uint64 { return *cmp.Or(n.UsedBytes, new(uint64)) }
	slices.SortFunc(nodes, func(a, b NodeUsage) int {
		return cmp.Or(cmp.Compare(used(b), used(a)), cmp.Compare(a.Name, b.Name))
	})
	return nodes
}
