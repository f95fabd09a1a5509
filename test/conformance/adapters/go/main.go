// The Go SDK's adapter for the conformance suite. ../README.md describes its protocol.
package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"sync"
	"time"

	muster "muster/clients/go"
	"muster/clients/wire"
)

type request struct {
	ID                              int
	Op, Client, URL, Token, Storage string
	Watch, Rooms, Fail              []string
	Room, Method                    string
	Call                            int
	Params, At, To                  json.RawMessage
	Error                           string
	Listen, Threads, Strict         bool
	Outbox, Alerts, On              bool
	Thread                          *threadScreen
	Online                          *muster.OnlineQuery
	Time                            int64
	StallMs                         int `json:"stall_ms"`
}

type object = map[string]any

var outputMu sync.Mutex

func writeLine(line object) {
	outputMu.Lock()
	defer outputMu.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(line); err != nil {
		log.Fatal(err)
	}
}

type adapter struct {
	apps   map[string]*app
	stores map[string]*store
}

func main() {
	a := &adapter{apps: map[string]*app{}, stores: map[string]*store{}}
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, wire.MaxReply)
	for lines.Scan() {
		var r request
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			log.Fatal(err)
		}
		reply := object{"id": r.ID}
		if err := a.handle(r, reply); err != nil {
			reply["failure"] = err.Error()
		}
		writeLine(reply)
	}
}

func (a *adapter) storeNamed(name string) *store {
	if a.stores[name] == nil {
		a.stores[name] = &store{values: map[string]map[string][]byte{}, device: rand.Text()}
	}
	return a.stores[name]
}

func (a *adapter) handle(r request, reply object) error {
	current := a.apps[r.Client]
	switch {
	case r.Op == "hello":
		reply["break"] = true
		reply["stored_sign_out"] = true
	case r.Op == "break":
		a.storeNamed(r.Storage).setFailing(r.Fail)
	case r.Op == "start":
		queue := &queueStore{store: a.storeNamed(r.Storage), failed: map[string]bool{}}
		s := &setup{url: r.URL, queue: queue, listen: r.Listen, threads: r.Threads, token: r.Token}
		s.stall = time.Duration(r.StallMs) * time.Millisecond
		s.strict, s.outbox, s.alerts = r.Strict, r.Outbox, r.Alerts
		a.apps[r.Client] = startApp(s, nil, nil)
	case r.Op == "stored":
		reply["text"] = a.stores[r.Storage].text()
	case current == nil:
		return fmt.Errorf("there is no client %q", r.Client)
	case r.Op == "show":
		return current.show(r.Watch, r.Rooms, r.At)
	case r.Op == "older" || r.Op == "newer" || r.Op == "jump":
		current.move(r)
	case r.Op == "thread":
		current.showThread(r.Thread)
	case r.Op == "thread.older" || r.Op == "thread.newer" || r.Op == "threads.more":
		current.pageThreads(r.Op)
	case r.Op == "online":
		current.showOnline(r.Online)
	case r.Op == "background":
		current.setBackground(r.On)
	case r.Op == "token":
		current.setToken(r.Token, r.Error)
	case r.Op == "bye":
		current.startSignOut()
	case r.Op == "close":
		go current.close()
	case r.Op == "connect":
		a.apps[r.Client] = startApp(current.setup, current, current.close)
	case r.Op == "call":
		return current.call(r)
	case r.Op == "saved":
		go func() {
			if current.queue.awaitRetries(current.ctx) {
				current.report(r.Call, nil, nil)
			}
		}()
	case r.Op == "cancel":
		current.cancel(r.Call)
	case r.Op == "switch":
		a.apps[r.Client] = startApp(current.setup, current, func() {
			current.signOut()
			current.setToken(r.Token, "")
		})
	case r.Op == "stop":
		current.crash()
		delete(a.apps, r.Client)
	case r.Op == "view":
		reply["view"] = current.view()
	default:
		return fmt.Errorf("unknown operation %q", r.Op)
	}
	return nil
}

// call starts a command, and reports its result when it has one.
func (a *app) call(r request) error {
	if query := queries[r.Method]; query != nil {
		return a.query(r, query)
	}
	cmd := new(wire.Command)
	if err := wire.Decode(fmt.Appendf(nil, "{%q:%s}", r.Method, r.Params), cmd); err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.client == nil {
		return errors.New("the client has not connected yet")
	}
	if cmd.GetActivity() != nil {
		a.client.Activity()
		go a.report(r.Call, nil, nil)
		return nil
	}
	if m := cmd.GetRoomEnter(); m != nil {
		go func(client *muster.Client) {
			_, err := client.EnterRoom(a.ctx, muster.RoomOptions{Room: m.Room, Info: json.RawMessage(m.Info)})
			a.report(r.Call, nil, err)
		}(a.client)
		return nil
	}
	if m := cmd.GetTyping(); m != nil {
		a.client.Typing(muster.Typing{User: m.User, Room: m.Room, Kind: m.Kind, Stop: m.Stop})
		go a.report(r.Call, nil, nil)
		return nil
	}
	if m := cmd.GetSend(); m.GetForward() != nil {
		source := muster.RoomMessage{Room: m.Forward.Room, Body: json.RawMessage(m.Body), Preview: m.Preview}
		source.Offset = m.Forward.Offset
		draft := source.ForwardTo(m.Room)
		draft.User = m.User
		sending := a.client.Post(context.Background(), draft)
		go func() {
			<-sending.Done()
			a.report(r.Call, nil, sending.Err())
		}()
		return nil
	}
	call := a.client.Start(context.Background(), cmd)
	a.calls[r.Call] = call
	go func() {
		reply, err := call.Wait()
		for _, state := range []*wire.RoomState{reply.GetRoomJoin(), reply.GetRoomCreate()} {
			if state.GetLobby() != nil {
				a.followLobby(state.Room)
			}
		}
		a.report(r.Call, nil, err)
	}()
	return nil
}

func (a *app) cancel(id int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if call := a.calls[id]; call != nil {
		call.Cancel()
	}
}

func (a *app) report(id int, result object, err error) {
	line := object{"call": id, "result": result}
	if err != nil {
		line["error"] = errorView(err)
	}
	if !a.queue.isFrozen() {
		writeLine(line)
	}
}

func errorView(err error) object {
	view := object{"code": 0, "message": err.Error(), "kept": errors.Is(err, muster.ErrKept)}
	if e, ok := errors.AsType[*muster.Error](err); ok {
		view["code"], view["name"] = uint32(e.Code), e.Name
		view["reason"], view["until"] = e.Reason, max(e.Until.UnixMilli(), 0)
	} else if errors.Is(err, muster.ErrUserChanged) {
		view["name"] = "WRONG_USER"
	} else if errors.Is(err, muster.ErrCastDropped) {
		view["name"] = "CAST_DROPPED"
	} else if errors.Is(err, muster.ErrStorageFailed) {
		view["name"] = "STORAGE_FAILED"
	}
	return view
}
