package com.muster.client.internal.queue

import com.muster.client.MusterException
import com.muster.client.internal.Alarm
import com.muster.client.internal.Batched
import com.muster.client.internal.Code
import com.muster.client.internal.Engine
import com.muster.client.internal.OnError
import com.muster.client.internal.applied
import com.muster.client.internal.enqueue
import com.muster.client.internal.failure
import com.muster.client.internal.findProblem
import com.muster.client.internal.has
import com.muster.client.internal.isPending
import com.muster.client.internal.session.Ending
import com.muster.client.internal.session.Link
import com.muster.client.internal.session.Priority
import com.muster.client.internal.session.Who
import com.muster.client.wire.Fields
import com.muster.client.wire.Read
import com.muster.client.wire.Request
import com.muster.client.wire.Send
import com.muster.client.wire.flag
import com.muster.client.wire.long
import com.muster.client.wire.longOrNull
import com.muster.client.wire.string
import kotlinx.coroutines.CancellationException
import kotlinx.coroutines.CompletableDeferred
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive

/**
 * Applies every write once and in order.
 *
 * A write is sent only when all earlier writes that it depends on have a final result, and it is retried under one ID
 * until it has its own. The storage has that ID before the server does, so a restart repeats the write harmlessly.
 *
 * A write with the user's text is kept when it fails. It then holds up nothing, and only the app can send it again.
 */
internal class WriteQueue(private val engine: Engine) {
    /** Whose queue is open. While none is, the writes of the last one are still shown. */
    var owner: Who? = null
        private set

    /** Increases whenever the unsent writes may have changed. */
    var version = 0
        private set

    val stored = StoredQueue(engine)

    private val scheduler = engine.scheduler
    private val uploads = QueuedUploads(engine)
    private val pass = Batched(scheduler, ::sendReady)
    private val writes = ArrayList<Write>()
    private val failed = LinkedHashMap<Long, Write>() // by key
    private var loadWait: Alarm? = null // until it fires, new writes wait for the stored ones
    private var lastPosition = 0L
    private var nextReadAt = 0L

    /** The writes that have neither a result nor been cancelled, oldest first. */
    val pending get() = writes.filterNot { it.isCancelled }

    /** The failed writes, followed by the [pending] ones. */
    val all get() = failed.values + pending
    val hasOwnedWrites get() = all.any { it.owner != null }

    /** Whether the memory has all the writes that are stored for the user. */
    val isComplete get() = stored.isRead || !engine.store.exists || engine.identity.hasNothingStored
    val isIdle get() = writes.isEmpty() && (isComplete || engine.user.isEmpty())

    fun find(key: Long) = failed[key] ?: writes.find { it.key == key && !it.isCancelled }

    /** Sends the writes whose turn has come, and saves what has changed, after the current event. */
    fun schedule() = pass.request()

    /** Enqueues a write before it suspends, and returns its reply. Cancelling the coroutine cancels the write. */
    suspend fun perform(write: Write): JsonObject {
        val result = CompletableDeferred<Result<JsonObject>>()
        add(write) { result.complete(it) }
        try {
            return result.await().getOrThrow()
        } catch (cancellation: CancellationException) {
            cancel(write.key)
            throw cancellation
        }
    }

    /** Enqueues a write that nobody awaits. Its failure is reported as an error of the client. */
    fun enqueue(write: Write) {
        val signOuts = engine.identity.signOuts
        add(write) { result ->
            val error = result.exceptionOrNull() as? MusterException
            val isKept = error is MusterException.SessionEnded && error.isKept
            val isOver = error != null && error.name != "CANCELLED" && !isKept
            // Nothing of a user remains after their sign-out.
            if (isOver && signOuts == engine.identity.signOuts) engine.report(error)
        }
    }

    /** Enqueues a write of the client's own. */
    fun add(request: Request<*>, completion: (Result<JsonObject>) -> Unit = {}) =
        add(Write(request, engine.clock.now), completion)

    /** Enqueues a read position, or raises the one that is still waiting. */
    fun addRead(room: String, offset: Long, completion: (Result<JsonObject>) -> Unit) {
        val waiting = writes.findLast { it.isMergeable && it.room == room && it.attempt == null }
        if (waiting == null || waiting.epoch != engine.epochOf(room)) {
            add(Write(Read(room, offset), engine.clock.now).apply { isMergeable = true }, completion)
        } else if (waiting.body.long("offset") < offset) {
            waiting["offset"] = JsonPrimitive(offset)
            waiting.completion = completion
            save(waiting)
        }
    }

