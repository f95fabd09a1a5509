package wire

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Bounds that the server and the SDKs share.
const (
	// MaxFrame is the most bytes of a client's WebSocket message.
	MaxFrame = 64 << 10
	// MaxReply is the most bytes of a server's. The longest answers a connect: MaxRooms full rooms, each with 200 occupants
	// whose ids and infos are as long as they may be, make 25 MB.
	MaxReply = 32 << 20
	// MaxRooms is the most rooms of a session.
	MaxRooms = 100
	// MaxLines is the most commands or replies in one frame.
	MaxLines = 64
	// MaxConversations is the most of one reply to conversations.
	MaxConversations = 100
	// MaxScheduled is the maximum number of a user's scheduled messages, and of those on one page.
	MaxScheduled = 100
	// DirectKind is the kind of the rooms that two users have for themselves.
	DirectKind = "direct"
	// MaxRoomKind is the most bytes of the kind of a room that lasts.
	MaxRoomKind = 32
	// MaxPublic is the most bytes of the public part of a room's document, MaxDocument of each other.
	MaxPublic   = 2 << 10
	MaxDocument = 16 << 10
	// MaxSlow is the most ms that may have to pass between two messages of a member.
	MaxSlow = 3_600_000
	// MinKeepMs to MaxKeepMs is how long a room can keep its log, MinKeepBytes to MaxKeepBytes how much of it.
	MinKeepMs    = 60_000
	MaxKeepMs    = 3650 * 86_400_000
	MinKeepBytes = 1 << 20
	MaxKeepBytes = 1 << 40
	// MaxMembers is the most members that an application can let a room have.
	MaxMembers = 100_000
	// MaxHistories is the most rooms in one histories.
	MaxHistories = 50
	// MaxReactionKey is the most bytes of the key of a reaction.
	MaxReactionKey = MaxEmoji
	// MaxGrown is the most bytes of the text of a message that grows.
	MaxGrown = 64 << 10
	// MaxMembersPage is the most members in one reply to room.members.
	MaxMembersPage = 1000
	// MaxDepth is how deep the JSON of a line may nest.
	MaxDepth = 32
	// MaxRawDepth is how deep the application's JSON inside a field may nest: MaxDepth less the deepest place of such a
	// field, an occupant's info in the answer to connect.
	MaxRawDepth = MaxDepth - 6
	// MaxWatch is the most ids in one connect, watch or query.
	MaxWatch = 1000
	// MaxID is the most bytes of the id of a user, device or room.
	MaxID = 128
	// MaxText is the most characters of a status text.
	MaxText = 128
	// MaxEmoji is the most bytes of a status emoji. The longest standard sequences have 35.
	MaxEmoji = 64
	// MaxName is the maximum number of characters in a profile's name, and in a room's title in a notification.
	MaxName = 100
	// MaxPicture and MaxProfileData are the maximum sizes of a profile's picture URL and data, in bytes.
	MaxPicture     = 1 << 10
	MaxProfileData = 1 << 10
	// MaxProfiles is the maximum number of users in each list of the command profiles.
	MaxProfiles = 200
	// MaxProfileWatches is the maximum number of profiles that one session can watch.
	MaxProfileWatches = 5000
	// MaxClaimID is the most bytes of a claim's id.
	MaxClaimID = 64
	// MaxActivity is the most bytes of a claim's activity.
	MaxActivity = 2 << 10
	// MaxInfo is the most bytes of an occupant's info.
	MaxInfo = 1 << 10
	// MaxClient is the most bytes of connect.client.
	MaxClient = 64
	// MaxBody is the most bytes of the body of a publish.
	MaxBody = 16 << 10
	// MaxMentions is the most members whom a message in a room can mention, MaxPreview the most characters that lists show of it.
	MaxMentions = 50
	MaxPreview  = 256
	// MaxFiles is the maximum number of files in a message.
	MaxFiles = 10
	// MaxFileSize is the largest file, in bytes, that S3 accepts in one request.
	MaxFileSize = 5 << 30
	// MaxFileName and MaxFileType are the maximum lengths of a file's name and media type, in bytes.
	MaxFileName = 255
	MaxFileType = 127
	// MaxCast is the most bytes of the body of a cast, MaxCastTo of one for a single user, MaxCastKey of its key.
	MaxCast    = 1 << 10
	MaxCastTo  = 8 << 10
	MaxCastKey = 32
	// MaxCollapseKey is the most bytes of publish.collapse_key.
	MaxCollapseKey = 64
	// MaxBlock is the most ids in one block.
	MaxBlock = 100
	// MaxContactsPage is the most rows of one reply to contacts.
	MaxContactsPage = 500
	// MaxProvider is the most bytes of device.provider, MaxPushToken of device.token.
	MaxProvider  = 32
	MaxPushToken = 4 << 10
	// OutboxWindow is the most entries that a device is given before it acks.
	OutboxWindow = 256
	// AckEvery is how many entries a device may process before it acks.
	AckEvery = 64
	// Path is where the server takes WebSockets, Subprotocol what it speaks there.
	Path        = "/v1/ws"
	Subprotocol = "muster.v1.json"
	// StreamPath is where it serves sessions without a WebSocket, CommandPath commands without a session.
	StreamPath  = "/v1/sse"
	CommandPath = "/v1/command"
)

