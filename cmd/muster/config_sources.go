package main

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"
)

const envPrefix = "MUSTER_"

// nearestSetting is the setting that name is, or that it misses by one letter.
func nearestSetting(name string) (nearest string) {
	for _, s := range settings() {
		if s.Name == name {
			return name
		}
		if oneLetterAway(name, s.Name) {
			nearest = s.Name
		}
	}
	return nearest
}

// oneLetterAway tells whether a letter is wrong, missing or too many, or two are swapped.
func oneLetterAway(a, b string) bool { return editDistance(a, b) <= 1 }

// settingNames returns the names of the documented settings.
func settingNames() (names []string) {
	for _, s := range settings() {
		if !s.Hidden {
			names = append(names, s.Name)
		}
	}
	return names
}

// variableName returns the environment variable of a setting.
func variableName(setting string) string {
	return envPrefix + strings.ToUpper(strings.ReplaceAll(setting, "-", "_"))
}

// fromEnvironment reads the variables that are settings, and names others with the prefix: Kubernetes sets such ones
// for a service called muster, and applications have their own. One that looks like a misspelt setting is an error.
func fromEnvironment(environ []string) (list []typed, others []string, err error) {
	for _, kv := range environ {
		variable, value, _ := strings.Cut(kv, "=")
		rest, ok := strings.CutPrefix(variable, envPrefix)
		if !ok || rest == "CONFIG" {
			continue
		}
		name := strings.ReplaceAll(strings.ToLower(rest), "_", "-")
		// A service called muster-raft gives MUSTER_RAFT_PORT=tcp://10.0.0.1:7948.
		service := strings.HasSuffix(name, "port") && strings.Contains(value, "://")
		switch nearest := nearestSetting(name); {
		case nearest == "" || service:
			others = append(others, variable)
		case nearest != name:
			return nil, nil, fmt.Errorf("%s: no such setting; did you mean %s?", variable, variableName(nearest))
		default:
			list = append(list, typed{name: name, source: variable, texts: []string{value}})
		}
	}
	return list, others, nil
}

// fromFile reads a YAML file; "": there is none.
func fromFile(name string) (list []typed, err error) {
	if name == "" {
		return nil, nil
	}
	path, err := expand(name)
	if err != nil {
		return nil, fmt.Errorf("--config %s: %w", name, err)
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read --config %s: %w", path, err)
	}
	defer file.Close()
	seen := map[string]bool{}
	for decoder := yaml.NewDecoder(file); ; { // a file may be several documents, also by a line --- at its end
		var doc yaml.Node
		if err := decoder.Decode(&doc); errors.Is(err, io.EOF) {
			return list, nil
		} else if err != nil {
			return nil, fmt.Errorf("cannot read --config %s: %w; indent with spaces only, and quote values that "+
				"start with a special character", path, err)
		}
		found, err := fromYAML(path, doc.Content[0])
		if err != nil {
			return nil, err
		}
		for _, v := range found {
			if seen[v.name] {
				return nil, fmt.Errorf("%s: set twice; remove one of them", v.source)
			}
			seen[v.name] = true
		}
		list = append(list, found...)
	}
}

// fromYAML reads the settings of a document. Values stay as they are typed: only a setting knows whether 007 is a
// number. A key without a value sets nothing.
func fromYAML(path string, doc *yaml.Node) (list []typed, err error) {
	if doc.ShortTag() == "!!null" {
		return nil, nil
	}
	if doc.Kind != yaml.MappingNode {
		return nil, fmt.Errorf("%s:%d: expected one setting per line, such as listen: 127.0.0.1:8000", path, doc.Line)
	}
	for i := 0; i < len(doc.Content); i += 2 {
		key, value := doc.Content[i], doc.Content[i+1]
		v := typed{name: key.Value, source: fmt.Sprintf("%s:%d: %s", path, key.Line, key.Value)}
		switch nearest := cmp.Or(nearestSetting(v.name), suggest(v.name, settingNames())); {
		case nearest == "":
			return nil, fmt.Errorf("%s: no such setting; see `muster serve --help`", v.source)
		case nearest != v.name:
			return nil, fmt.Errorf("%s: no such setting; did you mean %s?", v.source, nearest)
		}
		if value.Kind == yaml.AliasNode {
			value = value.Alias
		}
		items := []*yaml.Node{value}
		if v.list = value.Kind == yaml.SequenceNode; v.list {
			items = value.Content
		}
		for _, item := range items {
			if item.Kind != yaml.ScalarNode {
				return nil, fmt.Errorf("%s: the value cannot contain keys or nested lists; quote it if it contains "+
					"a colon", v.source)
			}
			if item.ShortTag() != "!!null" {
				v.texts = append(v.texts, item.Value)
			}
		}
		if v.list || len(v.texts) > 0 {
			list = append(list, v)
		}
	}
	return list, nil
}

// addFlags declares flags for the settings named, or for all.
func addFlags(flags *pflag.FlagSet, names ...string) {
	if flags.Lookup("config") == nil {
		flags.String("config", "", "YAML file to read settings from.")
	}
	for _, s := range settings() {
		if len(names) > 0 && !slices.Contains(names, s.Name) {
			continue
		}
		f := flags.VarPF(&settingFlag{setting: s}, s.Name, "", s.usage())
		f.Hidden = s.Hidden
		if s.Kind == reflect.Bool {
			f.NoOptDefVal = "true"
		}
	}
}

// settingFlag keeps what was typed; loadConfig reads it.
type settingFlag struct {
	setting
	texts []string
}

func (f *settingFlag) Set(text string) error {
	f.texts = append(f.texts, text)
	return nil
}

func (f *settingFlag) String() string { return f.Default }

// Type is shown in the help.
func (f *settingFlag) Type() string {
	switch f.Kind {
	case reflect.Slice:
		return "strings"
	case reflect.Int64:
		return "duration"
	case reflect.Float64:
		return "float"
	}
	return f.Kind.String()
}

// fromFlags reads the flags that were set. One that is repeated adds to a list; otherwise the last counts.
func fromFlags(flags *pflag.FlagSet) (list []typed) {
	flags.Visit(func(f *pflag.Flag) {
		flag, ok := f.Value.(*settingFlag)
		if !ok {
			return
		}
		v := typed{name: f.Name, source: "--" + f.Name, texts: flag.texts}
		switch {
		case flag.Kind != reflect.Slice:
			v.texts = v.texts[len(v.texts)-1:]
		case flag.Secret: // in flags, unlike in variables, quotes around a secret have never been part of it
			v.texts, v.list = nil, true
			for _, text := range flag.texts {
				if strings.ContainsAny(text, "[\n") { // comes from a file, or is a list in itself
					v.texts = append(v.texts, secretItems(f.Name, text)...)
					continue
				}
				r := csv.NewReader(strings.NewReader(text))
				r.TrimLeadingSpace, r.LazyQuotes = true, true
				items, _ := r.Read()
				v.texts = append(v.texts, items...)
			}
		}
		list = append(list, v)
	})
	return list
}

// repeatedHooks returns a warning for each hook that the command line gives several URLs, although it takes only one.
func repeatedHooks(flags *pflag.FlagSet) (warnings []string) {
	flags.Visit(func(f *pflag.Flag) {
		flag, ok := f.Value.(*settingFlag)
		if ok && strings.HasSuffix(f.Name, "hook") && len(slices.Compact(slices.Clone(flag.texts))) > 1 {
			warnings = append(warnings, "--"+f.Name+" takes one URL, so only the last one receives requests")
		}
	})
	return warnings
}
