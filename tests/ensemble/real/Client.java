import java.io.*;
import java.net.InetSocketAddress;
import java.util.*;
import org.apache.zookeeper.*;
import org.apache.zookeeper.client.*;
import org.apache.zookeeper.data.*;
import org.apache.zookeeper.proto.*;

/**
 * ZooKeeper's Java client, which takes orders on its input. Its one thread for callbacks prints answers and events, so
 * their order is the library's. `client.rs` is the other end.
 */
public class Client extends ZooKeeper {
    /** The number of fields of one operation: verb, path, data, a number, access control list, and time to live. */
    static final int FIELDS = 6;

    static Client session;
    final Servers servers;

    /**
     * The library's own `StaticHostProvider`, which shuffles the servers. This class only makes it begin at the server that
     * the script names. With `set shuffle-servers off`, it skips to the next number before every attempt.
     */
    static class Servers implements HostProvider {
        final HostProvider library;
        final boolean shuffles;
        /** The server to try next, or 0 for the library's choice. */
        volatile int next;
        volatile int current, connected;

        Servers(int first, int count, boolean shuffles) {
            List<InetSocketAddress> all = new ArrayList<>();
            for (int number = 1; number <= count; number++) all.add(InetSocketAddress.createUnresolved("S" + number, 2181));
            this.library = new StaticHostProvider(all);
            this.shuffles = shuffles;
            this.next = first;
        }

        public int size() { return library.size(); }

        public InetSocketAddress next(long spinDelay) {
            InetSocketAddress address = library.next(next == 0 ? spinDelay : 0);
            while (next != 0 && number(address) != next) address = library.next(0);
            current = number(address);
            // The library rests after a whole round, but not while it skips.
            if (!shuffles && current == connected) java.util.concurrent.locks.LockSupport.parkNanos(spinDelay * 1_000_000);
            next = shuffles ? 0 : current % size() + 1;
            if (connected == 0) onConnected();
            return address;
        }

        static int number(InetSocketAddress address) { return Integer.parseInt(address.getHostString().substring(1)); }

        public void onConnected() {
            connected = current;
            library.onConnected();
        }

        public boolean updateServerList(Collection<InetSocketAddress> all, InetSocketAddress own) { return false; }
    }

    Client(Servers servers, int timeout, boolean readOnly) throws IOException {
        super("S1:2181", timeout, event -> {
            if (event.getPath() == null) say("state", event.getState(), servers.connected);
            else say("event", event.getType(), event.getPath());
        }, readOnly, servers);
        this.servers = servers;
    }

    static void say(Object... fields) {
        StringJoiner line = new StringJoiner("\t");
        for (Object field : fields) line.add(String.valueOf(field));
        System.out.println(line);
    }

    static String hex(byte[] data) {
        return data == null ? "-" : HexFormat.of().formatHex(data);
    }

    static byte[] bytes(String hex) {
        return hex.equals("-") ? null : HexFormat.of().parseHex(hex);
    }

    static List<ACL> acl(String entries) {
        List<ACL> acl = new ArrayList<>();
        for (String entry : entries.split(",")) {
            String[] parts = entry.split(":", 3);
            acl.add(new ACL(Integer.parseInt(parts[0]), new Id(parts[1], parts[2])));
        }
        return acl;
    }

    static void answer(int code, Object tag, Stat found, Object value) {
        Stat stat = found == null ? new Stat() : found;
        say("answer", tag, code, stat.getVersion(), stat.getCzxid(), stat.getMzxid(), stat.getEphemeralOwner(), value);
    }

    static Op operation(List<String> fields) throws KeeperException {
        String path = fields.get(1);
        int number = Integer.parseInt(fields.get(3));
        return switch (fields.get(0)) {
            case "create" -> Op.create(path, bytes(fields.get(2)), acl(fields.get(4)), number);
            case "set" -> Op.setData(path, bytes(fields.get(2)), number);
            case "delete" -> Op.delete(path, number);
            case "check" -> Op.check(path, number);
            default -> throw new IllegalArgumentException(fields.get(0));
        };
    }

