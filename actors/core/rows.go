package core

import "google.golang.org/protobuf/proto"

// Row names one row of an actor that does not hold all it has in memory.
type Row struct {
	Kind   byte     // its letter
	ID     string   // of whom it is about, …
	Offset uint64   // … or its place in a log, …
	Client [16]byte // … or with ID: an id that a client gave, which is known for 25 hours
}

// Put sets a row; without a value it removes it.
type Put struct {
	Row
	Value   proto.Message
	Through Row // without a value: all rows from this one to there go
}

// Rows are the rows of one actor. For a core they are a part of its input: equal rows give equal outputs.
type Rows interface {
	// Get reads a row as it is or, if a change of it is under way, will be. false: there is none.
	Get(at Row, into proto.Message) bool
	// Each visits the rows from one to another of the same kind, both included, in their order and as Get has them,
	// until visit says no. read is good until visit returns.
	Each(from, to Row, visit func(at Row, read func(into proto.Message)) bool)
}
