package link

import "google.golang.org/protobuf/proto"

// Shared is a message for several edge nodes. Its body is encoded once for all of those in other processes.
type Shared struct {
	body    isDown_Body
	encoded []byte // nil until a Remote needs it
}

// Share returns a Shared with the body of m.
func Share(m *Down) Shared { return Shared{body: m.Body} }

// For returns a message without a header, which only to may send.
func (s *Shared) For(to Downlink) *Down {
	m := &Down{Body: s.body}
	if _, isRemote := to.(remoteDownlink); !isRemote {
		return m
	}
	if s.encoded == nil {
		encoded, err := proto.Marshal(m)
		if err != nil {
			return m // the link reports the error
		}
		s.encoded = encoded
	}
	m.Body = nil
	m.ProtoReflect().SetUnknown(s.encoded) // the encoder copies these bytes, and the receiver decodes them as the body
	return m
}
