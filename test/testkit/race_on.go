//go:build race

package testkit

// Slowdown is about how many times slower the race detector makes this test binary. A test that saturates the
// processors divides its load by it.
const Slowdown = 10
