package api

import (
	"cmp"
	"context"
	"encoding/base64"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// ContactRow is the relation of a user to another.
type ContactRow struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	User         string `json:"user"`
	Subscription string `json:"subscription" enum:"none,to,from,both" doc:"to: the user may see the contact; from: the contact may see the user"`
	PendingOut   bool   `json:"pending_out,omitempty" doc:"The user has asked and awaits an answer"`
	PendingIn    bool   `json:"pending_in,omitempty" doc:"The contact has asked and awaits an answer"`
	Approved     bool   `json:"approved,omitempty" doc:"A request of the contact will be approved without asking"`
	Blocked      bool   `json:"blocked,omitempty" doc:"The user has blocked the other"`
}

type contactsRequest struct {
	UserPath
	Freshness
	Cursor string `query:"cursor" maxLength:"256" doc:"The cursor of the page before"`
	Limit  int    `query:"limit" minimum:"1" maximum:"500" default:"100" doc:"Rows in a page"`
}

type contactsReply struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Contacts []ContactRow `json:"contacts" doc:"In the order of their ids" nullable:"false"`
	Cursor   string       `json:"cursor,omitempty" doc:"Ask with it for the next page; absent: this was the last"`
}

// Subscription is a relation to be set.
type Subscription struct {
	User         string `json:"user" doc:"The contact"`
	Subscription string `json:"subscription" enum:"none,to,from,both" doc:"to: the user may see the contact; from: the contact may see the user; none ends it"`
}

type setContactsRequest struct {
	UserPath
	Body struct {
		Contacts []Item[Subscription] `json:"contacts" minItems:"1" maxItems:"1000" nullable:"false"`
	}
}

// ImportRow is a relation to be added or ended, from the user's point of view.
type ImportRow struct {
	User         string `json:"user"`
	Contact      string `json:"contact"`
	Subscription string `json:"subscription" enum:"none,to,from,both" doc:"to: the user may see the contact; from: the contact may see the user; both add to what there is, none ends it"`
}

type importRequest struct {
	Body struct {
		Rows []Item[ImportRow] `json:"rows" minItems:"1" maxItems:"1000" nullable:"false"`
	}
}

// ImportResult is how one row ended.
type ImportResult struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	User    string `json:"user"`
	Contact string `json:"contact"`
	Error   *Error `json:"error,omitempty" doc:"Absent: done, for both users"`
}

type importReply struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Results []ImportResult `json:"results" doc:"One per row, in the order given" nullable:"false"`
}

type contactPath struct {
	UserPath
	Contact string `path:"contact" maxLength:"128" doc:"The other user"`
}

func (c *contactPath) users() []*string { return []*string{&c.ID, &c.Contact} }

func (a *API) contacts() {
	tag := []string{"contacts"}
	handle(a, huma.Operation{
		OperationID: "contacts", Method: http.MethodGet, Path: "/v1/users/{id}/contacts", Tags: tag,
		Summary: "Contacts, requests and blocks of a user, by pages",
	}, a.listContacts)
	handle(a, huma.Operation{
		OperationID: "set-contacts", Method: http.MethodPost, Path: "/v1/users/{id}/contacts", Tags: tag,
		Summary: "Set relations of a user without asking anybody", Description: "Both users of each relation are told. Contacts are the users that the rule \"contacts\" means; at most 5,000.",
	}, a.setContacts)
	handle(a, huma.Operation{
		OperationID: "remove-contact", Method: http.MethodDelete, Path: "/v1/users/{id}/contacts/{contact}", Tags: tag,
		Summary: "End the relation of two users", Description: "For both; requests between them end, too. A block stays.",
	}, a.removeContact)
	handle(a, huma.Operation{
		OperationID: "import-contacts", Method: http.MethodPost, Path: "/v1/contacts/import", Tags: tag,
		Summary: "Add relations of many users without asking anybody", Description: "Up to 1,000 rows, done in their order; each counts for both users. A direction is added to what there is, so followers can come in any order and in any number of requests. It may be repeated safely.",
	}, a.importContacts)
	handle(a, huma.Operation{
		OperationID: "set-blocks", Method: http.MethodPost, Path: "/v1/users/{id}/blocks", Tags: tag,
		Summary: "Block and unblock users", Description: "A block hides both from each other, above all rules.",
	}, a.setBlocks)
	handle(a, huma.Operation{
		OperationID: "invalidate-graph", Method: http.MethodPost, Path: "/v1/users/{id}/graph/invalidate", Tags: tag,
		Summary: "Say that a user's contacts have changed, where the application keeps them", Description: "The audience webhook is asked again at once instead of within 60 s.",
	}, a.invalidateGraph)
}

