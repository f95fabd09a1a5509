package workers

import "sync"

const maxIdle = 32 // goroutines that wait for a job

// Pool runs a function for each job, starting them in order. It is safe for concurrent use.
//
// While jobs are queued, one worker is always on its way to the queue, so no job waits for another to finish. A worker
// that finishes a job takes the next one. A burst therefore needs about one goroutine per processor.
type Pool[T any] struct {
	run     func(T)
	running sync.WaitGroup

	mu     sync.Mutex
	queue  []T // the jobs from head on have not started
	head   int
	idle   []chan struct{} // wakes each idle worker; the most recently used is last
	waking bool            // a worker is on its way to the queue
	closed bool
}

// New returns a pool that passes each job to run.
func New[T any](run func(T)) *Pool[T] { return &Pool[T]{run: run} }

// Add queues a job. It does not block.
func (p *Pool[T]) Add(job T) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.queue = append(p.queue, job)
	p.wakeWorker()
}

// Close makes the workers exit once the queue is empty.
func (p *Pool[T]) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, wake := range p.idle {
		close(wake)
	}
	p.idle, p.closed = nil, true
}

// Wait waits until all jobs have finished. Call it after Close and the last Add.
func (p *Pool[T]) Wait() { p.running.Wait() }

func (p *Pool[T]) wakeWorker() {
	if p.waking {
		return
	}
	p.waking = true
	if last := len(p.idle) - 1; last >= 0 {
		p.idle[last] <- struct{}{}
		p.idle = p.idle[:last]
	} else {
		p.running.Go(p.work)
	}
}

func (p *Pool[T]) work() {
	wake := make(chan struct{}, 1)
	for open := true; open; _, open = <-wake {
		p.mu.Lock()
		p.waking = false
		for len(p.queue) > 0 {
			job := p.takeJob()
			p.mu.Unlock()
			p.run(job)
			p.mu.Lock()
		}
		if p.closed || len(p.idle) == maxIdle {
			p.mu.Unlock()
			return
		}
		p.idle = append(p.idle, wake)
		p.mu.Unlock()
	}
}

// takeJob removes the oldest job, and wakes a worker for the others.
func (p *Pool[T]) takeJob() T {
	job := p.queue[p.head]
	p.head++
	if 2*p.head >= len(p.queue) {
		n := copy(p.queue, p.queue[p.head:])
		clear(p.queue[n:])
		p.queue, p.head = p.queue[:n], 0
	}
	if len(p.queue) > 0 {
		p.wakeWorker()
	}
	return job
}
