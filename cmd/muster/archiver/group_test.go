package archiver

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	edgearchive "muster/edge/feature/archive"
)

func TestImportSendsSmallRoomsInGroupsAndAloneAfterAFailure(t *testing.T) {
	t.Parallel()
	const rooms = 40
	s := startServer(t)
	s.call("DELETE", "users/erased", "")
	direct := s.client.http.Transport
	for _, groupsFail := range []bool{false, true} {
		var text strings.Builder
		for i := range rooms {
			room := fmt.Sprintf("group:%t-%d", groupsFail, i)
			writeHistory(&text, room, 2)
			if i%2 == 0 {
				fmt.Fprintf(&text, `{"type":"member","room":%q,"user":"erased","role":"member"}`+"\n", room)
			}
		}
		var alone, groups atomic.Int64
		s.client.http.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
			switch r.URL.Path {
			case edgearchive.ImportPath:
				alone.Add(1)
			case edgearchive.GroupPath:
				if groups.Add(1); groupsFail {
					return nil, errors.New("the connection broke")
				}
			}
			return direct.RoundTrip(r)
		})
		got := s.mustImport(text.String())
		if got.Rooms != rooms || got.Messages != 2*rooms || got.Members != rooms {
			t.Errorf("imported %+v, want %d rooms with two messages and without the erased member", got, rooms)
		}
		if groups.Load() == 0 || (alone.Load() >= rooms) != groupsFail {
			t.Errorf("groups fail: %t: sent %d groups and %d single batches", groupsFail, groups.Load(), alone.Load())
		}
	}
}
