package clusterdemo

import (
	"fmt"
	"io"
	"net"
	"net/netip"
	"strconv"
)

// Options configures Run.
type Options struct {
	Listen    string    // the address of the page and for clients, on loopback
	APIListen string    // the address of the HTTP API, on loopback
	App       *App      // nil: the nodes run with --dev, and the page has sample users
	Script    *Script   // nil: only the page's buttons inject faults
	Out       io.Writer // progress, and the addresses
	Log       io.Writer // what happens to the nodes, and when
}

// App is the user's own configuration. The demo then creates no users, and its page signs no tokens.
type App struct {
	Settings []byte // the nodes' configuration file, which must not name the resources of another deployment
	APIKey   string // a key with full access, which Settings includes
	Dev      bool   // whether Settings has dev, with which anyone can get a token
}

// Check validates o. Its errors are usage errors.
func (o Options) Check() error {
	if err := checkAddress("listen", o.Listen); err != nil {
		return err
	}
	return checkAddress("api-listen", o.APIListen)
}

func checkAddress(flag, address string) error {
	host, port, err := net.SplitHostPort(address)
	if err == nil {
		_, err = strconv.ParseUint(port, 10, 16)
	}
	if err != nil || !isLoopback(host) {
		return fmt.Errorf("%s: %q is not a loopback address with a port; the demo has no authentication, so "+
			"use 127.0.0.1:PORT", flag, address)
	}
	return nil
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || (err == nil && ip.IsLoopback())
}
