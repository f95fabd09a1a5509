// Package bucket reaches an S3-compatible bucket through the AWS SDK. Attachments and backups each have their own.
//
//	bucket.go       the configuration, and the connections
//	sdk.go          the SDK's client, adapted to stores other than Amazon's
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
