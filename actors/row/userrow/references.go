package userrow

import (
	"slices"

	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/row/internal/codec"
)

// Names returns the user that a row belongs to, and whether the row refers to another user. If last is true, none of
// the holder's later rows can refer to anybody.
func Names(key, value []byte, user string) (holder []byte, names, last bool) {
	holder, sub, rest, _ := row.ParseUserRow(key)
	p := codec.Parser{Rest: rest}
	switch sub {
	case presence.OfRelation, presence.OfNotify:
		names = string(p.Take(int(p.Byte()))) == user
	case presence.OfAudience:
		var m row.Audience
		names = codec.Decode(value, &m) == nil && audienceNames(&m, user)
	default:
		last = sub > presence.OfNotify
	}
	return holder, names && !p.Bad, last
}

func audienceNames(m *row.Audience, user string) bool {
	lists := func(r *row.Audience_Rule) bool { return slices.Contains(r.GetUsers(), user) }
	grants := func(g *row.Audience_Grant) bool { return g.GetTo() == user }
	return slices.ContainsFunc(m.GetRules(), lists) || slices.ContainsFunc(m.GetGrants(), grants)
}
