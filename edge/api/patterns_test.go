package api

import (
	"reflect"
	"testing"
)

func TestRoutesShareCompiledPatterns(t *testing.T) {
	schemas := newAPI(t, newFake(t)).schemasWithPatterns()
	compiled := map[uintptr]bool{}
	for _, schema := range schemas {
		compiled[reflect.ValueOf(schema).Elem().FieldByName("patternRe").Pointer()] = true
	}
	if len(compiled) < 2 || len(compiled) > 15 {
		t.Errorf("%d parameters have %d compiled patterns, want 2 to 15", len(schemas), len(compiled))
	}
}
