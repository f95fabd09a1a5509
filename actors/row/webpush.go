package row

import (
	"crypto/ecdh"

	"muster/actors/row/internal/codec"
)

// PushCursorKey returns the key of the cursor of a push service.
func PushCursorKey(service string) []byte { return append([]byte{kindPushCursor}, service...) }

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
