package stream

import (
	"errors"
	"fmt"
	"testing"

	"muster/test/testkit/wait"
)

func sendMarks(cfg *Config) {
	cfg.Mark = func(node, _ uint64) string { return fmt.Sprint("the disk of ", node) }
}

// Peers keep dialing a dead node's address, where another node may listen by now.
func TestMarkOfAnotherNodeIsIgnored(t *testing.T) {
	dialer := startNode(t, 1, sendMarks)
	successor := startNode(t, 3, func(cfg *Config) {
		cfg.Marked = func(_ Peer, mark string) error {
			if mark != "the disk of 3" {
				t.Errorf("node 3 compares its disk with %s", mark)
			}
			return nil
		}
	})
	successor.SetPeers(nil)
	dialer.SetPeers([]Peer{{Node: 2, Name: "n2", Addr: successor.self.Addr}})
	wait.Until(t, "the dialer notices the other node", func() bool { return dialer.logged("but node 3 answered") })
	join(t, dialer, successor)
}

func TestOwnMarkRejectsTheConnection(t *testing.T) {
	for name, outdatedID := range map[string]uint64{"dialer": 1, "acceptor": 3} {
		t.Run(name, func(t *testing.T) {
			witness := startNode(t, 2, sendMarks)
			outdated := startNode(t, outdatedID, func(cfg *Config) {
				cfg.Marked = func(_ Peer, mark string) error { return errors.New("older than " + mark) }
			})
			outdated.SetPeers([]Peer{witness.self})
			witness.SetPeers([]Peer{outdated.self})
			why := fmt.Sprint("older than the disk of ", outdatedID)
			wait.Until(t, "the mark is checked", func() bool { return outdated.logged(why) })
			if outdated.was("up 2") > 0 {
				t.Error("the outdated node has connected")
			}
		})
	}
}
