//go:build linux

package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	sdk "muster/clients/go"
	"muster/clients/wire"
)

const (
	chatRoomSize    = 5                // users per persistent room
	chatInterval    = 10 * time.Second // average time between two actions of a user
	chatVisit       = 40 * time.Second // average time until a user closes their client and resumes with a new one
	reentryInterval = 3 * time.Second  // average time between a removed user's attempts to read the room
)

// chatUser is a user of a persistent room. They read the whole log across reconnects, write messages, and leave and
// rejoin the room.
type chatUser struct {
	l          *workload
	name, room string
	others     []*chatUser // for the moderator, the users to remove and add
	rnd        *rand.Rand
	read       sdk.Position
	received   atomic.Uint64
	changing   sync.Mutex // held while the user's membership is being changed
}

// startChat starts the chat workload. Users write until work ends, and read until ctx ends.
func (l *workload) startChat(work, ctx context.Context, rooms int) {
	for i := range rooms {
		all := make([]*chatUser, chatRoomSize)
		for n := range all {
			name := fmt.Sprintf("t%d-%d", i, n)
			all[n] = &chatUser{
				l: l, name: name, room: fmt.Sprint("talk:", i), rnd: l.newRand(3000 + uint64(i*chatRoomSize+n)),
			}
		}
		all[0].others = all[1:]
		l.running.Go(func() {
			if !l.createRoom(ctx, all) {
				return
			}
			for _, t := range all {
				l.running.Go(func() { t.run(work, ctx) })
			}
		})
	}
}

// retryCall calls the HTTP API through the frontends in turn until a call succeeds. It returns false if ctx ends first.
func (l *workload) retryCall(ctx context.Context, method, path, body string, answer any) bool {
	for i := l.nextFrontend.Add(1); ctx.Err() == nil; i++ {
		if l.call(ctx, l.frontends[i%uint64(len(l.frontends))], callTimeout, method, path, body, answer) == nil {
			return true
		}
		sleep(ctx, backoffMin)
	}
	return false
}

// createRoom creates a room for the given users, with the first as its moderator.
func (l *workload) createRoom(ctx context.Context, all []*chatUser) bool {
	users := make([]string, len(all))
	for i, t := range all {
		users[i] = t.name
		l.chat.beginMembershipChange(t.room, t.name)
	}
	room := all[0].room
	body := fmt.Sprintf(`{"room":%q,"members":["%s"],"settings":{"join":"everyone"}}`, room, strings.Join(users, `","`))
	var made struct{ Room string }
	if !l.retryCall(ctx, http.MethodPost, "/v1/rooms", body, &made) || !l.promote(ctx, all[0]) {
		return false
	}
	for _, t := range all {
		l.chat.endMembershipChange(t.room, t.name, true)
	}
	return true
}

// promote makes a user a moderator through the HTTP API.
func (l *workload) promote(ctx context.Context, t *chatUser) bool {
	var now struct{ Room string }
	body := fmt.Sprintf(`{"users":[%q],"role":"moderator"}`, t.name)
	return l.retryCall(ctx, http.MethodPost, "/v1/rooms/"+t.room+"/members", body, &now)
}

func (t *chatUser) run(work, ctx context.Context) {
	sleep(work, time.Duration(t.rnd.Int64N(int64(t.l.arrival))))
	for n := 0; ctx.Err() == nil; n++ {
		wants := sdk.Options{Rooms: []sdk.RoomOptions{{Room: t.room}}, Conversations: t.rnd.IntN(2) == 0}
		client, err := t.l.dial(ctx, t.name, wants, nil)
		if err != nil {
			continue
		}
		t.l.lists.Store(t.name, client.ConversationList())
		visit, leave := context.WithCancel(ctx)
		if work.Err() == nil { // otherwise this is the last visit, which lasts until ctx ends
			time.AfterFunc(chatVisit/2+time.Duration(t.rnd.Int64N(int64(chatVisit))), leave)
		}
		acting := make(chan struct{})
		rnd := t.l.newRand(uint64(n)<<32 | t.rnd.Uint64()>>32)
		go func() {
			defer close(acting)
			for i := 0; sleep(work, time.Duration(rnd.Int64N(int64(2*chatInterval)))) && visit.Err() == nil; i++ {
				t.doRandomAction(ctx, visit, client, rnd, fmt.Sprintf("%s %d %d", t.name, n, i))
			}
		}()
		for t.readMessages(visit, client); visit.Err() == nil; t.readMessages(visit, client) {
			t.awaitAccess(visit, client)
		}
		leave()
		<-acting
		client.Close()
	}
}

