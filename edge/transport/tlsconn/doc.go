// Package tlsconn runs crypto/tls so that a connection needs no goroutine and no buffer of its own while it is idle.
//
// A tls.Conn blocks in every read and write, and a write that fails halfway corrupts it. So this package puts its own
// transport below the tls.Conn. The transport accepts all ciphertext at once and keeps what the kernel does not take.
// When there is nothing to read, it can return a temporary error, after which a tls.Conn remains usable.
//
// Reading order:
//
//	conn.go              a connection, with blocking and non-blocking reads and writes
//	input.go, output.go  the two directions of the transport
//	server.go            the handshake
//	gate.go, yield_*.go  the share of the processors that handshakes may use
package tlsconn
