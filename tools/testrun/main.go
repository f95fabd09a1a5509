// Testrun runs the Go tests that belong to one step of a tier, and prints the flakes that they report.
//
//	testrun -log FILE [-tier TIER] [-kind KIND] [-clock CLOCK] [-race] [-no-needs] PACKAGES [-- FLAGS OF GO TEST]
//
// Tests declare where they run with the directives that docs/internals/testing.md describes.
//
// Packages can have tests of the same name, so one -run pattern cannot serve them all. Instead, `go test -exec` starts
// each test binary through testrun, which adds the pattern for that package. No test needs to skip itself.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	var s step
	flag.Var(&s.tier, "tier", "run the tests of this tier: quick, more or release (default all)")
	flag.Var(&s.kind, "kind", "run the tests of this kind: pure, concurrent or system (default all)")
	flag.Var(&s.clock, "clock", "run the tests with this clock: real or virtual (default all)")
	flag.BoolVar(&s.race, "race", false, "run the tests that have the race detector in the tier")
	flag.BoolVar(&s.noNeeds, "no-needs", false, "leave out the tests that declare needs")
	log := flag.String("log", "", "the file that receives the output of go test -json")
	isExec := flag.Bool("exec", false, "run the test binary that follows; for go test -exec")
	flag.Parse()

	var err error
	if *isExec {
		err = runBinary(s, flag.Args())
	} else {
		err = runPackages(s, *log, flag.Args())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "testrun:", err)
		os.Exit(1)
	}
}

// runPackages runs the step with the gotestsum that lies beside this program.
func runPackages(s step, log string, args []string) error {
	patterns := args
	var testFlags []string
	if i := slices.Index(args, "--"); i >= 0 {
		patterns, testFlags = args[:i], args[i+1:]
	}
	dirs, err := selectPackages(s, patterns)
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	ownFlags := strings.Join(os.Args[1:len(os.Args)-len(args)], " ")
	flags := []string{
		"--format=pkgname", "--format-hide-empty-pkg", "--jsonfile=" + log, "--",
		"-vet=off", "-timeout=30m", fmt.Sprint("-race=", s.race), fmt.Sprintf("-exec='%s' -exec %s", self, ownFlags),
	}
	err = run(filepath.Join(filepath.Dir(self), "gotestsum"), slices.Concat(flags, dirs, testFlags))
	return errors.Join(err, printFlakes(os.Stdout, log))
}

// selectPackages returns the directories of the packages that have tests in the step, so that no others are compiled.
func selectPackages(s step, patterns []string) (dirs []string, err error) {
	list := exec.Command("go", append([]string{"list", "-find", "-f", "{{.Dir}}"}, patterns...)...)
	list.Stderr = os.Stderr
	listed, err := list.Output()
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(listed)) {
		dir := strings.TrimSpace(line)
		pkg, err := parsePackage(os.DirFS(dir))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", dir, err)
		}
		if slices.ContainsFunc(pkg.tests, s.includes) {
			dirs = append(dirs, dir)
		}
	}
	if len(dirs) == 0 {
		return nil, errors.New("no test belongs to this step")
	}
	return dirs, nil
}

// runBinary runs the step's tests of the package in the working directory.
func runBinary(s step, command []string) error {
	pkg, err := parsePackage(os.DirFS("."))
	if err != nil {
		return err
	}
	return run(command[0], append(s.testFlags(pkg), command[1:]...))
}

func run(program string, args []string) error {
	cmd := exec.Command(program, args...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return cmd.Run()
}
