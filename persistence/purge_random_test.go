package persistence

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
	"go.etcd.io/raft/v3/raftpb"
)

var purgeSeeds = flag.Int("purge-seeds", 3, "how many seeds TestPurgeRandomHistory runs")

// A token is random text that is written once, in one key, value or log entry, and can be found in the files.
const (
	tokenStart  = "\xfe\xed"
	tokenLength = len(tokenStart) + 8
)

// purgeModel is a store together with what it should hold.
type purgeModel struct {
	*history
	rng    *rand.Rand
	issued map[string]bool
	groups map[uint32]*modelGroup
}

type modelGroup struct {
	state State
	rows  map[string]string
	log   []string // the entries after state.Truncated
}

func (m *purgeModel) token() string {
	token := tokenStart + noise(m.rng, tokenLength-len(tokenStart))
	m.issued[token] = true
	return token
}

// value starts with a counter, in which an earlier value may differ without being purged.
func (m *purgeModel) value() string { return "0" + m.token() + noise(m.rng, m.rng.IntN(600)) }

func (m *purgeModel) place() string {
	return fmt.Sprintf("%c%04d", 'a'+m.rng.IntN(3), m.rng.IntN(10000))
}

func (m *purgeModel) tokensIn(text string, found map[string]bool) {
	for {
		i := strings.Index(text, tokenStart)
		if i < 0 || i+tokenLength > len(text) {
			return
		}
		if token := text[i : i+tokenLength]; m.issued[token] {
			found[token] = true
		}
		text = text[i+1:]
	}
}

func (m *purgeModel) apply(group uint32, ops ...Op) {
	rows := m.groups[group].rows
	for _, op := range ops {
		switch {
		case op.End != nil:
			maps.DeleteFunc(rows, func(key, _ string) bool { return string(op.Key) <= key && key < string(op.End) })
		case op.Value == nil:
			delete(rows, string(op.Key))
		default:
			rows[string(op.Key)] = string(op.Value)
		}
	}
	m.write(Update{Group: group, Ops: ops})
}

func (m *purgeModel) insert(group uint32, n int) {
	var ops []Op
	for range n {
		ops = append(ops, put(m.place()+m.token(), m.value()))
	}
	m.apply(group, ops...)
}

// recreate replaces a group's replica with an empty one.
func (m *purgeModel) recreate(group uint32) {
	id := uint64(1)
	if old := m.groups[group]; old != nil {
		id = old.state.Replica + 1
		m.write(Update{Group: group, Destroy: id})
	}
	m.groups[group] = &modelGroup{state: State{Replica: id}, rows: map[string]string{}}
	m.write(Update{Group: group, State: &m.groups[group].state})
}

// install replaces a group with a snapshot that has lost some of its rows.
func (m *purgeModel) install(group uint32) {
	g := m.groups[group]
	g.state.Truncated, g.log = g.state.Applied, nil
	u := Update{Group: group, State: &g.state}
	for _, key := range slices.Sorted(maps.Keys(g.rows)) {
		if m.rng.IntN(4) == 0 {
			delete(g.rows, key)
		} else {
			u.Ops = append(u.Ops, put(key, g.rows[key]))
		}
	}
	sender, err := Open("data", small(vfs.NewMem()))
	m.must(err)
	defer sender.Close()
	m.must(sender.Write([]Update{u}, false))
	staged, err := m.Receive(bytes.NewReader(send(m.t, sender, group)))
	m.must(err)
	m.must(m.Ingest(staged, 1, 0, g.state.Replica))
}

func (m *purgeModel) appendAndTruncate(group uint32) {
	g := m.groups[group]
	var es []*raftpb.Entry
	for range m.rng.IntN(100) {
		g.state.Applied, g.log = g.state.Applied+1, append(g.log, m.value())
		es = append(es, entry(g.state.Applied, 1, g.log[len(g.log)-1]))
	}
	n := m.rng.IntN(len(g.log) + 1)
	g.state.Truncated, g.log = g.state.Truncated+uint64(n), g.log[n:]
	m.write(Update{Group: group, Entries: es, State: &g.state, Truncate: g.state.Truncated})
}

