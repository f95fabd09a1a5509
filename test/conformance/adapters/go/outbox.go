package main

import (
	"context"

	muster "muster/clients/go"
)

// positionStore keeps the outbox position in a client's storage. It implements muster.PositionStore.
type positionStore struct{ queue *queueStore }

func (s positionStore) Load(context.Context) (muster.Position, error) {
	s.queue.mu.Lock()
	defer s.queue.mu.Unlock()
	return s.queue.position, nil
}

func (s positionStore) Save(_ context.Context, p muster.Position) error {
	s.queue.mu.Lock()
	defer s.queue.mu.Unlock()
	if !s.queue.frozen {
		s.queue.position = p
	}
	return nil
}

// readOutbox adds each entry of the outbox to the view.
func (a *app) readOutbox(client *muster.Client) {
	for d := range client.Outbox().Deliveries(a.ctx) {
		if d.Entry != nil {
			a.mu.Lock()
			a.delivered = append(a.delivered, object{"offset": d.Entry.Offset, "body": d.Entry.Body})
			a.mu.Unlock()
		}
	}
}
