package pusher

import (
	"net/http"
	"regexp"
	"strings"
	"time"

	"muster/actors/link"
	"muster/edge"
	"muster/edge/actions"
	"muster/edge/auth"
	"muster/edge/hub"
	"muster/edge/request"
)

// app is the application of Muster that Pusher's users and channels belong to.
const app = auth.DefaultApp

// Bounds of the protocol.
const (
	maxTriggered  = 100 // channels of one event
	maxBatch      = 10
	maxSubscribed = 100 // channels of one socket, beside that of its user
	clientRate    = 10  // client events a second
)

// Config is what a server is made with.
type Config struct {
	Credentials
	Edge         *edge.Edge
	ClientEvents bool             // subscribers may send events
	MaxEvent     int              // bytes of an event's data
	MaxUserInfo  int              // bytes of a member's user_info
	Upgraded     func() bool      // all nodes know channels
	Now          func() time.Time // that signed times are held against
	Actions      *actions.Log     // is told of sessions that are ended
}

// Server is Pusher's protocol on one edge. Safe for concurrent use.
type Server struct {
	cfg    Config
	shards [link.Shards]shard
	*metrics
}

// New makes the server of an edge that has no link yet.
func New(cfg Config) *Server {
	s := &Server{cfg: cfg, metrics: newMetrics()}
	for i := range s.shards {
		s.shards[i].channels = map[string]*channel{}
	}
	for _, h := range cfg.Edge.Hubs() {
		h.Attach(hub.Feature{Receive: s.receive, Announce: s.announce})
	}
	return s
}

// Handle adds the paths of sockets and of the HTTP API.
func (s *Server) Handle(mux *http.ServeMux) {
	mux.HandleFunc("GET /app/{key}", func(w http.ResponseWriter, r *http.Request) {
		s.cfg.Edge.Accept(w, r, s.newClient(r))
	})
	for pattern, do := range map[string]operation{
		"POST /apps/{app}/events":                             s.trigger,
		"POST /apps/{app}/batch_events":                       s.triggerBatch,
		"GET /apps/{app}/channels":                            s.listChannels,
		"GET /apps/{app}/channels/{channel}":                  s.getChannel,
		"GET /apps/{app}/channels/{channel}/users":            s.listUsers,
		"POST /apps/{app}/users/{user}/terminate_connections": s.terminate,
	} {
		mux.Handle(pattern, s.signed(do))
	}
}

// inTurn runs task in a turn of the hub that owns a shard.
func (s *Server) inTurn(shard uint32, task func(*hub.Hub)) {
	h := s.cfg.Edge.Hubs().Of(shard)
	h.Send(func() { task(h) })
}

var socketID = regexp.MustCompile(`^\d{1,20}\.\d{1,20}$`)

// caller is a user, or the application on its behalf.
func (s *Server) caller(user string) request.Caller {
	return request.Caller{App: app, User: user, AnyUser: s.cfg.Upgraded}
}

func isPresence(channel string) bool  { return strings.HasPrefix(channel, "presence-") }
func isPrivate(channel string) bool   { return strings.HasPrefix(channel, "private-") }
func isEncrypted(channel string) bool { return strings.HasPrefix(channel, "private-encrypted-") }

func shardOf(channel string) uint32 {
	return link.ShardOf(app, link.KindRoom, link.ChannelRoom(channel))
}
