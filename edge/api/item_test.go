package api

import (
	"encoding/json"
	"net/http"
	"testing"

	"muster/clients/wire"
)

func TestBadIDSpoilsItsRowOnly(t *testing.T) {
	const ids = `[null,4.2,"\ud83d",{},"42","bob"]`
	const entry = `"client_id":"0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e55","body":1`
	a := newAPI(t, newFake(t))
	for _, c := range [][2]string{
		{"/v1/presence", `{"users":` + ids + `}`},
		{"/v1/publish", `{"users":` + ids + `,` + entry + `}`},
		{"/v1/users/alice/blocks", `{"add":` + ids + `}`},
		{"/v1/users/alice/blocks", `{"remove":` + ids + `}`},
	} {
		w := do(a, newRequest("POST", c[0], c[1]))
		var got struct{ Results, Presences []struct{ Error any } }
		err := json.Unmarshal(w.Body.Bytes(), &got)
		rows := append(got.Results, got.Presences...)
		if err != nil || len(rows) != 6 {
			t.Errorf("%s: %d %s", c, w.Code, w.Body)
		}
		for i, row := range rows {
			if (row.Error != nil) != (i < 4) {
				t.Errorf("%s: row %d: %v", c, i, row.Error)
			}
		}
	}
	w := do(a, newRequest("POST", "/v1/publish", `{"users":`+ids+`,`+entry+`,"collapse_key":"\ud83d"}`))
	wantError(t, w, http.StatusBadRequest, wire.CodeBadRequest)
}
