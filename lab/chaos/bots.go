//go:build linux

package chaos

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"sync"
	"time"

	api "muster/clients/go/backend"
)

const (
	botQuestions = 1000
	botRooms     = 100
	botAskers    = 16 // bounds the questions in flight, whose retries would keep a slow cluster from recovering
)

// startBots starts the bot's workers, and asks questions evenly over the campaign's length. Once work ends, it asks the
// rest at once. Call check after the cluster has settled. It also stops the workers.
func (c *campaign) startBots(work, ctx context.Context) (check func() []verdict) {
	if !c.scenario.bots {
		return func() []verdict { return nil }
	}
	var urls []string
	for _, p := range c.load.frontends {
		urls = append(urls, p.api())
	}
	c.startWorkers(urls)
	if c.scenario.botThreads {
		return c.startBotThreads(work, ctx, urls)
	}
	rooms := make([]botRoom, botRooms)
	for i := range rooms {
		rooms[i] = botRoom{id: fmt.Sprint("ask:", i), questions: map[int64]time.Duration{}}
		body := fmt.Sprintf(`{"room":%q,"members":["asker%d",%q]}`, rooms[i].id, i, botUser)
		c.postOrFail(ctx, "/v1/rooms", body, new(struct{}))
	}
	var asking sync.WaitGroup
	begin := time.Now()
	for asker := range time.Duration(botAskers) {
		asking.Go(func() {
			rnd := c.load.newRand(3<<20 + uint64(asker))
			for n := asker; n < botQuestions; n += botAskers {
				sleep(work, time.Until(begin.Add(c.opt.Length*n/botQuestions)))
				if i := rnd.IntN(len(rooms)); !c.askBot(ctx, rooms[i], fmt.Sprint("asker", i)) {
					return
				}
			}
		})
	}
	return func() []verdict {
		asking.Wait()
		return c.checkBots(ctx, urls, rooms)
	}
}

// startWorkers starts the worker processes. Each prefers another frontend.
func (c *campaign) startWorkers(urls []string) {
	c.workers = map[string]*node{}
	perQuestion := fmt.Sprint("--per-question=", c.scenario.botThreads)
	for i, name := range workerNames {
		first := i % len(urls)
		c.workers[name] = &node{
			nodeSpec: nodeSpec{name: name}, crashed: c.crashed,
			logFile: filepath.Join(c.dir, "logs", name+".log"),
			args:    slices.Concat([]string{"chaos-worker", perQuestion, name}, urls[first:], urls[:first]),
		}
		if err := c.workers[name].start(); err != nil {
			c.failf("%v", err)
		}
	}
}

func (c *campaign) postOrFail(ctx context.Context, path, body string, reply any) bool {
	limited, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	ok := c.load.retryCall(limited, http.MethodPost, path, body, reply)
	if !ok && ctx.Err() == nil {
		c.failf("POST %s did not succeed within %v", path, sendTimeout)
	}
	return ok
}

func (c *campaign) askBot(ctx context.Context, r botRoom, user string) bool {
	var sent struct{ Offset int64 }
	body := fmt.Sprintf(`{"client_id":%q,"body":"why?"}`, newID())
	if !c.postOrFail(ctx, "/v1/rooms/"+r.id+"/messages?user="+user, body, &sent) {
		return false
	}
	c.withLock(func() { r.questions[sent.Offset] = c.now() })
	return true
}

// checkBots waits for the last answers, stops the workers, and checks what is stored after that.
func (c *campaign) checkBots(ctx context.Context, urls []string, rooms []botRoom) []verdict {
	settling, cancel := context.WithTimeout(ctx, c.opt.Settle)
	defer cancel()
	for c.readAnswers(settling, urls, rooms) != nil || len(checkAnswers(rooms).Violations) > 0 {
		if !sleep(settling, time.Second) {
			break
		}
	}
	for _, w := range c.workers {
		if err := w.stop(stopTimeout); err != nil {
			c.failf("%v", err)
		}
	}
	if err := c.readAnswers(ctx, urls, rooms); err != nil && ctx.Err() == nil {
		c.failf("read the bot's answers: %v", err)
	}
	verdicts := []verdict{checkAnswers(rooms)}
	if slices.ContainsFunc(c.faults, faultSpan.hitsWorker) {
		v, measure := checkTakeovers(rooms, c.faults)
		verdicts, c.measures = append(verdicts, v), append(c.measures, measure)
	}
	return verdicts
}

// readAnswers sets the answers of each room from its history.
func (c *campaign) readAnswers(ctx context.Context, urls []string, rooms []botRoom) error {
	client, err := api.New(api.Options{URLs: urls, Key: apiKey})
	if err != nil {
		return err
	}
	defer client.Close()
	for i := range rooms {
		r := &rooms[i]
		r.answers = nil
		for m, err := range client.AllHistory(ctx, r.id, api.HistoryRequest{Oldest: true}) {
			if err != nil {
				return err
			}
			if j := slices.IndexFunc(r.answers, func(a botAnswer) bool { return a.offset == m.Edits }); j >= 0 {
				r.answers[j].ended = time.UnixMilli(m.At).Sub(c.start)
			}
			if m.From != botUser || m.Edits != 0 || m.Body == nil || m.ReplyTo != r.thread {
				continue
			}
			a := botAnswer{offset: m.Offset, text: m.Text, outcome: m.Outcome}
			if json.Unmarshal(m.Body, &a.answerBody) != nil || len(a.Questions) == 0 {
				return fmt.Errorf("%s: answer %d has the body %s", r.id, m.Offset, m.Body)
			}
			a.started = a.Started.Sub(c.start)
			r.answers = append(r.answers, a)
		}
	}
	return nil
}
