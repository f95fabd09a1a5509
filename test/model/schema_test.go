package model

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"muster/clients/wire"
)

// TestEveryCommandHasGenerator fails for a command in the schema that the model does not send.
func TestEveryCommandHasGenerator(t *testing.T) {
	for _, method := range wire.Methods() {
		if commands[method].generate == nil {
			t.Errorf("the command %s has no generator: add it to a table in test/model/commands_*_test.go", method)
		}
	}
	for method := range commands {
		if wire.SpecOf(method) == nil {
			t.Errorf("the generator %s has no command in the schema", method)
		}
	}
}

func descriptorOf(method string) protoreflect.FieldDescriptor {
	name := protoreflect.Name(strings.ReplaceAll(method, ".", "_"))
	return new(wire.Command).ProtoReflect().Descriptor().Fields().ByName(name)
}

func hasField(method string, name protoreflect.Name) bool {
	return descriptorOf(method).Message().Fields().ByName(name) != nil
}

func routesOf(method string) []*wire.Route {
	return proto.GetExtension(descriptorOf(method).Options(), wire.E_Http).([]*wire.Route)
}

// worksWithoutSession reports whether a client can send the command to /v1/command.
func worksWithoutSession(method string) bool {
	spec := wire.SpecOf(method)
	return spec.GetOwner() != wire.CommandSpec_EDGE || spec.GetSessionless()
}

// actsAsUser reports whether the backend can send the command on behalf of a user.
func actsAsUser(method string) bool {
	spec := wire.SpecOf(method)
	switch spec.GetOwner() {
	case wire.CommandSpec_ROOM, wire.CommandSpec_QUEUE, wire.CommandSpec_REPORTS, wire.CommandSpec_FILES:
		return spec.GetPermission() != wire.CommandSpec_BACKEND || isUserRoute(routesOf(method)[0])
	}
	return isUserRoute(routesOf(method)[0])
}

// isRead reports whether a command neither stores nor sends anything.
func isRead(method string) bool {
	spec := wire.SpecOf(method)
	return !spec.GetWrites() && spec.GetPermission() != wire.CommandSpec_CLIENT_ROOMS
}

func isUserRoute(route *wire.Route) bool { return strings.Contains(route.Route, "/v1/users/{id}") }

var placeholder = regexp.MustCompile(`\{\w+\}`)

// placeholderFields has the placeholders of hand-written operations that are not named after the field that they set.
var placeholderFields = map[string]string{"id": "room", "contact": "user", "claim": "id"}

// httpRequest translates a command into a request of the HTTP API, by the first of its routes whose path it can fill.
// userID is "" if the backend acts for itself.
func httpRequest(method, userID string, args object) (verb, target string, body object) {
	for _, route := range routesOf(method) {
		verb, target, _ = strings.Cut(route.Route, " ")
		body = maps.Clone(args)
		query := url.Values{}
		if isUserRoute(route) {
			target = strings.NewReplacer("{id}", userID, "{device}", "phone").Replace(target)
		} else if userID != "" {
			query.Set("user", userID)
		}
		target = placeholder.ReplaceAllStringFunc(target, func(p string) string {
			name := strings.Trim(p, "{}")
			name = cmp.Or(placeholderFields[name], name)
			if !args.has(name) {
				return p
			}
			delete(body, name)
			return url.PathEscape(parameter(args[name]))
		})
		if placeholder.MatchString(target) {
			continue
		}
		if method == "publish" {
			body["users"] = []any{body["user"]}
			delete(body, "user")
		}
		if slices.Contains([]string{"GET", "DELETE"}, verb) || route.Body == wire.Route_NONE {
			for name, value := range body {
				query.Set(name, parameter(value))
			}
			body = nil
		}
		return verb, strings.TrimSuffix(target+"?"+query.Encode(), "?"), body
	}
	panic(fmt.Sprintf("no route of %s fits %s", method, encode(args)))
}

func parameter(value any) string {
	if s, ok := value.(string); ok {
		return s
	}
	return encode(value)
}
