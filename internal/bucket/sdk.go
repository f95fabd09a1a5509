package bucket

import (
	"bytes"
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/smithy-go"
	endpoints "github.com/aws/smithy-go/endpoints"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

const maxDocument = 16 << 20 // the largest XML response

// newSDK returns the client that encodes a bucket's requests and decodes their responses. It has no credentials and
// loads no configuration, so it contacts no metadata service.
func newSDK(b *Bucket) *s3.Client {
	return s3.New(s3.Options{
		EndpointResolverV2: urlResolver{},
		HTTPClient:         smithyhttp.ClientDoFunc(b.exchange),
		Retryer:            aws.NopRetryer{}, // Bucket.retry also covers the body of a download

		// Many stores lack these features of Amazon's.
		RequestChecksumCalculation:   aws.RequestChecksumCalculationWhenRequired,
		ResponseChecksumValidation:   aws.ResponseChecksumValidationWhenRequired,
		ContinueHeaderThresholdBytes: -1,
	})
}

// urlResolver takes the Bucket field of a request as the URL to send it to. The settings name a URL, which does not
// show where the bucket's name is.
type urlResolver struct{}

func (urlResolver) ResolveEndpoint(_ context.Context, p s3.EndpointParameters) (endpoints.Endpoint, error) {
	u, err := url.Parse(aws.ToString(p.Bucket))
	if err != nil {
		return endpoints.Endpoint{}, err
	}
	return endpoints.Endpoint{URI: *u}, nil
}

// operation is a method of the SDK's client.
type operation[In, Out any] func(context.Context, *In, ...func(*s3.Options)) (*Out, error)

// call runs an operation with retries. Its input must not contain a reader.
func call[In, Out any](
	ctx context.Context, b *Bucket, run operation[In, Out], in *In, options ...func(*s3.Options),
) (out *Out, err error) {
	err = b.retry(ctx, func() error {
		out, err = run(ctx, in, options...)
		return b.convertError(err)
	})
	return out, err
}

// convertError turns an error of the SDK into an *Error, or into the error of Config.Guard.
func (b *Bucket) convertError(err error) error {
	failed, ok := errors.AsType[*smithy.OperationError](err)
	if !ok {
		return err
	}
	if unsent, ok := errors.AsType[*smithyhttp.RequestSendError](err); ok { // the error of exchange
		return unsent.Err
	}
	e := &Error{Method: failed.OperationName, URL: b.url, Cause: Other, Err: failed.Err}
	if canceled, ok := errors.AsType[*smithy.CanceledError](err); ok {
		e.Cause, e.Err = Unreachable, canceled.Err
	} else if garbled, ok := errors.AsType[*smithy.DeserializationError](err); ok {
		e.Cause, e.Err = NotS3, fmt.Errorf("unexpected response: %w", garbled.Err)
	}
	return e
}

// documentRoots lists the operations that return a document, with its root element if all stores agree on that. The SDK
// checks neither, so it would take an empty response or a web page for an empty listing or a completed upload.
var documentRoots = map[string]string{
	"ListObjectsV2": "ListBucketResult", "ListMultipartUploads": "ListMultipartUploadsResult", "ListParts": "",
	"CreateMultipartUpload": "", "CompleteMultipartUpload": "", "CopyObject": "",
	"GetBucketVersioning": "", "GetBucketLifecycleConfiguration": "",
}

// exchange signs and sends a request of the SDK. It returns only successful responses, so that the SDK's requests and
// those with signed URLs get the same diagnosis.
func (b *Bucket) exchange(r *http.Request) (*http.Response, error) {
	removeExtras(r)
	if err := b.signer.authorize(r); err != nil {
		return nil, &Error{Method: r.Method, URL: b.url, Cause: NoCredentials, Err: err}
	}
	resp, err := b.Do(r)
	if err != nil {
		return nil, err
	}
	if name := middleware.GetOperationName(r.Context()); name != "GetObject" {
		err = b.readDocument(r.Method, name, resp)
	}
	maps.DeleteFunc(resp.Header, func(name string, values []string) bool {
		return !slices.Contains(usedHeaders, name) || values[0] == ""
	})
	return resp, err
}

// usedHeaders lists the response headers that the SDK gets to see. It fails on any that it cannot parse.
var usedHeaders = []string{"Content-Length", "Content-Range", "Etag", "X-Amz-Delete-Marker"}

// readDocument checks the body of a successful response, and replaces it with a copy in memory.
func (b *Bucket) readDocument(method, operation string, resp *http.Response) error {
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxDocument))
	resp.Body.Close()
	resp.Body = http.NoBody
	if err != nil {
		return &Error{Method: method, URL: b.url, Cause: Unreachable, Err: err}
	}
	if failed := b.responseError(method, resp, body); failed.Code != "" { // a slow operation fails after status 200
		return failed
	}
	root, isDocument := documentRoots[operation]
	if !isDocument {
		return nil
	}
	b.skew.Store(int64(Skew(resp)))
	resp.Body = io.NopCloser(bytes.NewReader(body))
	return b.checkDocument(method, body, root)
}

// removeExtras removes what the SDK adds for Amazon's benefit. Cloud Storage rejects the parameter, and proxies change
// Accept-Encoding, which breaks the signature.
func removeExtras(r *http.Request) {
	query := r.URL.Query()
	query.Del("x-id")
	r.URL.RawQuery = encodeQuery(query)
	for _, name := range []string{"Accept-Encoding", "Amz-Sdk-Invocation-Id", "Amz-Sdk-Request"} {
		r.Header.Del(name)
	}
}

// checkDocument returns an error unless body is XML with the given root element, or with any if root is empty.
func (b *Bucket) checkDocument(method string, body []byte, root string) error {
	var doc struct{ XMLName xml.Name }
	err := xml.Unmarshal(body, &doc)
	if err == io.EOF && method != http.MethodGet { // only the whitespace that keeps the connection alive
		return &Error{Method: method, URL: b.url, Cause: Unavailable, Err: io.ErrUnexpectedEOF}
	}
	if name := doc.XMLName.Local; err == nil && name != cmp.Or(root, name) {
		err = fmt.Errorf("<%s> instead of <%s>", name, root)
	}
	if err != nil {
		return &Error{Method: method, URL: b.url, Cause: NotS3, Err: fmt.Errorf("unexpected response: %w", err)}
	}
	return nil
}
