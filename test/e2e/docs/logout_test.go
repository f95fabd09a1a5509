package docs

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"muster/clients/wire"
	"muster/test/testkit"
	"muster/test/testkit/rawsocket"
)

// The chat tutorial's logout ends one login with all of its tokens. A phone that was offline meanwhile can still send
// its waiting message, which an SDK would discard after the close code 4505.
func TestChatGuideLogsOutOneDevice(t *testing.T) {
	t.Parallel()
	blocks := testkit.CodeBlocks(t, "docs/"+chatGuide)
	indexOf := func(text string) int {
		i := slices.IndexFunc(blocks, func(b testkit.Block) bool { return strings.Contains(b.Text, text) })
		if i < 0 {
			t.Fatalf("%s has no block with %q", chatGuide, text)
		}
		return i
	}
	desk := runBlocks(t, blocks[:indexOf("node server.mjs")+1])
	tokenOf := func(login string) string {
		_, token := testkit.Request(t, "", "http://"+desk.free("127.0.0.1:3000")+"/token?as=ann&login="+login, "")
		return token
	}
	connect := func(token, device string) (socket *rawsocket.Conn, reply string) {
		socket = rawsocket.Open(t, "ws://"+desk.free("127.0.0.1:8000")+"/v1/ws", nil)
		socket.Send(fmt.Sprintf(`{"id":1,"connect":{"token":%q,"device_id":%q}}`, token, device))
		return socket, socket.Until(`"id":1`)
	}
	phoneToken, laptopToken := tokenOf("phone"), tokenOf("laptop")
	laptop, _ := connect(laptopToken, "laptop")
	tablet, _ := connect(tokenOf("tablet"), "tablet")

	desk.run([]testkit.Block{blocks[indexOf("/revoke")]})

	phone, reply := connect(phoneToken, "phone")
	if strings.Contains(reply, `"error"`) {
		t.Fatalf("the phone is signed out: %s", reply)
	}
	for name, socket := range map[string]*rawsocket.Conn{"phone": phone, "tablet": tablet} {
		const send = `{"id":2,"send":{"room":"team:general","body":{"text":"hi"},"client_id":%q}}`
		socket.Send(fmt.Sprintf(send, uuid.Must(uuid.NewV7())))
		if reply := socket.Until(`"id":2`); !strings.Contains(reply, `"offset"`) {
			t.Errorf("the %s cannot send: %s", name, reply)
		}
	}
	laptop.Until(`"disconnect"`, fmt.Sprintf(`"code":%d`, wire.CloseRevoked))
	for _, token := range []string{laptopToken, tokenOf("laptop")} {
		if _, reply := connect(token, "laptop"); !strings.Contains(reply, `"UNAUTHORIZED"`) {
			t.Errorf("the laptop can connect again: %s", reply)
		}
	}
}
