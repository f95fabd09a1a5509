package api

import (
	"context"
	"encoding/base64"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/access"
	"muster/edge/request"
)

// ContactRow is a user's relationship with another user.
type ContactRow struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	User         string `json:"user" doc:"The other user."`
	Subscription string `json:"subscription" enum:"none,to,from,both" doc:"Who may see whom: to (the user may see the contact), from (the contact may see the user), both or none."`
	PendingOut   bool   `json:"pending_out,omitempty" doc:"True if the user has sent a contact request that is not answered yet."`
	PendingIn    bool   `json:"pending_in,omitempty" doc:"True if the other user has sent a contact request that is not answered yet."`
	Approved     bool   `json:"approved,omitempty" doc:"True if a contact request from the other user will be approved automatically."`
	Blocked      bool   `json:"blocked,omitempty" doc:"True if the user has blocked the other user."`
}

type contactsRequest struct {
	UserPath
	Freshness
	Cursor string `query:"cursor" maxLength:"256" doc:"Pagination cursor: the cursor value of the previous page."`
	Limit  int    `query:"limit" minimum:"1" maximum:"500" default:"100" doc:"The maximum number of relationships to return."`
}

type contactsReply struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Contacts []ContactRow `json:"contacts" doc:"The relationships, sorted by user ID." nullable:"false"`
	Cursor   string       `json:"cursor,omitempty" doc:"The cursor for the next page. Absent on the last page."`
}

// Subscription is a relationship to set.
type Subscription struct {
	User         string `json:"user" doc:"The contact's user ID."`
	Subscription string `json:"subscription" enum:"none,to,from,both" doc:"Who may see whom: to (the user may see the contact), from (the contact may see the user) or both. none ends the relationship."`
}

type setContactsRequest struct {
	UserPath
	Body struct {
		Contacts []Item[Subscription] `json:"contacts" maxItems:"1000" nullable:"false" doc:"The relationships to set."`
	}
}

// ImportRow is a relationship to add or end, from the user's point of view.
type ImportRow struct {
	User         string `json:"user" doc:"The user from whose point of view the row is written."`
	Contact      string `json:"contact" doc:"The contact's user ID."`
	Subscription string `json:"subscription" enum:"none,to,from,both" doc:"The direction to add to any existing relationship: to (the user may see the contact), from (the contact may see the user) or both. none ends the relationship."`
}

type importRequest struct {
	Body struct {
		Rows []Item[ImportRow] `json:"rows" maxItems:"1000" nullable:"false" doc:"The relationships to import, in the order in which they are applied."`
	}
}

// ImportResult is the outcome of one ImportRow.
type ImportResult struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	User    string `json:"user" doc:"The row's user."`
	Contact string `json:"contact" doc:"The row's contact."`
	Error   *Error `json:"error,omitempty" doc:"Why the row failed. Absent if it was applied for both users."`
}

type importReply struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Results []ImportResult `json:"results" doc:"One result for each row, in the order of the request." nullable:"false"`
}

type contactPath struct {
	UserPath
	Contact string `path:"contact" maxLength:"128" doc:"The other user's ID."`
}

func (c *contactPath) users() []*string { return []*string{&c.ID, &c.Contact} }

func (a *API) addContactRoutes() {
	tag := []string{"contacts"}
	handle(a, access.Writes(access.Users), huma.Operation{
		OperationID: "set-contacts", Method: http.MethodPost, Path: "/v1/users/{id}/contacts", Tags: tag,
		Summary: "Set a user's contacts",
		Description: "Sets each relationship for both users without a contact request, and notifies both. Contacts " +
			"are the users that the privacy rule contacts refers to. A user can have up to 5,000.",
	}, a.setContacts)
	handle(a, access.Writes(access.Users), huma.Operation{
		OperationID: "remove-contact", Method: http.MethodDelete, Path: "/v1/users/{id}/contacts/{contact}", Tags: tag,
		Summary: "Remove a contact",
		Description: "Ends the relationship for both users and cancels any contact requests between them. Blocks are " +
			"not affected.",
	}, a.removeContact)
	handle(a, access.Writes(access.Users), huma.Operation{
		OperationID: "import-contacts", Method: http.MethodPost, Path: "/v1/contacts/import", Tags: tag,
		Summary: "Import contacts in bulk",
		Description: "Applies up to 1,000 rows in order, each for both users and without a contact request. A row " +
			"adds its direction to any existing relationship, so you can import followers in any order and over any " +
			"number of requests. The operation is idempotent.",
	}, a.importContacts)
	handle(a, access.Writes(access.Users), huma.Operation{
		OperationID: "invalidate-graph", Method: http.MethodPost, Path: "/v1/users/{id}/graph/invalidate", Tags: tag,
		Summary: "Invalidate a user's cached contacts",
		Description: "Use this if your backend stores contacts and the user's contacts have changed. Muster calls " +
			"the audience webhook again immediately instead of within 60 seconds.",
	}, a.invalidateGraph)
}

