import java.io.File;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.TxnHeader;

/**
 * Writes a data directory with ZooKeeper's own classes, much faster than a server could be filled.
 * "ZooKeeperFiles snapshot DIRECTORY ZNODES" saves a snapshot and exits.
 * "ZooKeeperFiles log DIRECTORY ZNODES" then logs about 1,000 writes per second until it is killed.
 */
final class ZooKeeperFiles {
    private static final int PER_PARENT = 1_000;
    private static final long SESSION = 0x100000000000001L;
    private static final int SESSION_TIMEOUT_MS = 30_000;
    private static final long FIRST_ZXID = (1L << 32) + 1;
    private static final byte[] DATA = "x".repeat(100).getBytes();
    private static final int WRITES_PER_SYNC = 10;
    private static final int SYNC_INTERVAL_MS = 10;

    public static void main(String[] args) throws Exception {
        File directory = new File(args[1]);
        FileTxnSnapLog files = new FileTxnSnapLog(directory, directory);
        int znodes = Integer.parseInt(args[2]);
        if (args[0].equals("snapshot")) snapshot(files, znodes);
        else log(files, znodes);
    }

    private static void snapshot(FileTxnSnapLog files, int znodes) throws Exception {
        long time = System.currentTimeMillis();
        // The tree holds only the parents. Their children are created while the snapshot is written, in hash order like a server's.
        DataTree tree = new DataTree() {
            @Override
            public void serializeNodeData(OutputArchive out, String path, DataNode node) throws IOException {
                super.serializeNodeData(out, path, node);
                if (!path.startsWith("/p")) return;
                int parent = Integer.parseInt(path.substring(2)) * PER_PARENT;
                Long acl = getReferenceCountedAclCache().convertAcls(ZooDefs.Ids.OPEN_ACL_UNSAFE);
                Map<String, DataNode> children = new HashMap<>();
                for (int n = parent + 1; n < Math.min(znodes, parent + PER_PARENT); n++) {
                    children.put(path(n), new DataNode(DATA, acl, createStat(FIRST_ZXID + n, time, 0)));
                }
                for (Map.Entry<String, DataNode> child : children.entrySet()) super.serializeNodeData(out, child.getKey(), child.getValue());
            }
        };
        for (int n = 0; n < znodes; n += PER_PARENT) {
            int children = Math.min(znodes - n, PER_PARENT) - 1;
            tree.createNode(path(n), DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, -1, FIRST_ZXID + n, time);
            tree.setCversionPzxid(path(n), children, FIRST_ZXID + n + children);
        }
        tree.lastProcessedZxid = FIRST_ZXID + znodes - 1;
        ConcurrentHashMap<Long, Integer> sessions = new ConcurrentHashMap<>();
        sessions.put(SESSION, SESSION_TIMEOUT_MS);
        files.save(tree, sessions, true);
    }

    private static void log(FileTxnSnapLog files, int znodes) throws Exception {
        for (int n = 0; ; n++) {
            TxnHeader header = new TxnHeader(SESSION, n, FIRST_ZXID + znodes + n, System.currentTimeMillis(), ZooDefs.OpCode.setData);
            files.append(new Request(SESSION, n, header.getType(), header, new SetDataTxn(path(n % znodes), DATA, n / znodes + 1), header.getZxid()));
            if (n % WRITES_PER_SYNC == 0) {
                files.commit();
                if (n == 0) System.out.println("logging");
                Thread.sleep(SYNC_INTERVAL_MS);
            }
        }
    }

    /** Every thousandth znode is the parent of the following ones. */
    private static String path(int n) {
        String parent = "/p" + n / PER_PARENT;
        return n % PER_PARENT == 0 ? parent : parent + "/n" + n % PER_PARENT;
    }
}
