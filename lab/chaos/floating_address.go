//go:build linux

package chaos

import (
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// withdrawAfter is how long the health checks in front of a proxy take to notice that it has failed.
const withdrawAfter = 3 * time.Second

// floatingAddress stands for what gives several proxies one address, such as DNS or a network load balancer. It assigns
// new connections in turn, and leaves those of a failed proxy open.
type floatingAddress struct {
	listener  net.Listener
	proxies   []string
	withdrawn atomic.Pointer[string] // the proxy that gets no new connections, if any
	running   sync.WaitGroup
}

func openFloatingAddress(proxies []string) (*floatingAddress, error) {
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	a := &floatingAddress{listener: listener, proxies: proxies}
	a.running.Go(a.accept)
	return a, nil
}

// close returns once all connections have ended, so stop the proxies first.
func (a *floatingAddress) close() {
	a.listener.Close()
	a.running.Wait()
}

// withdraw takes a proxy out of rotation after withdrawAfter, until restore is called.
func (a *floatingAddress) withdraw(proxy int) (restore func()) {
	noticed := time.AfterFunc(withdrawAfter, func() { a.withdrawn.Store(&a.proxies[proxy]) })
	return func() {
		noticed.Stop()
		a.withdrawn.Store(nil)
	}
}

func (a *floatingAddress) accept() {
	for turn := 0; ; turn++ {
		client, err := a.listener.Accept()
		if err != nil {
			return
		}
		if &a.proxies[turn%len(a.proxies)] == a.withdrawn.Load() {
			turn++
		}
		proxy := a.proxies[turn%len(a.proxies)]
		a.running.Go(func() { forward(client, proxy) })
	}
}

// forward copies between a client and a proxy until either closes its connection.
func forward(client net.Conn, address string) {
	defer client.Close()
	proxy, err := net.Dial("tcp4", address)
	if err != nil {
		return
	}
	go func() {
		copyBytes(proxy, client)
		proxy.Close()
	}()
	copyBytes(client, proxy)
}

// copyBytes hides the connections' types, because io.Copy would otherwise hold a pipe for each direction.
func copyBytes(to io.Writer, from io.Reader) {
	_, _ = io.CopyBuffer(struct{ io.Writer }{to}, struct{ io.Reader }{from}, make([]byte, 4096))
}
