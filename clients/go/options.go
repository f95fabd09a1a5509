package muster

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"math"
	mathrand "math/rand/v2"
	"net/http"
	neturl "net/url"
	"slices"
	"strings"
	"time"

	"muster/clients/wire"
)

// Options configures a Client. Token or TokenFunc is required.
type Options struct {
	// Token is a JWT for the user.
	Token string
	// TokenFunc, if set, returns a token whenever one is needed: on the first connect, before the current token
	// expires, and with backoff after the server rejects one.
	TokenFunc func(ctx context.Context) (string, error)
	// DeviceID identifies the installation and must match [A-Za-z0-9._@+=-]{1,128}. Keep it stable between runs. The
	// default is random. If another client connects with the same ID, it takes over and this one stops with a
	// *CloseError, so only one instance of a program processes the outbox.
	DeviceID string
	// ShareDevice keeps this client running when another one uses its DeviceID, as browser tabs do. This client adds a
	// suffix to its ID (see Session.Device), and both receive every outbox entry.
	ShareDevice bool
	// Class is desktop, mobile, web, tv or bot. Default: desktop.
	Class string
	// Watch lists the users to watch on connect.
	Watch []string
	// Contacts also watches every contact that the user can see, and follows additions and removals.
	Contacts bool
	// Rooms lists the rooms to enter on connect. See Client.Room.
	Rooms []RoomOptions
	// Conversations maintains the list of the user's persistent rooms and subscribes to their messages. See
	// Client.ConversationList.
	Conversations bool
	// Outbox, if not nil, makes this device read the user's outbox from the stored position. See Client.Outbox. Muster
	// then keeps entries for the device until Client.ForgetDevice or until it stays away for 30 days, so also set
	// DeviceID. Use new(MemoryPosition) if the position need not survive a restart.
	Outbox PositionStore
	// Queue, if not nil, keeps the commands that have no result yet across restarts, for example in a QueueDir. Dial
	// sends those of its app and user again. Without it, they are lost when the program ends. It also keeps a
	// sign-out until the server has confirmed it.
	Queue QueueStore
	// Grace, if not nil, overrides how long the user stays online after losing the connection.
	Grace *time.Duration
	// Strict makes a server before 0.7 reject fields that it would ignore. Later ones always do.
	Strict bool
	// Inactive starts the session in the background. See Client.SetInactive. With the class mobile and
	// without Idle, the device is then away until the first input.
	Inactive bool
	// Idle returns the time since the user's last input. Default: the time since Client.Activity or Dial.
	Idle func() time.Duration
	// Name identifies the program in muster explain, in up to 64 bytes. Default: muster-go.
	Name string
	// Wait makes Dial retry with backoff until it has connected and read Queue, or its context ends. Otherwise Dial
	// tries once.
	Wait bool
	// Backoff sets the delay between connection attempts, and between retries.
	Backoff Backoff
	// Timeout limits one connection attempt, from dialing to the connect reply. Default: 10 s.
	Timeout time.Duration
	// UploadStall is how long an upload can make no progress before it is tried again. Default: 60 s.
	UploadStall time.Duration
	// Header is sent with the WebSocket handshake.
	Header http.Header
	// HTTPClient performs the WebSocket handshake. Configure dial hooks, proxies and TLS in its Transport, which also
	// uploads files. Default: http.DefaultClient.
	HTTPClient *http.Client
	// Logger records connects, disconnects and retries. Default: no logging.
	Logger *slog.Logger

	// OnError receives the errors that have no caller: of TokenFunc and of attempts to connect, of subscriptions that the
	// client restores, of Queue and of restored commands, of calls that are still being retried after several failures,
	// and the reason why the client gave up. It runs like the callbacks below.
	OnError func(error)
	// OnConnection is called for each connect, disconnect and failed attempt, and when the client gives up. OnTyping
	// receives typing indicators, OnSelf changes to the user's own presence, OnContact contact changes from either user
	// or any device, and OnCast casts in entered rooms. The callbacks run one at a time, in order, on one goroutine.
	// They can call any method except Bye and Close.
	OnConnection func(Connection)
	OnTyping     func(Typing)
	OnSelf       func(Self)
	OnContact    func(Contact)
	OnCast       func(Cast)
	OnPiece      func(Piece) // receives the chunks of streamed messages in entered rooms
	// OnAlert receives the new messages that should notify the user, after their blocks, mutes, levels and quiet hours.
	// Show each unless its conversation is on screen. It needs Conversations.
	OnAlert func(*wire.Alert)
}

