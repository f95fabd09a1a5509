package main

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"google.golang.org/protobuf/compiler/protogen"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// This file checks the commands' QueueRules, and renders them for the SDKs. The Go client reads them from wire.SpecOf.

func (c command) isQueued() bool { return c.Queue.Order != "" && c.Queue.Order != "NOT_QUEUED" }

// skipsBackoff reports whether the SDKs send the command even while they wait for an overload to end.
func (c command) skipsBackoff() bool { return c.Overload == "ADMITTED" || c.Overload == "DROPPED" }

// validateQueue rejects queue rules that are incomplete, or that name an unknown field or command.
func (c command) validateQueue(all []command) error {
	q := c.Queue
	switch {
	case !*c.Writes && !reflect.ValueOf(q).IsZero():
		return errors.New("queue requires writes: true")
	case *c.Writes && q.Order == "":
		return errors.New("a command that writes must set queue.order; see QueueRules in muster.proto")
	case c.isQueued() && q.Expiry == "":
		return errors.New("a queued command must set queue.expiry; see QueueRules in muster.proto")
	case c.isQueued() && c.skipsBackoff():
		return errors.New("a queued command cannot have overload: " + c.Overload)
	}
	ttl := when(q.Expiry == "TTL", "ttl_ms")
	fields := []string{q.ExpiresUnless, q.QueuedIf, q.IDField, q.RemovesIf, q.ReadsIf, ttl}
	err := requireFields(c.field.Message, append(fields, q.UserLists...)...)
	if c.Replaces != nil {
		err = errors.Join(err, requireFields(c.field.Message, c.Replaces.Same...))
	}
	for _, path := range q.ExpiresIf {
		err = errors.Join(err, requirePath(c.field.Message, path))
	}
	for _, u := range q.Undo {
		err = errors.Join(err, c.validateUndo(u, all))
	}
	return err
}

func (c command) validateUndo(u undo, all []command) error {
	i := slices.IndexFunc(all, func(other command) bool { return other.name == u.Command })
	guarded := map[string]string{"NEW_SEAT": "RoomState", "NEW_TICKET": "Ticket"}[u.Guard]
	switch {
	case i < 0 || !all[i].isQueued():
		return fmt.Errorf("undo: %q is not a queued command", u.Command)
	case c.Retry != "CLIENT_ID":
		return errors.New("undo requires retry: CLIENT_ID, because only a deduplicated command can be withdrawn")
	case guarded != "" && c.reply.Message.GoIdent.GoName != guarded:
		return fmt.Errorf("undo: %s requires a reply of the type %s", u.Guard, guarded)
	}
	target := all[i].field.Message
	set := findField(target, u.Set)
	if u.Set != "" && (set == nil || set.Desc.Kind() != protoreflect.BoolKind) {
		return fmt.Errorf("undo: %s has no bool field %q", target.GoIdent.GoName, u.Set)
	}
	return errors.Join(requireFields(c.field.Message, u.OnlyIf),
		checkCopy(c.field.Message, target, u.FromWrite), checkCopy(c.reply.Message, target, u.FromReply))
}

// requireFields checks that a message has the named fields. It skips empty names.
func requireFields(m *protogen.Message, names ...string) error {
	for _, name := range names {
		if name != "" && findField(m, name) == nil {
			return fmt.Errorf("%s has no field %q", m.GoIdent.GoName, name)
		}
	}
	return nil
}

// requirePath is requireFields for a path such as settings.lobby.
func requirePath(m *protogen.Message, path string) error {
	name, rest, nested := strings.Cut(path, ".")
	if f := findField(m, name); nested && f != nil && f.Message != nil {
		return requirePath(f.Message, rest)
	}
	return requireFields(m, path)
}

// checkCopy checks that two messages have the named fields, with the same types.
func checkCopy(from, to *protogen.Message, names []string) error {
	for _, name := range names {
		a, b := findField(from, name), findField(to, name)
		if a == nil || b == nil || a.Desc.Kind() != b.Desc.Kind() || a.Desc.IsList() != b.Desc.IsList() {
			return fmt.Errorf("undo: cannot copy %q from %s to %s", name, from.GoIdent.GoName, to.GoIdent.GoName)
		}
	}
	return nil
}

// syntax describes the literals of an SDK's language. Its types QueueRules and Undo are written by hand.
type syntax struct {
	quote  string
	list   string // a format for the items
	none   string // an empty list of strings
	object func(typ, fields string) string
	field  func(name, value string) string // name is in snake case
	enum   func(typ, value string) string  // value is in snake case
}

var (
	jsSyntax = syntax{
		quote: `"`, list: "[%s]", none: "[]",
		object: func(_, fields string) string { return "{ " + fields + " }" },
		field:  func(name, value string) string { return camel(name) + ": " + value },
		enum:   func(_, value string) string { return `"` + camel(value) + `"` },
	}
	dartSyntax = syntax{
		quote: "'", list: "[%s]", none: "[]",
		object: func(typ, fields string) string { return typ + "(" + fields + ")" },
		field:  func(name, value string) string { return camel(name) + ": " + value },
		enum:   func(typ, value string) string { return typ + "." + camel(value) },
	}
	csSyntax = syntax{
		quote: `"`, list: "new[] { %s }", none: "new string[0]",
		object: func(typ, fields string) string { return "new " + typ + " { " + fields + " }" },
		field:  func(name, value string) string { return pascal(name) + " = " + value },
		enum:   func(typ, value string) string { return typ + "." + pascal(value) },
	}
)

// The methods below return "" for an empty value, which record leaves out.

func (s syntax) text(value string) string { return when(value != "", s.quote+value+s.quote) }

func (s syntax) word(typ, value string) string {
	return when(value != "", s.enum(typ, strings.ToLower(value)))
}

