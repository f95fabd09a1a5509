package actors

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"muster/actors/bots"
	"muster/actors/chat/locks"
	"muster/actors/chat/search/query"
	"muster/actors/conversations"
	"muster/actors/files"
	"muster/actors/internal/appshost"
	"muster/actors/internal/archivehost"
	"muster/actors/internal/botshost"
	"muster/actors/internal/cataloghost"
	"muster/actors/internal/chathost"
	"muster/actors/internal/conversationshost"
	"muster/actors/internal/directoryhost"
	"muster/actors/internal/erasurehost"
	"muster/actors/internal/fileshost"
	"muster/actors/internal/ledgerhost"
	"muster/actors/internal/lobbyhost"
	"muster/actors/internal/matchhost"
	"muster/actors/internal/notifyhost"
	"muster/actors/internal/occupancyhost"
	"muster/actors/internal/onlinehost"
	"muster/actors/internal/presencehost"
	"muster/actors/internal/profileshost"
	"muster/actors/internal/quotahost"
	"muster/actors/internal/reportshost"
	"muster/actors/internal/roomhost"
	"muster/actors/internal/turnshost"
	"muster/actors/inventory"
	"muster/actors/link"
	"muster/actors/lobby"
	"muster/actors/match"
	"muster/actors/occupancy"
	"muster/actors/presence"
	"muster/actors/quota"
	"muster/actors/reports"
	"muster/actors/shard"
	"muster/clients/wire"
)

// Config configures a Node. The zero value of a field selects its default. Callbacks must not block.
type Config struct {
	shard.Config // New sets Events, ExpandEvent, Unreachable and FailureGrace

	Presence *presence.Config // default: presence.DefaultConfig
	Room     occupancy.Config
	// Linger is how long an idle user with more than one row stays in memory. Default: 10 s; negative for not at all.
	Linger time.Duration
	// Graph fetches the contacts of users from a backend that keeps them. It must call done once, from any goroutine.
	// Without Graph, Muster keeps the contacts.
	Graph func(app string, users []string, done func(contacts map[string][]string, err error))
	// Audit is called for every outbox entry after it is committed and before its sender gets the reply.
	Audit func(shard uint32, term, index uint64, clientID string)

	// RoomDefaults are the settings of new persistent rooms, by kind.
	RoomDefaults map[string]*wire.RoomSettings
	// RoomLocks are the settings that clients cannot choose, by kind.
	RoomLocks locks.Kinds
	// Search holds the searchable fields, by kind.
	Search query.Kinds
	// Quotas bound what clients can create.
	Quotas conversations.Quotas
	// UserMessageBytes bounds what one user's clients store in all rooms. Default: no limit.
	UserMessageBytes quota.Limit
	// RoomEvents are the kinds of persistent rooms whose entries are events; "*" selects all.
	RoomEvents []string
	// OccupancyEvents are the kinds of rooms whose arrivals and departures are events; "*" selects all.
	OccupancyEvents []string
	// MaxEphemeralOccupants lets an ephemeral room grow beyond the occupants that it can list.
	MaxEphemeralOccupants int
	// ListedRooms are the kinds whose open rooms users can list; "*" selects all.
	ListedRooms []string
	// Bots are the users whose unanswered messages workers can claim.
	Bots bots.Roster
	// Reports bound the review queues.
	Reports reports.Limits
	// Pools are the matchmaking rules, by name.
	Pools map[string]*match.Pool
	// Launch requests a game server for a lobby, and is called again until the command lobby.server provides one.
	Launch func(app string, lobby *wire.RoomState)

	// FileQuotas bound the attachments of each user.
	FileQuotas files.Quotas
	// DeleteFiles deletes objects from the file store, in order. It calls done at most once, from any goroutine, with
	// the number that it deleted before the first failure. By default all deletions fail, and so stay pending.
	DeleteFiles func(keys []string, done func(succeeded int))

	// Ledger learns of the erasures and revocations that a restore must repeat. If it is nil, none are recorded.
	Ledger Ledger

	// Channels enables the channels of the Pusher protocol, and ChannelWebhooks selects their webhook events.
	Channels        bool
	ChannelWebhooks []string
	ChannelUserInfo int // the most bytes of a member's user_info; 0 selects 1 KiB
	// Push enables push notifications, which are delivered as events.
	Push bool
	// PushWithoutToken makes rooms notify users who have no push token too. UnreadAfter implies it.
	PushWithoutToken bool
	// UnreadAfter is how long a message stays unread before the event user.unread. 0 disables that. It needs Push.
	UnreadAfter time.Duration
	// SendTestPush sends a test notification to devices. It must call done once, from any goroutine.
	SendTestPush func(app, user string, devices []wire.PushDevice, badge uint64, done func([]link.PushDelivery))
}

// Node is the core of one process, with all features.
type Node struct {
	*shard.Node
	store shard.Store
	stats Stats
	rules atomic.Pointer[Rules]
	users [link.Shards]*presencehost.Host
	rooms [link.Shards]*occupancyhost.Host

	notifiers [link.Shards]*notifyhost.Host
}

// Stats counts what a node has done since it started.
type Stats struct {
	*shard.Stats
	presencehost.UserStats
	lobbyhost.LobbyStats
	botshost.BotStats
	directoryhost.ListStats
	matchhost.TicketStats
	Rooms atomic.Int64 // gauge: rooms with occupants
}

