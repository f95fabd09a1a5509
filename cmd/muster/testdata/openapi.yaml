components:
  schemas:
    Action:
      additionalProperties: true
      properties:
        at:
          description: When the action happened, in Unix milliseconds.
          format: int64
          type: integer
        by:
          description: "Who made the request: the name of an API key, pusher for the Pusher API, or the user ID of a game server."
          type: string
        client:
          description: The address that the request came from.
          type: string
        detail:
          description: Human-readable details, for example which session was ended.
          type: string
        node:
          description: The node that handled the request.
          type: string
        offset:
          description: The action's position in the log. Actions that were stored in one batch share it.
          format: int64
          minimum: 0
          type: integer
        outcome:
          description: OK, or the name of the error. After NOT_READY or MOVING, the action may still have taken effect.
          type: string
        target:
          description: The node, user, room or reports that were acted on. Empty for an erasure, and for an action on the whole app or cluster.
          type: string
        what:
          description: "The kind of action: the x-action of the operation in this document, such as revoke or drain-node, or else export or import."
          type: string
      required:
        - at
        - by
        - client
        - node
        - what
        - target
        - outcome
      type: object
    ActionPage:
      additionalProperties: true
      properties:
        actions:
          description: The actions, newest first.
          items:
            $ref: "#/components/schemas/Action"
          type: array
        before:
          description: The value to pass as before for the next page. Absent on the last page.
          format: int64
          minimum: 0
          type: integer
      required:
        - actions
      type: object
    AppUsage:
      additionalProperties: true
      properties:
        app:
          type: string
        disk_bytes:
          description: The estimated size of one replica on disk, after compression. It includes deleted data until compaction, and omits the newest writes, which are only in the write-ahead log.
          format: int64
          minimum: 0
          type: integer
        history_bytes:
          description: The logical size of one replica of the retained room history, as keep_bytes counts it.
          format: int64
          minimum: 0
          type: integer
        messages:
          description: The number of retained messages.
          format: int64
          minimum: 0
          type: integer
        rooms:
          description: The number of persistent rooms, including lobbies.
          format: int64
          minimum: 0
          type: integer
      required:
        - app
        - disk_bytes
        - history_bytes
        - messages
        - rooms
      type: object
    AudienceRequestBody:
      additionalProperties: false
      properties:
        activity:
          $ref: "#/components/schemas/Rule"
          description: Who may see the activity of the user's status claims.
        add:
          $ref: "#/components/schemas/Rule"
          description: Who may add the user to persistent rooms.
        client_id:
          description: "An optional idempotency key: a UUIDv7 or ULID."
          type: string
        devices:
          $ref: "#/components/schemas/Rule"
          description: Who may see which kinds of device the user is connected from.
        grant:
          description: Temporary exceptions to the rules, each of which shows some fields to one user.
          items:
            $ref: "#/components/schemas/Grant"
          maxItems: 100
          type: array
        last_seen:
          $ref: "#/components/schemas/Rule"
          description: Who may see when the user was last active.
        receipts:
          $ref: "#/components/schemas/Rule"
          description: Who may see the user's delivery and read receipts.
        state:
          $ref: "#/components/schemas/Rule"
          description: Who may see whether the user is online, away, dnd or offline.
        status:
          $ref: "#/components/schemas/Rule"
          description: Who may see the user's status text and emoji.
        typing:
          $ref: "#/components/schemas/Rule"
          description: Who may see that the user is typing.
      type: object
    BackupDoc:
      additionalProperties: true
      properties:
        age_ms:
          description: The age of that backup.
          format: int64
          type: integer
        error:
          description: Why the last attempt failed.
          type: string
        interval_ms:
          description: The time between backups.
          format: int64
          type: integer
        last_at:
          description: The time of the last good backup, in Unix milliseconds. Absent if none is known.
          format: int64
          type: integer
        location:
          description: The URL of the bucket, or the directory.
          type: string
        node:
          description: The node that writes the backups. Absent if none responds.
          type: string
        overdue:
          description: True if that backup is older than two intervals and 30 minutes.
          type: boolean
      required:
        - location
        - interval_ms
      type: object
    ClaimRequestBody:
      additionalProperties: false
      properties:
        activity:
          description: Any JSON value that describes what the user is doing. At most 2 KiB and 26 levels of nesting.
        client_id:
          description: "An optional idempotency key: a UUIDv7 or ULID."
          type: string
        emoji:
          description: The status emoji. At most 64 bytes.
          type: string
        id:
          description: Your name for the claim. Setting a claim with the same ID replaces it.
          examples:
            - shift-7
          maxLength: 64
          minLength: 1
          type: string
        priority:
          description: The claim's priority. Defaults to the priority of its source.
          format: int32
          maximum: 100
          minimum: 0
          type: integer
        source:
          description: "Where the status comes from. It determines the default priority: manual 90, call 70, api 60, calendar 50, game 30. The default is api."
          enum:
            - manual
            - calendar
            - call
            - game
            - api
          type: string
        state:
          description: The state to show. If absent, the claim does not affect the state.
          enum:
            - online
            - away
            - dnd
            - idle
            - xa
            - unavailable
            - busy
            - chat
          type: string
        text:
          description: The status text.
          maxLength: 128
          type: string
        ttl_ms:
          description: How long the claim lasts, in milliseconds. At least 10,000, or 0 to keep it until it is removed.
          format: int64
          maximum: 2592000000
          minimum: 0
          type: integer
      required:
        - id
      type: object
    ClusterDoc:
      additionalProperties: true
      properties:
        backup:
          $ref: "#/components/schemas/BackupDoc"
          description: The scheduled backups. Absent if the node has no backup location.
        born_at:
          description: When the cluster was created, in Unix milliseconds.
          format: int64
          type: integer
        cluster:
          description: The cluster ID.
          type: string
        differences:
          description: The settings that must agree across nodes, but don't.
          items:
            $ref: "#/components/schemas/DifferenceDoc"
          type: array
        level:
          description: "The cluster level: the oldest release among the nodes, such as 0.4."
          type: string
        level_held_by:
          description: The nodes that keep the level from rising during an upgrade.
          items:
            type: string
          type: array
        meta:
          description: The node that leads the meta group.
          type: string
        nodes:
          description: The nodes, sorted by name.
          items:
            $ref: "#/components/schemas/NodeDoc"
          type: array
        progress:
          $ref: "#/components/schemas/ProgressDoc"
          description: The progress of shard moves. Absent if nothing needs to move.
        records:
          description: The format version that records are written in.
          format: int32
          maximum: 255
          minimum: 0
          type: integer
        shards:
          description: The shards, sorted by number.
          items:
            $ref: "#/components/schemas/ShardDoc"
          type: array
      required:
        - cluster
        - born_at
        - records
        - nodes
        - shards
      type: object
    ContactRow:
      additionalProperties: true
      properties:
        approved:
          description: True if a contact request from the other user will be approved automatically.
          type: boolean
        blocked:
          description: True if the user has blocked the other user.
          type: boolean
        pending_in:
          description: True if the other user has sent a contact request that is not answered yet.
          type: boolean
        pending_out:
          description: True if the user has sent a contact request that is not answered yet.
          type: boolean
        subscription:
          description: "Who may see whom: to (the user may see the contact), from (the contact may see the user), both or none."
          enum:
            - none
            - to
            - from
            - both
          type: string
        user:
          description: The other user.
          type: string
      required:
        - user
        - subscription
      type: object
    ContactsReply:
      additionalProperties: true
      properties:
        contacts:
          description: The relationships, sorted by user ID.
          items:
            $ref: "#/components/schemas/ContactRow"
          type: array
        cursor:
          description: The cursor for the next page. Absent on the last page.
          type: string
      required:
        - contacts
      type: object
    CountersDoc:
      additionalProperties: true
      properties:
        answer_bounds_ms:
          description: The upper bounds of the buckets of answers, in milliseconds. The last bucket has no bound.
          items:
            format: int64
            type: integer
          type: array
        answers:
          description: A histogram of the response times of requests to core nodes.
          items:
            format: int64
            minimum: 0
            type: integer
          type: array
        at:
          description: When the counters were read, in Unix milliseconds by the node's clock.
          format: int64
          type: integer
        changes:
          description: The number of presence changes of watched users that this node received from core nodes.
          format: int64
          type: integer
        commands:
          description: The number of commands received from clients.
          format: int64
          type: integer
        connects:
          description: The number of connect commands answered.
          format: int64
          type: integer
        deliveries:
          description: The number of presence updates sent to sockets. Divide it by changes to get the fan-out.
          format: int64
          type: integer
        members:
          description: The number of other nodes that this node sees through gossip.
          format: int64
          type: integer
        pushes_failed:
          description: The number of push notifications that were rejected or abandoned.
          format: int64
          type: integer
        pushes_sent:
          description: The number of push notifications that providers have accepted.
          format: int64
          type: integer
        refusals:
          description: The number of errors returned to clients.
          format: int64
          type: integer
        routed:
          description: The number of shards whose leader this node knows.
          format: int64
          type: integer
        rss:
          description: Resident memory in bytes, or 0 if unknown.
          format: int64
          type: integer
        sends:
          description: The number of presence updates and outbox entries sent to sockets.
          format: int64
          type: integer
        sessions:
          description: The number of sessions currently connected.
          format: int64
          type: integer
        sync_bounds_ms:
          description: The upper bounds of the buckets of syncs, in milliseconds. The last bucket has no bound.
          items:
            format: double
            type: number
          type: array
        syncs:
          description: A histogram of write-ahead log sync times, with the buckets of muster_store_sync_seconds.
          items:
            format: int64
            minimum: 0
            type: integer
          type: array
        terms:
          description: The sum of those shards' terms. It is equal on all nodes that know the same leaders.
          format: int64
          minimum: 0
          type: integer
        traffic:
          $ref: "#/components/schemas/Traffic"
          description: The number of bytes sent to other nodes, by port.
        watches:
          description: The current number of watches. Each is one session watching one user.
          format: int64
          type: integer
        writes:
          description: The number of durable writes proposed.
          format: int64
          minimum: 0
          type: integer
      required:
        - at
        - sessions
        - commands
        - sends
        - writes
        - rss
        - watches
        - connects
        - refusals
        - changes
        - deliveries
        - members
        - routed
        - terms
        - traffic
      type: object
    CountsReply:
      additionalProperties: true
      properties:
        cluster:
          additionalProperties:
            format: int64
            minimum: 0
            type: integer
          description: Counts across all apps, returned only for a key that is not bound to an app. They also include sessions, detached (sessions in their grace period) and storm (shards whose storm guard is active). Other keys can change between releases.
          type: object
        complete:
          description: False if some shards did not respond, so their users are not counted.
          type: boolean
        nodes:
          additionalProperties:
            additionalProperties:
              format: int64
              minimum: 0
              type: integer
            type: object
          description: The same counts for each node, by the node that leads the users' shard.
          type: object
        totals:
          additionalProperties:
            format: int64
            minimum: 0
            type: integer
          description: "The number of users in each state: online, away and dnd."
          type: object
      required:
        - totals
        - nodes
        - complete
      type: object
    DeadReply:
      additionalProperties: true
      properties:
        complete:
          description: False if some shards did not respond. Their events are returned by a later request with this cursor.
          type: boolean
        cursor:
          description: The cursor to pass in the next request.
          type: string
        events:
          description: The events that could not be delivered.
          items:
            $ref: "#/components/schemas/Event"
          type: array
        more:
          description: True if more events are already available.
          type: boolean
        replay:
          description: A cursor just before these events. Pass it to /v1/events/replay to deliver them again.
          type: string
      required:
        - events
        - cursor
        - complete
      type: object
    DeviceRequestBody:
      additionalProperties: false
      properties:
        client_id:
          description: "An optional idempotency key: a UUIDv7 or ULID."
          type: string
        dead:
          description: A token that the push service reported as invalid. Muster stops using it. Cannot be combined with other fields.
          maxLength: 4096
          type: string
        forget:
          description: If true, unregister the device as an outbox reader, so that entries no longer wait for it.
          type: boolean
        provider:
          description: "The push service: fcm, apns, webpush or a name of your own. At most 32 bytes."
          type: string
        token:
          description: The device's token at the push service. At most 4 KiB. An empty token turns push notifications off.
          type: string
      type: object
    DifferenceDoc:
      additionalProperties: true
      properties:
        setting:
          description: The name of the setting.
          type: string
        values:
          description: Its different values, the most common one first.
          items:
            $ref: "#/components/schemas/ValueDoc"
          type: array
      required:
        - setting
        - values
      type: object
    DisconnectBody:
      additionalProperties: false
      properties:
        code:
          description: The WebSocket close code. The client reconnects if it is below 4500. The default is 4505.
          format: int32
          maximum: 4999
          minimum: 4000
          type: integer
        device_id:
          description: End only the sessions of this device, including all of its tabs.
          maxLength: 128
          type: string
        reason:
          description: A reason that is sent to the client.
          maxLength: 64
          type: string
        session_id:
          description: End only this session.
          maxLength: 128
          type: string
      type: object
    DiskUsage:
      additionalProperties: true
      properties:
        app_count:
          description: The number of apps that match the request, including those beyond the limit.
          format: int64
          type: integer
        apps:
          description: The largest apps, by disk_bytes and then by history_bytes.
          items:
            $ref: "#/components/schemas/AppUsage"
          type: array
        missing_shards:
          description: The shards that no node could measure. Unless this is empty, the totals and lists are incomplete, and the errors in nodes explain why.
          items:
            format: int32
            minimum: 0
            type: integer
          type: array
        nodes:
          description: The core nodes, by used_bytes, largest first.
          items:
            $ref: "#/components/schemas/NodeUsage"
          type: array
        rooms:
          description: The largest persistent rooms, by history_bytes.
          items:
            $ref: "#/components/schemas/RoomUsage"
          type: array
        shards:
          description: The measured shards, largest first.
          items:
            $ref: "#/components/schemas/ShardUsage"
          type: array
        total:
          $ref: "#/components/schemas/UsageTotals"
          description: The sum over one replica of each measured shard.
      required:
        - total
        - missing_shards
        - nodes
        - shards
        - app_count
        - apps
        - rooms
      type: object
    Empty:
      additionalProperties: true
      type: object
    Error:
      additionalProperties: true
      properties:
        code:
          description: The numeric error code. It never changes.
          examples:
            - 107
          format: int32
          minimum: 0
          type: integer
        data:
          description: Details of the error. For CONFLICT, the current state, in the format of the operation's normal response.
        lobbies:
          description: For a failed join that set others, up to 3 alternative lobbies.
          items:
            $ref: "#/components/schemas/muster.v1.ListedLobby"
          type: array
        message:
          description: An explanation for developers. The wording can change.
          type: string
        name:
          description: The name of the error code. It never changes.
          examples:
            - BAD_REQUEST
          type: string
        retry_after_ms:
          description: The minimum time to wait before retrying, in milliseconds.
          format: int64
          minimum: 0
          type: integer
        retryable:
          description: Whether the same request can succeed if you send it again later.
          type: boolean
      required:
        - code
        - name
        - message
        - retryable
      type: object
    Event:
      additionalProperties: true
      properties:
        at:
          description: When the event happened, in Unix milliseconds.
          format: int64
          type: integer
        data:
          description: The event's payload, which depends on its type.
        event_id:
          description: The event's unique ID. It stays the same on redelivery, so use it to drop duplicates.
          examples:
            - 12-1-345
          type: string
        seq:
          description: A sequence number that increases with each event of the same user. It is not consecutive.
          format: int64
          minimum: 0
          type: integer
        type:
          description: The event type.
          examples:
            - user.online
          type: string
        user:
          description: The user that the event is about.
          type: string
      required:
        - event_id
        - type
        - user
        - at
        - seq
      type: object
    EventsReply:
      additionalProperties: true
      properties:
        complete:
          description: False if some shards did not respond. Their events are returned by a later request with this cursor.
          type: boolean
        cursor:
          description: The cursor to pass in the next request.
          type: string
        events:
          description: The events. Events about the same user are in order.
          items:
            $ref: "#/components/schemas/Event"
          type: array
        missed:
          description: True if some events after your cursor are no longer retained, or the cluster lost history. Rebuild any state that you derived from events.
          type: boolean
        more:
          description: True if more events are already available.
          type: boolean
      required:
        - events
        - cursor
        - complete
      type: object
    FileStoreCheck:
      additionalProperties: true
      properties:
        conditional_writes:
          description: "For a bucket: enforced, ignored or unsupported."
          type: string
        problems:
          description: Empty if the store works.
          items:
            $ref: "#/components/schemas/FileStoreProblem"
          type: array
        store:
          description: The URL of the bucket, or the directory.
          type: string
      required:
        - store
        - problems
      type: object
    FileStoreProblem:
      additionalProperties: true
      properties:
        cause:
          description: A stable name, such as wrong_secret.
          type: string
        message:
          type: string
      required:
        - cause
        - message
      type: object
    Finding:
      additionalProperties: false
      properties:
        app:
          type: string
        kind:
          description: "ghost: the user counts as connected but has no socket. unshown: the user has a socket but does not count as connected."
          enum:
            - ghost
            - unshown
          type: string
        sessions:
          description: The number of sessions that the core node considers connected.
          format: int32
          minimum: 0
          type: integer
        shard:
          format: int32
          minimum: 0
          type: integer
        shown:
          description: True if the user's state is not offline.
          type: boolean
        sockets:
          description: The number of the user's sockets on edge nodes.
          format: int32
          minimum: 0
          type: integer
        user:
          type: string
      required:
        - kind
        - app
        - user
        - shard
        - shown
        - sessions
        - sockets
      type: object
    GhostAudit:
      additionalProperties: false
      properties:
        checked:
          description: The number of users checked.
          format: int64
          type: integer
        findings:
          description: The first 100 findings.
          items:
            $ref: "#/components/schemas/Finding"
          type:
            - array
            - "null"
        ghosts:
          description: The number of findings of the kind ghost.
          format: int64
          type: integer
        unchecked:
          description: The shards that were skipped because they are still recovering or a node did not respond.
          items:
            format: int32
            minimum: 0
            type: integer
          type:
            - array
            - "null"
        unshown:
          description: The number of findings of the kind unshown.
          format: int64
          type: integer
      required:
        - checked
        - ghosts
        - unshown
        - findings
        - unchecked
      type: object
    Grant:
      additionalProperties: false
      properties:
        fields:
          description: The fields to show. Required unless ttl_ms is 0.
          items:
            enum:
              - state
              - last_seen
              - status
              - devices
              - activity
              - typing
              - receipts
            type: string
          maxItems: 7
          type: array
        to:
          description: The user who may see the fields.
          maxLength: 128
          minLength: 1
          type: string
        ttl_ms:
          description: How long the grant lasts, in milliseconds. 0 revokes the grant.
          format: int64
          maximum: 86400000
          minimum: 0
          type: integer
      required:
        - to
        - ttl_ms
      type: object
    HandshakeReply:
      additionalProperties: true
      properties:
        contact:
          $ref: "#/components/schemas/ContactRow"
          description: The relationship after the change.
      required:
        - contact
      type: object
    HandshakeRequestBody:
      additionalProperties: false
      properties:
        action:
          description: subscribe asks to see the other user. approve lets them see this user, and can be sent before they ask. deny rejects their request or withdraws an approval. unsubscribe stops seeing them. remove ends both directions and deletes the relationship.
          enum:
            - subscribe
            - approve
            - deny
            - unsubscribe
            - remove
          type: string
        client_id:
          description: "An optional idempotency key: a UUIDv7 or ULID."
          type: string
      required:
        - action
      type: object
    ImportReply:
      additionalProperties: true
      properties:
        results:
          description: One result for each row, in the order of the request.
          items:
            $ref: "#/components/schemas/ImportResult"
          type: array
      required:
        - results
      type: object
    ImportRequestBody:
      additionalProperties: false
      properties:
        rows:
          description: The relationships to import, in the order in which they are applied.
          items:
            $ref: "#/components/schemas/ImportRow"
            description: An invalid item gets an error in its own result and does not fail the request.
          maxItems: 1000
          minItems: 1
          type: array
      required:
        - rows
      type: object
    ImportResult:
      additionalProperties: true
      properties:
        contact:
          description: The row's contact.
          type: string
        error:
          $ref: "#/components/schemas/Error"
          description: Why the row failed. Absent if it was applied for both users.
        user:
          description: The row's user.
          type: string
      required:
        - user
        - contact
      type: object
    ImportRow:
      additionalProperties: false
      properties:
        contact:
          description: The contact's user ID.
          type: string
        subscription:
          description: "The direction to add to any existing relationship: to (the user may see the contact), from (the contact may see the user) or both. none ends the relationship."
          enum:
            - none
            - to
            - from
            - both
          type: string
        user:
          description: The user from whose point of view the row is written.
          type: string
      required:
        - user
        - contact
        - subscription
      type: object
    KeyReply:
      additionalProperties: true
      properties:
        app:
          description: The app that the key is bound to. If absent, the key can act in any app, and can call the operations on the cluster that its scope allows.
          type: string
        name:
          description: The key's name, as it appears in the action log.
          type: string
        operations:
          description: The IDs of the operations that the key may call, sorted.
          items:
            type: string
          type: array
        read_only:
          description: True if the key can only read.
          type: boolean
        scope:
          description: The key's scope as it is configured, such as read-only or rooms+presence.read. It is * for a key without limits.
          type: string
      required:
        - name
      type: object
    NodeDoc:
      additionalProperties: true
      properties:
        address:
          description: The node's gossip address.
          type: string
        counters:
          $ref: "#/components/schemas/CountersDoc"
          description: The node's counters, if you passed ?counters and the node responded.
        holds:
          description: The number of shards in which the node is a voter.
          format: int64
          type: integer
        id:
          type: string
        leads:
          description: The number of shards that the node leads.
          format: int64
          type: integer
        meta:
          description: True if the node is a voter in the meta group.
          type: boolean
        name:
          type: string
        problem:
          description: "Why the node gives up leadership or is refused, such as: is low on disk space."
          type: string
        role:
          description: "The node's role: core, edge or both. Empty if gossip does not currently see the node."
          type: string
        sick:
          $ref: "#/components/schemas/SickDoc"
          description: The verdict of the node's peers. Absent if the node is healthy.
        since_at:
          description: When the node entered its current state, in Unix milliseconds.
          format: int64
          type: integer
        state:
          type: string
        version:
          type: string
        waits:
          description: Why the node's shards cannot be moved away, and what to do about it.
          type: string
        zone:
          type: string
      required:
        - id
        - name
        - role
        - state
        - leads
        - holds
      type: object
    NodeUsage:
      additionalProperties: true
      properties:
        error:
          description: Why the node did not report, or could not measure a shard. Other replicas are used instead where possible.
          type: string
        file_bytes:
          description: Their size, which used_bytes does not include.
          format: int64
          minimum: 0
          type: integer
        files:
          description: The number of attachments in the node's data directory.
          format: int64
          minimum: 0
          type: integer
        free_bytes:
          description: The free space on the node's disk. Absent if unknown.
          format: int64
          minimum: 0
          type: integer
        low:
          description: True if the free space is below the node's reserve.
          type: boolean
        name:
          type: string
        used_bytes:
          description: The size of the node's database files, with all of its replicas and the write-ahead log. Absent if the node did not report.
          format: int64
          minimum: 0
          type: integer
      required:
        - name
      type: object
    NotifyWhenRequestBody:
      additionalProperties: false
      properties:
        client_id:
          description: "An optional idempotency key: a UUIDv7 or ULID."
          type: string
        end:
          description: If true, cancel the request instead.
          type: boolean
        state:
          description: The state to wait for. The default is online.
          enum:
            - online
          type: string
        ttl_ms:
          description: How long to wait, in milliseconds. At least 10,000; defaults to 7 days.
          format: int64
          maximum: 2592000000
          minimum: 0
          type: integer
        user:
          description: The user to wait for.
          type: string
      required:
        - user
      type: object
    Occupant:
      additionalProperties: true
      properties:
        entered_at:
          description: When the user entered the room, in Unix milliseconds.
          format: int64
          type: integer
        info:
          description: The custom data that the occupant passed when entering the room.
        state:
          description: The occupant's presence state.
          enum:
            - online
            - away
            - dnd
            - offline
          type: string
        user:
          description: The user ID.
          type: string
      required:
        - user
        - state
      type: object
    OccupantsReply:
      additionalProperties: true
      properties:
        count:
          description: The total number of occupants.
          format: int32
          minimum: 0
          type: integer
        mode:
          description: How a persistent room reports its occupants to clients, which depends on its size.
          enum:
            - full
            - merged
            - counted
          type: string
        more:
          description: True if there is another page.
          type: boolean
        occupants:
          description: The occupants on this page.
          items:
            $ref: "#/components/schemas/Occupant"
          type: array
        room:
          description: The room ID.
          type: string
        ver:
          description: The version of the occupant list, as [term, version].
          items:
            format: int64
            minimum: 0
            type: integer
          type: array
      required:
        - room
        - occupants
        - count
      type: object
    OnlineReply:
      additionalProperties: true
      properties:
        complete:
          description: False if some shards did not respond, so their users are missing.
          type: boolean
        cursor:
          description: The cursor for the next page. Absent on the last page.
          type: string
        presences:
          description: The users who are not offline, sorted by ID.
          items:
            $ref: "#/components/schemas/Presence"
          type: array
      required:
        - presences
        - complete
      type: object
    PoolList:
      additionalProperties: true
      properties:
        pools:
          description: The names of the pools, in alphabetical order.
          items:
            type: string
          type: array
      required:
        - pools
      type: object
    Presence:
      additionalProperties: true
      properties:
        activity:
          description: The activity of the user's highest-priority claim that has one.
        devices:
          additionalProperties:
            enum:
              - online
              - away
              - dnd
              - offline
            type: string
          description: The most available state for each device class, with the most recently active class first.
          type: object
        emoji:
          description: The status emoji. At most 64 bytes.
          type: string
        error:
          $ref: "#/components/schemas/Error"
          description: Why this user could not be looked up.
        joinable:
          description: True if the user is in a lobby that others can join.
          type: boolean
        last_seen:
          description: An approximate last-seen time.
          enum:
            - recently
            - week
            - month
            - long_ago
          type: string
        last_seen_at:
          description: When the user was last active, in Unix milliseconds, rounded down to the minute.
          format: int64
          type: integer
        reason:
          description: Why the user went offline.
          enum:
            - explicit
            - timeout
            - kicked
            - node_lost
            - expired
          type: string
        since_at:
          description: When the user entered the current state, in Unix milliseconds.
          format: int64
          type: integer
        state:
          description: The user's presence state. unknown means that the user's shard cannot respond at the moment; try again.
          enum:
            - online
            - away
            - dnd
            - offline
            - unknown
          type: string
        text:
          description: The status text.
          maxLength: 128
          type: string
        user:
          description: The user ID.
          type: string
        ver:
          description: The version of this presence, as [term, version]. A greater version is newer.
          items:
            format: int64
            minimum: 0
            type: integer
          type: array
      required:
        - user
        - state
      type: object
    PresenceReply:
      additionalProperties: true
      properties:
        presences:
          description: One presence for each user, in the order of the request.
          items:
            $ref: "#/components/schemas/Presence"
          type: array
      required:
        - presences
      type: object
    PresenceRequestBody:
      additionalProperties: false
      properties:
        users:
          description: The users to look up. A repeated ID is returned once.
          items:
            description: An invalid item gets an error in its own result and does not fail the request.
            type: string
          maxItems: 1000
          minItems: 1
          type: array
      required:
        - users
      type: object
    ProgressDoc:
      additionalProperties: true
      properties:
        bytes:
          description: The estimated number of bytes that remain to be copied, as stored on disk.
          format: int64
          minimum: 0
          type: integer
        done:
          description: The fraction of the work that is done, from 0 to 1.
          format: double
          type: number
        moves:
          description: The number of moves that remain.
          format: int64
          type: integer
        remaining_ms:
          description: The estimated remaining time. Absent until the moves have made progress.
          format: int64
          type: integer
      required:
        - moves
        - bytes
        - done
      type: object
    PublishReply:
      additionalProperties: true
      properties:
        results:
          description: One result for each user, in the order of the request.
          items:
            $ref: "#/components/schemas/Published"
          type: array
      required:
        - results
      type: object
    PublishRequestBody:
      additionalProperties: false
      properties:
        ack_mode:
          description: "When the entry leaves the outbox: each_device waits until all registered devices have acknowledged it, and any_device waits only for the first. The default is each_device."
          enum:
            - each_device
            - any_device
          type: string
        body:
          description: "The entry's content: any JSON value of at most 16 KiB and 26 levels of nesting."
        class:
          description: The entry's class. The default is normal.
          enum:
            - critical
            - normal
            - presence
          type: string
        client_id:
          description: "An idempotency key: a UUIDv7 or ULID. Repeating it within 24 hours does not create a second entry for any recipient who already has one."
          examples:
            - 0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e55
          type: string
        collapse_key:
          description: If set, the entry replaces an older entry with the same key, unless a device has already acknowledged that entry.
          maxLength: 64
          type: string
        ttl_ms:
          description: How long the entry waits for delivery, in milliseconds. At least 10,000; defaults to 7 days.
          format: int64
          maximum: 2592000000
          minimum: 0
          type: integer
        users:
          description: The recipients.
          items:
            description: An invalid item gets an error in its own result and does not fail the request.
            type: string
          maxItems: 1000
          minItems: 1
          type: array
      required:
        - users
        - client_id
        - body
      type: object
    Published:
      additionalProperties: true
      properties:
        at:
          description: When the entry was stored, in Unix milliseconds.
          format: int64
          type: integer
        duplicate:
          description: True if the entry was already stored with the same client_id.
          type: boolean
        epoch:
          description: The epoch of the user's outbox.
          type: string
        error:
          $ref: "#/components/schemas/Error"
          description: Why publishing to this user failed. Absent if the entry is durably stored.
        offset:
          description: The entry's offset in the user's outbox.
          format: int64
          minimum: 0
          type: integer
        user:
          description: The recipient.
          type: string
      required:
        - user
      type: object
    PurgeDoc:
      additionalProperties: true
      properties:
        nodes:
          description: The core nodes whose disks were purged.
          items:
            type: string
          type: array
      required:
        - nodes
      type: object
    PurgeReply:
      additionalProperties: true
      properties:
        epoch:
          description: The outbox's new epoch.
          type: string
      required:
        - epoch
      type: object
    RelationRequestBody:
      additionalProperties: false
      properties:
        add:
          description: The users to block.
          items:
            description: An invalid item gets an error in its own result and does not fail the request.
            type: string
          maxItems: 1000
          type: array
        client_id:
          description: "An optional idempotency key: a UUIDv7 or ULID."
          type: string
        remove:
          description: The users to unblock.
          items:
            description: An invalid item gets an error in its own result and does not fail the request.
            type: string
          maxItems: 1000
          type: array
      type: object
    Removal:
      additionalProperties: true
      properties:
        pending:
          description: True while rooms are still removing content. They finish by themselves.
          type: boolean
      required:
        - pending
      type: object
    ReplayReply:
      additionalProperties: true
      properties:
        complete:
          description: False if some shards could not start the replay. Repeat the request in that case.
          type: boolean
        shards:
          description: The number of shards that accepted the replay.
          format: int64
          type: integer
      required:
        - shards
        - complete
      type: object
    ReplayRequestBody:
      additionalProperties: false
      properties:
        cursor:
          description: Deliver all events after this cursor again. Use a cursor from /v1/events, or the replay value from /v1/events/dead.
          maxLength: 1800
          type: string
      required:
        - cursor
      type: object
    ReplicaDoc:
      additionalProperties: true
      properties:
        applied:
          description: The index of the last log entry that was applied to the rows.
          format: int64
          minimum: 0
          type: integer
        generation:
          format: int64
          minimum: 0
          type: integer
        group:
          description: "The Raft group: 0 is the meta group, and shard s is group s+1."
          format: int32
          minimum: 0
          type: integer
        hash:
          description: "A hash of the rows at the applied index: 16 hexadecimal digits."
          type: string
        learners:
          description: The IDs of the non-voting replicas, as of the applied index.
          items:
            format: int64
            minimum: 0
            type: integer
          type: array
        replica:
          format: int64
          minimum: 0
          type: integer
        rows:
          format: int64
          type: integer
        voters:
          description: The IDs of the voting replicas, as of the applied index.
          items:
            format: int64
            minimum: 0
            type: integer
          type: array
      required:
        - group
        - replica
        - voters
        - learners
        - generation
        - applied
        - rows
        - hash
      type: object
    ReplicasDoc:
      additionalProperties: true
      properties:
        node:
          type: string
        replicas:
          items:
            $ref: "#/components/schemas/ReplicaDoc"
          type: array
      required:
        - node
        - replicas
      type: object
    RestrictBody:
      additionalProperties: false
      properties:
        until:
          description: When it ends, in Unix milliseconds. By default it lasts until you lift it.
          format: int64
          maximum: 9007199254740991
          minimum: 0
          type: integer
      type: object
    Restrictions:
      additionalProperties: true
      properties:
        banned_until:
          description: When the ban ends, in Unix milliseconds, or 9007199254740991 if it has no end. Absent if the user is not banned.
          format: int64
          type: integer
        muted_until:
          description: When the mute ends, in the same form. Absent if the user is not muted.
          format: int64
          type: integer
      type: object
    Result:
      additionalProperties: true
      properties:
        error:
          $ref: "#/components/schemas/Error"
          description: Why the operation failed for this user. Absent on success.
        user:
          description: The user ID.
          type: string
      required:
        - user
      type: object
    Results:
      additionalProperties: true
      properties:
        results:
          description: One result for each user in the request.
          items:
            $ref: "#/components/schemas/Result"
          type: array
      required:
        - results
      type: object
    RevokeBody:
      additionalProperties: false
      properties:
        before:
          description: Revoke the user's tokens that were issued (iat) before this time, in Unix seconds. This also revokes all of their tokens without an iat claim.
          format: int64
          minimum: 0
          type: integer
        jti:
          description: Revoke only the token with this jti claim.
          maxLength: 128
          type: string
        until:
          description: With jti, the token's expiry time (exp), in Unix seconds. The revocation is kept until then, plus the allowed clock skew. Defaults to 30 days from now.
          format: int64
          minimum: 0
          type: integer
      type: object
    RoomUsage:
      additionalProperties: true
      properties:
        app:
          type: string
        history_bytes:
          description: The logical size of the retained history, as keep_bytes counts it.
          format: int64
          minimum: 0
          type: integer
        messages:
          description: The number of retained messages.
          format: int64
          minimum: 0
          type: integer
        room:
          type: string
        shard:
          format: int32
          minimum: 0
          type: integer
      required:
        - app
        - room
        - shard
        - history_bytes
        - messages
      type: object
    Rule:
      additionalProperties: false
      properties:
        rule:
          description: Who is allowed.
          enum:
            - everyone
            - contacts
            - contacts_except
            - only
            - nobody
          type: string
        users:
          description: The user IDs for the rules contacts_except and only.
          items:
            type: string
          maxItems: 1000
          type: array
      required:
        - rule
      type: object
    Session:
      additionalProperties: true
      properties:
        away:
          description: True if the device is away.
          type: boolean
        class:
          description: The kind of device.
          enum:
            - unspecified
            - desktop
            - mobile
            - web
            - tv
            - bot
          type: string
        client:
          description: The name that the client software reported.
          type: string
        detach_cause:
          description: Why the session lost its socket.
          type: string
        detached_at:
          description: When the session lost its socket, in Unix milliseconds.
          format: int64
          type: integer
        device_id:
          description: The device ID.
          type: string
        grace_ends_at:
          description: When the grace period ends and the session is no longer shown, in Unix milliseconds.
          format: int64
          type: integer
        last_active_at:
          description: When the user last gave input on this device, in Unix milliseconds, to the minute.
          format: int64
          type: integer
        node:
          description: The node that holds the session's socket, or last held it.
          type: string
        phase:
          description: "live: connected. grace: disconnected, but still shown to others. resumable: no longer shown, but can be resumed. presumed: not heard from since its node failed."
          enum:
            - live
            - grace
            - resumable
            - presumed
          type: string
        resumable_until_at:
          description: The latest time at which the session can be resumed, in Unix milliseconds.
          format: int64
          type: integer
        session_id:
          description: The session ID.
          type: string
      required:
        - session_id
        - device_id
        - class
        - phase
      type: object
    SetContactsRequestBody:
      additionalProperties: false
      properties:
        contacts:
          description: The relationships to set.
          items:
            $ref: "#/components/schemas/Subscription"
            description: An invalid item gets an error in its own result and does not fail the request.
          maxItems: 1000
          minItems: 1
          type: array
      required:
        - contacts
      type: object
    ShardDoc:
      additionalProperties: true
      properties:
        copied:
          description: While the shard moves, the fraction of its data that has been copied, from 0 to 1.
          format: double
          type: number
        lag:
          description: The number of log entries by which the slowest voter is behind.
          format: int64
          minimum: 0
          type: integer
        leader:
          description: The name of the node that leads the shard. Absent if no leader is known.
          type: string
        learners:
          description: The names of the nodes with a non-voting replica.
          items:
            type: string
          type: array
        live:
          description: The voters that respond and keep up with the leader.
          items:
            type: string
          type: array
        moving:
          type: boolean
        shard:
          format: int64
          type: integer
        term:
          format: int64
          minimum: 0
          type: integer
        voters:
          description: The names of the nodes with a voting replica.
          items:
            type: string
          type: array
      required:
        - shard
        - term
        - voters
        - learners
        - live
        - lag
      type: object
    ShardUsage:
      additionalProperties: true
      properties:
        disk_bytes:
          description: The estimated size of one replica on disk, after compression. It includes deleted data until compaction, and omits the newest writes, which are only in the write-ahead log.
          format: int64
          minimum: 0
          type: integer
        history_bytes:
          description: The logical size of one replica of the retained room history, as keep_bytes counts it.
          format: int64
          minimum: 0
          type: integer
        messages:
          description: The number of retained messages.
          format: int64
          minimum: 0
          type: integer
        node:
          description: The node whose replica was measured.
          type: string
        rooms:
          description: The number of persistent rooms, including lobbies.
          format: int64
          minimum: 0
          type: integer
        shard:
          format: int32
          minimum: 0
          type: integer
      required:
        - shard
        - node
        - disk_bytes
        - history_bytes
        - messages
        - rooms
      type: object
    SickDoc:
      additionalProperties: true
      properties:
        cause:
          description: One of unreachable, actor_port, raft_port, gossip_port, client_port, api_port, cut_link, hung_disk, slow_disk, slow, crashed and flapping. Later releases may add more.
          type: string
        detail:
          description: The cause as a sentence.
          type: string
        quarantined:
          description: True if the node gives up its shards and clients. False if that would not help, or if the cluster cannot spare it.
          type: boolean
        remaining_ms:
          description: How long the verdict lasts if the node is well from now on.
          format: int64
          type: integer
      required:
        - cause
        - detail
        - quarantined
      type: object
    StatusRequestBody:
      additionalProperties: false
      properties:
        client_id:
          description: "An optional idempotency key: a UUIDv7 or ULID."
          type: string
        emoji:
          description: The status emoji. At most 64 bytes.
          type: string
        state:
          description: "The state to show. online clears the manual state but keeps any text and emoji that you send. Optional if you set text or emoji. Aliases: idle, xa and unavailable mean away, busy means dnd, and chat means online."
          enum:
            - online
            - away
            - dnd
            - invisible
            - idle
            - xa
            - unavailable
            - busy
            - chat
          type: string
        text:
          description: The status text.
          maxLength: 128
          type: string
        ttl_ms:
          description: How long the status lasts, in milliseconds. At least 10,000, or 0 to keep it until it is changed. Not allowed with invisible.
          format: int64
          maximum: 2592000000
          minimum: 0
          type: integer
      type: object
    StopCheckDoc:
      additionalProperties: true
      properties:
        node:
          description: The node's name.
          type: string
        safe:
          description: Always true. If it is not safe to stop the node, the request fails.
          type: boolean
      required:
        - node
        - safe
      type: object
    Subscription:
      additionalProperties: false
      properties:
        subscription:
          description: "Who may see whom: to (the user may see the contact), from (the contact may see the user) or both. none ends the relationship."
          enum:
            - none
            - to
            - from
            - both
          type: string
        user:
          description: The contact's user ID.
          type: string
      required:
        - user
        - subscription
      type: object
    Traffic:
      additionalProperties: true
      properties:
        actor:
          format: int64
          minimum: 0
          type: integer
        gossip:
          format: int64
          minimum: 0
          type: integer
        raft:
          format: int64
          minimum: 0
          type: integer
      required:
        - gossip
        - actor
        - raft
      type: object
    UsageTotals:
      additionalProperties: true
      properties:
        disk_bytes:
          description: The estimated size of one replica on disk, after compression. It includes deleted data until compaction, and omits the newest writes, which are only in the write-ahead log.
          format: int64
          minimum: 0
          type: integer
        history_bytes:
          description: The logical size of one replica of the retained room history, as keep_bytes counts it.
          format: int64
          minimum: 0
          type: integer
        messages:
          description: The number of retained messages.
          format: int64
          minimum: 0
          type: integer
        rooms:
          description: The number of persistent rooms, including lobbies.
          format: int64
          minimum: 0
          type: integer
      required:
        - disk_bytes
        - history_bytes
        - messages
        - rooms
      type: object
    User:
      additionalProperties: true
      properties:
        activity:
          description: The activity of the user's highest-priority claim that has one.
        devices:
          additionalProperties:
            enum:
              - online
              - away
              - dnd
              - offline
            type: string
          description: The most available state for each device class, with the most recently active class first.
          type: object
        emoji:
          description: The status emoji. At most 64 bytes.
          type: string
        error:
          $ref: "#/components/schemas/Error"
          description: Why this user could not be looked up.
        joinable:
          description: True if the user is in a lobby that others can join.
          type: boolean
        last_seen:
          description: An approximate last-seen time.
          enum:
            - recently
            - week
            - month
            - long_ago
          type: string
        last_seen_at:
          description: When the user was last active, in Unix milliseconds, rounded down to the minute.
          format: int64
          type: integer
        reason:
          description: Why the user went offline.
          enum:
            - explicit
            - timeout
            - kicked
            - node_lost
            - expired
          type: string
        sessions:
          description: The user's connected sessions, and disconnected sessions that can still be resumed.
          items:
            $ref: "#/components/schemas/Session"
          type: array
        since_at:
          description: When the user entered the current state, in Unix milliseconds.
          format: int64
          type: integer
        state:
          description: The user's presence state. unknown means that the user's shard cannot respond at the moment; try again.
          enum:
            - online
            - away
            - dnd
            - offline
            - unknown
          type: string
        text:
          description: The status text.
          maxLength: 128
          type: string
        user:
          description: The user ID.
          type: string
        ver:
          description: The version of this presence, as [term, version]. A greater version is newer.
          items:
            format: int64
            minimum: 0
            type: integer
          type: array
      required:
        - user
        - state
      type: object
    ValueDoc:
      additionalProperties: true
      properties:
        nodes:
          description: The nodes that use this value.
          items:
            type: string
          type: array
        value:
          description: The value, shortened. It is (hidden) for a secret or a URL, and (not set) if it is empty.
          type: string
      required:
        - value
        - nodes
      type: object
    muster.v1.AppendReply:
      additionalProperties: true
      description: AppendReply confirms that a chunk of a streamed message is stored.
      properties:
        length:
          description: The number of bytes of text that are durably stored. Use it as `at` for the next chunk.
          type: integer
        outcome:
          description: How the stream ended. Absent while it is open.
          enum:
            - done
            - failed
            - stopped
            - abandoned
          type: string
      type: object
    muster.v1.Attachment:
      additionalProperties: true
      description: Attachment describes a file of a message.
      properties:
        id:
          description: The file's ID.
          type: string
        name:
          description: The file name that the sender gave. Treat it as text from a user.
          type: string
        size:
          description: The size in bytes.
          type: integer
        type:
          description: The media type that the sender gave, such as `image/png`. Muster does not compare it with the content.
          type: string
      required:
        - id
        - name
        - type
        - size
      type: object
    muster.v1.BotClaimReply:
      additionalProperties: true
      description: BotClaimReply is the reply to `bot.claim`.
      properties:
        leases:
          description: The new leases. Absent if there was no work.
          items:
            $ref: "#/components/schemas/muster.v1.BotLease"
          type: array
      type: object
    muster.v1.BotLease:
      additionalProperties: true
      description: BotLease is the exclusive right to answer some messages of a room as a bot.
      properties:
        attempt:
          description: The number of this attempt, from 1 to 5.
          type: integer
        bot:
          description: The bot's user ID. Pass it as the query parameter `user` with each write.
          type: string
        first:
          description: The offset of the first of those messages.
          type: integer
        key:
          description: Identifies the work, and is the same in every attempt. Derive the idempotency keys of your tools from it.
          type: string
        last:
          description: The offset of the last of those messages.
          type: integer
        lease_ms:
          description: How long the lease lasts unless it is renewed, in milliseconds.
          type: integer
        messages:
          description: "The messages to answer, oldest first, with their current content: at most 32, all from the same thread. Messages that did not wake the bot are left out, so read `history` for the context. Absent if only `wake_at` is due."
          items:
            $ref: "#/components/schemas/muster.v1.RoomMessage"
          type: array
        room:
          description: The room ID.
          type: string
        term:
          description: Identifies the lease within its room. Pass it with each write, and to `bot.renew` and `bot.done`.
          type: integer
        thread:
          description: "In a room with the setting `threads`: the parent of their thread, if they are replies. Pass it as `reply_to`."
          type: integer
        wake_at:
          description: The time at which the bot asked to be woken, if that has come, in Unix milliseconds.
          type: integer
      required:
        - room
        - bot
        - term
        - key
        - attempt
        - lease_ms
      type: object
    muster.v1.BotRenewReply:
      additionalProperties: true
      description: BotRenewReply is the reply to `bot.renew`.
      properties:
        lease_ms:
          description: How long the lease lasts from the start of the request, in milliseconds.
          type: integer
      required:
        - lease_ms
      type: object
    muster.v1.BotResult:
      additionalProperties: true
      description: BotResult ends a lease together with a write. Its fields are those of `bot.done`, so `{}` completes the work.
      properties:
        release:
          description: If true, give the messages back at once without counting an attempt, for example because the worker shuts down.
          type: boolean
        retry:
          description: If true, this attempt has failed, and a worker gets the same messages again after 1, 2, 4 and then 8 seconds. After five failed attempts, the room moves on and records the event `bot.gave_up`.
          type: boolean
        wake_at:
          description: When to wake the bot, in Unix milliseconds, at most a year ahead. With `retry` or `release`, the next attempt waits until then. Otherwise the bot gets a lease at that time even if there is no message. It replaces an earlier time.
          type: integer
      type: object
    muster.v1.Conversation:
      additionalProperties: true
      description: "Conversation is one member's view of a persistent room, with their read position and unread counts. A push has only the parts that changed: `epoch` with all other fields that come from the room, or `settings`, or both."
      properties:
        acked:
          description: The offset up to which the room has recorded delivery to this user. Present with `ticks`. Advance it with the `ack` command.
          type: integer
        at:
          description: When the last message was sent, or when the room was created if it has no messages, in Unix milliseconds.
          type: integer
        epoch:
          description: "The epoch of the room's log: 16 hexadecimal digits. It changes only if part of the history was lost, and a later epoch is greater."
          type: string
        first:
          description: The offset of the oldest entry that the user can read, like `first` in a page of history. Absent while it is 1.
          type: integer
        gone:
          description: True if the user is no longer a member of the room. No other state is included in that case.
          type: boolean
        head:
          description: The offset of the latest entry in the room's log.
          type: integer
        large:
          description: "True if the room has more than 1,000 members. Sessions that have not entered such a room do not receive its entries. They receive this object instead: every 5 seconds while there are new messages, and immediately when their user is mentioned by name."
          type: boolean
        last:
          $ref: "#/components/schemas/muster.v1.RoomMessage"
          description: The last message, without its body.
        mentions:
          description: The number of unread messages that mention the user.
          type: integer
        public:
          description: The `public` part of the room's document. By convention, its `title` field names the room.
        read:
          description: The offset up to which the user has read the room.
          type: integer
        reply_mentions:
          description: How many of those replies mention the user, up to 100. They are not part of `mentions`.
          type: integer
        room:
          description: The room ID.
          type: string
        settings:
          $ref: "#/components/schemas/muster.v1.ConversationSettings"
          description: The user's own settings for this conversation.
        ticks:
          $ref: "#/components/schemas/muster.v1.Ticks"
          description: How far the other members have received and read the room. Present if the room has receipts.
        unread:
          description: The number of messages from others after the user's read position.
          type: integer
        unread_replies:
          description: The number of unread replies in the threads that the user follows. They are not part of `unread`.
          type: integer
        unread_visible:
          description: Like `unread`, but without deleted and expired messages and those of blocked users, and with those from `settings.marked_from` on.
          type: integer
        user:
          description: For a direct room, the other user.
          type: string
      required:
        - room
      type: object
    muster.v1.ConversationSettings:
      additionalProperties: true
      description: ConversationSettings holds a user's own settings for a conversation. They apply on all of the user's devices.
      properties:
        hidden:
          description: True if the user has hidden (archived) the conversation.
          type: boolean
        level:
          description: Which messages cause push notifications. If absent, the user's default level applies.
          enum:
            - all
            - mentions
            - none
          type: string
        marked:
          description: True if the user has marked the conversation as unread.
          type: boolean
        marked_from:
          description: With `marked`, the offset of the message from which the user has marked it as unread.
          type: integer
        muted_until:
          description: Notifications for the conversation are muted until this time, in Unix milliseconds.
          type: integer
        pinned_at:
          description: When the user pinned the conversation, in Unix milliseconds. Absent if it is not pinned.
          type: integer
      type: object
    muster.v1.ConversationsReply:
      additionalProperties: true
      description: ConversationsReply is one page of a user's conversation list.
      properties:
        conversations:
          description: The conversations, most recently active first.
          items:
            $ref: "#/components/schemas/muster.v1.Conversation"
          type: array
        more:
          description: True if there is another page.
          type: boolean
        pinned:
          description: On the first page, the pinned conversations that are too old to be in `conversations`. Later pages repeat them.
          items:
            $ref: "#/components/schemas/muster.v1.Conversation"
          type: array
      type: object
    muster.v1.Cooldown:
      additionalProperties: true
      description: Cooldown is the time for which a user cannot queue after they have declined or left a match. It applies to the pools that have the rule `cooldown_ms` and share the exclusive group of that match.
      properties:
        count:
          description: The number of matches that the user has recently declined or left, including this one.
          type: integer
        pool:
          description: The pool of the match that the user declined or left.
          type: string
        room:
          description: The lobby of that match.
          type: string
        until:
          description: When the user can queue again, in Unix milliseconds.
          type: integer
      required:
        - pool
        - room
        - until
        - count
      type: object
    muster.v1.DeleteAllReply:
      additionalProperties: true
      description: DeleteAllReply confirms that a user's messages are deleted, or are certain to be.
      properties:
        pending:
          description: True if the deletion continues in the background.
          type: boolean
      type: object
    muster.v1.DownloadLink:
      additionalProperties: true
      description: DownloadLink is a file with its temporary URL.
      properties:
        file:
          $ref: "#/components/schemas/muster.v1.Attachment"
          description: The file.
        url:
          description: Where to get the file, without further credentials. If it is only a path, resolve it against the URL of the server that sent this reply.
          type: string
      required:
        - file
        - url
      type: object
    muster.v1.DownloadReply:
      additionalProperties: true
      description: DownloadReply has a URL for each file of a message.
      properties:
        expires_at:
          description: "When the URLs expire, in Unix milliseconds: in 5 to 10 minutes."
          type: integer
        files:
          description: The files, in the order of the message.
          items:
            $ref: "#/components/schemas/muster.v1.DownloadLink"
          type: array
      required:
        - expires_at
      type: object
    muster.v1.Draw:
      additionalProperties: true
      description: Draw takes random items from a pile.
      properties:
        count:
          description: "The number of items: 1 (the default) to 200. If the pile runs out or the hand is full, fewer are drawn, and the entry has the actual number."
          type: integer
        open:
          description: If true, publish the items instead of adding them to a hand, as for a roll of dice. Not allowed with `to`.
          type: boolean
        pile:
          description: The name of the pile.
          type: string
        to:
          description: The seat number of the player whose hand receives the items. Defaults to the player who moves.
          type: integer
      required:
        - pile
      type: object
    muster.v1.Error:
      additionalProperties: true
      description: Error describes why a request failed. Codes and names are stable; the error reference lists them all.
      properties:
        code:
          description: The numeric error code, for example 107.
          type: integer
        data:
          description: Details of the error. For `CONFLICT`, the current state, in the format of the command's normal reply. For `FULL`, the length of the waitlist as `{"waiting":n}`. For `ELSEWHERE`, the lobby or pool that the user is already in.
        lobbies:
          description: For a failed `room.join` that set `others`, up to 3 alternative lobbies.
          items:
            $ref: "#/components/schemas/muster.v1.ListedLobby"
          type: array
        message:
          description: An explanation for developers. The wording can change, so don't parse it or show it to users.
          type: string
        name:
          description: The name of the error code, for example `BAD_REQUEST`. Branch on `name` or `code`.
          type: string
        retry_after_ms:
          description: The minimum time to wait before retrying, in milliseconds.
          type: integer
        retryable:
          description: Whether the same request can succeed if you send it again later.
          type: boolean
        users:
          description: For a `block` or `room.add` that partly succeeded, the users that it failed for. It took effect for all other users. If absent, the command changed nothing.
          items:
            type: string
          type: array
      required:
        - code
        - name
        - message
      type: object
    muster.v1.Forward:
      additionalProperties: true
      description: Forward identifies the message that `send` forwards.
      properties:
        epoch:
          description: The epoch of that room's log in which you saw `offset`. If a restore has lost that message, the command fails instead of forwarding another one with the same offset.
          type: string
        offset:
          description: The offset of the message.
          type: integer
        room:
          description: The ID of the message's room. For a direct room, you can set `user` instead.
          type: string
        user:
          description: Use the direct room with this user, instead of naming a `room`.
          type: string
      required:
        - offset
      type: object
    muster.v1.FreeSeats:
      additionalProperties: true
      description: FreeSeats counts the available seats of one type.
      properties:
        free:
          description: The number of available seats of this type.
          type: integer
        type:
          description: The seat type.
          type: string
      required:
        - type
      type: object
    muster.v1.Game:
      additionalProperties: true
      description: Game is the status of a game with turns. It stays available after the game has ended, until the next one starts.
      properties:
        agreed:
          description: The seat numbers of the players who have agreed to `proposal`.
          items:
            type: integer
          type: array
        cause:
          description: "Why the game has ended: `agreed` (a proposal stands), `forfeit` (only one player or team is left, or none), `abandoned` (everyone's last three turns were skipped), `limit` (it has had 100,000 turns), `backend` (your backend set the result) or `cancelled` (your backend ended the launch, or closed or ended the room). Absent while it runs."
          type: string
        first_turn:
          description: The number of this game's first turn.
          type: integer
        hand:
          description: The user's own hand, in the order in which they received the items. Absent in a log entry.
          items:
            $ref: "#/components/schemas/muster.v1.GameItem"
          type: array
        moved:
          description: In a sealed turn, the seat numbers of the players who have made their move.
          items:
            type: integer
          type: array
        piles:
          description: The number of items that are left in each pile, in the order of the setting `piles`.
          items:
            type: integer
          type: array
        players:
          description: The players, in the order of their turns. They stay listed after they have forfeited or left.
          items:
            $ref: "#/components/schemas/muster.v1.GamePlayer"
          type: array
        proposal:
          $ref: "#/components/schemas/muster.v1.GameResult"
          description: The result that a player has proposed, while it waits for the other players.
        result:
          $ref: "#/components/schemas/muster.v1.GameResult"
          description: The result, once the game has ended.
        sealed:
          $ref: "#/components/schemas/muster.v1.GameMove"
          description: The user's own move in the current turn, while it is sealed. Absent in a log entry.
        sealed_turn:
          description: True if the turn is sealed, because it began with several players to move.
          type: boolean
        since:
          description: When the clocks of the players in `waiting` started, in Unix milliseconds. An outage of Muster moves it forward.
          type: integer
        start:
          description: The offset of the game's first entry. It identifies the game in its lobby, and a replay starts there.
          type: integer
        state:
          description: "The shared state: a JSON object that starts empty, and that only moves can patch. Absent in a log entry."
        turn:
          description: The number of the current turn. A lobby's first turn is 1, and later games continue the count, so that a late move cannot reach another game.
          type: integer
        until:
          description: When the first of the players in `waiting` times out, in Unix milliseconds. An outage of Muster postpones it.
          type: integer
        waiting:
          description: The seat numbers of the players who must still move in this turn. Empty once the game has ended.
          items:
            type: integer
          type: array
      required:
        - start
        - turn
        - first_turn
      type: object
    muster.v1.GameItem:
      additionalProperties: true
      description: GameItem is an item of a pile.
      properties:
        item:
          description: The item.
          type: string
        pile:
          description: The name of the pile that the item is from.
          type: string
      required:
        - pile
        - item
      type: object
    muster.v1.GameMove:
      additionalProperties: true
      description: GameMove is what one player did in a turn. Each player who was to move has exactly one for that turn, unless the game ended first. A player who forfeits out of turn also has one.
      properties:
        body:
          description: The `body` of the move.
        deleted:
          description: True if your backend or an erasure has removed the move's `body`, `state` and the `data` of its result.
          type: boolean
        draw:
          description: The draws, each with the actual `count` and, unless it is open, with `to`.
          items:
            $ref: "#/components/schemas/muster.v1.Draw"
          type: array
        drawn:
          description: The items of the open draws, in order. The server has chosen them.
          items:
            $ref: "#/components/schemas/muster.v1.GameItem"
          type: array
        missed:
          description: "Set if the player did not move: `timeout`, `resigned` or `left`. The entry then has no `from`."
          type: string
        next:
          description: The `next` of the move.
          items:
            type: integer
          type: array
        result:
          $ref: "#/components/schemas/muster.v1.GameResult"
          description: The result that the move proposed or confirmed.
        seat:
          description: The player's seat number.
          type: integer
        show:
          description: The items that the player has shown. The server has checked that they were in the player's hand.
          items:
            $ref: "#/components/schemas/muster.v1.GameItem"
          type: array
        state:
          description: The merge patch that the move applied to the game's `state`.
        turn:
          description: The number of the turn.
          type: integer
      required:
        - turn
        - seat
      type: object
    muster.v1.GamePlayer:
      additionalProperties: true
      description: GamePlayer is a player of a game with turns.
      properties:
        clock_ms:
          description: With the setting `clock_ms`, the time on the player's clock, in milliseconds. For a player in `waiting`, subtract the time that has passed since `since`.
          type: integer
        hand_size:
          description: The number of items in the player's hand.
          type: integer
        hand_ver:
          description: Increases whenever the player's hand changes, also from one game to the next. If your own exceeds that of the hand that you have, fetch the hand with `room.get`.
          type: integer
        out:
          description: "Why the player has forfeited: `timeout`, `resigned` or `left`. Absent while they play."
          type: string
        seat:
          description: The number of the player's seat when the game started. Games refer to players by this number.
          type: integer
        user:
          description: The user ID. Absent in a log entry, and if the user has been erased.
          type: string
      required:
        - seat
      type: object
    muster.v1.GameResult:
      additionalProperties: true
      description: GameResult is the outcome of a game.
      properties:
        data:
          description: "Details such as scores: any JSON value of at most 1 KiB. To confirm a result, repeat an equal value."
        winners:
          description: The seat numbers of the winners, in ascending order. Empty if nobody has won, as in a draw.
          items:
            type: integer
          type: array
      type: object
    muster.v1.HistoryReply:
      additionalProperties: true
      description: HistoryReply is one page of a room's log. It holds all messages in a range of offsets, in order.
      properties:
        began:
          description: The offset at which the current epoch began. Treat a higher offset from an earlier epoch as this offset.
          type: integer
        epoch:
          description: "The epoch of the room's log: 16 hexadecimal digits. It changes only if part of the history was lost, and a later epoch is greater."
          type: string
        error:
          $ref: "#/components/schemas/muster.v1.Error"
          description: Why the room could not be read. Set only in the reply to `histories`.
        first:
          description: The offset of the oldest available entry. Older entries are no longer retained.
          type: integer
        from:
          description: The first offset that the page covers. If the range is empty, `from` is greater than `to`.
          type: integer
        head:
          description: The offset of the latest entry in the room's log.
          type: integer
        messages:
          description: The log entries, oldest first.
          items:
            $ref: "#/components/schemas/muster.v1.RoomMessage"
          type: array
        more:
          description: True if there are more entries in the requested direction.
          type: boolean
        room:
          description: The room ID.
          type: string
        thread:
          $ref: "#/components/schemas/muster.v1.RoomThread"
          description: For a request with `thread`, the user's view of that thread. Absent if they know no such thread.
        threads:
          description: True if the room has the setting `threads`.
          type: boolean
        ticks:
          $ref: "#/components/schemas/muster.v1.Ticks"
          description: How far the other members have received and read the room. Present for members of a room that has receipts.
        to:
          description: The last offset that the page covers, inclusive.
          type: integer
      required:
        - room
        - epoch
        - from
        - head
      type: object
    muster.v1.JoinToken:
      additionalProperties: true
      description: JoinToken proves to a game server that a user has a seat in its lobby.
      properties:
        address:
          description: The address of the game server.
          type: string
        expires_at:
          description: When the token expires, in Unix milliseconds. A token is valid for one minute.
          type: integer
        launch:
          description: The launch ID of the game that the token is for.
          type: string
        room:
          description: The lobby's room ID.
          type: string
        seat:
          description: The user's seat number.
          type: integer
        token:
          description: A JWT that holds the other fields of this object, except `address`. Verify it with the keys at `/.well-known/jwks.json`.
          type: string
        type:
          description: The user's seat type.
          type: string
        user:
          description: The user that the token was issued to.
          type: string
      required:
        - token
        - expires_at
        - room
        - launch
        - user
        - seat
      type: object
    muster.v1.ListedLobby:
      additionalProperties: true
      description: ListedLobby is the public summary of a listed lobby.
      properties:
        ask:
          description: True if a moderator must accept each request to join.
          type: boolean
        build:
          description: The game build that joining users must match.
          type: string
        capacity:
          description: The number of player seats.
          type: integer
        created_at:
          description: When the lobby was created, in Unix milliseconds.
          type: integer
        custom:
          description: True if the lobby differs from its kind in a locked setting that your backend did not set, because the lobby is older than the lock. Quick join skips such a lobby.
          type: boolean
        free:
          description: The number of player seats that are available.
          type: integer
        locked:
          description: True if the lobby is locked or closed.
          type: boolean
        phase:
          description: "The lobby's phase: `open`, `ready`, `countdown`, `allocating` or `in_game`."
          type: string
        public:
          description: The `public` part of the lobby's document.
        room:
          description: The lobby's room ID.
          type: string
        running:
          description: True if the lobby's game has started.
          type: boolean
        taken:
          description: The number of player seats that are taken or reserved.
          type: integer
        types:
          description: The available seats of each type, including `spectator`.
          items:
            $ref: "#/components/schemas/muster.v1.FreeSeats"
          type: array
        unattended:
          description: True if nobody is connected to the lobby and a client has extended its timeouts. Quick join skips such a lobby.
          type: boolean
      required:
        - room
        - created_at
        - capacity
      type: object
    muster.v1.Lobby:
      additionalProperties: true
      description: "Lobby is the state of a lobby: its seats, its phase and its game."
      properties:
        address:
          description: The address of the game server.
          type: string
        backfill:
          description: The number of additional players who may join the running game.
          type: integer
        by:
          description: If `cause` is `unready`, the number of the seat whose player stopped being ready and so stopped the countdown.
          type: integer
        capacity:
          description: The number of seats, not counting spectators.
          type: integer
        cause:
          description: "Why the lobby entered its current phase: `started`, `ready`, `unready`, `changed`, `timeout`, `cancelled`, `failed`, `attached`, `ended` or `server_gone`."
          type: string
        code:
          description: The lobby's join code, 6 letters and digits. Present if the `code` setting is on.
          type: string
        data:
          description: Custom data from the game server for the players. Between games, the result that it sent with `end`.
        launch:
          description: The ID of the current game, in the phases `allocating` and `in_game`. A game server that the launch hook started has the user ID `$server/` followed by this ID.
          type: string
        match:
          $ref: "#/components/schemas/muster.v1.LobbyMatch"
          description: Details of the match, if matchmaking created the lobby.
        missing:
          description: If `waiting_for` is `players`, how many must still join, or move to a team that is below its `min`.
          type: integer
        owner_cause:
          description: "Why the owner last changed: `created`, `left`, `disconnected` or `given`."
          type: string
        phase:
          description: "The current phase: `open`, `ready` (the ready check is running), `countdown`, `allocating` or `in_game`."
          type: string
        ringing:
          description: With the setting `ring`, the number of invited users whose devices are ringing.
          type: integer
        seats:
          description: All seats, sorted by number. Absent in a log entry, where `members` lists the seats that changed.
          items:
            $ref: "#/components/schemas/muster.v1.Seat"
          type: array
        term:
          description: "The owner term: a counter that increases whenever the lobby's owner changes."
          type: integer
        until:
          description: When the phase `ready`, `countdown` or `allocating` ends, in Unix milliseconds.
          type: integer
        waiting_for:
          description: "Why the game is not starting: `reopen` (the room is closed), `players` (too few), `joins` (users with reserved seats have not joined), `owner` or `backend` (who must send `lobby.start`), `ready` (too few players are ready), `retry` (after a cancellation or a failed launch, a player must send `lobby.ready` again) or `server` (the game server has not attached). Absent in the phases `countdown` and `in_game`."
          type: string
        went:
          description: For a party, the lobby that it joined most recently. The party's members have seats there and enter it with `room.join`.
          type: string
        went_at:
          description: For a party, when it joined the lobby in `went`, in Unix milliseconds.
          type: integer
      required:
        - capacity
      type: object
    muster.v1.LobbyMatch:
      additionalProperties: true
      description: LobbyMatch describes the match that a lobby was created for.
      properties:
        complete:
          description: True once all matched players have joined. If one of them does not join, the lobby ends.
          type: boolean
        pool:
          description: The matchmaking pool that the match comes from.
          type: string
        region:
          description: The region chosen for the match.
          type: string
      required:
        - pool
      type: object
    muster.v1.LobbyMineReply:
      additionalProperties: true
      description: LobbyMineReply lists a user's lobby seats and matchmaking tickets.
      properties:
        cooldowns:
          description: The cooldowns that currently keep the user from queueing.
          items:
            $ref: "#/components/schemas/muster.v1.Cooldown"
          type: array
        ended:
          description: The user's last ticket in each pool, if it has ended within the past hour. Its `users` has only this user.
          items:
            $ref: "#/components/schemas/muster.v1.Ticket"
          type: array
        seats:
          description: The user's seats in lobbies that belong to an exclusive group, oldest first.
          items:
            $ref: "#/components/schemas/muster.v1.OwnSeat"
          type: array
        tickets:
          description: The user's matchmaking tickets.
          items:
            $ref: "#/components/schemas/muster.v1.Ticket"
          type: array
      type: object
    muster.v1.LobbyMoveReply:
      additionalProperties: true
      description: LobbyMoveReply confirms a move. A retry returns the current values.
      properties:
        hand:
          description: The player's hand.
          items:
            $ref: "#/components/schemas/muster.v1.GameItem"
          type: array
        hand_ver:
          description: The `hand_ver` of that hand.
          type: integer
        head:
          description: The offset of the latest entry in the room's log. A client that has reached it has seen the move's effects.
          type: integer
      required:
        - head
      type: object
    muster.v1.LobbyPage:
      additionalProperties: true
      description: LobbyPage is one page of a lobby list.
      properties:
        lobbies:
          description: The lobbies on this page.
          items:
            $ref: "#/components/schemas/muster.v1.ListedLobby"
          type: array
        next:
          description: The cursor to pass as `after` for the next page. Absent on the last page.
          type: string
        total:
          description: The total number of lobbies that pass the filters.
          type: integer
        watch:
          description: The name of the subscription, as given in `lobby.list`.
          type: string
      type: object
    muster.v1.LobbySettings:
      additionalProperties: true
      description: LobbySettings holds the rules of a lobby. An omitted setting keeps its current or default value.
      properties:
        build:
          description: The game build that joining users must match. At most 64 bytes.
          type: string
        capacity:
          description: "The number of seats, not counting spectators: 1 to 1,000. Defaults to the total capacity of `types`, or 8 without types. It cannot be lowered below the number of seats in use."
          type: integer
          x-zero-counts: true
        check_ms:
          description: "How long the ready check lasts, in milliseconds: 5,000 to 120,000. Defaults to 30,000."
          type: integer
          x-zero-counts: true
        clock_ms:
          description: "A chess clock: each player's time for the whole game, in milliseconds: 1,000 to 31,536,000,000 (365 days), or 0 (the default) for no clock. `turn_ms` still limits each move. A player whose clock runs out forfeits."
          type: integer
          x-zero-counts: true
        code:
          description: If true, the lobby has a join code, and anyone who knows the code may join.
          type: boolean
          x-zero-counts: true
        conversation:
          description: If true, the lobby appears in its members' conversation lists, with unread counts, receipts and push notifications. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created.
          type: boolean
          x-zero-counts: true
        countdown_ms:
          description: "How long the countdown lasts, in milliseconds: 0 to 60,000. Defaults to 5,000."
          type: integer
          x-zero-counts: true
        empty_ms:
          description: "How long an empty lobby exists before it ends, in milliseconds: up to 7 days, or 9,007,199,254,740,991 for no limit. Defaults to 60,000. A lobby that has never had a seat in use ends after 15 seconds, unless you set a longer time here."
          type: integer
          x-zero-counts: true
        game_grace_ms:
          description: "How long a disconnected member keeps their seat in the phases `allocating` and `in_game`, in milliseconds: 0 to 3,600,000 (1 hour), or 9,007,199,254,740,991 for no limit. Defaults to 120,000."
          type: integer
          x-zero-counts: true
        grace_ms:
          description: "How long a disconnected member keeps their seat, in milliseconds: 0 to 900,000 (15 minutes), or 9,007,199,254,740,991 for no limit. Defaults to 30,000."
          type: integer
          x-zero-counts: true
        group:
          description: The lobby's exclusive group, for example `game` or `party`. By default, a user can hold only one seat across all lobbies of a group. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created.
          type: string
        group_seats:
          description: "The number of seats that a user can hold across all lobbies of the exclusive group: 1 to 100. Defaults to 1. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created."
          type: integer
          x-zero-counts: true
        host_migration:
          description: "With `server: owner`: if true, a new owner takes over the running game, and the `owner` part of the document is their checkpoint. Otherwise a change of owner ends the game."
          type: boolean
          x-zero-counts: true
        increment_ms:
          description: "The time that a move adds to its player's clock, in milliseconds: up to 2,592,000,000 (30 days). Defaults to 0."
          type: integer
          x-zero-counts: true
        joinable:
          description: If true, the members' presence shows `joinable` while the lobby is open and has a free seat, and anyone who sees that may join. Works only with a capacity of up to 100.
          type: boolean
          x-zero-counts: true
        launch_ms:
          description: "How long a game server has to attach to the lobby, in milliseconds: 5,000 to 300,000. Defaults to 30,000."
          type: integer
          x-zero-counts: true
        lease_ms:
          description: "How long a game continues without a request from the game server that the launch hook started, in milliseconds: 5,000 to 300,000. Defaults to 30,000."
          type: integer
          x-zero-counts: true
        listed:
          description: If true, the lobby and the `public` part of its document appear in `lobby.list` for its kind, and anyone may join.
          type: boolean
          x-zero-counts: true
        locked:
          description: If true, only users with a reserved seat can join. Existing members can still reconnect.
          type: boolean
          x-zero-counts: true
        min_ready:
          description: The number of players who must be ready for the game to start. 0, the default, means all players. Spectators never count.
          type: integer
          x-zero-counts: true
        on_timeout:
          description: "What happens to a player who does not move within `turn_ms`: `forfeit` (the default), or `skip`, after which the game continues with the next turn."
          type: string
        owner:
          description: "How the owner is chosen. `oldest` (the default): a named successor takes over, or else the longest-seated player. `manual`: only a named successor takes over. `none`: the lobby has no owner. `server`: no member is the owner, and the game server has the owner's permissions."
          type: string
        owner_ms:
          description: "How long a disconnected owner remains the owner, in milliseconds: 0 to 120,000. Defaults to 10,000."
          type: integer
          x-zero-counts: true
        piles:
          description: "The cards, roles or dice of a game with turns: at most 16 piles, with 1,000 items and 16 KiB in total. Setting this replaces the whole list."
          items:
            $ref: "#/components/schemas/muster.v1.Pile"
          type: array
        ring:
          description: If true, an invite rings on all of the user's devices. It stops when no seat is left for it, or when the caller gives up.
          type: boolean
          x-zero-counts: true
        server:
          description: "Where the game runs: `hook` (Muster requests a game server from `--launch-hook`), `owner` (on the owner's device) or `none`. Defaults to `hook` if a launch hook is configured, and to `none` otherwise. Only your backend can override a value set for the room's kind."
          type: string
        spectators:
          description: "The number of seats of the type `spectator`: 0 to 100. Defaults to 10."
          type: integer
          x-zero-counts: true
        start:
          description: "How the game starts: `owner` (the default) waits for `lobby.start`, and `ready` starts automatically when enough players are ready."
          type: string
        turn_ms:
          description: "Enables turns: how long a player has for a move, in milliseconds: 1,000 to 2,592,000,000 (30 days), or 0 (the default) for no turns. The game then runs without a server, has at most 100 players, and keeps their seats while they are disconnected."
          type: integer
          x-zero-counts: true
        turn_order:
          description: "Who moves unless a move sets `next`. `seats` (the default): one player after another, by seat number. `random`: likewise, in an order that is shuffled for each game. `together`: all players, in sealed turns."
          type: string
        types:
          description: The lobby's seat types, such as teams or roles. At most 32. Setting this replaces the whole list, and members whose type was removed are assigned another one.
          items:
            $ref: "#/components/schemas/muster.v1.SeatType"
          type: array
        unready_ms:
          description: "How long a disconnected member stays ready, in milliseconds: 2,000 to 30,000. Defaults to 10,000."
          type: integer
          x-zero-counts: true
      type: object
    muster.v1.LobbyTurnsReply:
      additionalProperties: true
      description: LobbyTurnsReply lists a user's running games.
      properties:
        games:
          description: The games, those in which it is the user's turn first, and then by `until`. At most 1,000.
          items:
            $ref: "#/components/schemas/muster.v1.OwnGame"
          type: array
      type: object
    muster.v1.MatchDetails:
      additionalProperties: true
      description: MatchDetails describes a match for your backend and your game server.
      properties:
        attributes:
          description: The values of the attributes in the pool's `equal` rules, such as the game mode.
        players:
          description: The players who came from the pool and still have a seat, ordered by seat number.
          items:
            $ref: "#/components/schemas/muster.v1.MatchPlayer"
          type: array
        pool:
          description: The matchmaking pool that the match comes from.
          type: string
        region:
          description: The region chosen for the match.
          type: string
      required:
        - pool
      type: object
    muster.v1.MatchPlayer:
      additionalProperties: true
      description: MatchPlayer is a player who came to a lobby from a matchmaking pool.
      properties:
        attributes:
          description: The player's matchmaking attributes. For a member of a party, these are their own values, not the party's average.
        party:
          description: The room ID of the party that the player queued with.
          type: string
        role:
          description: The role that matchmaking assigned to the player.
          type: string
        ticket:
          description: The ID of the ticket that the player was matched with.
          type: integer
        type:
          description: The player's current seat type (team).
          type: string
        user:
          description: The user ID.
          type: string
      required:
        - user
        - ticket
      type: object
    muster.v1.MemberChange:
      additionalProperties: true
      description: MemberChange describes a user's membership of a room after a change.
      properties:
        erased:
          description: "Set if the user has left because they were erased: `user` if their messages remain without an author, and `messages` if those are deleted too. Only connected clients receive this change, because the log does not store it."
          enum:
            - user
            - messages
          type: string
        muted_until:
          description: When the user may write again, in Unix milliseconds, if they are muted.
          type: integer
        reason:
          description: "In a lobby, why the user lost their seat: `left`, `kicked`, `banned`, `timeout`, `revoked`, `replaced`, `elsewhere` or `server_gone`."
          type: string
        role:
          description: "The user's role: `member`, `moderator` or `owner`. Absent if the user is no longer a member."
          enum:
            - member
            - moderator
            - owner
          type: string
        seat:
          $ref: "#/components/schemas/muster.v1.Seat"
          description: In a lobby, the complete new state of the user's seat. Absent if the user has no seat.
        user:
          description: The user ID.
          type: string
      required:
        - user
      type: object
    muster.v1.NotificationSettings:
      additionalProperties: true
      description: NotificationSettings holds a user's settings for push notifications. They apply on all of the user's devices.
      properties:
        level:
          description: The level for conversations that have none of their own. If absent, it is `all`.
          enum:
            - all
            - mentions
            - none
          type: string
        quiet_hours:
          $ref: "#/components/schemas/muster.v1.QuietHours"
          description: The daily period without push notifications.
      type: object
    muster.v1.OpenReport:
      additionalProperties: true
      description: OpenReport is a report in the review queue.
      properties:
        additions:
          description: The reporter's later reports of the same thing, oldest first. The report keeps at most 4.
          items:
            $ref: "#/components/schemas/muster.v1.ReportAddition"
          type: array
        at:
          description: When the report was made, in Unix milliseconds.
          type: integer
        comment:
          description: The reporter's own explanation.
          type: string
        content:
          $ref: "#/components/schemas/muster.v1.ReportedContent"
          description: A copy of what the reported user, reaction or room showed. Absent in a report of a message.
        expires_at:
          description: When Muster deletes the report unless it is resolved first, in Unix milliseconds.
          type: integer
        from:
          description: The reporter. Absent if your backend made the report, or if `from_erased` is true.
          type: string
        from_erased:
          description: True if the reporter has been erased. The report then has no `from` and no `comment`.
          type: boolean
        id:
          description: The report ID. A later report has a greater ID.
          type: integer
        message:
          $ref: "#/components/schemas/muster.v1.RoomMessage"
          description: The reported message as the reporter saw it. Editing or deleting the message does not change this copy. Present only in a report of a message.
        reason:
          description: The category that the reporter chose.
          type: string
        room:
          description: The room of the message, or the room that the reporter named.
          type: string
        subject:
          description: "What was reported: `message`, `reaction`, `user` or `room`."
          enum:
            - message
            - reaction
            - user
            - room
          type: string
        user:
          description: The reported user, or the author of the reported message, reaction or room document. Absent if there is no single such user, or if they have been erased.
          type: string
      required:
        - id
        - at
        - expires_at
      type: object
    muster.v1.OwnGame:
      additionalProperties: true
      description: OwnGame is a running game in which a user plays.
      properties:
        opponents:
          description: The other players.
          items:
            type: string
          type: array
        room:
          description: The lobby's room ID.
          type: string
        turn:
          description: The number of the current turn.
          type: integer
        until:
          description: When the user's time for the move ends or, if it is not their turn, that of another player, in Unix milliseconds.
          type: integer
        your_turn:
          description: True if the user must move.
          type: boolean
      required:
        - room
        - turn
        - until
      type: object
    muster.v1.OwnSeat:
      additionalProperties: true
      description: OwnSeat identifies a lobby in which the user has a seat.
      properties:
        group:
          description: The lobby's exclusive group.
          type: string
        room:
          description: The lobby's room ID.
          type: string
      required:
        - room
        - group
      type: object
    muster.v1.Pile:
      additionalProperties: true
      description: Pile is a set of items from which the server draws at random, such as a deck of cards or the faces of a die. Everyone knows which items it starts with, but not who has drawn which.
      properties:
        deal:
          description: How many items each player gets when the game starts, as far as the pile lasts. At most 200.
          type: integer
        items:
          description: The items, each 1 to 64 bytes. An item can be listed more than once.
          items:
            type: string
          type: array
        name:
          description: "The name of the pile: 1 to 32 letters, digits, `-` or `_`."
          type: string
        refill:
          description: "When drawn items return to the pile: `never` (the default), `always` (at once, as for dice) or `empty` (when the pile is empty, all items that are in no hand)."
          enum:
            - never
            - always
            - empty
          type: string
      required:
        - name
        - items
      type: object
    muster.v1.PinsReply:
      additionalProperties: true
      description: PinsReply is a page of pinned messages. One page holds all of them, unless they exceed about 256 KiB.
      properties:
        messages:
          description: The messages with their current content, most recently pinned first.
          items:
            $ref: "#/components/schemas/muster.v1.RoomMessage"
          type: array
        next:
          description: The value of `skip` for the next page. Absent on the last page.
          type: integer
      type: object
    muster.v1.PoolStatus:
      additionalProperties: true
      description: PoolStatus describes the queue of a matchmaking pool.
      properties:
        oldest_ms:
          description: How long the oldest waiting ticket has waited, in milliseconds.
          type: integer
        players:
          description: The number of players on those tickets.
          type: integer
        pool:
          description: The name of the pool.
          type: string
        tickets:
          description: The number of tickets that are waiting for a match.
          type: integer
        vacancies:
          description: The number of lobbies that are waiting for backfill from this pool.
          type: integer
        wait_ms:
          description: How long a new ticket can expect to wait, in milliseconds, estimated from recent matches. Absent if the pool has had no match in the last 10 minutes.
          type: integer
          x-zero-counts: true
      required:
        - pool
      type: object
    muster.v1.Profile:
      additionalProperties: true
      description: Profile is a user's public name and picture. If only `user` is set, the user has no profile.
      properties:
        data:
          description: Custom public data, as a JSON object.
        name:
          description: The user's display name.
          type: string
        picture:
          description: The URL of the user's picture.
          type: string
        user:
          description: The user ID.
          type: string
      required:
        - user
      type: object
    muster.v1.ProfilesReply:
      additionalProperties: true
      description: ProfilesReply holds the requested profiles.
      properties:
        profiles:
          description: The profiles, sorted by user ID. Users without a profile are left out.
          items:
            $ref: "#/components/schemas/muster.v1.Profile"
          type: array
      type: object
    muster.v1.QueueClaimReply:
      additionalProperties: true
      description: QueueClaimReply holds the tickets leased to your matchmaker.
      properties:
        claim:
          description: The lease ID, for `queue.commit` and `queue.release`. Absent if no tickets are waiting.
          type: integer
        tickets:
          description: The leased tickets.
          items:
            $ref: "#/components/schemas/muster.v1.Ticket"
          type: array
        until:
          description: When the lease expires, in Unix milliseconds.
          type: integer
        vacancies:
          description: Up to 100 lobbies that are waiting for backfill, longest wait first. They are not leased.
          items:
            $ref: "#/components/schemas/muster.v1.Vacancy"
          type: array
      type: object
    muster.v1.QueueCommitReply:
      additionalProperties: true
      description: QueueCommitReply identifies the lobby of a new match.
      properties:
        room:
          description: The room ID of the lobby created for the match.
          type: string
      required:
        - room
      type: object
    muster.v1.QuietHours:
      additionalProperties: true
      description: QuietHours is a daily period in which only `critical` outbox entries cause push notifications.
      properties:
        end:
          description: When the period ends, in local time, for example `07:00`. If that is before `start`, it ends on the next day.
          type: string
        friday:
          $ref: "#/components/schemas/muster.v1.QuietPeriod"
          description: Replaces `start` and `end` for the period that starts on Friday.
        monday:
          $ref: "#/components/schemas/muster.v1.QuietPeriod"
          description: Replaces `start` and `end` for the period that starts on Monday.
        saturday:
          $ref: "#/components/schemas/muster.v1.QuietPeriod"
          description: Replaces `start` and `end` for the period that starts on Saturday.
        start:
          description: When the period starts, in local time, for example `22:00`.
          type: string
        sunday:
          $ref: "#/components/schemas/muster.v1.QuietPeriod"
          description: Replaces `start` and `end` for the period that starts on Sunday.
        thursday:
          $ref: "#/components/schemas/muster.v1.QuietPeriod"
          description: Replaces `start` and `end` for the period that starts on Thursday.
        time_zone:
          description: The user's IANA time zone, for example `Europe/Berlin`.
          type: string
        tuesday:
          $ref: "#/components/schemas/muster.v1.QuietPeriod"
          description: Replaces `start` and `end` for the period that starts on Tuesday.
        wednesday:
          $ref: "#/components/schemas/muster.v1.QuietPeriod"
          description: Replaces `start` and `end` for the period that starts on Wednesday.
      required:
        - start
        - end
        - time_zone
      type: object
    muster.v1.QuietPeriod:
      additionalProperties: true
      description: QuietPeriod is the quiet hours of one weekday. If it is empty, no quiet hours start on that day.
      properties:
        end:
          description: When the period ends, in local time. If that is before `start`, it ends on the next day. Use `00:00` and `24:00` for the whole day.
          type: string
        start:
          description: When the period starts, in local time, for example `23:30`.
          type: string
      type: object
    muster.v1.Reacted:
      additionalProperties: true
      description: Reacted lists all reactions to one message.
      properties:
        offset:
          description: The offset of the message.
          type: integer
        reactions:
          description: The message's reactions, one for each key.
          items:
            $ref: "#/components/schemas/muster.v1.Reaction"
          type: array
        room:
          description: The room ID. Absent inside a log entry.
          type: string
      required:
        - offset
      type: object
    muster.v1.Reaction:
      additionalProperties: true
      description: Reaction counts the members who reacted to a message with one key.
      properties:
        count:
          description: The number of members who reacted with this key.
          type: integer
        key:
          description: The reaction, for example an emoji.
          type: string
        mine:
          description: True if this user reacted with this key. The `messages` push is identical for all recipients and never sets it, so keep your previous value when you apply that push.
          type: boolean
      required:
        - key
        - count
      type: object
    muster.v1.ReactionsReply:
      additionalProperties: true
      description: ReactionsReply is one page of the users who reacted to a message.
      properties:
        next:
          description: The cursor to pass as `after` for the next page. Absent on the last page.
          type: integer
        reactors:
          description: The users, each with their reactions. Erased users are left out.
          items:
            $ref: "#/components/schemas/muster.v1.Reactor"
          type: array
      type: object
    muster.v1.Reactor:
      additionalProperties: true
      description: Reactor is a user who reacted to a message.
      properties:
        keys:
          description: The user's reactions to the message.
          items:
            type: string
          type: array
        user:
          description: The user ID.
          type: string
      required:
        - user
        - keys
      type: object
    muster.v1.ReceiptsReply:
      additionalProperties: true
      description: ReceiptsReply lists the delivery and read receipts of one message.
      properties:
        delivered:
          description: The members who have received the message but have not read it.
          items:
            type: string
          type: array
        read:
          description: The members who have read the message.
          items:
            type: string
          type: array
      type: object
    muster.v1.Recipients:
      additionalProperties: true
      description: "The recipients of a private message or cast: everyone whom one of the fields selects. Set at least one field."
      properties:
        owner:
          description: If true, the current owner of the room. In a lobby, that is the host.
          type: boolean
        type:
          description: In a lobby, a seat type such as a team or `spectator`. It selects the members who have such a seat now.
          type: string
        users:
          description: User IDs. At most 256.
          items:
            type: string
          type: array
      type: object
    muster.v1.Reload:
      additionalProperties: true
      description: Reload is a range of earlier log entries whose content or visibility may have changed. It is empty if none has.
      properties:
        from:
          description: The first offset of the range.
          type: integer
        to:
          description: The last offset of the range, inclusive.
          type: integer
      type: object
    muster.v1.ReportAddition:
      additionalProperties: true
      description: ReportAddition is a repeated report of the same thing by the same user. It has a `message` or `content` only if that differs from the previous copy in the report.
      properties:
        at:
          description: When the report was repeated, in Unix milliseconds.
          type: integer
        comment:
          description: The reporter's own explanation.
          type: string
        content:
          $ref: "#/components/schemas/muster.v1.ReportedContent"
          description: What the reported user or room showed at that time.
        message:
          $ref: "#/components/schemas/muster.v1.RoomMessage"
          description: The reported message at that time.
        reason:
          description: The category that the reporter chose.
          type: string
      required:
        - at
      type: object
    muster.v1.ReportListReply:
      additionalProperties: true
      description: ReportListReply is one page of the review queue.
      properties:
        next:
          description: The cursor to pass as `after` for the next page. Absent on the last page.
          type: integer
        reports:
          description: The reports on this page, oldest first.
          items:
            $ref: "#/components/schemas/muster.v1.OpenReport"
          type: array
      type: object
    muster.v1.ReportReply:
      additionalProperties: true
      description: ReportReply confirms that a report is durably stored.
      properties:
        id:
          description: The report ID.
          type: integer
      required:
        - id
      type: object
    muster.v1.ReportedContent:
      additionalProperties: true
      description: ReportedContent is a copy of what a user, a reaction or a room showed when it was reported.
      properties:
        activity:
          description: The user's activity.
        build:
          description: The lobby's setting `build`.
          type: string
        document:
          $ref: "#/components/schemas/muster.v1.RoomDocument"
          description: The parts of the room's document that the reporter can see, other than `server`.
        emoji:
          description: The user's status emoji.
          type: string
        info:
          description: The data that the user passed to `room.enter`, if the report names a room that they are in.
        member_data:
          description: The public part of the user's member data, if the report names a lobby in which they have a seat.
        offset:
          description: The offset of the message that has the reaction.
          type: integer
        profile:
          $ref: "#/components/schemas/muster.v1.Profile"
          description: The user's profile. Muster keeps the URL of the picture, but not the picture itself.
        reaction:
          description: The key of the reaction.
          type: string
        seat_types:
          description: The names of the lobby's seat types.
          items:
            type: string
          type: array
        text:
          description: The user's status text.
          type: string
      type: object
    muster.v1.RoomChange:
      additionalProperties: true
      description: RoomChange describes an update to a room, in the format of the `room.set` command.
      properties:
        document:
          $ref: "#/components/schemas/muster.v1.RoomDocument"
          description: The merge patches that were applied to the document.
        settings:
          $ref: "#/components/schemas/muster.v1.RoomSettings"
          description: The settings that changed.
      type: object
    muster.v1.RoomDocument:
      additionalProperties: true
      description: RoomDocument is custom data stored with a room. Each part is a JSON object with its own readers.
      properties:
        members:
          description: Visible to the room's members. At most 16 KiB.
        owner:
          description: Visible to the room's owner. At most 16 KiB.
        public:
          description: Visible to everyone who may see that the room exists. At most 2 KiB.
        server:
          description: Visible only to your backend. At most 16 KiB.
      type: object
    muster.v1.RoomListReply:
      additionalProperties: true
      description: RoomListReply is one page of rooms.
      properties:
        next:
          description: The cursor to pass as `after` for the next page. Absent on the last page. Any page can be short or empty.
          type: string
        rooms:
          description: The rooms on this page, sorted by room ID.
          items:
            $ref: "#/components/schemas/muster.v1.RoomSummary"
          type: array
      type: object
    muster.v1.RoomMember:
      additionalProperties: true
      description: RoomMember describes a user's membership of a room.
      properties:
        ban_final:
          description: True if the user is banned and only your backend can lift the ban.
          type: boolean
        banned_until:
          description: When the user's ban ends, in Unix milliseconds. 9007199254740991 means that the ban is permanent.
          type: integer
        mute_final:
          description: True if the user is muted and only your backend can lift the mute.
          type: boolean
        muted_until:
          description: When the user may write again, in Unix milliseconds, if they are muted.
          type: integer
        role:
          description: "The user's role: `member`, `moderator` or `owner`. Absent if the user is not a member."
          enum:
            - member
            - moderator
            - owner
          type: string
        since:
          description: The offset of the log entry that made the user a member.
          type: integer
        user:
          description: The user ID.
          type: string
      required:
        - user
      type: object
    muster.v1.RoomMembersReply:
      additionalProperties: true
      description: RoomMembersReply is one page of a room's members.
      properties:
        members:
          description: The members on this page, sorted by user ID.
          items:
            $ref: "#/components/schemas/muster.v1.RoomMember"
          type: array
        next:
          description: The cursor to pass as `after` for the next page. Absent if there are no more members.
          type: string
      required:
        - members
      type: object
    muster.v1.RoomMessage:
      additionalProperties: true
      description: RoomMessage is an entry in a room's log. It is either a message or an event, such as an edit or a membership change.
      properties:
        asks:
          description: "True on a join request event: the user in `from` asks to join the room."
          type: boolean
        at:
          description: When the entry was stored, in Unix milliseconds.
          type: integer
        body:
          description: The current content of the message, including any edits.
        changed:
          $ref: "#/components/schemas/muster.v1.RoomChange"
          description: "Set on a room change event: the changes to the settings or the document. Only changes to the document's `public` and `members` parts are included."
        client_id:
          description: The `client_id` that the message was sent with.
          type: string
        count:
          description: The number of messages in the room up to and including this entry.
          type: integer
        deleted:
          description: True if the message was deleted. It then has no body.
          type: boolean
        edited_at:
          description: When the message was last edited or deleted, in Unix milliseconds.
          type: integer
        edits:
          description: "Set on an edit or delete event: the offset of the affected message. The event's `body` and `deleted` have that message's current values."
          type: integer
        ended:
          description: True on the event that the room has ended and can no longer be read. This event is sent once and is not stored in the log.
          type: boolean
        erased:
          description: In a lobby, true if the entry described the seat of a user who has since been erased. A client that tracks seats must then fetch a new snapshot.
          type: boolean
        files:
          description: The message's files. Get their URLs with `download`. An edit keeps them, so an edit event does not repeat them. A deleted message has none.
          items:
            $ref: "#/components/schemas/muster.v1.Attachment"
          type: array
        from:
          description: The user who wrote the entry. Absent if your backend wrote it, or if `from_erased` is true.
          type: string
        from_erased:
          description: True if the user who wrote the entry has been erased. The entry then has no `from`, but is not from your backend.
          type: boolean
        game:
          $ref: "#/components/schemas/muster.v1.Game"
          description: "Set if a game with turns has started or changed: its new status, without `state`, `hand`, `sealed` and the players' `user`. If several moves appear together, only the last entry has it."
        in_room:
          description: True if this reply is also shown in the room.
          type: boolean
        last_reply_at:
          description: In a room with the setting `threads`, when the latest reply to this message was sent, in Unix milliseconds.
          type: integer
        lobby:
          $ref: "#/components/schemas/muster.v1.Lobby"
          description: "Set on a lobby event: the lobby's new state. Readers who are not members do not receive its `code`, `launch`, `address`, `data` and `went`."
        members:
          description: "Set on a membership event: the changes to the room's members."
          items:
            $ref: "#/components/schemas/muster.v1.MemberChange"
          type: array
        mentions:
          description: The members that the message mentions. The value `room` stands for all members.
          items:
            type: string
          type: array
        move:
          $ref: "#/components/schemas/muster.v1.GameMove"
          description: "Set on a move event: what a player did in a turn. It is not a message, so it has no `body` of its own, does not count as unread, and cannot be edited."
        offset:
          description: The entry's position in the log. Offsets are consecutive, so if you receive one that is more than 1 above the last, fetch the missing entries with `history`.
          type: integer
        only:
          $ref: "#/components/schemas/muster.v1.Recipients"
          description: Set on a private message. Its `users` lists all recipients, including those selected by `type` or `owner`. A private message does not raise `count`.
        open:
          description: True while a streamed message can still receive text.
          type: boolean
        outcome:
          description: "How a streamed message ended: `done` if its text is complete, `failed` if its writer gave up, `stopped` if someone stopped it or its author lost the right to send, or `abandoned` if its writer disappeared. Absent while the message is open, and once it is deleted."
          enum:
            - done
            - failed
            - stopped
            - abandoned
          type: string
        participants:
          description: In a room with the setting `threads`, the first five users who replied to this message.
          items:
            type: string
          type: array
        pins_changed:
          description: "True on a pin event: the room's pinned messages have changed, so fetch them again with `pins`. The event has no `from` if your backend made the change, or if a pinned message was deleted, erased or expired."
          type: boolean
        preview:
          description: The plain text that represents the message in conversation lists.
          type: string
        reacted:
          description: "Set on a reaction event: the messages whose reactions changed, with their current reactions."
          items:
            $ref: "#/components/schemas/muster.v1.Reacted"
          type: array
        reactions:
          description: The message's reactions, one for each key.
          items:
            $ref: "#/components/schemas/muster.v1.Reaction"
          type: array
        reload:
          $ref: "#/components/schemas/muster.v1.Reload"
          description: Set if the room has changed in a way that no entry describes, for example because a user was erased. It can appear on any entry. Fetch the entries in its range again, and also the room's state, members and pins.
        replies:
          description: The number of replies that the message has received.
          type: integer
        reply_number:
          description: For a reply, the number of replies to the parent message up to and including this one.
          type: integer
        reply_to:
          description: The offset of the message that this one replies to.
          type: integer
        room:
          description: The room ID.
          type: string
        text:
          description: For a streamed message, the text appended so far. When the stream ends, an event with `edits` carries the complete text.
          type: string
        thread_only:
          description: True if this reply was sent only to its thread, in a room with the setting `threads`. It does not change a conversation's `unread`, `mentions` or `last`.
          type: boolean
      required:
        - room
        - offset
        - at
      type: object
    muster.v1.RoomSettings:
      additionalProperties: true
      description: RoomSettings holds the permissions and limits of a persistent room. An omitted setting keeps its current or default value.
      properties:
        closed:
          description: If true, nobody can write to the room and it is left out of conversation lists. Its history stays readable.
          type: boolean
          x-zero-counts: true
        enter:
          description: "Who may become an occupant with `room.enter`: `members` (the default), `moderators` or `everyone`. Anyone who may enter can also read the history, like a member."
          enum:
            - members
            - moderators
            - everyone
          type: string
        history:
          description: "How much history a member may read: `all` (the default) or `since_join`. `since_join` hides messages from before the member joined, and later edits to those messages."
          enum:
            - all
            - since_join
          type: string
        join:
          description: "Who may become a member with `room.join`: `invite` (the default: nobody, members must be added), `ask` (a moderator must accept the request), `friends` (users whom a member has approved as a contact) or `everyone`."
          enum:
            - invite
            - ask
            - friends
            - everyone
          type: string
        keep_bytes:
          description: "How much history the room retains, in bytes: 1,048,576 (1 MiB) to 1,099,511,627,776 (1 TiB), or 9,007,199,254,740,991 for no limit. The oldest entries are deleted first. Defaults to 1 GiB, or to no limit if `keep_ms` has none. Only your backend can raise it above the default."
          type: integer
          x-zero-counts: true
        keep_ms:
          description: "How long the room retains its history, in milliseconds: 60,000 (1 minute) to 315,360,000,000 (10 years), or 9,007,199,254,740,991 for no limit. Defaults to 90 days. Only your backend can raise it above the default."
          type: integer
          x-zero-counts: true
        lobby:
          $ref: "#/components/schemas/muster.v1.LobbySettings"
          description: The settings of a lobby, which is a room whose members have seats. A room is a lobby only if it is created with this setting.
        max_members:
          description: The maximum number of members, up to 100,000. Defaults to 10,000. Only your backend can raise it above the default.
          type: integer
          x-zero-counts: true
        send:
          description: "Who may send messages: `members` (the default), `moderators` or `everyone`."
          enum:
            - members
            - moderators
            - everyone
          type: string
        slow_ms:
          description: "Slow mode: the minimum time between two messages from one member, in milliseconds. At most 3,600,000 (1 hour)."
          type: integer
          x-zero-counts: true
        threads:
          description: "If true, replies stay in their threads: `history` can leave them out, and they count as unread and cause push notifications only for the members who follow the thread. Defaults to false."
          type: boolean
          x-zero-counts: true
        wake:
          description: "Which messages wake the bots among the members: `mentions` (the default) or `all`. In a room of two members, all messages do."
          enum:
            - mentions
            - all
          type: string
      type: object
    muster.v1.RoomState:
      additionalProperties: true
      description: RoomState is the state of a persistent room, as the requesting user may see it.
      properties:
        asking:
          description: True if the user has asked to join and no moderator has decided yet.
          type: boolean
        began:
          description: The offset at which the current epoch began. Treat a higher offset from an earlier epoch as this offset.
          type: integer
        closed_final:
          description: True if the room is closed and only your backend can reopen it.
          type: boolean
        count:
          description: The number of messages sent up to `head`. It never decreases.
          type: integer
        document:
          $ref: "#/components/schemas/muster.v1.RoomDocument"
          description: The parts of the room's document that the user may see.
        epoch:
          description: "The epoch of the room's log: 16 hexadecimal digits. It changes only if part of the history was lost, and a later epoch is greater."
          type: string
        existed:
          description: True if the user already had this membership, waitlist position or request to join before the request. A join that takes a reserved seat creates a membership. Returned only by `room.join`, and a retry returns the same value.
          type: boolean
        game:
          $ref: "#/components/schemas/muster.v1.Game"
          description: For a lobby with turns, its current or last game as of `head`. Returned to everyone who may read the log.
        head:
          description: The offset of the latest entry in the room's log.
          type: integer
        lobby:
          $ref: "#/components/schemas/muster.v1.Lobby"
          description: For a lobby, its state as of `head`. Returned to members and to your backend.
        match:
          $ref: "#/components/schemas/muster.v1.MatchDetails"
          description: For a lobby that matchmaking created, the attributes and parties of its players. Returned only to your backend, the launch hook and the game server.
        members:
          description: The number of members.
          type: integer
        muted_until:
          description: When the user may write again, in Unix milliseconds, if they are muted.
          type: integer
        place:
          description: For a lobby, the user's position on the waitlist. 1 means that the user is next.
          type: integer
        role:
          description: "The user's role: `member`, `moderator` or `owner`. Absent if the user is not a member."
          enum:
            - member
            - moderator
            - owner
          type: string
        room:
          description: The room ID.
          type: string
        self:
          description: For a lobby, the private part of the user's member data.
        settings:
          $ref: "#/components/schemas/muster.v1.RoomSettings"
          description: The room's settings.
        ver:
          description: The offset of the log entry that created the room or last changed its settings or document. Pass it as `if_ver` to `room.set`.
          type: integer
        working:
          description: The bots that are answering, or have yet to answer a message. `room.stop` stops them. A `stale` push for `room.get` reports each change.
          items:
            type: string
          type: array
      required:
        - room
      type: object
    muster.v1.RoomSummary:
      additionalProperties: true
      description: RoomSummary describes a room in a list of rooms.
      properties:
        asking:
          description: True if the requesting user has asked to join and no moderator has decided yet.
          type: boolean
        at:
          description: When the last message was sent, or when the room was created if it has no messages, in Unix milliseconds. Returned only to your backend.
          type: integer
        count:
          description: The number of messages sent to the room, including deleted and expired ones. Returned only to your backend.
          type: integer
        created_at:
          description: When the room was created, in Unix milliseconds.
          type: integer
        members:
          description: The number of members.
          type: integer
        owner:
          description: The room's owner, if it has one. Returned only to your backend.
          type: string
        public:
          description: The `public` part of the room's document, which typically has its title.
        role:
          description: The role of the requesting user, or of the user in the filter `member`. Absent if they are not a member.
          enum:
            - member
            - moderator
            - owner
          type: string
        room:
          description: The room ID.
          type: string
        settings:
          $ref: "#/components/schemas/muster.v1.RoomSettings"
          description: The room's settings.
      required:
        - room
        - created_at
      type: object
    muster.v1.RoomThread:
      additionalProperties: true
      description: RoomThread is one member's view of a message and its replies.
      properties:
        following:
          description: True if the user follows the thread. Set only in a room with the setting `threads`.
          type: boolean
        last:
          $ref: "#/components/schemas/muster.v1.RoomMessage"
          description: The latest reply, without its body. Absent if there is none.
        mentions:
          description: For a follower, how many of the unread replies mention them.
          type: integer
        message:
          $ref: "#/components/schemas/muster.v1.RoomMessage"
          description: The message that started the thread. Absent if `history` hides it from the user.
        offset:
          description: The offset of the message that started the thread. Pass it as `reply_to` to `history` to get the replies.
          type: integer
        read:
          description: The offset up to which the user has read the thread. Replying to a thread also reads it.
          type: integer
        replies:
          description: The number of replies, including deleted ones.
          type: integer
        room:
          description: The room ID.
          type: string
        unread:
          description: The number of replies after `read` that are not deleted. Only the latest 100 replies are counted. In a room with the setting `threads`, only those with `thread_only` count, and only for a follower.
          type: integer
      required:
        - room
        - offset
      type: object
    muster.v1.ScheduledMessage:
      additionalProperties: true
      description: ScheduledMessage is a message that waits to be posted at a later time.
      properties:
        failed:
          description: Why the room rejected the message when it was due. Absent unless the message failed.
          type: string
        send:
          $ref: "#/components/schemas/muster.v1.Send"
          description: The message, in the format of the `send` command.
      required:
        - send
      type: object
    muster.v1.ScheduledReply:
      additionalProperties: true
      description: ScheduledReply lists a user's scheduled messages.
      properties:
        messages:
          description: The scheduled messages, earliest first.
          items:
            $ref: "#/components/schemas/muster.v1.ScheduledMessage"
          type: array
        next:
          description: The cursor to pass as `after` for the next page. Absent on the last page.
          type: string
      type: object
    muster.v1.SearchReply:
      additionalProperties: true
      description: SearchReply is a page of search results.
      properties:
        messages:
          description: The matching messages with their current content, newest first.
          items:
            $ref: "#/components/schemas/muster.v1.RoomMessage"
          type: array
        next:
          description: The cursor to pass as `after` for the next page. Absent if there are no more results. A page that has it can be short or even empty, because the work for one page is limited.
          type: string
        skipped:
          description: The number of conversations that were left out because their kind is not searchable. Each is counted on one page.
          type: integer
      type: object
    muster.v1.Seat:
      additionalProperties: true
      description: Seat is one user's place in a lobby.
      properties:
        number:
          description: The seat number. Seats are numbered in the order in which they were assigned, and numbers are never reused.
          type: integer
        owner:
          description: True if the user owns the lobby.
          type: boolean
        public:
          description: The part of the user's member data that all members can see.
        ready:
          description: True if the user is ready to play.
          type: boolean
        ready_by:
          description: In a match whose pool has `ready_ms`, when the player loses the seat unless they are ready, in Unix milliseconds.
          type: integer
        role:
          description: The role that matchmaking assigned to the player, such as `tank`.
          type: string
        state:
          description: "The state of the seat: `taken`, `disconnected` (the member has no session in the lobby), `reserved` (the user has not joined yet) or `pending` (the limit of the exclusive group is still being checked)."
          type: string
        successor:
          description: The user's position in the owner's list of successors, starting at 1.
          type: integer
        type:
          description: One of the lobby's seat types, or `spectator`. Absent for a player in a lobby without seat types.
          type: string
        until:
          description: When the seat is released unless its state changes first, in Unix milliseconds. Absent if it does not expire.
          type: integer
        user:
          description: The user who holds the seat. Absent inside a member change, which names the user itself.
          type: string
      required:
        - number
        - state
      type: object
    muster.v1.SeatAssignment:
      additionalProperties: true
      description: SeatAssignment is the place of one player in a match.
      properties:
        role:
          description: The player's role.
          type: string
        type:
          description: The player's seat type (team).
          type: string
        user:
          description: The user ID.
          type: string
      required:
        - user
      type: object
    muster.v1.SeatType:
      additionalProperties: true
      description: SeatType is a team or role in a lobby.
      properties:
        by:
          description: "Who assigns this type: `self` (the default) lets members choose it, and `owner` restricts it to moderators and your backend."
          enum:
            - self
            - owner
          type: string
        capacity:
          description: The number of seats of this type.
          type: integer
        min:
          description: The number of seats of this type that must be filled to start a game. Users who join without choosing a type fill these seats first.
          type: integer
        type:
          description: The name of the seat type. Must match `[A-Za-z0-9._@+=-]{1,32}`. The name `spectator` is reserved.
          type: string
      required:
        - type
        - capacity
      type: object
    muster.v1.Send:
      additionalProperties: true
      description: Send sends a message to a persistent room. A successful reply means that the message is durably stored.
      properties:
        body:
          description: "The message content: any JSON value of at most 16 KiB."
        client_id:
          description: "An idempotency key: a UUIDv7 or ULID, generated from the server's time when you first send the message. Repeating it within 24 hours does not create a second message. An ID whose timestamp is more than 24 hours old or more than 10 minutes ahead fails with `ID_EXPIRED`."
          type: string
        done:
          $ref: "#/components/schemas/muster.v1.BotResult"
          description: "With `term`: also end the lease in the same write, as `bot.done` does. Cannot be combined with `open`."
        due:
          description: Schedule the message for this time, in Unix milliseconds, at most a year ahead. The room must be one of the user's conversations. Manage scheduled messages with the `scheduled` command.
          type: integer
        files:
          description: The IDs of up to 10 files to attach. The sender must have uploaded each to this room (see `upload`), and can attach it to only one message.
          items:
            type: string
          type: array
        forward:
          $ref: "#/components/schemas/muster.v1.Forward"
          description: "Forward a message that the sender can read with `history`: Muster attaches copies of its files, which belong to the sender. Repeat its `body` and `preview` yourself. The new message does not refer to the original or its author. Cannot be combined with `files`."
        in_room:
          description: With `reply_to`, also show the reply in the room, where it counts as unread for all members. It has an effect only in a room with the setting `threads`.
          type: boolean
        mentions:
          description: The members that the message mentions. At most 50; users who are not members are dropped. The value `room` mentions all members. In a room of more than 100 members, only moderators can use it.
          items:
            type: string
          type: array
        only:
          $ref: "#/components/schemas/muster.v1.Recipients"
          description: Make the message private. Only these members, the sender, your backend and the game server can read it, and other readers receive an entry without content. It does not count as unread, causes no push notification and joins no thread. Not allowed in a direct room.
        open:
          description: If true, start a streamed message. It has a `text` in addition to its body, which you extend with `append`. A room can have up to 32 open messages at a time.
          type: boolean
        preview:
          description: Plain text that represents the message in conversation lists, which never include the body. At most 256 characters.
          type: string
        read:
          description: The offset of the last entry that the user had seen when writing. It moves the read position as the `read` command does.
          type: integer
        reply_to:
          description: The offset of the message that this one replies to.
          type: integer
        room:
          description: The room ID. For a direct room, you can set `user` instead.
          type: string
        term:
          description: "For a bot: the `term` of its lease. The request then has only the bot's rights as a member, and fails with `EXPIRED` once the lease has ended. For any other sender in a lobby: the owner `term`, as in `cast`."
          type: integer
        to:
          description: Use `only` instead. Outside a direct room, a recipient here fails with `BAD_REQUEST`, so that a message that is meant for one user is not shown to all.
        user:
          description: Send a direct message to this user, instead of naming a `room`. The first message creates the direct room of the two users. The sender's own ID selects a room that has only them, for notes.
          type: string
        writer:
          description: "With `open`: a random string of at most 64 bytes that identifies you as the stream's only writer. An `append` without the same `writer` then fails with `CONFLICT`."
          type: string
      required:
        - room
        - client_id
        - body
      type: object
    muster.v1.SendReply:
      additionalProperties: true
      description: SendReply identifies the log entry that `send`, `edit` or `delete` created.
      properties:
        at:
          description: When the entry was stored, in Unix milliseconds.
          type: integer
        client_id:
          description: The `client_id` of the request.
          type: string
        epoch:
          description: "The epoch of the room's log: 16 hexadecimal digits. It changes only if part of the history was lost, and a later epoch is greater."
          type: string
        offset:
          description: The offset of the new entry in the room's log. Absent for a scheduled message.
          type: integer
      required:
        - at
      type: object
    muster.v1.ThreadsReply:
      additionalProperties: true
      description: ThreadsReply is one page of a room's threads.
      properties:
        next:
          description: The cursor to pass as `before` for the next page. Absent on the last page.
          type: integer
        threads:
          description: The threads, starting with the one that has the most recent reply.
          items:
            $ref: "#/components/schemas/muster.v1.RoomThread"
          type: array
      type: object
    muster.v1.Ticket:
      additionalProperties: true
      description: Ticket is the entry of a user or party in a matchmaking queue.
      properties:
        attributes:
          description: The ticket's matchmaking attributes. Returned only by `queue.claim`.
        avoid:
          description: The IDs of other tickets that this one should not be matched with, because one user has blocked another. Returned only by `queue.claim`.
          items:
            type: integer
          type: array
        declined_by:
          description: "The ticket's users who ended it while it was matched: they declined, did not join in time, signed out, or went to another lobby or pool."
          items:
            type: string
          type: array
        existed:
          description: True if the user already had this ticket before the request. Returned only by `queue.join`, and a retry returns the same value.
          type: boolean
        id:
          description: The ticket ID.
          type: integer
        members:
          description: Each user on the ticket, with their own attributes, latencies and roles. Returned only by `queue.claim`.
          items:
            $ref: "#/components/schemas/muster.v1.TicketMember"
          type: array
        party:
          description: The room ID of the party, if the ticket is for a party.
          type: string
        paused:
          description: "Why a waiting ticket is not matched for now: one of its users is `disconnected`, or is `playing` a game in the pool's exclusive group. The ticket keeps its place. Absent otherwise."
          type: string
        pool:
          description: The pool that the ticket belongs to.
          type: string
        reason:
          description: "Why the ticket ended: `joined`, `left`, `declined`, `expired`, `replaced`, `offline`, `seated`, `party`, `cooldown` or `failed`."
          type: string
        region:
          description: The region chosen for the match.
          type: string
        regions:
          description: The highest latency of the ticket's users to each region, in milliseconds. Returned only by `queue.claim`.
        room:
          description: The lobby created for the match. Join it within 15 seconds, unless the pool has `accept=auto`.
          type: string
        seats:
          description: The seat type and role of each user in the match. Present only if they have roles or individual seat types.
          items:
            $ref: "#/components/schemas/muster.v1.SeatAssignment"
          type: array
        since:
          description: When the ticket started waiting, in Unix milliseconds.
          type: integer
        state:
          description: "The state of the ticket: `waiting`, `matched` or `ended`. A matched ticket returns to `waiting` if another player does not join the match."
          type: string
        type:
          description: The seat type (team) assigned to the ticket's users in the match.
          type: string
        unmatchable:
          description: "Why the built-in matcher cannot match this ticket before it expires: `ping` (the latency to every region is too high), `party` (its users do not fit a team) or `pool` (the pool is no longer configured). Absent otherwise."
          type: string
        until:
          description: When the ticket expires if it has no match, in Unix milliseconds.
          type: integer
        users:
          description: The users on the ticket. A party's owner comes first.
          items:
            type: string
          type: array
      required:
        - id
        - pool
        - state
        - users
        - since
        - until
      type: object
    muster.v1.TicketMember:
      additionalProperties: true
      description: TicketMember is one user on a ticket.
      properties:
        attributes:
          description: The user's own matchmaking attributes, not their party's average.
        regions:
          description: The user's own latency to each region, in milliseconds. If absent, those of the ticket apply.
        roles:
          description: The roles that the user accepts, most preferred first. If absent, they accept every role.
          items:
            type: string
          type: array
        user:
          description: The user ID.
          type: string
      required:
        - user
      type: object
    muster.v1.Ticks:
      additionalProperties: true
      description: Ticks summarizes the delivery and read receipts of a room with up to 100 members. It covers all other members who share their receipts with this user. Within an epoch, the offsets only increase.
      properties:
        delivered:
          description: Every other member has received all entries up to this offset on at least one device.
          type: integer
        read:
          description: Every other member has read all entries up to this offset.
          type: integer
        room:
          description: The room ID.
          type: string
      type: object
    muster.v1.UnreadThreadsReply:
      additionalProperties: true
      description: UnreadThreadsReply is one page of a user's unread threads.
      properties:
        next:
          description: The cursor to pass as `after` for the next page. Absent on the last page.
          type: string
        threads:
          description: Up to 25 threads, starting with the one that has the most recent reply.
          items:
            $ref: "#/components/schemas/muster.v1.RoomThread"
          type: array
      type: object
    muster.v1.UploadHeader:
      additionalProperties: true
      description: UploadHeader is an HTTP header of an upload.
      properties:
        name:
          description: The header's name.
          type: string
        value:
          description: The header's value.
          type: string
      required:
        - name
        - value
      type: object
    muster.v1.UploadReply:
      additionalProperties: true
      description: UploadReply describes the HTTP PUT request that uploads a file. The status 412 means that the file is already stored.
      properties:
        expires_at:
          description: When the URL expires, in Unix milliseconds.
          type: integer
        file:
          $ref: "#/components/schemas/muster.v1.Attachment"
          description: The file. Pass its `id` in the `files` of `send` after the upload.
        headers:
          description: The headers that the request must have, besides `Content-Length`.
          items:
            $ref: "#/components/schemas/muster.v1.UploadHeader"
          type: array
        url:
          description: Where to send the file. If it is only a path, resolve it against the URL of the server that sent this reply.
          type: string
      required:
        - file
        - url
        - expires_at
      type: object
    muster.v1.Vacancy:
      additionalProperties: true
      description: Vacancy is a match's lobby that is waiting for backfill.
      properties:
        free:
          description: The number of players that the lobby accepts.
          type: integer
        players:
          description: The players who have a seat, each with the attributes of their ticket that the pool's rules use.
          items:
            $ref: "#/components/schemas/muster.v1.TicketMember"
          type: array
        region:
          description: The region of the match.
          type: string
        room:
          description: The room ID of the lobby.
          type: string
        seats:
          description: The seat type and role of each of those players.
          items:
            $ref: "#/components/schemas/muster.v1.SeatAssignment"
          type: array
        types:
          description: The free seats of each seat type.
          items:
            $ref: "#/components/schemas/muster.v1.FreeSeats"
          type: array
      required:
        - room
        - free
      type: object
    muster.v1.WebpushKeyReply:
      additionalProperties: true
      description: WebpushKeyReply holds the server's Web Push key.
      properties:
        key:
          description: The public VAPID key, encoded as base64url.
          type: string
      required:
        - key
      type: object
  securitySchemes:
    key:
      description: One of the server's API keys (--api-key).
      scheme: bearer
      type: http
    operator:
      description: An API key that is not bound to an app.
      scheme: bearer
      type: http
