package api

import (
	"context"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"

	"muster/actors/link"
)

// spreadTries is how often a request asks whether its command has spread. A shard waits about a second each time.
// Together they are long enough for an erasure to reach thousands of rooms.
const spreadTries = 7

// applyAndSpread sends a user a command that their shard passes on to others, and waits until those have applied it.
// Whatever it returns, the command takes effect everywhere or nowhere. id is the request's ID, or nil.
func (a *API) applyAndSpread(ctx context.Context, act *link.Act, id []byte) error {
	for try := range spreadTries {
		sent := proto.CloneOf(act) // the link keeps it
		sent.IdempotentId = id
		result, err := a.callUserShard(ctx, sent)
		if err != nil {
			return err
		}
		if result.Code != link.Code_UNKNOWN_OUTCOME {
			err = coreError(result.Code, result.Message)
			if try > 0 {
				return afterWrite(err)
			}
			return err
		}
		if id == nil { // an ID costs a row, so only a slow command gets one, to keep it from starting over each time
			generated := uuid.Must(uuid.NewV7())
			id = generated[:]
		}
	}
	return coreError(link.Code_UNKNOWN_OUTCOME, "a shard did not respond; the change may or may not have been applied")
}
