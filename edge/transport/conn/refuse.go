package conn

import "muster/clients/wire"

// Refuse makes the server reject new connections with status 503 before the upgrade, which proxies retry on another
// node. An empty reason ends that.
func (srv *Server) Refuse(reason string) { srv.refusal.Store(reason) }

// Refusal returns the reason that was last passed to Refuse.
func (srv *Server) Refusal() string {
	reason, _ := srv.refusal.Load().(string)
	return reason
}

// Shed closes a share of the sockets, from 0 to 1, so that their clients resume on another node. A larger share
// includes the sockets of a smaller one.
func (srv *Server) Shed(share float64) {
	const steps = 1000
	srv.Sockets.Each(func(s *Socket) {
		due := float64(scramble(s.ID/maxSockets)%steps) < share*steps
		if due && !s.Is(Sessionless) {
			s.Fail(wire.CloseCutOff)
		}
	})
}
