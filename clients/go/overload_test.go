package muster

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"muster/clients/wire"
)

const retryAfterBusy = 500 * time.Millisecond

func (p *peer) busy(cmd *wire.Command) {
	p.send(`{"id":%d,"error":{"code":128,"name":"BUSY","retryable":true,"retry_after_ms":%d}}`,
		cmd.Id, retryAfterBusy.Milliseconds())
}

func startSend(t *testing.T, c *Client, room string) *Call {
	return c.Start(t.Context(), &wire.Command{Method: &wire.Command_Send{Send: &wire.Send{Room: room}}})
}

func TestBusyHoldsAllCommandsUntilAProbeSucceeds(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		var calls []*Call
		var inFlight []*wire.Command
		for i := range 10 {
			calls = append(calls, startSend(t, c, fmt.Sprint("a:", i)))
			inFlight = append(inFlight, p.read())
		}
		for _, cmd := range inFlight {
			p.busy(cmd)
		}
		synctest.Wait()
		rejected := time.Now()
		go func() { _ = c.SetInactive(t.Context(), true) }()
		if cmd := p.read(); cmd.GetClientState() == nil || time.Since(rejected) > 0 {
			t.Errorf("got %v after %v, want client_state at once", cmd, time.Since(rejected))
		}
		for level := range 4 {
			probe := p.read()
			// The first limit also shows that ten rejections counted once.
			if wait := time.Since(rejected); wait < retryAfterBusy || wait > retryAfterBusy+c.o.Backoff.Min<<level {
				t.Errorf("probe %d came after %v", level, wait)
			}
			p.busy(probe)
			rejected = time.Now()
		}
		for range calls {
			p.send(`{"id":%d,"send":{}}`, p.read().Id)
		}
		for _, call := range calls {
			if _, err := call.Wait(); err != nil {
				t.Error(err)
			}
		}
		c.Close()
		p.end()
	})
}

func TestBusyRoomHoldsOthersOnlyOnce(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		startSend(t, c, "a:busy")
		p.busy(p.read())
		synctest.Wait()
		startSend(t, c, "a:free")
		cmd := p.read()
		for ; cmd.GetSend().Room == "a:busy"; cmd = p.read() {
			p.busy(cmd)
		}
		p.send(`{"id":%d,"send":{}}`, cmd.Id)
		p.busy(p.read())
		synctest.Wait()
		rejected := time.Now()
		startSend(t, c, "a:free")
		if cmd = p.read(); cmd.GetSend().Room != "a:free" || time.Since(rejected) > minInterval {
			t.Errorf("got %v after %v", cmd, time.Since(rejected))
		}
		c.Close()
		p.end()
	})
}

func TestBusyUnwatchDoesNotUndoALaterWatch(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		o := srv.options()
		o.Watch = []string{"bob", "cat"}
		c, p, _ := srv.dial(o, `,"done":true`)
		go func() { _ = c.Unwatch(t.Context(), "bob", "cat") }()
		unwatch := p.read()
		go func() { _ = c.Watch(t.Context(), "bob") }()
		watch := p.read()
		p.busy(unwatch)
		p.send(`{"id":%d,"watch":{"done":true}}`, watch.Id)
		if removed := p.read().GetWatch().GetRemove(); fmt.Sprint(removed) != "[cat]" {
			t.Errorf("the retry removes %v", removed)
		}
		c.Close()
		p.end()
	})
}
