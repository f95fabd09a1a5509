package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"iter"
	"net/http"
	"time"

	muster "muster/clients/go"
)

// params has the parameters of all calls that have a result.
type params struct {
	Room, User, Name, Type, Query, Kind string
	Data                                []byte
	Offset                              uint64
	Sender, Mentions                    string
	HasFiles                            bool  `json:"has_files"`
	MinAt                               int64 `json:"min_at"`
	MaxAt                               int64 `json:"max_at"`
	Limit, Size                         int
}

type queryFunc func(context.Context, *muster.Client, params) (object, error)

var queries = map[string]queryFunc{
	"upload": upload, "download": download,
	"search": func(ctx context.Context, c *muster.Client, p params) (object, error) {
		hits := c.Search(ctx, p.Query, muster.SearchOptions{
			Room: p.Room, PageSize: p.Limit, Sender: p.Sender, Mentions: p.Mentions, HasFiles: p.HasFiles,
			MinAt: time.UnixMilli(p.MinAt), MaxAt: time.UnixMilli(p.MaxAt),
		})
		return collect("messages", hits, messageView)
	},
	"room.list": func(ctx context.Context, c *muster.Client, p params) (object, error) {
		rooms := c.ListRooms(ctx, muster.RoomFilter{Kind: p.Kind, PageSize: p.Limit})
		return collect("rooms", rooms, func(m *muster.RoomSummary) json.RawMessage { return encode(m) })
	},
	"reactions": func(ctx context.Context, c *muster.Client, p params) (object, error) {
		return collect("reactors", c.Reactors(ctx, p.Room, p.Offset, ""), func(r muster.Reactor) object {
			return object{"user": r.User, "keys": r.Keys}
		})
	},
}

// query starts a call that has a result.
func (a *app) query(r request, run queryFunc) error {
	var p params
	if err := json.Unmarshal(r.Params, &p); err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.client == nil {
		return errors.New("the client has not connected yet")
	}
	go func(c *muster.Client) {
		result, err := run(context.Background(), c, p)
		a.report(r.Call, result, err)
	}(a.client)
	return nil
}

func collect[T, V any](field string, items iter.Seq2[T, error], view func(T) V) (object, error) {
	var list []V
	for item, err := range items {
		if err != nil {
			return nil, err
		}
		list = append(list, view(item))
	}
	return object{field: list}, nil
}

func upload(ctx context.Context, c *muster.Client, p params) (object, error) {
	if p.Size > 0 {
		p.Data = make([]byte, p.Size)
	}
	f, err := c.Files().Upload(ctx, muster.Upload{
		Room: p.Room, User: p.User, Name: p.Name, Type: p.Type, Data: bytes.NewReader(p.Data), Size: int64(len(p.Data)),
	})
	return object{"id": f.ID, "name": f.Name, "type": f.Type, "size": f.Size}, err
}

func download(ctx context.Context, c *muster.Client, p params) (object, error) {
	urls, err := c.Files().URLs(ctx, p.Room, p.Offset)
	var files []object
	for _, u := range urls {
		resp, err := http.Get(u.URL)
		if err != nil {
			return nil, err
		}
		data, err := io.ReadAll(resp.Body)
		if err = errors.Join(err, resp.Body.Close()); err != nil {
			return nil, err
		}
		files = append(files, object{"name": u.File.Name, "data": data})
	}
	return object{"files": files}, err
}
