package simtest

import "fmt"

type violation string

// Fail ends the run of a simulator that has deferred Recover.
func Fail(format string, args ...any) { panic(violation(fmt.Sprintf(format, args...))) }

// Recover stores the message of Fail in failure. Other panics continue. Defer it directly.
func Recover(failure *string) {
	switch p := recover().(type) {
	case nil:
	case violation:
		*failure = string(p)
	default:
		panic(p)
	}
}
