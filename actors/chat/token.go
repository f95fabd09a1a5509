package chat

import (
	"time"

	"muster/actors/core"
)

// Token knows whose a push token is. Its id is a hash of the token, so all who register it come here.
type Token struct{ idle }

// RestoreToken makes one. It holds nothing in memory.
func RestoreToken(string, core.Rows, uint64) Actor { return &Token{} }

// Step implements Actor. Who takes a token is answered when its holder has given it up, not when that was asked to.
func (t *Token) Step(now time.Time, in *Input, rows core.Rows) (out Output) {
	t.use(now, in)
	h, since := &Holder{}, in.Told.GetHolds()
	rows.Get(headRow(), h)
	giveUp := func(user string, since int64) {
		out.Puts = []core.Put{{Row: headRow(), Value: h}} // tells are kept with a row
		out.Tells = []Tell{{core.Actor{Key: core.Key{User: user}}, &Told{What: &Told_Holds{Holds: since}}}}
	}
	switch {
	case in.Told == nil:
	case since == 0:
		if h.User == in.From {
			out.Puts = []core.Put{{Row: headRow()}}
		}
	case h.User == "" || h.User == in.From:
		out.Puts = []core.Put{{Row: headRow(), Value: &Holder{User: in.From, Since: since}}}
	case since < h.Since && h.Since <= now.UnixMilli(): // it was long on its way; a time that is yet to come is wrong
		giveUp(in.From, since)
	default:
		giveUp(h.User, h.Since)
		out.Wait, out.Again = true, true
	}
	return out
}
