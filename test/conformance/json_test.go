package conformance

import (
	"encoding/json"
	"strings"
)

// object is a JSON object. Its methods take a path of keys, separated by dots, and return a zero value if it is absent.
type object map[string]any

func asObject(v any) object {
	if o, ok := v.(object); ok {
		return o
	}
	o, _ := v.(map[string]any)
	return o
}

func (o object) get(path string) any {
	key, rest, nested := strings.Cut(path, ".")
	if nested {
		return asObject(o[key]).get(rest)
	}
	return o[key]
}

func (o object) obj(path string) object { return asObject(o.get(path)) }

func (o object) str(path string) string {
	s, _ := o.get(path).(string)
	return s
}

func (o object) flag(path string) bool { return o.get(path) == true }

func (o object) num(path string) int64 {
	n, _ := o.get(path).(float64)
	return int64(n)
}

func (o object) array(path string) []any {
	values, _ := o.get(path).([]any)
	return values
}

func (o object) list(path string) (items []object) {
	if items, ok := o.get(path).([]object); ok {
		return items
	}
	for _, v := range o.array(path) {
		items = append(items, asObject(v))
	}
	return items
}

// find returns the first item whose field has the given value, or nil.
func find(items []object, field string, value any) object {
	want := encode(value)
	for _, item := range items {
		if encode(item.get(field)) == want {
			return item
		}
	}
	return nil
}

func encode(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(text)
}

// decode returns nil if the text is not a JSON object.
func decode(text string) (o object) {
	_ = json.Unmarshal([]byte(text), &o)
	return o
}
