package backups

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/persistence"
)

const (
	backupsPrefix  = "backups/"
	ageSuffix      = ".age"
	checksumSuffix = ".sha256"
	manifestSuffix = ".manifest"

	keyTime = "20060102T150405.000Z"
	// TimeFormat shows the time of a backup exactly, so that it selects that backup again.
	TimeFormat = "2006-01-02T15:04:05.000Z07:00"

	// clockSlack is how far the clocks of the machines that use a location may differ.
	clockSlack = time.Hour
)

// Backup is a complete, verified file at a location.
type Backup struct {
	Key             string // its path in the location
	Series, Cluster string
	ID, BaseID      string // BaseID is empty for a full backup
	At              time.Time
	Size            int64
	Encrypted       bool

	base  *Backup // nil for a full backup, or if the base is missing
	parts []int64 // the sizes of the objects that hold it
}

var backupKey = regexp.MustCompile(
	`^backups/(\w+)/([^/]+)/[\dT.]{19}Z-(\w+)-(?:full|after-(\w+))\.backup(\.age)?$`)

func (b *Backup) buildKey() string {
	kind, suffix := "full", ""
	if b.BaseID != "" {
		kind = "after-" + b.BaseID
	}
	if b.Encrypted {
		suffix = ageSuffix
	}
	return fmt.Sprintf("%s%s/%s/%s-%s-%s.backup%s", backupsPrefix, b.Series, b.Cluster, b.At.UTC().Format(keyTime),
		b.ID, kind, suffix)
}

// timeOfKey returns the time with which the name of each file at a location starts.
func timeOfKey(key string) (time.Time, bool) {
	text, _, _ := strings.Cut(path.Base(key), "-")
	at, err := time.Parse(keyTime, text)
	return at, err == nil
}

// Chain is a backup with all that it is based on, oldest first.
type Chain []*Backup

// Newest returns the backup that the chain restores.
func (c Chain) Newest() *Backup { return c[len(c)-1] }

// Size returns the total size of the chain's files.
func (c Chain) Size() (size int64) {
	for _, b := range c {
		size += b.Size
	}
	return size
}

// complete reports whether the chain starts with a full backup.
func (c Chain) complete() bool { return c[0].BaseID == "" }

func (b *Backup) chain() (c Chain) {
	for ; b != nil; b = b.base {
		c = append(c, b)
	}
	slices.Reverse(c)
	return c
}

// Catalog lists the backups at a location.
type Catalog struct {
	Backups []*Backup // oldest first

	location string
	keys     map[string]int64 // all files, with their sizes
}

// List returns the backups of all clusters.
func (l *Location) List(ctx context.Context) (*Catalog, error) { return l.list(ctx, backupsPrefix) }

func (l *Location) list(ctx context.Context, prefix string) (*Catalog, error) {
	c := &Catalog{location: l.name, keys: map[string]int64{}}
	for o, err := range l.store.List(ctx, prefix) {
		if err != nil {
			return nil, failed(err)
		}
		c.keys[o.Key] = o.Size
	}
	for key := range c.keys {
		m := backupKey.FindStringSubmatch(key)
		at, dated := timeOfKey(key)
		if _, checked := c.keys[key+checksumSuffix]; m != nil && dated && checked {
			c.Backups = append(c.Backups, &Backup{
				Key: key, Series: m[1], Cluster: m[2], ID: m[3], BaseID: m[4], At: at, Encrypted: m[5] != "",
			})
		}
	}
	slices.SortFunc(c.Backups, func(a, b *Backup) int { return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Key, b.Key)) })
	earlier := map[[2]string]*Backup{}
	for _, b := range c.Backups {
		c.findParts(b)
		b.base, earlier[[2]string{b.Cluster, b.ID}] = earlier[[2]string{b.Cluster, b.BaseID}], b
	}
	return c, nil
}

// Chains returns the newest state of each chain, in the order in which the chains begin.
func (c *Catalog) Chains() (chains []Chain) {
	for _, tree := range c.trees() {
		chains = append(chains, tree[len(tree)-1].chain())
	}
	return chains
}

// trees groups the backups by their oldest ancestor. A tree branches where a deposed node finished an increment.
func (c *Catalog) trees() (trees [][]*Backup) {
	treeOf := map[*Backup]int{}
	for _, b := range c.Backups {
		i, ok := treeOf[b.base]
		if !ok {
			i, trees = len(trees), append(trees, nil)
		}
		treeOf[b], trees[i] = i, append(trees[i], b)
	}
	return trees
}

// upTo returns the backups that are not newer than a time. If cluster is not empty, it selects one cluster.
func (c *Catalog) upTo(at time.Time, cluster string) []*Backup {
	return slices.DeleteFunc(slices.Clone(c.Backups), func(b *Backup) bool {
		return b.At.After(at) || cluster != "" && b.Cluster != cluster
	})
}

// Select returns the chain of the last backup up to a time. The zero time selects the newest backup, except for those
// that a wrong clock has dated in the future. cluster may be empty if each cluster at the location was restored from an
// earlier one and has replaced it.
func (c *Catalog) Select(at time.Time, cluster string) (Chain, error) {
	if at.IsZero() {
		at = time.Now().Add(clockSlack)
	}
	found := c.upTo(at, cluster)
	switch {
	case len(c.Backups) == 0:
		return nil, fail(ErrNotFound, "%s holds no backups", c.location)
	case len(found) == 0:
		return nil, fail(ErrNotFound, "no backup matches the time and the full ID of the cluster; %s holds %s",
			c.location, describeClusters(c.Backups))
	}
	newest := found[len(found)-1]
	first := slices.IndexFunc(found, func(b *Backup) bool { return b.Cluster == newest.Cluster })
	for i, b := range found {
		if b.Series != newest.Series || i > first && b.Cluster != newest.Cluster {
			return nil, fail(ErrAmbiguous, "several clusters write to %s; choose one with --cluster: %s", c.location,
				describeClusters(found))
		}
	}
	chain := newest.chain()
	if !chain.complete() {
		return nil, fail(persistence.ErrChain, "%s: its base, with the ID %s, is missing; choose an earlier time",
			chain[0].Key, chain[0].BaseID)
	}
	return chain, nil
}

// SeriesAt returns the series of a cluster, or "" if it has no backup here, and whether its ledger reaches back to a
// time.
func (c *Catalog) SeriesAt(at time.Time, cluster string) (series string, complete bool) {
	i := slices.IndexFunc(c.Backups, func(b *Backup) bool { return b.Cluster == cluster })
	if i < 0 {
		return "", false
	}
	return c.Backups[i].Series, !c.Backups[i].At.After(at)
}

// String lists the clusters with the times of their backups.
func (c *Catalog) String() string { return describeClusters(c.Backups) }

func describeClusters(backups []*Backup) string {
	var firsts []*Backup
	last := map[string]*Backup{}
	for _, b := range backups {
		if last[b.Cluster] == nil {
			firsts = append(firsts, b)
		}
		last[b.Cluster] = b
	}
	var texts []string
	for _, b := range firsts {
		newest := last[b.Cluster]
		texts = append(texts, fmt.Sprintf("cluster %s (%s to %s, %.1f MB)", b.Cluster, b.At.Format(TimeFormat),
			newest.At.Format(TimeFormat), float64(newest.chain().Size())/1e6))
	}
	return strings.Join(texts, ", ")
}
