package cluster

import (
	"io"
	"time"
)

// Transport carries messages between nodes. It may drop, duplicate and reorder them, but never corrupts one.
type Transport interface {
	// Start sets the receiver, which may be called before Start returns.
	Start(r Receiver)
	// Send never blocks. The messages share memory with raft, so it must encode or copy them.
	Send(to uint64, ms []Message)
	// SendSnapshot streams a MsgSnap and its rows. It calls done once, with nil if the receiver has staged the rows.
	SendSnapshot(m Message, rows io.WriterTo, done func(error))
	// Late returns the longest recent response delay of any other node, up to a cap.
	Late() time.Duration
	// Stop closes all streams. Nothing is received after it returns.
	Stop()
}

// Receiver is the part of Engine that a Transport calls.
type Receiver interface {
	Receive(from uint64, ms []Message)
	ReceiveSnapshot(from uint64, m Message, rows io.Reader) error
	Reset(node uint64)     // the stream broke and a redial was refused
	Silent(node uint64)    // pings went unanswered for 700 ms
	Connected(node uint64) // a new stream, or a response after Silent
}
