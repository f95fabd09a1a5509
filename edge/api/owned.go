package api

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// What a client does for its user over the socket, and a backend for any user.

type handshakeRequest struct {
	UserPath
	Contact string `path:"contact" maxLength:"128" doc:"The other user"`
	Body    struct {
		Action string `json:"action" enum:"subscribe,approve,deny,unsubscribe,remove" doc:"subscribe asks to see the other, approve lets it see the user (before being asked: in advance), deny refuses that or ends it, unsubscribe sees it no longer, remove does both and forgets it"`
	}
}

func (in *handshakeRequest) users() []*string { return []*string{&in.ID, &in.Contact} }

type handshakeReply struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Contact ContactRow `json:"contact" doc:"How the two stand then"`
}

type notifyWhenRequest struct {
	UserPath
	Body notifyWhenRequestBody
}

type notifyWhenRequestBody struct {
	User  string `json:"user" doc:"Whom to wait for"`
	State string `json:"state,omitempty" enum:"online" default:"online"`
	TTLMs uint64 `json:"ttl_ms,omitempty" maximum:"2592000000" doc:"From 10,000; 0: 7 days"`
	End   bool   `json:"end,omitempty" doc:"Wait no longer"`
}

type deviceRequest struct {
	UserPath
	Device string `path:"device" pattern:"^[A-Za-z0-9._@+=-]{1,128}$" patternDescription:"an id of 1 to 128 of A-Z a-z 0-9 . _ @ + = -" doc:"The device"`
	Body   struct {
		Provider string `json:"provider,omitempty" doc:"Whose push service: fcm, apns, webpush or a name of the application's; at most 32 bytes"`
		Token    string `json:"token,omitempty" doc:"What that service knows the device by; at most 4 KiB. Empty: no push any more"`
		Forget   bool   `json:"forget,omitempty" doc:"Entries of the outbox do not wait for the device any more"`
		Dead     string `json:"dead,omitempty" maxLength:"4096" doc:"Alone: a token that its service knows no more"`
	}
}

func (a *API) owned() {
	handle(a, huma.Operation{
		OperationID: "contact", Method: http.MethodPost, Path: "/v1/users/{id}/contacts/{contact}",
		Tags: []string{"contacts"}, Summary: "Ask for a contact, or answer, as the user would",
		Description: "The handshake of clients: the other user is asked.",
	}, a.handshake)
	handle(a, huma.Operation{
		OperationID: "notify-when", Method: http.MethodPost, Path: "/v1/users/{id}/notify_when",
		Tags: []string{"outbox"}, Summary: "Put one entry into the user's outbox when another comes online",
		Description: "If the user may see the other then. The entry has the type notify_when.",
	}, a.notifyWhen)
	handle(a, huma.Operation{
		OperationID: "device", Method: http.MethodPost, Path: "/v1/users/{id}/devices/{device}",
		Tags: []string{"outbox"}, Summary: "Register a device of a user for push, or forget it",
	}, a.device)
}

func (a *API) handshake(ctx context.Context, in *handshakeRequest) (handshakeReply, error) {
	if in.Contact == in.ID {
		return handshakeReply{}, badRequest("path.contact: a user has no relation to itself")
	}
	down, err := a.do(ctx, request.Caller{User: in.ID},
		&wire.Command{Method: &wire.Command_Contact{Contact: &wire.Contact{
			User: in.Contact, Action: in.Body.Action,
		}}})
	if err != nil {
		return handshakeReply{}, err
	}
	row := down.GetActed().GetContact()
	if row == nil {
		row = &link.ContactRow{User: in.Contact}
	}
	return handshakeReply{Contact: contactRow(row)}, nil
}

func (a *API) notifyWhen(ctx context.Context, in *notifyWhenRequest) (empty, error) {
	b := &in.Body
	_, err := a.do(ctx, request.Caller{User: in.ID},
		&wire.Command{Method: &wire.Command_NotifyWhen{NotifyWhen: &wire.NotifyWhen{
			User: b.User, State: b.State, TtlMs: b.TTLMs, End: b.End,
		}}})
	return empty{}, err
}

func (a *API) device(ctx context.Context, in *deviceRequest) (empty, error) {
	b := &in.Body
	if b.Dead != "" {
		if b.Provider != "" || b.Token != "" || b.Forget {
			return empty{}, badRequest("body.dead: goes with nothing else")
		}
		dead := &link.DeviceSet{Dead: b.Dead}
		return empty{}, a.act(ctx, &link.Act{User: in.ID, What: &link.Act_Device{Device: dead}})
	}
	from := request.Caller{User: in.ID, Device: in.Device}
	_, err := a.do(ctx, from, &wire.Command{Method: &wire.Command_Device{Device: &wire.Device{
		Provider: b.Provider, Token: b.Token, Forget: b.Forget,
	}}})
	return empty{}, err
}
