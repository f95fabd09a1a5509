package conformance

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"muster/test/testkit"
)

// adapter is a running adapter process. All runs of one SDK share it.
type adapter struct {
	storedSignOut bool // the SDK completes an offline sign-out later
	sharedStorage bool // several running clients can use one storage
	cache         bool // the SDK can keep conversations and messages on the device
	unsent        bool // the SDK has the part unsentWork
	breakable     bool // the adapter has the operations break and saved

	latestRevision    bool // the SDK must declare the server's revision
	connectsAfterRead bool // see sdkSpec

	plainSocket []string // see sdkSpec

	cmd     *exec.Cmd
	logFile string
	exited  chan struct{} // closed when its output has ended

	writing sync.Mutex
	input   io.WriteCloser

	mu       sync.Mutex
	lastID   int64
	handlers map[int64]func(object) // by the ID of a request or a call
}

// startAdapter starts a command that writes its log to a file in dir.
func startAdapter(dir string, command []string) (*adapter, error) {
	a := &adapter{
		cmd: exec.Command(command[0], command[1:]...), logFile: filepath.Join(dir, "adapter.log"),
		exited: make(chan struct{}), handlers: map[int64]func(object){},
	}
	log, err := os.Create(a.logFile)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	a.cmd.Stderr, a.cmd.Env = log, append(os.Environ(), "TMPDIR="+dir)
	if a.input, err = a.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	output, err := a.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := a.cmd.Start(); err != nil {
		return nil, err
	}
	go a.read(output)
	hello, err := a.request(object{"op": "hello"})
	if err != nil {
		a.stop()
		return nil, err
	}
	a.sharedStorage, a.cache = hello.flag("shared_storage"), hello.flag("cache")
	a.unsent = hello.flag("unsent")
	a.breakable = a.unsent || hello.flag("break")
	a.storedSignOut = hello.flag("stored_sign_out")
	return a, nil
}

func (a *adapter) read(output io.Reader) {
	defer close(a.exited)
	for lines := bufio.NewReader(output); ; {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return
		}
		var message object
		if json.Unmarshal(line, &message) != nil {
			fmt.Fprintf(os.Stderr, "the adapter wrote a line that is not JSON: %s", line)
			continue
		}
		id := max(message.num("id"), message.num("call"))
		a.mu.Lock()
		handle := a.handlers[id]
		delete(a.handlers, id)
		a.mu.Unlock()
		if handle != nil {
			handle(message)
		}
	}
}

// expect returns a new ID for a request or a call. The adapter's line with that ID is passed to handle.
func (a *adapter) expect(handle func(object)) int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.lastID++
	a.handlers[a.lastID] = handle
	return a.lastID
}

// request sends one request and waits for its reply.
func (a *adapter) request(fields object) (object, error) {
	replies := make(chan object, 1)
	fields["id"] = a.expect(func(reply object) { replies <- reply })
	a.writing.Lock()
	_, _ = io.WriteString(a.input, encode(fields)+"\n") // a failure closes exited
	a.writing.Unlock()
	select {
	case reply := <-replies:
		if why := reply.str("failure"); why != "" {
			return nil, fmt.Errorf("the adapter could not carry out %s: %s", encode(fields), why)
		}
		return reply, nil
	case <-a.exited:
		return nil, fmt.Errorf("the adapter exited:\n%s", a.log())
	case <-time.After(testkit.LongTimeout):
		return nil, fmt.Errorf("the adapter did not reply to %s:\n%s", encode(fields), a.log())
	}
}

// log returns the end of the adapter's standard error.
func (a *adapter) log() string {
	text, _ := os.ReadFile(a.logFile)
	return string(text[max(0, len(text)-4000):])
}

func (a *adapter) stop() {
	a.input.Close()
	select {
	case <-a.exited:
	case <-time.After(5 * time.Second):
		_ = a.cmd.Process.Kill()
	}
	_ = a.cmd.Wait()
}
