package com.muster.client

import com.muster.client.internal.call
import com.muster.client.internal.enqueue
import com.muster.client.wire.Attachment
import com.muster.client.wire.Cast
import com.muster.client.wire.Ping
import com.muster.client.wire.PresenceState
import com.muster.client.wire.Read
import com.muster.client.wire.RoomMute
import com.muster.client.wire.RoomStop
import com.muster.client.wire.Send
import com.muster.client.wire.string
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.async
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.launch
import kotlinx.serialization.json.JsonPrimitive
import okhttp3.MediaType.Companion.toMediaTypeOrNull
import okhttp3.RequestBody.Companion.toRequestBody
import org.junit.Assert.assertEquals
import org.junit.Assert.assertFalse
import org.junit.Assert.assertTrue
import org.junit.Test

/** Tests what the conformance suite can't reach. */
class ClientTest : ServerFixture() {
    @Test
    fun anOlderServerEndsTheSession() = test {
        val client = client(ann, server = System.getenv("OLD_MUSTER_ADDRESS")).apply { connect() }
        val error = failureOf { client.awaitConnected() }
        assertEquals("SERVER_TOO_OLD", error.name)
        assertTrue(error is MusterException.SessionEnded && "needs Muster 0.6 or later" in error.reply.message)
    }

    @Test
    fun aServerWhoseLevelIsHeldIsAccepted() = test {
        val client = client(ann, FileStorage(directory.root), System.getenv("HELD_MUSTER_ADDRESS")).apply { connect() }
        val room = client.enter(client.createRoom())
        room.send("hello")
        room.awaitMessage { it.state == ChatMessage.State.Sent }
    }

    @Test
    fun aBurstOfReadsDelaysNoMessage() = test {
        val observer = connect(bob)
        val author = connect(ann)
        val room = author.createRoom()
        val offset = author.call(Send(room = room, body = JsonPrimitive("unread"))).offset

        // The token is held back, so that all writes are queued before the first one is sent.
        val server = System.getenv("MUSTER_ADDRESS")
        val token = CompletableDeferred<String>()
        MusterClient("ws://$server/v1/ws", http, MusterOptions()) { token.await() }.use { client ->
            client.connect(bob)
            repeat(499) { client.markRead("team:$it", 1) }
            client.markRead(room, offset)
            val message = Send(room = author.createRoom(), body = JsonPrimitive("hello"))
            val sent = async(start = CoroutineStart.UNDISPATCHED) { client.call(message) }
            token.complete(post("http://$server/demo/token", """{"user":"$bob"}""").string("token"))
            sent.await()
            assertTrue("the message followed the last read", observer.call(Read(room)).read < offset)
        }
    }

    @Test
    fun aFailedMessageStaysUntilItIsRetriedOrCancelled() = test {
        val owner = connect(ann)
        val id = owner.createRoom()
        owner.call(RoomMute(id, listOf(bob), until = owner.serverTime + 600_000))
        val room = connect(bob).enter(id)
        val keys = listOf(room.send("first"), room.send("second"))
        val failed = room.awaitMessage { it.key == keys[1] && it.state is ChatMessage.State.Failed }
        assertEquals("room_muted", (failed.state as ChatMessage.State.Failed).error.reply.reason)

        owner.call(RoomMute(id, listOf(bob)))
        room.cancel(keys[0])
        room.retry(keys[1])
        room.awaitMessage { it.state == ChatMessage.State.Sent }
        assertEquals(listOf(keys[1] to "second"), room.timeline.value.value.messages.map { it.key to it.text })
    }

    @Test
    fun aClosedRoomOrClientKeepsItsMessages() = test {
        val client = connect(ann)
        val id = client.createRoom()
        val (first, second) = client.enter(id) to client.enter(client.createRoom())
        for (room in listOf(first, second)) {
            room.send("hello")
            room.awaitMessage { it.state == ChatMessage.State.Sent }
        }
        first.close()
        client.call(Ping())
        client.close()
        second.timeline.first { it.status != LoadStatus.Ready }
        assertEquals(LoadStatus.Stale, second.timeline.value.status)
        for (room in listOf(first, second)) assertEquals(1, room.timeline.value.value.messages.size)
    }

    @Test
    fun aRoomIsVisibleWhileAnyOfItsObjectsIs() = test {
        val client = connect(ann)
        val id = client.createRoom()
        val (old, new) = client.enter(id) to client.enter(id)
        old.setVisible(true)
        new.setVisible(true)
        old.setVisible(false)
        val offset = connect(bob).call(textMessage("hello").copy(room = id)).offset
        client.conversations.first { (rows) -> rows.any { it.read == offset } }
    }

