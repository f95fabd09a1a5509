package api

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"muster/clients/wire"
	"muster/edge/request"
)

type webPushKeyReply = reply[wire.WebpushKeyReply, *wire.WebpushKeyReply]

func init() { operations = append(operations, (*API).webPush) }

func (a *API) webPush() {
	handle(a, huma.Operation{
		OperationID: "webpush-key", Method: http.MethodGet, Path: "/v1/webpush/key", Tags: []string{"outbox"},
		Summary: "Get the public VAPID key for Web Push subscriptions",
	}, a.webPushKey)
}

func (a *API) webPushKey(ctx context.Context, _ *struct{}) (webPushKeyReply, error) {
	c := &wire.Command{Method: &wire.Command_WebpushKey{WebpushKey: &wire.WebpushKey{}}}
	d, err := a.do(ctx, request.Caller{}, c)
	return webPushKeyReply{request.Of(c).Reply(c, d).GetWebpushKey()}, err
}