    private fun add(write: Write, completion: (Result<JsonObject>) -> Unit) {
        failed -= write.key
        write.error = null
        write.changed()
        write.owner = write.owner ?: owner
        write.position = nextPosition()
        write.completion = completion
        val problem = findProblem(write)
        if (problem != null) {
            if (!engine.term.isSignedOut) keepAsFailed(write, problem)
            return completion(Result.failure(write.blame(problem)))
        }
        (write.request as? Send)?.forward?.takeIf { it.epoch.isEmpty() }?.let { source ->
            write["forward"] = source.copy(epoch = engine.epochOf(source.room, source.user)).toJson()
        }
        val needsEpoch = write.epoch.isEmpty() && write.rules.offsets.any(write.body::has)
        if (needsEpoch) write.epoch = engine.epochOf(write.room, write.user)
        writes += write
        save(write)
        engine.rooms.timelines.filter { it.shows(write) }.forEach { it.window?.messageSent() }
        engine.lifecycle.callStarted()
    }

    private fun findProblem(write: Write) = engine.term.endReason ?: write.snapshot.request.findProblem()
        ?: if (writes.size < CAPACITY) null else failure("QUEUE_FULL", "too many writes wait", retryable = true)

    /** Positions follow the clock, so that they also come after those of a stored queue that can't be read. */
    private fun nextPosition() = maxOf(lastPosition + 1, engine.clock.now).also { lastPosition = it }

    /**
     * Discards a failed write, or fails the caller of a waiting one at once. A write that may have arrived stays in its
     * place until it is withdrawn or undone.
     */
    fun cancel(key: Long) {
        val write = find(key) ?: return
        if (write.error != null) return remove(write)
        write.isCancelled = true
        write.upload?.cancel()
        write.completion?.invoke(Result.failure(failure("CANCELLED", "the write was cancelled")))
        if (write.attempt?.let { engine.link?.withdraw(it) } == true) write.attempt = null
        if (write.attempt == null && !write.mayHaveArrived) remove(write) else save(write)
    }

    /** Shows a change of a write that need not be stored. */
    fun showChange(write: Write) {
        write.changed()
        version++
    }

    /** Shows and stores a change of a write, unless it has left the queue. */
    fun save(write: Write) {
        if (failed[write.key] !== write && writes.lastIndexOf(write) < 0) return
        showChange(write)
        stored.save(write)
        schedule()
    }

    private fun remove(write: Write, successor: Write? = null) {
        if (successor != null) writes.add(writes.indexOf(write), successor)
        writes -= write
        failed.remove(write.key, write)
        stored.remove(write, successor)
        version++
        schedule()
    }

    private fun sendReady() {
        val link = engine.link
        if (link == null || !stored.isLoading) {
            loadWait?.cancel()
            loadWait = null
        } else if (loadWait == null) {
            loadWait = scheduler.after(LOAD_WAIT, ::schedule)
        }
        if (link != null && !loadWait.isPending && writes.isNotEmpty() && engine.clock.isReliable) {
            writes.filter { it.attempt == null && isPointless(it) }.forEach(::remove)
            val held = HashSet<String>()
            val mayRead = scheduler.now >= nextReadAt
            for (write in writes - findReplacements().keys) {
                val isDue = write.attempt == null && !write.isBackingOff && (mayRead || !write.isMergeable)
                if (isDue && write.needs.none(held::contains)) advance(write, link)
                held += write.holds
            }
        }
        stored.flush()
    }

    /** Takes the next step for a write whose turn has come. */
    private fun advance(write: Write, link: Link) {
        if (!write.isCancelled && write.localFiles.any { it.uploaded == null }) return uploads.start(write)
        prepare(write)
        val priority = if (write.isMergeable) Priority.BULK else Priority.NORMAL // reads must delay no message
        if (write.isStored) send(write, link, priority)
    }

    /** The server would apply a cancelled write that it does not deduplicate, instead of withdrawing it. */
    private fun isPointless(write: Write) = when {
        write.isCancelled -> !write.request.spec.isDeduplicated || !write.mayHaveArrived
        else -> write.isObsolete(engine.clock.now)
    }

