// Package history is the campaign of `make history`. It loads gigabytes of chat history, grows the cluster to three
// processes, and then replaces a node, takes and restores backups, and deletes half of the rooms.
//
// It is a test behind the build tag history, so `go test ./...` does not run it. It prints its figures, and continues
// after a missed limit. With a small HISTORY_MB, fixed costs dominate, so expect to miss those on time and disk use.
//
// Disk use is the space allocated to a node's data directory, without the ballast file. It is compared with the live
// data, which is the compressed size of the remaining text. Against uncompressed text, a node would pass without
// reclaiming anything.
package history
