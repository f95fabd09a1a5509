// Package pushtest forwards to muster/node/push/web/pushtest, for tests that import the path of release 0.3.
package pushtest

import "muster/node/push/web/pushtest"

// The types of muster/node/push/web/pushtest.
type (
	Browser = pushtest.Browser
	Message = pushtest.Message
	Service = pushtest.Service
)

// New calls [pushtest.New].
func New(host string) *Service { return pushtest.New(host) }

// Start calls [pushtest.Start].
func Start(dir string) (*Service, error) { return pushtest.Start(dir) }
