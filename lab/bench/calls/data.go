package calls

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/clients/wire"
)

// ann is the user who sends the commands.
const ann = "ann"

// Flags are what the script needs of a server, beside --dev.
var Flags = []string{
	"--search=team", "--listed-rooms=team", "--bots=helper", "--push", "--pusher", "--max-conversations=10000",
	"--pools=duel:matcher=outside", "--room-defaults=duel:lobby.group=duel", "--max-contacts=10000",
}

// Caps returns the caps of Ann's token.
func Caps() []string {
	caps := []string{"*"}
	for _, method := range wire.Methods() {
		if p := wire.SpecOf(method).GetPermission(); p == wire.CommandSpec_CLIENT_ROOMS || p == wire.CommandSpec_NAMED {
			caps = append(caps, method)
		}
	}
	return caps
}

// Size is the number of users in a data set. It has as many small rooms, and Ann, Dan and Erin are each in a tenth of
// them. All users are in team:big, and team:long has ten messages for each. Populate adds the rest.
type Size int

// WriteArchive writes the part of the data set that muster import loads.
func (n Size) WriteArchive(to io.Writer) error {
	w := bufio.NewWriter(to)
	all := make([]string, n)
	for i := range all {
		all[i] = fmt.Sprint("u", i)
		fmt.Fprintf(w, `{"type":"user","id":"u%d","name":"User %[1]d"}`+"\n", i)
	}
	for i := range all {
		first := cmp.Or(map[int]string{0: ann, 1: "dan", 2: "erin"}[i%10], all[i])
		writeRoom(w, fmt.Sprint("team:", i), []string{first, all[(i+1)%len(all)], all[(i+7)%len(all)]}, 5)
	}
	writeRoom(w, "team:big", append([]string{ann}, all...), 5)
	writeRoom(w, "team:long", []string{ann, "cat", "u0", "bob"}, 10*len(all))
	return w.Flush()
}

// writeRoom writes a room that its first member owns. The first three have written its messages.
func writeRoom(w io.Writer, room string, members []string, messages int) {
	at := time.Now().Add(-time.Hour).UnixMilli()
	settings := `"threads":true`
	if messages > 1000 {
		settings += fmt.Sprintf(`,"keep_bytes":%d`, wire.NoEnd)
	}
	if len(members) > 100 {
		settings += fmt.Sprintf(`,"max_members":%d`, wire.MaxMembers)
	}
	fmt.Fprintf(w, `{"type":"room","id":%q,"created_at":%d,"settings":{%s}}`+"\n", room, at, settings)
	role := "owner"
	for _, user := range members {
		fmt.Fprintf(w, `{"type":"member","room":%q,"user":%q,"role":%q}`+"\n", room, user, role)
		role = "member"
	}
	for i := range messages {
		const format = `{"type":"message","room":%q,"id":%d,"at":%d,"from":%q,"body":{"text":"hello word%d"}}` + "\n"
		fmt.Fprintf(w, format, room, i+1, at+int64(i), members[i%3], i%1000)
	}
}

// Populate adds what an archive cannot hold. Its Pusher sockets stay open until ctx ends.
func (p *Player) Populate(ctx context.Context, n Size) error {
	var all errgroup.Group
	all.SetLimit(16)
	post := func(count Size, target, body string) {
		for i := range count {
			number := strings.NewReplacer("$i", fmt.Sprint(i), "$digit", fmt.Sprint(i%10))
			all.Go(func() error {
				r := request{"POST", number.Replace(target), number.Replace(body)}
				_, err := withRetries(func() (string, error) { return p.callAPI(ctx, r) })
				return err
			})
		}
	}
	post(n/10, "/v1/rooms?app=app$i", `{"room":"team:0"}`)
	post(n/10, "/v1/rooms", `{"room":"game:$i","settings":{"lobby":{"listed":true,"empty_ms":86400000}},`+
		`"document":{"public":{"mode":"m$digit"}}}`)
	post(n/10, "/v1/pools/duel/tickets?user=u$i", `{}`)
	post(n/20, "/v1/users/ann/contacts", `{"contacts":[{"user":"u$i","subscription":"both"}]}`)
	post(n/200, "/v1/rooms", `{"room":"turns:$i","members":["ann","u$i"],"settings":{"lobby":{"turn_ms":86400000}}}`)
	for i := range n / 100 {
		all.Go(func() error { return p.subscribe(ctx, "all", fmt.Sprint("own", i)) })
	}
	return all.Wait()
}