func (m *purgeModel) changeRow(group uint32) {
	rows := m.groups[group].rows
	if len(rows) == 0 {
		return
	}
	key := slices.Sorted(maps.Keys(rows))[m.rng.IntN(len(rows))]
	switch m.rng.IntN(4) {
	case 0:
		m.apply(group, del(key))
	case 1:
		m.apply(group, put(key, m.value()))
	case 2:
		m.apply(group, put(key, string(rune('0'+m.rng.IntN(10)))+rows[key][1:]))
	case 3:
		m.apply(group, delRange(key, max(key, m.place())))
	}
}

func (m *purgeModel) crash() {
	disk := m.disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: rand.New(rand.NewPCG(m.rng.Uint64(), 0))})
	m.must(m.Close())
	m.disk = disk
	m.setFree(50 << 30)
	m.open()
}

func (m *purgeModel) step() {
	group := 1 + m.rng.Uint32N(4)
	switch n := m.rng.IntN(100); {
	case n < 25:
		m.insert(group, m.rng.IntN(200))
	case n < 55:
		m.changeRow(group)
	case n < 65:
		m.appendAndTruncate(group)
	case n < 77:
		m.must(m.db.Flush())
	case n < 82:
		m.must(m.db.Compact(background, rowKey(group, []byte(m.place())), rowKey(group, []byte("z")), false))
	case n < 83:
		m.recreate(group)
	case n < 86:
		m.install(group)
	case n < 88:
		m.crash()
	case n < 91: // during a purge
		done := make(chan error, 1)
		go func(s *Store) { done <- s.Purge(background) }(m.Store)
		for range m.rng.IntN(100) {
			runtime.Gosched()
		}
		m.crash()
		<-done
	case n < 92: // as release 0.3 leaves a directory
		m.must(m.Close())
		_ = m.disk.Remove("data/" + purgedWritesFile)
		m.open()
	default:
		m.purgeAndCheck()
	}
}

func (m *purgeModel) purgeAndCheck() {
	if err := m.Purge(background); err != nil {
		m.t.Fatalf("%v\n%s", err, m.db.DebugString())
	}
	synctest.Wait()
	live := map[string]bool{}
	for id, g := range m.groups {
		stored := map[string]string{}
		m.must(m.Scan(id-1, nil, nil, func(key, value []byte) bool {
			stored[string(key)] = string(value)
			m.tokensIn(string(key)+string(value), live)
			return true
		}))
		if !maps.Equal(stored, g.rows) {
			m.t.Fatalf("group %d has %d rows that differ from the %d expected", id, len(stored), len(g.rows))
		}
		m.tokensIn(strings.Join(g.log, ""), live)
	}
	found := map[string]bool{}
	for path, text := range tree(m.t, m.disk, "data") {
		inFile := map[string]bool{}
		m.tokensIn(text, inFile)
		for token := range inFile {
			if found[token] = true; !live[token] {
				m.t.Fatalf("%s still has the deleted %q\n%s", path, token, m.db.DebugString())
			}
		}
	}
	if len(found) < len(live)*3/4 {
		m.t.Fatalf("the search finds only %d of %d live tokens", len(found), len(live))
	}
}

//muster:race release handles large amounts of data
func TestPurgeRandomHistory(t *testing.T) {
	for seed := range uint64(*purgeSeeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			maintained(t, func(h *history) {
				h.adjust = func(o *Options) {
					o.tableSize, o.Memtable = 32<<10, 64<<10
					o.Supersedes = func(_, was, is []byte) bool { return bytes.Equal(was[1:], is[1:]) }
				}
				m := &purgeModel{h, rand.New(rand.NewPCG(seed, 1)), map[string]bool{}, map[uint32]*modelGroup{}}
				m.crash()
				for group := uint32(1); group <= 4; group++ {
					m.recreate(group)
					m.insert(group, 600)
				}
				for range 120 {
					m.step()
				}
				m.purgeAndCheck()
			})
		})
	}
}
