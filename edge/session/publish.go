package session

import (
	"muster/actors/link"
	"muster/actors/tracing"
	"muster/clients/wire"
	"muster/edge/feature/watch"
	"muster/edge/hub"
	"muster/edge/publish"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// publishTimeout is for how many ms a publish is retried, with the same client ID, before the client has to do that.
const publishTimeout = 10_000

// publication is a publish command on its way to the recipient's shard. It belongs to the hub of that shard.
type publication struct {
	socket   *conn.Socket
	id       uint64 // of the command
	to       conn.UserKey
	entry    *link.Publish
	cancel   bool // see wire.Command.Cancel
	heavy    bool // see link.Up.Heavy
	tries    int
	deadline int64 // clock ms
	span     *tracing.Span
}

func (sv *Service) publishCommand(s *conn.Socket, c *wire.Command) *request.Fault {
	m := c.GetPublish()
	p := &publication{
		socket: s, id: c.Id, cancel: c.Cancel, to: conn.UserKey{App: s.User.Key.App, ID: m.User},
		entry: request.Entry(sv.all.caller(s), m), deadline: sv.hub.Now() + publishTimeout, span: sv.takeSpan(s, c),
		heavy: userOf(s.User).account.Heavy(),
	}
	shard := p.to.Shard()
	sv.hub.Pass(shard, func() { sv.all.Services.Of(shard).sendPublication(p) })
	return nil
}

// sendPublication makes one attempt, unless the sender has gone.
func (sv *Service) sendPublication(p *publication) {
	if p.socket.Closing() {
		return
	}
	p.tries++
	act := &link.Act{App: p.to.App, User: p.to.ID, What: &link.Act_Publish{Publish: p.entry}, Cancel: p.cancel}
	up := &link.Up{Body: &link.Up_Act{Act: act}, Heavy: p.heavy}
	sv.hub.Call(p.to.Shard(), up, p.span, func(d *link.Down) { sv.finishPublication(p, d) })
}

// finishPublication replies to the client, or tries again if it is not known whether the entry was stored.
func (sv *Service) finishPublication(p *publication, d *link.Down) {
	switch s, acted := p.socket, d.GetResult(); {
	case acted == nil || publish.ShouldRetry(acted.Code):
		if pause := publish.RetryDelay(p.tries); sv.hub.Now()+(pause+sv.cfg.AttachTimeout).Milliseconds() < p.deadline {
			sv.all.Count.Retried.Add(1)
			sv.hub.After(pause, func() { sv.sendPublication(p) })
			return
		}
		p.span.End("it is not known whether the entry is stored")
		const unknown = "the entry may or may not have been stored; retry with the same client_id"
		s.Reject(p.id, wire.CodeMoving.Error(unknown, request.RetryDelay))
	case acted.Code != link.Code_OK:
		s.Reject(p.id, request.SocketError(acted.Code, acted.Message))
	case p.id != 0:
		r := &wire.PublishReply{ClientId: p.entry.ClientId, At: watch.Millis(acted.GetPublished().GetAt())}
		s.Send(&wire.Reply{Id: p.id, Body: &wire.Reply_Publish{Publish: r}})
	}
	p.span.End(hub.Failure(d))
}
