// Package actions keeps the action log, an audit log of what was done to nodes, sessions and rooms by HTTP: who, when,
// what, and how it ended.
//
// Each app has a log, and the cluster has one, so that no app can push the entries of another out. A log is a room
// that lasts, under an id that no client or call can name. So it is replicated, bounded and in backups as rooms are,
// and a write that is repeated counts once.
//
// An action never depends on its log: a session must end even while the log's shard has no leader or no room. What
// cannot be stored at once waits in the process, and stands in the process's own log in any case.
package actions

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/oklog/ulid/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/publish"
	"muster/edge/request"
)

// Cluster stands for the app in what concerns none. No app can be called so.
const Cluster = "$cluster"

// Done is the outcome of an action that was not refused.
const Done = "OK"

const (
	room       = wire.ActionsKind + ":log"
	keepFor    = 365 * 24 * time.Hour
	keepBytes  = 16 << 20
	maxWaiting = 10_000
	retryAfter = time.Second
)

// Action is an entry of a log.
type Action struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Offset  uint64 `json:"offset,omitempty" doc:"The action's position in the log."`
	At      int64  `json:"at" doc:"When the action happened, in Unix milliseconds."`
	By      string `json:"by" doc:"Who made the request: the name of an API key, pusher for the Pusher API, or the user ID of a game server."`
	Client  string `json:"client" doc:"The address that the request came from."`
	Node    string `json:"node" doc:"The node that handled the request."`
	What    string `json:"what" doc:"The kind of action: drain-node, undrain-node, remove-node, disconnect, revoke, close-room, end-room, delete-all, resolve-reports, export or import."`
	Target  string `json:"target" doc:"The node, user, room or reports that were acted on."`
	Detail  string `json:"detail,omitempty" doc:"Human-readable details, for example which session was ended."`
	Outcome string `json:"outcome" doc:"OK, or the name of the error. After NOT_READY or MOVING, the action may still have taken effect."`
}

// OfCommand returns the entry for a moderation command that the backend sends, as a user unless that is empty. logged
// is false for all other commands.
func OfCommand(user string, c *wire.Command) (_ Action, logged bool) {
	switch m := c.Method.(type) {
	case *wire.Command_DeleteAll:
		action := Action{What: "delete-all", Target: m.DeleteAll.Author, Detail: "in " + m.DeleteAll.Room}
		if user != "" {
			action.Detail += " as " + user
		}
		return action, true
	case *wire.Command_ReportResolve:
		ids := strings.Trim(fmt.Sprint(m.ReportResolve.Reports), "[]")
		return Action{What: "resolve-reports", Target: ids, Detail: m.ReportResolve.Note}, true
	}
	return Action{}, false
}

// ActionPage is a part of a log.
type ActionPage struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Actions []Action `json:"actions" doc:"The actions, newest first." nullable:"false"`
	Before  uint64   `json:"before,omitempty" doc:"The value to pass as before for the next page. Absent on the last page."`
}

// Config says what a Log stands on.
type Config struct {
	Call func(context.Context, *link.Up) (*link.Down, error)
	Node string
	Now  func() time.Time
	Log  *slog.Logger
}

// Log writes and reads the logs of a cluster. Safe for concurrent use.
type Log struct {
	cfg     Config
	waiting chan *entry
}

// entry is an action on its way to the log of an app.
type entry struct {
	app, body string
	id        string // made when it is first sent, as ids grow too old
}

// New makes one. What has to wait is stored by Run.
func New(cfg Config) *Log { return &Log{cfg: cfg, waiting: make(chan *entry, maxWaiting)} }

// Record adds what was just done, with this node and the time. It returns when that is stored, or has to wait.
func (l *Log) Record(ctx context.Context, app string, a Action) {
	a.At, a.Node = l.cfg.Now().UnixMilli(), l.cfg.Node
	a.Target = fmt.Sprintf("%.*s", wire.MaxID, a.Target) // what names nothing may be of any length
	l.cfg.Log.Info("action", "app", app, "by", a.By, "client", a.Client, "what", a.What, "target", a.Target,
		"detail", a.Detail, "outcome", a.Outcome)
	body, _ := json.Marshal(a) // no type in it can fail
	e := &entry{app: app, body: string(body)}
	if l.store(context.WithoutCancel(ctx), e) == nil {
		return
	}
	select {
	case l.waiting <- e:
	default:
		l.lose(e, "the queue is full")
	}
}

