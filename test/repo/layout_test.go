package repo

// rule says what one package (and those below it) may import: packages of this
// module by prefix, and third parties by prefix. The longest matching rule counts.
type rule struct {
	module     []string
	thirdParty []string
}

// universal are the packages that import nothing of this module, and that every package may import.
var universal = []string{
	"internal/release", "internal/platform", "internal/sleep", "internal/charset", "clients/wire/backoff",
}

var rules = map[string]rule{
	"internal/bucket": {
		thirdParty: []string{
			"github.com/aws/aws-sdk-go-v2/aws", "github.com/aws/aws-sdk-go-v2/config",
			"github.com/aws/aws-sdk-go-v2/service/s3", "github.com/aws/smithy-go",
			"golang.org/x/oauth2", "cloud.google.com/go/compute/metadata", "github.com/golang-jwt/jwt",
		},
	},
	"internal/apidocs":     {},
	"internal/charset":     {thirdParty: []string{"golang.org/x/text"}},
	"internal/config":      {},
	"internal/displaytext": {},
	"internal/release":     {},
	"internal/sleep":       {},
	"internal/platform":    {thirdParty: []string{"golang.org/x/sys/windows"}},
	"actors/match": {
		module:     []string{"actors/domain", "actors/kernel", "actors/lobby/seating", "actors/match", "clients/wire"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/directory": {
		module:     []string{"actors/domain", "actors/directory", "actors/link", "clients/wire"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"test/repo":         {},
	"internal/progress": {},
	"tools/limitsgen":   {module: []string{"internal/config"}},
	"tools/testrun":     {module: []string{"test/testkit/flake"}},
	"actors/domain":     {thirdParty: []string{"google.golang.org/protobuf"}},
	"actors/kernel": {
		module:     []string{"actors/domain", "clients/wire"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/inventory": {
		module: []string{
			"actors/chat", "actors/conversations", "actors/domain", "actors/directory", "actors/erasure",
			"actors/kernel",
			"actors/link", "actors/lobby/seating", "actors/match", "actors/notify", "actors/presence", "actors/row",
			"actors/turns",
			"actors/reports", "actors/files", "actors/profiles", "actors/quota", "actors/ledger", "clients/wire",
		},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/ledger": {module: []string{"actors/domain"}, thirdParty: []string{"google.golang.org/protobuf"}},
	"actors/erasure": {
		module:     []string{"actors/domain"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/account": {module: []string{"clients/wire"}},
	"actors/files": {
		module:     []string{"actors/domain", "actors/kernel", "actors/link", "clients/wire"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/quota": {
		module:     []string{"actors/domain", "actors/files", "actors/kernel", "actors/link", "clients/wire"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/notify": {
		module:     []string{"internal/displaytext", "actors/domain", "actors/kernel", "actors/notify", "clients/wire"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/profiles": {
		module:     []string{"actors/domain", "actors/kernel", "clients/wire"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/chat": {
		module: []string{
			"actors/domain", "actors/kernel", "actors/chat", "actors/files", "actors/notify", "actors/quota",
			"actors/account", "actors/erasure", "clients/wire",
		},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/bots": {
		module:     []string{"actors/domain", "actors/kernel", "actors/chat", "clients/wire", "internal/release"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/chat/search/query": {
		module:     []string{"clients/wire"},
		thirdParty: []string{"github.com/go-faster/jx", "golang.org/x/text/unicode/norm"},
	},
	"actors/conversations": {
		module: []string{
			"actors/domain", "actors/kernel", "actors/chat", "actors/files", "actors/quota", "clients/wire",
			"actors/account", "internal/config",
		},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/reports": {
		module: []string{
			"actors/domain", "actors/kernel", "actors/chat/document", "actors/chat/history", "actors/chat/schema",
			"actors/erasure", "actors/files", "actors/link", "actors/lobby/seating", "clients/wire", "internal/config",
		},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/turns": {
		module:     []string{"actors/domain", "actors/kernel", "clients/wire"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/lobby/seating": {
		module:     []string{"actors/directory/fit", "actors/domain", "actors/kernel", "clients/wire"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/lobby": {
		module: []string{
			"actors/domain", "actors/kernel", "actors/chat", "actors/lobby", "actors/directory/query", "actors/notify",
			"actors/directory/fit", "actors/turns", "clients/wire",
		},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/presence":  {module: []string{"actors/domain", "actors/account", "internal/config", "clients/wire"}},
	"actors/occupancy": {module: []string{"actors/domain"}},
	"actors/link": {
		module:     []string{"clients/wire"},
		thirdParty: []string{"google.golang.org/protobuf", "github.com/cespare/xxhash"},
	},
	"actors": {module: []string{"actors", "clients/wire"}},
	"actors/internal": {
		module:     []string{"actors", "clients/wire"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/shard": {
		module: generic["actors/shard"],
		thirdParty: []string{
			"github.com/asynkron/protoactor-go/actor", "github.com/asynkron/protoactor-go/eventstream",
			"google.golang.org/protobuf", "github.com/cespare/xxhash",
		},
	},
	"actors/shard/rowcache": {module: []string{"actors/row", "persistence/packed"}},
	"actors/tracing": {
		module:     []string{"actors/link"},
		thirdParty: []string{"go.opentelemetry.io/otel", "github.com/cespare/xxhash"},
	},
	"actors/actorstest": {
		module:     []string{"actors/domain", "actors/kernel", "clients/wire", "actors/link", "actors/row"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"actors/row": {
		module:     []string{"actors/domain", "actors/row/internal", "persistence/packed"},
		thirdParty: []string{"google.golang.org/protobuf", "github.com/minio/minlz"},
	},
	"actors/row/userrow": {
		module:     []string{"actors/domain", "actors/presence", "actors/row", "clients/wire"},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"persistence/packed": {},
	"persistence": {
		module: []string{"persistence/packed", "internal/repeats"},
		thirdParty: []string{
			"github.com/cockroachdb/pebble/v2", "go.etcd.io/raft/v3/raftpb", "google.golang.org/protobuf",
			"github.com/google/uuid", "github.com/klauspost/compress", "github.com/cespare/xxhash",
		},
	},
	"cluster": {
		module: []string{"internal/aligned", "persistence"},
		thirdParty: []string{
			"go.etcd.io/raft/v3", "google.golang.org/protobuf", "golang.org/x/sys", "github.com/minio/minlz",
		},
	},
	"cluster/gossip": {
		module:     []string{"internal/repeats"},
		thirdParty: []string{"github.com/hashicorp/memberlist", "google.golang.org/protobuf"},
	},
	"cluster/bootstrap": {},
	"cluster/health":    {},
	"internal/aligned":  {},
	"internal/nonblock": {},
	"internal/codel":    {},
	"internal/repeats":  {},
	"cluster/stream": {
		module: []string{"cluster", "internal/nonblock", "internal/repeats"},
		thirdParty: []string{
			"google.golang.org/grpc", "google.golang.org/protobuf", "go.etcd.io/raft/v3/raftpb",
			"golang.org/x/time/rate",
		},
	},
	"cluster/meta": {
		module:     []string{"cluster", "internal/aligned", "persistence"},
		thirdParty: []string{"google.golang.org/protobuf", "go.etcd.io/raft/v3/raftpb", "github.com/cespare/xxhash"},
	},
	"tools/release/dist": { // of a module that the product does not depend on
		thirdParty: []string{
			"github.com/google/go-containerregistry", "github.com/goreleaser/nfpm/v2",
			"golang.org/x/crypto/x509roots/fallback", "github.com/CycloneDX/cyclonedx-go", "github.com/google/uuid",
		},
	},
	"edge/hooks": {
		module:     []string{"actors/link"},
		thirdParty: []string{"github.com/standard-webhooks/standard-webhooks", "github.com/prometheus/client_golang"},
	},
	"node/push/queue": {
		module:     []string{"actors/link", "clients/wire", "edge/auth", "edge/hooks", "internal/repeats"},
		thirdParty: []string{"github.com/prometheus/client_golang"},
	},
	"node/push/native": {
		module:     []string{"clients/wire", "edge/auth", "node/push/queue", "edge/secret"},
		thirdParty: []string{"github.com/golang-jwt/jwt", "golang.org/x/oauth2", "golang.org/x/sync"},
	},
	"node/push/native/providertest": {thirdParty: []string{"github.com/golang-jwt/jwt"}},
	"node/push/web": {
		module:     []string{"clients/wire", "node/push/queue"},
		thirdParty: []string{"github.com/ergochat/webpush-go", "github.com/golang-jwt/jwt", "golang.org/x/sync"},
	},
	"node/push/web/pushtest": {},
	"edge/filestore": {
		module: []string{
			"internal/displaytext", "actors/link", "clients/wire", "internal/repeats", "internal/bucket",
		},
		thirdParty: []string{"github.com/prometheus/client_golang", "golang.org/x/sync"},
	},
	"edge/pusher": {
		module:     []string{"actors/link", "clients/wire", "edge"},
		thirdParty: []string{"github.com/prometheus/client_golang", "golang.org/x/sync", "golang.org/x/time/rate"},
	},
	"edge/request": {
		module: []string{
			"internal/displaytext", "actors/chat/locks", "actors/directory/query", "actors/link", "actors/presence",
			"clients/wire",
			"actors/chat/search/query", "edge/publish", "edge/grants", "internal/config", "actors/notify/rule",
		},
		thirdParty: []string{"google.golang.org/protobuf", "github.com/google/uuid", "github.com/oklog/ulid"},
	},
	"edge/demo/assistant": {module: []string{"clients/go/backend"}},
	"edge/demo/sample": {
		module: []string{"clients/go/backend", "clients/wire"}, thirdParty: []string{"github.com/oklog/ulid"},
	},
	"edge/ui":                {module: []string{"clients/js"}, thirdParty: []string{"github.com/klauspost/compress"}},
	"edge/transport/tlsconn": {module: []string{"internal/nonblock"}},
	"edge/transport/conn": {
		module: []string{
			"actors/link", "clients/wire", "edge/transport/netpoll", "edge/transport/workers", "internal/nonblock",
		},
		thirdParty: []string{"github.com/coder/websocket", "google.golang.org/protobuf"},
	},
	"edge/grants": {
		module: []string{"actors/link", "clients/wire"}, thirdParty: []string{"google.golang.org/protobuf"},
	},
	"edge/admission": {module: []string{"actors/link", "internal/codel"}},
	"edge/hub": {
		module: []string{
			"actors/link", "actors/tracing", "clients/wire", "edge/admission", "edge/transport/conn", "edge/hub",
		},
		thirdParty: []string{
			"github.com/asynkron/protoactor-go/actor", "github.com/asynkron/protoactor-go/eventstream",
			"google.golang.org/protobuf",
		},
	},
	"edge/feature/watch":   edgeFeature(),
	"edge/feature/rooms":   edgeFeature("edge/feature/watch"),
	"edge/feature/chat":    edgeFeature("edge/feature/watch", "edge/feature/rooms", "actors/chat/unread"),
	"edge/feature/lobby":   edgeFeature("actors/directory/query", "edge/pipeline"),
	"edge/feature/bots":    edgeFeature(),
	"edge/feature/members": edgeFeature("actors/chat/search/query"),
	"edge/feature/catalog": edgeFeature(),
	"edge/feature/archive": {
		module:     edgeFeature("actors/chat/archive", "actors/chat/unread", "actors/account").module,
		thirdParty: []string{"google.golang.org/protobuf", "github.com/go-faster/jx"},
	},
	"edge/feature/profiles": edgeFeature("edge/feature/rooms"),
	"edge/feature/online": {
		module:     edgeFeature("edge/feature/watch", "edge/feature/rooms").module,
		thirdParty: []string{"google.golang.org/protobuf", "golang.org/x/text/collate", "golang.org/x/text/language"},
	},
	"edge/feature/chatsync": {
		module:     edgeFeature("edge/feature/chat", "edge/feature/profiles", "actors/notify/rule").module,
		thirdParty: []string{"google.golang.org/protobuf", "github.com/cespare/xxhash"},
	},
	"edge/pipeline": edgeFeature("actors/chat/search/query", "edge/feature/catalog", "edge/hooks", "edge/gametoken"),
	"edge/session": edgeFeature(
		"edge/feature/watch", "edge/feature/rooms", "edge/feature/chat", "edge/feature/lobby", "edge/auth",
		"edge/gametoken", "actors/tracing", "edge/feature/online",
		"edge/pipeline", "edge/feature/profiles", "edge/feature/chatsync", "edge/admission",
	),
	"edge": {
		module: []string{
			"internal/config", "internal/nonblock", "edge", "actors/link", "actors/presence", "actors/tracing",
			"clients/wire",
			"clients/js", "internal/repeats", "internal/apidocs", "actors/domain",
		},
		thirdParty: []string{
			"github.com/coder/websocket", "github.com/golang-jwt/jwt", "github.com/MicahParks/",
			"github.com/prometheus/client_golang", "github.com/go-faster/jx",
			"github.com/danielgtaylor/huma", "google.golang.org/protobuf", "golang.org/x/sys", "golang.org/x/time/rate",
			"golang.org/x/net/idna", "golang.org/x/sync", "github.com/google/uuid", "github.com/oklog/ulid",
		},
	},
	"clients/wire/internal/apigen": {module: []string{"clients/wire", "internal/apidocs"}},
	"clients/wire": {
		thirdParty: []string{"google.golang.org/protobuf", "github.com/go-faster/jx"},
		module:     []string{"clients/wire"},
	},
	"clients/js":     {},
	"clients/csharp": {},
	"clients/go": {
		module:     []string{"clients/wire", "clients/go/internal"},
		thirdParty: []string{"github.com/coder/websocket", "github.com/google/uuid", "google.golang.org/protobuf"},
	},
	"clients/go/backend": {
		module: []string{"clients/go/internal"},
		thirdParty: []string{
			"github.com/golang-jwt/jwt", "github.com/standard-webhooks/standard-webhooks", "github.com/google/uuid",
		},
	},
	"docs/examples": {module: []string{"clients/go/backend"}},
	// Only node wires edge and core.
	"node": {
		module: []string{
			"node", "edge", "actors", "cluster", "persistence", "clients/wire", "internal/nonblock", "internal/bucket",
			"clients/go/backend", "internal/aligned", "internal/config", "internal/displaytext",
		},
		thirdParty: []string{
			"github.com/danielgtaylor/huma", "github.com/prometheus/client_golang", "github.com/prometheus/procfs",
			"go.opentelemetry.io/otel", "golang.org/x/sync", "golang.org/x/time",
		},
	},
	"node/attachments": {
		module:     []string{"actors", "persistence", "internal/bucket"},
		thirdParty: []string{"golang.org/x/sync"},
	},
	"node/durable": {
		module:     []string{"actors", "cluster", "persistence"},
		thirdParty: []string{"github.com/cockroachdb/pebble/v2/vfs"},
	},
	"node/backups": {
		module: []string{
			"actors/domain", "actors/erasure", "actors/inventory", "actors/ledger", "actors/link", "actors/presence",
			"actors/row", "actors/chat", "internal/bucket", "node/owner", "persistence",
		},
		thirdParty: []string{"filippo.io/age", "golang.org/x/sync", "golang.org/x/time", "google.golang.org/protobuf"},
	},
	"node/allocation": {},
	"node/capacity":   {},
	"node/rebalance":  {},
	"node/owner":      {module: []string{"internal/bucket", "persistence"}, thirdParty: []string{"golang.org/x/time"}},
	"node/recovery": {
		module: []string{
			"actors/ledger", "actors/link", "cluster/meta", "internal/bucket", "node/attachments", "node/backups",
			"node/peers", "node/owner", "persistence", "actors/chat/schema", "clients/wire",
		},
		thirdParty: []string{"golang.org/x/sync", "golang.org/x/time"},
	},
	"node/usage": {
		module: []string{
			"actors/chat", "actors/domain", "actors/files", "actors/kernel", "actors/link", "actors/row",
			"clients/wire", "cluster/stream", "persistence",
		},
		thirdParty: []string{"github.com/prometheus/client_golang"},
	},
	"node/peers": {
		module: []string{
			"actors", "cluster", "persistence", "edge/transport/listen", "edge/secret", "internal/aligned",
			"node/rebalance",
		},
		thirdParty: []string{"google.golang.org/protobuf"},
	},
	"lab": {
		module: []string{
			"lab", "node", "actors", "cluster", "persistence", "clients", "edge/auth", "node/push/web/pushtest",
			"internal/progress",
		},
		thirdParty: []string{""},
	},
	"test":         {module: []string{"test", "clients"}, thirdParty: []string{""}},
	"lab/balancer": {},
	"lab/launch":   {},
	"lab/clusterdemo": {
		module: []string{
			"actors/link", "clients/go/backend", "clients/wire", "edge/auth", "edge/console", "edge/ui", "lab/balancer",
			"lab/launch", "node", "internal/config",
		},
		thirdParty: []string{"golang.org/x/text"},
	},
	"test/testkit": {
		module: []string{
			"lab/launch", "test/testkit", "node", "persistence", "edge/auth", "node/push/web/pushtest",
			"internal/bucket",
		},
		thirdParty: []string{"github.com/chromedp", "github.com/coder/websocket", "github.com/aws/aws-sdk-go-v2/aws"},
	},
	"test/testkit/simtest":     {},
	"test/testkit/virtualtime": {},
	"test/testkit/leaks":       {thirdParty: []string{"go.uber.org/goleak"}},
	"test/testkit/wait":        {},
	"test/testkit/rawsocket": {
		module:     []string{"test/testkit/wait", "clients/wire"},
		thirdParty: []string{"github.com/coder/websocket"},
	},
	"cmd/muster": {
		module: []string{
			"internal/progress",
			"node", "lab", "persistence", "cluster", "clients", "actors/link", "actors/presence", "actors/row", "edge",
			"actors/inventory", "actors/chat/archive", "actors/chat/schema", "cmd/muster", "internal/bucket",
			"actors/account", "internal/config",
			"actors/chat", "actors/domain", "actors/erasure", "actors/kernel", "actors/ledger", "internal/displaytext",
		},
		thirdParty: []string{""},
	},
}

// edgeFeature returns the rule for a feature of the edge node that builds on the given packages.
func edgeFeature(uses ...string) rule {
	return rule{
		module: append(uses,
			"actors/link", "actors/presence", "clients/wire", "edge/transport/conn", "edge/hub", "edge/publish",
			"edge/request", "edge/grants"),
		thirdParty: []string{"google.golang.org/protobuf"},
	}
}

// generic lists the packages that know no feature, each with all that it may depend on, directly or indirectly.
var generic = map[string][]string{
	"actors/kernel": {"actors/domain", "clients/wire"},
	"actors/shard": {
		"actors/domain", "actors/kernel", "actors/link", "actors/row", "actors/row/internal/codec", "actors/tracing",
		"actors/shard/rowcache", "clients/wire", "internal/aligned", "internal/codel", "persistence/packed",
	},
	"edge/hub": {
		"actors/link", "actors/tracing", "clients/wire", "edge/admission", "edge/transport/conn",
		"edge/transport/netpoll", "edge/transport/workers",
		"edge/transport/tlsconn", "internal/codel", "internal/nonblock",
	},
}
