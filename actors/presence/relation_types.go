package presence

// Relation is a set of flags that describe how this user relates to another. The zero Relation means no relation.
type Relation uint8

const (
	RelationTo         Relation = 1 << iota // this user may see the other
	RelationFrom                            // the other may see this user
	RelationPendingOut                      // this user's request awaits an answer
	RelationPendingIn                       // the other's request awaits an answer
	RelationApproved                        // the other's next request is approved automatically
	RelationBlocked                         // this user blocked the other
	RelationBlockedBy                       // the other blocked this user
	RelationNamed                           // the other refers to this user in a rule, grant, pre-approval or waiter
)

// relationContact holds the bits that make a relation count toward the limit on contacts.
const relationContact = RelationTo | RelationFrom | RelationPendingOut | RelationApproved

// RelationRow is the relation to one user.
type RelationRow struct {
	User     string
	Relation Relation
}

// ContactAction is a user's action in the contact handshake. The values are part of link.proto.
type ContactAction uint8

const (
	Subscribe   ContactAction = iota + 1 // ask to see the other
	Approve                              // let the other see this user; without a request, a pre-approval
	Deny                                 // reject a request, or revoke an approval
	Unsubscribe                          // stop seeing the other
	Remove                               // Unsubscribe and Deny
)

// ContactStanza is a message between the two sides of the handshake. The values are part of link.proto.
type ContactStanza uint8

const (
	StanzaSubscribe    ContactStanza = iota + 1 // a request
	StanzaSubscribed                            // the request is approved
	StanzaUnsubscribe                           // the requester withdraws the request or ends the subscription
	StanzaUnsubscribed                          // the request is rejected, or its approval is revoked
	StanzaNamed                                 // not about a request: it sets RelationNamed
	StanzaUnnamed                               // clears RelationNamed
)

// Transferred is the payload of a transfer to a user. Users send Handshake, ContactSide, BlockedBy, NotifyWhen,
// Publish and Erased. Lobbies send Joinable and Publish, and the actor of a push token sends TokenTaken.
type Transferred interface{ transferred() }

// Handshake is a stanza about the request with the given serial. A serial is the request's time in Unix ms, raised if
// necessary to exceed the requester's previous serial. Answers and withdrawals carry the serial of their request, so
// that messages that cross in flight are never applied to the wrong request.
type Handshake struct {
	Stanza ContactStanza
	Serial uint64
}

// BlockedBy reports that the sender has blocked or unblocked the recipient.
type BlockedBy struct{ On bool }

func (Handshake) transferred()  {}
func (BlockedBy) transferred()  {}
func (NotifyWhen) transferred() {}
func (Publish) transferred()    {}
func (Erased) transferred()     {}
