package wire

import (
	"bytes"
	"math"
	"strconv"
	"strings"

	"github.com/go-faster/jx"
)

func number[T uint32 | uint64](f *fields, n int, name string, p *T) {
	if f.once(n, name) {
		v, err := readUint[T](f.d, name)
		*p = v
		f.end(name, err)
	}
}

func optional[T uint32 | uint64](f *fields, n int, name string, p **T) {
	*p = new(T)
	number(f, n, name, *p)
	if f.err != nil {
		*p = nil
	}
}

// WholeNumber returns the integer for a number that a program has printed as a float, such as 60000.0 or 6e4. If the
// field with that name is a time or a duration, it also rounds a fraction, though never to 0, which often means "none".
func WholeNumber(name, text string) (whole string, ok bool) {
	n, err := strconv.ParseFloat(text, 64)
	if isTime(name) && n > 0 {
		n = max(1, math.Round(n))
	}
	if err != nil || n != math.Trunc(n) || math.Abs(n) >= 1<<53 {
		return text, false
	}
	return strconv.FormatInt(int64(n), 10), true
}

func isTime(name string) bool {
	switch name[strings.LastIndexAny(name, "._")+1:] {
	case "ms", "at", "until", "since", "due":
		return true
	}
	return false
}

// readUint reads an integer that fits in T, or a float that WholeNumber accepts.
func readUint[T uint32 | uint64](d *decoder, name string) (v T, err error) {
	text, err := d.Raw()
	if err != nil {
		return 0, err
	}
	if bytes.ContainsAny(text, ".eE") {
		whole, _ := WholeNumber(name, string(text))
		text = []byte(whole)
	}
	for _, c := range text {
		digit := T(c - '0')
		if c < '0' || c > '9' || v > (^T(0)-digit)/10 {
			most := strconv.FormatUint(uint64(^T(0)), 10)
			return 0, &FieldError{Reason: "must be a whole number from 0 to " + most}
		}
		v = v*10 + digit
	}
	return v, nil
}

// list calls each for every element of an array.
func (f *fields) list(n int, name string, each func() error) {
	if !f.expect(n, name, jx.Array, "must be an array") {
		return
	}
	it, err := f.d.ArrIter()
	for i := 0; err == nil && it.Next(); i++ {
		if err := each(); err != nil {
			element := fields{}
			element.end("["+strconv.Itoa(i)+"]", err)
			f.end(name, element.err)
			return
		}
	}
	if err == nil {
		err = it.Err()
	}
	f.err = err
}

func (f *fields) strings(n int, name string, p *[]string) {
	f.list(n, name, func() error {
		if f.d.Next() != jx.String {
			return &FieldError{Reason: "must be a string"}
		}
		s, err := f.d.Str()
		*p = add(*p, s)
		return err
	})
}

func (f *fields) numbers(n int, name string, p *[]uint64) {
	f.list(n, name, func() error {
		v, err := readUint[uint64](f.d, name)
		if *p == nil {
			*p = make([]uint64, 0, 2) // ver: [term, version]
		}
		*p = append(*p, v)
		return err
	})
}

func messages[T any, P pointer[T]](f *fields, n int, name string, p *[]P) {
	f.list(n, name, func() error {
		m := P(new(T))
		*p = add(*p, m)
		return m.decodeJSON(f.d)
	})
	f.placeUnknown(name)
}

// add appends to a list. Its initial capacity saves small lists from being reallocated.
func add[T any](list []T, v T) []T {
	if list == nil {
		list = make([]T, 0, 8)
	}
	return append(list, v)
}

// devices reads {"mobile":"online"}; unknown classes and states are skipped.
func (f *fields) devices(n int, name string, p *[]*DeviceState) {
	if !f.expect(n, name, jx.Object, "must be an object") {
		return
	}
	o := object(f.d)
	for o.next() {
		key := string(o.key())
		class := ParseDeviceClass(key)
		if class == 0 {
			o.skip()
			continue
		}
		word, ok := o.word(int(class), key)
		if state := ParseState(string(word)); ok && state != 0 {
			*p = add(*p, &DeviceState{Class: class, State: state})
		}
	}
	f.end(name, o.err)
}
