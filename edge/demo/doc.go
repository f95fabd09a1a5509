// Package demo is what a server in --dev shows at /: a small chat, at /presence a closer look at who is there, and
// with lobbies a game at /game and a support desk at /desk.
// Anybody signs in under any name. It is for trying Muster out and for its browser tests, and an example of what the
// JavaScript client does.
//
// The browser runs the modules in assets as they are written; npm test in clients/js checks their types and lints them.
//
//	chat/main.js, chat/place.js       the chat, and which conversation is open
//	chat/list.js, chat/groups.js      conversations and people; names and members of groups
//	chat/thread.js, chat/message.js   history and reading; ticks and reactions
//	chat/composer.js, chat/notify.js  writing and typing; notifications
//	chat/details.js, chat/tour.js     mute, add, leave; things to try
//	demo.js, watched.js, inbox.js     the page about presence, and the outbox
//	game/main.js, game/teams.js       the ways into a lobby; its seats
//	game/match.js, game/referee.js    what a player and the game server cast to each other
//	game/rules.js, game/rink.js       the game itself, and its picture; game/controls.js: keys and fingers
//	desk/main.js                      the desk; shared/lobby.js has what it shares with the game
//	shared                            the client, status and contacts; names, icons and how elements are drawn
//
// It hands out tokens to whoever asks, so it must never be mounted without --dev.
package demo
