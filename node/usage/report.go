package usage

import (
	"cmp"
	"slices"
)

// MaxLimit is the largest valid Query.Limit.
const MaxLimit = 1000

// Query selects the apps and rooms that a report lists.
type Query struct {
	App   string `json:"app,omitempty" query:"only_app" pattern:"^[A-Za-z0-9._@+=-]{1,128}$" doc:"List only this app and its rooms. Totals, nodes and shards still cover all apps."`
	Limit int    `json:"limit" query:"limit" minimum:"1" maximum:"1000" default:"20" doc:"The maximum number of apps and of rooms to list."`

	skipFiles bool // set for the metrics, which have no figures for files
	pace      *pace
}

// DiskUsage is the report for a cluster. Its lists are sorted by size, largest first.
type DiskUsage struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Total         UsageTotals  `json:"total" doc:"The sum over one replica of each measured shard."`
	MissingShards []uint32     `json:"missing_shards" nullable:"false" doc:"The shards that no node could measure. Unless this is empty, the totals and lists are incomplete, and the errors in nodes explain why."`
	Nodes         []NodeUsage  `json:"nodes" nullable:"false" doc:"The core nodes, by used_bytes, largest first."`
	Shards        []ShardUsage `json:"shards" nullable:"false" doc:"The measured shards, largest first."`
	AppCount      int          `json:"app_count" doc:"The number of apps that match the request, including those beyond the limit."`
	Apps          []AppUsage   `json:"apps" nullable:"false" doc:"The largest apps, by disk_bytes and then by history_bytes."`
	Rooms         []RoomUsage  `json:"rooms" nullable:"false" doc:"The largest persistent rooms, by history_bytes."`
	FileRooms     []RoomUsage  `json:"file_rooms,omitempty" nullable:"false" doc:"The largest rooms that have attachments, by file_bytes."`
}

// UsageTotals is the size of one replica of a shard, an app or the whole cluster.
type UsageTotals struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	DiskBytes    uint64 `json:"disk_bytes" doc:"The estimated size of one replica on disk, after compression. It includes deleted data until compaction, and omits the newest writes, which are only in the write-ahead log."`
	HistoryBytes uint64 `json:"history_bytes" doc:"The logical size of one replica of the retained room history, as keep_bytes counts it."`
	Messages     uint64 `json:"messages" doc:"The number of retained messages."`
	Rooms        uint64 `json:"rooms" doc:"The number of persistent rooms, including lobbies."`
	Files        uint64 `json:"files,omitempty" doc:"The number of attachments of the retained messages, local or in a bucket."`
	FileBytes    uint64 `json:"file_bytes,omitempty" doc:"The size of those attachments, which no other size includes."`
}

// NodeUsage is the state of a core node's disk.
type NodeUsage struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Name      string  `json:"name"`
	UsedBytes *uint64 `json:"used_bytes,omitempty" doc:"The size of the node's database files, with all of its replicas and the write-ahead log. Absent if the node did not report."`
	FreeBytes *uint64 `json:"free_bytes,omitempty" doc:"The free space on the node's disk. Absent if unknown."`
	Files     uint64  `json:"files,omitempty" doc:"The number of attachments in the node's data directory."`
	FileBytes uint64  `json:"file_bytes,omitempty" doc:"Their size, which used_bytes does not include."`
	Low       bool    `json:"low,omitempty" doc:"True if the free space is below the node's reserve."`
	Error     string  `json:"error,omitempty" doc:"Why the node did not report, or could not measure a shard. Other replicas are used instead where possible."`
}

// ShardUsage is the size of one replica of a shard. Its disk bytes cover everything in the shard.
type ShardUsage struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Shard uint32 `json:"shard"`
	Node  string `json:"node" doc:"The node whose replica was measured."`
	UsageTotals
}

// AppUsage is the size of an app. Its disk bytes cover its rooms and users, but not what apps share.
type AppUsage struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	App string `json:"app"`
	UsageTotals
}

// RoomUsage is the size of a persistent room.
type RoomUsage struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	App          string `json:"app"`
	Room         string `json:"room"`
	Shard        uint32 `json:"shard"`
	HistoryBytes uint64 `json:"history_bytes" doc:"The logical size of the retained history, as keep_bytes counts it."`
	Messages     uint64 `json:"messages" doc:"The number of retained messages."`
	Files        uint64 `json:"files,omitempty" doc:"The number of attachments of the retained messages, local or in a bucket."`
	FileBytes    uint64 `json:"file_bytes,omitempty" doc:"The size of those attachments, which no other size includes."`
}

func (t *UsageTotals) add(other UsageTotals) {
	t.DiskBytes += other.DiskBytes
	t.HistoryBytes += other.HistoryBytes
	t.Messages += other.Messages
	t.Rooms += other.Rooms
	t.Files += other.Files
	t.FileBytes += other.FileBytes
}

// compareTotals orders the larger totals first.
func compareTotals(a, b UsageTotals) int {
	return cmp.Or(cmp.Compare(b.DiskBytes, a.DiskBytes), cmp.Compare(b.HistoryBytes, a.HistoryBytes))
}

// appTotals holds totals by app.
type appTotals map[string]UsageTotals

func (apps appTotals) add(app string, other UsageTotals) {
	total := apps[app]
	total.add(other)
	apps[app] = total
}

// sorted returns the apps, largest first.
func (apps appTotals) sorted() []AppUsage {
	list := make([]AppUsage, 0, len(apps))
	for app, total := range apps {
		list = append(list, AppUsage{App: app, UsageTotals: total})
	}
	slices.SortFunc(list, func(a, b AppUsage) int {
		return cmp.Or(compareTotals(a.UsageTotals, b.UsageTotals), cmp.Compare(a.App, b.App))
	})
	return list
}

// largestRooms sorts rooms in place and returns the largest, up to limit.
func largestRooms(rooms []RoomUsage, limit int) []RoomUsage {
	slices.SortFunc(rooms, func(a, b RoomUsage) int {
		return cmp.Or(
			cmp.Compare(b.HistoryBytes, a.HistoryBytes), cmp.Compare(a.App, b.App), cmp.Compare(a.Room, b.Room))
	})
	return rooms[:min(len(rooms), limit)]
}

// largestFileRooms is largestRooms by the size of the attachments.
func largestFileRooms(rooms []RoomUsage, limit int) []RoomUsage {
	slices.SortFunc(rooms, func(a, b RoomUsage) int {
		return cmp.Or(cmp.Compare(b.FileBytes, a.FileBytes), cmp.Compare(a.App, b.App), cmp.Compare(a.Room, b.Room))
	})
	return rooms[:min(len(rooms), limit)]
}
