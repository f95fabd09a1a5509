package api_test

import (
	"context"
	"fmt"
	"log"
	"net/http/httptest"
	"strings"

	"muster/actors/link"
	"muster/edge/api"
)

// agreeing stands where a node has its edge, and says yes to everything.
type agreeing struct{}

func (agreeing) Call(_ context.Context, up *link.Up) (*link.Down, error) {
	if claim := up.GetAct().GetClaim(); claim != nil {
		fmt.Println(up.GetAct().User, "is", claim.Text)
	}
	return &link.Down{Body: &link.Down_Result{Result: &link.Result{}}}, nil
}

// A call of a backend becomes a message for the shard of its user.
func Example() {
	const secret = "k7Qw9zLp2XvB4nRt8YcM3hJd6FsA1eUg"
	key, err := api.ParseKey(secret, false)
	if err != nil {
		log.Fatal(err)
	}
	handler, err := api.New(api.Config{Caller: agreeing{}, Keys: []api.Key{key}})
	if err != nil {
		log.Fatal(err)
	}
	defer handler.Close()

	call := httptest.NewRequest("POST", "/v1/users/ann/status", strings.NewReader(`{"state":"dnd","text":"in a call"}`))
	call.Header.Set("Authorization", "Bearer "+secret)
	answer := httptest.NewRecorder()
	handler.ServeHTTP(answer, call)
	fmt.Println(answer.Code)
	// Output:
	// ann is in a call
	// 200
}