    @Test
    fun theTokenFunctionIsCalledAgainAfterAnyThrowable() = test {
        val server = System.getenv("MUSTER_ADDRESS")
        var calls = 0
        val client = MusterClient("ws://$server/v1/ws", http) {
            if (calls++ == 0) throw NotImplementedError()
            post("http://$server/demo/token", """{"user":"$ann"}""").string("token")
        }
        client.use {
            it.connect()
            it.awaitConnected()
        }
        assertEquals(2, calls)
    }

    @Test
    fun aStorageThatFailsFromTheStartIsReported() = test {
        val client = client(ann, FileStorage(directory.newFile()))
        client.awaitSaved()
        val error = async(start = CoroutineStart.UNDISPATCHED) { client.errors.first() }
        client.connect(ann)
        client.createRoom()
        assertEquals("STORAGE_FAILED", error.await().name)
    }

    @Test
    fun textStaysText() = test {
        val client = connect(ann)
        val room = client.enter(client.createRoom())
        val text = "\"Grüße\"\n\\ <b>\t" + "👨‍👩‍👧".repeat(100)
        room.send(text)
        assertEquals(text, room.awaitMessage { it.state == ChatMessage.State.Sent }.text)
    }

    @Test
    fun anUnreadableCommandFailsWithoutCostingTheConnection() = test {
        val client = connect(ann)
        assertEquals("TOO_LARGE", failureOf { client.call(textMessage("x".repeat(70_000)).copy(user = bob)) }.name)
        assertEquals("BAD_REQUEST", failureOf { client.call(Send(user = bob, body = JsonPrimitive(Double.NaN))) }.name)
    }

    @Test
    fun anEmptySelectorDoesNotMeanAll() = test {
        val client = connect(ann)
        val room = client.enter(client.createRoom()).id
        val body = JsonPrimitive("secret")
        val requests = listOf(Cast(room, to = "", body = body), RoomStop(room, bot = ""))
        assertEquals(
            listOf("cast.to", "room.stop.bot").map { "$it: is empty; give a value or omit it" },
            requests.map { failureOf { client.call(it) }.reply.message },
        )
        client.call(Cast(room, body = body))
    }

    @Test
    fun aDamagedCacheIsDiscardedWithoutTheQueue() = test {
        val storage = FileStorage(directory.root)
        val first = connect(ann, storage)
        val id = first.createRoom()
        first.conversations.first { it.value.isNotEmpty() }
        first.enqueue(textMessage("queued").copy(room = id))
        first.close()
        first.awaitSaved()
        val cache = "cache-7-default-$ann"
        assertTrue(storage.load(cache).size > 1)
        for (key in storage.load(cache).keys) storage.save(cache, key, """{"row":7,"sync":[""")

        val second = connect(ann, storage)
        second.enter(id).awaitMessage { it.state == ChatMessage.State.Sent && it.text == "queued" }
        assertEquals(listOf(id), second.conversations.first { it.status == LoadStatus.Ready }.value.map { it.room })
    }

    @Test
    fun anUploadReportsItsProgress() = test {
        val client = connect(ann)
        val progress = ArrayList<Float>()
        val body = ByteArray(1_000_000).toRequestBody("image/png".toMediaTypeOrNull())
        val file = client.upload(body, "a.png", client.createRoom()) { progress += it }
        assertEquals(Attachment(file.id, "a.png", "image/png", 1_000_000), file)
        assertEquals(1f, progress.last())
    }

    @Test
    fun aSignOutUnregistersFromPushAndDeletesTheData() = test {
        fun isRegistered() = "fcm" in post("${System.getenv("MUSTER_API")}/v1/users/$ann/push/test", "{}").toString()
        val client = connect(ann, FileStorage(directory.root))
        client.registerPush("token-of-$ann")
        client.createRoom() // it waits for the registration
        assertTrue(isRegistered())

        val presence = connect(bob).presence(ann).apply { first { it.value.state == PresenceState.ONLINE } }
        client.signOut()
        presence.first { it.value.state == PresenceState.OFFLINE }
        client.awaitSaved()
        assertFalse(isRegistered())
        client.awaitSuspended() // which completes the stored sign-out
        client.awaitSaved()
        assertEquals(1, directory.root.walk().count { it.isFile }) // the device's ID
    }

    @Test
    fun closingEndsCallsFlowsAndSockets() = test {
        val client = connect(ann)
        client.awaitConnected()
        val collectors = listOf(client.presence(bob), client.errors, client.enter("page").casts).map {
            launch { it.collect {} }
        }
        val isIdle = CompletableDeferred<Unit>()
        http.dispatcher.idleCallback = Runnable { isIdle.complete(Unit) }
        client.close()
        collectors.forEach { it.join() }
        isIdle.await()
        assertEquals("CLOSED", failureOf { client.call(Ping()) }.name)
    }
}
