package bucket

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
)

const abortTimeout = 5 * time.Second

// Upload is a multipart upload. Its parts take up space until it is completed or aborted.
type Upload struct {
	Key       string
	ID        string
	Initiated time.Time // set only by Uploads
}

// Part is a stored part of an upload.
type Part struct {
	PartNumber int
	ETag       string
	Size       int64 // set only by Parts
}

// PartQuery returns the query of the PUT request for a part. The first part has the number 1.
func (u Upload) PartQuery(number int) url.Values {
	return url.Values{"uploadId": {u.ID}, "partNumber": {strconv.Itoa(number)}}
}

// CreateUpload starts a multipart upload.
func (b *Bucket) CreateUpload(ctx context.Context, key, mediaType string) (Upload, error) {
	in := &s3.CreateMultipartUploadInput{Bucket: &b.url, Key: &key, ContentType: &mediaType}
	out, err := call(ctx, b, b.sdk.CreateMultipartUpload, in)
	if err == nil && aws.ToString(out.UploadId) == "" {
		err = &Error{Method: "POST", URL: b.url, Cause: NotS3, Err: errors.New("the response has no upload ID")}
	}
	if err != nil {
		return Upload{Key: key}, err
	}
	return Upload{Key: key, ID: *out.UploadId}, nil
}

func (b *Bucket) putPart(ctx context.Context, u Upload, number int, body []byte) (Part, error) {
	part := Part{PartNumber: number}
	in := &s3.UploadPartInput{
		Bucket: &b.url, Key: &u.Key, UploadId: &u.ID, PartNumber: new(int32(number)), ContentMD5: contentMD5(body),
	}
	err := b.retry(ctx, func() error {
		in.Body = bytes.NewReader(body)
		out, err := b.sdk.UploadPart(ctx, in)
		if err == nil {
			part.ETag = aws.ToString(out.ETag)
		}
		return b.convertError(err)
	})
	return part, err
}

// Parts returns the first 1,000 parts of an upload. The error matches fs.ErrNotExist if the upload has ended.
func (b *Bucket) Parts(ctx context.Context, u Upload) ([]Part, error) {
	out, err := call(ctx, b, b.sdk.ListParts, &s3.ListPartsInput{Bucket: &b.url, Key: &u.Key, UploadId: &u.ID})
	if err != nil {
		return nil, err
	}
	var parts []Part
	for _, p := range out.Parts {
		number := int(aws.ToInt32(p.PartNumber))
		parts = append(parts, Part{PartNumber: number, ETag: aws.ToString(p.ETag), Size: aws.ToInt64(p.Size)})
	}
	return parts, nil
}

// CompleteUpload turns parts into the object. The error matches fs.ErrNotExist if the upload has ended.
func (b *Bucket) CompleteUpload(ctx context.Context, u Upload, parts []Part) error {
	list := &types.CompletedMultipartUpload{}
	for _, p := range parts {
		list.Parts = append(list.Parts, types.CompletedPart{PartNumber: new(int32(p.PartNumber)), ETag: &p.ETag})
	}
	in := &s3.CompleteMultipartUploadInput{Bucket: &b.url, Key: &u.Key, UploadId: &u.ID, MultipartUpload: list}
	_, err := call(ctx, b, b.sdk.CompleteMultipartUpload, in)
	return err
}

// AbortUpload deletes an upload with its parts. It succeeds if the upload has ended.
func (b *Bucket) AbortUpload(ctx context.Context, u Upload) error {
	in := &s3.AbortMultipartUploadInput{Bucket: &b.url, Key: &u.Key, UploadId: &u.ID}
	_, err := b.sdk.AbortMultipartUpload(ctx, in)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return b.convertError(err)
}

// Uploads returns up to 1,000 unfinished uploads whose keys start with prefix, such as those of a killed process.
// MinIO accepts only a whole key as the prefix.
func (b *Bucket) Uploads(ctx context.Context, prefix string) ([]Upload, error) {
	root, err := b.findRoot(ctx)
	if err != nil {
		return nil, err
	}
	in := &s3.ListMultipartUploadsInput{Bucket: &root.url, Prefix: new(root.prefix + prefix)}
	out, err := call(ctx, b, b.sdk.ListMultipartUploads, in)
	if errors.Is(err, fs.ErrNotExist) { // rclone's answer before the bucket's first upload
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	var uploads []Upload
	for _, u := range out.Uploads {
		if key := aws.ToString(u.Key); strings.HasPrefix(key, *in.Prefix) {
			uploads = append(uploads, Upload{
				Key: key[len(root.prefix):], ID: aws.ToString(u.UploadId), Initiated: aws.ToTime(u.Initiated),
			})
		}
	}
	return uploads, nil
}
