package core

import (
	"iter"

	"google.golang.org/protobuf/proto"
)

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

// RowValue is a pointer to T, the message in a row.
type RowValue[T any] interface {
	*T
	proto.Message
}

// Read returns the value of a row, which is empty if the row does not exist.
func Read[T any, P RowValue[T]](rows Rows, at Row) P {
	value := P(new(T))
	rows.Get(at, value)
	return value
}

// Scan yields the rows of an inclusive range in order, each with a newly decoded value.
func Scan[T any, P RowValue[T]](rows Rows, from, to Row) iter.Seq2[Row, P] {
	return func(yield func(Row, P) bool) {
		rows.Each(from, to, func(at Row, read func(proto.Message)) bool {
			value := P(new(T))
			read(value)
			return yield(at, value)
		})
	}
}
