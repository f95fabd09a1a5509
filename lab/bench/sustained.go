//go:build linux

package bench

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"
)

const (
	sustainedShare   = 0.7 // of the peak rate
	sustainedPeriods = 6
)

// sustainedMessages finds the peak rate of three nodes, and then stores messages at a share of it for a long time.
func (r *runner) sustainedMessages() error {
	return r.withPosters(func(p *posters) error {
		d := r.duration(30 * time.Minute)
		peak, err := p.runPeriod("peak rate", d/30, 0)
		if err != nil {
			return err
		}
		var periods [sustainedPeriods]*Result
		stored, rate := peak.Values["message_count"], sustainedShare*peak.Values["messages_per_s"]
		for i := range periods {
			r.bar.Show("storing messages", float64(i), sustainedPeriods)
			if periods[i], err = p.runPeriod(fmt.Sprint("period ", i+1), d/sustainedPeriods, rate); err != nil {
				return err
			}
			stored += periods[i].Values["message_count"]
		}
		res := newResult("size", fmt.Sprintf("%v of messages on %d nodes", d, len(p.nodes)))
		for _, name := range []string{"messages_per_s", "message_p99_ms"} {
			res.set(name+"_last_to_first", periods[sustainedPeriods-1].Values[name]/periods[0].Values[name])
		}
		res.atLeast("size", "messages_per_s_last_to_first", 0.8, 0.8)
		res.atMost("size", "message_p99_ms_last_to_first", 1.2, 1.2)
		res.set("offered_per_s", rate)
		res.set("messages", stored)
		res.set("table_bytes_per_message_and_node", float64(tableBytes(r.data))/float64(len(p.nodes))/stored)
		return r.done(res, p.checkStored(int(stored)))
	})
}

// runPeriod is like run, and reports the result.
func (p *posters) runPeriod(name string, d time.Duration, perSecond float64) (*Result, error) {
	res := newResult("size", name)
	got, err := p.run(d, perSecond)
	if err == nil {
		err = got.latency.put(res, "message")
	}
	if err == nil {
		res.set("messages_per_s", got.work/got.wall.Seconds())
		res.set("cpu_per_message_µs", got.microsEach())
		res.set("busy_replies", float64(got.rejected))
		var rss int64
		rss, err = residentBytes(p.nodes[0].pid)
		res.set("rss_of_a_node_MB", float64(rss)/(1<<20))
	}
	return res, p.r.done(res, err)
}

// checkStored fails unless the rooms hold as many messages as were acknowledged.
func (p *posters) checkStored(acknowledged int) error {
	stored := 0
	for room := range posterRooms {
		body, err := p.nodes[0].get(fmt.Sprintf("/v1/rooms/bench:%d", room))
		if err != nil {
			return err
		}
		var state struct{ Count int }
		err = json.NewDecoder(body).Decode(&state)
		body.Close()
		if err != nil {
			return err
		}
		stored += state.Count
	}
	if stored != acknowledged {
		return fmt.Errorf("%d messages were acknowledged, but the rooms hold %d", acknowledged, stored)
	}
	return nil
}

// tableBytes returns the size of all tables below a directory. It skips files that a compaction deletes meanwhile.
func tableBytes(dir string) (sum int64) {
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(path) == ".sst" {
			if info, err := entry.Info(); err == nil {
				sum += info.Size()
			}
		}
		return nil
	})
	return sum
}
