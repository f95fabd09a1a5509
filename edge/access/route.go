// Package access declares who may call each authenticated HTTP route, and which calls the action log records.
//
// Every route is registered with a [Route]. Every API key has a [Scope]. Scopes, the action log and the permissions in
// the OpenAPI document all derive from the routes' declarations, so no other code lists routes.
package access

import (
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strings"
)

// Groups is a set of groups of routes. An API key can be limited to groups.
type Groups uint32

// The groups, in the order of groupNames.
const (
	Presence Groups = 1 << iota
	Users
	Rooms
	Lobbies
	Notifications
	Moderation
	Events
	Audit
	Export
	Import
	Backups
	Cluster
	Apps
	EraseApps // except for a dry run, a scope must also name it; see Scope.Grants

	All = EraseApps<<1 - 1
)

var groupNames = []string{
	"presence", "users", "rooms", "lobbies", "notifications", "moderation", "events", "audit", "export", "import",
	"backups", "cluster", "apps", "erase-apps",
}

// ParseGroup returns the group with a name.
func ParseGroup(name string) (Groups, error) {
	i := slices.Index(groupNames, name)
	if i < 0 {
		return 0, fmt.Errorf("unknown group; use one of %s", strings.Join(groupNames, ", "))
	}
	return 1 << i, nil
}

// Names returns the names of the groups.
func (g Groups) Names() []string {
	names := []string{}
	for ; g != 0; g &= g - 1 {
		names = append(names, groupNames[bits.TrailingZeros32(uint32(g))])
	}
	return names
}

// Route declares a route. Start with [Reads] or [Writes], as in Writes(Cluster).Logged("drain-node").
type Route struct {
	Groups   Groups // a key needs one of them
	ReadOnly bool   // a read-only key may call the route
	Log      Log

	unlogged bool // the route was deliberately left out of the action log
}

// Log declares how the action log records the calls of a route.
type Log struct {
	What string // the kind of action; if empty, calls are not recorded

	// Paged means that one job, such as an export, takes many calls. Only the first successful call of a key for a
	// target is recorded in each hour.
	Paged bool
	// Anonymous means that no log may name the route's target.
	Anonymous bool

	// The remaining fields are for routes that send a protocol command; see Route in muster.proto. The target of any
	// other route is its last path parameter, unless its handler sets one.
	Target string
	Detail []string
	If     string
}

// Reads declares a route that changes nothing, and returns neither credentials nor a bulk copy of the data.
func Reads(g Groups) Route { return Route{Groups: g, ReadOnly: true} }

// Writes declares any other route, including one that issues a token, an upload URL, an export or a backup.
func Writes(g Groups) Route { return Route{Groups: g} }

// Logged returns r with its calls recorded in the action log under the name what.
func (r Route) Logged(what string) Route { return r.LoggedAs(Log{What: what}) }

// LoggedAs is like Logged, with more options.
func (r Route) LoggedAs(log Log) Route {
	r.Log = log
	return r
}

// Unlogged returns r with an explicit exemption from the action log. Give the reason in a comment.
func (r Route) Unlogged() Route {
	r.unlogged = true
	return r
}

// Check returns an error if the declaration is incomplete or contradictory.
func (r Route) Check() error {
	const bulk = Export | Import | Backups
	switch {
	case r.Groups == 0:
		return errors.New("the route declares no group")
	case r.ReadOnly && r.Groups&^bulk == 0:
		return errors.New("a read-only key must not export data; declare the route with Writes")
	case !r.ReadOnly && r.Groups&(bulk|Cluster|Moderation|EraseApps) != 0 && r.Log.What == "" && !r.unlogged:
		return errors.New("the route administers the cluster, moderates or moves data in bulk, so it must be logged")
	}
	return nil
}