// Run stores what waits, until ctx ends.
func (l *Log) Run(ctx context.Context) {
	for ctx.Err() == nil || len(l.waiting) > 0 {
		select {
		case e := <-l.waiting:
			l.insist(ctx, e)
		case <-ctx.Done():
		}
	}
}

func (l *Log) insist(ctx context.Context, e *entry) {
	for ctx.Err() == nil {
		bad := l.store(ctx, e)
		if bad == nil {
			return
		}
		if info, _ := bad.Code.Info(); !info.Retryable {
			l.lose(e, bad.Message)
			return
		}
		select {
		case <-time.After(retryAfter):
		case <-ctx.Done():
		}
	}
	l.lose(e, "the node is shutting down")
}

func (l *Log) lose(e *entry, why string) {
	l.cfg.Log.Error("an action could not be written to the action log", "why", why, "app", e.app, "action", e.body)
}

func (l *Log) store(ctx context.Context, e *entry) *request.Fault {
	if e.id == "" {
		e.id = ulid.MustNewDefault(l.cfg.Now()).String()
	}
	send := &wire.Command{Method: &wire.Command_Send{Send: &wire.Send{Room: room, ClientId: e.id, Body: e.body}}}
	_, bad := l.tell(ctx, e.app, send)
	if bad == nil || bad.Code != wire.CodeUnknownTarget {
		return bad
	}
	e.id = ulid.MustNewDefault(l.cfg.Now()).String() // the rejection is final for the first ID
	send = &wire.Command{Method: &wire.Command_Send{Send: &wire.Send{Room: room, ClientId: e.id, Body: e.body}}}
	create := &wire.RoomCreate{Room: room, Settings: &wire.RoomSettings{
		KeepMs: new(uint64(keepFor.Milliseconds())), KeepBytes: new(uint64(keepBytes)),
	}}
	if _, bad = l.tell(ctx, e.app, &wire.Command{Method: &wire.Command_RoomCreate{RoomCreate: create}}); bad == nil {
		_, bad = l.tell(ctx, e.app, send)
	}
	return bad
}

// Read returns up to limit actions before an offset; 0: the last ones.
func (l *Log) Read(ctx context.Context, app string, before uint64, limit uint32) (ActionPage, *request.Fault) {
	page := ActionPage{Actions: []Action{}}
	ask := &wire.History{Room: room, Before: before, Limit: limit}
	reply, bad := l.tell(ctx, app, &wire.Command{Method: &wire.Command_History{History: ask}})
	if bad != nil && bad.Code != wire.CodeUnknownTarget { // else nothing was done yet
		return page, bad
	}
	history := reply.GetHistory()
	for _, m := range slices.Backward(history.GetMessages()) {
		if a := (Action{Offset: m.Offset}); json.Unmarshal([]byte(m.Body), &a) == nil {
			page.Actions = append(page.Actions, a)
		}
	}
	if history.GetMore() && history.From > 2 { // the first entry is the room's making
		page.Before = history.From
	}
	return page, nil
}

// tell gives a command to the room of a log.
func (l *Log) tell(ctx context.Context, app string, c *wire.Command) (*wire.Reply, *request.Fault) {
	line := request.Of(c)
	down, err := l.cfg.Call(ctx, line.Messages(request.Caller{App: app, Backend: true}, c)[0])
	switch acted := down.GetResult(); {
	case err != nil || acted == nil:
		return nil, &request.Fault{Code: wire.CodeNotReady, Message: "the shard did not respond", Retry: retryAfter}
	case acted.Code != link.Code_OK:
		return nil, &request.Fault{Code: publish.Refusal(acted.Code), Message: acted.Message}
	}
	return line.Reply(c, down), nil
}
