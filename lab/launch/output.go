package launch

import (
	"bufio"
	"context"
	"errors"
	"slices"
	"strings"
)

// ErrExited means that a process has exited without printing the awaited line.
var ErrExited = errors.New("the process exited")

// readyPrefix starts the line that a server prints when it accepts requests.
const readyPrefix = "ready listen="

func (p *Process) collect() {
	defer p.CloseOutput()
	for r := bufio.NewReader(p.output); ; {
		line, err := r.ReadString('\n')
		if line != "" {
			p.addLine(strings.TrimRight(line, "\r\n"))
		}
		if err != nil {
			return
		}
	}
}

func (p *Process) addLine(line string) {
	if p.options.OnLine != nil && !p.options.OnLine(line) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lines = append(p.lines, line)
	if limit := p.options.KeepLines; limit > 0 && len(p.lines) > limit {
		p.lines = p.lines[1:]
	}
	if p.readyLine == "" && strings.HasPrefix(line, readyPrefix) {
		p.readyLine = line
	}
	close(p.changed)
	p.changed = make(chan struct{})
}

// CloseOutput stops collecting. The child's further writes fail, as when the reader of its log has died.
func (p *Process) CloseOutput() { p.output.Close() }

// Lines returns the kept lines of output.
func (p *Process) Lines() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clip(p.lines)
}

// Ready reports whether the process has printed a server's ready line.
func (p *Process) Ready() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.readyLine != ""
}

// WaitReady waits for a server's ready line, and returns the addresses of its client listener and its HTTP API. The
// error is ErrExited or that of ctx.
func (p *Process) WaitReady(ctx context.Context) (clients, api string, err error) {
	line, err := p.waitFor(ctx, func() (string, bool) { return p.readyLine, p.readyLine != "" })
	for field := range strings.FieldsSeq(line) {
		switch name, value, _ := strings.Cut(field, "="); name {
		case "listen":
			clients = value
		case "api":
			api = value
		}
	}
	return clients, api, err
}

// WaitLine returns the first kept line that contains text, and waits for one if necessary. The error is ErrExited or
// that of ctx.
func (p *Process) WaitLine(ctx context.Context, text string) (string, error) {
	return p.waitFor(ctx, func() (string, bool) {
		for _, line := range p.lines {
			if strings.Contains(line, text) {
				return line, true
			}
		}
		return "", false
	})
}

// waitFor calls find, with p.mu held, until it has found a line.
func (p *Process) waitFor(ctx context.Context, find func() (line string, found bool)) (string, error) {
	for {
		running := p.Running() // before find, which then sees the last lines of a process that has exited
		p.mu.Lock()
		line, found := find()
		changed := p.changed
		p.mu.Unlock()
		if found {
			return line, nil
		}
		if !running {
			return "", ErrExited
		}
		select {
		case <-changed:
		case <-p.done:
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
}
