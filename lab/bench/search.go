//go:build linux

package bench

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"muster/lab/bench/corpus"
)

const (
	searchWriters = 200
	searchRooms   = 200
	searchFlag    = "--search=bench:/text"
)

// search measures message search. --conns is the size of the large room in thousands of messages, and scales the rest.
func (r *runner) search() error {
	if r.opt.URL != "" {
		return errors.New("search starts its own servers and does not accept --url")
	}
	messages := 1000 * r.conns(1000)
	cost := func() error {
		return errors.Join(
			r.searchCost("Latin text in one room", corpus.Latin(), 1, messages/20, searchFlag, "--search=other"),
			r.searchCost("Latin text in 200 rooms", corpus.Latin(), searchRooms, messages/20, searchFlag),
			r.searchCost("Chinese text in one room", corpus.Chinese(), 1, messages/20, searchFlag),
			r.searchCost("Chinese text in 200 rooms", corpus.Chinese(), searchRooms, messages/20, searchFlag))
	}
	switch r.opt.Part {
	case "":
		return errors.Join(cost(), r.searchLatency(messages))
	case "cost":
		return cost()
	case "latency":
		return r.searchLatency(messages)
	}
	return fmt.Errorf("unknown part %q; search has the parts cost and latency", r.opt.Part)
}

// searchServer is a server with its own data directory, and with rooms in which all of its clients are members.
type searchServer struct {
	*fleet
	dir string
	cpu time.Duration
}

// startSearchServer returns a server that must be closed even after an error.
func (r *runner) startSearchServer(rooms int, flags ...string) (s *searchServer, err error) {
	s = &searchServer{}
	if s.dir, err = os.MkdirTemp("", "muster-bench-"); err != nil {
		return s, err
	}
	t, err := r.server(append(flags, "--data", s.dir)...)
	if err != nil {
		return s, err
	}
	if s.fleet, err = newFleet(t, r.opt); err != nil {
		return s, errors.Join(err, t.stop())
	}
	writers := min(searchWriters, r.conns(searchWriters))
	if rooms > 1 {
		writers = min(writers, 50) // each is added to every room
	}
	for i := 0; i < writers && err == nil; i++ {
		_, err = s.add(i, "d1")
	}
	for room := 0; room < rooms && err == nil; room++ {
		err = t.makeRoom(room, writers, func(i int) int { return i })
	}
	if err != nil {
		return s, err
	}
	return s, s.connect(s.members, 128, time.Minute, nil)
}

func (s *searchServer) stop() (err error) {
	if s.fleet != nil {
		s.e.close()
		err, s.fleet = s.t.stop(), nil
	}
	return err
}

func (s *searchServer) close() {
	_ = s.stop()
	os.RemoveAll(s.dir)
}

// searchCost sends the same messages to a server without search and to one with each of the flags, by turns. It counts
// all CPU time of a server from its first message until the index is complete.
func (r *runner) searchCost(name string, language *corpus.Language, rooms, messages int, flags ...string) error {
	const turns = 10
	res := newResult("search", fmt.Sprintf("cost of %d messages of %s", messages, name))
	var servers []*searchServer
	for _, flag := range append([]string{"--search="}, flags...) {
		s, err := r.startSearchServer(rooms, flag)
		defer s.close()
		if err != nil {
			return r.done(res, err)
		}
		servers = append(servers, s)
	}
	for _, s := range servers {
		s.cpu = -s.t.cpu()
	}
	for turn := range turns {
		for i := range servers {
			err := r.write(servers[(turn+i)%len(servers)].fleet, messages/turns, func(n int) (int, string) {
				return n % rooms, language.Body(turn*messages/turns + n)
			})
			if err != nil {
				return r.done(res, err)
			}
		}
	}
	servers[0].e.until(r.duration(3*time.Second), func() bool { return false }) // for the deferred indexing
	for _, s := range servers {
		s.cpu += s.t.cpu()
	}
	disks := make([]diskUse, len(servers))
	for i, s := range servers {
		err := errors.Join(s.stop(),
			r.childJSON(&disks[i], time.Second, "compacting", false, "bench", "compact", s.dir))
		if err != nil {
			return r.done(res, err)
		}
	}
	res.set("plain_cpu_per_send_µs", float64(servers[0].cpu.Microseconds())/float64(messages))
	res.set("plain_disk_per_message_B", float64(disks[0].Rows)/float64(messages))
	for i, prefix := range []string{"", "other_kind_"}[:len(flags)] {
		res.set(prefix+"more_cpu_%", 100*(float64(servers[i+1].cpu)/float64(servers[0].cpu)-1))
		res.set(prefix+"more_disk_%", 100*(float64(disks[i+1].Rows)/float64(disks[0].Rows)-1))
		res.set(prefix+"more_disk_without_client_ids_%", 100*(float64(disks[i+1].Actors)/float64(disks[0].Actors)-1))
	}
	res.atMost("search", "more_cpu_%", 25, 25)
	res.atMost("search", "more_disk_without_client_ids_%", 50, 50)
	return r.done(res, nil)
}

// searchQuery is a class of queries.
type searchQuery struct {
	name    string
	text    func(random *rand.Rand) string
	matches int // that a page must have; -1 if that varies
}

