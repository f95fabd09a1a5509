//go:build !linux

package hub

func yieldCPU() {}
