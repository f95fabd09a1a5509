package health

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Delays holds an observer's delays by path.
//
// The director receives them for every pair of nodes in every round, so they are encoded as one string instead of
// objects. It has four numbers per path: the path, and Silent, Slowest and Total in ms.
type Delays map[Path]Delay

// MarshalText implements encoding.TextMarshaler.
func (all Delays) MarshalText() (text []byte, _ error) {
	for path, d := range all {
		numbers := []int64{int64(path), d.Silent.Milliseconds(), d.Slowest.Milliseconds(), d.Total.Milliseconds()}
		for _, n := range numbers {
			text = append(strconv.AppendInt(text, n, 10), ' ')
		}
	}
	return text, nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (all *Delays) UnmarshalText(text []byte) error {
	*all = Delays{}
	const ms = time.Millisecond
	numbers := make([]time.Duration, 0, 4)
	for field := range strings.FieldsSeq(string(text)) {
		n, err := strconv.Atoi(field)
		if err != nil {
			return err
		}
		numbers = append(numbers, time.Duration(n))
		if len(numbers) == cap(numbers) {
			(*all)[Path(numbers[0])] = Delay{Silent: numbers[1] * ms, Slowest: numbers[2] * ms, Total: numbers[3] * ms}
			numbers = numbers[:0]
		}
	}
	if len(numbers) > 0 {
		return fmt.Errorf("health: incomplete delays %q", text)
	}
	return nil
}
