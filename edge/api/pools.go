package api

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/edge/access"
)

type poolList struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Pools []string `json:"pools" nullable:"false" doc:"The names of the pools, in alphabetical order."`
}

func (a *API) addPoolRoutes() {
	handle(a, access.Reads(access.Lobbies), huma.Operation{
		OperationID: "list-pools", Method: http.MethodGet, Path: "/v1/pools", Tags: []string{"matchmaking"},
		Summary: "List the matchmaking pools",
	}, a.listPools)
}

// listPools can ask any shard, because all core nodes have the same pools.
func (a *API) listPools(ctx context.Context, _ *struct{}) (poolList, error) {
	answer, err := a.queryShard(ctx, 0, &link.Ask{What: &link.Ask_Pools{Pools: true}})
	if err != nil {
		return poolList{}, err
	}
	var names []string
	if json.Unmarshal([]byte(answer.GetJson()), &names) != nil {
		return poolList{}, unexpectedResponse()
	}
	return poolList{Pools: append([]string{}, names...)}, nil
}