// Connection describes a change of the connection, for Options.OnConnection.
type Connection struct {
	Up      bool
	Session Session
	Err     error         // why the connection was lost or the attempt failed
	RetryIn time.Duration // the minimum time until the next attempt; 0 if the client gave up, and with ErrBackground
}

// Backoff configures exponential backoff with full jitter. The delay before attempt n is what the server requested,
// plus a random time of up to min(Max, Min·2ⁿ).
type Backoff struct {
	Min time.Duration // default 200 ms
	Max time.Duration // default 20 s
}

// limit returns Min after n doublings, up to Max.
func (b Backoff) limit(n int) time.Duration {
	return time.Duration(min(float64(b.Max), math.Ldexp(float64(b.Min), n)))
}

// wait returns the delay before attempt n, counted from 0. r is a random number in [0, 1).
func (b Backoff) wait(n int, atLeast time.Duration, r float64) time.Duration {
	// Many clients receive the same retry delay. Add the jitter to it, so that none retries early.
	return atLeast + time.Duration(r*float64(b.limit(n)))
}

func (b Backoff) random(n int, atLeast time.Duration) time.Duration {
	return b.wait(n, atLeast, mathrand.Float64())
}

func (o Options) fillDefaults() Options {
	o.DeviceID = cmp.Or(o.DeviceID, rand.Text())
	o.Class = cmp.Or(o.Class, wire.DeviceClass_DEVICE_CLASS_DESKTOP.Name())
	o.Name = cmp.Or(o.Name, "muster-go")
	o.Timeout = cmp.Or(o.Timeout, 10*time.Second)
	o.Backoff.Min = cmp.Or(o.Backoff.Min, 200*time.Millisecond)
	o.Backoff.Max = cmp.Or(o.Backoff.Max, 20*time.Second)
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	o.HTTPClient = cmp.Or(o.HTTPClient, http.DefaultClient)
	return o
}

// withDefaults is fillDefaults, and also checks the options for Dial.
func (o Options) withDefaults() (Options, error) {
	o = o.fillDefaults()
	switch {
	case o.Token == "" && o.TokenFunc == nil:
		return o, errors.New("muster: Options.Token or Options.TokenFunc is required")
	case !wire.ValidID(o.DeviceID):
		return o, fmt.Errorf("muster: %q is not a valid DeviceID", o.DeviceID)
	case wire.ParseDeviceClass(o.Class) == 0:
		return o, fmt.Errorf("muster: Class %q must be desktop, mobile, web, tv or bot", o.Class)
	case len(o.Name) > wire.MaxClient:
		return o, fmt.Errorf("muster: Name is longer than %d bytes", wire.MaxClient)
	}
	for _, r := range o.Rooms {
		if err := r.check(); err != nil {
			return o, err
		}
	}
	return o, checkUsers(o.Watch)
}

func checkUsers(ids []string) error {
	for _, id := range ids {
		if !wire.ValidUser(id) {
			return fmt.Errorf("muster: %q is not a valid user id", id)
		}
	}
	return nil
}

// checkURL rejects an address to which no attempt could connect.
func checkURL(address string) error {
	u, err := neturl.Parse(address)
	if err != nil || u.Host == "" || !slices.Contains([]string{"ws", "wss", "http", "https"}, u.Scheme) {
		return fmt.Errorf("muster: the URL %q must have the form ws(s)://host[:port][/v1/ws]", publicURL(address))
	}
	return nil
}

// socketURL adds the default scheme and path to a URL that lacks them. It accepts ws, wss, http and https.
func socketURL(url string) string {
	scheme, rest, ok := strings.Cut(url, "://")
	if !ok {
		scheme, rest = "ws", url
	}
	if !strings.Contains(rest, "/") || strings.HasSuffix(rest, "/") && strings.Count(rest, "/") == 1 {
		rest = strings.TrimSuffix(rest, "/") + wire.Path
	}
	return scheme + "://" + rest
}

// publicURL returns a URL without the parts that can hold a secret.
func publicURL(address string) string {
	u, err := neturl.Parse(address)
	if err != nil {
		return ""
	}
	u.User, u.RawQuery = nil, ""
	return u.String()
}
