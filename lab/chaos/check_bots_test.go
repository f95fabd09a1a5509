package chaos

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// answeredRoom returns a room in which w2 takes over the first of two questions at 16 s.
func answeredRoom() botRoom {
	answer := func(question, attempt int64, worker, outcome string, started time.Duration) botAnswer {
		body := answerBody{Questions: []int64{question}, Key: fmt.Sprint(question), Attempt: attempt, Worker: worker}
		return botAnswer{
			answerBody: body, text: body.fullText(), outcome: outcome, started: started, ended: started + time.Second,
		}
	}
	r := botRoom{id: "ask:1", questions: map[int64]time.Duration{2: 9 * time.Second, 4: 12 * time.Second}}
	r.answers = []botAnswer{
		answer(2, 1, "w1", "abandoned", 9*time.Second), answer(2, 2, "w2", "done", 16*time.Second),
		answer(4, 1, "w3", "done", 17*time.Second),
	}
	r.answers[0].text = r.answers[0].text[:4]
	return r
}

func TestBotCheckers(t *testing.T) {
	faults := []faultSpan{{Fault: killWorker, From: 10 * time.Second}, {Fault: killCore, From: time.Minute}}
	for _, c := range []struct {
		name, want string
		change     func(a []botAnswer)
	}{
		{"correct", "", func([]botAnswer) {}},
		{"unanswered", "question 4 has 0 finished", func(a []botAnswer) { a[2].outcome = "failed" }},
		{"answered twice", "question 2 has 2 finished", func(a []botAnswer) { a[0] = a[1] }},
		{"a fragment is done", "is done with the text", func(a []botAnswer) { a[2].text = a[2].text[:4] }},
		{"spliced", "is abandoned with the text", func(a []botAnswer) { a[0].text += a[1].text }},
		{"left open", "still open", func(a []botAnswer) { a[0].outcome = "" }},
		{"out of order", "not the next question", func(a []botAnswer) { a[1], a[2] = a[2], a[1] }},
		{"another key", "the key of question 2 changed", func(a []botAnswer) { a[1].Key = "z" }},
		{"late", "took over question 2 after 7.5s", func(a []botAnswer) { a[1].started = 17500 * time.Millisecond }},
		{"no takeover", "nothing was examined", func(a []botAnswer) { a[1].started = 2 * time.Minute }},
		{"leased to a frozen worker", "", func(a []botAnswer) {
			a[2].Attempt, a[2].started = 2, 23*time.Second
			a[2].text = a[2].fullText()
		}},
	} {
		r := answeredRoom()
		c.change(r.answers)
		takeovers, _ := checkTakeovers([]botRoom{r}, faults)
		got := strings.Join(append(checkAnswers([]botRoom{r}).Violations, takeovers.Violations...), "\n")
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got the violations %q, want %q", c.name, got, c.want)
		}
	}
}

func TestThreadCheckers(t *testing.T) {
	for want, change := range map[string]func(*botRoom){
		"[]":                 func(*botRoom) {},
		"has message 9":      func(r *botRoom) { r.answers[2].Context = []int64{9, 4} },
		"has message 1":      func(r *botRoom) { r.cleared = map[int64]bool{4: true} },
		"lacks its question": func(r *botRoom) { r.answers[2].Context = nil },
		"not by its asker":   func(r *botRoom) { r.stops = nil },
	} {
		r := answeredRoom()
		r.thread = 1
		r.stops = map[int64]time.Duration{4: 18 * time.Second}
		r.answers[2].outcome = "stopped"
		for i, a := range r.answers {
			r.answers[i].Context = []int64{1, a.Questions[0]}
		}
		change(&r)
		got := fmt.Sprint(append(checkAnswers([]botRoom{r}).Violations, checkContexts([]botRoom{r}).Violations...))
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
