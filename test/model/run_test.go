package model

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"muster/clients/wire"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

// run is one seeded sequence of steps in an app of its own. Only one goroutine uses it.
type run struct {
	t       *testing.T
	cluster *cluster
	app     string
	twin    *twin // nil until startTwin
	rand    *rand.Rand

	stopAt    func(check string) bool // whether a violation ends the run
	patience  time.Duration           // how long an asynchronous effect may take
	rewrite   func(string) string     // changes outgoing frames, URLs and app headers, to inject a bug
	misreport func(string) string     // likewise for the replies on sockets

	users       []*user // without the erased ones
	rooms       []*room
	reports     []*report
	backend     *viewer
	sockets     []*socket
	unscanned   []*socket // of users outside the model
	markers     map[string]*marker
	shown       []shownMarker
	typing      map[string]bool   // by typingKey: the user has typed in the room while allowed to
	tokenRights map[string]rights // by the tokens that were signed for connect and refresh
	lease       object            // the latest reply to queue.claim
	botLeases   []object          // from all replies to bot.claim

	fileAudiences map[string][]audience // by the marker in a file's name: one for each message that has the file

	nearQuota bool // an opening has used up a quota

	stepNumber int
	repeatable []*step // the steps of which a delayed copy can arrive
	trace      []string
	succeeded  map[string]bool // by method
	violations []violation
}

// violation is a failed check. A check's name starts with its rule, as in "access/since-join".
type violation struct {
	check, detail string
	severity      severity
	trace         []string
}

// A run ends early by panicking with one of these types.
type (
	stopped struct{} // a check failed
	outage  string   // the cluster did not answer, so the state is unknown
)

// record keeps the first violation of each check.
func (r *run) record(v violation) {
	if !r.hasViolated(v.check) {
		v.trace = r.lastSteps()
		r.violations = append(r.violations, v)
	}
}

// violate records a violation of safety. Except in a survey, that ends the run.
func (r *run) violate(check, format string, args ...any) {
	r.record(violation{check: check, detail: fmt.Sprintf(format, args...)})
	if r.stopAt(check) {
		panic(stopped{})
	}
}

func (r *run) lastSteps() []string { return r.trace[max(0, len(r.trace)-*traceLength):] }

func (r *run) hasViolated(check string) bool {
	return slices.ContainsFunc(r.violations, func(v violation) bool { return v.check == check })
}

// eventually waits for an asynchronous effect. problem returns "" once it has happened.
func (r *run) eventually(check string, problem func() string) {
	patience := r.patience
	if r.hasViolated(check) {
		patience = 0
	}
	var last string
	if !wait.Within(patience, func() bool { last = problem(); return last == "" }) {
		r.violate(check, "%s", last)
	}
}

// await waits for something that the run cannot continue without.
func (r *run) await(what string, condition func() bool) {
	if !wait.Within(testkit.Timeout, condition) {
		r.violate("truth/no-progress", "timed out waiting for %s", what)
		panic(stopped{})
	}
}

// awaitSetup is await for a state that only prepares a check. A timeout shows no loss or leak, so it is retried.
func (r *run) awaitSetup(what string, condition func() bool) {
	if !wait.Within(testkit.Timeout, condition) {
		r.record(violation{check: "truth/slow-setup", detail: "timed out waiting for " + what, severity: liveness})
		panic(stopped{})
	}
}

// require ends the run unless a request that prepares a check has succeeded.
func (r *run) require(p reply) reply {
	if !p.ok() {
		r.violate("truth/valid-request-refused", "%s", p.text)
		panic(stopped{})
	}
	return p
}

type transport string

const (
	viaSession transport = "socket"
	viaCommand transport = "/v1/command"
	viaAPI     transport = "backend"
	viaRelay   transport = "backend with rights=user"
)

// request is a command and its sender.
type request struct {
	user   *user // nil if the backend acts for itself
	via    transport
	node   int
	method string
	args   object
	copyOf *step // set for a delayed copy
}

func (q request) byClient() bool { return q.via != viaAPI && q.via != "" }