func (a *API) listContacts(ctx context.Context, in *contactsRequest) (contactsReply, error) {
	after, err := parseIDCursor(in.Cursor)
	if err != nil {
		return contactsReply{}, err
	}
	from := request.Caller{User: in.ID, Linearizable: in.Linearizable}
	m := &wire.Contacts{After: after, Limit: uint32(in.Limit)}
	x := a.runCommand(ctx, from, &wire.Command{Method: &wire.Command_Contacts{Contacts: m}})
	if x.err != nil {
		return contactsReply{}, x.err
	}
	answer := x.Response.GetAnswer()
	reply := contactsReply{Contacts: make([]ContactRow, 0, len(answer.Contacts))}
	for _, r := range answer.Contacts {
		row := contactRow(r)
		// Skip an empty row: it only records that the other user has blocked this one.
		if row != (ContactRow{User: r.User, Subscription: subscriptions[0]}) {
			reply.Contacts = append(reply.Contacts, row)
		}
	}
	if n := len(answer.Contacts); answer.More && n > 0 {
		reply.Cursor = encodeIDCursor(answer.Contacts[n-1].User)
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

// idCursorPrefix starts a pagination cursor. The rest of the cursor is the last ID of the previous page.
const idCursorPrefix = "1:"

func encodeIDCursor(id string) string {
	return base64.RawURLEncoding.EncodeToString([]byte(idCursorPrefix + id))
}

func parseIDCursor(cursor string) (string, error) {
	if cursor == "" {
		return "", nil
	}
	data, err := base64.RawURLEncoding.DecodeString(cursor)
	id, ok := strings.CutPrefix(string(data), idCursorPrefix)
	if err != nil || !ok || id == "" || len(id) > wire.MaxID || !utf8.ValidString(id) {
		return "", badRequest("query.cursor: invalid; use a cursor that this endpoint returned")
	}
	return id, nil
}

// askUserShard sends a query to a user's shard and returns the answer.
func (a *API) askUserShard(ctx context.Context, user string, ask *link.Ask) (*link.Answer, error) {
	down, err := a.askShard(ctx, userShard(ctx, user), ask)
	if err != nil && ask.Linearizable {
		return nil, unconfirmedError()
	}
	if err != nil {
		return nil, err
	}
	answer := down.GetAnswer()
	if answer == nil {
		return nil, unexpectedResponse()
	}
	return answer, coreError(answer.Code, answer.Message)
}

// setContacts sets each listed relationship of one user, replacing any existing one with the same contact.
func (a *API) setContacts(ctx context.Context, in *setContactsRequest) (results, error) {
	rows := make([]ImportResult, len(in.Body.Contacts))
	directions := make([]string, len(rows))
	first := map[string]int{}
	for i := range rows {
		row, wrong := readItem(a, &in.Body.Contacts[i])
		rows[i], directions[i] = ImportResult{User: in.ID, Contact: row.User, Error: wrong}, row.Subscription
		if j, twice := first[row.User]; twice && wrong == nil && directions[j] != directions[i] {
			rows[i].Error = badRequest("item %d sets a different subscription for the same user", j)
		} else if wrong == nil {
			first[row.User] = i
		}
	}
	if err := a.applyRelations(ctx, rows, directions, false); err != nil {
		return results{}, err
	}
	out := results{Results: make([]Result, len(rows))}
	for i, r := range rows {
		out.Results[i] = Result{User: r.Contact, Error: r.Error}
	}
	return out, nil
}

func (a *API) removeContact(ctx context.Context, in *contactPath) (empty, error) {
	row := []ImportResult{{User: in.ID, Contact: in.Contact}}
	if err := a.applyRelations(ctx, row, []string{"none"}, false); err != nil {
		return empty{}, err
	}
	if row[0].Error != nil {
		return empty{}, row[0].Error
	}
	return empty{}, nil
}

func (a *API) importContacts(ctx context.Context, in *importRequest) (importReply, error) {
	rows := make([]ImportResult, len(in.Body.Rows))
	directions := make([]string, len(rows))
	for i := range rows {
		row, wrong := readItem(a, &in.Body.Rows[i])
		rows[i], directions[i] = ImportResult{User: row.User, Contact: row.Contact, Error: wrong}, row.Subscription
	}
	err := a.applyRelations(ctx, rows, directions, true)
	return importReply{Results: rows}, err
}

// setBlocks sends one command to the blocking user's shard, which notifies the other users.
func (a *API) setBlocks(ctx context.Context, in *relationRequest) (results, error) {
	out, err := a.readBlockUsers(in)
	if err != nil {
		return results{}, err
	}
	change := &wire.Block{ClientId: in.Body.ClientID}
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
		c := &wire.Command{Method: &wire.Command_Block{Block: change}}
		err = a.runCommand(ctx, request.Caller{User: in.ID}, c).markRefused(out)
	}
	return results{Results: out}, err
}

func (a *API) invalidateGraph(ctx context.Context, in *UserPath) (empty, error) {
	return empty{}, a.applyUserCommand(ctx, &link.Act{User: in.ID, What: &link.Act_Regraph{Regraph: true}})
}
