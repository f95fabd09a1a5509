//go:build linux

package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	roomsPerPhone = 10
	phonesPerRoom = 500
	matchInterval = 250 * time.Millisecond
	pushStall     = time.Minute // without a chat notification, after which a run fails
)

// push sends a burst of chat notifications through a slow provider, while pairs of players are matched. It runs this
// build and then an earlier release.
func (r *runner) push() error {
	if r.opt.URL != "" {
		return errors.New("push starts its own servers and does not accept --url")
	}
	release, err := findProgram(r.opt.Release, "muster-release")
	if err != nil {
		return fmt.Errorf("%w: run `make release-binary`, or give the path of an earlier build with --release", err)
	}
	phones := max(r.conns(100_000)/roomsPerPhone, 1)
	res := newResult("push", fmt.Sprintf("%d chat notifications, %v of latency", phones*roomsPerPhone, providerLatency))
	for side, name := range builds {
		r.place.program = [2]string{"", release}[side]
		err := r.pushTurn(res, name, phones)
		if r.place.program = ""; err != nil {
			return r.done(res, fmt.Errorf("%s: %w", name, err))
		}
	}
	res.set(releaseRatio, res.Values["this_chat_per_s"]/res.Values["release_chat_per_s"])
	res.atLeast("push", releaseRatio, 3, 2)
	res.atMost("push", "this_match_max_ms", 1000, 2000)
	res.atMost("push", "this_players_not_told", 0, 0)
	return r.done(res, nil)
}

// pushRun is one build's turn.
type pushRun struct {
	*target
	provider *pushProvider
	phones   int
	queued   map[string]time.Time // by a player's token: when the request for their pair's second ticket began
}

func (r *runner) pushTurn(res *Result, name string, phones int) (err error) {
	dir, err := os.MkdirTemp("", "muster-bench-push")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	p := &pushRun{phones: phones, queued: map[string]time.Time{}}
	if p.provider, err = startPushProvider(dir); err != nil {
		return err
	}
	defer p.provider.Close()
	p.target, err = r.server("--apns", p.provider.setting, "--pools", "duel:max=2",
		"--room-defaults", "duel:lobby.group=game")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.stop()) }()
	rooms := (phones + phonesPerRoom - 1) / phonesPerRoom * roomsPerPhone
	if err := inParallel(r.ctx, phones, 16, p.registerPhone); err != nil {
		return err
	}
	if err := inParallel(r.ctx, rooms, 1, p.createRoom); err != nil {
		return err
	}
	if err := p.awaitIdle(r.ctx); err != nil {
		return err
	}
	cpu := p.cpu()
	running, ctx := errgroup.WithContext(r.ctx)
	running.Go(func() error { return inParallel(ctx, rooms, 2, p.sendMessage) })
	running.Go(func() error { return p.matchPlayers(ctx) })
	if err := running.Wait(); err != nil {
		return err
	}
	res.set(name+"_cpu_per_notification_µs", float64((p.cpu()-cpu).Microseconds())/float64(phones*roomsPerPhone))
	p.report(res, name)
	return nil
}

func inParallel(ctx context.Context, n, parallel int, do func(ctx context.Context, i int) error) error {
	running, ctx := errgroup.WithContext(ctx)
	running.SetLimit(parallel)
	for i := 0; i < n && ctx.Err() == nil; i++ {
		running.Go(func() error { return do(ctx, i) })
	}
	return running.Wait()
}

