import java.io.*;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.CountDownLatch;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.*;
import org.apache.zookeeper.proto.*;
import org.apache.zookeeper.server.*;
import org.apache.zookeeper.server.quorum.*;

/**
 * ZooKeeper's own server, which takes orders on its input and reports its state on its output. It is read from inside,
 * because a probing session would be a transaction. `server.rs` is the other end.
 */
public class Server extends QuorumPeerMain {
    /** The session of an operator's requests. Only the leader's tracker knows it, so it is in no log. */
    static final long OPERATOR = 1;

    final CountDownLatch election = new CountDownLatch(1);
    volatile Database database;
    volatile boolean isDiskFull;

    /** Notes what reaches the log, and lets nothing through while the disk is full. */
    class Database extends ZKDatabase {
        long appended;
        volatile long logged;

        Database(QuorumPeer peer) {
            super(peer.getTxnFactory());
            // ZooKeeper's own property refuses a number below 500.
            commitLogCount = Integer.getInteger("committedLog", commitLogCount);
        }

        @Override public boolean append(Request request) throws IOException {
            while (isDiskFull) rest();
            if (request.getHdr() != null) appended = request.getHdr().getZxid();
            return super.append(request);
        }

        @Override public void commit() throws IOException {
            super.commit();
            logged = appended;
        }
    }

    @Override protected QuorumPeer getQuorumPeer() throws javax.security.sasl.SaslException {
        return new QuorumPeer() {
            @Override public void setZKDatabase(ZKDatabase replaced) {
                database = new Database(this);
                super.setZKDatabase(database);
            }

            // Servers that start together vote together, however long each took to boot.
            @Override public void run() {
                System.out.println("booted");
                while (election.getCount() > 0) rest();
                new Thread(Server.this::report).start();
                super.run();
            }
        };
    }

    static void rest() {
        java.util.concurrent.locks.LockSupport.parkNanos(15_000_000);
    }

    void boot(String file) {
        new Thread(() -> {
            try {
                initializeAndRun(new String[] {file});
            } catch (Exception refusal) {
                refusal.printStackTrace();
            }
            Runtime.getRuntime().halt(1);
        }).start();
    }

    void report() {
        for (String last = ""; ; rest()) {
            try {
                String state = state();
                if (!state.equals(last)) System.out.println(last = state);
            } catch (Exception changedMeanwhile) {
                // The next round reads the state again.
            }
        }
    }

    String state() throws Exception {
        QuorumPeer peer = quorumPeer;
        ZooKeeperServer active = peer.getActiveServer();
        boolean serves = peer.getZabState() == QuorumPeer.ZabState.BROADCAST && active != null && active.isRunning();
        StringJoiner fields = new StringJoiner("\t").add("state").add(peer.getPeerState().name()).add("" + serves);
        fields.add("" + peer.getCurrentEpoch()).add("" + peer.getAcceptedEpoch());
        fields.add("" + database.getDataTreeLastProcessedZxid()).add("" + database.logged);
        fields.add(numbers(peer.getVotingView().keySet())).add(numbers(peer.getView().keySet()));
        list(database.getDataTree(), "", fields);
        return fields.toString();
    }

    static String numbers(Set<Long> servers) {
        return String.join(",", servers.stream().map(Object::toString).toList());
    }

    static void list(DataTree tree, String parent, StringJoiner fields) throws Exception {
        for (String name : new TreeSet<>(tree.getChildren(parent.isEmpty() ? "/" : parent, null, null))) {
            String path = parent + "/" + name;
            if (path.equals("/zookeeper")) continue;
            Stat stat = new Stat();
            String data = Client.hex(tree.getData(path, stat, null));
            fields.add(path).add(data).add("" + stat.getVersion()).add("" + (stat.getEphemeralOwner() > 0));
            list(tree, path, fields);
        }
    }

    void submit(int type, Record body) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        body.serialize(BinaryOutputArchive.getArchive(bytes), "request");
        ZooKeeperServer leader = quorumPeer.getActiveServer();
        leader.getSessionTracker().trackSession(OPERATOR, Integer.MAX_VALUE);
        List<Id> identities = List.of(new Id("super", ""));
        leader.submitRequest(new Request(null, OPERATOR, 0, type, ByteBuffer.wrap(bytes.toByteArray()), identities));
    }

    void obey(String[] order) throws IOException {
        switch (order[0]) {
            case "boot" -> boot(order[1]);
            case "vote" -> election.countDown();
            case "full" -> isDiskFull = Boolean.parseBoolean(order[1]);
            case "reconfigure" -> submit(ZooDefs.OpCode.reconfig, new ReconfigRequest(null, null, order[1], -1));
            case "create" -> submit(ZooDefs.OpCode.create,
                new CreateRequest(order[1], order[2].getBytes(), ZooDefs.Ids.OPEN_ACL_UNSAFE, 0));
            case "set" -> submit(ZooDefs.OpCode.setData, new SetDataRequest(order[1], order[2].getBytes(), -1));
            default -> throw new IllegalArgumentException(order[0]);
        }
    }

    public static void main(String[] arguments) {
        // This takes a large part of a boot, which should be short in the script's time.
        java.lang.management.ManagementFactory.getPlatformMBeanServer();
        ServerMetrics.getMetrics();
        Client.readOrders(new Server()::obey);
    }
}
