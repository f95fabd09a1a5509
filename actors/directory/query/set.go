package query

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
)

// valueSet is the value of an `in` filter. A query can have thousands of numbers, which are parsed on two nodes and
// looked up for every lobby, so they are kept apart from the other values.
type valueSet struct {
	numbers []float64 // sorted
	others  map[any]bool
}

// parseSet returns nil unless valid JSON text is an array of numbers, strings and booleans.
func parseSet(text string) *valueSet {
	set := &valueSet{numbers: parseNumbers(text)}
	if set.numbers == nil {
		var items []any
		if json.Unmarshal([]byte(text), &items) != nil || items == nil {
			return nil
		}
		set.others = map[any]bool{}
		for _, item := range items {
			switch typeOf(item) {
			case none:
				return nil
			case number:
				set.numbers = append(set.numbers, item.(float64))
			default:
				set.others[item] = true
			}
		}
	}
	slices.Sort(set.numbers)
	set.numbers = slices.Compact(set.numbers)
	return set
}

// parseNumbers returns nil unless valid JSON text is an array of one or more numbers.
func parseNumbers(text string) []float64 {
	items, isArray := strings.CutPrefix(strings.TrimSpace(text), "[")
	if !isArray {
		return nil
	}
	numbers := make([]float64, 0, strings.Count(items, ",")+1)
	for item := range strings.SplitSeq(strings.TrimSuffix(items, "]"), ",") {
		n, err := strconv.ParseFloat(strings.TrimSpace(item), 64)
		if err != nil {
			return nil
		}
		numbers = append(numbers, n)
	}
	return numbers
}

func (s *valueSet) contains(v any) bool {
	if n, ok := v.(float64); ok {
		_, found := slices.BinarySearch(s.numbers, n)
		return found
	}
	return typeOf(v) != none && s.others[v]
}
