package presence

// ContactSide is one user's side of a relation that the backend sets. It is applied like a row of an Import.
type ContactSide struct {
	Relation Relation // RelationTo and RelationFrom; with neither, the relation ends
	Add      bool
}

// SetContact sets the relation to another user without a handshake, and sends that user their side. If they are at
// their limit, the relation ends for both.
//
// The caller must always give the changes of a pair to the same one of its users. Otherwise two transfers could cross,
// and each user would end up with the other's change.
type SetContact struct {
	Self, Other string
	ContactSide
	OverLimit string // if set, the user who has too many contacts; the input is then only rejected
}

func (SetContact) userInput()    {}
func (ContactSide) transferred() {}

// opposite returns the other user's side.
func (s ContactSide) opposite() ContactSide {
	other := ContactSide{Add: s.Add}
	if s.Relation&RelationTo != 0 {
		other.Relation |= RelationFrom
	}
	if s.Relation&RelationFrom != 0 {
		other.Relation |= RelationTo
	}
	return other
}

func (u *User) setContact(in *SetContact, out *Output) Reply {
	if in.OverLimit != "" {
		return tooManyContacts(in.OverLimit)
	}
	r := u.setSide(in.Other, in.ContactSide, out)
	if r.Code == Limit {
		return tooManyContacts(in.Self)
	}
	if r.Code != OK {
		return r
	}
	// Send it even if nothing has changed here, because the other user may have a pre-approval to end.
	out.Records = append(out.Records, TransferOut{in.Other, in.opposite()})
	return Reply{AwaitsTransfers: true}
}

func (u *User) setSide(other string, s ContactSide, out *Output) Reply {
	row := RelationRow{other, s.Relation & (RelationTo | RelationFrom)}
	return u.importRows(&Import{Add: s.Add, Rows: []RelationRow{row}}, out)
}

func tooManyContacts(user string) Reply {
	return Reply{Code: Limit, Message: user + " has too many contacts"}
}
