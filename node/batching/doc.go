// Package batching decides when a node should delay work in order to do it in batches.
//
// Under moderate load, most of the cost of a command is waking up for it: context switches, cold caches, a packet and a
// sync of its own. Commands that are handled together share that cost, and pay for it with latency.
package batching
