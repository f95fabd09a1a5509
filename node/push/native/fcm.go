package native

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/jwt"
	"golang.org/x/sync/singleflight"

	"muster/clients/wire"
	"muster/node/push/queue"
)

const (
	fcmScope = "https://www.googleapis.com/auth/firebase.messaging"

	// Google's rules for retries.
	afterQuota      = time.Minute
	afterGoogleDown = 10 * time.Second

	// FCM answers THIRD_PARTY_AUTH_ERROR for an iOS device if the project lacks Apple's key. Android devices still
	// work then, so the service stops only if this many devices get that answer with no success in between.
	thirdPartyLimit = 3
)

// installationID matches a Firebase installation ID. A registration token is much longer.
var installationID = regexp.MustCompile(`^[c-f][\w-]{21}$`)

// googleHints explains the error codes that an operator can act on.
var googleHints = map[string]string{
	"SENDER_ID_MISMATCH":     "the token belongs to another Firebase project",
	"THIRD_PARTY_AUTH_ERROR": "upload a valid APNs key to the Firebase project",
	"PERMISSION_DENIED":      "enable the Firebase Cloud Messaging API, and allow the service account to send",
}

// fcm implements queue.Provider for one service account.
type fcm struct {
	target
	project string
	account jwt.Config
	client  *http.Client
	now     func() time.Time

	access     atomic.Pointer[oauth2.Token] // may be nil or expired
	fetching   singleflight.Group
	thirdParty atomic.Int64 // see thirdPartyLimit
}

func newFCM(c *credential, now func() time.Time) (queue.Provider, error) {
	if err := c.setTarget("fcm", "https://fcm.googleapis.com"); err != nil {
		return nil, err
	}
	a, err := readServiceAccount(c.file)
	if err != nil {
		return nil, err
	}
	return &fcm{
		target: c.target, project: cmp.Or(c.options["project"], a.Project), now: now,
		client: queue.NewClient(c.newTransport()),
		account: jwt.Config{
			Email: a.Email, PrivateKey: a.der, PrivateKeyID: a.KeyID, TokenURL: a.TokenURL, Scopes: []string{fcmScope},
		},
	}, nil
}

func (f *fcm) Address(n *queue.Notification, d wire.PushDevice) string {
	if !f.serves(n, d) {
		return ""
	}
	return d.Token
}

func (f *fcm) Close() { f.client.CloseIdleConnections() }

func (f *fcm) Send(ctx context.Context, n *queue.Notification, token string) queue.Result {
	access, err := f.accessToken(ctx)
	if err != nil {
		return classifyTokenError(err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost,
		f.url+"/v1/projects/"+url.PathEscape(f.project)+"/messages:send", bytes.NewReader(f.body(newMessage(n), token)))
	if err != nil {
		return queue.Result{Outcome: queue.Refused, Answer: "cannot build the request: " + err.Error()}
	}
	access.SetAuthHeader(request)
	request.Header.Set("Content-Type", "application/json")
	resp, r := queue.Do(f.client, request)
	if resp == nil {
		return r
	}
	switch code := classifyGoogle(resp, &r); {
	case r.Outcome == queue.Sent:
		f.thirdParty.Store(0)
	case code == "THIRD_PARTY_AUTH_ERROR":
		r.Stop = f.thirdParty.Add(1) >= thirdPartyLimit
	case resp.Status == http.StatusUnauthorized:
		f.access.CompareAndSwap(access, nil)
	}
	return r
}

// body returns a data message, which the Android app displays itself, with an alert for iOS. It has no collapse key for
// Android, because FCM delivers only one collapsible message every three minutes after a burst.
func (f *fcm) body(m *message, token string) []byte {
	priority := "NORMAL"
	if m.urgent() {
		priority = "HIGH"
	}
	seconds := int64(max(m.Expires.Sub(f.now()), 0).Seconds())
	content := func() map[string]any {
		data := m.data()
		if !m.Cancel {
			data["title"], data["body"] = m.heading, m.text
		}
		return map[string]any{
			"data":    data,
			"android": map[string]string{"priority": priority, "ttl": fmt.Sprint(seconds, "s")},
			"apns":    map[string]any{"headers": m.appleHeaders(), "payload": map[string]aps{"aps": m.aps()}},
		}
	}
	m.shorten(func() any { return content() })
	addressed, field := content(), "token"
	if installationID.MatchString(token) {
		field = "fid"
	}
	addressed[field] = token
	return encode(map[string]any{"message": addressed})
}

// accessToken returns a valid OAuth2 token. Concurrent callers share one exchange, and its failure.
func (f *fcm) accessToken(ctx context.Context) (*oauth2.Token, error) {
	if token := f.access.Load(); token.Valid() {
		return token, nil
	}
	fetched := f.fetching.DoChan("", func() (any, error) {
		if token := f.access.Load(); token.Valid() {
			return token, nil
		}
		withClient := context.WithValue(context.Background(), oauth2.HTTPClient, f.client)
		token, err := f.account.TokenSource(withClient).Token()
		if err == nil {
			f.access.Store(token)
		}
		return token, err
	})
	select {
	case r := <-fetched:
		return r.Val.(*oauth2.Token), r.Err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// classifyTokenError returns the result of a failed OAuth2 exchange.
func classifyTokenError(err error) queue.Result {
	r := queue.Result{Outcome: queue.Retrying, Answer: err.Error(), Pause: afterGoogleDown}
	if refusal, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		var body struct {
			Error       string
			Description string `json:"error_description"`
		}
		_ = json.Unmarshal(refusal.Body, &body) // a proxy may not answer with JSON
		status := refusal.Response.StatusCode
		r.Answer = fmt.Sprintf("%d %s from token_uri: %s", status, body.Error, body.Description)
		r.Stop = status < 500 && status != http.StatusTooManyRequests
	}
	return r
}

// classifyGoogle completes a result from FCM's response, and returns the error code in that.
func classifyGoogle(resp *queue.Response, r *queue.Result) (code string) {
	var body struct {
		Name  string
		Error struct {
			Message, Status string
			Details         []struct {
				ErrorCode       string
				FieldViolations []struct{ Field string }
			}
		}
	}
	_ = json.Unmarshal(resp.Body, &body) // a proxy may not answer with JSON
	code, field := body.Error.Status, ""
	for _, d := range body.Error.Details {
		code = cmp.Or(d.ErrorCode, code)
		if len(d.FieldViolations) > 0 {
			field = d.FieldViolations[0].Field
		}
	}
	r.Answer = strings.Join([]string{r.Answer, code, field}, " ")
	if why := cmp.Or(googleHints[code], body.Error.Message); why != "" {
		r.Answer = strings.TrimSpace(r.Answer) + ": " + why
	}
	aboutToken := field == "message.token" || field == "message.fid" ||
		field == "" && strings.Contains(body.Error.Message, "registration token")
	switch status := resp.Status; {
	case status == http.StatusOK:
		r.Outcome, r.Answer = queue.Sent, "200 "+body.Name
	case code == "UNREGISTERED": // a 404 without this code can mean that the project is wrong
		r.Outcome = queue.Gone
	case code == "SENDER_ID_MISMATCH" || code == "THIRD_PARTY_AUTH_ERROR" || code == "INVALID_ARGUMENT" && aboutToken:
		r.Outcome = queue.BadToken
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		r.Stop = true
	case status == http.StatusTooManyRequests:
		r.After = cmp.Or(resp.RetryAfter, afterQuota)
	case status >= 500:
		r.After, r.Backoff = resp.RetryAfter, afterGoogleDown
	default:
		r.Outcome = queue.Refused
	}
	return code
}
