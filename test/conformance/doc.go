// Package conformance tests that every client SDK keeps three promises: each call takes effect once and in order, a
// quiet client shows what a freshly started one shows, and what a user has entered is never lost. It drives each SDK
// through an adapter process, against server processes behind a faulty proxy. See docs/internals/conformance.md.
//
// A story is a function that takes a run. It opens tabs, breaks their networks, makes calls and changes the server.
// The ledger records the calls. When the story ends, run.settle compares the ledger and every view with the server.
//
// A check must not depend on timing. Wait for a condition with run.await, and never for a duration. Stories
// about pace have the proxy announce other limits, and allow as many commands as fit in the time that has passed.
// Waiting must not hide a violation of safety, such as a repeated or leaked message: check for those with forbid.
//
// # Files
//
//	conformance_test.go, campaign_test.go  the tests; running a story for all SDKs
//	phone_table_test.go                    a benchmark of what a returning phone transfers and stores
//	costs_test.go                          a benchmark of the CPU time of each SDK's calls
//	stories_calls_test.go                  stories about the first promise
//	stories_changes_test.go, stories_views_test.go
//	                                       stories about the second promise
//	stories_unsent_test.go                 stories about the third promise
//	stories_storage_test.go                stories about a storage that fails
//	stories_chat_test.go                   stories about profiles, conversation settings, threads and queries
//	stories_files_test.go                  stories about attachments
//	stories_rules_test.go                  stories about the order, undo and expiry of writes
//	stories_sessions_test.go               stories about how a session ends, and about errors
//	stories_apps_test.go                   stories about one user ID in two apps
//	stories_revisions_test.go              stories about the revisions of the protocol
//	stories_sync_test.go                   stories about what a sync transfers, and what its token does not describe
//	stories_phones_test.go                 stories about a slow line and the background
//	stories_entries_test.go                stories about listeners and acknowledgements
//	stories_online_test.go                 stories about online lists
//	stories_alerts_test.go                 stories about alerts
//	stories_outbox_test.go                 stories about reading the outbox
//	stories_streams_test.go                stories about chunks that overtake their message
//	stories_access_test.go                 stories about losing and regaining access to a room
//	stories_timelines_test.go              stories about the window of a long room
//	stories_status_test.go                 stories about what a view shows while it is loading or offline
//	stories_pace_test.go, stories_overload_test.go
//	                                       stories about casts, rate limits and BUSY
//	stories_servers_test.go                stories with a failover, a restart and a restore
//	parts_test.go                          which stories belong to which part of the guide for SDKs
//	random_test.go, random_unsent_test.go  the random mode
//	bugs_test.go, bugs_unsent_test.go      an injected bug for each check
//	run_test.go, tab_test.go, screen_test.go, world_test.go, storage_test.go, unsent_test.go
//	                                       what stories are written with
//	writes_test.go, actions_test.go        the kinds of calls
//	ledger_test.go                         checking the first promise
//	view_test.go, view_summary_test.go, view_threads_test.go, view_pending_test.go
//	                                       checking the second promise
//	sdks_test.go, adapter_test.go          the table of SDKs; talking to an adapter
//	proxy_test.go, proxy_files_test.go     the faults of a client's network
//	proxy_line_test.go                     its bandwidth
//	proxy_script_test.go                   the proxy in the server's place: rejections, close codes and limits
//	servers_test.go, backend_test.go       the servers; requests that bypass the SDKs
//	json_test.go                           JSON values
//	adapters                               their protocol; Go and C#. The others are in clients/*/conformance
//	testdata                               later operations for the adapters of a release
package conformance
