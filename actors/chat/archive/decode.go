package archive

import (
	"bytes"
	"encoding/json"
	"unicode/utf8"

	"github.com/go-faster/jx"
)

// Most records of an import are plain messages and members, and the command, an edge node and a shard each decode them.
// This file reads their usual form without reflection. It leaves everything else, and every error, to package json.

// DecodePlain returns the *Message, *Member or *User of a line. It returns nil unless the line has only the most common
// fields, in the order and form in which AppendLine writes them.
func DecodePlain(line []byte) any {
	if !utf8.Valid(line) {
		return nil
	}
	p := &plainReader{rest: line}
	var record any
	switch {
	case p.startsWith(messageStart):
		record = p.readMessage()
	case p.startsWith(memberStart):
		record = p.readMember()
	case p.startsWith(userStart):
		record = p.readUser()
	}
	if p.failed || len(p.rest) > 0 {
		return nil
	}
	return record
}

// DecodeBatch has the result of json.Unmarshal into an empty Batch.
func DecodeBatch(data []byte) (*Batch, error) {
	if b := decodePlainBatch(data); b != nil {
		return b, nil
	}
	b := &Batch{}
	return b, json.Unmarshal(data, b)
}

// decodePlainBatch returns nil unless a batch has only the most common fields, as AppendLine writes them.
func decodePlainBatch(data []byte) *Batch {
	if !utf8.Valid(data) {
		return nil
	}
	p := &plainReader{rest: bytes.TrimSuffix(data, []byte("\n"))}
	b := &Batch{MayHold: true}
	p.expect("{")
	b.DropExpired = p.accept(`"drop_expired":true,`)
	b.Update = p.accept(`"update":true,`)
	p.expect(`"may_hold":true`)
	if p.accept(`,"room":`) {
		p.unmarshal(&b.Room)
	}
	if p.accept(`,"messages":[`) {
		b.Messages = readRecords(p, (*plainReader).readMessage)
	}
	if p.accept(`,"members":[`) {
		b.Members = readRecords(p, (*plainReader).readMember)
	}
	p.expect("}")
	if p.failed || len(p.rest) > 0 {
		return nil
	}
	return b
}

// readRecords reads the rest of an array that is not empty.
func readRecords[T any](p *plainReader, read func(*plainReader) *T) (records []*T) {
	for more := true; more && !p.failed; more = p.accept(",") {
		start := p.rest
		record := read(p)
		if p.failed { // it has other fields
			p.rest = start
			p.failed = false
			record = nil
			p.unmarshal(&record)
		}
		records = append(records, record)
	}
	p.expect("]")
	return records
}

const (
	messageStart = `{"type":"message","room":`
	memberStart  = `{"type":"member","room":`
	userStart    = `{"type":"user","id":`

	maxDigits = 18 // of a number that always fits an int64
	// maxPlainValue is the size of the largest raw value, which cannot be nested as deeply as package json's limit.
	maxPlainValue = 16 << 10
)

// plainReader reads valid UTF-8 that is JSON without white space. Once it has failed, its results are meaningless.
type plainReader struct {
	rest   []byte
	failed bool
}

func (p *plainReader) readMessage() *Message {
	m := &Message{Type: TypeMessage}
	p.expect(messageStart)
	m.Room = p.readString()
	p.expect(`,"id":`)
	m.ID = p.readNumber()
	p.expect(`,"at":`)
	m.At = int64(p.readNumber())
	if p.accept(`,"from":`) {
		m.From = p.readString()
	}
	if p.accept(`,"body":`) {
		m.Body = bytes.Clone(p.readValue())
	}
	if p.accept(`,"reply_to":`) {
		m.ReplyTo = p.readNumber()
	}
	p.expect("}")
	return m
}

func (p *plainReader) readMember() *Member {
	m := &Member{Type: TypeMember}
	p.expect(memberStart)
	m.Room = p.readString()
	p.expect(`,"user":`)
	m.User = p.readString()
	p.expect(`,"role":`)
	m.Role = p.readString()
	if p.accept(`,"read":`) {
		m.Read = new(p.readNumber())
	}
	p.expect("}")
	return m
}

func (p *plainReader) readUser() *User {
	u := &User{Type: TypeUser}
	p.expect(userStart)
	u.ID = p.readString()
	p.expect(`,"name":`)
	u.Name = p.readString()
	p.expect("}")
	return u
}

func (p *plainReader) startsWith(text string) bool {
	return len(p.rest) >= len(text) && string(p.rest[:len(text)]) == text
}

// accept skips a text if that is next.
func (p *plainReader) accept(text string) bool {
	if p.failed || !p.startsWith(text) {
		return false
	}
	p.rest = p.rest[len(text):]
	return true
}

func (p *plainReader) expect(text string) { p.failed = !p.accept(text) }

// readString reads a string without escapes.
func (p *plainReader) readString() string {
	p.expect(`"`)
	n := 0
	for n < len(p.rest) && p.rest[n] >= ' ' && p.rest[n] != '"' && p.rest[n] != '\\' {
		n++
	}
	text := string(p.rest[:n])
	p.rest = p.rest[n:]
	p.expect(`"`)
	return text
}

// readNumber reads the digits of a number. The caller fails at a fraction or an exponent.
func (p *plainReader) readNumber() (value uint64) {
	n := 0
	for ; n < len(p.rest) && '0' <= p.rest[n] && p.rest[n] <= '9'; n++ {
		value = 10*value + uint64(p.rest[n]-'0')
	}
	if n == 0 || n > maxDigits || (n > 1 && p.rest[0] == '0') {
		p.failed = true
	}
	p.rest = p.rest[n:]
	return value
}

// readValue returns the text of a valid object or string.
func (p *plainReader) readValue() []byte {
	if !p.startsWith("{") && !p.startsWith(`"`) {
		p.failed = true
		return nil
	}
	var d jx.Decoder
	d.ResetBytes(p.rest[:min(len(p.rest), maxPlainValue)])
	value, err := d.Raw()
	if err != nil {
		p.failed = true
		return nil
	}
	p.rest = p.rest[len(value):]
	return value
}

// unmarshal reads a value with package json.
func (p *plainReader) unmarshal(into any) {
	value := p.readValue()
	p.failed = p.failed || json.Unmarshal(value, into) != nil
}
