package actors_test

import (
	"fmt"
	"log"

	"muster/actors"
	"muster/actors/actorstest"
	"muster/actors/link"
	"muster/actors/shard"
)

// An edgeEnd is the edge's end of a link: it is given the handle to send by, beats that say what the core leads, and
// messages.
type edgeEnd struct {
	up      chan link.Uplink
	beats   chan *link.Beat
	answers chan *link.Down
}

func (e edgeEnd) LinkUp(up link.Uplink, _ uint64) { e.up <- up }
func (e edgeEnd) LinkDown(uint64)                 {}
func (e edgeEnd) Beat(b *link.Beat)               { e.beats <- b }
func (e edgeEnd) Down(m *link.Down) {
	if m.GetResult() != nil {
		e.answers <- m
	}
}

// A core with all shards, whose rows are in memory, and a command to one of its users over a link.
func Example() {
	rows := &actorstest.Memory{}
	core, err := actors.New(actors.Config{Config: shard.Config{Name: "core-1", Store: rows}})
	if err != nil {
		log.Fatal(err)
	}
	if err := core.Start(); err != nil {
		log.Fatal(err)
	}
	defer core.Stop()
	rows.Open(core, 1)

	edge := edgeEnd{make(chan link.Uplink, 1), make(chan *link.Beat, 100), make(chan *link.Down, 1)}
	pipe := link.NewPipe("edge-1", 1, edge, core)
	defer pipe.Close(true)
	pipe.Dial()
	up := <-edge.up
	<-edge.beats // lists the shards

	err = up.Up(&link.Up{Shard: link.ShardOf("chat", link.KindUser, "ann"), Body: &link.Up_Act{Act: &link.Act{
		Call: 1, App: "chat", User: "ann", What: &link.Act_Invisible{Invisible: true},
	}}})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println((<-edge.answers).GetResult().GetCode())
	// Output: OK
}
