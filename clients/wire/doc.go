// Package wire is the protocol between Muster and its clients: the messages, their JSON
// form, the error and close codes, and the bounds that both sides keep to.
//
// muster.proto is the only source. protoc-gen-go makes the Go types (and later the
// binary subprotocol) of it, and internal/jsongen the JSON codec and docs/reference/protocol.md.
// JSON is generated rather than reflected upon because an edge encodes every change it
// fans out: a presence takes about 0.3 µs and no allocation.
//
// By hand are
//
//	limits.go, errors.go, close.go      bounds, and the tables of codes
//	commands.go                         what the schema declares about each command
//	room.go, epoch.go                   ids and logs of rooms that last
//	push.go, webpush.go                 the events of push; a browser's subscription
//	moderation.go                       the limits and events of room lists and reports
//	frame.go, encode.go                 lines and frames; what the generated encoders are made of
//	decode.go, decode_list.go, scan.go  the same for decoders, which say what is wrong and where
//
// A frame is up to 64 lines, each one JSON object ([Lines], [Decode], AppendJSON). Two
// kinds of error are kept apart: a [SyntaxError] means that the other side does not
// speak the protocol, the socket is closed with 4002; a [FieldError] is one bad
// command, answered with error 107 and the field's path.
package wire
