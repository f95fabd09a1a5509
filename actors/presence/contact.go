package presence

// trigger is an event in the contact handshake: an action of this user (do…), or a stanza from the other user (got…).
type trigger uint8

const (
	doSubscribe trigger = iota
	doApprove
	doDeny
	doUnsubscribe
	gotSubscribe
	gotSubscribeBlocked // from a user whom this user has blocked; never answered
	gotSubscribed
	gotUnsubscribe
	gotUnsubscribed
)

// handshakeRule is one transition of the handshake. A trigger applies the first of its rules that matches the relation.
type handshakeRule struct {
	on         trigger
	ifAny      Relation // matches if the relation has any of these bits; 0 always matches
	set, clear Relation
	send       ContactStanza // 0 to send nothing
}

// handshake is the subscription handshake of RFC 6121, with two differences: a pre-approval covers only one request,
// and each stanza identifies the request that it refers to.
var handshake = [...]handshakeRule{
	{on: doSubscribe, ifAny: RelationTo},
	{on: doSubscribe, set: RelationPendingOut, send: StanzaSubscribe},
	{on: doApprove, ifAny: RelationPendingIn, set: RelationFrom, clear: RelationPendingIn, send: StanzaSubscribed},
	{on: doApprove, ifAny: RelationFrom},
	{on: doApprove, set: RelationApproved},
	{on: doDeny, ifAny: RelationPendingIn | RelationFrom,
		clear: RelationPendingIn | RelationFrom | RelationApproved, send: StanzaUnsubscribed},
	{on: doDeny, clear: RelationApproved},
	{on: doUnsubscribe, ifAny: RelationTo | RelationPendingOut,
		clear: RelationTo | RelationPendingOut, send: StanzaUnsubscribe},
	{on: gotSubscribe, ifAny: RelationFrom | RelationApproved, set: RelationFrom,
		clear: RelationApproved | RelationPendingIn, send: StanzaSubscribed},
	{on: gotSubscribe, set: RelationPendingIn},
	{on: gotSubscribeBlocked, set: RelationPendingIn, clear: RelationFrom},
	{on: gotSubscribed, ifAny: RelationPendingOut, set: RelationTo, clear: RelationPendingOut},
	{on: gotUnsubscribe, ifAny: RelationFrom | RelationPendingIn, clear: RelationFrom | RelationPendingIn},
	{on: gotUnsubscribed, ifAny: RelationTo | RelationPendingOut, clear: RelationTo | RelationPendingOut},
}

// applyTrigger updates the relation and returns the stanza to send to the other user, or 0.
func (r *relation) applyTrigger(on trigger) ContactStanza {
	for _, m := range handshake {
		if m.on == on && (m.ifAny == 0 || r.bits&m.ifAny != 0) {
			r.bits = r.bits&^m.clear | m.set
			return m.send
		}
	}
	return 0
}

// triggers lists the triggers of each action, in the order in which they are applied.
var triggers = map[ContactAction][]trigger{
	Subscribe:   {doSubscribe},
	Approve:     {doApprove},
	Deny:        {doDeny},
	Unsubscribe: {doUnsubscribe},
	Remove:      {doUnsubscribe, doDeny},
}

// applyContact applies the user's action to their relation with another user.
func (u *User) applyContact(now int64, in *Contact, out *Output) Reply {
	if in.Session != "" && u.findAttached(in.Session, in.Conn) < 0 {
		return notAttached
	}
	if !validID(in.User) || triggers[in.Action] == nil {
		return badRequest("contact: requires a user and one of subscribe, approve, deny, unsubscribe or remove")
	}
	was := u.relations().of(in.User)
	if was.bits&RelationBlocked != 0 && (in.Action == Subscribe || in.Action == Approve) {
		return Reply{Code: Blocked, Message: "you have blocked the user"}
	}
	r, serial := was, u.nextSerial(now)
	var sends []Handshake
	for _, t := range triggers[in.Action] {
		switch s := r.applyTrigger(t); s {
		case 0:
		case StanzaSubscribe:
			r.sentSerial = serial
			sends = append(sends, Handshake{s, r.sentSerial})
		case StanzaUnsubscribe:
			sends = append(sends, Handshake{s, r.sentSerial})
		default:
			sends = append(sends, Handshake{s, r.gotSerial})
		}
	}
	if r.bits&relationContact != 0 && was.bits&relationContact == 0 &&
		u.relations().count(relationContact) >= u.cfg.Relations {
		return Reply{Code: Limit, Message: "contacts"}
	}
	if r != was {
		if r.sentSerial == serial {
			u.ensureOptional().serial = serial
		}
		u.putRelations([]relation{r}, out)
	}
	for _, s := range sends {
		out.Records = append(out.Records, TransferOut{in.User, s})
	}
	asks := len(sends) > 0 && sends[0].Stanza == StanzaSubscribe
	return Reply{Relation: &RelationRow{in.User, r.bits.Shown()}, AwaitsTransfers: asks}
}

// countRequests counts the unanswered contact requests that the user can see. Requests from blocked users do not count:
// their rows exist anyway, and they must get the same response as everyone else.
func (u *User) countRequests() (n int) {
	for _, r := range u.relations() {
		if r.bits&(RelationPendingIn|RelationBlocked) == RelationPendingIn {
			n++
		}
	}
	return n
}

// nextSerial returns the serial for the user's next contact request.
func (u *User) nextSerial(now int64) uint64 {
	if u.optional == nil {
		return uint64(now)
	}
	return max(uint64(now), u.optional.serial+1)
}

// receiveStanza applies a handshake stanza from another user.
func (u *User) receiveStanza(from string, in Handshake, out *Output) Reply {
	was := u.relations().of(from)
	r := was
	var answer ContactStanza
	switch in.Stanza {
	case StanzaSubscribe:
		if in.Serial <= r.gotSerial {
			return Reply{}
		}
		r.gotSerial = in.Serial
		on := gotSubscribe
		if r.bits&RelationBlocked != 0 {
			on = gotSubscribeBlocked
		}
		answer = r.applyTrigger(on)
		if r.bits&^was.bits&RelationPendingIn != 0 && u.countRequests() >= u.cfg.Requests {
			return Reply{Code: Limit, Message: "requests"}
		}
	case StanzaSubscribed:
		if in.Serial == r.sentSerial {
			r.applyTrigger(gotSubscribed)
		}
	case StanzaUnsubscribe:
		if in.Serial == r.gotSerial || in.Serial == 0 {
			r.applyTrigger(gotUnsubscribe)
		}
	case StanzaUnsubscribed:
		if in.Serial == r.sentSerial || in.Serial == 0 {
			r.applyTrigger(gotUnsubscribed)
		}
	case StanzaNamed:
		r.bits |= RelationNamed
		if r != was && u.relations().count(RelationNamed) >= u.cfg.NamedBy {
			return Reply{Code: Limit, Message: "named"} // an erasure must then search for the sender
		}
	case StanzaUnnamed:
		r.bits &^= RelationNamed
	default:
		return badRequest("unknown stanza")
	}
	if r != was {
		u.putRelations([]relation{r}, out)
	}
	if answer != 0 {
		out.Records = append(out.Records, TransferOut{from, Handshake{answer, r.gotSerial}})
	}
	return Reply{}
}
