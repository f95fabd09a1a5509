package node

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"

	"muster/actors"
	"muster/actors/files"
	"muster/clients/wire"
	"muster/edge/filestore"
	"muster/edge/request"
)

// filesOff is the value of file-store that disables attachments.
const filesOff = "off"

func (c *Config) hasBucket() bool { return c.FileStore != "" && c.FileStore != filesOff }

func (c *Config) checkFiles() error {
	if _, _, err := c.fileLimits(); err != nil {
		return err
	}
	if err := filestore.CheckURL(c.FileStore); err != nil && c.hasBucket() {
		return fmt.Errorf("file-store: %w", err)
	}
	if err := filestore.CheckURL(c.FilePublicURL); err != nil && c.FilePublicURL != "" {
		return fmt.Errorf("file-public-url: %w", err)
	}
	switch {
	case c.hasBucket() && (c.FileAccessKey == "" || c.FileSecretKey == "" || c.FileRegion == ""):
		return errors.New("file-store: a bucket requires file-access-key, file-secret-key and file-region; " +
			"Muster does not look for credentials elsewhere")
	case c.FileStore == "" && c.FileAccessKey+c.FileSecretKey != "":
		return errors.New("file-access-key, file-secret-key: require file-store; set it to the URL of the bucket")
	}
	return nil
}

func (c *Config) fileLimits() (maxSize uint64, quotas files.Quotas, err error) {
	size, badSize := ParseBytes("max-file-size", c.MaxFileSize)
	total, badTotal := ParseBytes("max-user-file-bytes", c.MaxUserFileBytes)
	if err = cmp.Or(badSize, badTotal); err == nil && size > wire.MaxFileSize {
		err = fmt.Errorf("max-file-size: %s is out of range; use at most 5GiB", c.MaxFileSize)
	}
	quotas = files.Quotas{Files: uint64(c.MaxUserFiles), Bytes: uint64(total)}
	return uint64(cmp.Or(size, wire.MaxFileSize)), quotas, err
}

// fileOrigin returns the origin of the URLs that clients get, or "" if it is the node's own.
func (c *Config) fileOrigin() string {
	u, _ := url.Parse(cmp.Or(c.FilePublicURL, c.FileStore)) // checkFiles has validated both
	if u.Host == "" {
		return ""
	}
	return u.Scheme + "://" + u.Host
}

// openFiles opens the file store, if the node has one. The nodes of a cluster cannot share a directory.
func (n *Node) openFiles() (err error) {
	c := &n.cfg
	cfg := filestore.Config{Now: n.clock.Now, Log: n.log}
	if cfg.MaxSize, _, err = c.fileLimits(); err != nil {
		return err
	}
	switch {
	case c.hasBucket():
		cfg.Backend = filestore.NewBucket(filestore.BucketConfig{
			URL: c.FileStore, PublicURL: c.FilePublicURL, Region: c.FileRegion, AccessKey: c.FileAccessKey,
			Secret: c.FileSecretKey,
		})
	case c.FileStore == filesOff || c.clustered():
		return nil
	default:
		dir := filepath.Join(c.Data, "files")
		if cfg.Backend, err = filestore.OpenDirectory(dir, c.FilePublicURL, n.durable.Store.SpareSpace); err != nil {
			return faultf("data directory %s: cannot delete interrupted uploads: %w", c.Data, err)
		}
	}
	n.files = filestore.New(cfg)
	n.registry.MustRegister(n.files)
	return nil
}

func (n *Node) configureFiles(core *actors.Config) {
	_, core.FileQuotas, _ = n.cfg.fileLimits()
	if n.files != nil { // checkFiles has validated the limits
		core.DeleteFiles = n.files.Delete
	}
}

// fileStore returns a nil interface if attachments are off.
func (n *Node) fileStore() request.FileStore {
	if n.files == nil {
		return nil
	}
	return n.files
}

// withFiles adds the URLs of a local file store to a listener's handler.
func (n *Node) withFiles(next http.Handler) http.Handler {
	if n.files == nil {
		return next
	}
	return n.files.Beside(next)
}
