package api

import (
	"cmp"
	"context"
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/presence"
	"muster/clients/wire"
)

type statusRequest struct {
	UserPath
	Body statusRequestBody
}

type statusRequestBody struct {
	ClientIDField
	State string `json:"state,omitempty" enum:"online,away,dnd,invisible,idle,xa,unavailable,busy,chat" doc:"The state to show. online clears the manual state but keeps any text and emoji that you send. Optional if you set text or emoji. Aliases: idle, xa and unavailable mean away, busy means dnd, and chat means online."`
	presence.StatusJSON
	TTLMs int64 `json:"ttl_ms,omitempty" minimum:"0" maximum:"2592000000" doc:"How long the status lasts, in milliseconds. At least 10,000, or 0 to keep it until it is changed. Not allowed with invisible."`
}

type claimRequest struct {
	UserPath
	Body claimRequestBody
}

type claimRequestBody struct {
	ClientIDField
	ID     string `json:"id" minLength:"1" maxLength:"64" doc:"Your name for the claim. Setting a claim with the same ID replaces it." example:"shift-7"`
	Source string `json:"source,omitempty" enum:"manual,calendar,call,game,api" default:"api" doc:"Where the status comes from. It determines the default priority: manual 90, call 70, api 60, calendar 50, game 30."`
	State  string `json:"state,omitempty" enum:"online,away,dnd,idle,xa,unavailable,busy,chat" doc:"The state to show. If absent, the claim does not affect the state."`
	presence.StatusJSON
	Activity Document `json:"activity,omitempty" doc:"Any JSON value that describes what the user is doing. At most 2 KiB and 26 levels of nesting."`
	Priority *int32   `json:"priority,omitempty" minimum:"0" maximum:"100" doc:"The claim's priority. Defaults to the priority of its source."`
	TTLMs    int64    `json:"ttl_ms,omitempty" minimum:"0" maximum:"2592000000" doc:"How long the claim lasts, in milliseconds. At least 10,000, or 0 to keep it until it is removed."`
}

type claimPath struct {
	UserPath
	ClientIDQuery
	Claim string `path:"claim" minLength:"1" maxLength:"64" doc:"The ID of the claim."`
}

// relaxEnums stops huma from validating the enums in command bodies. Package request validates them instead, as it does
// for sockets, so "DND" and "" are accepted too. The OpenAPI document has schemas of its own, so it still lists
// the usual spellings.
func (a *API) relaxEnums() {
	schemas := a.huma.OpenAPI().Components.Schemas
	for _, body := range []any{statusRequestBody{}, claimRequestBody{}, notifyWhenRequestBody{}, publishRequestBody{}} {
		removeEnums(schemas.Schema(reflect.TypeOf(body), false, ""))
	}
	for _, path := range a.huma.OpenAPI().Paths {
		op := cmp.Or(path.Post, path.Put)
		if op != nil && op.RequestBody != nil && !a.routes[op.Method+" "+op.Path].upload {
			// A command's schema is inline. Other bodies are references, which this leaves unchanged.
			removeEnums(op.RequestBody.Content["application/json"].Schema)
		}
	}
}

func removeEnums(s *huma.Schema) {
	s.Enum = nil
	for _, field := range s.Properties {
		removeEnums(field)
	}
}

func (a *API) setStatus(ctx context.Context, in *statusRequest) (empty, error) {
	_, err := a.sendCommand(ctx, in.ID, &wire.Command{Method: &wire.Command_Status{Status: statusIn(&in.Body)}})
	return empty{}, err
}

func (a *API) setClaim(ctx context.Context, in *claimRequest) (empty, error) {
	_, err := a.sendCommand(ctx, in.ID, &wire.Command{Method: &wire.Command_Claim{Claim: claimIn(&in.Body)}})
	return empty{}, err
}

func (a *API) endClaim(ctx context.Context, in *claimPath) (empty, error) {
	end := &wire.ClaimEnd{Id: in.Claim, ClientId: in.ClientID}
	_, err := a.sendCommand(ctx, in.ID, &wire.Command{Method: &wire.Command_ClaimEnd{ClaimEnd: end}})
	return empty{}, err
}

//copy:fields wire.Status from statusRequestBody
func statusIn(b *statusRequestBody) *wire.Status {
	m := &wire.Status{TtlMs: uint64(b.TTLMs)}
	copyStatusIn(m, b)
	return m
}

//copy:fields wire.Claim from claimRequestBody
func claimIn(b *claimRequestBody) *wire.Claim {
	m := &wire.Claim{Activity: string(b.Activity), TtlMs: uint64(b.TTLMs)}
	copyClaimIn(m, b)
	if b.Priority != nil {
		m.Priority = new(uint32(*b.Priority))
	}
	return m
}
