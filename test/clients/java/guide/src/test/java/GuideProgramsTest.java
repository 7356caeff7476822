import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import grovekeeper.Acl;
import grovekeeper.CreateOption;
import grovekeeper.GroveClient;
import grovekeeper.Stat;
import grovekeeper.junit.GroveExtension;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the guide's programs for Grove's own client. */
@Timeout(60)
class GuideProgramsTest {
    @RegisterExtension
    static final GroveExtension replica = new GroveExtension();

    @Test
    void theQuickstartWritesTheReport() throws Exception {
        Quickstart.main(replica.endpoints().toArray(String[]::new));
        try (var grove = GroveClient.connect(replica.endpoints().get(0))) {
            assertEquals("ready", grove.get("/report").text());
        }
    }

    @Test
    void theNoticeIsReadOnlyAndHasATtl() throws Exception {
        Notice.main(replica.endpoints().toArray(String[]::new));
        try (var grove = GroveClient.connect(replica.endpoints().get(0))) {
            var notice = grove.getAcl("/notice");
            assertEquals(List.of(new Acl("world:anyone", Acl.READ)), notice.acl());
            assertEquals(Stat.Kind.TTL, notice.stat().kind());
        }
    }

    @Test
    void theMailerCompletesItsItemAndStops() throws Exception {
        try (var grove = GroveClient.connect(replica.endpoints().get(0)); var changes = grove.watch("/", true, "")) {
            var mailer = new FutureTask<Void>(() -> {
                Mailer.main(replica.endpoints().toArray(String[]::new));
                return null;
            });
            Thread main = Thread.ofPlatform().start(mailer);
            while (!changes.take().path().startsWith("/sent-")) {
                // The other changes are those of the queue's znodes.
            }
            Mailer.stop(main);
            mailer.get();
            assertEquals(0, grove.queue("/queues/mail").size());
        }
    }

    @Test
    void theWorkerLeadsAndCleansUpAfterItsWatchHasFired() throws Exception {
        try (var grove = GroveClient.connect(replica.endpoints().get(0)); var status = grove.watch("/status")) {
            grove.put("/config/title", "Sales".getBytes(UTF_8), CreateOption.PARENTS);
            var worker = new FutureTask<Void>(() -> {
                Worker.main(replica.endpoints().toArray(String[]::new));
                return null;
            });
            new Thread(worker).start();
            assertEquals("Sales: 1 online", status.take().node().orElseThrow().text());
            grove.create("/shutdown", new byte[0]);
            worker.get();
            assertEquals(List.of(), grove.subtree("/services/workers").nodes().stream().skip(1).toList());
        }
    }
}
