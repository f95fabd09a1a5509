//go:build linux

package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"
)

const (
	threadRoom     = "ask:threads"
	threadCount    = 10
	threadAskers   = 20
	clearingAskers = 5                // they clear the room, and so cannot read the parents
	askPause       = 10 * time.Second // the longest between two questions of one user
)

func askerName(i int) string { return fmt.Sprint("asker", i) }

// startBotThreads is startBots for the scenario bot-threads.
func (c *campaign) startBotThreads(work, ctx context.Context, urls []string) (check func() []verdict) {
	members := []string{botUser}
	for i := range threadAskers {
		members = append(members, askerName(i))
	}
	create := `{"room":%q,"members":["%s"],"settings":{"threads":true}}`
	c.postOrFail(ctx, "/v1/rooms", fmt.Sprintf(create, threadRoom, strings.Join(members, `","`)), new(struct{}))
	threads := make([]botRoom, threadCount)
	for i := range threads {
		threads[i] = botRoom{
			id: threadRoom, thread: c.postAs(ctx, i, "messages", `"body":"a topic"`),
			questions: map[int64]time.Duration{}, stops: map[int64]time.Duration{}, cleared: map[int64]bool{},
		}
	}
	for asker := range clearingAskers {
		c.postAs(ctx, asker, "clear", `"offset":0`)
	}
	var asking sync.WaitGroup
	for asker := range threadAskers {
		asking.Go(func() {
			rnd := c.load.newRand(3<<20 + uint64(asker))
			for sleep(work, time.Duration(rnd.Int64N(int64(askPause)))) {
				c.askInThread(ctx, threads[rnd.IntN(threadCount)], asker, rnd)
			}
		})
	}
	return func() []verdict {
		asking.Wait()
		verdicts := c.checkBots(ctx, urls, threads)
		return append(verdicts, checkContexts(threads))
	}
}

// askInThread asks a question. Some askers first tell the bot a secret, and some stop their question.
func (c *campaign) askInThread(ctx context.Context, r botRoom, asker int, rnd *rand.Rand) {
	if rnd.IntN(4) == 0 {
		c.postAs(ctx, asker, "messages", `"body":"a secret","reply_to":%d,"only":{"users":[%q]}`, r.thread, botUser)
	}
	offset := c.postAs(ctx, asker, "messages", `"body":"why?","reply_to":%d,"mentions":[%q]`, r.thread, botUser)
	c.withLock(func() {
		r.questions[offset] = c.now()
		r.cleared[offset] = asker < clearingAskers
	})
	if rnd.IntN(5) == 0 {
		sleep(ctx, time.Duration(rnd.IntN(4))*wordInterval)
		c.postAs(ctx, asker, "stop", `"question":%d`, offset)
		c.withLock(func() { r.stops[offset] = c.now() })
	}
}

// postAs sends a request about the room with an asker's own rights, and returns the offset in its response.
func (c *campaign) postAs(ctx context.Context, asker int, route, fields string, args ...any) int64 {
	var reply struct{ Offset int64 }
	path := fmt.Sprintf("/v1/rooms/%s/%s?user=%s&rights=user", threadRoom, route, askerName(asker))
	c.postOrFail(ctx, path, fmt.Sprintf(`{"client_id":%q,%s}`, newID(), fmt.Sprintf(fields, args...)), &reply)
	return reply.Offset
}