// post calls the HTTP API, and repeats the request while the server is busy.
func (p *pushRun) post(ctx context.Context, path, body string) error {
	for {
		reply, err := p.ask(http.MethodPost, "/v1"+path, body)
		if err == nil {
			_, _ = io.Copy(io.Discard, reply)
			return reply.Close()
		}
		if !errors.Is(err, errBusy) || ctx.Err() != nil {
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func pushToken(user int) string { return fmt.Sprintf("%064x", user) }

func (p *pushRun) registerPhone(ctx context.Context, user int) error {
	return p.post(ctx, "/users/"+userName(user)+"/devices/phone", `{"provider":"apns","token":"`+pushToken(user)+`"}`)
}

func (p *pushRun) createRoom(ctx context.Context, room int) error {
	members, first := []string{fmt.Sprintf(`"author%d"`, room)}, room/roomsPerPhone*phonesPerRoom
	for user := first; user < min(first+phonesPerRoom, p.phones); user++ {
		members = append(members, `"`+userName(user)+`"`)
	}
	return p.post(ctx, "/rooms", fmt.Sprintf(`{"room":"team:%d","members":[%s]}`, room, strings.Join(members, ",")))
}

func (p *pushRun) sendMessage(ctx context.Context, room int) error {
	return p.post(ctx, fmt.Sprintf("/rooms/team:%d/messages?user=author%d", room, room),
		fmt.Sprintf(`{"client_id":%q,"body":"Lunch?","preview":"Lunch?"}`, clientID()))
}

// awaitIdle waits until the server has added the new rooms to their members' lists, which it does in the background.
func (p *pushRun) awaitIdle(ctx context.Context) error {
	for ctx.Err() == nil {
		before := p.cpu()
		time.Sleep(time.Second)
		if p.cpu()-before < 50*time.Millisecond {
			break
		}
	}
	return ctx.Err()
}

// matchPlayers queues a new pair of players at intervals, until all chat notifications have arrived.
func (p *pushRun) matchPlayers(ctx context.Context) error {
	ticker := time.NewTicker(matchInterval)
	defer ticker.Stop()
	arrived, progress := 0, time.Now()
	for first := p.phones; arrived < p.phones*roomsPerPhone; first += 2 {
		if err := errors.Join(ctx.Err(), p.registerPhone(ctx, first), p.registerPhone(ctx, first+1),
			p.post(ctx, "/pools/duel/tickets?user="+userName(first), "{}")); err != nil {
			return err
		}
		p.queued[pushToken(first)], p.queued[pushToken(first+1)] = time.Now(), time.Now()
		if err := p.post(ctx, "/pools/duel/tickets?user="+userName(first+1), "{}"); err != nil {
			return err
		}
		<-ticker.C
		if chat, _ := p.provider.counts(); chat > arrived {
			arrived, progress = chat, time.Now()
		} else if time.Since(progress) > pushStall {
			return fmt.Errorf("only %d chat notifications arrived: %s", arrived, p.lastLines())
		}
	}
	for range 5 * time.Second / matchInterval { // for the last matches
		if _, told := p.provider.counts(); told < len(p.queued) {
			<-ticker.C
		}
	}
	return nil
}

// report sets the results. The latencies are those of the players who were told.
func (p *pushRun) report(res *Result, name string) {
	provider := p.provider
	provider.mu.Lock()
	defer provider.mu.Unlock()
	res.set(name+"_chat_per_s",
		float64(len(provider.chat))/(provider.lastChat.Sub(provider.firstChat)+providerLatency).Seconds())
	res.set(name+"_connections", float64(provider.connections))
	res.set(name+"_players", float64(len(p.queued)))
	res.set(name+"_players_not_told", float64(len(p.queued)-len(provider.matches)))
	var sinceDecision, sinceTicket []time.Duration
	for token, m := range provider.matches {
		sinceDecision = append(sinceDecision, m.received.Sub(m.decided))
		sinceTicket = append(sinceTicket, m.received.Sub(p.queued[token]))
	}
	put := func(what string, all []time.Duration) {
		slices.Sort(all)
		if len(all) > 0 {
			res.set(name+what+"_p50_ms", float64(all[len(all)/2].Milliseconds()))
			res.set(name+what+"_max_ms", float64(all[len(all)-1].Milliseconds()))
		}
	}
	put("_match", sinceDecision)
	put("_ticket_to_match", sinceTicket)
}
