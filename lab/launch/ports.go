package launch

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"syscall"
)

// The range of reserved ports. It starts above the ports to which browsers and Node's fetch refuse to connect:
// https://fetch.spec.whatwg.org/#port-blocking
const (
	firstPort = 10081
	lastPort  = 29999
)

// A port that ReservePort has returned stays reserved until the process exits, because its server may not be
// listening yet or may be restarting. Within a process the reservation is an entry in reserved, and between processes
// it is lockPort's.
var reserved sync.Map

// ReservePort returns a loopback port that is free for TCP and UDP. It is below the range from which the kernel assigns
// ports, so no connection takes it by chance.
func ReservePort() (int, error) { return reservePort(true) }

// ReservePortWithoutFile is ReservePort for a user's machine. It uses the file of locks only if that already exists.
func ReservePortWithoutFile() (int, error) { return reservePort(false) }

func reservePort(createFile bool) (int, error) {
	for range 1000 {
		port := firstPort + rand.IntN(lastPort-firstPort+1)
		if _, taken := reserved.LoadOrStore(port, true); taken {
			continue
		}
		if locked, err := lockPort(port, createFile); err != nil {
			return 0, err
		} else if locked && canListen(port) {
			return port, nil
		}
	}
	return 0, errors.New("no free loopback port")
}

func canListen(port int) bool {
	// A child that another test forks now would hold the probing sockets open until it executes its program.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	address := fmt.Sprint("127.0.0.1:", port)
	udp, err := net.ListenPacket("udp4", address)
	if err != nil {
		return false
	}
	defer udp.Close()
	tcp, err := net.Listen("tcp4", address)
	return err == nil && tcp.Close() == nil
}