func (a *API) listContacts(ctx context.Context, in *contactsRequest) (contactsReply, error) {
	after, err := afterOf(in.Cursor)
	if err != nil {
		return contactsReply{}, err
	}
	from := request.Caller{User: in.ID, Linearizable: in.Linearizable}
	down, err := a.do(ctx, from, &wire.Command{Method: &wire.Command_Contacts{Contacts: &wire.Contacts{After: after, Limit: uint32(in.Limit)}}})
	if err != nil {
		return contactsReply{}, err
	}
	answer := down.GetAnswer()
	reply := contactsReply{Contacts: make([]ContactRow, 0, len(answer.Contacts))}
	for _, r := range answer.Contacts {
		row := contactRow(r)
		if row != (ContactRow{User: r.User, Subscription: subscriptions[0]}) { // else it is that the other has blocked the user
			reply.Contacts = append(reply.Contacts, row)
		}
	}
	if n := len(answer.Contacts); answer.More && n > 0 {
		reply.Cursor = cursorAfter(answer.Contacts[n-1].User)
	}
	return reply, nil
}

func contactRow(r *link.ContactRow) ContactRow {
	return ContactRow{
		User: r.User, Subscription: subscriptions[bit(r.To)|bit(r.From)<<1],
		PendingOut: r.PendingOut, PendingIn: r.PendingIn, Approved: r.Approved, Blocked: r.Blocked,
	}
}

var subscriptions = [4]string{"none", "to", "from", "both"}

func bit(on bool) int {
	if on {
		return 1
	}
	return 0
}

// A cursor is the last id of the page before.
const cursorMark = "1:"

func cursorAfter(id string) string {
	return base64.RawURLEncoding.EncodeToString([]byte(cursorMark + id))
}

func afterOf(cursor string) (string, error) {
	if cursor == "" {
		return "", nil
	}
	data, err := base64.RawURLEncoding.DecodeString(cursor)
	id, ok := strings.CutPrefix(string(data), cursorMark)
	if err != nil || !ok || id == "" || len(id) > wire.MaxID || !utf8.ValidString(id) {
		return "", badRequest("query.cursor: not one of this call")
	}
	return id, nil
}

// ask reads something of one user.
func (a *API) ask(ctx context.Context, user string, ask *link.Ask) (*link.Answer, error) {
	ask.App = appOf(ctx)
	down, err := a.call(ctx, &link.Up{Shard: link.ShardOf(ask.App, link.KindUser, user), Body: &link.Up_Ask{Ask: ask}})
	if err != nil && ask.Linearizable {
		return nil, unconfirmed()
	}
	if err != nil {
		return nil, err
	}
	answer := down.GetAnswer()
	if answer == nil {
		return nil, wrongAnswer()
	}
	return answer, coreError(answer.Code, answer.Message)
}

// setContacts makes relations of one user what the request says.
func (a *API) setContacts(ctx context.Context, in *setContactsRequest) (results, error) {
	rows := make([]ImportResult, len(in.Body.Contacts))
	said := make([]string, len(rows))
	first := map[string]int{}
	for i := range rows {
		row, wrong := readItem(a, &in.Body.Contacts[i])
		rows[i], said[i] = ImportResult{User: in.ID, Contact: row.User, Error: wrong}, row.Subscription
		if j, twice := first[row.User]; twice && wrong == nil && said[j] != said[i] {
			rows[i].Error = badRequest("item %d says something else of the same user", j)
		} else if wrong == nil {
			first[row.User] = i
		}
	}
	a.relate(ctx, rows, said, false)
	out := results{Results: make([]Result, len(rows))}
	for i, r := range rows {
		out.Results[i] = Result{User: r.Contact, Error: r.Error}
	}
	return out, nil
}

func (a *API) removeContact(ctx context.Context, in *contactPath) (empty, error) {
	row := []ImportResult{{User: in.ID, Contact: in.Contact}}
	if a.relate(ctx, row, []string{"none"}, false); row[0].Error != nil {
		return empty{}, row[0].Error
	}
	return empty{}, nil
}

func (a *API) importContacts(ctx context.Context, in *importRequest) (importReply, error) {
	rows := make([]ImportResult, len(in.Body.Rows))
	said := make([]string, len(rows))
	for i := range rows {
		row, wrong := readItem(a, &in.Body.Rows[i])
		rows[i], said[i] = ImportResult{User: row.User, Contact: row.Contact, Error: wrong}, row.Subscription
	}
	a.relate(ctx, rows, said, true)
	return importReply{Results: rows}, nil
}

