package api

import "github.com/danielgtaylor/huma/v2"

// sharePatterns makes equal parameter schemas share one compiled pattern. huma compiles it again for each route, which
// would take 7 MB that every garbage collection has to scan.
func (a *API) sharePatterns() {
	distinct := map[string]*huma.Schema{} // by their JSON, because comparing compiled patterns is slow
	for _, schema := range a.schemasWithPatterns() {
		text, _ := schema.MarshalJSON() // the OpenAPI document has the same schemas, so they can be encoded
		if first, ok := distinct[string(text)]; ok {
			*schema = *first
		} else {
			distinct[string(text)] = schema
		}
	}
}

// schemasWithPatterns returns the schemas of all parameters that have a pattern.
func (a *API) schemasWithPatterns() (schemas []*huma.Schema) {
	for _, path := range a.huma.OpenAPI().Paths {
		for _, op := range []*huma.Operation{path.Get, path.Post, path.Put, path.Patch, path.Delete} {
			if op == nil {
				continue
			}
			for _, p := range op.Parameters {
				if p.Schema != nil && p.Schema.Pattern != "" {
					schemas = append(schemas, p.Schema)
				}
			}
		}
	}
	return schemas
}
