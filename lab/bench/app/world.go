package app

import (
	"container/heap"
	"math/rand/v2"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"muster/lab/bench/corpus"
)

// World is what all users of a run share: a clock with timers, a source of randomness, and their statistics.
type World struct {
	Stats Stats
	Audit *Audit // nil in a measurement, because it makes users decode every push

	dial     func(*User) Socket
	random   *rand.Rand
	language *corpus.Language
	started  time.Time
	timers   timers
}

// Socket is a user's connection. Its owner calls [User.Opened], [User.Receive] and [User.Closed], but not from within
// these methods or the dial function.
type Socket interface {
	Send(line []byte)
	// Close closes the socket as a browser does when the user leaves the page.
	Close()
}

// Stats are the totals since the last call of [World.ResetStats].
type Stats struct {
	Messages int                     // that users wanted to send
	Delivery *hdrhistogram.Histogram // from a message's scheduled time to each other member, in nanoseconds
	Late     *hdrhistogram.Histogram // how long after their scheduled time timers ran, in nanoseconds
	Retries  int                     // commands that were rejected for now
	Lost     int                     // sockets that closed unexpectedly, or did not open
	Errors   map[string]int          // final rejections, by command and error name
}

// NewWorld returns a world whose users get their sockets from dial.
func NewWorld(seed uint64, dial func(*User) Socket) *World {
	w := &World{dial: dial, random: rand.New(rand.NewPCG(seed, 0)), language: corpus.Latin(), started: time.Now()}
	w.ResetStats()
	return w
}

// ResetStats starts a measurement.
func (w *World) ResetStats() {
	delays := func() *hdrhistogram.Histogram { return hdrhistogram.New(1, int64(time.Hour), 3) }
	w.Stats = Stats{Delivery: delays(), Late: delays(), Errors: map[string]int{}}
}

// Now returns the time since the world was created.
func (w *World) Now() time.Duration { return time.Since(w.started) }

// At schedules a function.
func (w *World) At(due time.Duration, run func()) { heap.Push(&w.timers, timer{due, run}) }

// maxBurst is how many overdue timers run before the sockets are read again.
const maxBurst = 64

// RunTimers runs the timers that are due, and returns how long the caller may wait for its sockets.
func (w *World) RunTimers(longest time.Duration) time.Duration {
	for range maxBurst {
		if len(w.timers) == 0 {
			return longest
		}
		late := w.Now() - w.timers[0].due
		if late < 0 {
			return min(-late, longest)
		}
		_ = w.Stats.Late.RecordValue(int64(late))
		heap.Pop(&w.timers).(timer).run()
	}
	return 0
}

// repeat calls act at random times with a mean interval, until the returned function is called. The schedule does not
// depend on what act does or how late it runs.
func (w *World) repeat(interval time.Duration, act func(due time.Duration)) (stop func()) {
	stopped := false
	random := rand.New(rand.NewPCG(w.random.Uint64(), 0))
	var schedule func(after time.Duration)
	schedule = func(after time.Duration) {
		due := after + time.Duration(random.ExpFloat64()*float64(interval))
		w.At(due, func() {
			if !stopped {
				act(due)
				schedule(due)
			}
		})
	}
	schedule(w.Now())
	return func() { stopped = true }
}

// textBytes is the least length of a message's text. It makes a body of about 100 bytes.
const textBytes = 75

func (w *World) word() string { return w.language.Word(corpus.Zipf(w.random, corpus.Vocabulary)) }

func (w *World) text() string {
	text := w.word()
	for len(text) < textBytes {
		text += " " + w.word()
	}
	return text
}

type timer struct {
	due time.Duration
	run func()
}

// timers implements heap.Interface.
type timers []timer

func (t timers) Len() int           { return len(t) }
func (t timers) Less(i, j int) bool { return t[i].due < t[j].due }
func (t timers) Swap(i, j int)      { t[i], t[j] = t[j], t[i] }
func (t *timers) Push(x any)        { *t = append(*t, x.(timer)) }

func (t *timers) Pop() any {
	last := (*t)[len(*t)-1]
	*t = (*t)[:len(*t)-1]
	return last
}
