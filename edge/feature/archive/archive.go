// Package archive is an edge node's part of muster export and muster import: it validates batches, passes them to
// their rooms, and collects the pages of an export. It keeps no state, so each request can go to any node.
//
//	archive.go        requests to shards
//	export.go         pages of an export
//	import.go         batches of an import
//	group.go          the batches of many small rooms in one request
//	accounts.go       exporting and importing accounts
//	erasures.go       exporting and importing the records of erasures
//	content.go        the bytes of files
//	check.go          validating records
//	check_account.go  validating accounts
package archive

import (
	"cmp"
	"encoding/json"
	"sync"
	"time"

	"github.com/go-faster/jx"

	"muster/actors/chat/archive"
	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/publish"
	"muster/internal/release"
)

// The paths of the HTTP API that the commands use. They are not a public interface: the file format is.
const (
	StartPath  = "/v1/archive/start" // records an export or an import in the action log
	ExportPath = "/v1/archive/export"
	ImportPath = "/v1/archive/import"
	GroupPath  = "/v1/archive/group" // imports the batches of several rooms

	// ContentPath returns the bytes of a room's file to GET, and stores those of an imported message's file with PUT.
	ContentPath = "/v1/archive/content"

	// FilePath makes a file of a restored room exist, if it can: it stores the request's body, or else copies the file
	// from another room. Without a file, it only checks that the cluster can restore rooms. Package node serves it.
	FilePath = "/v1/archive/file"
)

// FileTimeout bounds a call of FilePath or ContentPath.
const FileTimeout = 10 * time.Minute

// FileResult is the response of FilePath, and of ContentPath to PUT.
type FileResult struct {
	Exists   bool `json:"exists"`
	Unwanted bool `json:"unwanted,omitempty"` // no message has the file, so it is not stored
}

// Service handles one request for an app. Its methods block, and return a Rejection or an error of Call or Run. Both
// functions must be safe for concurrent use.
type Service struct {
	App  string
	Call func(*link.Up) (*link.Down, error)
	Run  func(user string, c *wire.Command) (*wire.Reply, error) // runs a command of the backend
	Checker

	Level release.Level // of the cluster
	Files Store         // nil if the node has none
}

// Rejection is an error for the caller of the HTTP API.
type Rejection struct {
	Code    wire.Code
	Message string
}

func (r Rejection) Error() string { return r.Message }

// rejectionOf returns the error for a shard's code, or nil.
func rejectionOf(code link.Code, message string) error {
	if code == link.Code_OK {
		return nil
	}
	return Rejection{publish.Refusal(code), message}
}

var errNoAnswer = Rejection{wire.CodeNotReady, "a shard did not respond"}

func (s Service) ask(shard uint32, ask *link.Ask) (*link.Answer, error) {
	ask.App = s.App
	down, err := s.Call(&link.Up{Shard: shard, Body: &link.Up_Ask{Ask: ask}})
	if err != nil || down.GetAnswer() == nil {
		return nil, errNoAnswer
	}
	return down.GetAnswer(), rejectionOf(down.GetAnswer().Code, down.GetAnswer().Message)
}

func (s Service) askPage(shard uint32, m *link.Export) (*archive.Page, error) {
	answer, err := s.ask(shard, &link.Ask{What: &link.Ask_Export{Export: m}})
	if err != nil {
		return nil, err
	}
	page := &archive.Page{}
	return page, json.Unmarshal([]byte(answer.Json), page)
}

// askPages concurrently sends each shard its query, unless that is nil.
func (s Service) askPages(queries *[link.Shards]*link.Export) (pages [link.Shards]archive.Page, err error) {
	var errs [link.Shards]error
	var asking sync.WaitGroup
	for shard, query := range queries {
		if query == nil {
			continue
		}
		asking.Go(func() {
			var page *archive.Page
			if page, errs[shard] = s.askPage(uint32(shard), query); page != nil {
				pages[shard] = *page
			}
		})
	}
	asking.Wait()
	return pages, cmp.Or(errs[:]...)
}

// jsonArray joins JSON values. An empty one becomes null.
func jsonArray(values [][]byte) []byte {
	var array jx.Encoder
	array.ArrStart()
	for _, value := range values {
		if len(value) == 0 {
			array.Null()
		} else {
			array.Raw(value)
		}
	}
	array.ArrEnd()
	return array.Bytes()
}
