// Package inventory declares every kind of stored row: which users it can name, how an erasure reaches it, and whether
// it belongs in a user's export. Start with the table in kinds.go.
//
// An erasure deletes the kinds that are declared WithOwner and searches those that are declared Swept. `muster inspect
// --user` shows the rows that name the user. TestRowKinds, in the repository's root, fails for a key prefix that the
// table lacks.
//
// The erasure of an app deletes its rows of every kind, which it finds by Row.App.
package inventory
