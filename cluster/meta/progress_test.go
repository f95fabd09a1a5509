package meta

import (
	"slices"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"
)

const shardBytes = 100 << 30

// transfer simulates the meta leader while the shard of a lost node moves to node 4.
type transfer struct {
	director director
	now      time.Time
	learner  ReplicaReport
	other    ReplicaReport // another shard's learner on node 4, which receives from the same leader
}

func newTransfer() *transfer {
	s, _ := threeNodes(Node{State: Lost}, Node{Name: "n4", State: Active})
	s.Groups[0].Replicas[2].Node = 4 // the meta group has moved already
	g := &s.Groups[1]
	g.Replicas, g.Next = append(g.Replicas, Replica{ID: 4, Node: 4}), 5
	g.Move = &Move{Add: []uint64{4}, Remove: []uint64{3}, Since: testTime.UnixMilli()}
	return &transfer{
		director: director{term: 1, state: s, reports: Reports{}}, now: testTime,
		learner: ReplicaReport{Group: 1, ID: 4, Leader: 1}, other: ReplicaReport{Group: 2, ID: 4, Leader: 1},
	}
}

// advance lets a minute pass, collects reports, and returns whether the planner cancels the move.
func (x *transfer) advance() (canceled bool) {
	x.now = x.now.Add(time.Minute)
	_, reports := threeNodes(Node{State: Lost}, Node{Name: "n4", State: Active})
	leader := &reports[1].Replicas[1]
	leader.Conf = &raftpb.ConfState{Voters: []uint64{1, 2, 3}, Learners: []uint64{4}}
	leader.Behind, leader.Bytes = map[uint64]uint64{1: 0, 2: 0, 4: maxHealthyLag}, shardBytes
	reports[4] = Report{Node: 4, Incarnation: 1, Replicas: []ReplicaReport{x.learner, x.other}}
	for _, id := range []uint64{1, 2, 4} {
		report := reports[id]
		report.Asked = x.now
		x.director.recordReport(1, report)
	}
	x.director.updateProgress(x.director.state, x.director.reports, x.now)
	return slices.ContainsFunc(Plan(x.director.state, x.director.reports, x.now), func(step Step) bool {
		_, ok := step.(CancelMove)
		return ok
	})
}

func TestMoveIsCanceledOnlyWhenItStalls(t *testing.T) {
	for name, progress := range map[string]func(*transfer){
		"the snapshot arrives":      func(x *transfer) { x.learner.Staged += 1 << 20 },
		"the learner catches up":    func(x *transfer) { x.learner.Applied++ },
		"another snapshot is first": func(x *transfer) { x.other.Staged += 1 << 20 },
		"the meta leader changes":   func(x *transfer) { x.director.reports = Reports{} },
	} {
		x := newTransfer()
		for minute := range 60 {
			if progress(x); x.advance() {
				t.Fatalf("%s: canceled after %d minutes", name, minute+1)
			}
		}
		idle := time.Minute
		for !x.advance() && idle < time.Hour {
			idle += time.Minute
		}
		if want := stuckFor + time.Minute; idle != want {
			t.Errorf("%s: canceled after %v without progress, want %v", name, idle, want)
		}
	}
}

func TestProgressEstimatesRemainingTime(t *testing.T) {
	x := newTransfer()
	x.advance()
	if got, want := *x.director.lastProgress(), (Progress{Moves: 1, Bytes: shardBytes}); got != want {
		t.Errorf("at the start: %+v, want %+v", got, want)
	}
	for range 25 {
		x.learner.Staged += shardBytes / 100
		x.advance()
	}
	got := x.director.lastProgress()
	remaining := (time.Duration(got.RemainingMs) * time.Millisecond).Round(time.Minute)
	if got.Bytes != shardBytes/4*3 || got.Done < 0.24 || got.Done > 0.25 || remaining != 75*time.Minute {
		t.Errorf("after a quarter in 25 minutes: %+v", got)
	}
	if copied := viewOf(x.director.state, x.director.reports, x.now).Shards[1].Copied; copied != 0.25 {
		t.Errorf("copied %v of the shard, want 0.25", copied)
	}
}

func TestBacklogIncludesMovesThatHaveNotBegun(t *testing.T) {
	s, reports := threeNodes(Node{State: Lost}, Node{Name: "n4", State: Active})
	for group := uint32(2); group < 10; group++ {
		s.Groups = append(s.Groups, s.Groups[1])
		for _, id := range []uint64{1, 2} {
			report, replica := reports[id], reports[id].Replicas[1]
			replica.Group, replica.Bytes = group, 100
			report.Replicas = append(report.Replicas, replica)
			reports[id] = report
		}
	}
	var d director
	d.updateProgress(s, reports, testTime)
	if got, want := *d.lastProgress(), (Progress{Moves: 10, Bytes: 800}); got != want {
		t.Errorf("backlog %+v, want %+v", got, want)
	}
	s, reports = threeNodes(Node{State: Active})
	if d.updateProgress(s, reports, testTime); d.lastProgress() != nil {
		t.Errorf("a settled cluster has the backlog %+v", d.lastProgress())
	}
}
