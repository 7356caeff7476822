package grovekeeper;

import static grovekeeper.Lifecycle.LOG;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import grove.v1.Coordination.CallOptions;
import grove.v1.Coordination.WatchResponse;
import grovekeeper.GroveException.Code;
import io.grpc.MethodDescriptor;
import java.util.*;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A server stream that outlasts its connections, and has no thread. Either one thread at a time reads it, or it calls a
 * consumer. Any thread may close it. The lock of {@link Streams} guards its fields.
 */
final class Subscription<Q extends Message, R extends Message> {
    /** A larger backlog stays with the replica, except for what fits into the stream's window. */
    private static final int READ_AHEAD_BYTES = 256 << 10;

    private static final int RESPONSE_OVERHEAD_BYTES = 100;

    interface Request<Q> {
        Q after(ByteString cursor, int heartbeatMs);
    }

    /** Includes the window while the stream is paused. */
    long unreadBytes;
    /** The {@code nanoTime} at which the reader has last asked for a response. */
    long readAt = System.nanoTime();

    private final Core core;
    private final Streams streams;
    private final Condition changed;
    private final MethodDescriptor<Q, R> method;
    private final Request<Q> request;
    private final CallOptions options;
    private final Deque<R> unread = new ArrayDeque<>();

    private ByteString receivedCursor;
    private ByteString readCursor;
    /** Null while the stream opens or is suspended. */
    private Rpc<R> rpc;
    /** True if the stream opens again only after the reader has asked for more. */
    private boolean isSuspended;
    /** The cause of the suspension, which the reader gets after the unread responses. */
    private Failure refusal;

    private boolean isPaused;
    private int heartbeatMs;
    /** The highest zxid that the client had seen when it opened the stream. */
    private long openedZxid;

    /** The nanoseconds for which the next response has been awaited on an uncongested link. */
    private long silence;

    /** Is held from taking a response until the consumer has it, so that several threads pass responses on in order. */
    private final ReentrantLock passing = new ReentrantLock();
    /** Calls of the application's listener. A slow listener leaves the later responses unread, unless a reader catches up. */
    private final Deque<Runnable> callbacks = new ArrayDeque<>();

    private String name;
    private Consumer<R> consumer;
    private Consumer<GroveException> refusalConsumer;
    private boolean isDelivering;
    private Thread deliverer;
    private String loggedError;
    private volatile boolean isClosed;

    Subscription(Znodes znodes, MethodDescriptor<Q, R> method, ByteString cursor, Request<Q> request) {
        core = znodes.core;
        streams = core.streams;
        changed = streams.lock.newCondition();
        options = znodes.readOptions;
        this.method = method;
        this.request = request;
        receivedCursor = cursor;
        readCursor = cursor;
    }

    boolean isClosed() {
        return isClosed || core.lifecycle.isClosed();
    }

