package grovekeeper;

import static grovekeeper.ConnectionState.*;
import static grovekeeper.Fixtures.*;
import static org.junit.jupiter.api.Assertions.*;

import grovekeeper.GroveException.Code;
import grovekeeper.junit.GroveExtension;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a client reports about itself. */
@Timeout(60)
@SuppressWarnings("try")
class ConnectionStateTest {
    @RegisterExtension
    static final GroveExtension replica = new GroveExtension();

    @Test
    void reportsAnOutageOfAnIdleClientToThoseWhoListenOrAsk() throws Exception {
        var states = new LinkedBlockingQueue<ConnectionState>();
        var removed = new LinkedBlockingQueue<ConnectionState>();
        try (var relay = new Relay(replica.endpoints());
                var asked = builder(relay.endpoints()).connect();
                var grove = builder(relay.endpoints()).connect()) {
            grove.onConnectionState(states::add);
            Runnable remove = grove.onConnectionState(removed::add);
            assertEquals(List.of(CONNECTED, CONNECTED), List.of(states.take(), removed.take()));
            remove.run();
            relay.silence();
            assertEquals(SUSPENDED, asked.connectionState());
            assertEquals(List.of(SUSPENDED, LOST), List.of(states.take(), states.take()));
            relay.resume();
            assertEquals(RECONNECTED, states.take());
            eventually(() -> asked.connectionState() == RECONNECTED);
            grove.close();
            assertEquals(List.of(CLOSED, CLOSED), List.of(states.take(), grove.connectionState()));
            assertEquals(List.of(), List.copyOf(removed));
        }
    }

    @Test
    void anObserverSeesCallsAndRetriesAndCannotFailThem() throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        var observer = new ClientObserver() {
            @Override
            public void onCall(String method, String outcome, long nanos) {
                seen.add(method + " " + outcome);
                throw new LinkageError("a failure that the test has planned");
            }

            @Override
            public void onRetry(String method, String reason) {
                seen.add(method + " again");
            }
        };
        try (var relay = new Relay(replica.endpoints());
                var grove = builder(relay.endpoints()).observer(observer).connect()) {
            seen.clear();
            assertFails(Code.NONODE, () -> grove.get("/absent"));
            relay.silenceConnections();
            grove.get("/");
            assertEquals(
                    List.of("GetData NONODE", "GetData again", "GetData OK"),
                    seen.stream().distinct().toList());
        }
    }
}