func searchQueries(latin, chinese *corpus.Language, messages int) []searchQuery {
	word := func(random *rand.Rand, from, to int) string { return latin.Word(from + random.IntN(to-from)) }
	needle := func(random *rand.Rand) string { return corpus.Needle(random.IntN(messages / corpus.NeedleEvery)) }
	return []searchQuery{
		{"frequent_word", func(r *rand.Rand) string { return word(r, 0, 3) }, 20},
		{"rare_word", func(r *rand.Rand) string { return word(r, corpus.Vocabulary/2, corpus.Vocabulary) }, -1},
		{"unique_word", needle, 1},
		{"absent_word", func(r *rand.Rand) string { return word(r, 0, corpus.Vocabulary) + "q" }, 0},
		{"one_letter", func(r *rand.Rand) string { return word(r, 0, 100)[:1] }, 20},
		{"two_words", func(r *rand.Rand) string { return word(r, 100, 5000) + " " + word(r, 100, 5000) }, -1},
		{"word_and_letter", func(r *rand.Rand) string { return word(r, 5000, 50_000) + " " + word(r, 0, 99)[:1] }, -1},
		{"disjoint_frequent_words", func(*rand.Rand) string { return corpus.Even + " " + corpus.Odd + " " }, 0},
		{"chinese_phrase", func(r *rand.Rand) string {
			return chinese.Word(r.IntN(100)) + chinese.Word(100+r.IntN(5000))
		}, -1},
	}
}

// searchLatency searches one large room, and then all conversations of a user who is in that room and 199 others. One
// message in ten is Chinese.
func (r *runner) searchLatency(messages int) error {
	res := newResult("search", fmt.Sprintf("one room with %d messages", messages))
	s, err := r.startSearchServer(searchRooms, searchFlag)
	defer s.close()
	if err != nil {
		return r.done(res, err)
	}
	latin, chinese, others := corpus.Latin(), corpus.Chinese(), messages/5
	body := func(n int) string {
		if n%10 == 9 {
			return chinese.Body(n)
		}
		return latin.Body(n)
	}
	err = errors.Join(r.write(s.fleet, messages, func(n int) (int, string) { return 0, body(n) }),
		r.write(s.fleet, others, func(n int) (int, string) { return 1 + n%(searchRooms-1), body(messages + n) }))
	if err != nil {
		return r.done(res, err)
	}
	s.e.until(r.duration(3*time.Second), func() bool { return false })
	queries, repeats := searchQueries(latin, chinese, messages), min(r.conns(200), 200)
	err = r.timeSearches(s.t, res, "bench:0", queries, repeats)
	res.atMost("search", "slowest_p99_ms", 50, 50)
	if err == nil {
		err = r.timeNeighbour(s.t, res, queries[3], 5*repeats)
	}
	if err := r.done(res, err); err != nil {
		return err
	}
	res = newResult("search", fmt.Sprintf("%d rooms with %d messages", searchRooms, messages+others))
	err = r.timeSearches(s.t, res, "", queries, repeats/2+1)
	res.atMost("search", "slowest_p99_ms", 200, 200)
	return r.done(res, err)
}

// timeSearches runs each class of queries in a room, or in all rooms, and checks the number of results.
func (r *runner) timeSearches(t *target, res *Result, room string, queries []searchQuery, repeats int) error {
	random, slowest, continued := rand.New(rand.NewPCG(3, 3)), 0.0, 0
	for _, q := range queries {
		took := newTimes()
		for i := range repeats {
			r.bar.Show(q.name, float64(i), float64(repeats))
			text, begin := q.text(random), time.Now()
			matches, requests, err := t.search(room, text)
			took.since(begin)
			if err != nil {
				return err
			}
			continued += requests - 1
			if q.matches >= 0 && matches != q.matches {
				return fmt.Errorf("the query %q has %d results instead of %d", text, matches, q.matches)
			}
		}
		if err := took.put(res, q.name); err != nil {
			return err
		}
		slowest = max(slowest, res.Values[q.name+"_p99_ms"])
	}
	res.set("slowest_p99_ms", slowest)
	res.set("pages_cut_short", float64(continued))
	return nil
}

// timeNeighbour reads the history of another room in the large room's shard, while that is searched without a pause.
func (r *runner) timeNeighbour(t *target, res *Result, q searchQuery, pages int) error {
	var done atomic.Bool
	ended := make(chan error)
	go func() {
		var err error
		for random := rand.New(rand.NewPCG(4, 4)); err == nil && !done.Load(); {
			_, _, err = t.search("bench:0", q.text(random))
		}
		ended <- err
	}()
	err := t.pages(res, "history_beside_searches", neighbour(0), 0, func(read int) bool { return read < pages })
	done.Store(true)
	return errors.Join(err, <-ended)
}

// search fetches the first 20 results as a user. It follows the cursor of a page that has fewer.
func (t *target) search(room, text string) (matches, requests int, err error) {
	var page struct {
		Messages []json.RawMessage
		Next     string
	}
	for requests == 0 || matches < 20 && page.Next != "" {
		body := fmt.Sprintf(`{"room":%q,"query":%q,"limit":%d,"after":%q}`, room, text, 20-matches, page.Next)
		reply, err := t.ask(http.MethodPost, "/v1/users/"+userName(0)+"/search", body)
		if err != nil {
			return 0, 0, err
		}
		page.Messages, page.Next = nil, ""
		if err := errors.Join(json.NewDecoder(reply).Decode(&page), drain(reply, nil)); err != nil {
			return 0, 0, err
		}
		matches, requests = matches+len(page.Messages), requests+1
	}
	return matches, requests, nil
}
