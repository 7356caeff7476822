package example;

import static example.GroveConnection.DEADLINE_MS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import grove.v1.Coordination.ExistsRequest;
import grove.v1.Coordination.SetDataRequest;
import grove.v1.Coordination.WatchRequest;
import grove.v1.Coordination.WatchResponse;
import grove.v1.CoordinationServiceGrpc;
import grove.v1.Recipe.HoldRequest;
import grove.v1.Recipe.HoldResponse;
import grove.v1.Recipe.HoldState;
import grove.v1.RecipeServiceGrpc;
import io.grpc.Status;
import io.grpc.StatusException;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;

/**
 * Leads an election, writes under it and watches those writes with generated stubs, as docs/guides/grpc.md describes.
 *
 * <p>Usage: Failover PATH
 */
public final class Failover {
    /** @param validUntil a value of {@link System#nanoTime} */
    private record Grant(HoldResponse response, long validUntil) {}

    public static void main(String[] args) throws GroveException, InterruptedException, IOException {
        String path = args[0];
        var started = new CountDownLatch(1);
        start(() -> read(GroveConnection.fromEnvironment(), path));
        start(() -> watch(GroveConnection.fromEnvironment(), path, started));
        started.await();
        GroveConnection holder = GroveConnection.fromEnvironment();
        var request = HoldRequest.newBuilder().setPath(path + "-leader").setId(UUID.randomUUID().toString());
        Grant grant = acquire(holder, request);
        start(() -> renew(holder, request, grant.validUntil()));
        start(() -> write(GroveConnection.fromEnvironment(), path, grant.response().getSessionId()));
        System.in.readAllBytes();
        System.exit(0);
    }

    private static void start(Callable<Void> task) {
        Thread thread = new Thread(() -> {
            try {
                task.call();
            } catch (Exception error) {
                error.printStackTrace();
                System.exit(1);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private static Grant hold(GroveConnection grove, HoldRequest.Builder request) throws GroveException, InterruptedException {
        Grant grant = grove.call((channel, options) -> {
            long sent = System.nanoTime();
            var response = RecipeServiceGrpc.newBlockingStub(channel).withDeadlineAfter(DEADLINE_MS, MILLISECONDS).hold(request.build());
            return new Grant(response, sent + MILLISECONDS.toNanos(response.getValidMs()));
        });
        if (grant.response().getState() == HoldState.HOLD_STATE_LOST) {
            throw new IllegalStateException("the lock is lost: " + grant.response().getReason());
        }
        request.setToken(grant.response().getToken());
        return grant;
    }

    private static Grant acquire(GroveConnection grove, HoldRequest.Builder request) throws GroveException, InterruptedException {
        while (true) {
            Grant grant = hold(grove, request);
            if (grant.response().getState() == HoldState.HOLD_STATE_HELD) {
                return grant;
            }
        }
    }

    private static Void renew(GroveConnection grove, HoldRequest.Builder request, long validUntil)
            throws GroveException, InterruptedException {
        while (true) {
            Grant grant = hold(grove, request);
            System.out.println(System.nanoTime() - validUntil < 0 ? "renewal" : "lapse");
            validUntil = grant.validUntil();
            Thread.sleep(grant.response().getNextCallMs());
        }
    }

    private static Void write(GroveConnection grove, String path, long lockSessionId) throws GroveException, InterruptedException {
        var request = SetDataRequest.newBuilder().setPath(path);
        while (true) {
            var response = grove.call((channel, options) -> CoordinationServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(DEADLINE_MS, MILLISECONDS)
                    .setData(request.setCall(options.toBuilder().setLockSessionId(lockSessionId)).build()));
            System.out.println("write " + response.getZxid());
            Thread.sleep(100);
        }
    }

    private static Void watch(GroveConnection grove, String path, CountDownLatch started) throws GroveException, InterruptedException {
        var request = WatchRequest.newBuilder().setPath(path).setBookmarkIntervalMs(500);
        while (true) {
            var stream = CoordinationServiceGrpc.newBlockingV2Stub(grove.channel()).watch(request.build());
            GroveException error;
            try {
                while (true) {
                    WatchResponse response = stream.read(DEADLINE_MS, MILLISECONDS);
                    response.getEventsList().forEach(event -> System.out.println("event " + event.getZxid()));
                    request.setStartCursor(response.getCursor());
                    started.countDown();
                }
            } catch (TimeoutException silence) {
                stream.cancel("the watch is silent", silence);
                error = GroveException.from(Status.DEADLINE_EXCEEDED.asRuntimeException());
            } catch (StatusException failure) {
                error = GroveException.from(failure.getStatus().asRuntimeException(failure.getTrailers()));
            }
            if (!grove.recover(error)) {
                throw error;
            }
        }
    }

    /** Relies on the service config and the channel settings alone. */
    private static Void read(GroveConnection grove, String path) throws InterruptedException {
        while (true) {
            CoordinationServiceGrpc.newBlockingStub(grove.channel()).exists(ExistsRequest.newBuilder().setPath(path).build());
            System.out.println("read");
            Thread.sleep(100);
        }
    }
}
