package node_test

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	muster "muster/clients/go"
	"muster/node"
)

// The examples of docs/reference/go.md, each with a line that it prints. What is no program is a part of one that is
// connected.
func TestGoGuide(t *testing.T) {
	t.Parallel()
	text := must(os.ReadFile("../docs/reference/go.md"))
	examples := regexp.MustCompile("(?s)\n```go\n(.*?)\n```").FindAllSubmatch(text, -1)
	want := []string{
		"bob online", `ann "hi" map[]`, "note.txt is at http://", "team:guide   1 0 bob see you",
		`bob says "see you at ten"`, "ann taken ready: true",
	}
	if len(examples) != len(want) {
		t.Fatalf("%d examples, want %d", len(examples), len(want))
	}
	n := start(t, node.Config{})
	bob := connect(t, n, "bob", muster.Options{})
	room := must(bob.CreateRoom(t.Context(), muster.NewRoom{Kind: "team", Members: []string{"ann"}}))
	<-bob.Post(t.Context(), muster.Draft{Room: room, Body: "see you at ten", Preview: "see you"}).Done()
	for i, example := range examples {
		line, source := strings.Replace(want[i], "team:guide", room, 1), string(example[1])
		if !strings.HasPrefix(source, "package") {
			source = fmt.Sprintf(connected, source)
		}
		t.Run(fmt.Sprint(i), func(t *testing.T) { prints(t, source, line, n.URL(), must(n.Token("ann"))) })
	}
}

const connected = `package main

import ("context"; "fmt"; "log"; "os"; "strings"; muster "muster/clients/go")

var _ strings.Reader

func main() {
	ctx := context.Background()
	client, err := muster.Dial(ctx, os.Args[1], muster.Options{Token: os.Args[2], Conversations: true})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	%s
	fmt.Println("done")
}
`

// prints runs a program until it prints a line.
func prints(t *testing.T, source string, line string, args ...string) {
	dir := t.TempDir()
	file, program := filepath.Join(dir, "main.go"), filepath.Join(dir, "program")
	if err := os.WriteFile(file, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, file).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	run := exec.CommandContext(ctx, program, args...)
	out := must(run.StdoutPipe())
	run.Stderr = run.Stdout
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}
	var seen []string
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if seen = append(seen, lines.Text()); strings.Contains(lines.Text(), line) {
			_ = run.Process.Kill()
			_ = run.Wait()
			return
		}
	}
	_ = run.Wait()
	t.Errorf("%q is not in what it prints:\n%s", line, strings.Join(seen, "\n"))
}
