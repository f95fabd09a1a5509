package gossip

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// Traffic returns the bytes of the packets that this node sent, plus both directions of the TCP connections that it
// dialed. The sum over all nodes is the total gossip traffic. It returns 0 if Config.Transport is set.
func (g *Gossip) Traffic() uint64 { return g.traffic.Load() }

// sockets wraps memberlist's NetTransport to count traffic and filter incoming connections.
type sockets struct {
	*memberlist.NetTransport
	bytes    *atomic.Uint64
	admitted chan net.Conn
	stop     context.CancelFunc
}

var _ memberlist.NodeAwareTransport = sockets{}

// listen opens the sockets as memberlist would. For port 0, it retries until it finds a port that is free for both UDP
// and TCP.
func (g *Gossip) listen(conf *memberlist.Config) (memberlist.Transport, error) {
	nc := &memberlist.NetTransportConfig{BindAddrs: []string{conf.BindAddr}, BindPort: conf.BindPort, Logger: conf.Logger}
	t, err := memberlist.NewNetTransport(nc)
	for range 10 {
		if err == nil || conf.BindPort != 0 || !strings.Contains(err.Error(), "address already in use") {
			break
		}
		t, err = memberlist.NewNetTransport(nc)
	}
	if err != nil {
		return nil, fmt.Errorf("could not set up network transport: %w", err)
	}
	if conf.BindPort == 0 {
		conf.BindPort = t.GetAutoBindPort()
		conf.AdvertisePort = conf.BindPort
	}
	ctx, stop := context.WithCancel(context.Background())
	s := sockets{t, &g.traffic, make(chan net.Conn), stop}
	go s.admit(ctx, g.cfg.Admit)
	return s, nil
}

// admit forwards the incoming connections that Config.Admit accepts.
func (s sockets) admit(ctx context.Context, may func(net.Conn) bool) {
	for {
		select {
		case conn := <-s.NetTransport.StreamCh():
			if may != nil && !may(conn) {
				continue
			}
			select {
			case s.admitted <- conn:
			case <-ctx.Done():
				_ = conn.Close()
			}
		case <-ctx.Done():
			return
		}
	}
}

// StreamCh implements memberlist.Transport.
func (s sockets) StreamCh() <-chan net.Conn { return s.admitted }

// Shutdown implements memberlist.Transport. It stops the listener before admit, because the listener may be blocked
// handing over a connection.
func (s sockets) Shutdown() error {
	defer s.stop()
	return s.NetTransport.Shutdown()
}

func (s sockets) WriteTo(b []byte, addr string) (time.Time, error) {
	s.bytes.Add(uint64(len(b)))
	return s.NetTransport.WriteTo(b, addr)
}

func (s sockets) WriteToAddress(b []byte, addr memberlist.Address) (time.Time, error) {
	s.bytes.Add(uint64(len(b)))
	return s.NetTransport.WriteToAddress(b, addr)
}

func (s sockets) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	return s.counted(s.NetTransport.DialTimeout(addr, timeout))
}

func (s sockets) DialAddressTimeout(addr memberlist.Address, timeout time.Duration) (net.Conn, error) {
	return s.counted(s.NetTransport.DialAddressTimeout(addr, timeout))
}

func (s sockets) counted(c net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	return countingConn{c, s.bytes}, nil
}

// countingConn counts the bytes in both directions of a connection that this node dialed.
type countingConn struct {
	net.Conn
	bytes *atomic.Uint64
}

func (e countingConn) Read(b []byte) (int, error) {
	n, err := e.Conn.Read(b)
	e.bytes.Add(uint64(max(n, 0)))
	return n, err
}

func (e countingConn) Write(b []byte) (int, error) {
	n, err := e.Conn.Write(b)
	e.bytes.Add(uint64(max(n, 0)))
	return n, err
}
