package muster

import "sync"

// login keeps the sign-out key of a client's last connect, in memory and in Options.Queue.
type login struct {
	c      *Client
	stored storedSignOuts

	mu         sync.Mutex // held while it uses the store
	key        string     // "" with a server before 0.7, and after the sign-out
	isRetrying bool       // retrySave is running
	isLeaving  bool       // the key is stored as an unconfirmed sign-out
}

// setKey stores the key of a connect reply, now or as soon as the store works again.
func (l *login) setKey(key string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if key == "" || l.isLeaving {
		return
	}
	l.key = key
	if l.isRetrying {
		return
	}
	if err := l.stored.saveLogin(l.c.identity(), key); err != nil {
		l.c.report(err)
		l.isRetrying = true
		l.c.background.Go(l.retrySave)
	}
}

func (l *login) retrySave() {
	for n := 0; sleep(l.c.ctx, l.c.o.Backoff.random(min(n, maxStoreBackoff), 0), nil); n++ {
		if l.trySave() {
			return
		}
	}
}

func (l *login) trySave() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.isRetrying = l.stored.saveLogin(l.c.identity(), l.key) != nil // the outage has been reported
	return !l.isRetrying
}

// beginSignOut stores the sign-out before Bye waits for the server, in case the program ends meanwhile.
func (l *login) beginSignOut() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.key == "" || l.isLeaving {
		return nil
	}
	err := l.stored.saveUnconfirmed(l.key)
	l.isLeaving = err == nil
	return err
}

// endSignOut discards the key of a client that has stopped. If the server has not confirmed the sign-out, it makes sure
// that the store has it. After an error, it can be called again.
func (l *login) endSignOut(isConfirmed bool) error {
	if !isConfirmed {
		if err := l.beginSignOut(); err != nil {
			return err
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.key == "" {
		return nil
	}
	if isConfirmed && l.isLeaving {
		_ = l.stored.deleteUnconfirmed(l.key) // otherwise the next client repeats it, which is harmless
	}
	if err := l.stored.deleteLogin(l.c.identity()); err != nil {
		return err
	}
	l.key = ""
	return nil
}
