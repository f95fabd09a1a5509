// Package repo tests the repository itself: the import table, the links of the manual, and the conventions of the
// source. Its tests run in the repository's root.
package repo
