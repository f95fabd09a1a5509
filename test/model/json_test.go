package model

import (
	"bytes"
	"encoding/json"
	"maps"
	"strings"
)

// object is a JSON object. The test uses no generated types or SDK, so that it sees exactly what is on the wire, from
// any release. The getters take a dotted path and return the zero value for a missing field, as the protocol does.
type object map[string]any

func (o object) get(path string) any {
	name, rest, nested := strings.Cut(path, ".")
	if nested {
		return asObject(o[name]).get(rest)
	}
	return o[name]
}

func (o object) has(path string) bool   { return o.get(path) != nil }
func (o object) obj(path string) object { return asObject(o.get(path)) }
func (o object) flag(path string) bool  { return o.get(path) == true }

func (o object) str(path string) string {
	s, _ := o.get(path).(string)
	return s
}

func (o object) num(path string) int64 {
	n, _ := o.get(path).(float64)
	return int64(n)
}

func (o object) objects(path string) (all []object) {
	list, _ := o.get(path).([]any)
	for _, v := range list {
		all = append(all, asObject(v))
	}
	return all
}

func (o object) strings(path string) (all []string) {
	list, _ := o.get(path).([]any)
	for _, v := range list {
		all = append(all, v.(string))
	}
	return all
}

// index returns the objects of a list by the value of one of their fields.
func (o object) index(path, key string) map[string]object {
	all := map[string]object{}
	for _, item := range o.objects(path) {
		all[item.str(key)] = item
	}
	return all
}

// only returns a copy of the object with just the given fields.
func (o object) only(names ...string) object {
	kept := object{}
	for _, name := range names {
		if v, ok := o[name]; ok {
			kept[name] = v
		}
	}
	return kept
}

func asObject(v any) object {
	if o, ok := v.(object); ok {
		return o
	}
	m, _ := v.(map[string]any)
	return m
}

// encode returns canonical JSON: keys are sorted and nothing is escaped needlessly.
func encode(v any) string {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		panic(err)
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// decode returns nil if the text is not a JSON object.
func decode(text string) (o object) {
	_ = json.Unmarshal([]byte(text), &o)
	return o
}

// mergePatch applies a JSON merge patch as RFC 7386 defines it.
func mergePatch(target, patch any) any {
	changes := asObject(patch)
	if changes == nil {
		return patch
	}
	merged := object{}
	maps.Copy(merged, asObject(target))
	for name, value := range changes {
		if value == nil {
			delete(merged, name)
		} else {
			merged[name] = mergePatch(merged[name], value)
		}
	}
	return merged
}

// shorten cuts text for a failure message.
func shorten(text string, n int) string {
	if len(text) <= n {
		return text
	}
	return strings.ToValidUTF8(text[:n], "") + "…"
}

// excerpt returns the text around the first occurrence of a string.
func excerpt(text, around string) string {
	start := max(0, strings.Index(text, around)-160)
	return shorten(strings.ToValidUTF8(text[start:], ""), 320)
}
