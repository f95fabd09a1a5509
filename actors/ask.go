package actors

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/notify"
	"muster/actors/presence"
)

// maxPage is the most users in one page of the online list.
const maxPage = 1000

// Explained is the answer to "why does this user show that".
type Explained struct {
	User       string                `json:"user"`
	Node       string                `json:"node"`
	Shard      uint32                `json:"shard"`
	Term       uint64                `json:"term"`
	Version    uint64                `json:"version"` // the shard's counter
	Resident   bool                  `json:"resident"`
	Settling   bool                  `json:"settling"`
	ParkedTill time.Time             `json:"parked_until,omitzero"`
	InFlight   int                   `json:"in_flight"`  // proposals of the shard
	Waiting    int                   `json:"waiting"`    // steps of the user that wait for a commit
	Generation uint64                `json:"generation"` // of the shard
	State      *presence.Explanation `json:"activation,omitempty"`
	Watchers   presence.Watchers     `json:"watchers"`
	Watcher    string                `json:"watcher,omitempty"`
	Sees       []presence.Verdict    `json:"watcher_sees,omitempty"`
	Pushes     []notify.Explained    `json:"pushes,omitempty"` // the last decisions
}

// ask answers a read of the HTTP API.
func (s *shardActor) ask(e presence.Edge, a *link.Ask, now time.Time) {
	answer := &link.Answer{Call: a.GetCall()}
	switch w := a.GetWhat().(type) {
	case *link.Ask_Online:
		limit := min(max(int(w.Online.GetLimit()), 1), maxPage)
		rows := s.core.Online(a.GetApp(), w.Online.GetPrefix(), w.Online.GetAfter(), limit)
		answer.Rows = list(rows, viewRow)
		s.unsettled(answer)
	case *link.Ask_Counts:
		s.unsettled(answer)
		answer.Counts = s.askCounts(a.GetApp())
	case *link.Ask_Explain:
		s.askExplain(e, answer, presence.Key{App: a.GetApp(), User: w.Explain.GetUser()}, w.Explain.GetWatcher(), now)
		return
	case *link.Ask_User:
		s.askUser(e, answer, presence.Key{App: a.GetApp(), User: w.User}, now)
		return
	case *link.Ask_Contacts:
		s.askContacts(e, answer, presence.Key{App: a.GetApp(), User: w.Contacts.GetUser()}, w.Contacts, now)
		return
	case *link.Ask_Outbox:
		s.askOutbox(e, answer, presence.Key{App: a.GetApp(), User: w.Outbox}, now)
		return
	case *link.Ask_Sights:
		s.askSights(answer, a.GetApp(), w.Sights, now)
	case *link.Ask_Naming:
		s.askNaming(answer, a.GetApp(), w.Naming)
	case *link.Ask_Erased:
		s.askErased(e, answer, a.GetApp(), w.Erased, now)
		return
	case *link.Ask_Lobby:
		s.askLobby(answer, presence.Key{App: a.GetApp(), User: w.Lobby}, now)
	case *link.Ask_Consent:
		s.askConsent(answer, a.GetApp(), w.Consent, now)
	case *link.Ask_Party:
		s.askParty(answer, a.GetApp(), w.Party)
	case *link.Ask_Viewers:
		s.askViewers(answer, presence.Key{App: a.GetApp(), User: w.Viewers}, now)
	case *link.Ask_Events:
		s.askEvents(e, a.GetCall(), w.Events, now)
		return
	case *link.Ask_Vapid:
		s.askVAPID(e, answer, w.Vapid, now)
		return
	case *link.Ask_Find:
		s.askFind(e, a, now)
		return
	case *link.Ask_Channels:
		s.askChannels(answer, a.GetApp(), w.Channels)
	case *link.Ask_Trigger:
		s.trigger(e, answer, a.GetApp(), w.Trigger, now)
		return
	case *link.Ask_Relay:
		s.relay(e, answer, w.Relay)
		return
	case *link.Ask_Census:
		s.askCensus(answer, w.Census, now)
	case *link.Ask_Bearer:
		s.askBearer(e, answer, a.GetApp(), w.Bearer, now)
		return
	case *link.Ask_Letters:
		s.askDeadLetters(e, a.GetCall(), w.Letters)
		return
	default:
		s.node.stats.Malformed.Add(1)
		answer.Code, answer.Message = link.Code_BAD_REQUEST, "unknown query"
	}
	s.answer(e, answer)
}