info:
  description: Query presence and manage users, rooms and lobbies from your backend.
  license:
    identifier: Apache-2.0
    name: Apache-2.0
  title: Muster HTTP API
  version: 0.5.0
openapi: 3.1.0
paths:
  /v1/actions:
    get:
      description: The action log is an audit trail. It records the calls that moderate, erase, or move data in bulk. Their operations have x-action in this document.
      operationId: actions
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "Pagination cursor: the before value of the previous page."
          explode: false
          in: query
          name: before
          schema:
            description: "Pagination cursor: the before value of the previous page."
            format: int64
            minimum: 0
            type: integer
        - description: The maximum number of actions to return.
          explode: false
          in: query
          name: limit
          schema:
            default: 50
            description: The maximum number of actions to return.
            format: int32
            maximum: 100
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ActionPage"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List an app's action log
      tags:
        - operations
      x-scopes:
        - audit.read
  /v1/backup:
    get:
      description: Returns all shards of the cluster, each as a point-in-time snapshot, and the node's local attachments unless you add ?no_files=true. Restore it with muster restore. If the backup fails partway, the server aborts the connection.
      operationId: backup
      parameters:
        - description: Leave out attachments.
          explode: false
          in: query
          name: no_files
          schema:
            description: Leave out attachments.
            type: boolean
      responses:
        "200":
          content:
            application/octet-stream:
              schema:
                contentMediaType: application/octet-stream
                format: binary
                type: string
          description: OK
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "501":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_AVAILABLE: this is an edge node; send the request to a core node"
        "503":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_READY: the meta group did not respond within 5 seconds, or a shard has no leader"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: Download a backup
      tags:
        - operator
      x-action: backup
      x-scopes:
        - backups
    post:
      description: Without a body, returns a compressed full backup. With a body, returns an incremental backup. If the backup fails partway, the server aborts the connection.
      operationId: compressed-backup
      parameters:
        - description: Leave out the attachments in the node's data directory.
          explode: false
          in: query
          name: no_files
          schema:
            description: Leave out the attachments in the node's data directory.
            type: boolean
      requestBody:
        content:
          application/octet-stream:
            schema:
              contentMediaType: application/octet-stream
              format: binary
              type: string
        description: The manifest of the base, as muster backup --incremental sends it.
      responses:
        "200":
          content:
            application/octet-stream:
              schema:
                contentMediaType: application/octet-stream
                format: binary
                type: string
          description: OK
        "400":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "BAD_REQUEST: the body is not a manifest"
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "409":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "CONFLICT: the base is a backup of another cluster"
        "501":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_AVAILABLE: this is an edge node; send the request to a core node"
        "503":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_READY: the meta group did not respond within 5 seconds, or a shard has no leader"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: Download a compressed or incremental backup
      tags:
        - operator
      x-action: backup
      x-scopes:
        - backups
  /v1/bots/{bot}/claim:
    post:
      description: Waits until there is such a room, or until wait_ms has passed. Any number of workers can wait at the same time, and only one gets each lease.
      operationId: claim-bot-work
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The bot's user ID, as in the setting --bots.
          in: path
          name: bot
          required: true
          schema:
            description: The bot's user ID, as in the setting --bots.
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: BotClaim leases rooms in which a bot has messages to answer. Only your backend can send it, over HTTP. A room has at most one lease for each bot at a time.
              properties:
                client_id:
                  description: An optional UUIDv7 or ULID, which Muster records only for a rejection. If a reply is lost, its leases expire.
                  type: string
                lease_ms:
                  description: "How long each lease lasts unless it is renewed, in milliseconds: 1,000 to 600,000. Defaults to 15,000. If your worker dies, another takes over after this time."
                  type: integer
                limit:
                  description: The maximum number of leases to return. At most 100; defaults to 1. Ask only for as many as you can start now.
                  type: integer
                room:
                  description: Lease only this room, without waiting, for example in a function that a webhook has started.
                  type: string
                wait_ms:
                  description: How long to wait if there is no work, in milliseconds. At most 60,000; defaults to 10,000.
                  type: integer
                  x-zero-counts: true
              type: object
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.BotClaimReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Lease rooms in which a bot has messages to answer
      tags:
        - bots
      x-scopes:
        - rooms
  /v1/cluster:
    get:
      operationId: cluster
      parameters:
        - allowEmptyValue: true
          description: Include each node's counters.
          in: query
          name: counters
          schema:
            enum:
              - true
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterDoc"
          description: OK
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "501":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_AVAILABLE: this is an edge node; send the request to a core node"
        "503":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_READY: the meta group did not respond within 5 seconds"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: Get the cluster's nodes and shards
      tags:
        - operator
      x-scopes:
        - cluster.read
  /v1/cluster/actions:
    get:
      description: The action log is an audit trail. It records who administered the cluster or took a backup.
      operationId: cluster-actions
      parameters:
        - description: "Pagination cursor: the before value of the previous page."
          explode: false
          in: query
          name: before
          schema:
            description: "Pagination cursor: the before value of the previous page."
            format: int64
            minimum: 0
            type: integer
        - description: The maximum number of actions to return.
          explode: false
          in: query
          name: limit
          schema:
            default: 50
            description: The maximum number of actions to return.
            format: int32
            maximum: 100
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ActionPage"
          description: OK
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "503":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_READY: the action log's shard did not respond, or a rolling upgrade is in progress"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: List the cluster's action log
      tags:
        - operator
      x-scopes:
        - audit.read
  /v1/cluster/replicas:
    get:
      description: Replicas of one group must have the same hash at the same generation and applied index. The request reads every row of the selected groups.
      operationId: replicas
      parameters:
        - description: "Return only this shard: 0 to 63, or meta. Defaults to all."
          explode: false
          in: query
          name: shard
          schema:
            description: "Return only this shard: 0 to 63, or meta. Defaults to all."
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ReplicasDoc"
          description: OK
        "400":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "BAD_REQUEST: the shard does not exist"
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "501":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_AVAILABLE: this is an edge node; send the request to a core node"
        "503":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "BUSY: another request is already reading the replicas"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: List this node's replicas with hashes of their data
      tags:
        - operator
      x-scopes:
        - cluster.read
  /v1/contacts/import:
    post:
      description: Applies up to 1,000 rows in order, each for both users and without a contact request. A row adds its direction to any existing relationship, so you can import followers in any order and over any number of requests. The operation is idempotent.
      operationId: import-contacts
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ImportRequestBody"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ImportReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Import contacts in bulk
      tags:
        - contacts
      x-scopes:
        - users
  /v1/counts:
    get:
      operationId: counts
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CountsReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Count users by state and by node
      tags:
        - presence
      x-scopes:
        - presence.read
  /v1/events:
    get:
      description: "Returns the events after a cursor. These are the same events that webhooks deliver. Reading does not consume them, so any number of readers can each keep their own cursor. Send Accept: text/event-stream to receive events as they happen, as server-sent events. In a stream, the id of the last event of each batch is the cursor. So is the id of an event named cursor, which has no other content and is sent at the start and after a period without events. Resume with the Last-Event-ID header. An event named missed has the same meaning as the missed field."
      operationId: events
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The cursor of the previous response, or now to start after the newest event. If absent, reading starts at the oldest retained event.
          explode: false
          in: query
          name: cursor
          schema:
            description: The cursor of the previous response, or now to start after the newest event. If absent, reading starts at the oldest retained event.
            maxLength: 1800
            type: string
        - description: The maximum number of events to return.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: The maximum number of events to return.
            format: int64
            maximum: 1000
            minimum: 1
            type: integer
        - description: Return only these event types, separated by commas.
          explode: false
          in: query
          name: types
          schema:
            description: Return only these event types, separated by commas.
            items:
              type: string
            maxItems: 20
            type: array
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/EventsReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List or stream events
      tags:
        - events
      x-action: read-events
      x-scopes:
        - events.read
  /v1/events/dead:
    get:
      operationId: dead-events
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The cursor of the previous response. If absent, reading starts at the oldest retained event.
          explode: false
          in: query
          name: cursor
          schema:
            description: The cursor of the previous response. If absent, reading starts at the oldest retained event.
            maxLength: 1800
            type: string
        - description: The maximum number of events to return.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: The maximum number of events to return.
            format: int64
            maximum: 1000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DeadReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List events that webhook delivery gave up on
      tags:
        - events
      x-action: read-events
      x-scopes:
        - events.read
  /v1/events/replay:
    post:
      description: Delivers all events after a cursor again, with their original event_id. A shard whose deliveries have not reached the cursor is not affected. The replay covers all apps, so it requires a key that is not bound to an app.
      operationId: replay-events
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ReplayRequestBody"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ReplayReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Replay events to the webhook
      tags:
        - events
      x-action: replay-events
      x-scopes:
        - events
  /v1/explain/{user}:
    get:
      description: Returns the node and term that serve the user, their devices, timers and claims, and their recent state changes with the cause of each. With watcher, it also reports which privacy rules hide which fields. The response is for debugging, and its fields can change.
      operationId: explain
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The user ID.
          in: path
          name: user
          required: true
          schema:
            description: The user ID.
            maxLength: 128
            type: string
        - description: Also report which privacy rules hide which fields from this user.
          explode: false
          in: query
          name: watcher
          schema:
            description: Also report which privacy rules hide which fields from this user.
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                description: Any JSON value
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Explain a user's presence
      tags:
        - operations
      x-scopes:
        - presence.read
  /v1/file-store/check:
    post:
      description: Stores, signs, downloads and deletes a small object, and names the cause of each failure. The request succeeds even if there are problems. It takes at most 40 seconds.
      operationId: check-file-store
      parameters:
        - description: Check CORS for this origin instead of the setting origin.
          explode: false
          in: query
          name: origin
          schema:
            description: Check CORS for this origin instead of the setting origin.
            maxLength: 300
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FileStoreCheck"
          description: OK
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "501":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_AVAILABLE: this node has no file store"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: Probe this node's file store
      tags:
        - operator
      x-action: check-file-store
      x-scopes:
        - cluster
  /v1/ghosts:
    get:
      description: Compares the users who are shown as online with the sockets that exist, across all shards and edge nodes. The audit changes nothing and takes at most 25 seconds.
      operationId: ghosts
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GhostAudit"
          description: OK
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "503":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "BUSY: another audit is already running"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: Audit online users against open sockets
      tags:
        - operator
      x-scopes:
        - cluster.read
  /v1/key:
    get:
      description: Every key may call this operation.
      operationId: key
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/KeyReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get the name, app and permissions of the API key
      tags:
        - operations
  /v1/lobbies/join:
    post:
      description: Joins by code, by friend or by quick join, with the permissions of that user. Set client_id to make the request idempotent.
      operationId: find-lobby
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: RoomJoin makes the user a member of a room, if its settings allow it. A session that joins or creates a lobby also enters it.
              properties:
                build:
                  description: The client's game build. If the lobby requires a different build, the request fails with `WRONG_BUILD`.
                  type: string
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                code:
                  description: Join the lobby that has this join code, instead of naming a `room`. Pass the code as the user typed it.
                  type: string
                data:
                  additionalProperties: false
                  description: For a lobby, the user's member data.
                  properties:
                    match:
                      additionalProperties: false
                      description: In a party, this user's own matchmaking preferences. They replace the earlier ones, and apply to the party's tickets, including those that are already waiting.
                      properties:
                        attributes:
                          description: The user's attributes, as a JSON object of strings and numbers. A pool uses only those that a client can set.
                        regions:
                          description: The user's latency to each region in milliseconds, for example `{"eu":35.5}`.
                        roles:
                          description: The roles that the user accepts, most preferred first. Without any, they accept every role.
                          items:
                            type: string
                          type: array
                      title: MatchPreferences
                      type: object
                    public:
                      description: A merge patch for the data that all members can see.
                    self:
                      description: A merge patch for the data that only this user can see.
                  title: MemberData
                  type: object
                friend:
                  description: Join the lobby of this user, instead of naming a `room`. Their presence must show `joinable`.
                  type: string
                others:
                  additionalProperties: false
                  description: A lobby query for alternatives. If the lobby is full, locked or gone, the error's `lobbies` field has results of this query.
                  properties:
                    after:
                      description: "The pagination cursor: the `next` value of the previous page."
                      type: string
                    end:
                      description: If true, cancel the subscription that `watch` names.
                      type: boolean
                    filters:
                      description: The conditions that a lobby must meet, all at once. At most 10.
                      items:
                        additionalProperties: false
                        description: LobbyFilter is a condition that a listed lobby must meet.
                        properties:
                          key:
                            description: "The property to compare: `room`, `created_at`, `capacity`, `taken`, `free`, `phase`, `build`, `free.TYPE` (free seats of one type) or `public.NAME` (a field of the public document; separate nested names with dots)."
                            type: string
                          op:
                            description: "The operator: `=` (the default), `!=`, `<`, `<=`, `>`, `>=`, `in` (the property is in the given array), `prefix` (the property starts with the value) or `has` (the property is an array that contains the value)."
                            type: string
                          value:
                            description: "The value to compare with: a number, a string, a boolean, or an array of these. At most 1 KiB."
                        required:
                          - key
                          - value
                        title: LobbyFilter
                        type: object
                      type: array
                    full:
                      description: If true, include lobbies that have no free seat for a player.
                      type: boolean
                    kind:
                      description: The room kind to list. Required unless `end` is set.
                      type: string
                    limit:
                      description: The maximum number of lobbies to return. At most 200; defaults to 50.
                      type: integer
                    locked:
                      description: If true, include locked lobbies.
                      type: boolean
                    running:
                      description: If true, include lobbies whose game has started.
                      type: boolean
                    sort:
                      description: Up to 3 properties to sort by, named like the `key` of a filter. Prefix one with `-` for descending order. Ties go to the oldest lobby.
                      items:
                        type: string
                      type: array
                    watch:
                      description: Subscribe to this page under a name of your choice, at most 64 bytes. Until the socket closes, the server pushes the page whenever it changes, at most once per second. Reusing a name replaces that subscription. A session can have up to 8.
                      type: string
                  title: LobbyList
                  type: object
                party:
                  description: "The room ID of a party that joins together: either all of its members get seats or none does. A party is a lobby that has an exclusive group, and the user must own it."
                  type: string
                quick:
                  additionalProperties: false
                  description: Join any suitable listed lobby, instead of naming a `room`. Requires a `client_id` that is at most 9 minutes old.
                  properties:
                    create:
                      additionalProperties: false
                      description: The lobby to create if none is suitable. The new lobby is listed and must pass the filters.
                      properties:
                        document:
                          additionalProperties: false
                          description: The new lobby's initial document.
                          properties:
                            members:
                              description: Visible to the room's members. At most 16 KiB.
                            owner:
                              description: Visible to the room's owner. At most 16 KiB.
                            public:
                              description: Visible to everyone who may see that the room exists. At most 2 KiB.
                            server:
                              description: Visible only to your backend. At most 16 KiB.
                          title: RoomDocument
                          type: object
                        settings:
                          additionalProperties: false
                          description: The new lobby's room settings. It is always listed, so `lobby.listed` cannot be false.
                          properties:
                            closed:
                              description: If true, nobody can write to the room and it is left out of conversation lists. Its history stays readable.
                              type: boolean
                              x-zero-counts: true
                            enter:
                              description: "Who may become an occupant with `room.enter`: `members` (the default), `moderators` or `everyone`. Anyone who may enter can also read the history, like a member."
                              enum:
                                - members
                                - moderators
                                - everyone
                              type: string
                            history:
                              description: "How much history a member may read: `all` (the default) or `since_join`. `since_join` hides messages from before the member joined, and later edits to those messages."
                              enum:
                                - all
                                - since_join
                              type: string
                            join:
                              description: "Who may become a member with `room.join`: `invite` (the default: nobody, members must be added), `ask` (a moderator must accept the request), `friends` (users whom a member has approved as a contact) or `everyone`."
                              enum:
                                - invite
                                - ask
                                - friends
                                - everyone
                              type: string
                            keep_bytes:
                              description: "How much history the room retains, in bytes: 1,048,576 (1 MiB) to 1,099,511,627,776 (1 TiB), or 9,007,199,254,740,991 for no limit. The oldest entries are deleted first. Defaults to 1 GiB, or to no limit if `keep_ms` has none. Only your backend can raise it above the default."
                              type: integer
                              x-zero-counts: true
                            keep_ms:
                              description: "How long the room retains its history, in milliseconds: 60,000 (1 minute) to 315,360,000,000 (10 years), or 9,007,199,254,740,991 for no limit. Defaults to 90 days. Only your backend can raise it above the default."
                              type: integer
                              x-zero-counts: true
                            lobby:
                              additionalProperties: false
                              description: The settings of a lobby, which is a room whose members have seats. A room is a lobby only if it is created with this setting.
                              properties:
                                build:
                                  description: The game build that joining users must match. At most 64 bytes.
                                  type: string
                                capacity:
                                  description: "The number of seats, not counting spectators: 1 to 1,000. Defaults to the total capacity of `types`, or 8 without types. It cannot be lowered below the number of seats in use."
                                  type: integer
                                  x-zero-counts: true
                                check_ms:
                                  description: "How long the ready check lasts, in milliseconds: 5,000 to 120,000. Defaults to 30,000."
                                  type: integer
                                  x-zero-counts: true
                                clock_ms:
                                  description: "A chess clock: each player's time for the whole game, in milliseconds: 1,000 to 31,536,000,000 (365 days), or 0 (the default) for no clock. `turn_ms` still limits each move. A player whose clock runs out forfeits."
                                  type: integer
                                  x-zero-counts: true
                                code:
                                  description: If true, the lobby has a join code, and anyone who knows the code may join.
                                  type: boolean
                                  x-zero-counts: true
                                conversation:
                                  description: If true, the lobby appears in its members' conversation lists, with unread counts, receipts and push notifications. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created.
                                  type: boolean
                                  x-zero-counts: true
                                countdown_ms:
                                  description: "How long the countdown lasts, in milliseconds: 0 to 60,000. Defaults to 5,000."
                                  type: integer
                                  x-zero-counts: true
                                empty_ms:
                                  description: "How long an empty lobby exists before it ends, in milliseconds: up to 7 days, or 9,007,199,254,740,991 for no limit. Defaults to 60,000. A lobby that has never had a seat in use ends after 15 seconds, unless you set a longer time here."
                                  type: integer
                                  x-zero-counts: true
                                game_grace_ms:
                                  description: "How long a disconnected member keeps their seat in the phases `allocating` and `in_game`, in milliseconds: 0 to 3,600,000 (1 hour), or 9,007,199,254,740,991 for no limit. Defaults to 120,000."
                                  type: integer
                                  x-zero-counts: true
                                grace_ms:
                                  description: "How long a disconnected member keeps their seat, in milliseconds: 0 to 900,000 (15 minutes), or 9,007,199,254,740,991 for no limit. Defaults to 30,000."
                                  type: integer
                                  x-zero-counts: true
                                group:
                                  description: The lobby's exclusive group, for example `game` or `party`. By default, a user can hold only one seat across all lobbies of a group. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created.
                                  type: string
                                group_seats:
                                  description: "The number of seats that a user can hold across all lobbies of the exclusive group: 1 to 100. Defaults to 1. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created."
                                  type: integer
                                  x-zero-counts: true
                                host_migration:
                                  description: "With `server: owner`: if true, a new owner takes over the running game, and the `owner` part of the document is their checkpoint. Otherwise a change of owner ends the game."
                                  type: boolean
                                  x-zero-counts: true
                                increment_ms:
                                  description: "The time that a move adds to its player's clock, in milliseconds: up to 2,592,000,000 (30 days). Defaults to 0."
                                  type: integer
                                  x-zero-counts: true
                                joinable:
                                  description: If true, the members' presence shows `joinable` while the lobby is open and has a free seat, and anyone who sees that may join. Works only with a capacity of up to 100.
                                  type: boolean
                                  x-zero-counts: true
                                launch_ms:
                                  description: "How long a game server has to attach to the lobby, in milliseconds: 5,000 to 300,000. Defaults to 30,000."
                                  type: integer
                                  x-zero-counts: true
                                lease_ms:
                                  description: "How long a game continues without a request from the game server that the launch hook started, in milliseconds: 5,000 to 300,000. Defaults to 30,000."
                                  type: integer
                                  x-zero-counts: true
                                listed:
                                  description: If true, the lobby and the `public` part of its document appear in `lobby.list` for its kind, and anyone may join.
                                  type: boolean
                                  x-zero-counts: true
                                locked:
                                  description: If true, only users with a reserved seat can join. Existing members can still reconnect.
                                  type: boolean
                                  x-zero-counts: true
                                min_ready:
                                  description: The number of players who must be ready for the game to start. 0, the default, means all players. Spectators never count.
                                  type: integer
                                  x-zero-counts: true
                                on_timeout:
                                  description: "What happens to a player who does not move within `turn_ms`: `forfeit` (the default), or `skip`, after which the game continues with the next turn."
                                  type: string
                                owner:
                                  description: "How the owner is chosen. `oldest` (the default): a named successor takes over, or else the longest-seated player. `manual`: only a named successor takes over. `none`: the lobby has no owner. `server`: no member is the owner, and the game server has the owner's permissions."
                                  type: string
                                owner_ms:
                                  description: "How long a disconnected owner remains the owner, in milliseconds: 0 to 120,000. Defaults to 10,000."
                                  type: integer
                                  x-zero-counts: true
                                piles:
                                  description: "The cards, roles or dice of a game with turns: at most 16 piles, with 1,000 items and 16 KiB in total. Setting this replaces the whole list."
                                  items:
                                    additionalProperties: false
                                    description: Pile is a set of items from which the server draws at random, such as a deck of cards or the faces of a die. Everyone knows which items it starts with, but not who has drawn which.
                                    properties:
                                      deal:
                                        description: How many items each player gets when the game starts, as far as the pile lasts. At most 200.
                                        type: integer
                                      items:
                                        description: The items, each 1 to 64 bytes. An item can be listed more than once.
                                        items:
                                          type: string
                                        type: array
                                      name:
                                        description: "The name of the pile: 1 to 32 letters, digits, `-` or `_`."
                                        type: string
                                      refill:
                                        description: "When drawn items return to the pile: `never` (the default), `always` (at once, as for dice) or `empty` (when the pile is empty, all items that are in no hand)."
                                        enum:
                                          - never
                                          - always
                                          - empty
                                        type: string
                                    required:
                                      - name
                                      - items
                                    title: Pile
                                    type: object
                                  type: array
                                ring:
                                  description: If true, an invite rings on all of the user's devices. It stops when no seat is left for it, or when the caller gives up.
                                  type: boolean
                                  x-zero-counts: true
                                server:
                                  description: "Where the game runs: `hook` (Muster requests a game server from `--launch-hook`), `owner` (on the owner's device) or `none`. Defaults to `hook` if a launch hook is configured, and to `none` otherwise. Only your backend can override a value set for the room's kind."
                                  type: string
                                spectators:
                                  description: "The number of seats of the type `spectator`: 0 to 100. Defaults to 10."
                                  type: integer
                                  x-zero-counts: true
                                start:
                                  description: "How the game starts: `owner` (the default) waits for `lobby.start`, and `ready` starts automatically when enough players are ready."
                                  type: string
                                turn_ms:
                                  description: "Enables turns: how long a player has for a move, in milliseconds: 1,000 to 2,592,000,000 (30 days), or 0 (the default) for no turns. The game then runs without a server, has at most 100 players, and keeps their seats while they are disconnected."
                                  type: integer
                                  x-zero-counts: true
                                turn_order:
                                  description: "Who moves unless a move sets `next`. `seats` (the default): one player after another, by seat number. `random`: likewise, in an order that is shuffled for each game. `together`: all players, in sealed turns."
                                  type: string
                                types:
                                  description: The lobby's seat types, such as teams or roles. At most 32. Setting this replaces the whole list, and members whose type was removed are assigned another one.
                                  items:
                                    additionalProperties: false
                                    description: SeatType is a team or role in a lobby.
                                    properties:
                                      by:
                                        description: "Who assigns this type: `self` (the default) lets members choose it, and `owner` restricts it to moderators and your backend."
                                        enum:
                                          - self
                                          - owner
                                        type: string
                                      capacity:
                                        description: The number of seats of this type.
                                        type: integer
                                      min:
                                        description: The number of seats of this type that must be filled to start a game. Users who join without choosing a type fill these seats first.
                                        type: integer
                                      type:
                                        description: The name of the seat type. Must match `[A-Za-z0-9._@+=-]{1,32}`. The name `spectator` is reserved.
                                        type: string
                                    required:
                                      - type
                                      - capacity
                                    title: SeatType
                                    type: object
                                  type: array
                                unready_ms:
                                  description: "How long a disconnected member stays ready, in milliseconds: 2,000 to 30,000. Defaults to 10,000."
                                  type: integer
                                  x-zero-counts: true
                              title: LobbySettings
                              type: object
                            max_members:
                              description: The maximum number of members, up to 100,000. Defaults to 10,000. Only your backend can raise it above the default.
                              type: integer
                              x-zero-counts: true
                            send:
                              description: "Who may send messages: `members` (the default), `moderators` or `everyone`."
                              enum:
                                - members
                                - moderators
                                - everyone
                              type: string
                            slow_ms:
                              description: "Slow mode: the minimum time between two messages from one member, in milliseconds. At most 3,600,000 (1 hour)."
                              type: integer
                              x-zero-counts: true
                            threads:
                              description: "If true, replies stay in their threads: `history` can leave them out, and they count as unread and cause push notifications only for the members who follow the thread. Defaults to false."
                              type: boolean
                              x-zero-counts: true
                            wake:
                              description: "Which messages wake the bots among the members: `mentions` (the default) or `all`. In a room of two members, all messages do."
                              enum:
                                - mentions
                                - all
                              type: string
                          title: RoomSettings
                          type: object
                      title: NewLobby
                      type: object
                    filters:
                      description: The conditions that a lobby must meet, all at once. At most 10.
                      items:
                        additionalProperties: false
                        description: LobbyFilter is a condition that a listed lobby must meet.
                        properties:
                          key:
                            description: "The property to compare: `room`, `created_at`, `capacity`, `taken`, `free`, `phase`, `build`, `free.TYPE` (free seats of one type) or `public.NAME` (a field of the public document; separate nested names with dots)."
                            type: string
                          op:
                            description: "The operator: `=` (the default), `!=`, `<`, `<=`, `>`, `>=`, `in` (the property is in the given array), `prefix` (the property starts with the value) or `has` (the property is an array that contains the value)."
                            type: string
                          value:
                            description: "The value to compare with: a number, a string, a boolean, or an array of these. At most 1 KiB."
                        required:
                          - key
                          - value
                        title: LobbyFilter
                        type: object
                      type: array
                    kind:
                      description: The room kind to search.
                      type: string
                    sort:
                      description: Up to 3 properties to sort by, named like the `key` of a filter. Prefix one with `-` for descending order. Ties go to the oldest lobby.
                      items:
                        type: string
                      type: array
                  required:
                    - kind
                  title: QuickJoin
                  type: object
                room:
                  description: The room ID. To find a lobby instead, set `code`, `friend` or `quick`.
                  type: string
                switch:
                  description: If true, give up the user's other seat in the lobby's exclusive group once the new seat is taken. Otherwise such a seat causes the error `ELSEWHERE`.
                  type: boolean
                type:
                  description: For a lobby, the seat type to take, or `spectator`. Defaults to the emptiest type that the user may choose. A user who already has a seat, a reservation or an invite with a type keeps that type.
                  type: string
                wait:
                  description: If the lobby is full, join its waitlist instead of failing with `FULL`. The reply's `place` is the user's position, which expires 10 minutes after the last such request. When the user's turn comes, Muster reserves a seat for 15 seconds and notifies them through their outbox. They must then join again with a new `client_id`. During a game, the user waits for backfill or for the end of the game.
                  type: boolean
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomState"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Find a lobby and join it as a user
      tags:
        - lobbies
      x-scopes:
        - lobbies
  /v1/lobbies/list:
    post:
      description: Returns the listed lobbies of one kind. While the list is still being assembled, the request fails with NOT_READY instead of returning a partial list.
      operationId: list-lobbies
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: LobbyList returns the listed lobbies of one kind. By default it returns only lobbies that can be joined now. It fails with `NOT_READY` while the list is still being assembled.
              properties:
                after:
                  description: "The pagination cursor: the `next` value of the previous page."
                  type: string
                filters:
                  description: The conditions that a lobby must meet, all at once. At most 10.
                  items:
                    additionalProperties: false
                    description: LobbyFilter is a condition that a listed lobby must meet.
                    properties:
                      key:
                        description: "The property to compare: `room`, `created_at`, `capacity`, `taken`, `free`, `phase`, `build`, `free.TYPE` (free seats of one type) or `public.NAME` (a field of the public document; separate nested names with dots)."
                        type: string
                      op:
                        description: "The operator: `=` (the default), `!=`, `<`, `<=`, `>`, `>=`, `in` (the property is in the given array), `prefix` (the property starts with the value) or `has` (the property is an array that contains the value)."
                        type: string
                      value:
                        description: "The value to compare with: a number, a string, a boolean, or an array of these. At most 1 KiB."
                    required:
                      - key
                      - value
                    title: LobbyFilter
                    type: object
                  type: array
                full:
                  description: If true, include lobbies that have no free seat for a player.
                  type: boolean
                kind:
                  description: The room kind to list. Required unless `end` is set.
                  type: string
                limit:
                  description: The maximum number of lobbies to return. At most 200; defaults to 50.
                  type: integer
                locked:
                  description: If true, include locked lobbies.
                  type: boolean
                running:
                  description: If true, include lobbies whose game has started.
                  type: boolean
                sort:
                  description: Up to 3 properties to sort by, named like the `key` of a filter. Prefix one with `-` for descending order. Ties go to the oldest lobby.
                  items:
                    type: string
                  type: array
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.LobbyPage"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List lobbies
      tags:
        - lobbies
      x-scopes:
        - lobbies.read
  /v1/lobbies/{room}/moves:
    post:
      description: With user, it moves for that player. Without, it requires result and ends the game with it.
      operationId: lobby-move
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: "LobbyMove makes a player's move in a lobby with `turn_ms`. One write checks that it is their turn, appends the move to the log and passes the turn. Muster does not know the game's rules. The request fails with `CONFLICT` if `turn` is not the current turn or the player is not to move, and with `EXPIRED` if no game is running. If several players are to move, the turn is sealed: their moves stay hidden until the last one or the deadline, and then take effect in the order of `players`. A sealed move cannot have `state`, and its fields are limited to 2 KiB."
              properties:
                body:
                  description: "The move: any JSON value of at most 16 KiB."
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. With it, a retry of a move that was applied succeeds instead of failing with `CONFLICT`."
                  type: string
                draw:
                  description: Items to draw, after `show` has been applied. At most 100 draws, of 200 items in total.
                  items:
                    additionalProperties: false
                    description: Draw takes random items from a pile.
                    properties:
                      count:
                        description: "The number of items: 1 (the default) to 200. If the pile runs out or the hand is full, fewer are drawn, and the entry has the actual number."
                        type: integer
                      open:
                        description: If true, publish the items instead of adding them to a hand, as for a roll of dice. Not allowed with `to`.
                        type: boolean
                      pile:
                        description: The name of the pile.
                        type: string
                      to:
                        description: The seat number of the player whose hand receives the items. Defaults to the player who moves.
                        type: integer
                    required:
                      - pile
                    title: Draw
                    type: object
                  type: array
                next:
                  description: The seat numbers of the players who move next. Defaults to the next player by `turn_order`. A player who names only themselves continues with a new turn number, but gets no new time. After a sealed turn, it applies only if all moves have the same; otherwise the turn returns to the player who began the sealed turn.
                  items:
                    type: integer
                  type: array
                resign:
                  description: If true, forfeit the game and keep the seat. It need not be the player's turn. Allowed only with `turn`.
                  type: boolean
                result:
                  additionalProperties: false
                  description: Propose a result, or confirm the one in `game.proposal` by repeating it. The game ends when each other player has confirmed it or let their turn time out. A move without the same result rejects the proposal.
                  properties:
                    data:
                      description: "Details such as scores: any JSON value of at most 1 KiB. To confirm a result, repeat an equal value."
                    winners:
                      description: The seat numbers of the winners, in ascending order. Empty if nobody has won, as in a draw.
                      items:
                        type: integer
                      type: array
                  title: GameResult
                  type: object
                show:
                  description: Items to take from the player's hand and publish, at most 200. The request fails with `CONFLICT` unless the hand has them all.
                  items:
                    additionalProperties: false
                    description: GameItem is an item of a pile.
                    properties:
                      item:
                        description: The item.
                        type: string
                      pile:
                        description: The name of the pile that the item is from.
                        type: string
                    required:
                      - pile
                      - item
                    title: GameItem
                    type: object
                  type: array
                state:
                  description: A JSON merge patch for the game's shared `state`, which can have at most 16 KiB.
                turn:
                  description: The number of the turn that the move is for, from `game.turn`. For `resign`, and for a result from your backend, any turn of the current game is accepted.
                  type: integer
              required:
                - turn
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.LobbyMoveReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Make a move in a game with turns, or decide its result
      tags:
        - lobbies
      x-scopes:
        - lobbies
  /v1/lobbies/{room}/owner:
    post:
      operationId: lobby-owner
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: LobbyOwner transfers the ownership of a lobby, or names the owner's successors. Only the owner can do this.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                successors:
                  description: The members who take over when the owner leaves, in order of preference. At most 64. Replaces the previous list.
                  items:
                    type: string
                  type: array
                term:
                  description: If set, the request fails with `CONFLICT` unless this is the lobby's current owner `term`.
                  type: integer
                user:
                  description: The member who becomes the owner. If absent, the request only sets `successors`.
                  type: string
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomState"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Transfer a lobby's ownership, or name successors
      tags:
        - lobbies
      x-scopes:
        - lobbies
  /v1/lobbies/{room}/ready:
    post:
      operationId: lobby-ready
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: LobbyReady marks the user as ready or not ready to play.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                ready:
                  description: True if the user is ready to play.
                  type: boolean
                seen:
                  description: The `head` of the lobby state that the user saw. If set, getting ready fails with `CONFLICT` if someone else has since changed the lobby's rules or public document, or the user's team. The client SDKs set it for you.
                  type: integer
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomState"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Mark a member as ready or not ready
      tags:
        - lobbies
      x-scopes:
        - lobbies
  /v1/lobbies/{room}/server:
    post:
      description: Like every request made with the game server's credential, this renews the server's lease.
      operationId: lobby-server
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: LobbyServer reports the state of a game to its lobby and renews the game server's lease. The game server sends it, or the owner if the lobby does not use the launch hook. If it has an `address` or comes from the owner, it also attaches the server, which begins the game.
              properties:
                address:
                  description: The address that players connect to. At most 512 bytes.
                  type: string
                backfill:
                  description: The number of additional players who may join the game from now on.
                  type: integer
                  x-zero-counts: true
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                data:
                  description: A JSON object for the players, which replaces the previous one. At most 4 KiB.
                end:
                  description: If true, end the game. The lobby returns to the phase `open`, and shows `data` as the game's result until the next launch. `address` and `backfill` are ignored.
                  type: boolean
                launch:
                  description: If set, the request fails with `EXPIRED` unless this is the lobby's current launch ID.
                  type: string
                term:
                  description: If set, the request fails with `CONFLICT` unless this is the lobby's current owner `term`.
                  type: integer
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomState"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Attach a game server, open backfill seats, or end the game
      tags:
        - lobbies
      x-scopes:
        - lobbies
  /v1/lobbies/{room}/start:
    post:
      description: The countdown begins if enough players are ready. Otherwise the ready check begins.
      operationId: lobby-start
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: LobbyStart starts a lobby's game and marks the owner as ready. The countdown begins if enough players are ready; otherwise the ready check begins. Only the owner can start the game.
              properties:
                cancel:
                  description: "If true, cancel the start instead: the lobby returns from `ready`, `countdown` or `allocating` to `open`."
                  type: boolean
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                seen:
                  description: Like `seen` in `lobby.ready`, because starting also marks the user as ready.
                  type: integer
                term:
                  description: If set, the request fails with `CONFLICT` unless this is the lobby's current owner `term`.
                  type: integer
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomState"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Start a lobby's game, or cancel the start
      tags:
        - lobbies
      x-scopes:
        - lobbies
  /v1/lobbies/{room}/token:
    post:
      description: The token is valid for one minute.
      operationId: lobby-token
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.JoinToken"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get a member's join token for the game server
      tags:
        - lobbies
      x-scopes:
        - lobbies
  /v1/nodes/{name}/drain:
    post:
      operationId: drain-node
      parameters:
        - allowEmptyValue: true
          description: Drain the node even if its shards are left with fewer voters.
          in: query
          name: reduce
          schema:
            enum:
              - true
            type: boolean
        - description: The node's name.
          in: path
          name: name
          required: true
          schema:
            description: The node's name.
            type: string
      responses:
        "204":
          description: No Content
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "404":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNKNOWN_TARGET: no node has this name"
        "501":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_AVAILABLE: this is a standalone or edge node; send the request to a core node of a cluster"
        "503":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_READY: the meta group did not commit the change within 10 seconds; retry the request"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: Drain a core node by moving its shards to other nodes
      tags:
        - operator
      x-action: drain-node
      x-scopes:
        - cluster
  /v1/nodes/{name}/remove:
    post:
      operationId: remove-node
      parameters:
        - description: The node's name.
          in: path
          name: name
          required: true
          schema:
            description: The node's name.
            type: string
      responses:
        "204":
          description: No Content
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "404":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNKNOWN_TARGET: no node has this name"
        "409":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "CONFLICT: the node is still running; drain it instead"
        "501":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_AVAILABLE: this is a standalone or edge node; send the request to a core node of a cluster"
        "503":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_READY: the meta group did not commit the change within 10 seconds; retry the request"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: Permanently remove a core node that is down
      tags:
        - operator
      x-action: remove-node
      x-scopes:
        - cluster
  /v1/nodes/{name}/safe-to-stop:
    get:
      description: Succeeds if every shard keeps a majority of live voters without the node. You can then stop the node and even erase its disk. The answer reserves nothing, so stop one node at a time.
      operationId: safe-to-stop
      parameters:
        - description: The node's name.
          in: path
          name: name
          required: true
          schema:
            description: The node's name.
            type: string
        - description: How long to wait for it, in milliseconds.
          explode: false
          in: query
          name: wait_ms
          schema:
            description: How long to wait for it, in milliseconds.
            format: int64
            maximum: 86400000
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/StopCheckDoc"
          description: OK
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "404":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNKNOWN_TARGET: no node has this name"
        "409":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "CONFLICT: it is not safe to stop the node; the message lists the reasons"
        "501":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_AVAILABLE: this is a standalone or edge node; send the request to a core node of a cluster"
        "503":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_READY: the meta group did not respond within 5 seconds"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: Check whether it is safe to stop a node
      tags:
        - operator
      x-scopes:
        - cluster.read
  /v1/nodes/{name}/undrain:
    post:
      operationId: undrain-node
      parameters:
        - description: The node's name.
          in: path
          name: name
          required: true
          schema:
            description: The node's name.
            type: string
      responses:
        "204":
          description: No Content
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "404":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNKNOWN_TARGET: no node has this name"
        "409":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "CONFLICT: the node has already left the cluster"
        "501":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_AVAILABLE: this is a standalone or edge node; send the request to a core node of a cluster"
        "503":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_READY: the meta group did not commit the change within 10 seconds; retry the request"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: Cancel a node's drain
      tags:
        - operator
      x-action: undrain-node
      x-scopes:
        - cluster
  /v1/online:
    get:
      description: A user who stays online while you page through the list appears on exactly one page. A user who connects or disconnects in the meantime can be missing.
      operationId: online
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Return only users whose ID starts with this prefix.
          explode: false
          in: query
          name: prefix
          schema:
            description: Return only users whose ID starts with this prefix.
            maxLength: 128
            type: string
        - description: "Pagination cursor: the cursor value of the previous page."
          explode: false
          in: query
          name: cursor
          schema:
            description: "Pagination cursor: the cursor value of the previous page."
            maxLength: 256
            type: string
        - description: The maximum number of users to return.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: The maximum number of users to return.
            format: int64
            maximum: 1000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OnlineReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List online users
      tags:
        - presence
      x-scopes:
        - presence.read
  /v1/pools:
    get:
      operationId: list-pools
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PoolList"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List the matchmaking pools
      tags:
        - matchmaking
      x-scopes:
        - lobbies.read
  /v1/pools/{pool}:
    get:
      operationId: pool-status
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The name of a matchmaking pool that is configured with --pools.
          in: path
          name: pool
          required: true
          schema:
            description: The name of a matchmaking pool that is configured with --pools.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}$
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.PoolStatus"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get a pool's length and expected wait
      tags:
        - matchmaking
      x-scopes:
        - lobbies.read
  /v1/pools/{pool}/claim:
    post:
      description: Returns the pool's oldest tickets. No other caller receives them for 60 seconds.
      operationId: claim-tickets
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The name of a matchmaking pool that is configured with --pools.
          in: path
          name: pool
          required: true
          schema:
            description: The name of a matchmaking pool that is configured with --pools.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}$
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: QueueClaim leases the oldest tickets of a pool to your own matchmaker for 60 seconds. Only your backend can call it.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                limit:
                  description: The maximum number of tickets to lease. At most 200; defaults to 100.
                  type: integer
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.QueueClaimReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Lease tickets to your own matchmaker
      tags:
        - matchmaking
      x-scopes:
        - lobbies
  /v1/pools/{pool}/commit:
    post:
      description: Repeating the request while the players are still joining returns the same lobby.
      operationId: commit-match
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The name of a matchmaking pool that is configured with --pools.
          in: path
          name: pool
          required: true
          schema:
            description: The name of a matchmaking pool that is configured with --pools.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}$
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: QueueCommit creates one match from some of the tickets leased with `queue.claim`. Only your backend can call it.
              properties:
                claim:
                  description: The lease ID that `queue.claim` returned.
                  type: integer
                client_id:
                  description: An optional UUIDv7 or ULID. This command is idempotent by itself, so Muster records the ID only for a rejection.
                  type: string
                region:
                  description: The region of the match, if any. It must be one of the pool's regions.
                  type: string
                room:
                  description: The room ID of a lobby that is waiting for backfill. If set, the tickets fill its seats instead of a new lobby's.
                  type: string
                tickets:
                  description: The tickets that form the match.
                  items:
                    additionalProperties: false
                    description: TicketPick assigns a ticket to a match.
                    properties:
                      claim:
                        description: The lease that holds this ticket, if it differs from the commit's `claim`. One match can combine any leases.
                        type: integer
                      id:
                        description: The ticket ID.
                        type: integer
                      seats:
                        description: The seat types and roles of individual users of the ticket. A user without a `type` here gets the ticket's.
                        items:
                          additionalProperties: false
                          description: SeatAssignment is the place of one player in a match.
                          properties:
                            role:
                              description: The player's role.
                              type: string
                            type:
                              description: The player's seat type (team).
                              type: string
                            user:
                              description: The user ID.
                              type: string
                          required:
                            - user
                          title: SeatAssignment
                          type: object
                        type: array
                      type:
                        description: The seat type (team) for the ticket's users.
                        type: string
                    required:
                      - id
                    title: TicketPick
                    type: object
                  type: array
              required:
                - claim
                - tickets
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.QueueCommitReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Create a match from leased tickets
      tags:
        - matchmaking
      x-scopes:
        - lobbies
  /v1/pools/{pool}/release:
    post:
      operationId: release-tickets
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The name of a matchmaking pool that is configured with --pools.
          in: path
          name: pool
          required: true
          schema:
            description: The name of a matchmaking pool that is configured with --pools.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}$
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: QueueRelease returns the unmatched tickets of a lease to the queue. Only your backend can call it.
              properties:
                claim:
                  description: The lease ID that `queue.claim` returned.
                  type: integer
                client_id:
                  description: An optional UUIDv7 or ULID. This command is idempotent by itself, so Muster records the ID only for a rejection.
                  type: string
              required:
                - claim
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Release the unmatched tickets of a lease
      tags:
        - matchmaking
      x-scopes:
        - lobbies
  /v1/pools/{pool}/tickets:
    delete:
      description: If the ticket is already matched, this declines the match. The operation is idempotent.
      operationId: leave-queue
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The name of a matchmaking pool that is configured with --pools.
          in: path
          name: pool
          required: true
          schema:
            description: The name of a matchmaking pool that is configured with --pools.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}$
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
          explode: false
          in: query
          name: client_id
          schema:
            description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Cancel a user's matchmaking ticket
      tags:
        - matchmaking
      x-scopes:
        - lobbies
    post:
      description: Unlike a client, your backend can set any attribute. The operation is idempotent.
      operationId: join-queue
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The name of a matchmaking pool that is configured with --pools.
          in: path
          name: pool
          required: true
          schema:
            description: The name of a matchmaking pool that is configured with --pools.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}$
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: QueueJoin enters the user, or their party, into matchmaking. If they already have a ticket in the pool, it updates that ticket with the fields that are set and returns it.
              properties:
                attributes:
                  description: The attributes to match on, as a JSON object of strings and numbers. At most 1 KiB. A client can set only the attributes that the pool allows; the others come from its token.
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                members:
                  description: The attributes, latencies and roles of individual members of the party. They override the preferences that those members have set in the party. A client can set only the attributes that the pool allows.
                  items:
                    additionalProperties: false
                    description: TicketMember is one user on a ticket.
                    properties:
                      attributes:
                        description: The user's own matchmaking attributes, not their party's average.
                      regions:
                        description: The user's own latency to each region, in milliseconds. If absent, those of the ticket apply.
                      roles:
                        description: The roles that the user accepts, most preferred first. If absent, they accept every role.
                        items:
                          type: string
                        type: array
                      user:
                        description: The user ID.
                        type: string
                    required:
                      - user
                    title: TicketMember
                    type: object
                  type: array
                party:
                  description: The room ID of a party, whose members are matched together. A party is a lobby that has an exclusive group, and the user must own it.
                  type: string
                regions:
                  description: The latency to each of the pool's regions in milliseconds, for example `{"eu":35.5}`. In a party, it applies to the members who have no latencies of their own.
                roles:
                  description: The pool's roles that the user accepts, most preferred first. By default, they accept every role.
                  items:
                    type: string
                  type: array
                switch:
                  description: If true, cancel the user's ticket in another pool of the same exclusive group. Otherwise such a ticket causes the error `ELSEWHERE`.
                  type: boolean
                ttl_ms:
                  description: "How long the ticket waits for a match, in milliseconds: 10,000 to 3,600,000 (1 hour). Defaults to 300,000 (5 minutes). In a pool with `accept=auto` that keeps offline players, the limit is 30 days and the default 7 days."
                  type: integer
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.Ticket"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Create a matchmaking ticket for a user or party
      tags:
        - matchmaking
      x-scopes:
        - lobbies
  /v1/presence:
    post:
      description: Returns one item for each user. A user that Muster has never seen is offline. A user whose shard cannot respond is unknown. An invalid ID gets an item with an error.
      operationId: presence
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: If true, the shard's leader confirms its leadership before it responds, so the response includes every acknowledged write. This costs a round trip between core nodes. If the leader cannot confirm, the request fails with a retryable error.
          explode: false
          in: query
          name: linearizable
          schema:
            description: If true, the shard's leader confirms its leadership before it responds, so the response includes every acknowledged write. This costs a round trip between core nodes. If the leader cannot confirm, the request fails with a retryable error.
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PresenceRequestBody"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PresenceReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get the presence of up to 1,000 users
      tags:
        - presence
      x-scopes:
        - presence.read
  /v1/profiles:
    post:
      description: Users without a profile are left out.
      operationId: profiles
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: Profiles returns the profiles of some users, and can subscribe to their changes. A token with `only` receives the profiles of the members, authors and occupants of its rooms.
              properties:
                unwatch:
                  description: The users whose profiles to stop watching. At most 200.
                  items:
                    type: string
                  type: array
                users:
                  description: The users to look up. At most 200.
                  items:
                    type: string
                  type: array
                watch:
                  description: If true, changes to these profiles arrive as pushes until the socket closes. A session can watch 5,000 profiles.
                  type: boolean
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.ProfilesReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get the profiles of up to 200 users
      tags:
        - user
      x-scopes:
        - users.read
  /v1/publish:
    post:
      description: A result without an error means that the entry is durably stored. If you publish faster than the cluster can store, some results have the error BUSY within half a second. Nothing is stored for those users yet, so name them again in a later request. While a shard is moving, the server retries for a few seconds. After MOVING or NOT_READY the outcome is unknown, so retry with the same client_id.
      operationId: publish
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PublishRequestBody"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PublishReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Publish an entry to the outboxes of up to 1,000 users
      tags:
        - outbox
      x-scopes:
        - notifications
  /v1/purge:
    post:
      description: Finishes earlier erasures, and removes everything that has been erased or deleted from the files of all core nodes. Responds when that is done, which can take minutes with much data. Each node also does this by itself every 12 hours. Attachments are included unless you add ?no_files=true.
      operationId: purge
      parameters:
        - description: Leave out attachments.
          explode: false
          in: query
          name: no_files
          schema:
            description: Leave out attachments.
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PurgeDoc"
          description: OK
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "501":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_AVAILABLE: this is an edge node; send the request to a core node"
        "503":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_READY: a shard or a node did not finish; repeat the request"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: Remove erased and deleted data from all disks
      tags:
        - operator
      x-action: purge
      x-scopes:
        - cluster
  /v1/reports:
    get:
      description: Returns the app's review queue, oldest report first.
      operationId: list-reports
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The pagination cursor: return the reports with a greater ID. Pass the previous page's next."
          explode: false
          in: query
          name: after
          schema:
            description: "The pagination cursor: return the reports with a greater ID. Pass the previous page's next."
            format: int64
            minimum: 0
            type: integer
        - description: The maximum number of reports to return. At most 100; defaults to 50.
          explode: false
          in: query
          name: limit
          schema:
            description: The maximum number of reports to return. At most 100; defaults to 50.
            format: int32
            minimum: 0
            type: integer
        - description: Return only the reports whose user is this user.
          explode: false
          in: query
          name: reported
          schema:
            description: Return only the reports whose user is this user.
            type: string
        - description: Return only the reports whose room is this room.
          explode: false
          in: query
          name: room
          schema:
            description: Return only the reports whose room is this room.
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.ReportListReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List open reports
      tags:
        - moderation
      x-scopes:
        - moderation.read
    post:
      description: The query parameter user names the reporter. Without it, the report comes from your backend.
      operationId: report
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: Report reports a message, a reaction, a user or a room to the app's operators. The report waits in a review queue, with a copy of what was reported. Neither the reported user nor the room's moderators are notified. If the reporter already has an open report of the same thing, this one is added to it.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                comment:
                  description: The reporter's own explanation. At most 1,000 characters.
                  type: string
                offset:
                  description: The offset of the message to report. Omit it to report `user` or `room`.
                  type: integer
                reaction:
                  description: With `offset`, the key of a reaction to report instead of the message.
                  type: string
                reactor:
                  description: With `reaction`, the user who reacted, which only a member can name. The default is any user with that reaction.
                  type: string
                reason:
                  description: A category of your choice, for example `spam`. Must match `[A-Za-z0-9._@+=-]{1,32}`.
                  type: string
                room:
                  description: The room of the message. In a report of a user, optionally the room in which the abuse happened. Without `offset` and `user`, the room itself is reported, with its document.
                  type: string
                user:
                  description: The user to report. With `offset`, it selects the direct room with this user, instead of naming a `room`.
                  type: string
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.ReportReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Report abuse
      tags:
        - moderation
      x-scopes:
        - rooms
        - moderation
  /v1/reports/{report}:
    get:
      operationId: get-report
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The report ID.
          in: path
          name: report
          required: true
          schema:
            description: The report ID.
            format: int64
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.OpenReport"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get an open report
      tags:
        - moderation
      x-scopes:
        - moderation.read
  /v1/reports/{report}/files:
    get:
      operationId: report-files
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The report ID.
          in: path
          name: report
          required: true
          schema:
            description: The report ID.
            format: int64
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.DownloadReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get download URLs for a report's files
      tags:
        - moderation
      x-scopes:
        - moderation.read
  /v1/resolutions:
    post:
      description: Deletes the reports with their copies of messages. It does nothing to the messages or their authors.
      operationId: resolve-reports
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: ReportResolve removes reports from the review queue and deletes them. Only your backend can call it.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                note:
                  description: What was decided, for the action log and the event `report.resolved`. At most 256 characters.
                  type: string
                reports:
                  description: The IDs of the reports. At most 100. A report that is no longer in the queue counts as resolved.
                  items:
                    type: integer
                  type: array
              required:
                - reports
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Resolve reports
      tags:
        - moderation
      x-action: resolve-reports
      x-scopes:
        - moderation
  /v1/rooms:
    get:
      description: Returns all rooms of the app, sorted by ID, or those of one kind, member or creator. With user, it returns the open rooms that this user can list. A page can be short or empty, so continue until next is absent.
      operationId: list-rooms
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: Return only the rooms of this kind. Required, unless your backend lists rooms for itself.
          explode: false
          in: query
          name: kind
          schema:
            description: Return only the rooms of this kind. Required, unless your backend lists rooms for itself.
            type: string
        - description: Return only the rooms whose ID starts with this text, for example team:sales.
          explode: false
          in: query
          name: prefix
          schema:
            description: Return only the rooms whose ID starts with this text, for example team:sales.
            type: string
        - description: Return only the rooms that this user is a member of. Only your backend can set this.
          explode: false
          in: query
          name: member
          schema:
            description: Return only the rooms that this user is a member of. Only your backend can set this.
            type: string
        - description: Return only the rooms that this user created. Only your backend can set this.
          explode: false
          in: query
          name: creator
          schema:
            description: Return only the rooms that this user created. Only your backend can set this.
            type: string
        - description: "The pagination cursor: return the rooms whose IDs sort after this one. Pass the previous page's next."
          explode: false
          in: query
          name: after
          schema:
            description: "The pagination cursor: return the rooms whose IDs sort after this one. Pass the previous page's next."
            type: string
        - description: The maximum number of rooms to return. Defaults to 50. At most 100, or 1,000 for your backend.
          explode: false
          in: query
          name: limit
          schema:
            description: The maximum number of rooms to return. Defaults to 50. At most 100, or 1,000 for your backend.
            format: int32
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomListReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List persistent rooms
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
    post:
      description: A persistent room keeps its members and messages. If the room already exists, it is left unchanged.
      operationId: create-room
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: RoomCreate creates a persistent room, which keeps its members and messages even when nobody is connected. The user who creates the room becomes its owner.
              properties:
                client_id:
                  description: "An idempotency key: a UUIDv7 or ULID, generated from the server's time when you first send the request. Repeating it returns the same room."
                  type: string
                data:
                  additionalProperties: false
                  description: For a lobby, the creator's member data.
                  properties:
                    match:
                      additionalProperties: false
                      description: In a party, this user's own matchmaking preferences. They replace the earlier ones, and apply to the party's tickets, including those that are already waiting.
                      properties:
                        attributes:
                          description: The user's attributes, as a JSON object of strings and numbers. A pool uses only those that a client can set.
                        regions:
                          description: The user's latency to each region in milliseconds, for example `{"eu":35.5}`.
                        roles:
                          description: The roles that the user accepts, most preferred first. Without any, they accept every role.
                          items:
                            type: string
                          type: array
                      title: MatchPreferences
                      type: object
                    public:
                      description: A merge patch for the data that all members can see.
                    self:
                      description: A merge patch for the data that only this user can see.
                  title: MemberData
                  type: object
                document:
                  additionalProperties: false
                  description: The room's initial document. Only your backend can set its `server` part.
                  properties:
                    members:
                      description: Visible to the room's members. At most 16 KiB.
                    owner:
                      description: Visible to the room's owner. At most 16 KiB.
                    public:
                      description: Visible to everyone who may see that the room exists. At most 2 KiB.
                    server:
                      description: Visible only to your backend. At most 16 KiB.
                  title: RoomDocument
                  type: object
                kind:
                  description: Your name for this sort of room, for example `team`. Must match `[A-Za-z0-9._@+=-]{1,32}`. The room ID is the kind, a colon, and a name that the server generates.
                  type: string
                members:
                  description: The initial members, in addition to the creator. At most 1,000.
                  items:
                    type: string
                  type: array
                room:
                  description: The full room ID, for example `team:general`, instead of `kind` and `client_id`. Only your backend can set this.
                  type: string
                settings:
                  additionalProperties: false
                  description: The room's initial settings.
                  properties:
                    closed:
                      description: If true, nobody can write to the room and it is left out of conversation lists. Its history stays readable.
                      type: boolean
                      x-zero-counts: true
                    enter:
                      description: "Who may become an occupant with `room.enter`: `members` (the default), `moderators` or `everyone`. Anyone who may enter can also read the history, like a member."
                      enum:
                        - members
                        - moderators
                        - everyone
                      type: string
                    history:
                      description: "How much history a member may read: `all` (the default) or `since_join`. `since_join` hides messages from before the member joined, and later edits to those messages."
                      enum:
                        - all
                        - since_join
                      type: string
                    join:
                      description: "Who may become a member with `room.join`: `invite` (the default: nobody, members must be added), `ask` (a moderator must accept the request), `friends` (users whom a member has approved as a contact) or `everyone`."
                      enum:
                        - invite
                        - ask
                        - friends
                        - everyone
                      type: string
                    keep_bytes:
                      description: "How much history the room retains, in bytes: 1,048,576 (1 MiB) to 1,099,511,627,776 (1 TiB), or 9,007,199,254,740,991 for no limit. The oldest entries are deleted first. Defaults to 1 GiB, or to no limit if `keep_ms` has none. Only your backend can raise it above the default."
                      type: integer
                      x-zero-counts: true
                    keep_ms:
                      description: "How long the room retains its history, in milliseconds: 60,000 (1 minute) to 315,360,000,000 (10 years), or 9,007,199,254,740,991 for no limit. Defaults to 90 days. Only your backend can raise it above the default."
                      type: integer
                      x-zero-counts: true
                    lobby:
                      additionalProperties: false
                      description: The settings of a lobby, which is a room whose members have seats. A room is a lobby only if it is created with this setting.
                      properties:
                        build:
                          description: The game build that joining users must match. At most 64 bytes.
                          type: string
                        capacity:
                          description: "The number of seats, not counting spectators: 1 to 1,000. Defaults to the total capacity of `types`, or 8 without types. It cannot be lowered below the number of seats in use."
                          type: integer
                          x-zero-counts: true
                        check_ms:
                          description: "How long the ready check lasts, in milliseconds: 5,000 to 120,000. Defaults to 30,000."
                          type: integer
                          x-zero-counts: true
                        clock_ms:
                          description: "A chess clock: each player's time for the whole game, in milliseconds: 1,000 to 31,536,000,000 (365 days), or 0 (the default) for no clock. `turn_ms` still limits each move. A player whose clock runs out forfeits."
                          type: integer
                          x-zero-counts: true
                        code:
                          description: If true, the lobby has a join code, and anyone who knows the code may join.
                          type: boolean
                          x-zero-counts: true
                        conversation:
                          description: If true, the lobby appears in its members' conversation lists, with unread counts, receipts and push notifications. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created.
                          type: boolean
                          x-zero-counts: true
                        countdown_ms:
                          description: "How long the countdown lasts, in milliseconds: 0 to 60,000. Defaults to 5,000."
                          type: integer
                          x-zero-counts: true
                        empty_ms:
                          description: "How long an empty lobby exists before it ends, in milliseconds: up to 7 days, or 9,007,199,254,740,991 for no limit. Defaults to 60,000. A lobby that has never had a seat in use ends after 15 seconds, unless you set a longer time here."
                          type: integer
                          x-zero-counts: true
                        game_grace_ms:
                          description: "How long a disconnected member keeps their seat in the phases `allocating` and `in_game`, in milliseconds: 0 to 3,600,000 (1 hour), or 9,007,199,254,740,991 for no limit. Defaults to 120,000."
                          type: integer
                          x-zero-counts: true
                        grace_ms:
                          description: "How long a disconnected member keeps their seat, in milliseconds: 0 to 900,000 (15 minutes), or 9,007,199,254,740,991 for no limit. Defaults to 30,000."
                          type: integer
                          x-zero-counts: true
                        group:
                          description: The lobby's exclusive group, for example `game` or `party`. By default, a user can hold only one seat across all lobbies of a group. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created.
                          type: string
                        group_seats:
                          description: "The number of seats that a user can hold across all lobbies of the exclusive group: 1 to 100. Defaults to 1. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created."
                          type: integer
                          x-zero-counts: true
                        host_migration:
                          description: "With `server: owner`: if true, a new owner takes over the running game, and the `owner` part of the document is their checkpoint. Otherwise a change of owner ends the game."
                          type: boolean
                          x-zero-counts: true
                        increment_ms:
                          description: "The time that a move adds to its player's clock, in milliseconds: up to 2,592,000,000 (30 days). Defaults to 0."
                          type: integer
                          x-zero-counts: true
                        joinable:
                          description: If true, the members' presence shows `joinable` while the lobby is open and has a free seat, and anyone who sees that may join. Works only with a capacity of up to 100.
                          type: boolean
                          x-zero-counts: true
                        launch_ms:
                          description: "How long a game server has to attach to the lobby, in milliseconds: 5,000 to 300,000. Defaults to 30,000."
                          type: integer
                          x-zero-counts: true
                        lease_ms:
                          description: "How long a game continues without a request from the game server that the launch hook started, in milliseconds: 5,000 to 300,000. Defaults to 30,000."
                          type: integer
                          x-zero-counts: true
                        listed:
                          description: If true, the lobby and the `public` part of its document appear in `lobby.list` for its kind, and anyone may join.
                          type: boolean
                          x-zero-counts: true
                        locked:
                          description: If true, only users with a reserved seat can join. Existing members can still reconnect.
                          type: boolean
                          x-zero-counts: true
                        min_ready:
                          description: The number of players who must be ready for the game to start. 0, the default, means all players. Spectators never count.
                          type: integer
                          x-zero-counts: true
                        on_timeout:
                          description: "What happens to a player who does not move within `turn_ms`: `forfeit` (the default), or `skip`, after which the game continues with the next turn."
                          type: string
                        owner:
                          description: "How the owner is chosen. `oldest` (the default): a named successor takes over, or else the longest-seated player. `manual`: only a named successor takes over. `none`: the lobby has no owner. `server`: no member is the owner, and the game server has the owner's permissions."
                          type: string
                        owner_ms:
                          description: "How long a disconnected owner remains the owner, in milliseconds: 0 to 120,000. Defaults to 10,000."
                          type: integer
                          x-zero-counts: true
                        piles:
                          description: "The cards, roles or dice of a game with turns: at most 16 piles, with 1,000 items and 16 KiB in total. Setting this replaces the whole list."
                          items:
                            additionalProperties: false
                            description: Pile is a set of items from which the server draws at random, such as a deck of cards or the faces of a die. Everyone knows which items it starts with, but not who has drawn which.
                            properties:
                              deal:
                                description: How many items each player gets when the game starts, as far as the pile lasts. At most 200.
                                type: integer
                              items:
                                description: The items, each 1 to 64 bytes. An item can be listed more than once.
                                items:
                                  type: string
                                type: array
                              name:
                                description: "The name of the pile: 1 to 32 letters, digits, `-` or `_`."
                                type: string
                              refill:
                                description: "When drawn items return to the pile: `never` (the default), `always` (at once, as for dice) or `empty` (when the pile is empty, all items that are in no hand)."
                                enum:
                                  - never
                                  - always
                                  - empty
                                type: string
                            required:
                              - name
                              - items
                            title: Pile
                            type: object
                          type: array
                        ring:
                          description: If true, an invite rings on all of the user's devices. It stops when no seat is left for it, or when the caller gives up.
                          type: boolean
                          x-zero-counts: true
                        server:
                          description: "Where the game runs: `hook` (Muster requests a game server from `--launch-hook`), `owner` (on the owner's device) or `none`. Defaults to `hook` if a launch hook is configured, and to `none` otherwise. Only your backend can override a value set for the room's kind."
                          type: string
                        spectators:
                          description: "The number of seats of the type `spectator`: 0 to 100. Defaults to 10."
                          type: integer
                          x-zero-counts: true
                        start:
                          description: "How the game starts: `owner` (the default) waits for `lobby.start`, and `ready` starts automatically when enough players are ready."
                          type: string
                        turn_ms:
                          description: "Enables turns: how long a player has for a move, in milliseconds: 1,000 to 2,592,000,000 (30 days), or 0 (the default) for no turns. The game then runs without a server, has at most 100 players, and keeps their seats while they are disconnected."
                          type: integer
                          x-zero-counts: true
                        turn_order:
                          description: "Who moves unless a move sets `next`. `seats` (the default): one player after another, by seat number. `random`: likewise, in an order that is shuffled for each game. `together`: all players, in sealed turns."
                          type: string
                        types:
                          description: The lobby's seat types, such as teams or roles. At most 32. Setting this replaces the whole list, and members whose type was removed are assigned another one.
                          items:
                            additionalProperties: false
                            description: SeatType is a team or role in a lobby.
                            properties:
                              by:
                                description: "Who assigns this type: `self` (the default) lets members choose it, and `owner` restricts it to moderators and your backend."
                                enum:
                                  - self
                                  - owner
                                type: string
                              capacity:
                                description: The number of seats of this type.
                                type: integer
                              min:
                                description: The number of seats of this type that must be filled to start a game. Users who join without choosing a type fill these seats first.
                                type: integer
                              type:
                                description: The name of the seat type. Must match `[A-Za-z0-9._@+=-]{1,32}`. The name `spectator` is reserved.
                                type: string
                            required:
                              - type
                              - capacity
                            title: SeatType
                            type: object
                          type: array
                        unready_ms:
                          description: "How long a disconnected member stays ready, in milliseconds: 2,000 to 30,000. Defaults to 10,000."
                          type: integer
                          x-zero-counts: true
                      title: LobbySettings
                      type: object
                    max_members:
                      description: The maximum number of members, up to 100,000. Defaults to 10,000. Only your backend can raise it above the default.
                      type: integer
                      x-zero-counts: true
                    send:
                      description: "Who may send messages: `members` (the default), `moderators` or `everyone`."
                      enum:
                        - members
                        - moderators
                        - everyone
                      type: string
                    slow_ms:
                      description: "Slow mode: the minimum time between two messages from one member, in milliseconds. At most 3,600,000 (1 hour)."
                      type: integer
                      x-zero-counts: true
                    threads:
                      description: "If true, replies stay in their threads: `history` can leave them out, and they count as unread and cause push notifications only for the members who follow the thread. Defaults to false."
                      type: boolean
                      x-zero-counts: true
                    wake:
                      description: "Which messages wake the bots among the members: `mentions` (the default) or `all`. In a room of two members, all messages do."
                      enum:
                        - mentions
                        - all
                      type: string
                  title: RoomSettings
                  type: object
                switch:
                  description: If true, give up the user's other seat in the lobby's exclusive group once the new seat is taken. Otherwise such a seat causes the error `ELSEWHERE`.
                  type: boolean
                type:
                  description: For a lobby, the seat type (team) of the creator.
                  type: string
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomState"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Create a persistent room
      tags:
        - persistent rooms
      x-scopes:
        - rooms
        - lobbies
  /v1/rooms/{id}/occupants:
    get:
      description: Returns the users who are in the room now, except invisible users. The room does not have to be created first; an unused room ID returns an empty list.
      operationId: occupants
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The room ID.
          in: path
          name: id
          required: true
          schema:
            description: The room ID.
            maxLength: 128
            pattern: ^([A-Za-z0-9._@+=-]{1,32}:)?[A-Za-z0-9._@+=-]+$
            patternDescription: an ID of 1 to 128 characters from A-Z a-z 0-9 . _ @ + = -, or the ID of a persistent room
            type: string
        - description: "Pagination cursor: the last user ID of the previous page."
          explode: false
          in: query
          name: after
          schema:
            description: "Pagination cursor: the last user ID of the previous page."
            maxLength: 128
            type: string
        - description: The maximum number of occupants to return. Defaults to 500.
          explode: false
          in: query
          name: limit
          schema:
            description: The maximum number of occupants to return. Defaults to 500.
            format: int32
            maximum: 500
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OccupantsReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List a room's occupants
      tags:
        - rooms
      x-scopes:
        - presence.read
        - rooms.read
  /v1/rooms/{room}:
    delete:
      description: Removes the room's members and history. For the next 25 hours, requests for the room ID fail with EXPIRED. The operation is idempotent.
      operationId: end-room
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: "An optional idempotency key: a UUIDv7 or ULID."
          explode: false
          in: query
          name: client_id
          schema:
            description: "An optional idempotency key: a UUIDv7 or ULID."
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Delete a room permanently
      tags:
        - persistent rooms
      x-action: end-room
      x-scopes:
        - rooms
        - lobbies
    get:
      operationId: room
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomState"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get a persistent room
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
        - lobbies.read
        - moderation.read
    post:
      description: With if_ver, the update applies only if the room has not changed since that version. Otherwise it fails with CONFLICT, and the error has the current state.
      operationId: set-room
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: RoomSet updates a room's settings and document. Moderators can change the document's `public` and `members` parts. The owner can change everything except its `server` part.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                document:
                  additionalProperties: false
                  description: A JSON merge patch (RFC 7386) for each part of the document to change. A `null` value deletes its key.
                  properties:
                    members:
                      description: Visible to the room's members. At most 16 KiB.
                    owner:
                      description: Visible to the room's owner. At most 16 KiB.
                    public:
                      description: Visible to everyone who may see that the room exists. At most 2 KiB.
                    server:
                      description: Visible only to your backend. At most 16 KiB.
                  title: RoomDocument
                  type: object
                final:
                  description: "If true, the closure is final: no client can reopen, change or end the room, not even the owner. Requires `settings.closed` to be true. Only your backend can set this."
                  type: boolean
                if_epoch:
                  description: Likewise for the room's `epoch`. Set it beside `if_ver`, because a `ver` can recur after a restore from a backup, or in a new room with the same ID.
                  type: string
                if_ver:
                  description: Apply the change only if the room's `ver` still has this value. Otherwise the request fails with `CONFLICT`, and the error's `data` has the current room state.
                  type: integer
                settings:
                  additionalProperties: false
                  description: The settings to change. Omitted settings keep their values.
                  properties:
                    closed:
                      description: If true, nobody can write to the room and it is left out of conversation lists. Its history stays readable.
                      type: boolean
                      x-zero-counts: true
                    enter:
                      description: "Who may become an occupant with `room.enter`: `members` (the default), `moderators` or `everyone`. Anyone who may enter can also read the history, like a member."
                      enum:
                        - members
                        - moderators
                        - everyone
                      type: string
                    history:
                      description: "How much history a member may read: `all` (the default) or `since_join`. `since_join` hides messages from before the member joined, and later edits to those messages."
                      enum:
                        - all
                        - since_join
                      type: string
                    join:
                      description: "Who may become a member with `room.join`: `invite` (the default: nobody, members must be added), `ask` (a moderator must accept the request), `friends` (users whom a member has approved as a contact) or `everyone`."
                      enum:
                        - invite
                        - ask
                        - friends
                        - everyone
                      type: string
                    keep_bytes:
                      description: "How much history the room retains, in bytes: 1,048,576 (1 MiB) to 1,099,511,627,776 (1 TiB), or 9,007,199,254,740,991 for no limit. The oldest entries are deleted first. Defaults to 1 GiB, or to no limit if `keep_ms` has none. Only your backend can raise it above the default."
                      type: integer
                      x-zero-counts: true
                    keep_ms:
                      description: "How long the room retains its history, in milliseconds: 60,000 (1 minute) to 315,360,000,000 (10 years), or 9,007,199,254,740,991 for no limit. Defaults to 90 days. Only your backend can raise it above the default."
                      type: integer
                      x-zero-counts: true
                    lobby:
                      additionalProperties: false
                      description: The settings of a lobby, which is a room whose members have seats. A room is a lobby only if it is created with this setting.
                      properties:
                        build:
                          description: The game build that joining users must match. At most 64 bytes.
                          type: string
                        capacity:
                          description: "The number of seats, not counting spectators: 1 to 1,000. Defaults to the total capacity of `types`, or 8 without types. It cannot be lowered below the number of seats in use."
                          type: integer
                          x-zero-counts: true
                        check_ms:
                          description: "How long the ready check lasts, in milliseconds: 5,000 to 120,000. Defaults to 30,000."
                          type: integer
                          x-zero-counts: true
                        clock_ms:
                          description: "A chess clock: each player's time for the whole game, in milliseconds: 1,000 to 31,536,000,000 (365 days), or 0 (the default) for no clock. `turn_ms` still limits each move. A player whose clock runs out forfeits."
                          type: integer
                          x-zero-counts: true
                        code:
                          description: If true, the lobby has a join code, and anyone who knows the code may join.
                          type: boolean
                          x-zero-counts: true
                        conversation:
                          description: If true, the lobby appears in its members' conversation lists, with unread counts, receipts and push notifications. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created.
                          type: boolean
                          x-zero-counts: true
                        countdown_ms:
                          description: "How long the countdown lasts, in milliseconds: 0 to 60,000. Defaults to 5,000."
                          type: integer
                          x-zero-counts: true
                        empty_ms:
                          description: "How long an empty lobby exists before it ends, in milliseconds: up to 7 days, or 9,007,199,254,740,991 for no limit. Defaults to 60,000. A lobby that has never had a seat in use ends after 15 seconds, unless you set a longer time here."
                          type: integer
                          x-zero-counts: true
                        game_grace_ms:
                          description: "How long a disconnected member keeps their seat in the phases `allocating` and `in_game`, in milliseconds: 0 to 3,600,000 (1 hour), or 9,007,199,254,740,991 for no limit. Defaults to 120,000."
                          type: integer
                          x-zero-counts: true
                        grace_ms:
                          description: "How long a disconnected member keeps their seat, in milliseconds: 0 to 900,000 (15 minutes), or 9,007,199,254,740,991 for no limit. Defaults to 30,000."
                          type: integer
                          x-zero-counts: true
                        group:
                          description: The lobby's exclusive group, for example `game` or `party`. By default, a user can hold only one seat across all lobbies of a group. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created.
                          type: string
                        group_seats:
                          description: "The number of seats that a user can hold across all lobbies of the exclusive group: 1 to 100. Defaults to 1. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created."
                          type: integer
                          x-zero-counts: true
                        host_migration:
                          description: "With `server: owner`: if true, a new owner takes over the running game, and the `owner` part of the document is their checkpoint. Otherwise a change of owner ends the game."
                          type: boolean
                          x-zero-counts: true
                        increment_ms:
                          description: "The time that a move adds to its player's clock, in milliseconds: up to 2,592,000,000 (30 days). Defaults to 0."
                          type: integer
                          x-zero-counts: true
                        joinable:
                          description: If true, the members' presence shows `joinable` while the lobby is open and has a free seat, and anyone who sees that may join. Works only with a capacity of up to 100.
                          type: boolean
                          x-zero-counts: true
                        launch_ms:
                          description: "How long a game server has to attach to the lobby, in milliseconds: 5,000 to 300,000. Defaults to 30,000."
                          type: integer
                          x-zero-counts: true
                        lease_ms:
                          description: "How long a game continues without a request from the game server that the launch hook started, in milliseconds: 5,000 to 300,000. Defaults to 30,000."
                          type: integer
                          x-zero-counts: true
                        listed:
                          description: If true, the lobby and the `public` part of its document appear in `lobby.list` for its kind, and anyone may join.
                          type: boolean
                          x-zero-counts: true
                        locked:
                          description: If true, only users with a reserved seat can join. Existing members can still reconnect.
                          type: boolean
                          x-zero-counts: true
                        min_ready:
                          description: The number of players who must be ready for the game to start. 0, the default, means all players. Spectators never count.
                          type: integer
                          x-zero-counts: true
                        on_timeout:
                          description: "What happens to a player who does not move within `turn_ms`: `forfeit` (the default), or `skip`, after which the game continues with the next turn."
                          type: string
                        owner:
                          description: "How the owner is chosen. `oldest` (the default): a named successor takes over, or else the longest-seated player. `manual`: only a named successor takes over. `none`: the lobby has no owner. `server`: no member is the owner, and the game server has the owner's permissions."
                          type: string
                        owner_ms:
                          description: "How long a disconnected owner remains the owner, in milliseconds: 0 to 120,000. Defaults to 10,000."
                          type: integer
                          x-zero-counts: true
                        piles:
                          description: "The cards, roles or dice of a game with turns: at most 16 piles, with 1,000 items and 16 KiB in total. Setting this replaces the whole list."
                          items:
                            additionalProperties: false
                            description: Pile is a set of items from which the server draws at random, such as a deck of cards or the faces of a die. Everyone knows which items it starts with, but not who has drawn which.
                            properties:
                              deal:
                                description: How many items each player gets when the game starts, as far as the pile lasts. At most 200.
                                type: integer
                              items:
                                description: The items, each 1 to 64 bytes. An item can be listed more than once.
                                items:
                                  type: string
                                type: array
                              name:
                                description: "The name of the pile: 1 to 32 letters, digits, `-` or `_`."
                                type: string
                              refill:
                                description: "When drawn items return to the pile: `never` (the default), `always` (at once, as for dice) or `empty` (when the pile is empty, all items that are in no hand)."
                                enum:
                                  - never
                                  - always
                                  - empty
                                type: string
                            required:
                              - name
                              - items
                            title: Pile
                            type: object
                          type: array
                        ring:
                          description: If true, an invite rings on all of the user's devices. It stops when no seat is left for it, or when the caller gives up.
                          type: boolean
                          x-zero-counts: true
                        server:
                          description: "Where the game runs: `hook` (Muster requests a game server from `--launch-hook`), `owner` (on the owner's device) or `none`. Defaults to `hook` if a launch hook is configured, and to `none` otherwise. Only your backend can override a value set for the room's kind."
                          type: string
                        spectators:
                          description: "The number of seats of the type `spectator`: 0 to 100. Defaults to 10."
                          type: integer
                          x-zero-counts: true
                        start:
                          description: "How the game starts: `owner` (the default) waits for `lobby.start`, and `ready` starts automatically when enough players are ready."
                          type: string
                        turn_ms:
                          description: "Enables turns: how long a player has for a move, in milliseconds: 1,000 to 2,592,000,000 (30 days), or 0 (the default) for no turns. The game then runs without a server, has at most 100 players, and keeps their seats while they are disconnected."
                          type: integer
                          x-zero-counts: true
                        turn_order:
                          description: "Who moves unless a move sets `next`. `seats` (the default): one player after another, by seat number. `random`: likewise, in an order that is shuffled for each game. `together`: all players, in sealed turns."
                          type: string
                        types:
                          description: The lobby's seat types, such as teams or roles. At most 32. Setting this replaces the whole list, and members whose type was removed are assigned another one.
                          items:
                            additionalProperties: false
                            description: SeatType is a team or role in a lobby.
                            properties:
                              by:
                                description: "Who assigns this type: `self` (the default) lets members choose it, and `owner` restricts it to moderators and your backend."
                                enum:
                                  - self
                                  - owner
                                type: string
                              capacity:
                                description: The number of seats of this type.
                                type: integer
                              min:
                                description: The number of seats of this type that must be filled to start a game. Users who join without choosing a type fill these seats first.
                                type: integer
                              type:
                                description: The name of the seat type. Must match `[A-Za-z0-9._@+=-]{1,32}`. The name `spectator` is reserved.
                                type: string
                            required:
                              - type
                              - capacity
                            title: SeatType
                            type: object
                          type: array
                        unready_ms:
                          description: "How long a disconnected member stays ready, in milliseconds: 2,000 to 30,000. Defaults to 10,000."
                          type: integer
                          x-zero-counts: true
                      title: LobbySettings
                      type: object
                    max_members:
                      description: The maximum number of members, up to 100,000. Defaults to 10,000. Only your backend can raise it above the default.
                      type: integer
                      x-zero-counts: true
                    send:
                      description: "Who may send messages: `members` (the default), `moderators` or `everyone`."
                      enum:
                        - members
                        - moderators
                        - everyone
                      type: string
                    slow_ms:
                      description: "Slow mode: the minimum time between two messages from one member, in milliseconds. At most 3,600,000 (1 hour)."
                      type: integer
                      x-zero-counts: true
                    threads:
                      description: "If true, replies stay in their threads: `history` can leave them out, and they count as unread and cause push notifications only for the members who follow the thread. Defaults to false."
                      type: boolean
                      x-zero-counts: true
                    wake:
                      description: "Which messages wake the bots among the members: `mentions` (the default) or `all`. In a room of two members, all messages do."
                      enum:
                        - mentions
                        - all
                      type: string
                  title: RoomSettings
                  type: object
                term:
                  description: "For a lobby: if set, the request fails with `CONFLICT` unless this is the current owner `term`."
                  type: integer
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomState"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Update a room's settings and document
      tags:
        - persistent rooms
      x-action: close-room
      x-scopes:
        - rooms
        - lobbies
  /v1/rooms/{room}/bot/done:
    post:
      operationId: end-bot-lease
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: "BotDone ends a lease. By default, its messages count as answered. An answer that is still open ends too: as `done`, as `failed` with `retry`, or as `abandoned` with `release`. Once an answer is `done`, its messages are never given out again."
              properties:
                client_id:
                  description: An optional UUIDv7 or ULID. This command is idempotent by itself, so Muster records the ID only for a rejection.
                  type: string
                release:
                  description: If true, give the messages back at once without counting an attempt, for example because the worker shuts down.
                  type: boolean
                retry:
                  description: If true, this attempt has failed, and a worker gets the same messages again after 1, 2, 4 and then 8 seconds. After five failed attempts, the room moves on and records the event `bot.gave_up`.
                  type: boolean
                term:
                  description: The `term` of the lease.
                  type: integer
                wake_at:
                  description: When to wake the bot, in Unix milliseconds, at most a year ahead. With `retry` or `release`, the next attempt waits until then. Otherwise the bot gets a lease at that time even if there is no message. It replaces an earlier time.
                  type: integer
              required:
                - term
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Complete a bot's work, or give it back
      tags:
        - bots
      x-scopes:
        - rooms
  /v1/rooms/{room}/bot/renew:
    post:
      description: Call it in a loop while you work. It fails with EXPIRED as soon as the lease ends, for example because a member has stopped the answer.
      operationId: renew-bot-lease
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: BotRenew extends a lease by its `lease_ms`, and then waits. It fails with `EXPIRED` as soon as the lease ends. As for every request with the `term` of such a lease, the error's `data.reason` is `done`, `returned`, `stopped`, `expired`, `denied` (the bot can no longer send to the room) or `replaced` (there has been a later lease).
              properties:
                client_id:
                  description: An optional UUIDv7 or ULID. This command is idempotent by itself, so Muster records the ID only for a rejection.
                  type: string
                term:
                  description: The `term` of the lease.
                  type: integer
                wait_ms:
                  description: How long to wait for the lease to end, in milliseconds. At most a third of `lease_ms`, and at most 10,000. Defaults to that maximum, so you can renew in a loop without a pause.
                  type: integer
                  x-zero-counts: true
              required:
                - term
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.BotRenewReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Renew a bot's lease, and wait for it to end
      tags:
        - bots
      x-scopes:
        - rooms
  /v1/rooms/{room}/casts:
    post:
      description: A cast is not stored. Each occupant receives it at most once.
      operationId: cast
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent or ephemeral room.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent or ephemeral room.
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: Cast sends transient data, such as a cursor position or game state, to the current occupants of a room. A cast is not stored and is delivered at most once. Casts are the first thing that the server drops for a slow client. In an ephemeral room, the sender must be an occupant. Casts have their own rate limit, so they never use up that of other commands.
              properties:
                body:
                  description: "The data to send: any JSON value of at most 1 KiB, or 8 KiB with `to`."
                key:
                  description: The topic of the cast. At most 32 bytes. For a slow client, the server keeps only the latest cast for each sender and key. So does an SDK while casts wait to be sent.
                  type: string
                only:
                  additionalProperties: false
                  description: Send the cast only to these occupants. Such a cast never replaces an earlier one. Cannot be combined with `to`.
                  properties:
                    owner:
                      description: If true, the current owner of the room. In a lobby, that is the host.
                      type: boolean
                    type:
                      description: In a lobby, a seat type such as a team or `spectator`. It selects the members who have such a seat now.
                      type: string
                    users:
                      description: User IDs. At most 256.
                      items:
                        type: string
                      type: array
                  title: Recipients
                  type: object
                term:
                  description: "For a lobby: cast as its host. The request fails with `CONFLICT` unless this is the current owner `term`, and with `PERMISSION_DENIED` unless the caller is the owner. For a bot: the `term` of its lease, as in `send`."
                  type: integer
                to:
                  description: Send the cast only to this occupant. Such a cast never replaces an earlier one.
                  type: string
              required:
                - body
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Send transient data to a room's occupants
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/rooms/{room}/clear:
    post:
      description: The other members keep their history.
      operationId: clear-room
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: RoomClear permanently hides a room's history from the user, on all of their devices, and marks it as read. The other members keep their history.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                offset:
                  description: The offset of the last entry to hide. Defaults to the latest entry.
                  type: integer
              type: object
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.Conversation"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Clear a room's history for one user
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/rooms/{room}/explain:
    get:
      description: Returns the lobby's node, seats, invites and waitlist, and its last 500 changes with the cause of each. The response is for debugging, and its fields can change.
      operationId: explain-lobby
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The lobby's room ID, for example game:7.
          in: path
          name: room
          required: true
          schema:
            description: The lobby's room ID, for example game:7.
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                description: Any JSON value
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Explain a lobby's state
      tags:
        - lobbies
      x-scopes:
        - lobbies.read
  /v1/rooms/{room}/invites:
    post:
      description: Muster notifies the users through their outboxes.
      operationId: invite
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: LobbyInvite invites users to a lobby and notifies them through their outboxes. An invite lets a user join once, regardless of the `join` setting. Moderators can always invite. If `join` is `everyone` or `friends`, any member can invite, but without `hold` or `end`.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                critical:
                  description: "In a lobby with the setting `ring`: if true, send the push notification even during do-not-disturb and quiet hours. Only your backend can set this."
                  type: boolean
                end:
                  description: If true, revoke the users' invites instead.
                  type: boolean
                hold:
                  description: If true, also reserve seats until the invites expire. The request fails with `FULL` unless there is a seat for every user.
                  type: boolean
                ttl_ms:
                  description: "How long the invites are valid, in milliseconds: 10,000 (10 seconds) to 604,800,000 (7 days). Defaults to 600,000 (10 minutes)."
                  type: integer
                type:
                  description: The seat type that the users are invited to. If absent, they choose when they join.
                  type: string
                users:
                  description: The users to invite. At most 64. As in `room.add`, users who do not allow the caller to add them are skipped.
                  items:
                    type: string
                  type: array
              required:
                - users
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Invite users or revoke invites
      tags:
        - lobbies
      x-scopes:
        - lobbies
  /v1/rooms/{room}/join:
    post:
      description: The room's log records that the user joined, not that they were added.
      operationId: join-room
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: RoomJoin makes the user a member of a room, if its settings allow it. A session that joins or creates a lobby also enters it.
              properties:
                build:
                  description: The client's game build. If the lobby requires a different build, the request fails with `WRONG_BUILD`.
                  type: string
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                code:
                  description: Join the lobby that has this join code, instead of naming a `room`. Pass the code as the user typed it.
                  type: string
                data:
                  additionalProperties: false
                  description: For a lobby, the user's member data.
                  properties:
                    match:
                      additionalProperties: false
                      description: In a party, this user's own matchmaking preferences. They replace the earlier ones, and apply to the party's tickets, including those that are already waiting.
                      properties:
                        attributes:
                          description: The user's attributes, as a JSON object of strings and numbers. A pool uses only those that a client can set.
                        regions:
                          description: The user's latency to each region in milliseconds, for example `{"eu":35.5}`.
                        roles:
                          description: The roles that the user accepts, most preferred first. Without any, they accept every role.
                          items:
                            type: string
                          type: array
                      title: MatchPreferences
                      type: object
                    public:
                      description: A merge patch for the data that all members can see.
                    self:
                      description: A merge patch for the data that only this user can see.
                  title: MemberData
                  type: object
                friend:
                  description: Join the lobby of this user, instead of naming a `room`. Their presence must show `joinable`.
                  type: string
                others:
                  additionalProperties: false
                  description: A lobby query for alternatives. If the lobby is full, locked or gone, the error's `lobbies` field has results of this query.
                  properties:
                    after:
                      description: "The pagination cursor: the `next` value of the previous page."
                      type: string
                    end:
                      description: If true, cancel the subscription that `watch` names.
                      type: boolean
                    filters:
                      description: The conditions that a lobby must meet, all at once. At most 10.
                      items:
                        additionalProperties: false
                        description: LobbyFilter is a condition that a listed lobby must meet.
                        properties:
                          key:
                            description: "The property to compare: `room`, `created_at`, `capacity`, `taken`, `free`, `phase`, `build`, `free.TYPE` (free seats of one type) or `public.NAME` (a field of the public document; separate nested names with dots)."
                            type: string
                          op:
                            description: "The operator: `=` (the default), `!=`, `<`, `<=`, `>`, `>=`, `in` (the property is in the given array), `prefix` (the property starts with the value) or `has` (the property is an array that contains the value)."
                            type: string
                          value:
                            description: "The value to compare with: a number, a string, a boolean, or an array of these. At most 1 KiB."
                        required:
                          - key
                          - value
                        title: LobbyFilter
                        type: object
                      type: array
                    full:
                      description: If true, include lobbies that have no free seat for a player.
                      type: boolean
                    kind:
                      description: The room kind to list. Required unless `end` is set.
                      type: string
                    limit:
                      description: The maximum number of lobbies to return. At most 200; defaults to 50.
                      type: integer
                    locked:
                      description: If true, include locked lobbies.
                      type: boolean
                    running:
                      description: If true, include lobbies whose game has started.
                      type: boolean
                    sort:
                      description: Up to 3 properties to sort by, named like the `key` of a filter. Prefix one with `-` for descending order. Ties go to the oldest lobby.
                      items:
                        type: string
                      type: array
                    watch:
                      description: Subscribe to this page under a name of your choice, at most 64 bytes. Until the socket closes, the server pushes the page whenever it changes, at most once per second. Reusing a name replaces that subscription. A session can have up to 8.
                      type: string
                  title: LobbyList
                  type: object
                party:
                  description: "The room ID of a party that joins together: either all of its members get seats or none does. A party is a lobby that has an exclusive group, and the user must own it."
                  type: string
                quick:
                  additionalProperties: false
                  description: Join any suitable listed lobby, instead of naming a `room`. Requires a `client_id` that is at most 9 minutes old.
                  properties:
                    create:
                      additionalProperties: false
                      description: The lobby to create if none is suitable. The new lobby is listed and must pass the filters.
                      properties:
                        document:
                          additionalProperties: false
                          description: The new lobby's initial document.
                          properties:
                            members:
                              description: Visible to the room's members. At most 16 KiB.
                            owner:
                              description: Visible to the room's owner. At most 16 KiB.
                            public:
                              description: Visible to everyone who may see that the room exists. At most 2 KiB.
                            server:
                              description: Visible only to your backend. At most 16 KiB.
                          title: RoomDocument
                          type: object
                        settings:
                          additionalProperties: false
                          description: The new lobby's room settings. It is always listed, so `lobby.listed` cannot be false.
                          properties:
                            closed:
                              description: If true, nobody can write to the room and it is left out of conversation lists. Its history stays readable.
                              type: boolean
                              x-zero-counts: true
                            enter:
                              description: "Who may become an occupant with `room.enter`: `members` (the default), `moderators` or `everyone`. Anyone who may enter can also read the history, like a member."
                              enum:
                                - members
                                - moderators
                                - everyone
                              type: string
                            history:
                              description: "How much history a member may read: `all` (the default) or `since_join`. `since_join` hides messages from before the member joined, and later edits to those messages."
                              enum:
                                - all
                                - since_join
                              type: string
                            join:
                              description: "Who may become a member with `room.join`: `invite` (the default: nobody, members must be added), `ask` (a moderator must accept the request), `friends` (users whom a member has approved as a contact) or `everyone`."
                              enum:
                                - invite
                                - ask
                                - friends
                                - everyone
                              type: string
                            keep_bytes:
                              description: "How much history the room retains, in bytes: 1,048,576 (1 MiB) to 1,099,511,627,776 (1 TiB), or 9,007,199,254,740,991 for no limit. The oldest entries are deleted first. Defaults to 1 GiB, or to no limit if `keep_ms` has none. Only your backend can raise it above the default."
                              type: integer
                              x-zero-counts: true
                            keep_ms:
                              description: "How long the room retains its history, in milliseconds: 60,000 (1 minute) to 315,360,000,000 (10 years), or 9,007,199,254,740,991 for no limit. Defaults to 90 days. Only your backend can raise it above the default."
                              type: integer
                              x-zero-counts: true
                            lobby:
                              additionalProperties: false
                              description: The settings of a lobby, which is a room whose members have seats. A room is a lobby only if it is created with this setting.
                              properties:
                                build:
                                  description: The game build that joining users must match. At most 64 bytes.
                                  type: string
                                capacity:
                                  description: "The number of seats, not counting spectators: 1 to 1,000. Defaults to the total capacity of `types`, or 8 without types. It cannot be lowered below the number of seats in use."
                                  type: integer
                                  x-zero-counts: true
                                check_ms:
                                  description: "How long the ready check lasts, in milliseconds: 5,000 to 120,000. Defaults to 30,000."
                                  type: integer
                                  x-zero-counts: true
                                clock_ms:
                                  description: "A chess clock: each player's time for the whole game, in milliseconds: 1,000 to 31,536,000,000 (365 days), or 0 (the default) for no clock. `turn_ms` still limits each move. A player whose clock runs out forfeits."
                                  type: integer
                                  x-zero-counts: true
                                code:
                                  description: If true, the lobby has a join code, and anyone who knows the code may join.
                                  type: boolean
                                  x-zero-counts: true
                                conversation:
                                  description: If true, the lobby appears in its members' conversation lists, with unread counts, receipts and push notifications. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created.
                                  type: boolean
                                  x-zero-counts: true
                                countdown_ms:
                                  description: "How long the countdown lasts, in milliseconds: 0 to 60,000. Defaults to 5,000."
                                  type: integer
                                  x-zero-counts: true
                                empty_ms:
                                  description: "How long an empty lobby exists before it ends, in milliseconds: up to 7 days, or 9,007,199,254,740,991 for no limit. Defaults to 60,000. A lobby that has never had a seat in use ends after 15 seconds, unless you set a longer time here."
                                  type: integer
                                  x-zero-counts: true
                                game_grace_ms:
                                  description: "How long a disconnected member keeps their seat in the phases `allocating` and `in_game`, in milliseconds: 0 to 3,600,000 (1 hour), or 9,007,199,254,740,991 for no limit. Defaults to 120,000."
                                  type: integer
                                  x-zero-counts: true
                                grace_ms:
                                  description: "How long a disconnected member keeps their seat, in milliseconds: 0 to 900,000 (15 minutes), or 9,007,199,254,740,991 for no limit. Defaults to 30,000."
                                  type: integer
                                  x-zero-counts: true
                                group:
                                  description: The lobby's exclusive group, for example `game` or `party`. By default, a user can hold only one seat across all lobbies of a group. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created.
                                  type: string
                                group_seats:
                                  description: "The number of seats that a user can hold across all lobbies of the exclusive group: 1 to 100. Defaults to 1. Only your backend or the defaults of the room's kind can set this, and only when the lobby is created."
                                  type: integer
                                  x-zero-counts: true
                                host_migration:
                                  description: "With `server: owner`: if true, a new owner takes over the running game, and the `owner` part of the document is their checkpoint. Otherwise a change of owner ends the game."
                                  type: boolean
                                  x-zero-counts: true
                                increment_ms:
                                  description: "The time that a move adds to its player's clock, in milliseconds: up to 2,592,000,000 (30 days). Defaults to 0."
                                  type: integer
                                  x-zero-counts: true
                                joinable:
                                  description: If true, the members' presence shows `joinable` while the lobby is open and has a free seat, and anyone who sees that may join. Works only with a capacity of up to 100.
                                  type: boolean
                                  x-zero-counts: true
                                launch_ms:
                                  description: "How long a game server has to attach to the lobby, in milliseconds: 5,000 to 300,000. Defaults to 30,000."
                                  type: integer
                                  x-zero-counts: true
                                lease_ms:
                                  description: "How long a game continues without a request from the game server that the launch hook started, in milliseconds: 5,000 to 300,000. Defaults to 30,000."
                                  type: integer
                                  x-zero-counts: true
                                listed:
                                  description: If true, the lobby and the `public` part of its document appear in `lobby.list` for its kind, and anyone may join.
                                  type: boolean
                                  x-zero-counts: true
                                locked:
                                  description: If true, only users with a reserved seat can join. Existing members can still reconnect.
                                  type: boolean
                                  x-zero-counts: true
                                min_ready:
                                  description: The number of players who must be ready for the game to start. 0, the default, means all players. Spectators never count.
                                  type: integer
                                  x-zero-counts: true
                                on_timeout:
                                  description: "What happens to a player who does not move within `turn_ms`: `forfeit` (the default), or `skip`, after which the game continues with the next turn."
                                  type: string
                                owner:
                                  description: "How the owner is chosen. `oldest` (the default): a named successor takes over, or else the longest-seated player. `manual`: only a named successor takes over. `none`: the lobby has no owner. `server`: no member is the owner, and the game server has the owner's permissions."
                                  type: string
                                owner_ms:
                                  description: "How long a disconnected owner remains the owner, in milliseconds: 0 to 120,000. Defaults to 10,000."
                                  type: integer
                                  x-zero-counts: true
                                piles:
                                  description: "The cards, roles or dice of a game with turns: at most 16 piles, with 1,000 items and 16 KiB in total. Setting this replaces the whole list."
                                  items:
                                    additionalProperties: false
                                    description: Pile is a set of items from which the server draws at random, such as a deck of cards or the faces of a die. Everyone knows which items it starts with, but not who has drawn which.
                                    properties:
                                      deal:
                                        description: How many items each player gets when the game starts, as far as the pile lasts. At most 200.
                                        type: integer
                                      items:
                                        description: The items, each 1 to 64 bytes. An item can be listed more than once.
                                        items:
                                          type: string
                                        type: array
                                      name:
                                        description: "The name of the pile: 1 to 32 letters, digits, `-` or `_`."
                                        type: string
                                      refill:
                                        description: "When drawn items return to the pile: `never` (the default), `always` (at once, as for dice) or `empty` (when the pile is empty, all items that are in no hand)."
                                        enum:
                                          - never
                                          - always
                                          - empty
                                        type: string
                                    required:
                                      - name
                                      - items
                                    title: Pile
                                    type: object
                                  type: array
                                ring:
                                  description: If true, an invite rings on all of the user's devices. It stops when no seat is left for it, or when the caller gives up.
                                  type: boolean
                                  x-zero-counts: true
                                server:
                                  description: "Where the game runs: `hook` (Muster requests a game server from `--launch-hook`), `owner` (on the owner's device) or `none`. Defaults to `hook` if a launch hook is configured, and to `none` otherwise. Only your backend can override a value set for the room's kind."
                                  type: string
                                spectators:
                                  description: "The number of seats of the type `spectator`: 0 to 100. Defaults to 10."
                                  type: integer
                                  x-zero-counts: true
                                start:
                                  description: "How the game starts: `owner` (the default) waits for `lobby.start`, and `ready` starts automatically when enough players are ready."
                                  type: string
                                turn_ms:
                                  description: "Enables turns: how long a player has for a move, in milliseconds: 1,000 to 2,592,000,000 (30 days), or 0 (the default) for no turns. The game then runs without a server, has at most 100 players, and keeps their seats while they are disconnected."
                                  type: integer
                                  x-zero-counts: true
                                turn_order:
                                  description: "Who moves unless a move sets `next`. `seats` (the default): one player after another, by seat number. `random`: likewise, in an order that is shuffled for each game. `together`: all players, in sealed turns."
                                  type: string
                                types:
                                  description: The lobby's seat types, such as teams or roles. At most 32. Setting this replaces the whole list, and members whose type was removed are assigned another one.
                                  items:
                                    additionalProperties: false
                                    description: SeatType is a team or role in a lobby.
                                    properties:
                                      by:
                                        description: "Who assigns this type: `self` (the default) lets members choose it, and `owner` restricts it to moderators and your backend."
                                        enum:
                                          - self
                                          - owner
                                        type: string
                                      capacity:
                                        description: The number of seats of this type.
                                        type: integer
                                      min:
                                        description: The number of seats of this type that must be filled to start a game. Users who join without choosing a type fill these seats first.
                                        type: integer
                                      type:
                                        description: The name of the seat type. Must match `[A-Za-z0-9._@+=-]{1,32}`. The name `spectator` is reserved.
                                        type: string
                                    required:
                                      - type
                                      - capacity
                                    title: SeatType
                                    type: object
                                  type: array
                                unready_ms:
                                  description: "How long a disconnected member stays ready, in milliseconds: 2,000 to 30,000. Defaults to 10,000."
                                  type: integer
                                  x-zero-counts: true
                              title: LobbySettings
                              type: object
                            max_members:
                              description: The maximum number of members, up to 100,000. Defaults to 10,000. Only your backend can raise it above the default.
                              type: integer
                              x-zero-counts: true
                            send:
                              description: "Who may send messages: `members` (the default), `moderators` or `everyone`."
                              enum:
                                - members
                                - moderators
                                - everyone
                              type: string
                            slow_ms:
                              description: "Slow mode: the minimum time between two messages from one member, in milliseconds. At most 3,600,000 (1 hour)."
                              type: integer
                              x-zero-counts: true
                            threads:
                              description: "If true, replies stay in their threads: `history` can leave them out, and they count as unread and cause push notifications only for the members who follow the thread. Defaults to false."
                              type: boolean
                              x-zero-counts: true
                            wake:
                              description: "Which messages wake the bots among the members: `mentions` (the default) or `all`. In a room of two members, all messages do."
                              enum:
                                - mentions
                                - all
                              type: string
                          title: RoomSettings
                          type: object
                      title: NewLobby
                      type: object
                    filters:
                      description: The conditions that a lobby must meet, all at once. At most 10.
                      items:
                        additionalProperties: false
                        description: LobbyFilter is a condition that a listed lobby must meet.
                        properties:
                          key:
                            description: "The property to compare: `room`, `created_at`, `capacity`, `taken`, `free`, `phase`, `build`, `free.TYPE` (free seats of one type) or `public.NAME` (a field of the public document; separate nested names with dots)."
                            type: string
                          op:
                            description: "The operator: `=` (the default), `!=`, `<`, `<=`, `>`, `>=`, `in` (the property is in the given array), `prefix` (the property starts with the value) or `has` (the property is an array that contains the value)."
                            type: string
                          value:
                            description: "The value to compare with: a number, a string, a boolean, or an array of these. At most 1 KiB."
                        required:
                          - key
                          - value
                        title: LobbyFilter
                        type: object
                      type: array
                    kind:
                      description: The room kind to search.
                      type: string
                    sort:
                      description: Up to 3 properties to sort by, named like the `key` of a filter. Prefix one with `-` for descending order. Ties go to the oldest lobby.
                      items:
                        type: string
                      type: array
                  required:
                    - kind
                  title: QuickJoin
                  type: object
                switch:
                  description: If true, give up the user's other seat in the lobby's exclusive group once the new seat is taken. Otherwise such a seat causes the error `ELSEWHERE`.
                  type: boolean
                type:
                  description: For a lobby, the seat type to take, or `spectator`. Defaults to the emptiest type that the user may choose. A user who already has a seat, a reservation or an invite with a type keeps that type.
                  type: string
                wait:
                  description: If the lobby is full, join its waitlist instead of failing with `FULL`. The reply's `place` is the user's position, which expires 10 minutes after the last such request. When the user's turn comes, Muster reserves a seat for 15 seconds and notifies them through their outbox. They must then join again with a new `client_id`. During a game, the user waits for backfill or for the end of the game.
                  type: boolean
              type: object
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomState"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Join a room as a user
      tags:
        - persistent rooms
      x-scopes:
        - rooms
        - lobbies
  /v1/rooms/{room}/members:
    get:
      operationId: members
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: "Pagination cursor: the last user ID of the previous page."
          explode: false
          in: query
          name: after
          schema:
            description: "Pagination cursor: the last user ID of the previous page."
            maxLength: 128
            type: string
        - description: The maximum number of members to return.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: The maximum number of members to return.
            format: int32
            maximum: 1000
            minimum: 0
            type: integer
        - description: If true, list banned users instead.
          explode: false
          in: query
          name: banned
          schema:
            description: If true, list banned users instead.
            type: boolean
        - description: If true, list the users who have asked to join instead.
          explode: false
          in: query
          name: asking
          schema:
            description: If true, list the users who have asked to join instead.
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomMembersReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List a room's members
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
        - lobbies.read
        - moderation.read
    post:
      operationId: add-members
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: RoomAdd adds members to a room or changes their roles, and lifts any ban on them. Moderators can add members; only the owner can assign roles. A user is skipped if a block or their `add` privacy rule forbids it, or if they have too many conversations. If the room reaches `max_members`, the users who fit are added and the error lists the rest. Only your backend can add members to a closed room, or add a user whose ban is final.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                role:
                  description: "The role to assign: `member`, `moderator` or `owner`. If absent, new members get the role `member` and existing members keep theirs. A room has one owner, so assigning `owner` makes the previous owner a moderator."
                  enum:
                    - member
                    - moderator
                    - owner
                  type: string
                users:
                  description: The users to add or update. At most 1,000.
                  items:
                    description: An invalid item gets an error in its own result and does not fail the request.
                    type: string
                  maxItems: 1000
                  type: array
              required:
                - users
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                additionalProperties: true
                description: RoomState is the state of a persistent room, as the requesting user may see it.
                properties:
                  asking:
                    description: True if the user has asked to join and no moderator has decided yet.
                    type: boolean
                  began:
                    description: The offset at which the current epoch began. Treat a higher offset from an earlier epoch as this offset.
                    type: integer
                  closed_final:
                    description: True if the room is closed and only your backend can reopen it.
                    type: boolean
                  count:
                    description: The number of messages sent up to `head`. It never decreases.
                    type: integer
                  document:
                    $ref: "#/components/schemas/muster.v1.RoomDocument"
                    description: The parts of the room's document that the user may see.
                  epoch:
                    description: "The epoch of the room's log: 16 hexadecimal digits. It changes only if part of the history was lost, and a later epoch is greater."
                    type: string
                  existed:
                    description: True if the user already had this membership, waitlist position or request to join before the request. A join that takes a reserved seat creates a membership. Returned only by `room.join`, and a retry returns the same value.
                    type: boolean
                  game:
                    $ref: "#/components/schemas/muster.v1.Game"
                    description: For a lobby with turns, its current or last game as of `head`. Returned to everyone who may read the log.
                  head:
                    description: The offset of the latest entry in the room's log.
                    type: integer
                  lobby:
                    $ref: "#/components/schemas/muster.v1.Lobby"
                    description: For a lobby, its state as of `head`. Returned to members and to your backend.
                  match:
                    $ref: "#/components/schemas/muster.v1.MatchDetails"
                    description: For a lobby that matchmaking created, the attributes and parties of its players. Returned only to your backend, the launch hook and the game server.
                  members:
                    description: The number of members.
                    type: integer
                  muted_until:
                    description: When the user may write again, in Unix milliseconds, if they are muted.
                    type: integer
                  place:
                    description: For a lobby, the user's position on the waitlist. 1 means that the user is next.
                    type: integer
                  results:
                    description: One result for each user in the request.
                    items:
                      $ref: "#/components/schemas/Result"
                    type: array
                  role:
                    description: "The user's role: `member`, `moderator` or `owner`. Absent if the user is not a member."
                    enum:
                      - member
                      - moderator
                      - owner
                    type: string
                  room:
                    description: The room ID.
                    type: string
                  self:
                    description: For a lobby, the private part of the user's member data.
                  settings:
                    $ref: "#/components/schemas/muster.v1.RoomSettings"
                    description: The room's settings.
                  ver:
                    description: The offset of the log entry that created the room or last changed its settings or document. Pass it as `if_ver` to `room.set`.
                    type: integer
                  working:
                    description: The bots that are answering, or have yet to answer a message. `room.stop` stops them. A `stale` push for `room.get` reports each change.
                    items:
                      type: string
                    type: array
                required:
                  - room
                type: object
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Add members or change their roles
      tags:
        - persistent rooms
      x-scopes:
        - rooms
        - lobbies
  /v1/rooms/{room}/members/mute:
    post:
      operationId: mute-members
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: RoomMute prevents members from writing for a time, even if they leave and rejoin. Anyone who may remove a member may also mute them.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                final:
                  description: "If true, the mute is final: no client can lift or change it, not even the owner. Requires `until`. Only your backend can set this."
                  type: boolean
                until:
                  description: When the members may write again, in Unix milliseconds. If absent, they are unmuted now.
                  type: integer
                users:
                  description: The members to mute. At most 1,000.
                  items:
                    description: An invalid item gets an error in its own result and does not fail the request.
                    type: string
                  maxItems: 1000
                  type: array
              required:
                - users
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Results"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Mute or unmute members
      tags:
        - persistent rooms
      x-action: mute-members
      x-scopes:
        - rooms
        - moderation
  /v1/rooms/{room}/members/remove:
    post:
      description: The users leave the room immediately and can no longer read it.
      operationId: remove-members
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: RoomRemove removes or bans members, and declines requests to join. Moderators can remove only users whose role is `member`.
              properties:
                ban:
                  description: If true, the users cannot join again, whether or not they were members. If false, any existing ban on them is lifted.
                  type: boolean
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                final:
                  description: "If true, the ban is final: no client can lift or change it, not even the owner. Requires `ban`. Only your backend can set this."
                  type: boolean
                term:
                  description: "For a lobby: if set, the request fails with `CONFLICT` unless this is the current owner `term`."
                  type: integer
                until:
                  description: When the ban ends, in Unix milliseconds. If absent, the ban is permanent.
                  type: integer
                users:
                  description: The users to remove. At most 1,000.
                  items:
                    description: An invalid item gets an error in its own result and does not fail the request.
                    type: string
                  maxItems: 1000
                  type: array
              required:
                - users
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                additionalProperties: true
                description: RoomState is the state of a persistent room, as the requesting user may see it.
                properties:
                  asking:
                    description: True if the user has asked to join and no moderator has decided yet.
                    type: boolean
                  began:
                    description: The offset at which the current epoch began. Treat a higher offset from an earlier epoch as this offset.
                    type: integer
                  closed_final:
                    description: True if the room is closed and only your backend can reopen it.
                    type: boolean
                  count:
                    description: The number of messages sent up to `head`. It never decreases.
                    type: integer
                  document:
                    $ref: "#/components/schemas/muster.v1.RoomDocument"
                    description: The parts of the room's document that the user may see.
                  epoch:
                    description: "The epoch of the room's log: 16 hexadecimal digits. It changes only if part of the history was lost, and a later epoch is greater."
                    type: string
                  existed:
                    description: True if the user already had this membership, waitlist position or request to join before the request. A join that takes a reserved seat creates a membership. Returned only by `room.join`, and a retry returns the same value.
                    type: boolean
                  game:
                    $ref: "#/components/schemas/muster.v1.Game"
                    description: For a lobby with turns, its current or last game as of `head`. Returned to everyone who may read the log.
                  head:
                    description: The offset of the latest entry in the room's log.
                    type: integer
                  lobby:
                    $ref: "#/components/schemas/muster.v1.Lobby"
                    description: For a lobby, its state as of `head`. Returned to members and to your backend.
                  match:
                    $ref: "#/components/schemas/muster.v1.MatchDetails"
                    description: For a lobby that matchmaking created, the attributes and parties of its players. Returned only to your backend, the launch hook and the game server.
                  members:
                    description: The number of members.
                    type: integer
                  muted_until:
                    description: When the user may write again, in Unix milliseconds, if they are muted.
                    type: integer
                  place:
                    description: For a lobby, the user's position on the waitlist. 1 means that the user is next.
                    type: integer
                  results:
                    description: One result for each user in the request.
                    items:
                      $ref: "#/components/schemas/Result"
                    type: array
                  role:
                    description: "The user's role: `member`, `moderator` or `owner`. Absent if the user is not a member."
                    enum:
                      - member
                      - moderator
                      - owner
                    type: string
                  room:
                    description: The room ID.
                    type: string
                  self:
                    description: For a lobby, the private part of the user's member data.
                  settings:
                    $ref: "#/components/schemas/muster.v1.RoomSettings"
                    description: The room's settings.
                  ver:
                    description: The offset of the log entry that created the room or last changed its settings or document. Pass it as `if_ver` to `room.set`.
                    type: integer
                  working:
                    description: The bots that are answering, or have yet to answer a message. `room.stop` stops them. A `stale` push for `room.get` reports each change.
                    items:
                      type: string
                    type: array
                required:
                  - room
                type: object
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Remove or ban members
      tags:
        - persistent rooms
      x-action: remove-members
      x-scopes:
        - rooms
        - lobbies
        - moderation
  /v1/rooms/{room}/messages:
    get:
      operationId: history
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: Return the entries after this offset, oldest first.
          explode: false
          in: query
          name: after
          schema:
            description: Return the entries after this offset, oldest first.
            format: int64
            minimum: 0
            type: integer
        - description: Return the entries before this offset.
          explode: false
          in: query
          name: before
          schema:
            description: Return the entries before this offset.
            format: int64
            minimum: 0
            type: integer
        - description: The maximum number of entries to return.
          explode: false
          in: query
          name: limit
          schema:
            default: 50
            description: The maximum number of entries to return.
            format: int32
            maximum: 100
            minimum: 0
            type: integer
        - description: Return only the replies to the message at this offset.
          explode: false
          in: query
          name: reply_to
          schema:
            description: Return only the replies to the message at this offset.
            format: int64
            minimum: 0
            type: integer
        - description: If true, start at the oldest retained entry.
          explode: false
          in: query
          name: oldest
          schema:
            description: If true, start at the oldest retained entry.
            type: boolean
        - description: "Open the history at this time, in Unix milliseconds: return the entries from the first one at or after it, oldest first."
          explode: false
          in: query
          name: at
          schema:
            description: "Open the history at this time, in Unix milliseconds: return the entries from the first one at or after it, oldest first."
            format: int64
            minimum: 0
            type: integer
        - description: If true, return only messages, and skip all other entries.
          explode: false
          in: query
          name: messages_only
          schema:
            description: If true, return only messages, and skip all other entries.
            type: boolean
        - description: If true, return only messages, and in a room with the setting threads, leave out the replies that lack in_room. It works with after, before and at.
          explode: false
          in: query
          name: top_level
          schema:
            description: If true, return only messages, and in a room with the setting threads, leave out the replies that lack in_room. It works with after, before and at.
            type: boolean
        - description: Return only the message at this offset and its replies. It works with after, before and at.
          explode: false
          in: query
          name: thread
          schema:
            description: Return only the message at this offset and its replies. It works with after, before and at.
            format: int64
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.HistoryReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List a room's message history
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
        - moderation.read
    post:
      description: A successful response means that the message is durably stored. After MOVING or NOT_READY the outcome is unknown, so retry with the same client_id.
      operationId: send
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: Send sends a message to a persistent room. A successful reply means that the message is durably stored.
              properties:
                body:
                  description: "The message content: any JSON value of at most 16 KiB."
                client_id:
                  description: "An idempotency key: a UUIDv7 or ULID, generated from the server's time when you first send the message. Repeating it within 24 hours does not create a second message. An ID whose timestamp is more than 24 hours old or more than 10 minutes ahead fails with `ID_EXPIRED`."
                  type: string
                done:
                  additionalProperties: false
                  description: "With `term`: also end the lease in the same write, as `bot.done` does. Cannot be combined with `open`."
                  properties:
                    release:
                      description: If true, give the messages back at once without counting an attempt, for example because the worker shuts down.
                      type: boolean
                    retry:
                      description: If true, this attempt has failed, and a worker gets the same messages again after 1, 2, 4 and then 8 seconds. After five failed attempts, the room moves on and records the event `bot.gave_up`.
                      type: boolean
                    wake_at:
                      description: When to wake the bot, in Unix milliseconds, at most a year ahead. With `retry` or `release`, the next attempt waits until then. Otherwise the bot gets a lease at that time even if there is no message. It replaces an earlier time.
                      type: integer
                  title: BotResult
                  type: object
                due:
                  description: Schedule the message for this time, in Unix milliseconds, at most a year ahead. The room must be one of the user's conversations. Manage scheduled messages with the `scheduled` command.
                  type: integer
                files:
                  description: The IDs of up to 10 files to attach. The sender must have uploaded each to this room (see `upload`), and can attach it to only one message.
                  items:
                    type: string
                  type: array
                forward:
                  additionalProperties: false
                  description: "Forward a message that the sender can read with `history`: Muster attaches copies of its files, which belong to the sender. Repeat its `body` and `preview` yourself. The new message does not refer to the original or its author. Cannot be combined with `files`."
                  properties:
                    epoch:
                      description: The epoch of that room's log in which you saw `offset`. If a restore has lost that message, the command fails instead of forwarding another one with the same offset.
                      type: string
                    offset:
                      description: The offset of the message.
                      type: integer
                    room:
                      description: The ID of the message's room. For a direct room, you can set `user` instead.
                      type: string
                    user:
                      description: Use the direct room with this user, instead of naming a `room`.
                      type: string
                  required:
                    - offset
                  title: Forward
                  type: object
                in_room:
                  description: With `reply_to`, also show the reply in the room, where it counts as unread for all members. It has an effect only in a room with the setting `threads`.
                  type: boolean
                mentions:
                  description: The members that the message mentions. At most 50; users who are not members are dropped. The value `room` mentions all members. In a room of more than 100 members, only moderators can use it.
                  items:
                    type: string
                  type: array
                only:
                  additionalProperties: false
                  description: Make the message private. Only these members, the sender, your backend and the game server can read it, and other readers receive an entry without content. It does not count as unread, causes no push notification and joins no thread. Not allowed in a direct room.
                  properties:
                    owner:
                      description: If true, the current owner of the room. In a lobby, that is the host.
                      type: boolean
                    type:
                      description: In a lobby, a seat type such as a team or `spectator`. It selects the members who have such a seat now.
                      type: string
                    users:
                      description: User IDs. At most 256.
                      items:
                        type: string
                      type: array
                  title: Recipients
                  type: object
                open:
                  description: If true, start a streamed message. It has a `text` in addition to its body, which you extend with `append`. A room can have up to 32 open messages at a time.
                  type: boolean
                preview:
                  description: Plain text that represents the message in conversation lists, which never include the body. At most 256 characters.
                  type: string
                read:
                  description: The offset of the last entry that the user had seen when writing. It moves the read position as the `read` command does.
                  type: integer
                reply_to:
                  description: The offset of the message that this one replies to.
                  type: integer
                term:
                  description: "For a bot: the `term` of its lease. The request then has only the bot's rights as a member, and fails with `EXPIRED` once the lease has ended. For any other sender in a lobby: the owner `term`, as in `cast`."
                  type: integer
                to:
                  description: Use `only` instead. Outside a direct room, a recipient here fails with `BAD_REQUEST`, so that a message that is meant for one user is not shown to all.
                writer:
                  description: "With `open`: a random string of at most 64 bytes that identifies you as the stream's only writer. An `append` without the same `writer` then fails with `CONFLICT`."
                  type: string
              required:
                - body
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.SendReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Send a message to a room
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/rooms/{room}/messages/delete:
    post:
      description: If the response has pending, the deletion continues in the background. Repeat the request to find out when it has finished.
      operationId: delete-all
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: DeleteAll deletes all messages that one user has sent to a room so far, newest first. Each message gets the same event as for `delete`, without `from`. Anyone who may remove a user may also delete their messages.
              properties:
                author:
                  description: The user whose messages to delete. They need not be a member any more.
                  type: string
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
              required:
                - author
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.DeleteAllReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Delete all messages of a user in a room
      tags:
        - persistent rooms
      x-action: delete-all
      x-scopes:
        - rooms
        - moderation
  /v1/rooms/{room}/messages/{offset}:
    delete:
      description: The message stays in the log as an entry without a body. The operation is idempotent.
      operationId: delete
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The message's offset in the room's log.
          in: path
          name: offset
          required: true
          schema:
            description: The message's offset in the room's log.
            format: int64
            minimum: 1
            type: integer
        - description: An optional UUIDv7 or ULID. This command is idempotent by itself, so Muster records the ID only for a rejection.
          explode: false
          in: query
          name: client_id
          schema:
            description: An optional UUIDv7 or ULID. This command is idempotent by itself, so Muster records the ID only for a rejection.
            type: string
        - description: "For a bot: the term of its lease. The request then has only the bot's rights as a member, and fails with EXPIRED once the lease has ended."
          explode: false
          in: query
          name: term
          schema:
            description: "For a bot: the term of its lease. The request then has only the bot's rights as a member, and fails with EXPIRED once the lease has ended."
            format: int64
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.SendReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Delete a message
      tags:
        - persistent rooms
      x-action: delete-message
      x-scopes:
        - rooms
        - moderation
    put:
      description: Replaces the message's body and notifies the members. History returns the new body from then on.
      operationId: edit
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The message's offset in the room's log.
          in: path
          name: offset
          required: true
          schema:
            description: The message's offset in the room's log.
            format: int64
            minimum: 1
            type: integer
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: Edit replaces the body of a message. Only its author or your backend can edit a message.
              properties:
                body:
                  description: "The new message content: any JSON value of at most 16 KiB."
                clear_text:
                  description: If true, remove the `text` of a streamed message. That is the default if the message is finished and the edit is not by its author.
                  type: boolean
                client_id:
                  description: "An idempotency key: a UUIDv7 or ULID, generated from the server's time when you first send the edit. Repeating it does not apply the edit again."
                  type: string
                keep_text:
                  description: If true, keep the `text` of a streamed message. That is the default if the message is open or the edit is by its author. Not allowed with `clear_text`.
                  type: boolean
                preview:
                  description: The new preview text for conversation lists. At most 256 characters. An edit does not change the message's mentions.
                  type: string
                term:
                  description: "For a bot: the `term` of its lease. The request then has only the bot's rights as a member, and fails with `EXPIRED` once the lease has ended."
                  type: integer
              required:
                - body
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.SendReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Edit a message
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/rooms/{room}/messages/{offset}/append:
    post:
      operationId: append
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The message's offset in the room's log.
          in: path
          name: offset
          required: true
          schema:
            description: The message's offset in the room's log.
            format: int64
            minimum: 1
            type: integer
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: Append adds a chunk of text to a streamed message, which is a message sent with `open`. Only its author or your backend can append to it.
              properties:
                at:
                  description: The position of the chunk in the text, in UTF-8 bytes. Bytes that are already stored are skipped, so you can safely resend a chunk. A chunk that would leave a gap fails with `CONFLICT`.
                  type: integer
                body:
                  description: "With `end`: the message's final content, any JSON value of at most 16 KiB. By default it keeps its body."
                client_id:
                  description: An optional UUIDv7 or ULID. This command is idempotent by itself, so Muster records the ID only for a rejection.
                  type: string
                done:
                  additionalProperties: false
                  description: "With `term` and `end`: also end the lease in the same write, as `bot.done` does."
                  properties:
                    release:
                      description: If true, give the messages back at once without counting an attempt, for example because the worker shuts down.
                      type: boolean
                    retry:
                      description: If true, this attempt has failed, and a worker gets the same messages again after 1, 2, 4 and then 8 seconds. After five failed attempts, the room moves on and records the event `bot.gave_up`.
                      type: boolean
                    wake_at:
                      description: When to wake the bot, in Unix milliseconds, at most a year ahead. With `retry` or `release`, the next attempt waits until then. Otherwise the bot gets a lease at that time even if there is no message. It replaces an earlier time.
                      type: integer
                  title: BotResult
                  type: object
                end:
                  description: If true, this is the last chunk. Otherwise the stream is abandoned 60 seconds after its most recent chunk.
                  type: boolean
                outcome:
                  description: "With `end`: how the stream ended. The default is `done`. If it has already ended in another way, the request fails with `EXPIRED`."
                  enum:
                    - done
                    - failed
                    - stopped
                    - abandoned
                  type: string
                preview:
                  description: "With `end`: the message's final preview, at most 256 characters. By default it keeps its preview."
                  type: string
                term:
                  description: "For a bot: the `term` of its lease. The request then has only the bot's rights as a member, and fails with `EXPIRED` once the lease has ended."
                  type: integer
                text:
                  description: The text to append. The complete text can be at most 64 KiB. An empty chunk keeps the stream open.
                  type: string
                writer:
                  description: Identifies the writer, as in `send`. If the stream has no writer yet, this becomes its writer. If it has another, the request fails with `CONFLICT`.
                  type: string
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.AppendReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Append text to a streamed message
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/rooms/{room}/messages/{offset}/files:
    get:
      operationId: message-files
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The message's offset in the room's log.
          in: path
          name: offset
          required: true
          schema:
            description: The message's offset in the room's log.
            format: int64
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.DownloadReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get download URLs for a message's files
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
        - moderation.read
  /v1/rooms/{room}/messages/{offset}/pin:
    delete:
      description: Unpinning a message that is not pinned changes nothing.
      operationId: unpin-message
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The message's offset in the room's log.
          in: path
          name: offset
          required: true
          schema:
            description: The message's offset in the room's log.
            format: int64
            minimum: 1
            type: integer
        - description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
          explode: false
          in: query
          name: client_id
          schema:
            description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Unpin a message
      tags:
        - persistent rooms
      x-scopes:
        - rooms
    post:
      description: Pinning a message that is already pinned changes nothing.
      operationId: pin-message
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The message's offset in the room's log.
          in: path
          name: offset
          required: true
          schema:
            description: The message's offset in the room's log.
            format: int64
            minimum: 1
            type: integer
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: Pin pins a message. Moderators can pin, and so can both users of a direct room. Pinning a message that is already pinned changes nothing.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
              type: object
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Pin a message
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/rooms/{room}/messages/{offset}/reactions:
    get:
      operationId: reactions
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The message's offset in the room's log.
          in: path
          name: offset
          required: true
          schema:
            description: The message's offset in the room's log.
            format: int64
            minimum: 1
            type: integer
        - description: List only the users who reacted with this key.
          explode: false
          in: query
          name: key
          schema:
            description: List only the users who reacted with this key.
            type: string
        - description: "The pagination cursor: the next value of the previous page."
          explode: false
          in: query
          name: after
          schema:
            description: "The pagination cursor: the next value of the previous page."
            format: int32
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.ReactionsReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List who reacted to a message
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
    post:
      operationId: react
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The message's offset in the room's log.
          in: path
          name: offset
          required: true
          schema:
            description: The message's offset in the room's log.
            format: int64
            minimum: 1
            type: integer
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: React adds the user's reaction to a message, or removes it. A member can react once with each key.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                end:
                  description: If true, remove the reaction instead.
                  type: boolean
                key:
                  description: "The reaction, for example an emoji: 1 to 64 bytes. A message can have up to 50 different keys. Keys that differ only in U+FE0F are the same reaction, and the reply has the form that the message already uses."
                  type: string
                term:
                  description: "For a bot: the `term` of its lease. The request then has only the bot's rights as a member, and fails with `EXPIRED` once the lease has ended."
                  type: integer
              required:
                - key
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.Reacted"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Add or remove a reaction
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/rooms/{room}/messages/{offset}/receipts:
    get:
      operationId: receipts
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The message's offset in the room's log.
          in: path
          name: offset
          required: true
          schema:
            description: The message's offset in the room's log.
            format: int64
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.ReceiptsReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List a message's receipts
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
  /v1/rooms/{room}/pins:
    get:
      description: Returns the messages with their current content, most recently pinned first.
      operationId: pins
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The number of pinned messages to skip. To get the next page, pass the previous reply's next.
          explode: false
          in: query
          name: skip
          schema:
            description: The number of pinned messages to skip. To get the next page, pass the previous reply's next.
            format: int32
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.PinsReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List a room's pinned messages
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
  /v1/rooms/{room}/quit:
    post:
      description: The room's log records that the user left, not that they were removed.
      operationId: quit-room
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
          explode: false
          in: query
          name: client_id
          schema:
            description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Quit a room as a user
      tags:
        - persistent rooms
      x-scopes:
        - rooms
        - lobbies
  /v1/rooms/{room}/read:
    post:
      operationId: read
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: Read marks a room as read up to an offset, on all of the user's devices. The read position never moves backward.
              properties:
                client_id:
                  description: An optional UUIDv7 or ULID. This command is idempotent by itself, so Muster records the ID only for a rejection.
                  type: string
                offset:
                  description: The offset of the last entry that the user has seen.
                  type: integer
              required:
                - offset
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.Conversation"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Mark a room as read for a user
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/rooms/{room}/reservations:
    post:
      description: Reserves seats for all of the users, or fails with FULL.
      operationId: reserve
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: LobbyReserve holds seats for users until they join. It reserves seats for all of the users or fails with `FULL`. Only moderators can reserve seats. As in `room.add`, users who do not allow the caller to add them are skipped.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                end:
                  description: If true, cancel the users' reservations instead.
                  type: boolean
                ttl_ms:
                  description: "How long the seats are held, in milliseconds: 1,000 to 120,000. Defaults to 15,000."
                  type: integer
                type:
                  description: The type of the reserved seats. If absent, the server picks one, and keeps the users together if they fit.
                  type: string
                users:
                  description: The users to reserve seats for. At most 64. An existing reservation gets the new expiry time.
                  items:
                    type: string
                  type: array
              required:
                - users
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomState"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Reserve seats or cancel reservations
      tags:
        - lobbies
      x-scopes:
        - lobbies
  /v1/rooms/{room}/search:
    get:
      description: Returns the messages that match the query and the filters, newest first. The server's setting search must list the room's kind.
      operationId: search-room
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The words to find in a message's text and file names, in at most 256 bytes. A message must contain all of them, in any order. Words in double quotes must be adjacent. The last word also matches as a prefix. Case and accents are ignored. Required, unless you set a filter.
          explode: false
          in: query
          name: query
          schema:
            description: The words to find in a message's text and file names, in at most 256 bytes. A message must contain all of them, in any order. Words in double quotes must be adjacent. The last word also matches as a prefix. Case and accents are ignored. Required, unless you set a filter.
            type: string
        - description: The maximum number of messages to return. At most 100; defaults to 20.
          explode: false
          in: query
          name: limit
          schema:
            description: The maximum number of messages to return. At most 100; defaults to 20.
            format: int32
            minimum: 0
            type: integer
        - description: "The pagination cursor: the next value of the previous page of the same search."
          explode: false
          in: query
          name: after
          schema:
            description: "The pagination cursor: the next value of the previous page of the same search."
            type: string
        - description: Return only the messages that this user sent.
          explode: false
          in: query
          name: sender
          schema:
            description: Return only the messages that this user sent.
            type: string
        - description: Return only the messages that mention this user by ID. The value room finds those that mention all members.
          explode: false
          in: query
          name: mentions
          schema:
            description: Return only the messages that mention this user by ID. The value room finds those that mention all members.
            type: string
        - description: If true, return only the messages that have files.
          explode: false
          in: query
          name: has_files
          schema:
            description: If true, return only the messages that have files.
            type: boolean
        - description: Return only the messages that were sent at or after this time, in Unix milliseconds.
          explode: false
          in: query
          name: min_at
          schema:
            description: Return only the messages that were sent at or after this time, in Unix milliseconds.
            format: int64
            minimum: 0
            type: integer
        - description: Return only the messages that were sent at or before this time, in Unix milliseconds.
          explode: false
          in: query
          name: max_at
          schema:
            description: Return only the messages that were sent at or before this time, in Unix milliseconds.
            format: int64
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.SearchReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Search a room's messages
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
  /v1/rooms/{room}/seats:
    post:
      description: All changes are applied atomically.
      operationId: seat
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: LobbySeat moves members between seat types (teams) and updates the user's member data. All changes are applied atomically.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                data:
                  additionalProperties: false
                  description: Changes to the user's own member data.
                  properties:
                    match:
                      additionalProperties: false
                      description: In a party, this user's own matchmaking preferences. They replace the earlier ones, and apply to the party's tickets, including those that are already waiting.
                      properties:
                        attributes:
                          description: The user's attributes, as a JSON object of strings and numbers. A pool uses only those that a client can set.
                        regions:
                          description: The user's latency to each region in milliseconds, for example `{"eu":35.5}`.
                        roles:
                          description: The roles that the user accepts, most preferred first. Without any, they accept every role.
                          items:
                            type: string
                          type: array
                      title: MatchPreferences
                      type: object
                    public:
                      description: A merge patch for the data that all members can see.
                    self:
                      description: A merge patch for the data that only this user can see.
                  title: MemberData
                  type: object
                moves:
                  description: The seat type changes. At most 100. Only moderators can move other users. Two users can swap between full teams in one request.
                  items:
                    additionalProperties: false
                    description: Move changes the type of one user's seat.
                    properties:
                      type:
                        description: One of the lobby's seat types, or `spectator`. If absent, the server picks a type other than `spectator`.
                        type: string
                      user:
                        description: The user to move. Defaults to the requesting user.
                        type: string
                    title: Move
                    type: object
                  type: array
                term:
                  description: If set, the request fails with `CONFLICT` unless this is the lobby's current owner `term`.
                  type: integer
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Move members between teams or update member data
      tags:
        - lobbies
      x-scopes:
        - lobbies
  /v1/rooms/{room}/stop:
    post:
      operationId: stop-bots
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: RoomStop stops the bots that are answering in a room, and drops the messages that they have yet to answer. An open answer keeps its text and gets the outcome `stopped`. Anyone who may send to the room can stop its bots.
              properties:
                bot:
                  description: Stop only this bot.
                  type: string
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                offset:
                  description: Stop only the work on messages up to this offset, so that a delayed request does not stop a later answer.
                  type: integer
              type: object
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Stop the bots that are answering in a room
      tags:
        - bots
      x-scopes:
        - rooms
  /v1/rooms/{room}/threads:
    get:
      description: Returns the thread with the most recent reply first. With a user, each has its unread count.
      operationId: threads
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: "The pagination cursor: the next value of the previous page."
          explode: false
          in: query
          name: before
          schema:
            description: "The pagination cursor: the next value of the previous page."
            format: int64
            minimum: 0
            type: integer
        - description: If true, return only the threads that the user follows and that have unread replies, the latest unread reply first.
          explode: false
          in: query
          name: unread
          schema:
            description: If true, return only the threads that the user follows and that have unread replies, the latest unread reply first.
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.ThreadsReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List a room's threads
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
  /v1/rooms/{room}/threads/{reply_to}/follow:
    post:
      operationId: follow-thread
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The offset of the message that starts the thread.
          in: path
          name: reply_to
          required: true
          schema:
            description: The offset of the message that starts the thread.
            format: int64
            minimum: 0
            type: integer
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: ThreadFollow follows or unfollows a message's thread, in a room with the setting `threads`. The message need not have replies yet. For a new follower, the earlier replies count as read.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                end:
                  description: If true, unfollow the thread instead, until the user replies to it or is mentioned in it.
                  type: boolean
              type: object
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomThread"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Follow or unfollow a thread for a user
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/rooms/{room}/threads/{reply_to}/read:
    post:
      operationId: read-thread
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
        - description: The offset of the message that started the thread.
          in: path
          name: reply_to
          required: true
          schema:
            description: The offset of the message that started the thread.
            format: int64
            minimum: 0
            type: integer
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: ThreadRead marks the replies to a message as read, on all of the user's devices. Each thread has its own read position, which never moves backward and is independent of the room's.
              properties:
                client_id:
                  description: An optional UUIDv7 or ULID. This command is idempotent by itself, so Muster records the ID only for a rejection.
                  type: string
                offset:
                  description: The offset of the last reply that the user has seen.
                  type: integer
              required:
                - offset
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomThread"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Mark a thread as read for a user
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/rooms/{room}/uploads:
    post:
      description: Upload the file with PUT, and then send its ID in the files of a message, as the same user.
      operationId: create-upload
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: The user to act as. If absent, the request acts as your backend.
          explode: false
          in: query
          name: user
          schema:
            description: The user to act as. If absent, the request acts as your backend.
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            pattern: ^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$
            patternDescription: the ID of a persistent room, such as team:general
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: Upload reserves a file for a message and returns the URL to upload it to. It requires the same access as `send`. A file that is not sent within 6 hours is deleted.
              properties:
                client_id:
                  description: "An idempotency key: a UUIDv7 or ULID with the server's time. Repeating the request returns the same file."
                  type: string
                name:
                  description: "The file name: at most 255 bytes, without slashes or backslashes. Control characters and direction overrides are removed."
                  type: string
                size:
                  description: The exact size in bytes, at least 1.
                  type: integer
                type:
                  description: The media type, such as `image/png` or `audio/webm;codecs=opus`. The default is `application/octet-stream`.
                  type: string
              required:
                - name
                - size
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.UploadReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get a URL to upload a file to
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/usage:
    get:
      description: "Covers the whole cluster, and counts one replica of each shard. Check missing_shards: the request succeeds even if some shards could not be measured. It takes at most 25 seconds."
      operationId: usage
      parameters:
        - description: List only this app and its rooms. Totals, nodes and shards still cover all apps.
          explode: false
          in: query
          name: only_app
          schema:
            description: List only this app and its rooms. Totals, nodes and shards still cover all apps.
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: The maximum number of apps and of rooms to list.
          explode: false
          in: query
          name: limit
          schema:
            default: 20
            description: The maximum number of apps and of rooms to list.
            format: int64
            maximum: 1000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DiskUsage"
          description: OK
        "400":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "BAD_REQUEST: only_app or limit is invalid"
        "401":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "UNAUTHORIZED: the API key is missing or invalid"
        "403":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "PERMISSION_DENIED: the API key is bound to an app, or its scope lacks this operation"
        "501":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: "NOT_AVAILABLE: this is an edge node; send the request to a core node"
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - operator: []
      summary: Get disk usage by node, shard, app and room
      tags:
        - operator
      x-scopes:
        - cluster.read
  /v1/users/{id}:
    delete:
      description: Ends the user's sessions, deletes their outbox, devices, relationships, privacy rules and claims, and removes them from other users' contacts. Token revocations are kept, so that revoked tokens cannot bring the user back. Their messages in persistent rooms and in other users' outboxes are either kept without an author or erased. The operation is idempotent.
      operationId: erase-user
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: "What to do with the user's messages and unacknowledged publishes: keep them without the author's ID, or erase them."
          explode: false
          in: query
          name: messages
          schema:
            default: keep
            description: "What to do with the user's messages and unacknowledged publishes: keep them without the author's ID, or erase them."
            enum:
              - keep
              - erase
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Erase a user's data
      tags:
        - user
      x-action: erase-user
      x-scopes:
        - users
    get:
      operationId: user
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: If true, the shard's leader confirms its leadership before it responds, so the response includes every acknowledged write. This costs a round trip between core nodes. If the leader cannot confirm, the request fails with a retryable error.
          explode: false
          in: query
          name: linearizable
          schema:
            description: If true, the shard's leader confirms its leadership before it responds, so the response includes every acknowledged write. This costs a round trip between core nodes. If the leader cannot confirm, the request fails with a retryable error.
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/User"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get a user's presence and sessions
      tags:
        - presence
      x-scopes:
        - presence.read
        - users.read
  /v1/users/{id}/audience:
    post:
      description: Sets who may see each part of the user's presence. Omitted fields keep their rules.
      operationId: set-audience
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AudienceRequestBody"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Set a user's privacy rules
      tags:
        - user
      x-scopes:
        - users
  /v1/users/{id}/ban:
    delete:
      operationId: unban-user
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Lift a user's ban from the app
      tags:
        - user
      x-action: unban-user
      x-scopes:
        - users
        - moderation
    put:
      description: Ends the user's sessions. Until the ban ends, they cannot connect with any token, and receive no push notifications. It replaces an earlier ban, and outlasts an erasure.
      operationId: ban-user
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RestrictBody"
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Ban a user from the app
      tags:
        - user
      x-action: ban-user
      x-scopes:
        - users
        - moderation
  /v1/users/{id}/blocks:
    post:
      description: A block hides both users from each other and overrides all privacy rules.
      operationId: set-blocks
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RelationRequestBody"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Results"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Block or unblock users
      tags:
        - contacts
      x-scopes:
        - users
  /v1/users/{id}/claims:
    post:
      description: A claim is a user's status from one source, such as a calendar. A user can have up to 8. The state, the text with its emoji, and the activity each come from the highest-priority claim that sets them. Ties go to the newest claim. The claim belongs to the user and outlives their sessions.
      operationId: set-claim
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ClaimRequestBody"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Set a status claim
      tags:
        - user
      x-scopes:
        - presence
  /v1/users/{id}/claims/{claim}:
    delete:
      operationId: end-claim
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: "An optional idempotency key: a UUIDv7 or ULID."
          explode: false
          in: query
          name: client_id
          schema:
            description: "An optional idempotency key: a UUIDv7 or ULID."
            type: string
        - description: The ID of the claim.
          in: path
          name: claim
          required: true
          schema:
            description: The ID of the claim.
            maxLength: 64
            minLength: 1
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Remove a status claim
      tags:
        - user
      x-scopes:
        - presence
  /v1/users/{id}/contacts:
    get:
      operationId: contacts
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: If true, the shard's leader confirms its leadership before it responds, so the response includes every acknowledged write. This costs a round trip between core nodes. If the leader cannot confirm, the request fails with a retryable error.
          explode: false
          in: query
          name: linearizable
          schema:
            description: If true, the shard's leader confirms its leadership before it responds, so the response includes every acknowledged write. This costs a round trip between core nodes. If the leader cannot confirm, the request fails with a retryable error.
            type: boolean
        - description: "Pagination cursor: the cursor value of the previous page."
          explode: false
          in: query
          name: cursor
          schema:
            description: "Pagination cursor: the cursor value of the previous page."
            maxLength: 256
            type: string
        - description: The maximum number of relationships to return.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: The maximum number of relationships to return.
            format: int64
            maximum: 500
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ContactsReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List a user's contacts, contact requests and blocks
      tags:
        - contacts
      x-scopes:
        - users.read
    post:
      description: Sets each relationship for both users without a contact request, and notifies both. Contacts are the users that the privacy rule contacts refers to. A user can have up to 5,000.
      operationId: set-contacts
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SetContactsRequestBody"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Results"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Set a user's contacts
      tags:
        - contacts
      x-scopes:
        - users
  /v1/users/{id}/contacts/{contact}:
    delete:
      description: Ends the relationship for both users and cancels any contact requests between them. Blocks are not affected.
      operationId: remove-contact
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: The other user's ID.
          in: path
          name: contact
          required: true
          schema:
            description: The other user's ID.
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Remove a contact
      tags:
        - contacts
      x-scopes:
        - users
    post:
      description: Uses the same handshake as clients, so the other user has to approve a request.
      operationId: contact
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: The other user's ID.
          in: path
          name: contact
          required: true
          schema:
            description: The other user's ID.
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/HandshakeRequestBody"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/HandshakeReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Send or answer a contact request as a user
      tags:
        - contacts
      x-scopes:
        - users
  /v1/users/{id}/content:
    delete:
      description: Removes the user's messages, files, reactions, scheduled messages, player data and values in room documents, and unlists the rooms that only they use. Without room, it also removes their profile, status text and publishes. The account, its memberships and reports stay. The response waits for a few seconds, and has pending set if that was not enough. The operation is idempotent.
      operationId: remove-content
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: Only this room. By default, the whole app.
          explode: false
          in: query
          name: room
          schema:
            description: Only this room. By default, the whole app.
            maxLength: 128
            pattern: ^([A-Za-z0-9._@+=-]{1,32}:)?[A-Za-z0-9._@+=-]+$
            patternDescription: the ID of a room
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Removal"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Remove everything that a user has shown to others
      tags:
        - user
      x-action: remove-content
      x-scopes:
        - users
        - moderation
  /v1/users/{id}/content/removal:
    get:
      operationId: content-removal
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: Only this room. By default, the whole app.
          explode: false
          in: query
          name: room
          schema:
            description: Only this room. By default, the whole app.
            maxLength: 128
            pattern: ^([A-Za-z0-9._@+=-]{1,32}:)?[A-Za-z0-9._@+=-]+$
            patternDescription: the ID of a room
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Removal"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Check whether a user's content is still being removed
      tags:
        - user
      x-scopes:
        - users.read
        - moderation.read
  /v1/users/{id}/conversations:
    get:
      description: Returns the persistent rooms that the user is a member of, with unread counts, most recently active first.
      operationId: conversations
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: Return only conversations whose last activity was before this time, in Unix milliseconds. For the next page, pass the at value of the last conversation that you have.
          explode: false
          in: query
          name: before
          schema:
            description: Return only conversations whose last activity was before this time, in Unix milliseconds. For the next page, pass the at value of the last conversation that you have.
            format: int64
            minimum: 0
            type: integer
        - description: The number of conversations in a page.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: The number of conversations in a page.
            format: int32
            maximum: 100
            minimum: 0
            type: integer
        - description: Return only hidden (archived) conversations, or only others.
          explode: false
          in: query
          name: hidden
          schema:
            description: Return only hidden (archived) conversations, or only others.
            enum:
              - "true"
              - "false"
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.ConversationsReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List a user's conversations
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
  /v1/users/{id}/conversations/{room}:
    post:
      operationId: conversation
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: The ID of a persistent room, for example team:general.
          in: path
          name: room
          required: true
          schema:
            description: The ID of a persistent room, for example team:general.
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: ConversationSet changes the user's own settings for a conversation. Omitted fields keep their values.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                hidden:
                  description: Whether the conversation is hidden (archived).
                  type: boolean
                  x-zero-counts: true
                level:
                  description: "Which messages cause push notifications: `all`, `mentions`, `none`, or `default` for the user's default level."
                  enum:
                    - default
                    - all
                    - mentions
                    - none
                  type: string
                marked:
                  description: Whether the conversation is marked as unread. The client SDKs clear the mark when the user reads the conversation.
                  type: boolean
                  x-zero-counts: true
                marked_from:
                  description: Mark the conversation as unread from the message at this offset. This also sets `marked`. `unread_visible` then counts from that message until the user reads it again. The read position and `unread` stay as they are.
                  type: integer
                muted_until:
                  description: Mute notifications for the conversation until this time, in Unix milliseconds. 0 unmutes it.
                  type: integer
                  x-zero-counts: true
                pinned:
                  description: Whether the conversation is pinned to the top of the list. A user can pin 50 conversations.
                  type: boolean
                  x-zero-counts: true
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Change a user's settings for a conversation
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/users/{id}/devices/{device}:
    post:
      operationId: device
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: The device ID.
          in: path
          name: device
          required: true
          schema:
            description: The device ID.
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            patternDescription: an ID of 1 to 128 characters from A-Z a-z 0-9 . _ @ + = -
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DeviceRequestBody"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Register or unregister a device for push notifications
      tags:
        - outbox
      x-scopes:
        - notifications
  /v1/users/{id}/direct:
    post:
      description: Creates the direct room without a message, and adds it to both conversation lists. If the room exists, it is returned.
      operationId: open-direct-room
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: RoomOpen opens the direct conversation of two users without sending a message. Only your backend can call it.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                room:
                  description: The ID of an existing direct room, instead of `user`.
                  type: string
                user:
                  description: The other user of the conversation.
                  type: string
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.RoomState"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Open a direct conversation between two users
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/users/{id}/disconnect:
    post:
      description: Ends all of the user's sessions, those of one device, or one session. There is no grace period, so watchers see the change immediately. The user can connect again unless you also revoke their token.
      operationId: disconnect
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DisconnectBody"
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Disconnect a user
      tags:
        - user
      x-action: disconnect
      x-scopes:
        - users
        - moderation
  /v1/users/{id}/graph/invalidate:
    post:
      description: Use this if your backend stores contacts and the user's contacts have changed. Muster calls the audience webhook again immediately instead of within 60 seconds.
      operationId: invalidate-graph
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Invalidate a user's cached contacts
      tags:
        - contacts
      x-scopes:
        - users
  /v1/users/{id}/mute:
    delete:
      operationId: unmute-user
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Lift a user's mute in the whole app
      tags:
        - user
      x-action: unmute-user
      x-scopes:
        - users
        - moderation
    put:
      description: Until the mute ends, the user can read, block and report, but cannot show anything to others. It replaces an earlier mute, and outlasts an erasure.
      operationId: mute-user
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RestrictBody"
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Mute a user in the whole app
      tags:
        - user
      x-action: mute-user
      x-scopes:
        - users
        - moderation
  /v1/users/{id}/notifications:
    get:
      operationId: notification-settings
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.NotificationSettings"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get a user's notification level and quiet hours
      tags:
        - user
      x-scopes:
        - notifications.read
    put:
      operationId: set-notification-settings
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: NotificationsSet replaces the user's notification settings.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                level:
                  description: "The level for conversations that have none of their own: `all` (the default), `mentions` (mentions and direct messages) or `none`."
                  enum:
                    - all
                    - mentions
                    - none
                  type: string
                quiet_hours:
                  additionalProperties: false
                  description: The daily period without push notifications. If absent, there is none.
                  properties:
                    end:
                      description: When the period ends, in local time, for example `07:00`. If that is before `start`, it ends on the next day.
                      type: string
                    friday:
                      additionalProperties: false
                      description: Replaces `start` and `end` for the period that starts on Friday.
                      properties:
                        end:
                          description: When the period ends, in local time. If that is before `start`, it ends on the next day. Use `00:00` and `24:00` for the whole day.
                          type: string
                        start:
                          description: When the period starts, in local time, for example `23:30`.
                          type: string
                      title: QuietPeriod
                      type: object
                    monday:
                      additionalProperties: false
                      description: Replaces `start` and `end` for the period that starts on Monday.
                      properties:
                        end:
                          description: When the period ends, in local time. If that is before `start`, it ends on the next day. Use `00:00` and `24:00` for the whole day.
                          type: string
                        start:
                          description: When the period starts, in local time, for example `23:30`.
                          type: string
                      title: QuietPeriod
                      type: object
                    saturday:
                      additionalProperties: false
                      description: Replaces `start` and `end` for the period that starts on Saturday.
                      properties:
                        end:
                          description: When the period ends, in local time. If that is before `start`, it ends on the next day. Use `00:00` and `24:00` for the whole day.
                          type: string
                        start:
                          description: When the period starts, in local time, for example `23:30`.
                          type: string
                      title: QuietPeriod
                      type: object
                    start:
                      description: When the period starts, in local time, for example `22:00`.
                      type: string
                    sunday:
                      additionalProperties: false
                      description: Replaces `start` and `end` for the period that starts on Sunday.
                      properties:
                        end:
                          description: When the period ends, in local time. If that is before `start`, it ends on the next day. Use `00:00` and `24:00` for the whole day.
                          type: string
                        start:
                          description: When the period starts, in local time, for example `23:30`.
                          type: string
                      title: QuietPeriod
                      type: object
                    thursday:
                      additionalProperties: false
                      description: Replaces `start` and `end` for the period that starts on Thursday.
                      properties:
                        end:
                          description: When the period ends, in local time. If that is before `start`, it ends on the next day. Use `00:00` and `24:00` for the whole day.
                          type: string
                        start:
                          description: When the period starts, in local time, for example `23:30`.
                          type: string
                      title: QuietPeriod
                      type: object
                    time_zone:
                      description: The user's IANA time zone, for example `Europe/Berlin`.
                      type: string
                    tuesday:
                      additionalProperties: false
                      description: Replaces `start` and `end` for the period that starts on Tuesday.
                      properties:
                        end:
                          description: When the period ends, in local time. If that is before `start`, it ends on the next day. Use `00:00` and `24:00` for the whole day.
                          type: string
                        start:
                          description: When the period starts, in local time, for example `23:30`.
                          type: string
                      title: QuietPeriod
                      type: object
                    wednesday:
                      additionalProperties: false
                      description: Replaces `start` and `end` for the period that starts on Wednesday.
                      properties:
                        end:
                          description: When the period ends, in local time. If that is before `start`, it ends on the next day. Use `00:00` and `24:00` for the whole day.
                          type: string
                        start:
                          description: When the period starts, in local time, for example `23:30`.
                          type: string
                      title: QuietPeriod
                      type: object
                  required:
                    - start
                    - end
                    - time_zone
                  title: QuietHours
                  type: object
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.NotificationSettings"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Set a user's notification level and quiet hours
      tags:
        - user
      x-scopes:
        - notifications
  /v1/users/{id}/notify_when:
    post:
      description: Adds one entry of the type notify_when to the user's outbox, if they may see the other user at that time.
      operationId: notify-when
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NotifyWhenRequestBody"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Notify a user when another user comes online
      tags:
        - outbox
      x-scopes:
        - notifications
  /v1/users/{id}/outbox:
    get:
      description: Returns the epoch, the newest and oldest offsets, the waiting entries and the position of each registered device. The response is for debugging, and its fields can change.
      operationId: outbox
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: If true, the shard's leader confirms its leadership before it responds, so the response includes every acknowledged write. This costs a round trip between core nodes. If the leader cannot confirm, the request fails with a retryable error.
          explode: false
          in: query
          name: linearizable
          schema:
            description: If true, the shard's leader confirms its leadership before it responds, so the response includes every acknowledged write. This costs a round trip between core nodes. If the leader cannot confirm, the request fails with a retryable error.
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                description: Any JSON value
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Inspect a user's outbox
      tags:
        - outbox
      x-scopes:
        - notifications.read
  /v1/users/{id}/outbox/purge:
    post:
      description: Deletes all entries and starts a new epoch. The user's devices receive a reset, which tells them that their position is invalid.
      operationId: purge-outbox
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PurgeReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Purge a user's outbox
      tags:
        - outbox
      x-action: purge-outbox
      x-scopes:
        - notifications
  /v1/users/{id}/profile:
    put:
      description: Replaces the whole profile. An empty object removes it.
      operationId: set-profile
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: ProfileSet replaces the user's profile. With no fields, it removes the profile. Other users trust these values, so a client can send it only if its token's `caps` include `profile.set`.
              properties:
                client_id:
                  description: "An optional idempotency key: a UUIDv7 or ULID with the server's time. The request is applied only once, even if a copy of it arrives late."
                  type: string
                data:
                  description: "Custom public data: a JSON object of at most 1 KiB."
                name:
                  description: The display name. At most 100 characters. Control characters and direction overrides are removed.
                  type: string
                picture:
                  description: The URL of a picture, starting with `https://` or `http://`. At most 1 KiB.
                  type: string
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.Profile"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Set a user's profile
      tags:
        - user
      x-scopes:
        - users
  /v1/users/{id}/push/test:
    post:
      description: Sends one notification to each of the user's registered devices, regardless of their presence and settings, and returns each provider's answer. It creates no event. The response is for debugging, and its fields can change.
      operationId: test-push
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                description: Any JSON value
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Send a test push notification
      tags:
        - outbox
      x-scopes:
        - notifications
  /v1/users/{id}/restrictions:
    get:
      operationId: restrictions
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: If true, the shard's leader confirms its leadership before it responds, so the response includes every acknowledged write. This costs a round trip between core nodes. If the leader cannot confirm, the request fails with a retryable error.
          explode: false
          in: query
          name: linearizable
          schema:
            description: If true, the shard's leader confirms its leadership before it responds, so the response includes every acknowledged write. This costs a round trip between core nodes. If the leader cannot confirm, the request fails with a retryable error.
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Restrictions"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get a user's ban and mute in the whole app
      tags:
        - user
      x-scopes:
        - users.read
        - moderation.read
  /v1/users/{id}/revoke:
    post:
      description: Revokes the tokens issued before a time, or one token by its jti. By default it revokes all tokens issued until now. Sessions that use a revoked token end.
      operationId: revoke
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RevokeBody"
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Revoke a user's tokens
      tags:
        - user
      x-action: revoke
      x-scopes:
        - users
        - moderation
  /v1/users/{id}/scheduled:
    get:
      operationId: list-scheduled
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.ScheduledReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List a user's scheduled messages
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
    post:
      operationId: scheduled
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: Scheduled lists the user's scheduled messages, which were sent with `due` and have not been posted yet. With `client_id`, it first updates or cancels one of them.
              properties:
                after:
                  description: "The pagination cursor: the `next` value of the previous page."
                  type: string
                body:
                  description: The new content of the scheduled message.
                cancel:
                  description: If true, cancel the scheduled message.
                  type: boolean
                change_id:
                  description: "An optional idempotency key for an update or a cancellation: a new UUIDv7 or ULID with the server's time. The change is applied only once, even if a copy of it arrives late."
                  type: string
                client_id:
                  description: The `client_id` of the scheduled message to update or cancel.
                  type: string
                due:
                  description: The new time to post the message, in Unix milliseconds. A message that failed is tried again at this time.
                  type: integer
                limit:
                  description: The maximum number of messages to return, up to 100. A page also ends at about 256 KiB. Without `limit` and `after`, the reply holds all messages.
                  type: integer
                preview:
                  description: The preview text that goes with the new `body`.
                  type: string
                room:
                  description: List only the scheduled messages for this room. Required with `client_id`.
                  type: string
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.ScheduledReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Update or cancel a scheduled message
      tags:
        - persistent rooms
      x-scopes:
        - rooms
  /v1/users/{id}/search:
    post:
      description: Returns the messages that match the query and the filters and that the user can read, newest first.
      operationId: search-conversations
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              additionalProperties: false
              description: Search finds messages in one room, or in all of the user's conversations. It returns only what `history` would return to the same user. The server's setting `search` selects the kinds of rooms that can be searched.
              properties:
                after:
                  description: "The pagination cursor: the `next` value of the previous page of the same search."
                  type: string
                has_files:
                  description: If true, return only the messages that have files.
                  type: boolean
                limit:
                  description: The maximum number of messages to return. At most 100; defaults to 20.
                  type: integer
                max_at:
                  description: Return only the messages that were sent at or before this time, in Unix milliseconds.
                  type: integer
                mentions:
                  description: Return only the messages that mention this user by ID. The value `room` finds those that mention all members.
                  type: string
                min_at:
                  description: Return only the messages that were sent at or after this time, in Unix milliseconds.
                  type: integer
                query:
                  description: The words to find in a message's text and file names, in at most 256 bytes. A message must contain all of them, in any order. Words in double quotes must be adjacent. The last word also matches as a prefix. Case and accents are ignored. Required, unless you set a filter.
                  type: string
                room:
                  description: The room to search. Without `room` and `user`, Muster searches all of the user's conversations.
                  type: string
                sender:
                  description: Return only the messages that this user sent.
                  type: string
                user:
                  description: Search the direct room with this user, instead of naming a `room`.
                  type: string
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.SearchReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Search a user's conversations
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
  /v1/users/{id}/seats:
    get:
      description: Returns the user's matchmaking tickets and their seats in lobbies that have an exclusive group.
      operationId: user-seats
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.LobbyMineReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List a user's seats and tickets
      tags:
        - matchmaking
      x-scopes:
        - lobbies.read
  /v1/users/{id}/status:
    post:
      description: Sets the claim with the source manual. Any state other than invisible makes an invisible user visible again.
      operationId: set-status
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/StatusRequestBody"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Set or clear a user's status
      tags:
        - user
      x-scopes:
        - presence
  /v1/users/{id}/threads:
    get:
      description: Returns them from all of the user's conversations, the latest unread reply first.
      operationId: unread-threads
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: "The pagination cursor: the next value of the previous page."
          explode: false
          in: query
          name: after
          schema:
            description: "The pagination cursor: the next value of the previous page."
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.UnreadThreadsReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List a user's followed threads with unread replies
      tags:
        - persistent rooms
      x-scopes:
        - rooms.read
  /v1/users/{id}/turns:
    get:
      operationId: user-turns
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: Set to user to act with the user's own rights, quotas and moderation hook.
          in: query
          name: rights
          schema:
            enum:
              - user
            type: string
        - description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
          in: path
          name: id
          required: true
          schema:
            description: "The user ID: printable text of up to 128 bytes. Escape / as %2F."
            examples:
              - alice
            maxLength: 128
            type: string
        - description: If true, also list the games in which the user waits for others.
          explode: false
          in: query
          name: all
          schema:
            description: If true, also list the games in which the user waits for others.
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.LobbyTurnsReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: List the games in which it is a user's turn
      tags:
        - lobbies
      x-scopes:
        - lobbies.read
  /v1/webpush/key:
    get:
      operationId: webpush-key
      parameters:
        - description: The app (tenant) to act in, if the key is not bound to one. Defaults to "default".
          in: header
          name: X-Muster-App
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
        - description: An alternative to the X-Muster-App header.
          in: query
          name: app
          schema:
            maxLength: 128
            minLength: 1
            pattern: ^[A-Za-z0-9._@+=-]{1,128}$
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/muster.v1.WebpushKeyReply"
          description: OK
        default:
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
          description: Error
      security:
        - key: []
      summary: Get the public VAPID key for Web Push subscriptions
      tags:
        - outbox
      x-scopes:
        - notifications.read
