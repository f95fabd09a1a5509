package publish

import (
	"muster/actors/link"
	"muster/clients/wire"
)

// Refusal converts a shard's result code to the error code for clients and backends. An unknown code becomes an
// internal error.
func Refusal(c link.Code) wire.Code {
	if w, ok := refusals[c]; ok {
		return w
	}
	return wire.CodeInternal
}

var refusals = map[link.Code]wire.Code{
	link.Code_BAD_REQUEST:     wire.CodeBadRequest,
	link.Code_LIMIT:           wire.CodeLimitExceeded,
	link.Code_DEVICE_LIMIT:    wire.CodeLimitExceeded,
	link.Code_REVOKED:         wire.CodeUnauthorized,
	link.Code_NOT_FOUND:       wire.CodeUnknownTarget,
	link.Code_DENIED:          wire.CodePermissionDenied,
	link.Code_BUSY:            wire.CodeBusy,
	link.Code_MOVING:          wire.CodeMoving,
	link.Code_UNKNOWN_OUTCOME: wire.CodeMoving,
	link.Code_OUTBOX_FULL:     wire.CodeOutboxFull,
	link.Code_ID_EXPIRED:      wire.CodeIDExpired,
	link.Code_ID_REUSED:       wire.CodeIDReused,
	link.Code_BLOCKED:         wire.CodeBlocked,
	link.Code_STALE_ATTEMPT:   wire.CodeConflict,
	link.Code_NOT_ATTACHED:    wire.CodeConflict,
	link.Code_UNAVAILABLE:     wire.CodeNotReady,
	link.Code_CONFLICT:        wire.CodeConflict,
	link.Code_SLOW:            wire.CodeRateLimited,
	link.Code_ENDED:           wire.CodeExpired,
	link.Code_FULL:            wire.CodeFull,
	link.Code_LOCKED:          wire.CodeLocked,
	link.Code_BANNED:          wire.CodeBanned,
	link.Code_NOT_MEMBER:      wire.CodeNotMember,
	link.Code_ELSEWHERE:       wire.CodeElsewhere,
	link.Code_WRONG_BUILD:     wire.CodeWrongBuild,
	link.Code_IGNORED_FIELD:   wire.CodeIgnoredField,
}