    /**
     * Maps each unsent write that a later one replaces to that write. It succeeds with it, and is sent only if that
     * fails. A write of another method between the two keeps them apart, because it may depend on the first.
     */
    private fun findReplacements(): Map<Write, Write> {
        val replacements = HashMap<Write, Write>()
        val newest = HashMap<JsonElement?, Write>() // by the ID of a claim
        var following = ""
        for (write in writes.asReversed()) {
            if (write.method != following) newest.clear()
            following = write.method
            val later = newest[write.body["id"]]
            val hasId = write.preparedAt != 0L || !write.hasOwnId // it may have been sent, or its caller may repeat it
            if (later != null && !later.isCancelled && !hasId && isSafe(later) && later.replaces(write)) {
                replacements[write] = later
            } else {
                newest[write.body["id"]] = write
            }
        }
        return replacements
    }

    /** If the storage had only the skipped write, a restart would apply it over its replacement. */
    private fun isSafe(replacement: Write) =
        !engine.store.isBehind || replacement.attempt != null || replacement.mayHaveArrived

    private fun prepare(write: Write) {
        if (!write.prepare(engine.clock.now)) return
        write.isStored = !engine.store.exists
        showChange(write)
        stored.save(write)
    }

    private fun send(write: Write, link: Link, priority: Priority) {
        if (write.isMergeable && scheduler.now >= nextReadAt) {
            nextReadAt = scheduler.now + READ_INTERVAL
            scheduler.after(READ_INTERVAL, ::sendReadsNow)
        }
        val withdraws = write.isCancelled
        val age = (engine.clock.now - write.calledAt).takeIf { it >= 1000 }
        val options = Fields().flag("cancel", withdraws).string("epoch", write.epoch).longOrNull("age_ms", age)
        val onError: OnError = { rejected(write, it, withdraws) }
        write.attempt = link.sendJson(write.request.spec, write.bodyWithFiles, options, priority, onError) { reply, _ ->
            val replacements = findReplacements()
            writes.filter { it === write || replacements[it] === write }.forEach { succeeded(it, reply) }
        }
    }

    private fun succeeded(write: Write, reply: JsonObject) {
        val hasSuccessor = write.isCancelled || write.amendment != null
        val directRoom = if (hasSuccessor) engine.conversations.directWith(write.user)?.room.orEmpty() else ""
        remove(write, write.successor(reply, engine.clock.now, directRoom))
        engine.applied(write, reply)
        if (!write.isCancelled) write.completion?.invoke(Result.success(reply))
    }

    private fun rejected(write: Write, error: MusterException, wasWithdrawal: Boolean) {
        if (write !in writes || owner == null) return
        val hasRemovedTarget =
            error.code == Code.UNKNOWN_TARGET && write.mayHaveArrived && write.body.has(write.rules.removesIf)
        if (hasRemovedTarget && !wasWithdrawal) return succeeded(write, Fields().build())
        if (write.attempt?.isSent == true) write.mayHaveArrived = true
        write.attempt = null
        if (error.name == "UNREADABLE") write.unreadableCloses++ // the first closes can be due to another command
        if (startsAgain(write, error)) {
            write.renewId()
            save(write)
        } else if (!error.isRetryable || error.code == Code.OUTBOX_FULL || write.unreadableCloses == 3) {
            giveUp(write, error)
        } else if (write.isCancelled && !write.mayHaveArrived) {
            remove(write)
        } else if (error.name != "DISCONNECTED") {
            write.isBackingOff = true
            scheduler.after(scheduler.backoff(write.failures++, error.reply.retryAfterMs)) {
                write.isBackingOff = false
                schedule()
            }
        }
        schedule()
    }

    /** Returns whether a rejection is only due to the wait: the write's ID or its uploaded files have expired. */
    private fun startsAgain(write: Write, error: MusterException): Boolean {
        if (write.isCancelled) return false
        if (error.code == Code.ID_EXPIRED) return write.isProbablyUnsent
        if (error.code != Code.UNKNOWN_TARGET || write.localFiles.isEmpty() || write.hasUploadedTwice) return false
        write.hasUploadedTwice = true
        write.localFiles.forEach { it.forgetUpload() }
        return true
    }

