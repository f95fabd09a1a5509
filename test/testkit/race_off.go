//go:build !race

package testkit

// Slowdown is 1, because this test binary runs without the race detector.
const Slowdown = 1
