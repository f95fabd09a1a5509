package link

import "muster/clients/wire"

// Request returns the act's command, even if it is vetoed, or nil if it has none.
func (a *Act) Request() *wire.Command {
	if veto := a.GetVeto(); veto != nil {
		return veto.Command
	}
	return a.GetCommand()
}

// CanVeto reports whether the act's owner records its outcome. The act may be nil.
func (a *Act) CanVeto() bool { return len(a.GetId()) > 0 || a.GetPublish() != nil }

// Vetoed returns a message like m that asks the owner of its act to record a rejection instead of executing it.
func (m *Up) Vetoed(code Code, err *wire.Error) *Up {
	a := m.GetAct()
	veto := &Veto{
		Command: a.Request(), Code: code, Message: err.Message, Reason: err.Reason, Until: err.Until, Data: err.Data,
	}
	vetoed := &Act{
		App: a.App, User: a.User, Session: a.Session, Conn: a.Conn, Id: a.Id, List: a.List, Room: a.Room,
		Resender: a.Resender, Keyed: a.Keyed, What: &Act_Veto{Veto: veto},
	}
	if veto.Command == nil {
		vetoed.What, vetoed.Cancel, vetoed.CancelWith = a.What, true, veto
	}
	return &Up{Shard: m.Shard, Body: &Up_Act{Act: vetoed}}
}
