// Package config reads the tags with which structs declare settings, so that a setting is written down once: flags,
// files, variables, documentation, defaults and bounds follow from its field.
//
//	type Limits struct {
//		MaxWatches int `name:"max-watches" topic:"limits" default:"5000" min:"1" max:"50000" help:"Maximum number of ..."`
//	}
//
// A field can be a bool, a string, an int, a float64, a duration or a list of strings. A list is written with commas.
// topic names the group under which --help and the documentation list the setting.
// secret:"true" masks the value when settings are printed, path:"true" lets ~ and variables stand in it, hidden:"true"
// keeps it out of --help and the documentation. since:"4" means that a value other than the default needs release 0.4
// on every node of the cluster. A field without a name that is a struct holds more settings; any other one is none.
package config

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"muster/internal/release"
)

// Setting is one field.
type Setting struct {
	Name, Default, Help  string
	Topic                string
	Secret, Path, Hidden bool
	Kind                 reflect.Kind  // Int64: a duration
	Since                release.Level // 0 if it is not declared

	typ      reflect.Type
	min, max string
	index    []int
}

// Settings of a struct, or of what points to one, in order.
func Settings(of any) []Setting {
	t := reflect.TypeOf(of)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return within(t, nil)
}

func within(t reflect.Type, at []int) (list []Setting) {
	for i := range t.NumField() {
		f := t.Field(i)
		index := append(at[:len(at):len(at)], i)
		tag := f.Tag.Get
		switch {
		case tag("name") != "":
			since, _ := strconv.Atoi(tag("since"))
			list = append(list, Setting{
				Name: tag("name"), Default: tag("default"), Help: tag("help"), Topic: tag("topic"),
				Secret: tag("secret") == "true", Path: tag("path") == "true", Hidden: tag("hidden") == "true",
				Kind: f.Type.Kind(), typ: f.Type, min: tag("min"), max: tag("max"), index: index,
				Since: release.Level(since),
			})
		case f.IsExported() && f.Type.Kind() == reflect.Struct:
			list = append(list, within(f.Type, index)...)
		}
	}
	return list
}

// In is the setting's field. It can be set if config is a pointer.
func (s Setting) In(config any) reflect.Value {
	return reflect.Indirect(reflect.ValueOf(config)).FieldByIndex(s.index)
}

// Fill gives each setting that is zero its default.
func Fill(config any) {
	for _, s := range Settings(config) {
		if field := s.In(config); field.IsZero() {
			field.Set(parse(s.Default, s.typ))
		}
	}
}

// Since returns the highest level that a setting with a value other than its default declares, and its name.
func Since(config any) (need release.Level, name string) {
	for _, s := range Settings(config) {
		value, byDefault := s.In(config), parse(s.Default, s.typ)
		if s.Since > need && !value.IsZero() && !reflect.DeepEqual(value.Interface(), byDefault.Interface()) {
			need, name = s.Since, s.Name
		}
	}
	return need, name
}

// Check refuses what is not within the bounds of its setting.
func Check(config any) error {
	for _, s := range Settings(config) {
		if s.min == "" {
			continue
		}
		value, least, most := number(s.In(config)), number(parse(s.min, s.typ)), number(parse(s.max, s.typ))
		switch {
		case value >= least && value <= most:
		case s.Kind == reflect.Int64:
			return fmt.Errorf("%s: %v is out of range; use a duration from %s to %s", s.Name,
				FormatDuration(time.Duration(value)), s.min, s.max)
		default:
			return fmt.Errorf("%s: %s is out of range; use a number from %s to %s", s.Name,
				formatNumber(value), formatNumber(least), formatNumber(most))
		}
	}
	return nil
}

// unbounded is the max of settings that have no practical upper limit.
const unbounded = 1e9

// Range describes the values that Check accepts, such as "1s to 1h" or "1 or more". It is empty if there are no bounds.
func (s Setting) Range() string {
	switch {
	case s.min == "":
		return ""
	case s.Kind != reflect.Int64 && number(parse(s.max, s.typ)) >= unbounded:
		return s.min + " or more"
	}
	return s.min + " to " + s.max
}

func formatNumber(n float64) string { return strconv.FormatFloat(n, 'f', -1, 64) }

func number(v reflect.Value) float64 { return v.Convert(reflect.TypeFor[float64]()).Float() }

// parse reads what a tag says. A wrong one is a mistake in the program, which the first start would show.
func parse(text string, t reflect.Type) reflect.Value {
	v := reflect.New(t).Elem()
	if text == "" {
		return v
	}
	var err error
	switch p := v.Addr().Interface().(type) {
	case *string:
		*p = text
	case *[]string:
		*p = strings.Split(text, ",")
	case *bool:
		*p, err = strconv.ParseBool(text)
	case *int:
		*p, err = strconv.Atoi(text)
	case *float64:
		*p, err = strconv.ParseFloat(text, 64)
	case *time.Duration:
		*p, err = ParseDuration(text)
	default:
		err = fmt.Errorf("no setting can be a %v", t)
	}
	if err != nil {
		panic(fmt.Sprintf("config: tag %q: %v", text, err))
	}
	return v
}
