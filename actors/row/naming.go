package row

import "muster/actors/presence"

// NamesToldKey is the key that says that all whom the shard's users name have been told so. The first release told
// nobody; a shard that began with a later one has the row from its beginning.
func NamesToldKey() []byte { return []byte{kindNamesTold} }

// NamesTold is that row.
func NamesTold() Write { return put(NamesToldKey(), present()) }

// Users is the range of the rows of an application's users, after one of them.
func Users(app, after string) Range {
	r := withPrefix(str([]byte{kindUser}, app))
	if after != "" {
		r.From = User(presence.Key{App: app, User: after}).To
	}
	return r
}

// Names says whose a row of a user is, and whether it names another one. After the last, none of the holder's rows
// does.
func Names(key, value []byte, user string) (holder []byte, names, last bool) {
	p := parser{rest: key}
	p.kind(kindUser)
	p.take(int(p.byte())) // the application
	holder = p.take(int(p.byte()))
	switch sub := p.byte(); sub {
	case presence.OfRelation, presence.OfNotify:
		names = string(p.take(int(p.byte()))) == user
	case presence.OfAudience:
		var m Audience
		names = decode(value, &m) == nil && m.names(user)
	default:
		last = sub > presence.OfNotify
	}
	return holder, names && !p.bad, last
}

func (m *Audience) names(user string) bool {
	for _, r := range m.GetRules() {
		for _, id := range r.GetUsers() {
			if id == user {
				return true
			}
		}
	}
	for _, t := range m.GetGrants() {
		if t.GetTo() == user {
			return true
		}
	}
	return false
}
