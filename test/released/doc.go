// Package released checks that programs written for earlier releases still work. It takes each release's own tests of
// its guides and its conformance stories from git, unedited, and runs them against this checkout's server twice: with
// this checkout's SDKs and CLI, and with the release's.
//
//	go test -tags released -count=1 -timeout 1h ./test/released
//	go test -tags released -count=1 -timeout 4h ./test/released -releases all
//
// The first command is for every change. It runs the last release's guides with both kinds of client, and all but its
// costliest stories on this checkout's JavaScript and Go SDKs. The flag -releases runs everything, with every SDK.
//
// A released test may fail only if a line of "Differences between releases" in docs/operations/upgrading.md names it,
// and then it must. Such a line gives the wrong result or security hole that justifies the difference, and ends with a
// comment that holds patterns of path.Match:
//
//	<!-- fails: 0.4/new-clients/stories/TestConformance/busyRoom/* -->
//
// Any other difference is a bug in this checkout.
package released
