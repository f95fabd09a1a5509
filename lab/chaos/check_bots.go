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

// checkAnswers checks that each question has exactly one finished answer, in order and with its whole text.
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
			if finished[q] != 1 {
				v.fail("%s: question %d has %d finished answers", r.id, q, finished[q])
			}
		}
	}
	v.Note = fmt.Sprintf("%d unfinished answers", unfinished)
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
