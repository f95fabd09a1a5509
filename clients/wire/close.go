package wire

import "fmt"

// CloseCode is a WebSocket close status. Clients should reconnect after 4000 to 4499, but not after 4500 to 4999.
type CloseCode uint16

const (
	CloseInternal        CloseCode = 4000
	CloseUnknownCommand  CloseCode = 4001
	CloseDecode          CloseCode = 4002
	CloseBeforeConnect   CloseCode = 4003
	CloseAlready         CloseCode = 4005
	CloseRateLimited     CloseCode = 4008
	CloseSlow            CloseCode = 4010
	CloseDrain           CloseCode = 4011
	CloseNoPong          CloseCode = 4012
	CloseTokenExpired    CloseCode = 4013
	CloseNoConnect       CloseCode = 4015
	CloseCutOff          CloseCode = 4016
	CloseUnauthorized    CloseCode = 4504
	CloseRevoked         CloseCode = 4505
	CloseDeviceLimit     CloseCode = 4506
	CloseNotPermitted    CloseCode = 4507
	CloseAbuse           CloseCode = 4508
	CloseReplaced        CloseCode = 4510
	CloseVersionMismatch CloseCode = 4512
)

// Grace is the grace period that a session gets when its socket closes.
type Grace uint8

const (
	GraceNone    Grace = iota // there was no session, or it ends immediately
	GraceSilence              // 15 s, the same as for an unresponsive client
	GraceDrain                // 60 s
	GraceKept                 // the session continues on another socket
)

var graces = [...]string{"none", "15 s", "60 s", "session continues"}

func (g Grace) String() string { return graces[g] }

// CloseInfo describes a close code. docs/reference/errors.md is generated from these values.
type CloseInfo struct {
	Code    CloseCode
	Reason  string // sent in the close frame and in the disconnect push
	Grace   Grace
	Meaning string
	Do      string
}

var closes = []CloseInfo{
	{CloseInternal, "internal", GraceSilence, "internal server error", "Reconnect."},
	{CloseUnknownCommand, "unknown_command", GraceSilence, "the client sent an unrecognized command without an `id`",
		"Fix the client, then reconnect."},
	{CloseDecode, "decode", GraceSilence,
		"a frame was not valid JSON or UTF-8, was too large, had too many lines or was nested too deeply",
		"Fix the client, then reconnect."},
	{CloseBeforeConnect, "before_connect", GraceNone, "the client sent another command before `connect`",
		"Send `connect` first when you reconnect."},
	{CloseAlready, "already_connected", GraceSilence, "the client sent a second `connect` on the same socket",
		"Reconnect, and send only one `connect` per socket."},
	{CloseRateLimited, "rate_limited", GraceSilence,
		"the client ignored `RATE_LIMITED` errors and sent three times the allowed rate, or its `connect` got `BUSY`",
		"Reconnect after `retry_after_ms`, and send fewer commands."},
	{CloseSlow, "slow", GraceSilence, "the client's send queue was full and the client read nothing for 5 seconds",
		"Reconnect and resume the session."},
	{CloseDrain, "drain", GraceDrain, "the node is shutting down", "Reconnect to any node and resume the session."},
	{CloseNoPong, "no_pong", GraceSilence, "the client did not answer a ping within 10 seconds",
		"Reconnect and resume the session."},
	{CloseTokenExpired, "token_expired", GraceSilence, "the token expired and the client did not refresh it",
		"Get a new token, then reconnect. If you cannot get one, stop reconnecting."},
	{CloseNoConnect, "no_connect", GraceNone,
		"the client did not send `connect` within 5 seconds of opening the socket",
		"Reconnect."},
	{CloseCutOff, "cut_off", GraceDrain, "the node cannot reach the user's shard",
		"Reconnect, to another node if possible."},
	{CloseUnauthorized, "unauthorized", GraceNone, "the server rejected the token",
		"Don't reconnect with this token. Get a new one, which may require the user to sign in again."},
	{CloseRevoked, "revoked", GraceNone,
		"your backend disconnected, banned or erased the user, or revoked their token",
		"Don't reconnect. Tell the user that they were signed out."},
	{CloseDeviceLimit, "device_limit", GraceNone, "the user has too many connected devices",
		"Ask the user to sign out on another device."},
	{CloseNotPermitted, "permission_denied", GraceNone, "the token does not allow this connection",
		"Don't reconnect with this token."},
	{CloseAbuse, "abuse", GraceNone, "the client violated the protocol too often", "Don't reconnect."},
	{CloseReplaced, "replaced", GraceKept, "a newer socket took over the session",
		"If this client opened the newer socket, ignore the close. Otherwise another tab or process has the " +
			"session. Don't resume it. Start a new session when the user returns to this client."},
	{CloseVersionMismatch, "version", GraceNone, "the server does not support the client's protocol version",
		"Update the client."},
}

// CloseCodes returns all close codes in ascending order. The caller must not modify the result.
func CloseCodes() []CloseInfo { return closes }

// Info returns the code's description, and whether this version knows the code.
func (c CloseCode) Info() (CloseInfo, bool) {
	for _, i := range closes {
		if i.Code == c {
			return i, true
		}
	}
	return CloseInfo{Code: c, Reason: fmt.Sprintf("code_%d", c), Grace: GraceSilence}, false
}

// Reason returns the reason text for the close frame.
func (c CloseCode) Reason() string {
	i, _ := c.Info()
	return i.Reason
}

// Reconnect reports whether the client should reconnect. It is true for every code outside 4500 to 4999,
// including the standard WebSocket codes (1000 to 1015).
func (c CloseCode) Reconnect() bool { return c < 4500 || c > 4999 }

func (c CloseCode) String() string { return fmt.Sprintf("%d %s", uint16(c), c.Reason()) }
