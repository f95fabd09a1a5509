package main

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/compiler/protogen"
)

var (
	routePattern = regexp.MustCompile(`^(GET|POST|PUT|DELETE) (/v1/\S+)$`)
	placeholder  = regexp.MustCompile(`\w*/\{(\w+)\}`)
)

// pathTypes maps the path segments that many routes share to the types in edge/api/params.go that validate them.
var pathTypes = map[string]string{
	"users/{id}": "UserPath", "rooms/{room}": "RoomPath", "lobbies/{room}": "RoomPath", "pools/{pool}": "PoolPath",
	"messages/{offset}": "OffsetPath", "conversations/{room}": "ConversationPath",
}

// writeRoutes writes the registration of the HTTP operations, and a handler for each that does not name its own.
func writeRoutes(p *protogen.Plugin, commands []command) error {
	g := p.NewGeneratedFile("muster/edge/api/routes.go", "muster/edge/api")
	g.P(notice, "\npackage api")
	g.P("import (\n\"context\"\n\n\"github.com/danielgtaylor/huma/v2\"\n\n\"muster/clients/wire\"")
	g.P("\"muster/edge/access\"\n)")
	g.P("// addCommandRoutes registers the operations that muster.proto declares with the option (http).")
	g.P("func (a *API) addCommandRoutes() {")
	for _, c := range commands {
		for _, r := range c.routes {
			if err := writeRoute(g, c, r); err != nil {
				return fmt.Errorf("command %s: %w", c.name, err)
			}
		}
	}
	g.P("}")
	return nil
}

func writeRoute(g *protogen.GeneratedFile, c command, r route) error {
	parts := routePattern.FindStringSubmatch(r.Route)
	if parts == nil || r.ID == "" || r.Summary == "" {
		return fmt.Errorf(`the option (http) must set id, summary and a route such as "POST /v1/rooms/{room}/pins"`)
	}
	declaration, err := declareAccess(c, r)
	if err != nil {
		return err
	}
	operation := fmt.Sprintf("OperationID: %q, Method: %q, Path: %q, Tags: []string{%q},\n"+
		"Summary: %q,\nDescription: %q,\n", r.ID, parts[1], parts[2], cmp.Or(r.Tag, c.tag()), r.Summary, r.Description)
	if r.Handler != "" {
		g.P("handle(a, ", declaration, ", huma.Operation{\n", operation, "}, a.", r.Handler, ")\n")
		return nil
	}
	h := &handler{command: c, user: `""`, fields: slices.Clone(c.field.Message.Fields)}
	if err := h.bindPath(parts[2]); err != nil {
		return err
	}
	message := c.field.Message.GoIdent.GoName
	build := "m := new(wire." + message + ")"
	onlyID := !slices.ContainsFunc(h.fields, func(f *protogen.Field) bool { return jsonName(f) != "client_id" })
	if parts[1] == "GET" || parts[1] == "DELETE" || r.Body == "NONE" || len(h.fields) == 0 {
		for _, f := range h.fields {
			if err := h.bindParam(f, "query"); err != nil {
				return err
			}
		}
	} else {
		pointer := when(onlyID || r.Body == "OPTIONAL", "*")
		h.input += fmt.Sprintf("Body %scommand[wire.%s, *wire.%[2]s]\n", pointer, message)
		operation += fmt.Sprintf("RequestBody: commandBody(new(wire.%s), %s),\n", message, h.omitted)
		build = "m := in.Body.message()"
	}
	output, result := "empty", "_, err := %s\nreturn empty{}, err"
	if reply := c.reply.Message.GoIdent.GoName; reply != "Empty" {
		output = fmt.Sprintf("reply[wire.%s, *wire.%[1]s]", reply)
		result = "r, err := %s\nreturn " + output + "{r.Get" + c.reply.GoName + "()}, err"
	}
	g.P("handle(a, ", declaration, ", huma.Operation{\n", operation, "}, func(ctx context.Context, in *struct {\n",
		h.input, "}) (", output, ", error) {")
	g.P(build, "\n", h.assign, when(r.NewClientID, "m.ClientId = defaultID(ctx, m.ClientId)\n"),
		fmt.Sprintf(result, "a.sendCommand(ctx, "+h.user+", "+c.wrapped()+")"), "\n})\n")
	return nil
}

// handler collects the Go source of a generated HTTP handler.
type handler struct {
	command
	fields  []*protogen.Field // the fields of the command that are not bound yet
	omitted string            // the quoted names of the others, which the body must not have
	input   string            // the fields of the handler's input struct
	assign  string            // the statements that copy the input to the message m
	user    string            // the expression for the user to act as
}

// omit removes a field from those that the query or the body can set, and returns it. It returns nil if there is none.
func (h *handler) omit(name string) *protogen.Field {
	f := findField(h.field.Message, name)
	h.fields = slices.DeleteFunc(h.fields, func(other *protogen.Field) bool { return other == f })
	h.omitted += fmt.Sprintf("%q, ", name)
	return f
}

// bindPath binds the path's placeholders to fields, and determines the user that the operation acts as.
func (h *handler) bindPath(path string) error {
	for _, match := range placeholder.FindAllStringSubmatch(path, -1) {
		shared := pathTypes[match[0]]
		if shared == "RoomPath" && h.name == "cast" { // the only command that also works in ephemeral rooms
			shared = "AnyRoomPath"
		}
		h.input += when(shared != "", shared+"\n")
		if shared == "UserPath" {
			h.user = "in.ID"
		} else if f := h.omit(match[1]); f == nil {
			return fmt.Errorf("the path has {%s}, but the message has no such field", match[1])
		} else if shared != "" {
			h.assign += fmt.Sprintf("m.%s = in.%[1]s\n", f.GoName)
		} else if err := h.bindParam(f, "path"); err != nil {
			return err
		}
	}
	if h.user != "in.ID" && h.Permission != "BACKEND" && h.Owner != "CLUSTER" {
		h.user = "in.User"
		h.input += when(!strings.Contains(h.input, "RoomPath"), "AsUser\n") // RoomPath includes it
	}
	// With a room in the path, `user` cannot select a direct room. In lobby.owner it names the new owner.
	if strings.Contains(path, "{room}") && h.name != "lobby.owner" {
		h.omit("user")
	}
	return nil
}

// bindParam binds a path or query parameter to a field.
func (h *handler) bindParam(f *protogen.Field, location string) error {
	if isMessage(f) || f.Enum != nil || f.Desc.HasOptionalKeyword() || optionsOf(f).RawJSON {
		return fmt.Errorf("the field %s cannot be a %s parameter; put it in the body of a POST", jsonName(f), location)
	}
	doc := strings.ReplaceAll(prose(f.Comments.Leading), "`", "")
	h.input += fmt.Sprintf("%s %s%s `%s:%q doc:%q`\n", f.GoName, when(f.Desc.IsList(), "[]"), f.Desc.Kind(), location,
		jsonName(f), doc)
	h.assign += fmt.Sprintf("m.%s = in.%[1]s\n", f.GoName)
	return nil
}

// tag returns the OpenAPI tag for the command's routes that set none.
func (c command) tag() string {
	byOwner := map[string]string{"USER": "user", "QUEUE": "matchmaking", "SEATS": "matchmaking"}[c.Owner]
	return cmp.Or(byOwner, when(strings.HasPrefix(c.name, "lobby."), "lobbies"), "persistent rooms")
}

// wrapped returns the Go expression for a wire.Command that holds the message m.
func (c command) wrapped() string {
	return fmt.Sprintf("&wire.Command{Method: &wire.%s{%s: m}}", c.field.GoIdent.GoName, c.field.GoName)
}
