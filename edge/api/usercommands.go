package api

import (
	"cmp"
	"context"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// This file has commands that a client sends over its socket for its own user. A backend can send them for any user.

type handshakeRequest struct {
	UserPath
	Contact string `path:"contact" maxLength:"128" doc:"The other user's ID."`
	Body    struct {
		ClientIDField
		Action string `json:"action" enum:"subscribe,approve,deny,unsubscribe,remove" doc:"subscribe asks to see the other user. approve lets them see this user, and can be sent before they ask. deny rejects their request or withdraws an approval. unsubscribe stops seeing them. remove ends both directions and deletes the relationship."`
	}
}

func (in *handshakeRequest) users() []*string { return []*string{&in.ID, &in.Contact} }

type handshakeReply struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Contact ContactRow `json:"contact" doc:"The relationship after the change."`
}

type notifyWhenRequest struct {
	UserPath
	Body notifyWhenRequestBody
}

type notifyWhenRequestBody struct {
	ClientIDField
	User  string `json:"user" doc:"The user to wait for."`
	State string `json:"state,omitempty" enum:"online" default:"online" doc:"The state to wait for."`
	TTLMs uint64 `json:"ttl_ms,omitempty" maximum:"2592000000" doc:"How long to wait, in milliseconds. At least 10,000; defaults to 7 days."`
	End   bool   `json:"end,omitempty" doc:"If true, cancel the request instead."`
}

type deviceRequest struct {
	UserPath
	Device string `path:"device" pattern:"^[A-Za-z0-9._@+=-]{1,128}$" patternDescription:"an ID of 1 to 128 characters from A-Z a-z 0-9 . _ @ + = -" doc:"The device ID."`
	Body   struct {
		ClientIDField
		Provider string `json:"provider,omitempty" doc:"The push service: fcm, apns, webpush or a name of your own. At most 32 bytes."`
		Token    string `json:"token,omitempty" doc:"The device's token at the push service. At most 4 KiB. An empty token turns push notifications off."`
		Forget   bool   `json:"forget,omitempty" doc:"If true, unregister the device as an outbox reader, so that entries no longer wait for it."`
		Dead     string `json:"dead,omitempty" maxLength:"4096" doc:"A token that the push service reported as invalid. Muster stops using it. Cannot be combined with other fields."`
	}
}

func (a *API) handshake(ctx context.Context, in *handshakeRequest) (handshakeReply, error) {
	if in.Contact == in.ID {
		return handshakeReply{}, badRequest("path.contact: a user cannot be their own contact")
	}
	r, err := a.sendCommand(ctx, in.ID, &wire.Command{Method: &wire.Command_Contact{Contact: &wire.Contact{
		User: in.Contact, Action: in.Body.Action, ClientId: in.Body.ClientID,
	}}})
	if err != nil {
		return handshakeReply{}, err
	}
	row := fromProtocol[ContactRow](r.GetContact().GetContact())
	row.Subscription = cmp.Or(row.Subscription, "none")
	return handshakeReply{Contact: row}, nil
}

func (a *API) notifyWhen(ctx context.Context, in *notifyWhenRequest) (empty, error) {
	b := &in.Body
	_, err := a.sendCommand(ctx, in.ID, &wire.Command{Method: &wire.Command_NotifyWhen{NotifyWhen: &wire.NotifyWhen{
		User: b.User, State: b.State, TtlMs: b.TTLMs, End: b.End, ClientId: b.ClientID,
	}}})
	return empty{}, err
}

func (a *API) device(ctx context.Context, in *deviceRequest) (empty, error) {
	b := &in.Body
	if b.Dead != "" {
		if b.Provider != "" || b.Token != "" || b.Forget || hasUserRights(ctx) {
			return empty{}, badRequest("body.dead: cannot be combined with other fields, or with rights")
		}
		dead := &link.DeviceSet{Dead: b.Dead}
		return empty{}, a.applyOnce(ctx, &link.Act{User: in.ID, What: &link.Act_Device{Device: dead}})
	}
	from := request.Caller{User: in.ID, Device: in.Device}
	x := a.runCommand(ctx, from, &wire.Command{Method: &wire.Command_Device{Device: &wire.Device{
		Provider: b.Provider, Token: b.Token, Forget: b.Forget, ClientId: b.ClientID,
	}}})
	return empty{}, x.err
}
