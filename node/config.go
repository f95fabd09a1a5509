package node

import (
	"log/slog"
	"time"

	"muster/actors/conversations"
	"muster/actors/presence"
	"muster/actors/reports"
	"muster/edge"

	"github.com/prometheus/client_golang/prometheus"
)

// Config holds all settings of a node. The tags of each field give its flag name, default and help text, and
// docs/reference/configuration.md documents them. The zero Config is valid: it runs a standalone node on free loopback
// ports, with random keys and a temporary data directory.
type Config struct {
	// Exact makes zero values count as given. Set it if you have already filled in the defaults.
	//
	// Without it, a setting that is zero gets its default, with three exceptions: addresses and ports default to free
	// loopback ports, Data defaults to a temporary directory, and missing keys are generated (see Node.Token).
	Exact bool

	Listen    string `name:"listen" topic:"server" default:"127.0.0.1:8000" agree:"no" help:"Address for client connections (WebSocket and server-sent events), /healthz and /readyz."`
	APIListen string `name:"api-listen" topic:"server" default:"127.0.0.1:8001" agree:"no" help:"Address of the HTTP API, the console and /metrics."`
	Dev       bool   `name:"dev" topic:"server" default:"false" agree:"no" help:"Run in development mode: listen on loopback only, use well-known keys and serve the demo at /."`
	Data      string `name:"data" topic:"storage" default:"muster-data" path:"true" agree:"no" help:"Data directory. Only one process can use it at a time. With --dev, the default is a temporary directory that is deleted on exit."`
	ClusterID string `name:"cluster-id" topic:"storage" default:"" agree:"no" help:"Refuse to start if the data directory belongs to a cluster with a different ID. Run muster inspect to see the ID."`
	Cache     string `name:"cache" topic:"storage" default:"64MiB" agree:"no" help:"Size of the storage engine's block cache, at least 8MiB. In a container, the default drops to one eighth of the memory limit if that is smaller."`
	NodeName  string `name:"node-name" topic:"server" default:"" agree:"no" help:"Name of this node, unique in the cluster. Defaults to the host name."`

	BatchWindow time.Duration `name:"batch-window" topic:"server" default:"0s" min:"0s" max:"50ms" agree:"no" help:"Minimum time between two disk syncs. A longer window saves disk operations and some CPU time, and adds up to that much latency to each write. With 0s, a write never waits for others."`

	Role              string   `name:"role" topic:"cluster" default:"both" agree:"no" help:"Role of this node: core (stores users and rooms), edge (holds client connections and needs no disk) or both."`
	Join              []string `name:"join" topic:"cluster" default:"" agree:"no" help:"Gossip addresses (host:port) of nodes in the cluster to join. One reachable address is enough."`
	Expect            int      `name:"expect" topic:"cluster" default:"0" agree:"no" help:"Create a new cluster once this many nodes from --join have started. With 0, the node joins an existing cluster."`
	Bind              string   `name:"bind" topic:"cluster" default:"" agree:"no" help:"IP address to listen on for other nodes. Defaults to 127.0.0.1 if the node is configured for a cluster, for example with --join. A standalone node opens no cluster ports."`
	Advertise         string   `name:"advertise" topic:"cluster" default:"" agree:"no" help:"Address that other nodes use to reach this node. Defaults to --bind."`
	GossipPort        int      `name:"gossip-port" topic:"cluster" default:"7946" agree:"no" help:"Port for gossip, which nodes use to discover each other (TCP and UDP)."`
	ActorPort         int      `name:"actor-port" topic:"cluster" default:"7947" agree:"no" help:"Port for traffic between edge nodes and core nodes (TCP)."`
	RaftPort          int      `name:"raft-port" topic:"cluster" default:"7948" agree:"no" help:"Port for Raft replication between core nodes (TCP)."`
	ClusterSecret     []string `name:"cluster-secret" topic:"cluster" default:"" secret:"true" agree:"no" help:"Secret shared by all nodes: at least 16 bytes, without commas. Required unless --bind is a loopback address. To rotate it, list several: the node uses the first and accepts all of them."`
	ClusterSecretFile string   `name:"cluster-secret-file" topic:"cluster" default:"" path:"true" agree:"no" help:"File to read the cluster secrets from, one per line. Reloaded when it changes."`
	ClusterCA         string   `name:"cluster-ca" topic:"cluster" default:"" path:"true" agree:"no" help:"PEM file with the certificate and private key (PKCS #8) of your own CA. It issues the node certificates instead of the CA derived from --cluster-secret, which gossip still requires. Other CA certificates in the file are also trusted. Reloaded when it changes."`
	Zone              string   `name:"zone" topic:"cluster" default:"" agree:"no" help:"Failure zone of this node, such as a data center. Muster spreads the replicas of each shard across zones."`

	JWTKey       string   `name:"jwt-key" topic:"auth" default:"" secret:"true" reload:"true" agree:"edge" help:"Key for client tokens (JWTs): an HS256 secret, or a PEM public key for RS256, ES256 or EdDSA."`
	JWTKeyFile   string   `name:"jwt-key-file" topic:"auth" default:"" path:"true" reload:"true" agree:"edge" help:"File to read the key for client tokens from, instead of --jwt-key."`
	JWKSURL      []string `name:"jwks-url" topic:"auth" default:"" agree:"edge" help:"URLs of JSON Web Key Sets (JWKS) that verify client tokens. Use HTTPS; plain HTTP logs a warning."`
	UserClaim    string   `name:"user-claim" topic:"auth" default:"sub" agree:"edge" help:"Token claim that holds the user ID, such as user_id. An integer value is converted to a string."`
	Issuer       string   `name:"issuer" topic:"auth" default:"" agree:"edge" help:"Required value of the iss claim in client tokens."`
	Audience     string   `name:"audience" topic:"auth" default:"" agree:"edge" help:"Required value of the aud claim in client tokens."`
	ClientRooms  bool     `name:"client-rooms" topic:"auth" default:"false" agree:"edge" help:"Let tokens without a caps claim create persistent rooms and write to them. It has no effect if user-roles defines a role. On by default with --dev."`
	UserRoles    []string `name:"user-roles" topic:"auth" default:"" since:"7" reload:"true" agree:"edge" help:"Roles that tokens can name, as ROLE=ABILITY+ABILITY, such as agent=chat+look-up. List another role among the abilities to extend it. Once a role is defined, a token without caps has only its roles and the role everyone, and client-rooms has no effect."`
	RolesClaim   string   `name:"roles-claim" topic:"auth" default:"roles" since:"7" agree:"edge" help:"Token claim that holds the user's role or a list of roles. Write a nested claim with dots, such as realm_access.roles."`
	RoomAccess   []string `name:"room-access" topic:"auth" default:"" since:"7" reload:"true" agree:"edge" help:"What roles may do in each room kind, as KIND:KEY=ROLE+ROLE. The keys staff.list, staff.read, staff.write and staff.moderate give access without membership. The keys require.create, require.join, require.enter and require.seat.TYPE deny all other users. With KIND:require.token=true, the token must name the room. For ephemeral rooms, use an ID or a pattern such as doc-* as the kind."`
	RoomDefaults []string `name:"room-defaults" topic:"rooms" default:"" reload:"true" agree:"core" help:"Settings for new persistent rooms, by room kind, such as support:history=since_join. The kind * means all kinds: *:keep_ms=1y deletes messages after a year. Durations and sizes take units, such as 30d or 5GiB. Clients cannot override these settings unless you unlock them, as in game:unlock=lobby.capacity. game:lock=all also locks the settings that you have not set."`
	ListedRooms  []string `name:"listed-rooms" topic:"rooms" default:"" agree:"core" help:"Room kinds whose open rooms users can find with room.list, or * for all kinds. A room is open if anyone may join it, ask to join it or enter it. With --dev, the default is demo-group."`
	Bots         []string `name:"bots" topic:"rooms" default:"" agree:"all" help:"User IDs of bots, whose unanswered messages your workers claim with bot.claim. APP:ID declares a bot in one application only. Write *:ID if the ID contains a colon."`
	Pools        []string `name:"pools" topic:"rooms" default:"" reload:"true" agree:"core" help:"Matchmaking rules, by pool, such as duel:max=2."`
	Origin       []string `name:"origin" topic:"network" default:"" agree:"edge" help:"Origins that browsers may connect from (CORS), such as https://app.example. A host name may contain the wildcard *."`

	TokenProfiles bool     `name:"token-profiles" topic:"auth" default:"false" agree:"edge" help:"Copy name, picture and data from the info claim of client tokens to the user's public profile."`
	ProfileClaims []string `name:"profile-claims" topic:"auth" default:"" agree:"edge" help:"Fields of the user's public profile to copy from the standard claims of client tokens: name, picture or both. FIELD=CLAIM reads another claim, such as name=nickname."`

	TLSCert      string   `name:"tls-cert" topic:"network" default:"" path:"true" agree:"no" help:"PEM file with the TLS certificate for client connections. Reloaded when it changes."`
	TLSKey       string   `name:"tls-key" topic:"network" default:"" path:"true" agree:"no" help:"PEM file with the private key of --tls-cert."`
	APITLSCert   string   `name:"api-tls-cert" topic:"network" default:"" path:"true" agree:"no" help:"PEM file with the TLS certificate for --api-listen. Reloaded when it changes."`
	APITLSKey    string   `name:"api-tls-key" topic:"network" default:"" path:"true" agree:"no" help:"PEM file with the private key of --api-tls-cert."`
	TrustedProxy []string `name:"trusted-proxy" topic:"network" default:"" agree:"no" help:"Addresses or CIDR networks of proxies whose X-Forwarded-For and Forwarded headers Muster trusts."`
	APIKey       []string `name:"api-key" topic:"auth" default:"" secret:"true" reload:"true" agree:"role" help:"Bearer keys for the HTTP API. APP:KEY restricts a key to one application. NAME/APP:KEY and NAME/*:KEY also give the key a name for the action log. NAME/APP/SCOPE:KEY also limits what it may do, with a scope such as read-only or rooms+presence.read."`
	Pprof        bool     `name:"pprof" topic:"observability" default:"false" agree:"no" help:"Serve Go profiles at /debug/pprof on the --api-listen address. Requests need an API key."`

	DefaultAudience []string `name:"default-audience" topic:"privacy" default:"last_seen=contacts,devices=contacts" agree:"core" help:"Default privacy rules for users who have not set their own, as FIELD=RULE. RULE is everyone, contacts or nobody. FIELD is state, last_seen, status, devices, activity, typing, receipts, profile, add (who may add the user to rooms) or direct (who may start a direct conversation). Fields that you leave out keep their defaults, but an empty list shows everything. With --dev, the default is everyone for all fields."`
	Reciprocal      []string `name:"reciprocal" topic:"privacy" default:"last_seen" agree:"core" help:"Fields that users must share in order to see. The list can contain last_seen and state. For example, a user who hides their last seen from everyone cannot see anyone else's."`
	CoarseLastSeen  bool     `name:"coarse-last-seen" topic:"privacy" default:"false" agree:"core" help:"Show an approximate last seen (recently, week, month or long_ago) to watchers who may see a user's state but not the exact time."`

	OutboxTTL        time.Duration `name:"outbox-ttl" topic:"rooms" default:"168h" min:"10s" max:"30d" agree:"core" help:"How long an outbox entry is kept if its publisher sets no TTL."`
	Events           bool          `name:"events" topic:"webhooks" default:"false" agree:"core" help:"Record events for /v1/events, such as user.online, user.offline, user.state and the results of games. Implied by --webhook."`
	EventsKeep       time.Duration `name:"events-keep" topic:"webhooks" default:"24h" min:"1h" max:"30d" agree:"core" help:"How long events are retained."`
	Webhook          string        `name:"webhook" topic:"webhooks" default:"" reload:"true" agree:"core" help:"URL that receives events as webhooks."`
	WebhookSecret    []string      `name:"webhook-secret" topic:"webhooks" default:"" secret:"true" reload:"true" agree:"role" help:"Secrets that sign webhook and hook requests, in the Standard Webhooks format (whsec_...). List several during a rotation."`
	WebhookAllowHTTP bool          `name:"webhook-allow-http" topic:"webhooks" default:"false" reload:"true" agree:"no" help:"Allow unencrypted http:// URLs on other machines for webhooks and hooks. Anyone on the network path can then read the requests."`
	AudienceHook     string        `name:"audience-hook" topic:"privacy" default:"" reload:"if-set" agree:"core" help:"URL that Muster calls to fetch a user's contacts, if your backend stores them."`
	RoomEvents       []string      `name:"room-events" topic:"webhooks" default:"" agree:"core" help:"Room kinds whose entries, such as messages, are recorded as events, or * for all kinds. Implies --events."`
	Push             bool          `name:"push" topic:"push" default:"false" agree:"core" help:"Record the events push.request and push.cancel, so that your backend can notify users who are away. Implies --events."`
	Search           []string      `name:"search" topic:"rooms" default:"" agree:"core" help:"Room kinds whose messages can be searched, or * for all kinds. All strings in a message's body are indexed. With KIND:POINTER, such as team:/text, only those at that JSON pointer are. With --dev, the default is demo-group:/text,direct:/text."`
	LaunchHook       string        `name:"launch-hook" topic:"rooms" default:"" reload:"true" agree:"core" help:"URL that Muster calls to request a game server when a lobby starts its game."`
	GameSecret       []string      `name:"game-secret" topic:"rooms" default:"" secret:"true" agree:"all" help:"Secrets for signing join tokens, instead of the key that the cluster generates. The first one signs and all are accepted. The value \"cluster\" stands for the generated key."`
	CheckHook        string        `name:"check-hook" topic:"webhooks" default:"" reload:"true" agree:"all" help:"URL of the moderation hook, which Muster calls before it stores what a client writes to a room."`
	CheckRooms       []string      `name:"check-rooms" topic:"webhooks" default:"*" reload:"true" agree:"all" help:"Room kinds that the moderation hook checks, or * for all kinds. With KIND:allow, messages are stored unchecked while the hook is failing."`
	CheckContent     []string      `name:"check-content" topic:"webhooks" default:"stored" reload:"true" agree:"all" help:"Other content that the moderation hook checks. stored stands for stream, file, reaction, profile, status, room, player and publish, and follows --check-rooms. A kind that you name is checked in all rooms. You can add cast and move, or use * for all of these. stream_end checks only the finished text of a streamed message. With KIND:allow, it is accepted unchecked while the hook is failing."`
	CheckTimeout     time.Duration `name:"check-timeout" topic:"webhooks" default:"1s" min:"100ms" max:"5s" reload:"true" agree:"no" help:"How long to wait for the moderation hook to respond."`

	APNs             []string `name:"apns" topic:"push" default:"" path:"true" reload:"true" agree:"core" help:"Apple's .p8 key files, for push notifications to iOS. Follow each file with its options, as in AuthKey_ABC123DEFG.p8,team=DEF123GHIJ,topic=com.example.chat. The other options are environment (production or sandbox), app, provider, key-id, url and ca, and those that shape notifications, such as sound and match.category. A key without app serves every app that has none of its own. Implies --push."`
	FCM              []string `name:"fcm" topic:"push" default:"" path:"true" reload:"true" agree:"core" help:"Google's service account files, for push notifications through Firebase Cloud Messaging. Each file can be followed by the options app, provider, project, url and ca, as in shop.json,app=shop, and by those that shape notifications, such as display and match.channel. A key without app serves every app that has none of its own. Implies --push."`
	PushHidePreviews bool     `name:"push-hide-previews" topic:"push" default:"false" agree:"core" help:"Omit message previews from the notifications that Muster sends to APNs, FCM and browsers. Events keep them."`
	PushWithoutToken bool     `name:"push-without-token" topic:"push" default:"false" since:"6" agree:"core" help:"Record push events about room messages also for users who have no push token. Set it if your backend stores the tokens itself, or reaches users in another way. Each absent member then costs a write. Implied by --unread-after."`

	OccupancyEvents     []string `name:"occupancy-events" topic:"webhooks" default:"" agree:"core" help:"Room kinds in which entering and leaving are recorded as events. Use ephemeral for ephemeral rooms, or * for all rooms. Implies --events."`
	LargeEphemeralRooms bool     `name:"large-ephemeral-rooms" topic:"rooms" default:"true" agree:"core" help:"Let an ephemeral room grow to 10,000 occupants. Beyond 200, clients receive their count, and read the names in pages. With false, it is full at 200."`

	UnreadAfter   time.Duration `name:"unread-after" topic:"push" default:"0s" min:"0s" max:"7d" agree:"core" help:"Record the event user.unread when a user has not read a message for this long, so that your backend can send an email. With 0s, there is no such event. Implies --push."`
	TypedMentions []string      `name:"typed-mentions" topic:"rooms" default:"*" agree:"edge" help:"Room kinds in which @ and a member's name in the text of a client's message mention that member, or * for all kinds. An empty list turns typed mentions off."`

	PushBadgeOmitsSilenced bool `name:"push-badge-omits-silenced" topic:"push" default:"false" agree:"no" help:"Has no effect. The badge always leaves out muted and archived rooms."`

	WebPushSubject string        `name:"webpush-subject" topic:"push" default:"" agree:"all" help:"Enable Web Push, with this contact address for push services (a mailto: or https: URL). Apple requires a public domain. Implies --push."`
	WebPushHosts   []string      `name:"webpush-hosts" topic:"push" default:"" agree:"all" help:"Push services to allow in addition to those of Google, Mozilla, Apple and Microsoft. Muster connects to a private IP address only for hosts in this setting."`
	WebPushCA      string        `name:"webpush-ca" topic:"push" default:"" agree:"no" help:"PEM file with the CA certificates to trust for --webpush-hosts, instead of the system's."`
	WebPushTTL     time.Duration `name:"webpush-ttl" topic:"push" default:"24h" min:"0s" max:"28d" agree:"core" help:"How long a push service keeps a notification for a browser that is offline. With 0s, it is delivered immediately or dropped."`

	FileStore        string `name:"file-store" topic:"files" default:"" agree:"all" help:"URL of the S3-compatible bucket for attachments, such as https://s3.example/bucket, or off to disable them. Without it, a standalone node keeps files in its data directory, and a cluster takes no uploads."`
	FileRegion       string `name:"file-region" topic:"files" default:"us-east-1" agree:"no" help:"Region of the bucket."`
	FileCredentials  string `name:"file-credentials" topic:"files" default:"key" agree:"no" help:"Source of the credentials for the bucket: key (--file-access-key and --file-secret-key), aws (the AWS SDK's default chain) or google (Application Default Credentials)."`
	FileAccessKey    string `name:"file-access-key" topic:"files" default:"" agree:"no" help:"ID of the access key for the bucket."`
	FileSecretKey    string `name:"file-secret-key" topic:"files" default:"" secret:"true" agree:"no" help:"Secret of the access key for the bucket."`
	FilePublicURL    string `name:"file-public-url" topic:"files" default:"" agree:"no" help:"URL at which clients reach the bucket, if it differs from --file-store. Without a bucket, it is the node's public URL, which makes file URLs absolute."`
	MaxFileSize      string `name:"max-file-size" topic:"files" default:"100MiB" agree:"edge" help:"Maximum size of a file that a client uploads, at most 5GiB."`
	MaxUserFiles     int    `name:"max-user-files" topic:"files" default:"100000" min:"1" max:"1000000000" agree:"core" help:"Maximum number of stored files that one user's clients have uploaded, in all rooms together."`
	MaxUserFileBytes string `name:"max-user-file-bytes" topic:"files" default:"10GiB" agree:"core" help:"Maximum total size of the stored files that one user's clients have uploaded."`

	BackupLocation     string        `name:"backup-location" topic:"backups" default:"" path:"true" agree:"core" help:"Where the cluster writes scheduled backups: the URL of an S3-compatible bucket, such as https://s3.example/bucket/prefix, or a directory that all core nodes share."`
	BackupInterval     time.Duration `name:"backup-interval" topic:"backups" default:"15m" min:"1s" max:"30d" agree:"core" help:"Time between scheduled backups, which is how much a restore can lose."`
	BackupFullInterval time.Duration `name:"backup-full-interval" topic:"backups" default:"7d" min:"1s" max:"365d" agree:"core" help:"Time between full backups. The others are incremental."`
	BackupKeep         time.Duration `name:"backup-keep" topic:"backups" default:"14d" min:"1s" max:"3650d" agree:"core" help:"How far back you can restore. Muster deletes a full backup and its increments once no time in this period needs them."`
	BackupRecipient    []string      `name:"backup-recipient" topic:"backups" default:"" agree:"core" help:"Public age keys (age1...) to encrypt scheduled backups to. A restore needs one of the private keys."`
	BackupSkipFiles    bool          `name:"backup-skip-files" topic:"backups" default:"false" agree:"core" help:"Leave attachments out of scheduled backups."`
	BackupIfEmpty      string        `name:"backup-if-empty" topic:"backups" default:"wait" agree:"no" help:"What a new, empty cluster does if it finds backups at --backup-location: wait out of service, restore the newest one, or start fresh."`
	BackupIdentity     []string      `name:"backup-identity" topic:"backups" default:"" path:"true" agree:"no" help:"Files with the private age keys for --backup-if-empty restore."`
	Copy               bool          `name:"copy" topic:"backups" default:"false" agree:"no" help:"Run a restored cluster as a copy, which changes no bucket and calls no backend or push service until you run muster promote."`
	BackupRegion       string        `name:"backup-region" topic:"backups" default:"us-east-1" agree:"no" help:"Region of the bucket for backups."`
	BackupCredentials  string        `name:"backup-credentials" topic:"backups" default:"key" agree:"no" help:"Source of the credentials for the bucket for backups: key, aws or google, as for --file-credentials."`
	BackupAccessKey    string        `name:"backup-access-key" topic:"backups" default:"" agree:"no" help:"ID of the access key for the bucket for backups."`
	BackupSecretKey    string        `name:"backup-secret-key" topic:"backups" default:"" secret:"true" agree:"no" help:"Secret of the access key for the bucket for backups."`

	Pusher              bool     `name:"pusher" topic:"pusher" default:"false" agree:"all" help:"Also serve the Pusher Channels protocol (WebSocket and HTTP API) on the --listen address."`
	PusherAppID         string   `name:"pusher-app-id" topic:"pusher" default:"1" agree:"all" help:"Pusher app ID. Digits only."`
	PusherKey           string   `name:"pusher-key" topic:"pusher" default:"" agree:"all" help:"Pusher app key, which is public. With --dev, the default is \"dev\"."`
	PusherSecret        string   `name:"pusher-secret" topic:"pusher" default:"" secret:"true" agree:"all" help:"Pusher app secret, at least 16 characters. With --dev, the default is \"dev\"."`
	PusherClientEvents  bool     `name:"pusher-client-events" topic:"pusher" default:"false" agree:"edge" help:"Let subscribers of private and presence channels send client events. On by default with --dev."`
	PusherMaxEvent      int      `name:"pusher-max-event-bytes" topic:"pusher" default:"10240" min:"1" max:"262144" agree:"edge" help:"Maximum size of an event's data, in bytes. A client event must also fit in a frame of 64 KiB."`
	PusherMaxUserInfo   int      `name:"pusher-max-user-info-bytes" topic:"pusher" default:"1024" min:"1" max:"16384" agree:"all" help:"Maximum size of a presence member's user_info, in bytes. Above 1024, the limit of 10,000 members per channel shrinks in proportion."`
	PusherWebhook       string   `name:"pusher-webhook" topic:"pusher" default:"" agree:"core" help:"URL that receives Pusher webhooks."`
	PusherWebhookEvents []string `name:"pusher-webhook-events" topic:"pusher" default:"channel_occupied,channel_vacated,member_added,member_removed,cache_miss" agree:"core" help:"Events to send to --pusher-webhook. In addition to the defaults, client_event is available."`

	TraceEndpoint string   `name:"trace-endpoint" topic:"observability" default:"" agree:"no" help:"URL of an OpenTelemetry collector that accepts traces as OTLP over HTTP, such as http://collector:4318."`
	TraceShare    float64  `name:"trace-share" topic:"observability" default:"0" min:"0" max:"1" agree:"all" help:"Fraction of users whose commands are traced. All nodes sample the same users."`
	TraceUsers    []string `name:"trace-users" topic:"observability" default:"" agree:"all" help:"IDs of users whose commands are always traced, in addition to --trace-share."`

	DrainWindow time.Duration `name:"drain-window" topic:"server" default:"20s" min:"0s" max:"10m" agree:"no" help:"On SIGTERM, disconnect clients gradually over this period so that they do not all reconnect at once."`
	HoldLevel   string        `name:"hold-level" topic:"cluster" default:"" agree:"no" help:"Keep the cluster level from rising above this release, given as MAJOR.MINOR, so that you can roll an upgrade back. To finish the upgrade, restart without it."`
	Rebalance   bool          `name:"rebalance" topic:"cluster" default:"true" agree:"no" help:"Gradually move clients off this node while it has more than its share, such as after another node has restarted. Turn it off behind a sticky or weighted proxy."`
	MaxMemory   string        `name:"max-memory" topic:"limits" default:"" agree:"no" help:"Memory that the process and its sockets may use, such as 2GiB. The node rejects new clients before it needs more. Defaults to the container's memory limit, and the node then also stays under --gomemlimit unless that is very low. With off, it never rejects clients for lack of memory."`

	Ping      time.Duration `name:"ping" topic:"presence" default:"20s" min:"100ms" max:"4m" agree:"no" help:"Maximum interval between pings to a client. Each ping is sent up to 20% earlier."`
	Pong      time.Duration `name:"pong" topic:"presence" default:"10s" min:"100ms" max:"1m" agree:"no" help:"How long to wait for the reply to a ping before closing the connection."`
	AwayAfter time.Duration `name:"away-after" topic:"presence" default:"5m" min:"1s" max:"1h" agree:"edge" help:"Mark a device as away after this long without activity."`

	GraceGone     time.Duration `name:"grace-gone" topic:"presence" default:"5s" min:"0s" max:"2m" agree:"core" help:"How long a device stays online after a page navigation, or after its connection closes without a bye command."`
	GraceSilence  time.Duration `name:"grace-silence" topic:"presence" default:"15s" min:"0s" max:"2m" agree:"core" help:"Delay before a device goes offline after it stops answering pings."`
	GraceDrain    time.Duration `name:"grace-drain" topic:"presence" default:"60s" min:"0s" max:"10m" agree:"core" help:"Delay before a device goes offline after a node disconnects it while shutting down."`
	GraceFailure  time.Duration `name:"grace-failure" topic:"presence" default:"0s" min:"0s" max:"10m" agree:"core" help:"How long users keep their presence, rooms and seats after their node fails. 0s derives it from the time that clients need to return, which is 60s by default. With less, a failure can show users as offline."`
	GraceInactive time.Duration `name:"grace-inactive" topic:"presence" default:"2m" min:"0s" max:"10m" agree:"core" help:"Delay before a mobile device goes offline while its app is in the background."`
	StormGuard    bool          `name:"storm-guard" topic:"presence" default:"true" agree:"core" help:"Give the failure grace to connections that break in large numbers at once, as when a proxy fails."`
	ResumeWindow  time.Duration `name:"resume-window" topic:"presence" default:"2m" min:"0s" max:"15m" agree:"core" help:"How long after a disconnect a client can reconnect with the same session ID. The device appears offline and the session's claims end when the grace period ends, even within this window."`

	GhostAudit time.Duration `name:"ghost-audit" topic:"observability" default:"5m" min:"0s" max:"24h" agree:"no" help:"Interval between ghost audits, which compare the users shown as online with the open connections. 0s disables them."`

	MaxUserMessageBytes string `name:"max-user-message-bytes" topic:"limits" default:"512MiB" agree:"core" help:"Maximum total size of the messages and other content that one user's clients store in all rooms together. With off, there is no limit."`

	User    presence.Limits
	Quotas  conversations.Quotas
	Reports reports.Limits
	Edge    edge.Limits

	Audit     string `name:"audit" default:"" path:"true" hidden:"true" agree:"no" help:"File to which a JSON line is appended for each published entry, before the sender gets a reply. Used by muster chaos."`
	ClockFile string `name:"clock-file" default:"" path:"true" hidden:"true" agree:"no" help:"File containing a duration that is added to the system clock."`
	SyncFile  string `name:"sync-file" default:"" path:"true" hidden:"true" agree:"no" help:"File containing a duration that is added to each disk sync."`
	Newer     int    `name:"claim-newer" default:"0" hidden:"true" agree:"no" help:"Pretend to be this many minor versions newer, or one older with -1. Used by tests of rolling upgrades."`

	// The remaining fields have no flag, and can be set only from Go.
	Log        *slog.Logger // nil: nothing is logged
	Version    string       // the program's version, as reported to other nodes and in the HTTP API
	Processors func() int   // returns how many CPUs the process may use; nil: GOMAXPROCS
	HeapLimit  int64        // like MaxMemory, but in bytes and only for what Go's runtime manages; 0: none

	Metrics []prometheus.Collector // exported at /metrics in addition to the node's own

	rebalanceRound time.Duration // for tests; 0: rebalance.Round
}
