// Package js embeds the JavaScript client so that the server can serve it. npm run build bundles the modules in src
// into dist, which is committed. The user's manual is docs/reference/javascript.md.
//
// In src, begin with
//
//	index.ts, muster.ts, options.ts    what an application sees
//	client.ts                          joins the parts below
//	host.ts                            what lobbies need from the client, as interfaces
//	session.ts, conn.ts, token.ts      reconnects; one socket; the token
//	wishes.ts, claims.ts               what is declared anew: users and rooms; claims of the session
//	view.ts, room.ts, outbox.ts        what comes back
//	log.ts, sending.ts, once.ts        what is said in rooms that last, and what goes there
//	lobbies.ts, tickets.ts             the ways into a lobby
//	lobby.ts, seats.ts                 one lobby; how an entry changes it
//	device.ts, tab.ts, storage.ts      which device this is; what the browser keeps
//	page.ts, input.ts                  what the browser tells; whether the user is there
//	push.ts                            the browser's subscription to Web Push
//	pace.ts, retry.ts                  the server's rate; back-off
//	react/index.ts                     the hooks, an entry of their own: docs/reference/react.md
//	wire.ts, commands.ts               the types and methods of the protocol, written by make proto
package js

import _ "embed"

// Source is the text of muster.js, an ES module without dependencies.
//
//go:embed dist/muster.js
var Source []byte

// Worker is the text of muster-sw.js, the service worker that shows pushes. It is written by hand.
//
//go:embed muster-sw.js
var Worker []byte
