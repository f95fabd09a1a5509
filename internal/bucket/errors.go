package bucket

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws/retry"
)

// Cause is the likely reason for a failure. Its values appear in metrics.
type Cause string

// The causes of an Error.
const (
	Unreachable   Cause = "unreachable"
	Unavailable   Cause = "unavailable"
	NotS3         Cause = "not_s3"
	NoCredentials Cause = "no_credentials"
	UnknownKey    Cause = "unknown_key"
	WrongSecret   Cause = "wrong_secret"
	MissingBucket Cause = "missing_bucket"
	WrongRegion   Cause = "wrong_region"
	ClockSkew     Cause = "clock_skew"
	Denied        Cause = "missing_permission"
	Unsupported   Cause = "unsupported"
	Other         Cause = "other"
)

// Explanations describes each cause to an operator.
var Explanations = map[Cause]string{
	Unreachable:   "the store is unreachable",
	Unavailable:   "the store is overloaded or failing",
	NotS3:         "the URL is not that of an S3 bucket",
	NoCredentials: "no usable credentials were found",
	UnknownKey:    "the store does not know the access key, or it has expired",
	WrongSecret:   "the secret key is wrong, or a proxy changes the requests",
	MissingBucket: "the bucket does not exist",
	WrongRegion:   "the region is wrong, in the setting or in the URL",
	ClockSkew:     "the clocks of this machine and the store differ",
	Denied:        "the credentials lack a permission",
	Unsupported:   "the store does not support the request",
	Other:         "the store rejected the request",
}

var causeOfCode = map[string]Cause{
	"InvalidAccessKeyId": UnknownKey, "ExpiredToken": UnknownKey, "InvalidToken": UnknownKey,
	"SignatureDoesNotMatch": WrongSecret, "NoSuchBucket": MissingBucket, "RequestTimeTooSkewed": ClockSkew,
	"PermanentRedirect": WrongRegion, "TemporaryRedirect": WrongRegion, "InvalidRegion": WrongRegion,
	"InvalidRegionName": WrongRegion, "IllegalLocationConstraintException": WrongRegion,
}

// temporaryCodes lists the errors after which the same request may succeed, besides the SDK's codes for throttling.
// Some have status 400, and any of them can follow status 200.
var temporaryCodes = []string{
	"InternalError", "ServiceUnavailable", "OperationAborted", "ConditionalRequestConflict", "TooManyRequests",
	"RequestTimeout", "ClientDisconnect", "IncompleteBody", "BadDigest", // the request was cut off or damaged
}

const statusClientClosed = 499 // a proxy has lost its connection to the client

// isTemporary reports whether the same request may succeed later.
func isTemporary(status int, code string) bool {
	if _, throttled := retry.DefaultThrottleErrorCodes[code]; throttled || slices.Contains(temporaryCodes, code) {
		return true
	}
	switch status {
	case http.StatusRequestTimeout, http.StatusTooManyRequests, statusClientClosed:
		return true
	}
	return status >= 500 && status != http.StatusNotImplemented
}

// MaxSkew is the largest difference between clocks that S3 accepts.
const MaxSkew = 15 * time.Minute

// Error is a failed request. It contains no credentials or signature.
type Error struct {
	Method, URL   string // URL is the bucket's
	Cause         Cause
	Status        int // 0 if there was no response
	Code, Message string
	Err           error // why there was no usable response
}

func (e *Error) Error() string {
	detail := strings.TrimSpace(fmt.Sprintf("status %d %s", e.Status, e.Code))
	if e.Err != nil {
		detail = e.Err.Error()
	} else if e.Message != "" {
		detail += fmt.Sprintf(": %.300q", e.Message)
	}
	return fmt.Sprintf("%s %s: %s (%s)", e.Method, e.URL, Explanations[e.Cause], detail)
}

func (e *Error) Unwrap() error { return e.Err }

// Is reports whether the object or upload is missing, if target is fs.ErrNotExist.
func (e *Error) Is(target error) bool {
	return target == fs.ErrNotExist && e.Status == http.StatusNotFound &&
		(e.Code == "NoSuchKey" || e.Code == "NoSuchUpload" || e.Method == http.MethodHead)
}

// CauseOf returns the cause of an error, or "" for nil.
func CauseOf(err error) Cause {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Cause
	} else if err != nil {
		return Other
	}
	return ""
}

// Skew returns how far the store's clock is ahead of this machine's, or 0 if the response does not show it.
func Skew(resp *http.Response) time.Duration {
	date, err := http.ParseTime(resp.Header.Get("Date"))
	if err != nil {
		return 0
	}
	return time.Until(date).Round(time.Second)
}

func (b *Bucket) responseError(method string, resp *http.Response, body []byte) *Error {
	var doc struct {
		XMLName               xml.Name `xml:"Error"`
		Code, Message, Region string
	}
	_ = xml.Unmarshal(body, &doc) // without a document, the status must do
	e := &Error{
		Method: method, URL: b.url, Status: resp.StatusCode, Code: doc.Code, Message: doc.Message,
		Cause: causeOfCode[doc.Code],
	}
	switch status := resp.StatusCode; {
	case e.Cause != "":
	case isTemporary(status, doc.Code):
		e.Cause = Unavailable
	case strings.HasPrefix(doc.Code, "Authorization") && strings.Contains(strings.ToLower(doc.Message), "region"),
		status == http.StatusMovedPermanently && resp.Header.Get("X-Amz-Bucket-Region") != "":
		e.Cause = WrongRegion
	case (status == http.StatusForbidden || status == http.StatusBadRequest) && Skew(resp).Abs() > MaxSkew:
		e.Cause = ClockSkew
	case status == http.StatusUnauthorized:
		e.Cause = UnknownKey
	case status == http.StatusForbidden:
		e.Cause = Denied
	case status == http.StatusNotImplemented:
		e.Cause = Unsupported
	case doc.Code == "" && method != http.MethodHead:
		e.Cause = NotS3
	default:
		e.Cause = Other
	}
	if region := cmp.Or(doc.Region, resp.Header.Get("X-Amz-Bucket-Region")); e.Cause == WrongRegion && region != "" {
		e.Message = "the bucket is in " + region
	}
	return e
}