    fun giveUp(write: Write, cause: MusterException) {
        if (write.isCancelled) return remove(write)
        val error = write.blame(cause)
        val completion = write.completion
        val fail = { completion?.invoke(Result.failure(error)) ?: engine.report(error) }
        drop(write, error)
        // The server remembers its own rejections. If the client gives up, a restart must not send the write.
        if (error.code != 0 && !error.isRetryable) return fail()
        stored.flush()
        engine.store.whenIdle(fail)
    }

    private fun drop(write: Write, error: MusterException) {
        write.stop()
        if (write.hasContent && !write.isCancelled) keepAsFailed(write, error) else remove(write)
    }

    private fun keepAsFailed(write: Write, error: MusterException) {
        if (!write.hasContent) return
        writes -= write
        write.error = write.blame(error)
        write.completion = null
        if (!write.mayHaveArrived) write.preparedAt = 0
        if (write.owner == null) write.owner = engine.identity.likelyOwner()
        failed[write.key] = write
        save(write)
        if (failed.size <= MAX_FAILED) return
        val oldest = failed.values.first()
        remove(oldest)
        engine.report(oldest.blame(failure("QUEUE_FULL", "too many writes have failed, so the oldest was discarded")))
    }

    /** Ends the pause between two rounds of read positions. */
    fun sendReadsNow() {
        nextReadAt = 0
        schedule()
    }

    /** Sends the waiting read positions and changes to the user, because the socket is about to close. */
    fun flush(link: Link) {
        for (write in writes - findReplacements().keys) {
            if (write.isCancelled || !write.precedesClose || write.attempt?.let(link::withdraw) == false) continue
            prepare(write)
            send(write, link, Priority.URGENT)
        }
    }

    /** Opens an identity's queue. Its stored writes go ahead of those that were added before they were read. */
    fun restore(who: Who) {
        if (owner == who) return
        owner = who
        stored.load(who, { failed.values + writes }, ::restored)
        failed.values.removeAll { it.owner != null && it.owner != who }
        writes.removeAll { it.owner != null && it.owner != who }
        for (write in (failed.values + writes).filter { it.owner == null }) {
            write.owner = who
            save(write)
        }
        version++
    }

    private fun restored(merged: List<Write>) {
        val (earlier, new) = merged.partition { it.isRestored || it.error != null }
        writes.clear()
        failed.clear()
        for (write in earlier + new) if (write.error == null) writes += write else failed[write.key] = write
        lastPosition = maxOf(lastPosition, earlier.lastOrNull()?.position ?: 0)
        for (write in new) {
            write.position = nextPosition()
            stored.save(write)
        }
        version++
        schedule()
    }

    /** Closes the queue and fails all callers. The storage first has each write's fate, so a failed one is not sent. */
    fun end(ending: Ending, reason: MusterException) {
        val outcomes = writes.filter { owner != null || it.owner == null }.map { write ->
            val completion = write.completion.takeUnless { write.isCancelled }
            val hasCaller = completion != null && !write.isMergeable
            val mayStay = ending == Ending.CLOSE || (ending == Ending.REFUSAL && !hasCaller)
            val isKept = mayStay && write.owner != null && engine.store.exists
            val error = write.endedBy(reason, isKept)
            write.stop()
            write.completion = null
            when {
                isKept -> write.isRestored = true
                ending == Ending.SIGN_OUT -> remove(write)
                else -> drop(write, error)
            }
            Triple(write, completion, Result.failure<JsonObject>(error))
        }
        owner = null
        stored.close()
        schedule()
        for ((write, completion, result) in outcomes) {
            // A read position's caller must hear of it before its user is forgotten.
            if (write.isMergeable) completion?.invoke(result) else engine.store.whenIdle { completion?.invoke(result) }
        }
    }

    /** Stops showing the failed writes, and those that the storage has kept. */
    fun discardUnsent() {
        owner = null
        stored.close(forgets = true)
        writes.removeAll { it.owner != null }
        failed.clear()
        version++
    }

    private companion object {
        const val CAPACITY = 2000
        const val MAX_FAILED = 2000
        const val LOAD_WAIT = 30_000L // a storage that is broken for good must not stop the app
        const val READ_INTERVAL = 1000L
    }
}
