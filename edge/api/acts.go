package api

import (
	"cmp"
	"context"
	"net/http"
	"reflect"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge/actions"
	"muster/edge/request"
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

type disconnectRequest struct {
	UserPath
	Body *disconnectBody
}

type disconnectBody struct {
	DeviceID  string `json:"device_id,omitempty" maxLength:"128" doc:"End only the sessions of this device, including all of its tabs."`
	SessionID string `json:"session_id,omitempty" maxLength:"128" doc:"End only this session."`
	Reason    string `json:"reason,omitempty" maxLength:"64" doc:"A reason that is sent to the client."`
	Code      uint32 `json:"code,omitempty" minimum:"4000" maximum:"4999" default:"4505" doc:"The WebSocket close code. The client reconnects if it is below 4500."`
}

type revokeRequest struct {
	UserPath
	Body *revokeBody
}

type revokeBody struct {
	Before int64  `json:"before,omitempty" minimum:"0" doc:"Revoke the user's tokens that were issued (iat) before this time, in Unix seconds. This also revokes all of their tokens without an iat claim."`
	JTI    string `json:"jti,omitempty" maxLength:"128" doc:"Revoke only the token with this jti claim."`
	Until  int64  `json:"until,omitempty" minimum:"0" doc:"With jti, the token's expiry time (exp), in Unix seconds. The revocation is kept until then, plus the allowed clock skew. Defaults to 30 days from now."`
}

func (a *API) acts() {
	user := []string{"user"}
	handle(a, huma.Operation{
		OperationID: "disconnect", Method: http.MethodPost, Path: "/v1/users/{id}/disconnect", Tags: user,
		Summary: "Disconnect a user",
		Description: "Ends all of the user's sessions, those of one device, or one session. There is no grace " +
			"period, so watchers see the change immediately. The user can connect again unless you also revoke their " +
			"token.",
	}, a.disconnect)
	handle(a, huma.Operation{
		OperationID: "revoke", Method: http.MethodPost, Path: "/v1/users/{id}/revoke", Tags: user,
		Summary: "Revoke a user's tokens",
		Description: "Revokes the tokens issued before a time, or one token by its jti. By default it revokes all " +
			"tokens issued until now. Sessions that use a revoked token end.",
	}, a.revoke)
}

// leaveWordsToTable has the table of commands judge the words of these bodies, as it does a socket's: it takes "DND"
// and "", too. The OpenAPI document, which is rendered before, lists their usual spellings.
func (a *API) leaveWordsToTable() {
	schemas := a.huma.OpenAPI().Components.Schemas
	for _, body := range []any{statusRequestBody{}, claimRequestBody{}, notifyWhenRequestBody{}, publishRequestBody{}} {
		takeAnyWord(schemas.Schema(reflect.TypeOf(body), false, ""))
	}
	for _, path := range a.huma.OpenAPI().Paths {
		if op := cmp.Or(path.Post, path.Put); op != nil && op.RequestBody != nil && !a.uploads[op.Method+" "+op.Path] {
			takeAnyWord(op.RequestBody.Content["application/json"].Schema) // a command; other bodies are references
		}
	}
}

func takeAnyWord(s *huma.Schema) {
	s.Enum = nil
	for _, field := range s.Properties {
		takeAnyWord(field)
	}
}

func (a *API) setStatus(ctx context.Context, in *statusRequest) (empty, error) {
	_, err := a.do(ctx, request.Caller{User: in.ID}, &wire.Command{Method: &wire.Command_Status{Status: statusIn(&in.Body)}})
	return empty{}, err
}

func (a *API) setClaim(ctx context.Context, in *claimRequest) (empty, error) {
	_, err := a.do(ctx, request.Caller{User: in.ID}, &wire.Command{Method: &wire.Command_Claim{Claim: claimIn(&in.Body)}})
	return empty{}, err
}

func (a *API) endClaim(ctx context.Context, in *claimPath) (empty, error) {
	end := &wire.ClaimEnd{Id: in.Claim, ClientId: in.ClientID}
	_, err := a.do(ctx, request.Caller{User: in.ID}, &wire.Command{Method: &wire.Command_ClaimEnd{ClaimEnd: end}})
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

func (a *API) disconnect(ctx context.Context, in *disconnectRequest) (empty, error) {
	b := or(in.Body)
	if b.DeviceID != "" && b.SessionID != "" {
		return empty{}, badRequest("body: set device_id or session_id, not both")
	}
	err := a.act(ctx, &link.Act{User: in.ID, What: &link.Act_Kick{Kick: &link.Kick{
		Device: b.DeviceID, Session: b.SessionID, Reason: b.Reason, Close: cmp.Or(b.Code, uint32(wire.CloseRevoked)),
	}}})
	return empty{}, a.Recorded(ctx, actions.Action{What: "disconnect", Target: in.ID, Detail: b.which()}, err)
}

// which says what sessions are meant, and why.
func (b *disconnectBody) which() string {
	which := "all sessions"
	if b.DeviceID != "" {
		which = "device " + b.DeviceID
	} else if b.SessionID != "" {
		which = "session " + b.SessionID
	}
	if b.Reason != "" {
		which += ": " + b.Reason
	}
	return which
}

// or is the body of a request that needs none.
func or[T any](body *T) *T {
	if body == nil {
		return new(T)
	}
	return body
}

const forgetJTI = 30 * 24 * time.Hour

func (a *API) revoke(ctx context.Context, in *revokeRequest) (empty, error) {
	b, now := or(in.Body), a.cfg.Now()
	r := &link.Revoke{Before: b.Before, Jti: b.JTI, Until: b.Until}
	switch {
	case b.Before > 0 && b.JTI != "":
		return empty{}, badRequest("body: set before or jti, not both")
	case b.Until > 0 && b.JTI == "":
		return empty{}, badRequest("body.until: requires jti")
	case b.Before > now.Add(time.Minute).Unix():
		return empty{}, badRequest("body.before: is in the future (use Unix seconds, as in iat)")
	case b.Until > 0 && b.Until <= now.Add(-presence.Leeway).Unix():
		return empty{}, badRequest("body.until: is in the past (use Unix seconds, as in exp)")
	case b.JTI != "" && b.Until == 0:
		r.Until = now.Add(forgetJTI).Unix()
	case b.JTI == "" && b.Before == 0:
		r.Before = now.Unix() + 1 // iat has whole seconds: this one's too
	}
	err := a.act(ctx, &link.Act{User: in.ID, What: &link.Act_Revoke{Revoke: r}})
	if err == nil && r.Before > 0 {
		a.awaitSecond(ctx, r.Before)
	}
	return empty{}, a.Recorded(ctx, actions.Action{What: "revoke", Target: in.ID, Detail: b.JTI}, err)
}

// awaitSecond returns when a second has begun, if it is the next. Tokens know whole seconds: who signs in after a revocation was
// answered must get a token of a later second than those that were revoked.
func (a *API) awaitSecond(ctx context.Context, second int64) {
	left := time.Unix(second, 0).Sub(a.cfg.Now())
	if left <= 0 {
		return
	}
	select {
	case <-time.After(min(left, time.Second) + clocksApart):
	case <-ctx.Done():
	}
}

// clocksApart is how far the clock of a login server may be behind, so that somebody who was signed out everywhere can sign in at once.
const clocksApart = 100 * time.Millisecond
