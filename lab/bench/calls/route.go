package calls

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"muster/clients/wire"
)

// arguments are the fields of a command.
type arguments map[string]json.RawMessage

// text returns a field as a parameter of a URL.
func (a arguments) text(name string) string { return strings.Trim(string(a[name]), `"`) }

// request is a call of the HTTP API.
type request struct{ method, target, body string }

// routesOf returns the routes that the schema declares for a command.
func routesOf(command string) []*wire.Route {
	name := protoreflect.Name(strings.ReplaceAll(command, ".", "_"))
	field := new(wire.Command).ProtoReflect().Descriptor().Fields().ByName(name)
	return proto.GetExtension(field.Options(), wire.E_Http).([]*wire.Route)
}

var placeholder = regexp.MustCompile(`\{\w+\}`)

// placeholderFields has the placeholders that are not named after the field that they set.
var placeholderFields = map[string]string{"id": "room", "contact": "user", "claim": "id"}

// toRequest translates a user's command, or with "" the backend's. It takes the first route that fits.
func toRequest(command, user string, args arguments) (request, error) {
	for _, route := range routesOf(command) {
		method, path, _ := strings.Cut(route.Route, " ")
		rest := maps.Clone(args)
		query := url.Values{}
		if strings.HasPrefix(path, "/v1/users/{id}") {
			path = strings.NewReplacer("{id}", cmp.Or(user, ann), "{device}", "phone").Replace(path)
		} else if user != "" && !slices.Contains([]string{"publish", "webpush.key", "lobby.list"}, command) {
			query.Set("user", user)
		}
		path = placeholder.ReplaceAllStringFunc(path, func(p string) string {
			name := strings.Trim(p, "{}")
			name = cmp.Or(placeholderFields[name], name)
			delete(rest, name)
			return cmp.Or(args.text(name), p)
		})
		isOtherForm := command == "scheduled" && (len(args) == 0) != (method == "GET") // it lists, or changes one
		if placeholder.MatchString(path) || isOtherForm {
			continue
		}
		if command == "publish" {
			rest["users"] = fmt.Appendf(nil, "[%s]", rest["user"])
			delete(rest, "user")
		}
		body, err := json.Marshal(rest)
		if method == "GET" || method == "DELETE" || route.Body == wire.Route_NONE {
			for name := range rest {
				query.Set(name, rest.text(name))
			}
			body = nil
		}
		return request{method, path + "?" + query.Encode(), string(body)}, err
	}
	return request{}, fmt.Errorf("no route of %s fits", command)
}
