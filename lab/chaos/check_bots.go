package chaos

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	botLease = 5 * time.Second
	// maxTakeover is how long a question may wait for another worker after its own was killed or frozen.
	maxTakeover = botLease + 2*time.Second
)

// botRoom is the final log of a room with the bot, and the questions that were acknowledged in it.
type botRoom struct {
	id        string
	questions map[int64]time.Duration // by offset: when the question was acknowledged
	answers   []botAnswer             // oldest first

	thread  int64                   // if set, the value covers only the replies to this message
	stops   map[int64]time.Duration // by question: when its asker's stop was acknowledged
	cleared map[int64]bool          // the questions whose askers cannot read the thread's parent
}

// botAnswer is a streamed message of the bot.
type botAnswer struct {
	answerBody
	offset         int64
	text, outcome  string        // outcome is "" while the message is open
	started, ended time.Duration // when the handler was called, and when the message ended
}

// answerBody is the body of an answer, in which a worker describes its attempt.
type answerBody struct {
	Questions []int64
	Context   []int64 `json:",omitempty"`
	Key       string
	Attempt   int64
	Worker    string
	Started   time.Time
}

// fullText returns the text of a finished answer. Each word names its attempt, so that a splice is noticed.
func (b answerBody) fullText() string {
	var text strings.Builder
	for i := range 3 + b.Questions[0]%5 {
		fmt.Fprintf(&text, "%s.%d.é%d ", b.Worker, b.Attempt, i)
	}
	return text.String()
}

// checkAnswers checks that each question has exactly one finished answer, in order and with its whole text, unless its
// asker has stopped it.
func checkAnswers(rooms []botRoom) verdict {
	v, unfinished := verdict{Checker: "one answer", Of: "questions"}, 0
	for _, r := range rooms {
		finished, keys, last := map[int64]int{}, map[int64]string{}, int64(0)
		for _, a := range r.answers {
			if key, retried := keys[a.Questions[0]]; retried && key != a.Key {
				v.fail("%s: the key of question %d changed from %s to %s", r.id, a.Questions[0], key, a.Key)
			}
			keys[a.Questions[0]] = a.Key
			switch full := a.fullText(); {
			case a.outcome == "":
				v.fail("%s: answer %d is still open", r.id, a.offset)
			case a.outcome == "stopped" && r.stops[a.Questions[0]] == 0:
				v.fail("%s: answer %d was stopped, but not by its asker", r.id, a.offset)
			case !strings.HasPrefix(full, a.text) || a.outcome == "done" && a.text != full:
				v.fail("%s: answer %d is %s with the text %q", r.id, a.offset, a.outcome, a.text)
			}
			if a.outcome != "done" {
				unfinished++
				continue
			}
			for _, q := range a.Questions {
				if _, asked := r.questions[q]; !asked || q < last {
					v.fail("%s: answer %d is for message %d, which is not the next question", r.id, a.offset, q)
				}
				finished[q], last = finished[q]+1, q
			}
		}
		for q := range r.questions {
			v.Examined++
			if finished[q] > 1 || finished[q] == 0 && r.stops[q] == 0 {
				v.fail("%s: question %d has %d finished answers", r.id, q, finished[q])
			}
		}
	}
	v.Note = fmt.Sprintf("%d unfinished answers", unfinished)
	return v.finish()
}

// checkContexts checks that each context ends with its question, and has only what the asker can read in that thread.
func checkContexts(threads []botRoom) verdict {
	v := verdict{Checker: "context", Of: "contexts"}
	for _, r := range threads {
		for _, a := range r.answers {
			v.Examined++
			question := a.Questions[0]
			if len(a.Context) == 0 || a.Context[len(a.Context)-1] != question {
				v.fail("%s: the context %v lacks its question %d", r.id, a.Context, question)
			}
			for _, at := range a.Context {
				_, isQuestion := r.questions[at]
				isAnswer := slices.ContainsFunc(r.answers, func(other botAnswer) bool { return other.offset == at })
				isParent := at == r.thread && !r.cleared[question]
				if !isQuestion && !isAnswer && !isParent {
					v.fail("%s: the context of question %d has message %d", r.id, question, at)
				}
			}
		}
	}
	return v.finish()
}

// checkTakeovers checks how soon another attempt started after a worker was killed or frozen. A frozen worker can still
// be given a lease, so the time starts at the fault, or when the question's turn came if that is later. A
// worker's fault lasts longer than maxTakeover, so a late takeover cannot hide behind the next fault.
func checkTakeovers(rooms []botRoom, faults []faultSpan) (verdict, Measure) {
	v := verdict{Checker: "takeover", Of: "takeovers"}
	var took []time.Duration
	for _, r := range rooms {
		var free time.Duration // when the previous question was answered
		for _, a := range r.answers {
			for question, at := range r.stops {
				if question < a.Questions[0] && at < a.started {
					free = max(free, at)
				}
			}
			if f, ok := workerFaultAt(faults, a.started); ok && a.Attempt > 1 {
				v.Examined++
				took = append(took, a.started-max(f.From, r.questions[a.Questions[0]], free))
				if d := took[len(took)-1]; d > maxTakeover {
					v.fail("%s: %s took over question %d after %v", r.id, a.Worker, a.Questions[0], inMs(d))
				}
			} else if a.Attempt > 1 {
				v.exempt("takeovers after a fault of a node, not of a worker")
			}
			if a.outcome == "done" {
				free = a.ended
			}
		}
	}
	v.Note = fmt.Sprintf("lease %v; allowed %v", botLease, maxTakeover)
	return v.finish(), newMeasure("takeover from a worker", maxTakeover, took)
}

// workerFaultAt returns the last fault that began before a time, and whether it hit a worker.
func workerFaultAt(faults []faultSpan, at time.Duration) (faultSpan, bool) {
	for _, f := range slices.Backward(faults) {
		if f.From <= at {
			return f, f.hitsWorker()
		}
	}
	return faultSpan{}, false
}

func (f faultSpan) hitsWorker() bool { return f.Fault == killWorker || f.Fault == pauseWorker }
