package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

// sample returns a package with the given comment in main_test.go, and a second file.
func sample(packageComment, source string) fstest.MapFS {
	return fstest.MapFS{
		"a_test.go": {Data: []byte("package p\n" + source)},
		packageFile: {Data: []byte(packageComment + "\npackage p\nfunc TestMain() {}")},
	}
}

func TestDeclarationsSelectSteps(t *testing.T) {
	const empty = "\nfunc TestA() {}"
	for _, c := range []struct{ name, pkg, source, want string }{
		{"no directives", "", empty, "quick concurrent, more race"},
		{"an example", "", "func Example() {}", "quick concurrent, more race"},
		{"a need", "", "//muster:needs root" + empty, "more concurrent, more race"},
		{"a late tier", "", "//muster:tier release is slow" + empty, "release concurrent, release race"},
		{"a late race", "", "//muster:race release is slow" + empty, "quick concurrent, release race"},
		{"a manual race", "", "//muster:race manual is slow" + empty, "quick concurrent"},
		{"a pure package", "//muster:kind pure", empty, "quick pure"},
		{"a goroutine there", "//muster:kind pure", "func TestA() { go f() }", "quick concurrent, more race"},
		{"a wait group there", "//muster:kind pure", "func TestA() { g.Go(f) }", "quick concurrent, more race"},
		{"a system package", "//muster:kind system\n//muster:tier more", empty, "more system"},
		{"an override", "//muster:kind system\n//muster:tier more", "//muster:tier quick" + empty, "quick system"},
	} {
		t.Run(c.name, func(t *testing.T) {
			pkg, err := parsePackage(sample(c.pkg, c.source))
			if err != nil || len(pkg.tests) != 1 {
				t.Fatalf("got the tests %v and the error %v", pkg.tests, err)
			}
			if got := strings.Join(stepsOf(pkg.tests[0]), ", "); got != c.want {
				t.Errorf("runs in %q, want %q", got, c.want)
			}
		})
	}
}

func stepsOf(t test) (names []string) {
	for tier := quick; tier <= release; tier++ {
		for kind := concurrent; kind <= system; kind++ {
			if (step{tier: tier, kind: kind}).includes(t) {
				names = append(names, tier.String()+" "+kind.String())
			}
		}
		if (step{tier: tier, race: true}).includes(t) {
			names = append(names, tier.String()+" race")
		}
	}
	return names
}

func TestBadDirectivesAreRejected(t *testing.T) {
	for directives, want := range map[string]string{
		"//muster:teir more":                       `a_test.go:2:1: unknown directive "teir"`,
		"//muster:tier":                            "needs a name and a value",
		"//muster:tier nightly":                    "is not one of quick, more",
		"//muster:tier release":                    "add the reason",
		"//muster:tier manual is slow":             "every test belongs to",
		"//muster:race quick":                      "no race detector",
		"//muster:needs root\n//muster:tier quick": "only Go and Node",
		"//muster:tier more\n":                     "belongs above a test",
	} {
		_, err := parsePackage(sample("", directives+"\nfunc TestA() {}"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", directives, err, want)
		}
	}
}

func TestFlagsOfATestBinary(t *testing.T) {
	pkg, err := parsePackage(sample("", `import "testing/synctest"
		func TestA() {}
		//muster:needs root
		func TestAB() {}`))
	if err != nil {
		t.Fatal(err)
	}
	for s, want := range map[step]string{
		{}:              "-test.run=^(TestA|TestAB)$",
		{noNeeds: true}: "-test.run=^(TestA)$",
		{race: true}:    "-test.run=^(TestA|TestAB)$ -test.cpu=1",
	} {
		if got := strings.Join(s.testFlags(pkg), " "); got != want {
			t.Errorf("%+v: got %q, want %q", s, got, want)
		}
	}
}

func TestClockFollowsHelpers(t *testing.T) {
	pkg, err := parsePackage(sample("", `
		func bubble() { synctest.Test(t, f) }
		func inWorld() { inWorld(); bubble() }
		func listen() { net.Listen("tcp", "") }
		func TestDirect() { synctest.Test(t, f) }
		func TestIndirect() { t.Run("a", inWorld) }
		func TestPlain() { other.bubble() }
		func TestMixed() { bubble(); listen() }`))
	if err != nil {
		t.Fatal(err)
	}
	tests := map[clock]string{virtualClock: "TestDirect|TestIndirect", realClock: "TestPlain|TestMixed"}
	for clock, want := range tests {
		if got := (step{clock: clock}).testFlags(pkg)[0]; got != "-test.run=^("+want+")$" {
			t.Errorf("the %s clock has %s, want %s", &clock, got, want)
		}
	}
}

func TestFlakesOfPassingTestsArePrinted(t *testing.T) {
	const events = `{"Action":"output","Package":"p","Test":"TestA","Output":"    a_test.go:7: FLAKE: timed out\n"}
{"Action":"pass","Package":"p","Test":"TestA"}`
	log := filepath.Join(t.TempDir(), "log.json")
	if err := os.WriteFile(log, []byte(events), 0o600); err != nil {
		t.Fatal(err)
	}
	var printed strings.Builder
	if err := printFlakes(&printed, log); err != nil || printed.String() != "FLAKE: p TestA: timed out\n" {
		t.Errorf("printed %q, with the error %v", &printed, err)
	}
}
