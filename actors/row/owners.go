package row

import (
	"muster/actors/core"
	"muster/actors/row/internal/codec"
)

// AllUsers is the range of the rows of all users.
func AllUsers() Range { return withPrefix([]byte{kindUser}) }

// UsersOfApp is the range of the rows of an app's users.
func UsersOfApp(app string) Range { return withPrefix(codec.AppendID([]byte{kindUser}, app)) }

// ParseUserApp returns the app of a key in AllUsers.
func ParseUserApp(key []byte) (string, error) {
	p := codec.Parser{Rest: key}
	p.Expect(kindUser)
	app := p.ID()
	p.Rest = nil
	return app, p.End("a user", key)
}

// OwnOfKind is the range of the rows of all durable actors of a kind.
func OwnOfKind(kind string) Range { return withPrefix(codec.AppendID([]byte{kindOwn}, kind)) }

// OwnOfApp is the range of the rows of an app's durable actors of a kind.
func OwnOfApp(kind, app string) Range {
	return withPrefix(codec.AppendID(codec.AppendID([]byte{kindOwn}, kind), app))
}

// OwnOfActor is the range of the rows of one durable actor, except for its idempotency keys.
func OwnOfActor(a core.Actor) Range { return withPrefix(ownPrefix(a)) }

// ParseOwner returns the actor that a key in OwnOfKind belongs to.
func ParseOwner(key []byte) (a core.Actor, err error) {
	p := codec.Parser{Rest: key}
	p.Expect(kindOwn)
	a.Kind = p.ID()
	a.Key = p.Key()
	p.Byte() // the kind of row
	p.Rest = nil
	return a, p.End("a durable actor", key)
}