// askSights answers what each watcher sees of each user in a room.
func (s *shardActor) askSights(answer *link.Answer, app string, q *link.Sights, now time.Time) {
	if len(q.GetUsers())*len(q.GetWatchers()) > maxSights {
		answer.Code, answer.Message = link.Code_BAD_REQUEST, "too many users and watchers in one request"
		return
	}
	for _, k := range s.ours(app, q.GetUsers()) {
		k := presence.Key{App: app, User: k}
		s.learn(k, now)
		for i, w := range q.GetWatchers() {
			hidden := uint32(0)
			if i < len(q.GetHidden()) {
				hidden = q.GetHidden()[i]
			}
			sight, ok := s.core.Sight(k, watcher(w, hidden))
			if !ok {
				answer.Code, answer.Message = link.Code_UNAVAILABLE, settles
			}
			answer.Sights = append(answer.Sights, uint32(sight))
		}
	}
}

// maxSights bounds one answer: a full room's occupants by as many sessions as it may have.
const maxSights = 200 * 4000

const settles = "the shard is still recovering"

// unsettled marks an answer that may miss users whom no edge has announced yet.
func (s *shardActor) unsettled(a *link.Answer) {
	if s.core.Settling() {
		a.Code, a.Message = link.Code_UNAVAILABLE, settles
	}
}

func (s *shardActor) answer(e presence.Edge, a *link.Answer) {
	s.out.send(e, &link.Down{Body: &link.Down_Answer{Answer: a}})
}

// askCounts are the shard's totals; of one application the users by state only.
func (s *shardActor) askCounts(app string) map[string]uint64 {
	c := s.core.Counts(app)
	out := map[string]uint64{"online": c.Online, "away": c.Away, "dnd": c.DND}
	if app != "" {
		return out
	}
	for name, v := range map[string]uint64{"sessions": c.Sessions, "detached": c.Detached, "rows": c.Rows,
		"entries": c.Entries,
		"storm":   bit(c.Storm), "settling": bit(c.Settling), "activations": uint64(len(s.users)),
		"rooms": uint64(len(s.rooms))} {
		out[name] = v
	}
	return out
}

func bit(on bool) uint64 {
	if on {
		return 1
	}
	return 0
}

// askExplain answers with what the shard and, if it is resident, the user know.
func (s *shardActor) askExplain(e presence.Edge, answer *link.Answer, k presence.Key, by string, now time.Time) {
	if !s.holds(k, link.KindUser) {
		answer.Code, answer.Message = link.Code_BAD_REQUEST, "no such user in this shard"
		s.answer(e, answer)
		return
	}
	x := &Explained{User: k.User, Node: s.node.cfg.Name, Shard: s.shard, Term: s.core.Term(), Version: s.core.Version(),
		Settling: s.core.Settling()}
	if f := s.failures[core.Actor{Key: k}]; f != nil && now.Before(f.parked) {
		x.ParkedTill = f.parked
	}
	s.learn(k, now)
	if by != "" {
		x.Watcher, x.Sees = by, s.core.Verdicts(k, presence.Watcher{User: by})
	}
	x.Watchers, x.Pushes = s.core.Watchers(k), notify.Decisions(ownRows{s, pusherOf(k)})
	x.InFlight, x.Generation = len(s.inFlight), s.generation
	if q := s.commitQueues[core.Actor{Key: k}]; q != nil {
		x.Waiting = len(q.results)
	}
	s.withUser(e, k, now, answer, func(u *presence.User) {
		state := u.Explain()
		x.Resident, x.State = s.users[k] != nil, &state
		withJSON(answer, x)
	})
}

// askUser answers with the exact view and the sessions of a user.
func (s *shardActor) askUser(e presence.Edge, answer *link.Answer, k presence.Key, now time.Time) {
	if !s.holds(k, link.KindUser) {
		answer.Code, answer.Message = link.Code_BAD_REQUEST, "no such user in this shard"
		s.answer(e, answer)
		return
	}
	s.learn(k, now)
	answer.Rows = list([]presence.UserView{s.core.ViewFor(now, k, presence.Watcher{})}, viewRow)
	s.withUser(e, k, now, answer, func(u *presence.User) {
		withJSON(answer, append([]presence.SessionExplained{}, u.Explain().Sessions...))
	})
}

// askContacts answers with a page of a user's relations.
func (s *shardActor) askContacts(
	e presence.Edge, answer *link.Answer, k presence.Key, p *link.ContactsPage, now time.Time,
) {
	limit := min(max(int(p.GetLimit()), 1), maxPage)
	s.withUser(e, k, now, answer, func(u *presence.User) {
		var rows []presence.RelationRow
		rows, answer.More = u.Relations(p.GetAfter(), limit)
		answer.Contacts = list(rows, contactRow)
	})
}