// Times that the server and the SDKs share.
const (
	// MinTTL and MaxTTL bound every ttl_ms that is not 0; OutboxTTL stands for 0 in publish and notify_when.
	MinTTL    = 10 * time.Second
	MaxTTL    = 30 * 24 * time.Hour
	OutboxTTL = 7 * 24 * time.Hour
	// ClientIDAge is how old the time inside a client id may be, ClientIDAhead how far ahead.
	ClientIDAge   = 24 * time.Hour
	ClientIDAhead = 10 * time.Minute
)

var idBytes = func() (t [256]bool) {
	for _, c := range "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._@+=-" {
		t[c] = true
	}
	return
}()

// WantUser says what ValidUser wants.
const WantUser = "must be 1 to 128 bytes of printable text with no leading or trailing space"

// ErasedUser replaces the sender of an outbox entry when that user is erased. It is not a valid user ID.
const ErasedUser = "."

// ValidUser reports whether s can name a user: printable text of 1 to MaxID bytes, without a blank at either end, not . or .., which
// no path can hold. Ids are compared by bytes; nothing is normalised. The character that decoders write for what they cannot read
// is in none: it would make one user of several.
func ValidUser(s string) bool {
	if ValidID(s) {
		return s != "." && s != ".."
	}
	if s == "" || len(s) > MaxID || !utf8.ValidString(s) {
		return false
	}
	for _, r := range s {
		if !unicode.IsGraphic(r) || r == utf8.RuneError {
			return false
		}
	}
	first, _ := utf8.DecodeRuneInString(s)
	last, _ := utf8.DecodeLastRuneInString(s)
	return !unicode.IsSpace(first) && !unicode.IsSpace(last)
}

// Beside makes an id for a client whose application gives the id of one device to several, such as to all tabs of a
// browser: "=" and 16 hex digits after the first 100 bytes.
func Beside(device string) string { return fmt.Sprintf("%s%016x", stem(device), rand.Uint64()) }

func stem(device string) string { return device[:min(len(device), 100)] + "=" }

// OfDevice reports whether id names a device, or one Beside it.
func OfDevice(id, device string) bool {
	tab, ok := strings.CutPrefix(id, stem(device))
	return id == device || ok && len(tab) == 16 && strings.Trim(tab, "0123456789abcdef") == ""
}

// ValidID reports whether s can name an app, device or room: [A-Za-z0-9._@+=-]{1,128}. Every build takes such users, too.
func ValidID(s string) bool {
	if len(s) == 0 || len(s) > MaxID {
		return false
	}
	for i := 0; i < len(s); i++ {
		if !idBytes[s[i]] {
			return false
		}
	}
	return true
}
