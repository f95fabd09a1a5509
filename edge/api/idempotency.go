package api

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"
	"google.golang.org/protobuf/reflect/protoreflect"

	"muster/actors/link"
	"muster/clients/wire"
)

// idempotencyHeader stands in for a missing client_id. Actors rely on the time in a client ID, which an arbitrary key
// lacks. A shard therefore records when the key was first used, and every node derives the same UUIDv7 from that.
const idempotencyHeader = "Idempotency-Key"

// idempotencyKey is the value of idempotencyHeader. It is zero if the request has none.
type idempotencyKey struct {
	text    string
	command *wire.CommandSpec // of the route; the key does not apply to other commands that its handler sends
}

func takesClientID(method, operation string) bool {
	return method != http.MethodGet && method != http.MethodHead && wire.SpecOfOperation(operation).GetWrites()
}

// describeIdempotencyKey adds the header to an operation's parameters, if it applies.
func describeIdempotencyKey(op *huma.Operation) {
	if takesClientID(op.Method, op.OperationID) {
		op.Parameters = append(op.Parameters, &huma.Param{
			Name: idempotencyHeader, In: "header", Schema: &huma.Schema{Type: huma.TypeString},
			Description: "An alternative to client_id that can be any unique text, such as a UUIDv4.",
		})
	}
}

func (a *API) readIdempotencyKey(r *http.Request, route string) idempotencyKey {
	text := strings.Trim(r.Header.Get(idempotencyHeader), `"`)
	if text == "" {
		return idempotencyKey{}
	}
	operation := a.routes[route].id
	if !takesClientID(r.Method, operation) {
		return idempotencyKey{}
	}
	return idempotencyKey{text, wire.SpecOfOperation(operation)}
}

// defaultID is newID, but leaves a missing ID to applyIdempotencyKey if the request has a key.
func defaultID(ctx context.Context, given string) string {
	if callerOf(ctx).idempotency.text != "" {
		return given
	}
	return newID(given)
}

// applyIdempotencyKey derives a command's client ID from the request's key, unless it has one. The ID also depends on
// the command, so a backend that sends one key with several different requests gets all of them applied.
func (a *API) applyIdempotencyKey(ctx context.Context, user string, c *wire.Command) error {
	from := callerOf(ctx)
	key := from.idempotency
	if key.text == "" || key.command != wire.SpecOf(c.Name()) {
		return nil
	}
	message, field := idField(c)
	if field == nil || message.Has(field) {
		return nil
	}
	scope := fmt.Appendf(nil, "%q %q %q %q %t ", key.text, from.app, from.request.URL.Path, user, hasUserRights(ctx))
	hash := sha256.Sum256((&wire.Command{Method: c.Method}).AppendJSON(scope))
	down, err := a.askShard(ctx, uint32(hash[0])%link.Shards, &link.Ask{What: &link.Ask_FirstUse{FirstUse: hash[:16]}})
	if err != nil {
		return err
	}
	if err := refusalOf(down); err != nil {
		return err
	}
	id := uuidV7(down.GetAnswer().GetFirstUsedAt(), hash[16:])
	message.Set(field, protoreflect.ValueOfString(id.String()))
	return nil
}

// idField returns a command's message, and the field by which it is deduplicated, which may be nil.
func idField(c *wire.Command) (protoreflect.Message, protoreflect.FieldDescriptor) {
	envelope := c.ProtoReflect()
	method := envelope.WhichOneof(envelope.Descriptor().Oneofs().ByName("method"))
	message := envelope.Get(method).Message()
	fields := message.Descriptor().Fields()
	switch scheduled := c.GetScheduled(); {
	case scheduled == nil:
		return message, fields.ByName("client_id")
	case scheduled.ClientId != "": // it names the message to change
		return message, fields.ByName("change_id")
	}
	return message, nil
}

// uuidV7 builds a UUID from a time in Unix ms and ten random bytes.
func uuidV7(at int64, random []byte) (id uuid.UUID) {
	binary.BigEndian.PutUint64(id[:], uint64(at)<<16)
	copy(id[6:], random)
	id[6] = id[6]&0x0f | 0x70 // the version
	id[8] = id[8]&0x3f | 0x80 // the variant
	return id
}