// step is a request, or an event such as an erasure, with everything that the rules need to judge it.
type step struct {
	request
	reply    reply
	failed   []string // the users for whom a command partly failed
	rights   rights   // of the sender's token
	blocked  bool     // the sender, or the user for whom the backend acts, is blocked in the room
	posted   bool     // the step posted a scheduled message
	audit    bool     // the step only reads all rooms
	room     *room    // nil if the step concerns none
	observed []*room
	before   map[*room]*roomView
	account  object // the sender's own data before the step, if the command can change it
	logs     map[*room]map[*user][]object
}

// tookEffect reports whether the step is a command that succeeded for the first time.
func (s *step) tookEffect() bool { return s.method != "" && s.reply.ok() && s.copyOf == nil }

// roomBefore returns the backend's view of the step's room before the step.
func (s *step) roomBefore() *roomView {
	if v := s.before[s.room]; v != nil {
		return v
	}
	return &roomView{}
}

var rules = []func(*run, *step){
	checkQuotas, checkAccess, checkBlocks, checkErasure, checkTruth, checkMessages, checkSync,
}

func clientID() string { return uuid.Must(uuid.NewV7()).String() }

// do sends a request, updates the model, and checks all rules.
func (r *run) do(q request) *step {
	q.args = decode(encode(q.args))
	spec := wire.SpecOf(q.method)
	if spec.GetWrites() && q.method != "scheduled" && !q.args.has("client_id") && q.copyOf == nil {
		q.args["client_id"] = clientID()
	}
	s := r.beginStep(q)
	s.room = r.targetRoom(q)
	sender := r.backend
	switch {
	case q.via == viaRelay, q.via == viaAPI && q.user != nil && isRead(q.method):
		sender, s.rights = q.user.reader.viewer, allRights
	case q.byClient() && q.method != "connect":
		sender = q.user.session.viewer
		s.rights = sender.rights
	}
	if s.room != nil && s.room.isBlocked(q.user) {
		s.blocked, s.room.hadBlock = true, true
	}
	if q.user != nil && spec.GetWrites() && (spec.GetOwner() != wire.CommandSpec_ROOM || q.args.has("due")) {
		s.account = r.readAccount(q.user)
	}
	r.send(s)
	r.mirror(s)
	checkRefusalIsFinal(r, s)
	if q.method == "connect" {
		sender, s.rights = q.user.session.viewer, q.user.session.rights
	}
	if s.tookEffect() && (q.method == "room.create" || q.method == "room.join") {
		s.room = r.addRoom(s.reply.str("room"))
	}
	if s.room != nil {
		r.observe(s, s.room)
	}
	if s.tookEffect() {
		r.succeeded[q.method] = true
		if effect := commands[q.method].effect; effect != nil {
			effect(r, s)
		}
	}
	if q.method == "room.create" || q.method == "room.join" { // they can change other lobbies too
		r.observe(s, filter(r.lobbies(), func(m *room) bool { return m != s.room })...)
	}
	r.updateVisibility()
	// The reply to watch can list users whom the session named earlier.
	sent := encode(s.args) + when(s.method == "watch", strings.Join(userPattern.FindAllString(s.reply.text, -1), " "))
	r.scan(sender, r.stepNumber-1, "the reply", s.reply.text, sent)
	r.finishStep(s)
	if isRepeatable(s) {
		r.repeatable = append(r.repeatable, s)
	}
	return s
}

// event runs a step that is not a command. It observes all rooms afterwards.
func (r *run) event(description string, act func()) *step {
	s := r.beginStep(request{})
	r.log("%s", description)
	act()
	r.observe(s, r.rooms...)
	r.updateVisibility()
	r.finishStep(s)
	return s
}

func (r *run) beginStep(q request) *step {
	r.stepNumber++
	s := &step{request: q, before: map[*room]*roomView{}, logs: map[*room]map[*user][]object{}}
	for _, m := range r.rooms {
		s.before[m] = m.view
	}
	return s
}