// readMessages reads the room's log from the user's position, until the visit ends or the user loses access.
func (t *chatUser) readMessages(visit context.Context, client *sdk.Client) {
	for m, err := range client.Room(t.room).Messages(visit, t.read) {
		if err != nil {
			if visit.Err() == nil && !isNotMember(err) {
				t.l.recordError(t.name, "stopped receiving messages", err)
			}
			return
		}
		t.l.chat.checkEntry(t.name, t.room, m.Offset, &entry{m.From, string(m.Body), m.Mentions, m.Members})
		t.read = m.Position
		t.received.Store(m.Offset)
	}
}

// isNotMember reports whether err is the error that a room returns to non-members.
func isNotMember(err error) bool { return errors.Is(err, &sdk.Error{Code: wire.CodeUnknownTarget}) }

// awaitAccess tries to read the room until it succeeds, and checks each result against the user's membership.
func (t *chatUser) awaitAccess(visit context.Context, client *sdk.Client) {
	for visit.Err() == nil {
		version := t.l.chat.membershipVersion(t.room, t.name)
		_, err := client.EnterRoom(visit, sdk.RoomOptions{Room: t.room})
		entered := t.checkRead(version, "the occupants", err)
		version, err = t.l.chat.membershipVersion(t.room, t.name), nil
		for _, err = range client.History(visit, t.room, 0) {
			break
		}
		if t.checkRead(version, "the log", err) && entered {
			return
		}
		sleep(visit, time.Duration(t.rnd.Int64N(int64(2*reentryInterval))))
	}
}

// checkRead checks the result of a read against the user's membership, and reports whether the read succeeded.
func (t *chatUser) checkRead(version int, what string, err error) bool {
	if err == nil || isNotMember(err) {
		t.l.chat.checkAccess(t.room, t.name, version, what, err == nil)
	}
	return err == nil
}

// doRandomAction writes, marks as read, lists conversations or changes a membership. A write that is in flight when the
// visit ends may or may not be stored.
func (t *chatUser) doRandomAction(ctx, visit context.Context, client *sdk.Client, rnd *rand.Rand, text string) {
	switch what := rnd.IntN(10); {
	case what < 5:
		t.write(visit, client, rnd, text)
	case what < 7:
		from, offset := t.l.now(), t.received.Load()
		if left, err := client.Read(visit, t.room, offset); err == nil {
			t.l.chat.recordReadAcked(t.room, t.name, readPosition{offset, from, t.l.now()})
			t.l.chat.recordReadShown(t.room, t.name, readPosition{offset: left.Read, from: from})
		}
	case what < 8:
		t.listConversations(visit, client)
	case t.others != nil:
		other := t.others[rnd.IntN(len(t.others))]
		other.toggleMembership(func(in bool) error {
			if in {
				return client.AddMembers(ctx, t.room, "", other.name)
			}
			return client.RemoveMembers(ctx, t.room, other.name)
		})
	default:
		t.toggleMembership(func(in bool) error {
			if in {
				return client.JoinRoom(ctx, t.room)
			}
			return client.QuitRoom(ctx, t.room)
		})
	}
}

func (t *chatUser) write(visit context.Context, client *sdk.Client, rnd *rand.Rand, text string) {
	d := sdk.Draft{Room: t.room, Body: text}
	if n := rnd.IntN(2 * chatRoomSize); n <= chatRoomSize {
		d.Mentions = []string{t.name[:strings.Index(t.name, "-")+1] + fmt.Sprint(n), "room"}[n/chatRoomSize:][:1]
	}
	s := client.Post(visit, d)
	<-s.Done()
	if m := s.Message(); s.Err() == nil {
		t.l.chat.recordAck(t.room, string(m.Body), m.Offset)
	}
}

