// Package cputime reports how much processor time the process has used.
package cputime
