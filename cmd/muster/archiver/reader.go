package archiver

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"unicode/utf8"

	"muster/actors/account"
	"muster/actors/chat/archive"
	"muster/internal/charset"
)

// maxLine is the size of the longest record, which leaves room for a streamed message with all characters escaped.
const maxLine = 480 << 10

// lineReader reads the lines that are not blank.
type lineReader struct {
	from   *bufio.Reader
	number int // of the last line
}

var errLongLine = fmt.Errorf("the line is longer than %d bytes", maxLine)

func newLineReader(from io.Reader) (*lineReader, error) {
	text, err := charset.NewReader(from)
	if err != nil {
		return nil, err
	}
	r := &lineReader{from: bufio.NewReaderSize(text, maxLine)}
	switch start, _ := r.from.Peek(4); {
	case string(start) == "PK\x03\x04":
		return nil, errors.New("this is a ZIP file; convert a Slack export with muster convert-slack first")
	case bytes.HasPrefix(start, []byte{0x1f, 0x8b}):
		return nil, errors.New("the file is compressed; use gzip -dc FILE | muster import -")
	case bytes.HasPrefix(bytes.TrimSpace(start), []byte("[")):
		return nil, errors.New("this is a JSON array, but an archive has one object per line; use jq -c '.[]'")
	}
	return r, nil
}

// next returns a line that is valid until the next call, or io.EOF. After errLongLine, it continues with the next line.
func (r *lineReader) next() ([]byte, error) {
	for {
		line, err := r.from.ReadSlice('\n')
		r.number++
		if err == bufio.ErrBufferFull {
			for err == bufio.ErrBufferFull {
				_, err = r.from.ReadSlice('\n')
			}
			if err == nil || err == io.EOF {
				err = errLongLine
			}
		}
		if err != nil && err != io.EOF {
			return nil, err
		}
		// Files that were concatenated have a byte order mark in the middle.
		if line = bytes.TrimSpace(bytes.TrimPrefix(line, []byte("\ufeff"))); len(line) > 0 {
			return line, nil
		}
		if err != nil {
			return nil, err
		}
	}
}

// decodeRecord returns a pointer to one of the records of package archive. It is not nil if the line has a valid type,
// even with an error.
func decodeRecord(line []byte) (record any, err error) {
	if !utf8.Valid(line) {
		return nil, errors.New("the line is not valid UTF-8")
	}
	// Most lines start like this, which saves decoding them twice. Their errors are explained below.
	if m := new(archive.Message); bytes.HasPrefix(line, []byte(`{"type":"message"`)) && decodeStrictly(line, m) == nil {
		return m, nil
	}
	var header struct{ Type string }
	if err := json.Unmarshal(line, &header); err != nil {
		return nil, explain(err)
	}
	switch header.Type {
	case archive.TypeUser:
		record = &archive.User{}
	case account.Type:
		record = &account.Record{}
	case archive.TypeErasure:
		record = &archive.ErasedUser{}
	case archive.TypeRoom:
		record = &archive.Room{}
	case archive.TypeMember:
		record = &archive.Member{}
	case archive.TypeMessage:
		record = &archive.Message{}
	case archive.TypeThread:
		record = &archive.Thread{}
	case archive.TypeFile:
		record = &archive.File{}
	case archive.TypeComplete:
		record = &archive.Complete{}
	case archive.TypeReaction:
		record = &archive.UserReaction{}
	case archive.TypeData:
		record = &archive.Data{}
	default:
		return nil, fmt.Errorf("type: must be user, account, room, member, message, thread, file, complete or "+
			"erasure, not %.40q", header.Type)
	}
	return record, explain(decodeStrictly(line, record))
}

func decodeStrictly(line []byte, record any) error {
	decoder := json.NewDecoder(bytes.NewReader(line))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(record); err != nil || decoder.InputOffset() == int64(len(line)) {
		return err
	}
	return errors.New("the line continues after its record")
}

// explain rewords an error of package json, which may be nil, in the terms of the file.
func explain(err error) error {
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("not valid JSON at byte %d: %v; each record must be on one line", syntax.Offset, syntax)
	}
	mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err)
	switch {
	case err == nil:
		return nil
	case !ok:
		return fmt.Errorf("%.200s", strings.TrimPrefix(err.Error(), "json: "))
	case mismatch.Field == "":
		return fmt.Errorf("a record must be a JSON object; found %s", mismatch.Value)
	}
	want := "a whole number that is not negative"
	switch mismatch.Type.Kind() {
	case reflect.String:
		want = "a string"
	case reflect.Bool:
		want = "true or false"
	case reflect.Slice:
		if want = "an array"; mismatch.Type.Elem().Kind() == reflect.Uint8 {
			want = "a string in base64"
		}
	case reflect.Struct:
		want = "an object"
	}
	return fmt.Errorf("%s: must be %s; found %.60s", strings.ToLower(mismatch.Field), want, mismatch.Value)
}
