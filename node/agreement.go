package node

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"muster/edge/secret"
	"muster/internal/config"
)

// Some settings must have the same value on all nodes that use them; see the tag agree in package config. Every node
// announces its values of these. Core nodes compare them, because only core nodes are connected to all others.

const (
	compareEvery   = 5 * time.Second
	compareTimeout = 250 * time.Millisecond // GET /v1/cluster waits for this; a slower node keeps its last values
	maxShownValue  = 300                    // characters
)

// comparedWithinRelease lists the settings for which release 0.6 announces another default, or another text for the
// same value. They must raise no alert during an upgrade.
var comparedWithinRelease = []string{"typed-mentions", "max-user-message-bytes"}

// DifferenceDoc describes a setting that must agree across nodes, but does not.
type DifferenceDoc struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Setting string     `json:"setting" doc:"The name of the setting."`
	Values  []ValueDoc `json:"values" doc:"Its different values, the most common one first." nullable:"false"`
}

// ValueDoc is one of the values in a DifferenceDoc.
type ValueDoc struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Value string   `json:"value" doc:"The value, shortened. It is (hidden) for a secret or a URL, and (not set) if it is empty."`
	Nodes []string `json:"nodes" doc:"The nodes that use this value." nullable:"false"`
}

// String describes the difference in one line.
func (d DifferenceDoc) String() string {
	var parts []string
	for _, v := range d.Values {
		parts = append(parts, v.Value+" on "+strings.Join(v.Nodes, ", "))
	}
	return d.Setting + " is " + strings.Join(parts, "; but ")
}

// announced is a node's value of one setting, as nodes exchange it in JSON. A node that does not use a setting, or
// whose release lacks it, announces nothing for it.
type announced struct {
	Setting string `json:"setting"`
	Among   string `json:"among,omitempty"` // only values with the same text here are compared
	Shown   string `json:"shown"`
	Digest  string `json:"digest"` // never shown, because it allows guessing a secret
}

// agreement holds this node's announcement, and the differences that it has found.
type agreement struct {
	own     atomic.Pointer[[]byte]
	differs *prometheus.GaugeVec

	mu        sync.Mutex
	differing map[string]float64 // 1 for each setting that differs
	logged    map[string]bool    // the differences that the log has reported
}

// announce publishes the node's settings. keyFile is the content of jwt-key-file that is in use.
func (a *agreement) announce(c *Config, keyFile string) {
	encoded, _ := json.Marshal(c.announcement(keyFile)) // cannot fail for strings
	a.own.Store(&encoded)
}

func (a *agreement) announcement() []byte { return *a.own.Load() }

func readTokenKeyFile(c *Config) string {
	content, _ := os.ReadFile(c.JWTKeyFile) // loadKeys reports an error
	return strings.TrimSpace(string(content))
}

func (c *Config) announcement(keyFile string) (list []announced) {
	uses := map[string]bool{"all": true, "role": true, "core": c.isCore(), "edge": c.isEdge()}
	for _, s := range config.Settings(c) {
		if !uses[s.Agree] || s.Name == "check-content" && c.CheckHook == "" { // its default differs between releases
			continue
		}
		text, hidden := canonicalValue(s, s.In(c).Interface()), s.Secret
		if s.Name == "jwt-key-file" {
			text, hidden = keyFile, true
		}
		a := announced{Setting: s.Name, Digest: fmt.Sprintf("%x", sha256.Sum256([]byte(s.Name+"="+text)))}
		switch {
		case text == "":
			a.Shown = "(not set)"
		case hidden || strings.Contains(text, "://"): // a URL can contain a password or a token
			a.Shown = "(hidden)"
		default:
			a.Shown = text
		}
		if s.Agree == "role" {
			a.Among = c.Role
		}
		if slices.Contains(comparedWithinRelease, s.Name) {
			a.Among = "since 0.7"
		}
		list = append(list, a)
	}
	return list
}

// canonicalValue formats a value without what has no effect, such as the order of a list or the unit of a size.
func canonicalValue(s config.Setting, value any) string {
	switch v := value.(type) {
	case time.Duration:
		return config.FormatDuration(v)
	case string:
		if size, err := config.ParseSize(v); err == nil && strings.HasSuffix(s.Default, "iB") {
			return fmt.Sprint(size, " bytes")
		}
		return strings.TrimSpace(v)
	case []string:
		items := slices.Clone(v)
		if s.Secret {
			return strings.Join(slices.Sorted(slices.Values(secret.CleanAll(items))), ",")
		}
		for i := range items {
			if s.Path { // machines can keep the same file in different directories
				items[i] = filepath.Base(items[i])
			}
		}
		name := func(item string) string { name, _, _ := strings.Cut(item, "="); return name }
		// Items that assign to the same name keep their order, because the last one can win.
		slices.SortStableFunc(items, func(a, b string) int { return strings.Compare(name(a), name(b)) })
		return strings.Join(slices.Compact(items), ",")
	}
	return fmt.Sprint(value)
}

