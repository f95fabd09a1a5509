// Package calls is the workload of `muster bench calls`: one call of every command and route, and the data for them.
//
//	script.txt   the calls
//	script.go    reading them
//	player.go    making them
//	route.go     a command as a request of the HTTP API
//	session.go   a session over a WebSocket or server-sent events
//	pusher.go    Pusher's sockets and HTTP API
//	data.go      the data set
//	coverage.go  what the script lacks
package calls

import (
	_ "embed"
	"regexp"
	"strings"
)

//go:embed script.txt
var script string

// step is a line of the script, whose header explains the fields.
type step struct {
	user   string // "" for the backend
	call   string // a command, or a method and a path
	body   string
	label  string
	result string
}

var stepPattern = regexp.MustCompile(`^(?:(\w+): )?((?:[A-Z]+ )+\S+|\S+)(?: (\{.*\}))?(?: \((.+)\))?(?: => (\S+))?$`)

// section returns the steps under a heading of the script.
func section(name string) (steps []step) {
	_, text, _ := strings.Cut(script, "\n["+name+"]\n")
	text, _, _ = strings.Cut(text, "\n[")
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		m := stepPattern.FindStringSubmatch(line)
		if m == nil {
			panic("calls: malformed line in script.txt: " + line)
		}
		s := step{user: m[1], call: m[2], body: m[3], label: m[4], result: m[5]}
		switch s.user {
		case "":
			s.user = ann
		case "backend":
			s.user = ""
		}
		steps = append(steps, s)
	}
	return steps
}

func (s step) isCommand() bool { return !strings.Contains(s.call, " ") }