// askOutbox answers with the state of a user's outbox.
func (s *shardActor) askOutbox(e presence.Edge, answer *link.Answer, k presence.Key, now time.Time) {
	s.withUser(e, k, now, answer, func(*presence.User) {
		records, _, err := s.load(k)
		if err != nil {
			answer.Code, answer.Message = link.Code_UNAVAILABLE, "the user cannot be read"
			return
		}
		withJSON(answer, outboxState(records))
	})
}

// OutboxState is the answer to "what waits for this user, and for which devices".
type OutboxState struct {
	Epoch   string        `json:"epoch"` // 16 hexadecimal digits; empty: there never was an entry
	Head    uint64        `json:"head"`  // last offset given
	First   uint64        `json:"first"` // oldest offset kept; 0: none
	Entries int           `json:"entries"`
	Bytes   int           `json:"bytes"` // of bodies
	Devices []DeviceState `json:"devices"`
}

// DeviceState is one registered device.
type DeviceState struct {
	Device   string `json:"device"`
	Offset   uint64 `json:"offset"` // it has processed all up to here
	Provider string `json:"provider,omitempty"`
	Push     bool   `json:"push"` // it has a token
	Seen     string `json:"seen"` // the day on which it was last there
}

// outboxState sums up records of one user.
func outboxState(records []presence.Record) *OutboxState {
	s := &OutboxState{Devices: []DeviceState{}}
	var epoch uint64
	entries, cursors := map[uint64]int{}, map[string]uint64{}
	for _, r := range records {
		switch r := r.(type) {
		case presence.OutboxSet:
			epoch, s.Head = r.Epoch, max(s.Head, r.Head)
			maps.DeleteFunc(entries, func(offset uint64, _ int) bool { return offset <= r.Trimmed })
		case presence.EntryPut:
			entries[r.Entry.Offset] = r.Entry.Size
			s.Head = max(s.Head, r.Entry.Offset)
		case presence.EntriesDropped:
			maps.DeleteFunc(entries, func(offset uint64, _ int) bool { return r.From <= offset && offset <= r.To })
		case presence.DeviceSet:
			s.Devices = slices.DeleteFunc(s.Devices, func(d DeviceState) bool { return d.Device == r.Device })
			s.Devices = append(s.Devices, DeviceState{
				Device: r.Device, Offset: r.Offset, Provider: r.Provider, Push: r.Token != "", Seen: day(r.Seen),
			})
		case presence.DeviceGone:
			s.Devices = slices.DeleteFunc(s.Devices, func(d DeviceState) bool { return d.Device == r.Device })
		case presence.CursorSet:
			if r.Epoch == epoch {
				cursors[r.Device] = r.Offset
			}
		}
	}
	if epoch != 0 {
		s.Epoch = fmt.Sprintf("%016x", epoch)
	}
	for offset, size := range entries {
		s.Entries, s.Bytes = s.Entries+1, s.Bytes+size
		if s.First == 0 || offset < s.First {
			s.First = offset
		}
	}
	for i := range s.Devices {
		s.Devices[i].Offset = max(s.Devices[i].Offset, cursors[s.Devices[i].Device])
	}
	return s
}

// day is a Unix day.
func day(n uint32) string { return time.Unix(int64(n)*86400, 0).UTC().Format(time.DateOnly) }

// withUser completes an answer with what is known of a user: behind what its activation has emitted, or from what
// is stored if it has none.
func (s *shardActor) withUser(
	e presence.Edge, k presence.Key, now time.Time, answer *link.Answer, rest func(*presence.User),
) {
	if !s.holds(k, link.KindUser) {
		answer.Code, answer.Message = link.Code_BAD_REQUEST, "no such user in this shard"
		s.answer(e, answer)
		return
	}
	if a := s.users[k]; a != nil {
		a.PostUserMessage(&stateQuery{e, func(a *activation) *link.Answer { rest(a.user()); return answer }})
		return
	}
	records, _, err := s.load(k)
	if err != nil {
		s.park(k, err, now)
		answer.Code, answer.Message = link.Code_UNAVAILABLE, "the user cannot be read"
	} else {
		rest(s.restored(records))
	}
	s.answer(e, answer)
}

func withJSON(a *link.Answer, v any) {
	doc, err := json.Marshal(v)
	if err != nil {
		a.Code, a.Message = link.Code_UNAVAILABLE, err.Error()
	}
	a.Json = string(doc)
}
