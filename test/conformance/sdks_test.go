package conformance

import (
	"flag"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"muster/test/testkit"
)

var (
	sdkFlag     = flag.String("sdk", "", "test only these SDKs, separated by commas")
	adapterFlag = flag.String("adapter", "", "test this adapter `command` instead of the SDKs in the table")
	commitFlag  = flag.String("commit", "", "test the SDKs of this `commit` instead of those in the checkout")
)

// sdkSpec says how to build and run an SDK's adapter. In both commands, $ROOT holds the SDKs' sources, $BIN is the
// checkout's directory bin, and $TMP is an empty directory.
type sdkSpec struct {
	name, build, run string
	cache            bool   // the SDK must have the option cache, whatever its adapter says
	without          []part // the parts of the guide that the SDK leaves out by design

	connectsAfterRead bool // the SDK returns no client until it has read the stored queue

	plainSocket []string // the stories that start their clients with the option plain_socket
}

// nativeOmissions are the parts that an SDK for phones does not need.
var nativeOmissions = []part{sharedTabs}

// beyondURLSession are the stories that Linux's URLSession can't play.
var beyondURLSession = slices.Concat(
	// It reports every close code from 4000 on as 1003, and drops the frames that arrive with a close. Here the proxy
	// closes the socket right behind the disconnect push, so neither has the code.
	namesOf(otherAppsTokenAtReconnect, otherUsersTokenAtReconnect, reconnectsAfterTemporaryCodes,
		refusalFailsCallsForGood, refusedMessageStays, replacedSessionKeepsCalls, tokenProblemsAreReported),
	// It needs frames of at most 4 KiB, to which the server shrinks its pages. These stories depend on full pages, or
	// would take minutes without them.
	namesOf(timelineStories, longThread, forwarding, gapOfTwoPages, noNeedlessAck, interruptedSync, retention, longGap),
)

var sdkTable = []sdkSpec{
	{name: "js", cache: true, run: "node $ROOT/clients/js/conformance/main.js"},
	{name: "react", cache: true, run: "node $ROOT/clients/js/conformance/main.js --react"},
	{
		// Each iterator reads the log at its own pace, so it has no use for missedOnce.
		name: "go", without: []part{missedOnce, unsentWork},
		connectsAfterRead: true,
		build:             "go build -C $ROOT -o $TMP/adapter ./test/conformance/adapters/go", run: "$TMP/adapter",
	},
	{
		name: "csharp", without: []part{unsentWork},
		build: "mcs -warnaserror -r:System.Net.Http -out:$TMP/adapter.exe " +
			"-recurse:$ROOT/clients/csharp/Runtime/*.cs -recurse:$ROOT/test/conformance/adapters/csharp/*.cs",
		run: "mono $TMP/adapter.exe",
	},
	{
		name: "dart", cache: true,
		build: "$BIN/dart/bin/dart --suppress-analytics compile kernel -o $TMP/adapter.dill " +
			"--packages=$ROOT/clients/dart/tool/package_config.json $ROOT/clients/dart/conformance/main.dart",
		run: "$BIN/dart/bin/dart --enable-asserts $TMP/adapter.dill",
	},
	{
		name: "kotlin", cache: true, without: nativeOmissions,
		build: "sh $ROOT/clients/kotlin/conformance/build.sh $TMP", run: "$TMP/adapter",
	},
	{
		name: "swift", cache: true, without: nativeOmissions, plainSocket: beyondURLSession,
		build: "sh $ROOT/clients/swift/conformance/build.sh $TMP", run: "$TMP/adapter",
	},
}

// sdk is an SDK under test. Its adapter starts with the first run that needs it.
type sdk struct {
	name    string
	without []part
	adapter func() (*adapter, error)
}

// selectSDKs returns the SDKs that the flags select. Their adapters stop when the test ends.
func selectSDKs(t *testing.T) (sdks []*sdk) {
	root := testkit.Path(".")
	if *commitFlag != "" {
		root = extractSDKs(t, *commitFlag)
	}
	if *adapterFlag != "" {
		return []*sdk{newSDK(t, root, sdkSpec{name: "adapter", run: *adapterFlag})}
	}
	for _, spec := range sdkTable {
		if *sdkFlag == "" || slices.Contains(strings.Split(*sdkFlag, ","), spec.name) {
			sdks = append(sdks, newSDK(t, root, spec))
		}
	}
	if len(sdks) == 0 {
		t.Fatalf("no SDK is called %s", *sdkFlag)
	}
	return sdks
}

// extractSDKs copies the SDKs and adapters of a commit to a directory.
func extractSDKs(t *testing.T, commit string) (dir string) {
	const script = `set -e
		git archive -o "$1/sdks.tar" "$2"
		tar -x -C "$1" -f "$1/sdks.tar"
		ln -s "$PWD/clients/js/node_modules" "$1/clients/js/"`
	dir = t.TempDir()
	cmd := exec.Command("sh", "-c", script, "sh", dir, commit)
	cmd.Dir = testkit.Path(".")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("extracting the SDKs of %s: %v\n%s", commit, err, out)
	}
	return dir
}

func newSDK(t *testing.T, root string, spec sdkSpec) *sdk {
	dir := t.TempDir()
	variables := strings.NewReplacer("$ROOT", root, "$BIN", testkit.Path("bin"), "$TMP", dir)
	expand := func(command string) (args []string) {
		for arg := range strings.FieldsSeq(command) {
			args = append(args, variables.Replace(arg))
		}
		return args
	}
	// The table describes the SDKs of the checkout. For others, the suite goes by what the adapter announces.
	isListed := *adapterFlag == "" && *commitFlag == ""
	return &sdk{name: spec.name, without: spec.without, adapter: sync.OnceValues(func() (*adapter, error) {
		if build := expand(spec.build); len(build) > 0 {
			if out, err := exec.Command(build[0], build[1:]...).CombinedOutput(); err != nil {
				return nil, fmt.Errorf("%s: %w\n%s", spec.build, err, out)
			}
		}
		a, err := startAdapter(dir, expand(spec.run))
		if err == nil {
			a.cache = (a.cache || spec.cache) && offlineCache.isSelected()
			a.sharedStorage = a.sharedStorage && sharedTabs.isSelected()
			a.breakable = a.breakable || isListed
			a.storedSignOut = a.storedSignOut || isListed
			a.latestRevision = isListed
			a.unsent = a.unsent || (isListed && !slices.Contains(spec.without, unsentWork))
			a.connectsAfterRead = spec.connectsAfterRead
			a.plainSocket = spec.plainSocket
			t.Cleanup(a.stop)
		}
		return a, err
	})}
}
