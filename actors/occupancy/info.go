package occupancy

// infoAt returns when the user last set an info.
func (m *member) infoAt() (at int64) {
	for _, p := range m.places {
		at = max(at, p.infoAt)
	}
	return at
}

// info returns the newest non-empty info among the user's places.
func (m *member) info() string {
	var by *place
	for _, p := range m.places {
		if p.info != "" && (by == nil || p.infoAt > by.infoAt || p.infoAt == by.infoAt && p.session > by.session) {
			by = p
		}
	}
	if by == nil {
		return ""
	}
	return by.info
}

func (r *Room) clearInfo(user string) {
	m := r.members[user]
	if m == nil || m.now.Info == "" {
		return
	}
	r.changeMember(m, func() {
		for _, p := range m.places {
			p.info = ""
			r.markUnsaved(p, true)
		}
		m.now.Info = ""
	})
}

func (r *Room) setInfo(in SetInfo) {
	p := r.places[holder{in.User, in.Session}]
	if p == nil || p.lost || !p.occupy || p.conn != in.Conn || p.info == in.Info || len(in.Info) > r.cfg.Info {
		return
	}
	m := r.members[in.User]
	r.changeMember(m, func() {
		p.info = in.Info
		p.infoAt = max(r.now.UnixMilli(), m.infoAt()+1)
		m.now.Info = m.info()
	})
	r.markUnsaved(p, false)
	r.hurried = r.hurried || m.isVisible()
}
