package presence_test

import (
	"fmt"
	"time"

	"muster/actors/presence"
)

// A user comes online, and loses the socket without a goodbye. Nobody notices until the grace is over.
func Example() {
	rules := presence.DefaultConfig()
	ann := presence.NewUser(&rules, time.Time{})
	noon := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	phone := presence.Conn{Edge: "edge-1", Incarnation: 1, ID: 7}

	attach := presence.Attach{
		Conn: phone, Session: "4f0c", Device: "phone", Class: presence.Mobile, Attempt: 1, ActiveAt: noon, Grace: -1,
	}
	out := ann.Step(noon, attach)
	fmt.Println("online:", out.Publish.View.State == presence.Online)

	out = ann.Step(noon, presence.Detach{Conn: phone, Session: "4f0c", Attempt: 1, Cause: presence.Silence})
	fmt.Println("online:", out.Publish.View.State == presence.Online)

	over, _ := ann.Deadline()
	out = ann.Step(over, presence.Tick{})
	fmt.Println("online:", out.Publish.View.State == presence.Online, "after", over.Sub(noon))
	// Output:
	// online: true
	// online: true
	// online: false after 15s
}
