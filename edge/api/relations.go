package api

import (
	"context"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"muster/clients/wire"
	"muster/edge/request"
)

// Rule says who may see a field.
type Rule struct {
	Rule  string   `json:"rule" enum:"everyone,contacts,contacts_except,only,nobody"`
	Users []string `json:"users,omitempty" maxItems:"1000" doc:"For contacts_except and only" nullable:"false"`
}

// Grant shows fields to one user for a while, whatever the rules say.
type Grant struct {
	To     string   `json:"to" minLength:"1" maxLength:"128" doc:"The user"`
	Fields []string `json:"fields,omitempty" maxItems:"7" enum:"state,last_seen,status,devices,activity,typing,receipts" doc:"None are needed with ttl_ms 0" nullable:"false"`
	TTLMs  int64    `json:"ttl_ms" minimum:"0" maximum:"86400000" doc:"0 ends the grant"`
}

type audienceRequest struct {
	UserPath
	Body struct {
		State    *Rule   `json:"state,omitempty"`
		LastSeen *Rule   `json:"last_seen,omitempty"`
		Status   *Rule   `json:"status,omitempty"`
		Devices  *Rule   `json:"devices,omitempty"`
		Activity *Rule   `json:"activity,omitempty"`
		Typing   *Rule   `json:"typing,omitempty"`
		Receipts *Rule   `json:"receipts,omitempty"`
		Add      *Rule   `json:"add,omitempty" doc:"Who may add the user to rooms that last"`
		Grant    []Grant `json:"grant,omitempty" maxItems:"100" nullable:"false"`
	}
}

type relationRequest struct {
	UserPath
	Body struct {
		Add    []Item[string] `json:"add,omitempty" maxItems:"1000" nullable:"false"`
		Remove []Item[string] `json:"remove,omitempty" maxItems:"1000" nullable:"false"`
	}
}

// Result is how one item of a batch ended.
type Result struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	User  string `json:"user"`
	Error *Error `json:"error,omitempty" doc:"Absent: done"`
}

type results struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Results []Result `json:"results" doc:"One per user named" nullable:"false"`
}

func (a *API) relations() {
	user := []string{"user"}
	handle(a, huma.Operation{
		OperationID: "set-audience", Method: http.MethodPost, Path: "/v1/users/{id}/audience", Tags: user,
		Summary: "Set who may see which field of a user", Description: "Fields that are left out keep their rule.",
	}, a.setAudience)
}

func (a *API) setAudience(ctx context.Context, in *audienceRequest) (empty, error) {
	b := &in.Body
	m := &wire.Audience{
		State: b.State.in(), LastSeen: b.LastSeen.in(), Status: b.Status.in(), Devices: b.Devices.in(),
		Activity: b.Activity.in(), Typing: b.Typing.in(), Receipts: b.Receipts.in(), Add: b.Add.in(),
	}
	for _, g := range b.Grant {
		ttl := uint64(g.TTLMs)
		m.Grant = append(m.Grant, &wire.Grant{To: g.To, Fields: g.Fields, TtlMs: &ttl})
	}
	_, err := a.do(ctx, request.Caller{User: in.ID}, &wire.Command{Method: &wire.Command_Audience{Audience: m}})
	return empty{}, err
}

// in is the rule as clients send it.
func (r *Rule) in() *wire.Rule {
	if r == nil {
		return nil
	}
	return &wire.Rule{Rule: r.Rule, Users: r.Users}
}

// names returns a result for each user in the request, with an error if it cannot be done.
func (a *API) names(in *relationRequest) ([]Result, error) {
	out := make([]Result, 0, len(in.Body.Add)+len(in.Body.Remove))
	added := map[string]bool{}
	for i, item := range slices.Concat(in.Body.Add, in.Body.Remove) {
		user, wrong := a.readUser(item)
		r := Result{User: user, Error: wrong}
		switch {
		case r.Error != nil:
		case user == in.ID:
			r.Error = badRequest("a user has no relation to itself")
		case i < len(in.Body.Add):
			added[user] = true
		case added[user]:
			r.Error = badRequest("%s is named in add, too", user)
		}
		out = append(out, r)
	}
	if len(out) == 0 {
		return nil, badRequest("body: name at least one user in add or remove")
	}
	return out, nil
}