// relate sets on both sides the relations that said has for the rows, or adds to them: one act per user who
// is named, in parallel, once all have been asked whether there is room. A row that has an error already is left out.
func (a *API) relate(ctx context.Context, rows []ImportResult, said []string, add bool) {
	sides := map[string][]*link.ContactRow{}
	last := map[[2]string]*link.ContactRow{}
	var users []string
	side := func(user, other string, to, from bool) {
		if r := last[[2]string{user, other}]; r != nil && (r.To || r.From) && (to || from) {
			r.To, r.From = r.To || to, r.From || from
			return
		}
		if sides[user] == nil {
			users = append(users, user)
		}
		r := &link.ContactRow{User: other, To: to, From: from}
		last[[2]string{user, other}] = r
		sides[user] = append(sides[user], r)
	}
	for i := range rows {
		r, to, from := &rows[i], said[i] == "to" || said[i] == "both", said[i] == "from" || said[i] == "both"
		if r.Error == nil {
			r.Error = cmp.Or(a.badUser(r.User), a.badUser(r.Contact))
		}
		switch {
		case r.Error != nil:
		case r.User == r.Contact:
			r.Error = badRequest("a user has no relation to itself")
		default:
			side(r.User, r.Contact, to, from)
			side(r.Contact, r.User, from, to)
		}
	}
	wrong := a.imports(ctx, users, sides, &link.Import{Add: add, Each: true, Check: true})
	for user, rows := range sides {
		sides[user] = slices.DeleteFunc(rows, func(r *link.ContactRow) bool { return wrong[pairOf(user, r.User)] != nil })
	}
	undo := map[string][]*link.ContactRow{}
	for pair, err := range a.imports(ctx, users, sides, &link.Import{Add: add, Each: true}) {
		if wrong[pair] = err; err.Code == uint32(wire.CodeLimitExceeded) { // reached since it was looked at: the other side has no relation, either
			undo[pair[0]] = append(undo[pair[0]], &link.ContactRow{User: pair[1]})
			undo[pair[1]] = append(undo[pair[1]], &link.ContactRow{User: pair[0]})
		}
	}
	maps.Copy(wrong, a.imports(ctx, users, undo, &link.Import{Each: true}))
	for i := range rows {
		if r := &rows[i]; r.Error == nil {
			r.Error = wrong[pairOf(r.User, r.Contact)]
		}
	}
}

// pairOf is two users, whoever is named first.
func pairOf(a, b string) [2]string { return [2]string{min(a, b), max(a, b)} }

// imports gives each user its side of some relations, in parallel, and returns why some were refused. how says the rest.
func (a *API) imports(ctx context.Context, users []string, sides map[string][]*link.ContactRow, how *link.Import) map[[2]string]*Error {
	var mu sync.Mutex
	wrong := map[[2]string]*Error{}
	parallel(len(users), func(i int) {
		user, rows := users[i], sides[users[i]]
		if len(rows) == 0 || how.Check && !slices.ContainsFunc(rows, func(r *link.ContactRow) bool { return r.To || r.From }) {
			return // there is always room for an end
		}
		act := &link.Act{User: user, What: &link.Act_Import{Import: &link.Import{Rows: rows, Add: how.Add, Each: how.Each, Check: how.Check}}}
		acted, err := a.acted(ctx, act)
		if err == nil {
			err = coreError(acted.Code, acted.Message)
		}
		refuse := func(other string, e *Error) { // of two errors the one counts that may pass
			if old := wrong[pairOf(user, other)]; old == nil || e.Retryable && !old.Retryable || e.Retryable == old.Retryable && e.Message < old.Message {
				wrong[pairOf(user, other)] = e
			}
		}
		mu.Lock()
		defer mu.Unlock()
		for _, r := range rows {
			if err != nil {
				refuse(r.User, callError(err))
			}
		}
		for _, other := range acted.GetRefused() {
			refuse(other, Fail(wire.CodeLimitExceeded, 0, "%s has too many %s", user, acted.Message))
		}
	})
	return wrong
}

// setBlocks is one change of the user who blocks; its shard tells the others.
func (a *API) setBlocks(ctx context.Context, in *relationRequest) (results, error) {
	out, err := a.names(in)
	if err != nil {
		return results{}, err
	}
	change := &wire.Block{}
	for i, r := range out {
		switch {
		case r.Error != nil:
		case i < len(in.Body.Add):
			change.Add = append(change.Add, r.User)
		default:
			change.Remove = append(change.Remove, r.User)
		}
	}
	if len(change.Add)+len(change.Remove) > 0 {
		down, err := a.do(ctx, request.Caller{User: in.ID}, &wire.Command{Method: &wire.Command_Block{Block: change}})
		if err != nil {
			return results{}, err
		}
		markRefused(out, down.GetActed())
	}
	return results{Results: out}, nil
}

// markRefused gives an error to the rows that have met a limit.
func markRefused(rows []Result, acted *link.Acted) {
	for i := range rows {
		if slices.Contains(acted.GetRefused(), rows[i].User) {
			rows[i].Error = Fail(wire.CodeLimitExceeded, 0, "over the limit of %s", acted.Message)
		}
	}
}

func (a *API) invalidateGraph(ctx context.Context, in *UserPath) (empty, error) {
	return empty{}, a.act(ctx, &link.Act{User: in.ID, What: &link.Act_Regraph{Regraph: true}})
}
