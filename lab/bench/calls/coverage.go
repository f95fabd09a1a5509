package calls

import (
	"context"
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"muster/clients/wire"
)

// Missing returns the commands of the schema and the routes of the server's OpenAPI document that were not called.
func (p *Player) Missing(ctx context.Context) (missing []string, _ error) {
	for _, command := range wire.Methods() {
		if !p.commands[command] {
			missing = append(missing, command)
		}
	}
	body, err := open(ctx, request{http.MethodGet, p.API + "/v1/openapi.json", ""}, nil)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	var document struct {
		Paths map[string]map[string]struct{}
	}
	if err := json.NewDecoder(body).Decode(&document); err != nil {
		return nil, err
	}
	for path, operations := range document.Paths {
		pattern := regexp.MustCompile("^" + placeholder.ReplaceAllString(path, `[^/?]+`) + `($|\?)`)
		for method := range operations {
			calls := func(r request) bool {
				return strings.EqualFold(r.method, method) && pattern.MatchString(r.target)
			}
			if !slices.ContainsFunc(p.requests, calls) {
				missing = append(missing, strings.ToUpper(method)+" "+path)
			}
		}
	}
	slices.Sort(missing)
	return missing, nil
}
