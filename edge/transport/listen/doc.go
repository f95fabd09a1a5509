// Package listen opens the server's ports. It provides TCP options that suit large numbers of sockets, TLS certificates
// that reload from disk, timeouts against slow clients, quotas that reserve file descriptors for the store and the
// cluster, and the client's address behind trusted proxies.
package listen
