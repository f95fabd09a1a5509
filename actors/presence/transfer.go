package presence

import "encoding/json"

// takeTransfer applies a transfer once.
func (u *User) takeTransfer(now int64, in *TransferIn, out *Output) Reply {
	m := u.needOptional()
	taken := TransferTaken{Source: in.Source, Generation: in.Generation, Seq: in.Seq}
	if code, again := m.taken.get(taken); again {
		return Reply{Code: code}
	}
	if !validID(in.From) {
		return bad("transfer: invalid sender")
	}
	row := len(out.Records)
	out.Records = append(out.Records, taken)
	var r Reply
	switch what := in.What.(type) {
	case Handshake:
		r = u.stanza(in.From, what, out)
	case BlockedBy:
		r = u.blockedBy(in.From, what.On, out)
	case NotifyWhen:
		r = u.await(now, in.From, what, out)
	case Publish:
		r = u.receivedEntry(now, in, what, out)
	case Joinable:
		u.setJoinable(now, in.From, what.On, out)
	case TokenTaken:
		u.loseToken(in.From, what.Since, out)
	case Erased:
		u.forget(in.From, out)
	default:
		r = bad("unknown transfer")
	}
	u.needOptional().taken.put(taken, r.Code, now)
	taken.Outcome = r.Code
	out.Records[row] = taken
	return r
}

// takeBack takes back what the user keeps of a transfer that another one has no room for.
func (u *User) takeBack(in *TransferRefused, out *Output) Reply {
	r := u.relations().of(in.To)
	was, why := r, "too many users are waiting for this user"
	switch what := in.What.(type) {
	case Handshake:
		why = "the user has too many unanswered requests"
		if what.Stanza == StanzaSubscribe && what.Serial == r.asked {
			r.bits &^= RelationPendingOut
		}
	case BlockedBy:
		why = "too many users have blocked this user"
		if what.On && r.bits&RelationBlocked != 0 { // perhaps anew: then the other may have room by now
			r.bits &^= RelationBlocked
			out.Records = append(out.Records, TransferOut{in.To, BlockedBy{}})
		}
	}
	if r != was {
		u.relate([]relation{r}, out)
	}
	return Reply{Code: Limit, Message: why}
}

// receivedEntry puts an entry into the outbox that another user's change caused.
func (u *User) receivedEntry(now int64, in *TransferIn, p Publish, out *Output) Reply {
	if u.relations().of(in.From).bits&(RelationBlocked|RelationBlockedBy) != 0 {
		return Reply{Code: Blocked, Message: "blocked"}
	}
	if u.Blocks(p.Sender) { // a lobby's notice on behalf of that user
		return Reply{}
	}
	p.NewEpoch = in.NewEpoch
	if p.Type == NotifyEntry {
		body, _ := json.Marshal(struct {
			User  string `json:"user"`
			State string `json:"state"`
		}{in.From, Online.String()})
		p.Body, p.Sender = string(body), in.From
	}
	if r := u.checkPublish(&p); r.Code != OK {
		return r
	}
	if u.full(&p) {
		return outboxFull
	}
	out.Records = append(out.Records, u.store(now, &p, out))
	return Reply{}
}

// forget ends all that there is between the user and one who was erased. What the user
// had told it may arrive after the erasure, and is taken back.
func (u *User) forget(from string, out *Output) {
	m := u.needOptional()
	if r := m.relations.of(from); r.bits != 0 {
		u.relate([]relation{{other: from}}, out)
		if r.bits&(RelationTo|RelationPendingOut) != 0 {
			out.Records = append(out.Records, TransferOut{from, Handshake{StanzaUnsubscribe, r.asked}})
		}
		if r.bits&RelationBlocked != 0 {
			out.Records = append(out.Records, TransferOut{from, BlockedBy{}})
		}
	}
	u.endWaiter(from, out)
	u.unname(from, out)
}

// erase removes all that is known of the user but its revocations: an old token must not
// bring it back. What is under way stays known, so that a transfer or an id that comes
// again changes nothing.
func (u *User) erase(now int64, in *Erase, out *Output) Reply {
	u.showMarker(now, Kicked)
	u.endTokens(out, (*device).held)
	out.Records = append(out.Records, Erased{Messages: in.Messages})
	m := u.needOptional()
	if m.revoked.some() {
		m.revoked = AllRevoked{Revocations: m.revoked.One()}
		out.Records = append(out.Records, m.revoked.Revocations)
	}
	for _, r := range u.relations() {
		out.Records = append(out.Records, TransferOut{r.other, Erased{}})
		if was := r.bits.Shown(); was != 0 {
			out.Contacts = append(out.Contacts, RelationRow{User: r.other})
		}
	}
	for _, id := range union(nil, in.Naming) {
		if _, known := u.relations().find(id); !known && validID(id) {
			out.Records = append(out.Records, TransferOut{id, Erased{}})
		}
	}
	u.endAll(now, Kicked, CloseConn{Code: CloseRevoked, Reason: "erased"}, out, func(*session) bool { return true })
	u.optional = &optional{ids: m.ids, taken: m.taken, revoked: m.revoked, erased: true}
	u.log, u.logged = nil, 0
	u.active, u.lastSeen, u.lastConnected, u.onlineSince = 0, 0, 0, 0
	u.dirty = dirtySelf
	return Reply{}
}
