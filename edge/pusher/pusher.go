package pusher

import (
	"net/http"
	"regexp"
	"strings"
	"time"

	"muster/actors/link"
	"muster/edge"
	"muster/edge/access"
	"muster/edge/actions"
	"muster/edge/auth"
	"muster/edge/hub"
	"muster/edge/largebody"
	"muster/edge/request"
)

// app is the Muster app that Pusher users and channels belong to.
const app = auth.DefaultApp

// Limits of the protocol.
const (
	maxTriggered  = 100 // channels per event
	maxBatch      = 10
	maxSubscribed = 100 // channels per socket, not counting its user's own channel
	clientRate    = 10  // client events per second
)

// Config configures a Server.
type Config struct {
	Credentials
	Edge         *edge.Edge
	ClientEvents bool             // subscribers may send events
	MaxEvent     int              // bytes of an event's data
	MaxUserInfo  int              // bytes of a member's user_info
	Now          func() time.Time // the clock for auth_timestamp and for the time of a sign-in
	Actions      *actions.Log     // the action log
}

// Server serves the Pusher protocol on one edge node. It is safe for concurrent use.
type Server struct {
	cfg         Config
	shards      [link.Shards]shard
	largeBodies *largebody.Pool
	*metrics
}

// New returns a server and attaches it to the edge's hubs. Call it before the edge has any link to a core node.
func New(cfg Config) *Server {
	s := &Server{cfg: cfg, largeBodies: largebody.NewPool(), metrics: newMetrics()}
	for i := range s.shards {
		s.shards[i].channels = map[string]*channel{}
	}
	for _, h := range cfg.Edge.Hubs() {
		h.Attach(hub.Feature{Receive: s.receive, Announce: s.announce})
	}
	return s
}

// Handle registers the routes for sockets and the HTTP API. The app's secret has no scope, so it allows all routes.
func (s *Server) Handle(mux *http.ServeMux) {
	mux.HandleFunc("GET /app/{key}", func(w http.ResponseWriter, r *http.Request) {
		s.cfg.Edge.Accept(w, r, s.newClient(r))
	})
	reads, writes := access.Reads(access.Presence), access.Writes(access.Rooms)
	handle := func(pattern string, route access.Route, do operation) {
		mux.Handle(pattern, s.requireSignature(s.withActionLog(route, do)))
	}
	handle("POST /apps/{app}/events", writes, s.trigger)
	handle("POST /apps/{app}/batch_events", writes, s.triggerBatch)
	handle("GET /apps/{app}/channels", reads, s.listChannels)
	handle("GET /apps/{app}/channels/{channel}", reads, s.getChannel)
	handle("GET /apps/{app}/channels/{channel}/users", reads, s.listUsers)
	handle("POST /apps/{app}/users/{user}/terminate_connections",
		access.Writes(access.Users|access.Moderation).Logged("disconnect"), s.terminate)
}

// inTurn runs task in a turn of the hub that owns a shard.
func (s *Server) inTurn(shard uint32, task func(*hub.Hub)) {
	h := s.cfg.Edge.Hubs().Of(shard)
	h.Send(func() { task(h) })
}

var socketID = regexp.MustCompile(`^\d{1,20}\.\d{1,20}$`)

// caller returns the identity for a request that a user makes, or that the backend makes on their behalf.
func (s *Server) caller(user string) request.Caller {
	return request.Caller{App: app, User: user}
}

func isPresence(channel string) bool  { return strings.HasPrefix(channel, "presence-") }
func isPrivate(channel string) bool   { return strings.HasPrefix(channel, "private-") }
func isEncrypted(channel string) bool { return strings.HasPrefix(channel, "private-encrypted-") }

func shardOf(channel string) uint32 {
	return link.ShardOf(app, link.KindRoom, link.ChannelRoom(channel))
}
