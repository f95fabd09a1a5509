// Package cputime reports how much processor time the process has used, and whether any is left.
package cputime
