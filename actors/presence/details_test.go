package presence

import (
	"reflect"
	"strings"
	"testing"
)

func says(text string) Details { return Details{Status: Status{Text: text}} }

// Each text counts, and has a bound.
func TestDetailsAreBounded(t *testing.T) {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[Details]()) {
		if f.Type.Kind() != reflect.String {
			continue
		}
		var d Details
		v := reflect.ValueOf(&d).Elem().FieldByIndex(f.Index)
		v.SetString("x")
		if d.validate() != "" {
			t.Errorf("%s: %s", f.Name, d.validate())
		}
		if f.Name != "Activity" && d.Status.Len() != 1 {
			t.Errorf("%s does not count", f.Name)
		}
		if v.SetString(strings.Repeat("x", 4096)); d.validate() == "" {
			t.Errorf("%s has no bound", f.Name)
		}
	}
}