// listConversations fetches the user's conversations and records the read position.
func (t *chatUser) listConversations(visit context.Context, client *sdk.Client) {
	version, from := t.l.chat.membershipVersion(t.room, t.name), t.l.now()
	list, err := client.Conversations(visit)
	if err != nil {
		return
	}
	for _, c := range list {
		t.l.chat.checkAccess(t.room, t.name, version, "the head", true)
		t.l.chat.recordReadShown(t.room, t.name, readPosition{offset: c.Read, from: from})
	}
}

// toggleMembership adds the user to the room or removes them. The client stays until it has the result, because an
// abandoned request could take effect at any later time.
func (t *chatUser) toggleMembership(try func(in bool) error) {
	if !t.changing.TryLock() {
		return
	}
	defer t.changing.Unlock()
	in := !t.l.chat.beginMembershipChange(t.room, t.name)
	if err := try(in); err == nil {
		t.l.chat.endMembershipChange(t.room, t.name, in)
	} else if !errors.Is(err, context.Canceled) {
		t.l.recordError(t.name, "cannot join or leave", err)
	}
}

func (l *workload) recordError(who, what string, err error) {
	l.withLock(func() { l.violations = append(l.violations, fmt.Sprintf("%v: %s %s: %v", l.now(), who, what, err)) })
}

// checkFinalChat compares the servers' final state of the persistent rooms with the history. Each room has its own
// timeout: with a shared one, a slow machine would report the last rooms as missing without requesting them.
func (l *workload) checkFinalChat(ctx context.Context, rooms int, timeout time.Duration) {
	var all sync.WaitGroup
	for part := range finalCheckers {
		all.Go(func() {
			for i := part; i < rooms; i += finalCheckers {
				ctx, cancel := context.WithTimeout(ctx, timeout)
				l.checkFinalMembers(ctx, fmt.Sprint("talk:", i))
				for n := range chatRoomSize {
					l.checkFinalConversation(ctx, fmt.Sprint("talk:", i), fmt.Sprintf("t%d-%d", i, n))
				}
				cancel()
			}
		})
	}
	all.Wait()
}

// finalCheckers is how many rooms checkFinalChat checks concurrently.
const finalCheckers = 8

func (l *workload) checkFinalMembers(ctx context.Context, room string) {
	var now struct{ Members []struct{ User string } }
	if !l.retryCall(ctx, http.MethodGet, "/v1/rooms/"+room+"/members", "", &now) {
		return
	}
	users := make([]string, len(now.Members))
	for i, m := range now.Members {
		users[i] = m.User
	}
	l.chat.checkMembers(room, users)
}

// checkFinalConversation polls a user's conversations until a member has one and a non-member none, or ctx ends. It
// then checks the unread counts.
func (l *workload) checkFinalConversation(ctx context.Context, room, user string) {
	var now struct {
		Conversations []struct {
			Room string
			unreadCounts
		}
	}
	from, in := l.now(), l.chat.isMember(room, user)
	for l.retryCall(ctx, http.MethodGet, "/v1/users/"+user+"/conversations", "", &now) {
		if len(now.Conversations) == 1 == in {
			break
		}
		sleep(ctx, pollInterval)
	}
	if len(now.Conversations) != 1 {
		l.chat.checkUnlisted(room, user)
		return
	}
	c := now.Conversations[0]
	l.chat.recordReadShown(room, user, readPosition{offset: c.Read, from: from})
	l.chat.checkUnread(room, user, c.unreadCounts)
	l.checkClientList(ctx, room, user, c.unreadCounts)
	var at unreadCounts // the counts after reading three more entries
	body := fmt.Sprintf(`{"offset":%d}`, c.Read+3)
	if in && l.retryCall(ctx, http.MethodPost, "/v1/rooms/"+room+"/read?user="+user, body, &at) {
		l.chat.checkUnread(room, user, at)
	}
}

// checkClientList waits until the conversation list of the user's client, if it has one, shows the wanted counts.
func (l *workload) checkClientList(ctx context.Context, room, user string, want unreadCounts) {
	for {
		kept, _ := l.lists.Load(user)
		list, _ := kept.(*sdk.ConversationList)
		if list == nil {
			return
		}
		c, _ := list.Get(room)
		has := unreadCounts{c.Head, c.Read, uint64(c.Unread), uint64(c.Mentions)}
		if has == want || !sleep(ctx, pollInterval) {
			l.chat.checkUnread(room, user, has)
			return
		}
	}
}
