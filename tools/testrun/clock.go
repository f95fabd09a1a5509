package main

import (
	"go/ast"
	"slices"
)

// clock is the time in which a test runs. One in virtual time misses no deadline however long it waits for a processor.
type clock int

const (
	anyClock clock = iota
	realClock
	virtualClock
)

var clockNames = []string{"", "real", "virtual"}

func (c *clock) String() string        { return clockNames[*c] }
func (c *clock) Set(name string) error { return setByName(c, clockNames, name) }

// callGraph holds the names that each function in a package's test files mentions, such as "bubble" or "net.Listen".
type callGraph map[string][]string

func (g callGraph) add(file *ast.File) {
	for _, decl := range file.Decls {
		f, ok := decl.(*ast.FuncDecl)
		if !ok || f.Recv != nil {
			continue
		}
		var visit func(ast.Node) bool
		visit = func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.Ident:
				g[f.Name.Name] = append(g[f.Name.Name], node.Name)
			case *ast.SelectorExpr:
				if x, ok := node.X.(*ast.Ident); ok {
					g[f.Name.Name] = append(g[f.Name.Name], x.Name+"."+node.Sel.Name)
				} else {
					ast.Inspect(node.X, visit)
				}
				return false
			}
			return true
		}
		ast.Inspect(f, visit)
	}
}

// realTimeCalls open sockets or start processes, which don't follow virtual time.
var realTimeCalls = []string{
	"net.Listen", "httptest.NewServer", "testkit.StartNode", "testkit.Run", "exec.Command", "exec.CommandContext",
}

// clockOf returns virtualClock if a test or one of its helpers calls synctest.Test, and none makes a real-time call.
// It assumes that a function that calls synctest.Test calls its other helpers within that.
func (g callGraph) clockOf(test string) clock {
	visited := map[string]bool{}
	var isVirtual, isReal bool
	var visit func(name string)
	visit = func(name string) {
		if visited[name] {
			return
		}
		visited[name] = true
		startsBubble := slices.Contains(g[name], "synctest.Test")
		isVirtual = isVirtual || startsBubble
		for _, callee := range g[name] {
			isReal = isReal || slices.Contains(realTimeCalls, callee)
			if !startsBubble {
				visit(callee)
			}
		}
	}
	visit(test)
	if isVirtual && !isReal {
		return virtualClock
	}
	return realClock
}
