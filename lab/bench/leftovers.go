//go:build linux

package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"time"

	"muster/actors/link"
	"muster/actors/row/userrow"
	sdk "muster/clients/go"
	"muster/persistence"
)

// forgetPatience is the ten minutes for which the id of a lobby is remembered, and those that rows take to expire.
const forgetPatience = 13 * time.Minute

// leftovers: lobbies are made and ended as fast as the cluster can, and then nothing of them is left.
func (h *hall) leftovers() error {
	d := h.r.duration(time.Minute)
	res := newResult("lobby", fmt.Sprintf("create, join and end lobbies for %v", d))
	var made atomic.Int64
	begin := time.Now()
	err := h.each(res.Run, min(64, h.r.scaled(640)), func(int) error {
		owner, err := h.dial(sdk.Options{}, nil)
		guest, err2 := h.dial(sdk.Options{}, nil)
		for err = errors.Join(err, err2); err == nil && time.Since(begin) < d; err = h.ctx.Err() {
			h.try(func(ctx context.Context) error { return briefly(ctx, owner, guest) })
			made.Add(1)
		}
		return err
	})
	res.set("lobbies", float64(made.Load()))
	res.set("lobbies_per_s", float64(made.Load())/time.Since(begin).Seconds())
	if err == nil {
		err = h.forgotten(res)
	}
	if err = h.done(res, err); err != nil {
		return err
	}
	h.procs.stop()
	res = newResult("lobby", "rows left on a core node's disk")
	return h.r.done(res, rowsOfLobbies(filepath.Join(h.r.data, "core1"), res))
}

// briefly has a lobby with a code live for a join and a message.
func briefly(ctx context.Context, owner, guest *sdk.Client) error {
	m := game(2, "brief")
	m.Settings.Lobby.Code, m.Switch = new(true), true
	l, err := owner.CreateLobby(ctx, m)
	if err != nil {
		return err
	}
	if _, err := guest.JoinLobby(ctx, &sdk.Join{Code: l.State().Lobby.Code, Switch: true}); err != nil {
		return err
	}
	_, err = guest.Send(ctx, l.ID(), "gg")
	return errors.Join(err, owner.EndRoom(ctx, l.ID()))
}

// forgotten waits until the cores have forgotten as many lobbies as they have made, and have no actor of theirs.
func (h *hall) forgotten(res *Result) error {
	for begin := time.Now(); h.sleep(5 * time.Second); {
		h.r.bar.Show("waiting for cleanup", time.Since(begin).Seconds(), forgetPatience.Seconds())
		m, err := h.counters()
		if err != nil {
			return err
		}
		made, gone := m["muster_lobbies_made_total"], m["muster_lobbies_forgotten_total"]
		actors := m["muster_core_own_resident"]
		if gone < made {
			res.set("forgotten_after_s", time.Since(begin).Seconds()+5)
		}
		res.set("actors_left", actors)
		if gone >= made && actors == 0 || time.Since(begin) > forgetPatience {
			res.set("lobbies_left", made-gone)
			res.atMost("lobby leftovers", "lobbies_left", 0, 0)
			res.atMost("lobby leftovers", "actors_left", 0, 0)
			break
		}
	}
	return nil
}

// rowsOfLobbies counts the rows of a data directory, and fails if some name a lobby, timers and indexes included.
func rowsOfLobbies(dir string, res *Result) error {
	store, err := persistence.Inspect(dir, persistence.Options{})
	if err != nil {
		return err
	}
	defer store.Close()
	left, id := map[string]int{}, []byte("game:")
	for shard := range uint32(link.Shards) {
		if err := store.Scan(shard, nil, nil, func(key, value []byte) bool {
			kind := "rows_of_" + userrow.Name(key)
			res.set(kind, res.Values[kind]+1)
			if bytes.Contains(key, id) || bytes.Contains(value, id) {
				left[userrow.Name(key)]++
			}
			return true
		}); err != nil {
			return err
		}
	}
	if len(left) > 0 {
		return fmt.Errorf("rows of ended lobbies are left on disk: %v", left)
	}
	return nil
}
