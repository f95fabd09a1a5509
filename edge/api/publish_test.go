package api

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/clients/wire"
)

func publishMany(t *testing.T, a *API, users int) []Published {
	names := make([]string, users)
	for i := range names {
		names[i] = fmt.Sprint("u", i)
	}
	w := do(a, newRequest("POST", "/v1/publish", fmt.Sprintf(
		`{"users":["%s"],"client_id":"0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e55","body":1}`, strings.Join(names, `","`))))
	var r publishReply
	if err := json.Unmarshal(w.Body.Bytes(), &r); err != nil || w.Code != 200 || len(r.Results) != users {
		t.Fatalf("%v: %d %.200s", err, w.Code, w.Body)
	}
	return r.Results
}

// An announcement that takes long is not a long answer: what is not stored soon is refused, and was not tried.
func TestPublishSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		core := newFake(t)
		a := newAPI(t, callerFunc(func(ctx context.Context, up *link.Up) (*link.Down, error) {
			time.Sleep(50 * time.Millisecond)
			return core.Call(ctx, up)
		}))
		began, stored := time.Now(), 0
		for i, r := range publishMany(t, a, 1000) {
			switch {
			case r.Error == nil:
				stored++
			case r.Error.Code != uint32(wire.CodeBusy) || !r.Error.Retryable || r.Error.RetryAfterMs == 0:
				t.Fatalf("%d: %+v", i, r.Error)
			case i < 64:
				t.Fatalf("the first are refused: %d", i)
			}
		}
		if took := time.Since(began); took > 300*time.Millisecond || stored < 150 || stored == 1000 ||
			stored != len(core.sent) {
			t.Fatalf("%d stored, %d tried, in %v", stored, len(core.sent), took)
		}
	})
}

// A core that has too much to do says so, and so does the answer, soon. Others are served meanwhile.
func TestPublishBusy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		core := newFake(t)
		core.refused["u1"] = link.Code_BUSY
		began := time.Now()
		r := publishMany(t, newAPI(t, core), 3)
		if r[0].Error != nil || r[1].Error == nil || r[1].Error.Name != "BUSY" || r[2].Error != nil {
			t.Fatalf("%+v", r)
		}
		if took := time.Since(began); took < publishStartWindow || took > time.Second || len(core.sent) < 4 {
			t.Fatalf("%v, %d tries", took, len(core.sent))
		}
	})
}

// An empty word is none, as over the socket: a Go backend sends one for a field that it has not set.
func TestPublishEmptyWords(t *testing.T) {
	const entry = `{"users":["ann"],"client_id":"0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e55","body":1`
	core := newFake(t)
	a := newAPI(t, core)
	for words, want := range map[string]int{
		``: 200, `,"class":""`: 200, `,"ack_mode":""`: 200, `,"class":"first"`: 400, `,"ack_mode":"all"`: 400,
	} {
		if w := do(a, newRequest("POST", "/v1/publish", entry+words+"}")); w.Code != want {
			t.Errorf("%s: %d %s", words, w.Code, w.Body)
		}
	}
	for _, up := range core.sent {
		if got, want := up.GetAct().GetPublish(), core.sent[0].GetAct().GetPublish(); !proto.Equal(got, want) {
			t.Errorf("%v, and %v", got, want)
		}
	}
}

func TestPublishWithoutClientIDGetsANewOne(t *testing.T) {
	core := newFake(t)
	a := newAPI(t, core)
	for range 2 {
		if w := do(a, newRequest("POST", "/v1/publish", `{"users":["ann"],"body":1}`)); w.Code != 200 {
			t.Fatalf("%d %s", w.Code, w.Body)
		}
	}
	if first := core.sent[0].GetAct().GetPublish(); proto.Equal(first, core.sent[1].GetAct().GetPublish()) {
		t.Errorf("the second request is a duplicate of the first: %v", first)
	}
}

func TestRepeatedPublishMakesProgress(t *testing.T) {
	for _, overloaded := range []int{0, 300} { // the first users, who always get BUSY
		synctest.Test(t, func(t *testing.T) {
			core := newFake(t)
			for i := range overloaded {
				core.refused[fmt.Sprint("u", i)] = link.Code_BUSY
			}
			a := newAPI(t, callerFunc(func(ctx context.Context, up *link.Up) (*link.Down, error) {
				time.Sleep(50 * time.Millisecond)
				return core.Call(ctx, up)
			}))
			for try, done := 1, 0; done < 1000-overloaded; try++ {
				before := done
				done = 0
				for _, r := range publishMany(t, a, 1000) {
					done += bit(r.Error == nil)
				}
				if done < min(before+link.Shards/2, 1000-overloaded) {
					t.Fatalf("try %d has reached %d users, and the one before %d", try, done, before)
				}
			}
		})
	}
}
