// Package bucket is a small client for an S3-compatible bucket. Attachments and backups each have their own.
//
//	bucket.go       the configuration, and sending a request
//	credentials.go  signing requests and URLs
//	aws.go          a static key, and the AWS SDK's credential chain
//	google.go       Google's default credentials
//	renewing.go     renewing temporary credentials
//	objects.go      putting, getting and deleting objects
//	multipart.go    multipart uploads
//	list.go         listing objects
//	retry.go        retries, and downloads that resume
//	versions.go     whether the store keeps deleted objects
//	errors.go       the store's errors, and their likely causes
package bucket
