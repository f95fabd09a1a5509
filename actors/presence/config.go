package presence

import (
	"muster/node/config"
	"time"
)

// Limits bound what a user may have. Each is a setting, declared as package config reads it: nothing else has to know of
// a new one but the rule that heeds it.
type Limits struct {
	Devices       int  `name:"max-devices" topic:"limits" default:"20" min:"1" max:"1000" help:"Maximum number of devices with a session, per user."`
	RejectDevices bool `name:"refuse-devices" topic:"limits" default:"false" help:"Reject a new device when its user has reached --max-devices. Otherwise Muster ends one of the user's disconnected sessions, or else the oldest session."`
	Relations     int  `name:"max-contacts" topic:"limits" default:"5000" min:"1" max:"50000" help:"Maximum number of contacts per user, including sent requests. A user can block as many users."`
	Awaited       int  `name:"max-notify-when" topic:"limits" default:"5000" min:"1" max:"50000" help:"Maximum number of users that one user's clients can wait for with notify_when, not counting contacts."`
}

// Config holds the settings of an application that the cores obey. It is shared by all
// users and shards and never changed after use. Start from DefaultConfig.
type Config struct {
	// Graces: how long a session whose conn ended still counts as there.
	GraceGone     time.Duration // TCP closed without a goodbye, close code 1001; 5 s
	GraceSilence  time.Duration // no answer, slow, cut off, token expired; 15 s [0–120 s]
	GraceNodeLost time.Duration // the edge died; 15 s
	GraceDrain    time.Duration // the edge is going down in good order; 60 s
	GraceInactive time.Duration // a mobile device in the background, any loss; 120 s
	// Upper limits of what a client may ask for: 120 s, and 600 s when inactive.
	MaxGrace, MaxGraceInactive time.Duration

	Resumable time.Duration // a session is remembered this long after its detach; 120 s [0–900 s]

	Limits

	Claims      int           // claims per user; 8
	MinClaimTTL time.Duration // 10 s
	MaxClaimTTL time.Duration // 30 days
	DurableTTL  time.Duration // a longer claim belongs to the user, not the session; 5 min
	MaxGrantTTL time.Duration // 24 h
	Listed      int           // users in one rule's list; 1000
	Requests    int           // of others, that the user has not answered; 1000
	Waiters     int           // contacts who wait for the user to come online, and as many strangers; 1000
	BlockedBy   int           // who have blocked the user; 50,000
	NamedBy     int           // who name the user, and whom an erasure need not look for; 50,000

	OutboxTTL time.Duration // of entries that name none; 7 d [10 s–30 d]
	Events    bool          // make Event records

	Audience   *Audience // of users without rules of their own; nil: DefaultAudience
	Reciprocal Mask      // who hides one of these from everyone cannot see it; last seen
	Buckets    bool      // strangers see a coarse last seen
	Graph      bool      // who is a contact is given by SetGraph, and not known before

	// Shard.
	Unreachable  time.Duration // state of an edge without a link is kept this long; 120 s
	Settle       time.Duration // longest wait for announcements after opening; 3 s
	Presume      time.Duration // grace of presumed sessions, from the opening; 15 s
	PresumeDrain time.Duration // the same when an edge was draining within it; 60 s
	StormFloor   uint64        // sessions lost in 5 s that may be a storm; 500
	StormPercent float64       // and their share of all sessions; 2
	StormGrace   time.Duration // grace during a storm; 60 s
	StormRelease time.Duration // offline events after it are spread over this time; 20 s
}

// DefaultConfig returns the defaults in docs/reference/presence.md.
func DefaultConfig() Config {
	c := Config{
		GraceGone:        5 * time.Second,
		GraceSilence:     15 * time.Second,
		GraceNodeLost:    15 * time.Second,
		GraceDrain:       60 * time.Second,
		GraceInactive:    120 * time.Second,
		MaxGrace:         120 * time.Second,
		MaxGraceInactive: 600 * time.Second,
		Resumable:        120 * time.Second,
		Claims:           8,
		MinClaimTTL:      10 * time.Second,
		MaxClaimTTL:      30 * 24 * time.Hour,
		DurableTTL:       5 * time.Minute,
		MaxGrantTTL:      24 * time.Hour,
		Listed:           1000,
		Requests:         1000,
		Waiters:          1000,
		BlockedBy:        50_000,
		NamedBy:          50_000,
		OutboxTTL:        7 * 24 * time.Hour,
		Audience:         DefaultAudience(),
		Reciprocal:       FieldLastSeen,
		Unreachable:      120 * time.Second,
		Settle:           3 * time.Second,
		Presume:          15 * time.Second,
		PresumeDrain:     60 * time.Second,
		StormFloor:       500,
		StormPercent:     2,
		StormGrace:       60 * time.Second,
		StormRelease:     20 * time.Second,
	}
	config.Fill(&c.Limits)
	return c
}
