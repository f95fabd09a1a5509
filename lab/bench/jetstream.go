//go:build linux

package bench

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"time"

	"muster/lab/launch"
)

// NATS JetStream does comparable work: it takes a message over WebSocket, deduplicates it by Nats-Msg-Id, replicates it
// to three disks, and republishes it to the room's subscribers. It checks no membership and keeps no unread counts.

// jetStreamConfig takes a server's name, its ports for NATS clients, WebSockets and routes, all servers' routes, and
// its directory. With sync_interval: always, each replica syncs its Raft log before it acknowledges an entry, as
// Muster's do. By default, NATS syncs every two minutes.
const jetStreamConfig = `
server_name: %s
listen: "127.0.0.1:%d"
websocket { listen: "127.0.0.1:%d", no_tls: true }
cluster { name: bench, listen: "127.0.0.1:%d", routes: [%s] }
jetstream { store_dir: %q, sync_interval: always }
`

const roomStream = `{"name":"rooms","subjects":["room.*"],"storage":"file","num_replicas":3,` +
	`"republish":{"src":"room.*","dest":"members.{{wildcard(1)}}"}}`

type jetStreamPorts struct{ clients, sockets, routes int }

// startJetStream starts three servers with their data in dir, and creates the stream for all rooms.
func (r *runner) startJetStream(program, dir string) (_ *target, err error) {
	var ports [3]jetStreamPorts
	var routes []string
	for i := range ports {
		for _, port := range []*int{&ports[i].clients, &ports[i].sockets, &ports[i].routes} {
			if *port, err = launch.ReservePortWithoutFile(); err != nil {
				return nil, err
			}
		}
		routes = append(routes, fmt.Sprintf(`"nats://127.0.0.1:%d"`, ports[i].routes))
	}
	var cluster *target
	for i, p := range ports {
		name := fmt.Sprintf("nats%d", i+1)
		data, file := filepath.Join(dir, name), filepath.Join(dir, name+".conf")
		config := fmt.Sprintf(jetStreamConfig, name, p.clients, p.sockets, p.routes, strings.Join(routes, ","), data)
		if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
			return nil, errors.Join(err, cluster.stop())
		}
		server, err := startProgram(r.place, program, "--config", file)
		if err != nil {
			return nil, errors.Join(err, cluster.stop())
		}
		server.addr = netip.MustParseAddrPort(fmt.Sprintf("127.0.0.1:%d", p.sockets))
		if cluster == nil {
			cluster = server
			cluster.jetStream, cluster.path = true, "/"
		} else {
			cluster.more = append(cluster.more, server)
		}
		cluster.edges = append(cluster.edges, server.addr)
	}
	if err := r.awaitRoomStream(ports[0].clients); err != nil {
		return nil, errors.Join(fmt.Errorf("%w: %s", err, cluster.lastLines()), cluster.stop())
	}
	return cluster, nil
}

// awaitRoomStream creates the stream as soon as the servers have elected a leader.
func (r *runner) awaitRoomStream(port int) error {
	for deadline := time.Now().Add(time.Minute); ; <-time.After(100 * time.Millisecond) {
		err := createRoomStream(port)
		if err == nil || r.ctx.Err() != nil || time.Now().After(deadline) {
			return err
		}
	}
}

func createRoomStream(port int) error {
	c, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		return err
	}
	defer c.Close()
	if err := c.SetDeadline(time.Now().Add(2 * time.Second)); err != nil {
		return err
	}
	const request = natsConnect + "SUB reply 1\r\nPUB $JS.API.STREAM.CREATE.rooms reply %d\r\n%s\r\n"
	if _, err := fmt.Fprintf(c, request, len(roomStream), roomStream); err != nil {
		return err
	}
	lines := bufio.NewScanner(c)
	for lines.Scan() {
		switch line := lines.Bytes(); {
		case !bytes.HasPrefix(line, []byte("{")):
		case bytes.Contains(line, errorKey):
			return fmt.Errorf("create the stream: %s", line)
		default:
			return nil
		}
	}
	return errors.Join(errors.New("create the stream: no reply"), lines.Err())
}