    /** Returns the first response. */
    R open(Deadline deadline) throws InterruptedException {
        try {
            connect(deadline);
            return next(deadline);
        } catch (InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private void connect(Deadline deadline) throws InterruptedException {
        ByteString cursor;
        Q message;
        streams.lock.lock();
        try {
            if (isClosed()) {
                throw GroveException.of(Failure.CLOSED);
            }
            heartbeatMs = streams.add(this);
            openedZxid = core.requests.highestZxid.get();
            cursor = receivedCursor;
            message = request.after(cursor, heartbeatMs);
        } finally {
            streams.lock.unlock();
        }
        var answer = core.requests.read(method, message, options, deadline);
        Rpc<R> opened = answer.rpc();
        streams.locked(() -> {
            if (isClosed || !cursor.equals(receivedCursor)) {
                // The unread responses were dropped meanwhile, so this stream would skip them.
                opened.cancel();
                suspendFor(null);
                return;
            }
            rpc = opened;
            opened.onResponse = response -> streams.locked(() -> onResponse(opened, response));
            onResponse(opened, answer.response());
            opened.ended.thenAccept(failure -> streams.locked(() -> onEnd(opened, failure)));
        });
    }

    private void reopen(long delay) {
        isSuspended = false;
        streams.reopen(delay, () -> {
            try {
                connect(new Deadline(Deadline.NEVER, false, this::isClosed));
            } catch (GroveException e) {
                streams.locked(() -> suspendFor(e.failure));
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException | Error e) {
                LOG.error("A stream could not be opened", e);
                streams.locked(() -> suspendFor(Failure.of(Code.OTHER, "", e.toString())));
            }
        });
    }

    private void onResponse(Rpc<R> from, R response) {
        if (from != rpc) {
            return;
        }
        silence = 0;
        streams.heardAt = System.nanoTime();
        if (isBookmark(response) && isBookmark(unread.peekLast())) {
            charge(-sizeOf(unread.removeLast()));
        }
        unread.add(response);
        receivedCursor = cursorOf(response);
        charge(sizeOf(response));
        if (unreadBytes < READ_AHEAD_BYTES) {
            from.requestNext();
        } else {
            setPaused(true);
        }
        wakeReader();
        streams.limitMemory();
    }

    private void onEnd(Rpc<R> from, Failure failure) {
        if (from != rpc) {
            return;
        }
        rpc = null;
        setPaused(false);
        core.requests.calls.abort(from, failure);
        // A stream ends when its token expires, and a new stream has a new token.
        if (failure.isRetryable() || failure.code() == Code.AUTHFAILED) {
            reopen(0);
        } else {
            suspendFor(failure);
        }
    }

    /** Pings the replica while a response is late. Gives up even if pings are answered, because a proxy may route them elsewhere. */
    void checkSilence(long elapsed) {
        if (rpc == null || isPaused) {
            return;
        }
        Connection connection = rpc.connection;
        silence += connection.isCongested() ? 0 : elapsed;
        long heartbeat = MILLISECONDS.toNanos(heartbeatMs);
        if (silence >= heartbeat + Calls.ATTEMPT_LIMIT * 3 / 4) {
            onEnd(rpc, Failure.of(Code.OPERATIONTIMEOUT, "", "the replica answers pings, but not this stream"));
        } else if (silence > heartbeat + Deadline.TICK
                || System.nanoTime() - streams.heardAt > connection.pingInterval) {
            connection.ping();
        }
    }

    /** Opens the stream again after its last response, unless it was opened after the client had seen the zxid. */
    private void reopenIfBefore(long zxid) {
        if (rpc != null && openedZxid < zxid) {
            Rpc<R> open = rpc;
            rpc = null;
            open.cancel();
            reopen(0);
        }
    }

    /** Drops the unread responses, which the cluster sends again on demand. */
    void suspend() {
        receivedCursor = readCursor;
        if (drop()) {
            suspendFor(null);
        }
    }

    /** Returns true if a stream was open. */
    private boolean drop() {
        Rpc<R> open = rpc;
        rpc = null;
        isPaused = false;
        unread.clear();
        charge(-unreadBytes);
        if (open != null) {
            open.cancel();
        }
        return open != null;
    }

    private void suspendFor(Failure cause) {
        isSuspended = true;
        refusal = cause;
        wakeReader();
    }

    /** Returns the next response. After a refusal, it tries again a second later. */
    R next(Deadline deadline) throws InterruptedException {
        streams.lock.lock();
        try {
            R response = poll();
            while (response == null) {
                changed.awaitNanos(deadline.slice(Deadline.TICK));
                response = poll();
            }
            return response;
        } finally {
            streams.lock.unlock();
        }
    }

    /** Returns null if no response has arrived. */
    private R poll() {
        if (isClosed()) {
            throw GroveException.of(Failure.CLOSED);
        }
        readAt = System.nanoTime();
        R response = unread.poll();
        if (response != null) {
            charge(-sizeOf(response));
            readCursor = cursorOf(response);
            core.requests.observe(response);
            if (isPaused && unread.isEmpty()) {
                setPaused(false);
                rpc.requestNext();
            }
        } else if (isSuspended) {
            reopen(refusal == null ? 0 : Background.RETRY_INTERVAL);
            if (refusal != null) {
                throw GroveException.of(refusal);
            }
        }
        return response;
    }

    /** Passes on the responses and refusals, one at a time. The consumers must run application code with {@link #callLater}. */
    void follow(String name, Consumer<R> onResponse, Consumer<GroveException> onRefusal) {
        streams.locked(() -> {
            this.name = name;
            consumer = onResponse;
            refusalConsumer = onRefusal;
            wakeReader();
        });
    }

    /** Runs a callback after the earlier ones, on a virtual thread. */
    void callLater(Runnable callback) {
        streams.locked(() -> {
            callbacks.add(callback);
            wakeReader();
        });
    }

    /** Passes on responses until the consumer has reached a zxid that the client has seen, or {@code isDone} for another reason. */
    void catchUp(long zxid, BooleanSupplier isDone, Deadline deadline) throws InterruptedException {
        // This thread does the work, because the listener may be busy, or waiting for this thread.
        while (!isDone.getAsBoolean()) {
            long slice = deadline.slice(Deadline.TICK);
            passOn();
            streams.lock.lock();
            try {
                if (unread.isEmpty() && !isSuspended && !isDone.getAsBoolean()) {
                    // The zxid may belong to a change that the stream ignores, which only its next bookmark would
                    // report.
                    reopenIfBefore(zxid);
                    changed.awaitNanos(slice);
                }
            } finally {
                streams.lock.unlock();
            }
        }
    }

    /** Passes on the next response or refusal, if one has arrived. */
    private void passOn() {
        passing.lock();
        try {
            R response;
            streams.lock.lock();
            try {
                response = poll();
            } finally {
                streams.lock.unlock();
            }
            if (response != null) {
                loggedError = null;
                consumer.accept(response);
            }
        } catch (GroveException e) {
            if (!isClosed()) {
                if (!e.getMessage().equals(loggedError)) {
                    LOG.warn("The {} has failed, and is retried every second: {}", name, e.getMessage());
                }
                loggedError = e.getMessage();
                refusalConsumer.accept(e);
            }
        } finally {
            passing.unlock();
            streams.locked(changed::signalAll);
        }
    }

    private void wakeReader() {
        changed.signalAll();
        boolean hasWork = isSuspended || !unread.isEmpty() || !callbacks.isEmpty();
        if (consumer != null && !isDelivering && !isClosed() && hasWork) {
            isDelivering = true;
            Thread.ofVirtual().name("grove-callback").start(this::deliver);
        }
    }

    private void deliver() {
        List<Runnable> due = new ArrayList<>();
        Background.callListener(this::passOn);
        streams.locked(() -> {
            deliverer = Thread.currentThread();
            due.addAll(callbacks);
            callbacks.clear();
        });
        for (Runnable callback : due) {
            if (!isClosed()) {
                Background.callListener(callback);
            }
        }
        streams.locked(() -> {
            deliverer = null;
            isDelivering = false;
            wakeReader();
        });
    }

    private boolean isCalledByListener() {
        return Thread.currentThread().equals(deliverer);
    }

    private void setPaused(boolean paused) {
        charge(paused == isPaused ? 0 : paused ? Connection.WINDOW_BYTES : -Connection.WINDOW_BYTES);
        isPaused = paused;
    }

    private void charge(long bytes) {
        unreadBytes += bytes;
        streams.unreadBytes += bytes;
    }

    private static long sizeOf(Message response) {
        return response.getSerializedSize() + (long) RESPONSE_OVERHEAD_BYTES;
    }

    private static boolean isBookmark(Message response) {
        return response instanceof WatchResponse watch && watch.getEventsCount() + watch.getClearPrefixesCount() == 0;
    }

    private static ByteString cursorOf(Message response) {
        return response instanceof WatchResponse watch ? watch.getCursor() : ByteString.EMPTY;
    }

    /** Ends the stream, and interrupts the listener. */
    void stop() {
        isClosed = true;
        drop();
        callbacks.clear();
        streams.remove(this);
        changed.signalAll();
        if (deliverer != null && !isCalledByListener()) {
            deliverer.interrupt();
        }
    }

    /** Also waits for a listener that runs on another thread. */
    void close() {
        streams.locked(() -> {
            stop();
            Lifecycle.despiteInterrupt(() -> {
                long left = Lifecycle.CLOSE_WAIT.toNanos();
                while (left > 0 && deliverer != null && !isCalledByListener()) {
                    left = changed.awaitNanos(left);
                }
            });
        });
    }
}
