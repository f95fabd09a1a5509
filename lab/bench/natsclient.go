//go:build linux

package bench

import (
	"bytes"
	"fmt"
)

const natsConnect = `CONNECT {"verbose":false,"headers":true}` + "\r\n"

var (
	crlf             = []byte("\r\n")
	natsSequence     = []byte("\nNats-Sequence: ")
	natsLastSequence = []byte("\nNats-Last-Sequence: ")
)

// natsClient speaks the NATS protocol for one messenger. The protocol is a byte stream, which frames can cut anywhere.
type natsClient struct {
	g        *messengers
	c        *messenger
	partial  []byte
	sequence uint64 // in the stream, of the last message received
}

// speakNATS makes a messenger subscribe to its room and its replies. It is ready when the server has answered a ping.
func (g *messengers) speakNATS(c *messenger) {
	n := &natsClient{g: g, c: c}
	c.binary = n.receive
	c.opened = func(*client) {
		n.send(fmt.Appendf(nil, natsConnect+"SUB members.%d 1\r\nSUB reply.%d.* 2\r\nPING\r\n", c.room, c.user))
	}
}

// appendNATSMessage appends the publication of message n. The number ends the subject of its reply.
func appendNATSMessage(b []byte, c *messenger, n int) []byte {
	headers := "NATS/1.0\r\nNats-Msg-Id: " + clientID() + "\r\n\r\n"
	b = fmt.Appendf(b, "HPUB room.%d reply.%d.%d %d %d\r\n", c.room, c.user, n, len(headers), len(headers)+sendBody)
	b = append(b, headers...)
	return append(appendMessageBody(b, n), crlf...)
}

func (n *natsClient) send(commands []byte) {
	n.g.f.e.send(&n.c.client, appendFrame(nil, opBinary, commands))
}

func (n *natsClient) receive(data []byte) {
	if len(n.partial) > 0 {
		data = append(n.partial, data...)
	}
	for {
		line, rest, found := bytes.Cut(data, crlf)
		if !found {
			break
		}
		if !bytes.HasPrefix(line, []byte("MSG ")) && !bytes.HasPrefix(line, []byte("HMSG ")) {
			n.handleControl(line)
			data = rest
			continue
		}
		size := int(number(line[bytes.LastIndexByte(line, ' ')+1:]))
		if len(rest) < size+len(crlf) {
			break
		}
		n.handleMessage(line, rest[:size])
		data = rest[size+len(crlf):]
	}
	n.partial = append(n.partial[:0], data...)
}

func (n *natsClient) handleControl(line []byte) {
	switch {
	case string(line) == "PING":
		n.send([]byte("PONG\r\n"))
	case string(line) == "PONG":
		n.c.ready = true
		n.g.f.up++
	case bytes.HasPrefix(line, []byte("-ERR")):
		n.g.f.fail(fmt.Errorf("u%d: %s", n.c.user, line))
	}
}

// handleMessage handles the stream's reply to a publication, or a message of the room. All rooms share the stream's
// sequence numbers, so each message names the room's previous one.
func (n *natsClient) handleMessage(line, payload []byte) {
	if _, subject, isReply := bytes.Cut(line, []byte(" reply.")); isReply {
		_, id, _ := bytes.Cut(subject, []byte("."))
		n.g.handleReply(int(number(id)), payload)
		return
	}
	_, sequence, _ := bytes.Cut(payload, natsSequence)
	_, last, _ := bytes.Cut(payload, natsLastSequence)
	if number(last) != n.sequence {
		n.g.f.fail(fmt.Errorf("u%d received the successor of sequence %d after %d", n.c.user, number(last), n.sequence))
	}
	n.sequence = number(sequence)
	_, body, _ := bytes.Cut(payload, []byte("\r\n\r\n\""))
	n.g.handleDelivery(n.c, n.c.offset+1, int(number(body)))
}