    void ask(String tag, List<String> fields) throws KeeperException {
        String path = fields.get(1);
        byte[] data = bytes(fields.get(2));
        int number = Integer.parseInt(fields.get(3));
        boolean watch = number == 1;
        AsyncCallback.VoidCallback done = (code, p, t) -> answer(code, tag, null, "");
        AsyncCallback.StatCallback stat = (code, p, t, found) -> answer(code, tag, found, "");
        AsyncCallback.DataCallback read = (code, p, t, value, found) -> answer(code, tag, found, hex(value));
        switch (fields.get(0)) {
            case "create" -> create(path, data, acl(fields.get(4)), CreateMode.fromFlag(number),
                (code, p, t, name, found) -> answer(code, tag, found, name), null, Long.parseLong(fields.get(5)));
            case "set" -> setData(path, data, number, stat, null);
            case "delete" -> delete(path, number, done, null);
            case "exists" -> exists(path, watch, stat, null);
            case "get" -> getData(path, watch, read, null);
            case "children" -> getChildren(path, watch, (code, p, t, names, found) ->
                answer(code, tag, found, names == null ? "" : String.join("/", new TreeSet<>(names))), null);
            case "sync" -> sync(path, done, null);
            case "addwatch" -> addWatch(path, AddWatchMode.values()[number], done, null);
            case "multi" -> {
                List<Op> parts = new ArrayList<>();
                for (int at = FIELDS; at < fields.size(); at += FIELDS) parts.add(operation(fields.subList(at, at + FIELDS)));
                multi(parts, (code, p, t, results) -> answer(code, tag, null, ""), null);
            }
            // `ZooKeeperAdmin` sends the same packet, but takes no `HostProvider`.
            case "reconfig" -> cnxn.queuePacket(new RequestHeader(0, ZooDefs.OpCode.reconfig), new ReplyHeader(),
                new ReconfigRequest(orNull(path), orNull(fields.get(4)), null, Long.parseLong(fields.get(5))),
                new GetDataResponse(), read, ZooDefs.CONFIG_NODE, ZooDefs.CONFIG_NODE, null, null);
            default -> throw new IllegalArgumentException(fields.get(0));
        }
    }

    static String orNull(String list) {
        return list.isEmpty() ? null : list;
    }

    /** Breaks the connection as `updateServerList` does. The library offers no other way to choose a server. */
    void moveTo(int server) throws Exception {
        servers.next = server;
        Object socket = field(field(cnxn, "sendThread"), "clientCnxnSocket");
        var close = socket.getClass().getDeclaredMethod("testableCloseSocket");
        close.setAccessible(true);
        close.invoke(socket);
    }

    static Object field(Object owner, String name) throws Exception {
        var field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    static void obey(String[] order) throws Exception {
        switch (order[0]) {
            case "open" -> session = new Client(
                new Servers(Integer.parseInt(order[1]), Integer.parseInt(order[2]), Boolean.parseBoolean(order[5])),
                Integer.parseInt(order[3]), Boolean.parseBoolean(order[4]));
            case "ask" -> session.ask(order[1], Arrays.asList(order).subList(2, order.length));
            case "addauth" -> session.addAuthInfo(order[1], order[2].getBytes());
            case "connect" -> session.moveTo(Integer.parseInt(order[1]));
            case "close" -> session.close();
            default -> throw new IllegalArgumentException(order[0]);
        }
    }

    interface Orders {
        void obey(String[] order) throws Exception;
    }

    /** Carries out each line of the input, and ends the process with the input or with an error. */
    static void readOrders(Orders orders) {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        try {
            say("ready");
            for (String line; (line = input.readLine()) != null;) orders.obey(line.split("\t", -1));
        } catch (Exception error) {
            say("error", error);
        }
        Runtime.getRuntime().halt(0);
    }

    public static void main(String[] arguments) {
        readOrders(Client::obey);
    }
}
