//go:build !linux

package cputime

func machineTimes() (busy, total float64) { return 0, 0 }
