package release

import (
	"fmt"
	"time"
)

// RetryAfter is how long a caller should wait before it repeats a request that the gate has rejected.
const RetryAfter = 5 * time.Second

// NotReachedError reports that something needs a higher cluster level. It ends when the last node is upgraded.
type NotReachedError struct {
	What        string
	Need, Level Level
}

func (e *NotReachedError) Error() string {
	return fmt.Sprintf("%s requires release %v on every node, but the cluster level is %v; finish the upgrade",
		e.What, e.Need, e.Level)
}

// Require returns a *NotReachedError if the level is below the one that a feature needs.
func (l Level) Require(need Level, what string) error {
	if l >= need {
		return nil
	}
	return &NotReachedError{What: what, Need: need, Level: l}
}