func (r *run) finishStep(s *step) {
	r.scanPushes()
	for _, m := range s.observed {
		r.scan(r.backend, r.stepNumber, "its view of "+m.id, m.view.text, "")
		s.logs[m] = r.readAsUsers(m)
	}
	for _, u := range r.users {
		r.readConversations(u)
	}
	for _, rule := range rules {
		rule(r, s)
	}
}

func (r *run) observe(s *step, rooms ...*room) {
	for _, m := range rooms {
		if r.observeRoom(m); !slices.Contains(s.observed, m) {
			s.observed = append(s.observed, m)
		}
	}
}

func (r *run) targetRoom(q request) *room {
	if q.copyOf != nil {
		return q.copyOf.room
	}
	if q.args.has("room") || !hasField(q.method, "room") || q.method == "report" && !q.args.has("offset") {
		return r.roomByID(q.args.str("room"))
	}
	return r.directRoom(q.user, r.userByID(q.args.str("user")))
}

func (r *run) send(s *step) {
	switch {
	case s.method == "connect":
		s.reply = r.openSession(s.user, s.args)
	case s.via == viaSession:
		s.reply = s.user.session.call(s.method, s.args)
	case s.via == viaRelay:
		s.reply = r.callWithUserRights(s)
	case s.via == viaCommand:
		s.reply = r.callWithoutSession(s.node, r.token(s.user.id, s.rights), s.method, s.args)
	default:
		s.reply = r.callAPI(s.node, s.user.userID(), s.method, s.args)
		refusesField := s.errorMentions("client_id") && !s.errorMentions("already rejected")
		if refusesField && s.reply.errorName() == "BAD_REQUEST" && s.args.has("client_id") {
			r.violate("truth/client-id-refused", "%s over HTTP: %s", s.method, s.reply.text)
			delete(s.args, "client_id")
			s.reply = r.callAPI(s.node, s.user.userID(), s.method, s.args)
		}
	}
	s.readPartialResults()
	copied := when(s.copyOf != nil, "delayed copy: ")
	r.log("%s%s (%s) %s %s -> %s", copied, s.user.userID(), s.via, s.method, shorten(encode(s.args), 260),
		shorten(strings.TrimSpace(s.reply.text), 140))
}

func (s *step) errorMentions(text string) bool {
	return strings.Contains(s.reply.err.str("message"), text)
}

// readPartialResults turns a batch that failed for everyone into a refusal, and one that partly failed into a success.
func (s *step) readPartialResults() {
	if s.failed = s.reply.err.strings("users"); s.failed != nil {
		s.reply.err = nil
	}
	results := s.reply.objects("results")
	for _, result := range results {
		if result.has("error") {
			s.failed = append(s.failed, result.str("user"))
		}
	}
	if len(results) > 0 && len(s.failed) == len(results) {
		s.reply.object, s.reply.err = nil, results[0].obj("error")
	}
}

// targets returns the users in an argument for whom the command succeeded.
func (r *run) targets(s *step, field string) []*user {
	return filter(r.usersIn(s.args.strings(field)), func(u *user) bool { return !slices.Contains(s.failed, u.id) })
}

func (r *run) log(format string, args ...any) {
	r.trace = append(r.trace, fmt.Sprintf("%4d %s", r.stepNumber, fmt.Sprintf(format, args...)))
}

// read makes a fresh read as a user and searches the reply for markers.
func (r *run) read(u *user, method string, args object) reply {
	p := u.reader.call(method, args)
	r.scan(u.reader.viewer, r.stepNumber, method+" "+encode(args), p.text, "")
	return p
}

// readAsUsers reads a room as each user, whether or not they have access, and returns their logs.
func (r *run) readAsUsers(m *room) map[*user][]object {
	logs := map[*user][]object{}
	for _, u := range r.users {
		if m.id == "" {
			break
		}
		read := func(method string, args object) reply {
			args["room"] = m.id
			return r.read(u, method, args)
		}
		read("room.get", object{})
		logs[u] = readLog(read)
		if len(m.view.pins) > 0 {
			read("pins", object{})
		}
	}
	return logs
}