// applyPresenceRules returns the rules of presence, and copies those that shards and rooms share.
func (c *Config) applyPresenceRules() *presence.Config {
	rules := cmp.Or(c.Presence, new(presence.DefaultConfig()))
	if c.Graph != nil {
		rules = new(*rules)
		rules.Graph = true
	}
	c.Events = rules.Events
	c.Unreachable = rules.Unreachable
	c.FailureGrace = rules.GraceNodeLost
	c.Room.GraceNodeLost = rules.GraceNodeLost
	return rules
}

// New returns a node that is not started.
func New(cfg Config) (_ *Node, err error) {
	n := &Node{store: cfg.Store}
	if cfg.RowSince == nil {
		cfg.RowSince = inventory.Since
	}
	rules := cfg.applyPresenceRules()
	cfg.ExpandEvent = chathost.ExpandEvent

	stats := &n.stats
	n.SetRules(Rules{cfg.RoomDefaults, cfg.RoomLocks, cfg.Pools, cfg.Launch})
	stats.Pools = func() []string { return slices.Sorted(maps.Keys(n.pools())) }
	userConfig := &presencehost.Config{Presence: rules, Names: presence.NewNames(&sync.Mutex{}),
		Stats:  &stats.UserStats,
		Linger: cmp.Or(cfg.Linger, 10*time.Second), Graph: cfg.Graph, Audit: cfg.Audit}
	roomConfig := &occupancyhost.Config{
		Room: cfg.Room, Channels: cfg.Channels, Webhooks: cfg.ChannelWebhooks, UserInfo: cfg.ChannelUserInfo,
		Active: &stats.Rooms, Events: cfg.OccupancyEvents, MaxEphemeral: cfg.MaxEphemeralOccupants}
	quotas := cfg.Quotas.WithDefaults()
	reportLimits := cfg.Reports.WithDefaults()
	chatConfig := &chathost.Config{
		Defaults: n.defaultsOf, Events: cfg.RoomEvents, Push: cfg.Push,
		Search: cfg.Search, NamedUsers: quotas.NamedUsers}
	lobbyConfig := &lobbyhost.Config{Launcher: n.launcher, Stats: &stats.LobbyStats}
	matchConfig := &matchhost.Config{Pools: n.pools, HasEvents: chatConfig.HasEvents, Stats: &stats.TicketStats,
		GroupViolations: &stats.Lobbies[lobby.BrokenGroup]}

	erasureConfig := &erasurehost.Config{Push: cfg.Push}
	notifyConfig := &notifyhost.Config{
		Enabled: cfg.Push, SendTest: cfg.SendTestPush,
		UnreadAfter: cfg.UnreadAfter, WithoutToken: cfg.PushWithoutToken,
	}

	filesConfig := &fileshost.Config{
		Quotas: cfg.FileQuotas, Delete: cfg.DeleteFiles, Node: func() *shard.Node { return n.Node }}
	if filesConfig.Delete == nil {
		filesConfig.Delete = func(_ []string, done func(int)) { done(0) }
	}

	// Hooks run in the order of registration.
	n.Node, err = shard.NewNode(cfg.Config, func(s *shard.Shard) {
		users := presencehost.New(s, userConfig, erasurehost.New(s, erasureConfig))
		occupants := occupancyhost.New(s, roomConfig, users)
		rooms := roomhost.New(s, chatConfig.HasEvents)
		chats := chathost.New(s, chatConfig, rooms, occupants, users.Erasures())
		cataloghost.Register(s, rooms, cfg.ListedRooms)
		lobbyhost.Register(s, lobbyConfig, rooms, lobbyhost.Neighbors{Users: users, Occupancy: occupants,
			Directory: directoryhost.New(s, n.defaultsOf, &stats.ListStats)})
		turnshost.Register(s, rooms)
		conversationshost.Register(s, quotas, cfg.Bots, quotahost.New(s, cfg.UserMessageBytes, rooms), users, occupants)
		profiles := profileshost.New(s, users, occupants, chats)
		onlinehost.Register(s, onlinehost.Neighbors{
			Users: users, Profiles: profiles, Occupancy: occupants, Rooms: rooms})
		n.notifiers[s.ID] = notifyhost.New(s, notifyConfig, users, profiles)
		matching := matchhost.Register(s, matchConfig, users)
		appshost.Register(s, users.Erasures())
		archivehost.Register(s, users, cfg.Bots)
		attachments := fileshost.Register(s, filesConfig, rooms, users.Erasures())
		queues := reportshost.Register(s, reportLimits, users.Erasures(),
			reportshost.Neighbors{Rooms: rooms, Occupancy: occupants, Files: attachments})
		botshost.Register(s, &botshost.Config{Roster: cfg.Bots, Stats: &stats.BotStats}, rooms)
		if cfg.Ledger != nil {
			ledgerhost.Register(s, filesConfig.Node, cfg.Ledger, users, rooms)
		}
		s.SetMigrations(migrations(users, matching, attachments, queues, rooms))
		n.users[s.ID], n.rooms[s.ID], stats.Stats = users, occupants, s.Stats
	})
	if err != nil {
		return nil, err
	}
	return n, nil
}

// Stats returns the node's live counters.
func (n *Node) Stats() *Stats { return &n.stats }

// ChannelEvents returns the store of events for the Pusher webhook.
func (n *Node) ChannelEvents() shard.SecondHook {
	return shard.SecondHook{Node: n.Node, Cursor: shard.Consumer{Node: n.Node, Name: "#pusher"}}
}
