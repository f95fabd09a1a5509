package conversationshost

import (
	"regexp"
	"sync"
	"time"
	_ "time/tzdata" // container images have no time zone database
)

// zoneName matches the form of IANA names. It excludes the other files that time.LoadLocation would read.
var zoneName = regexp.MustCompile(`^[A-Z][\w+-]*(/[A-Z][\w+-]*){0,2}$`)

// zones caches the zones that exist, by name.
var zones sync.Map

// Zone returns the IANA time zone with a name, or nil if there is none.
func Zone(name string) *time.Location {
	if cached, ok := zones.Load(name); ok {
		return cached.(*time.Location)
	}
	if name == "Local" || !zoneName.MatchString(name) {
		return nil
	}
	zone, err := time.LoadLocation(name)
	if err != nil {
		return nil
	}
	zones.Store(name, zone)
	return zone
}
