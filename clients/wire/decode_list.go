package wire

import (
	"bytes"
	"math"
	"strconv"

	"github.com/go-faster/jx"
)

func number[T uint32 | uint64](f *fields, n int, name string, p *T) {
	if f.once(n, name) {
		v, err := readUint[T](f.d)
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

// readUint reads an integer that fits in T. It accepts 60000.0 and 6e4, which programs that use floats can produce.
func readUint[T uint32 | uint64](d *jx.Decoder) (v T, err error) {
	text, err := d.Raw()
	if err != nil {
		return 0, err
	}
	if bytes.ContainsAny(text, ".eE") {
		if f, err := strconv.ParseFloat(string(text), 64); err == nil && f == math.Trunc(f) && math.Abs(f) < 1<<53 {
			text = strconv.AppendFloat(nil, f, 'f', -1, 64)
		}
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
		v, err := readUint[uint64](f.d)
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