// findDifferences compares the encoded announcements of nodes, which are given by name.
func findDifferences(nodes map[string][]byte) (list []DifferenceDoc) {
	if distinct := slices.CompactFunc(slices.Collect(maps.Values(nodes)), bytes.Equal); len(distinct) <= 1 {
		return nil // the usual case needs no decoding
	}
	type comparison struct{ setting, among string }
	values := map[comparison]map[string]ValueDoc{} // by digest
	for _, node := range slices.Sorted(maps.Keys(nodes)) {
		var settings []announced
		_ = json.Unmarshal(nodes[node], &settings) // what cannot be read is not compared
		for _, s := range settings {
			key := comparison{s.Setting, s.Among}
			if values[key] == nil {
				values[key] = map[string]ValueDoc{}
			}
			values[key][s.Digest] = ValueDoc{Value: s.Shown, Nodes: append(values[key][s.Digest].Nodes, node)}
		}
	}
	for key, byDigest := range values {
		if len(byDigest) > 1 {
			found := slices.SortedFunc(maps.Values(byDigest), func(a, b ValueDoc) int {
				return cmp.Or(len(b.Nodes)-len(a.Nodes), strings.Compare(a.Nodes[0], b.Nodes[0]))
			})
			shortenValues(found)
			list = append(list, DifferenceDoc{Setting: key.setting, Values: found})
		}
	}
	slices.SortFunc(list, func(a, b DifferenceDoc) int { return strings.Compare(a.String(), b.String()) })
	return list
}

// shortenValues replaces the items that all values of a list share with an ellipsis, so that the difference stands out.
func shortenValues(values []ValueDoc) {
	counts := map[string]int{}
	for _, v := range values {
		for _, item := range slices.Compact(slices.Sorted(strings.SplitSeq(v.Value, ","))) {
			counts[item]++
		}
	}
	for i, v := range values {
		if items := strings.Split(v.Value, ","); len(v.Value) > maxShownValue/4 {
			own := slices.DeleteFunc(slices.Clone(items), func(item string) bool { return counts[item] == len(values) })
			if len(own) < len(items) {
				v.Value = strings.Join(append([]string{"…"}, own...), ",")
			}
		}
		values[i].Value = fmt.Sprintf("%.*s", maxShownValue, v.Value)
	}
}

// startAgreement registers the metric of a core node, and compares the settings of all nodes until ctx ends.
func (n *Node) startAgreement(ctx context.Context) {
	if n.core == nil {
		return
	}
	n.agreement.differs = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "muster_setting_differs", Help: "1 if a setting that must agree across nodes has different values.",
	}, []string{"setting"})
	n.registry.MustRegister(n.agreement.differs)
	n.agreement.report(nil, n.log)
	if n.peers == nil {
		return
	}
	n.serving.Go(func() {
		for tick := time.Tick(compareEvery); ; {
			select {
			case <-tick:
				n.compareSettings(ctx)
			case <-ctx.Done():
				return
			}
		}
	})
}

// compareSettings returns the current differences, and reports them in the log and the metric.
func (n *Node) compareSettings(ctx context.Context) []DifferenceDoc {
	ctx, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()
	list := findDifferences(n.peers.Settings(ctx))
	n.agreement.report(list, n.log)
	return list
}

// disagrees reports whether a setting differed at the last comparison.
func (a *agreement) disagrees(setting string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.differing[setting] > 0
}

// report sets the metric, and logs the differences that are new.
func (a *agreement) report(list []DifferenceDoc, log *slog.Logger) {
	a.mu.Lock()
	defer a.mu.Unlock()
	current, differs := map[string]bool{}, map[string]float64{}
	for _, d := range list {
		current[d.String()], differs[d.Setting] = true, 1
		if !a.logged[d.String()] {
			log.Warn("a setting differs between nodes", "setting", d.Setting, "difference", d.String())
		}
	}
	if len(list) == 0 && len(a.logged) > 0 {
		log.Info("the settings of all nodes agree again")
	}
	a.logged = current
	a.differing = differs
	for _, s := range config.Settings(Config{}) {
		if s.MustAgree() {
			a.differs.WithLabelValues(s.Name).Set(differs[s.Name])
		}
	}
}