func (s syntax) items(items []string) string {
	return when(len(items) > 0, fmt.Sprintf(s.list, strings.Join(items, ", ")))
}

func (s syntax) texts(values []string) string {
	var items []string
	for _, value := range values {
		items = append(items, s.text(value))
	}
	return s.items(items)
}

// record renders an object from pairs of a name and a rendered value.
func (s syntax) record(typ string, pairs [][2]string) string {
	var fields []string
	for _, pair := range pairs {
		if pair[1] != "" {
			fields = append(fields, s.field(pair[0], pair[1]))
		}
	}
	return s.object(typ, strings.Join(fields, ", "))
}

// rules renders the QueueRules of a command. It adds offsets: the fields for which the command takes an epoch.
func (s syntax) rules(c command) string {
	q := c.Queue
	var undos []string
	for _, u := range q.Undo {
		undos = append(undos, s.record("Undo", [][2]string{
			{"command", s.text(u.Command)}, {"only_if", s.text(u.OnlyIf)}, {"from_write", s.texts(u.FromWrite)},
			{"from_reply", s.texts(u.FromReply)}, {"set", s.text(u.Set)}, {"guard", s.word("Guard", u.Guard)},
		}))
	}
	offsets := slices.DeleteFunc([]string{"offset", "reply_to"}, func(name string) bool {
		return c.Owner != "ROOM" || findField(c.field.Message, name) == nil
	})
	return s.record("QueueRules", [][2]string{
		{"order", s.word("Order", q.Order)}, {"expiry", s.word("Expiry", q.Expiry)},
		{"expires_if", s.texts(q.ExpiresIf)}, {"expires_unless", s.text(q.ExpiresUnless)}, {"undo", s.items(undos)},
		{"queued_if", s.text(q.QueuedIf)}, {"id_field", s.text(q.IDField)}, {"removes_if", s.text(q.RemovesIf)},
		{"reads_if", s.text(q.ReadsIf)}, {"user_lists", s.texts(q.UserLists)}, {"offsets", s.texts(offsets)},
	})
}

// sameFields renders the Replacement of a command.
func (s syntax) sameFields(c command) string {
	if c.Replaces == nil || len(c.Replaces.Same) == 0 {
		return s.none
	}
	return s.texts(c.Replaces.Same)
}

func namesOf(commands []command, selects func(command) bool) (names []string) {
	for _, c := range commands {
		if selects(c) {
			names = append(names, c.name)
		}
	}
	return names
}

func lastWins(c command) bool { return c.LastWins }

func queuedByClients(c command) bool { return c.isQueued() && c.Permission != "BACKEND" }

// writeJSRules writes one constant for each purpose, so that the presence-only bundle leaves out the large table.
func writeJSRules(p *protogen.Plugin, commands []command) {
	g := p.NewGeneratedFile("muster/clients/js/src/rules.ts", "")
	g.P(notice, "\n/** The commands that never wait for an overload to end. Their answers say nothing about it. */")
	g.P("export const SKIPS_BACKOFF = ", jsSyntax.texts(namesOf(commands, command.skipsBackoff)), ";")
	g.P("/** The commands that must stay in order for each subject when one of them is rate limited. */")
	g.P("export const LAST_WINS = ", jsSyntax.texts(namesOf(commands, lastWins)), ";")
	g.P("/** The commands that go through the write queue. */")
	g.P("export const QUEUED = ", jsSyntax.texts(namesOf(commands, queuedByClients)), ";")
	g.P("/** For the commands that can replace their predecessor, the fields that must be equal. */")
	g.P("export const REPLACES: Record<string, string[]> = {")
	for _, c := range commands {
		if c.Replaces != nil {
			g.P("  ", jsSyntax.text(c.name), ": ", jsSyntax.sameFields(c), ",")
		}
	}
	g.P("};")
	g.P("/** For the writes that can remove their target, the field that is set if they do. */")
	g.P("export const REMOVES_IF: Record<string, string> = {")
	for _, c := range commands {
		if c.Queue.RemovesIf != "" {
			g.P("  ", jsSyntax.text(c.name), ": ", jsSyntax.text(c.Queue.RemovesIf), ",")
		}
	}
	g.P("};\n/** The rules of the commands that go through the write queue. */\nexport const QUEUE_RULES = {")
	for _, c := range commands {
		if queuedByClients(c) {
			g.P("  ", jsSyntax.text(c.name), ": ", jsSyntax.rules(c), ",")
		}
	}
	g.P("} as const;")
}

// csRules writes the tables of the C# client's class Rules.
func csRules(g *protogen.GeneratedFile, commands []command) {
	g.P("\n\tnamespace Internal {\n\t\tstatic partial class Rules {")
	g.P("\t\t\tstatic readonly string[] skipsBackoff = ", csSyntax.texts(namesOf(commands, command.skipsBackoff)), ";")
	g.P("\t\t\tstatic readonly string[] lastWins = ", csSyntax.texts(namesOf(commands, lastWins)), ";")
	g.P("\t\t\tstatic readonly Dictionary<string, string[]> replaces = new Dictionary<string, string[]> {")
	for _, c := range commands {
		if c.Replaces != nil {
			g.P("\t\t\t\t[", csSyntax.text(c.name), "] = ", csSyntax.sameFields(c), ",")
		}
	}
	g.P("\t\t\t};")
	g.P("\t\t\tstatic readonly Dictionary<string, QueueRules> queued = new Dictionary<string, QueueRules> {")
	for _, c := range commands {
		if c.isQueued() {
			g.P("\t\t\t\t[", csSyntax.text(c.name), "] = ", csSyntax.rules(c), ",")
		}
	}
	g.P("\t\t\t};\n\t\t}\n\t}")
}
