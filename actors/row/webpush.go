package row

import (
	"crypto/ecdh"

	"muster/actors/row/internal/codec"
)

// PushCursorKey returns the key of the cursor of a push service.
func PushCursorKey(service string) []byte { return append([]byte{kindPushCursor}, service...) }

// PushWaitingKey returns the key of the pushes that a service's cursor has passed, but that wait for a retry. It is
// among the cursors. No service has "#" in its name.
func PushWaitingKey(service string) []byte { return PushCursorKey(service + "#waiting") }

// EncodePushWaiting returns the value of that row. Package node/push/queue defines its content.
func EncodePushWaiting(content []byte) []byte { return append([]byte{codec.Base}, content...) }

// DecodePushWaiting returns the content of that row.
func DecodePushWaiting(v []byte) ([]byte, error) { return codec.Open(v) }

// VAPIDKey returns the key of the row with the cluster's private key for Web Push.
func VAPIDKey() []byte { return []byte{kindVAPID} }

// EncodeVAPID returns the value of that row.
func EncodeVAPID(key *ecdh.PrivateKey) []byte { return append([]byte{codec.Base}, key.Bytes()...) }

// DecodeVAPID reads it.
func DecodeVAPID(v []byte) (*ecdh.PrivateKey, error) {
	b, err := codec.Open(v)
	if err != nil {
		return nil, err
	}
	return ecdh.P256().NewPrivateKey(b)
}
