package cluster

// Statuses returns the status of every local replica at one moment, by group. It blocks until the engine's goroutine
// has handled the request.
func (e *Engine) Statuses() (all map[uint32]Status, err error) {
	err = e.call(func() error {
		all = make(map[uint32]Status, len(e.host.order))
		for _, g := range e.host.order {
			s, err := e.host.Status(g.id)
			if err != nil {
				return err
			}
			all[g.id] = s
		}
		return nil
	})
	return all, err
}
