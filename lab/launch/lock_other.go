//go:build !unix

package launch

// lockPort locks nothing. Only the cluster demo runs here, and it rarely runs twice.
func lockPort(int, bool) (bool, error) { return true, nil }
