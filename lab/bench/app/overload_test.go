package app

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"muster/clients/wire"
)

// recorder is a Socket that records the IDs of the commands.
type recorder struct{ ids []uint64 }

func (r *recorder) Send(line []byte) {
	var command wire.Command
	if wire.Decode(line, &command) == nil {
		r.ids = append(r.ids, command.Id)
	}
}

func (*recorder) Close() {}

func TestUserBacksOffAsAWhole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		socket := &recorder{}
		w := NewWorld(1, func(*User) Socket { return socket })
		u := w.NewUser(Bare, "ann", "token")
		u.Connect()
		u.Opened()
		u.Receive([]byte(`{"id":1,"connect":{}}`))
		socket.ids = nil
		call := func() { u.call(&wire.Command{Method: &wire.Command_Contacts{Contacts: &wire.Contacts{}}}, nil) }
		reject := func(id int) {
			u.Receive(fmt.Appendf(nil, `{"id":%d,"error":{"name":"BUSY","retryable":true,"retry_after_ms":500}}`, id))
		}
		expect := func(when string, after time.Duration, want ...uint64) {
			t.Helper()
			time.Sleep(after)
			w.RunTimers(0)
			if !slices.Equal(socket.ids, want) {
				t.Errorf("%s: sent %v, want %v", when, socket.ids, want)
			}
			socket.ids = nil
		}
		call()
		call()
		expect("at first", 0, 2, 3)
		reject(2)
		reject(3)
		call()
		expect("before the deadline", 400*time.Millisecond)
		expect("after it", time.Second, 2)
		reject(2)
		expect("after a rejected probe", time.Second, 3)
		u.Receive([]byte(`{"id":3,"contacts":{}}`))
		expect("after an accepted probe", 0, 4, 2)
	})
}
