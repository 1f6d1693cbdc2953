// A first draft of a leader election. It works while nothing goes wrong, and it has three mistakes.
//
//     java -cp "zookeeper/lib/*" Election.java [HOSTS]

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

public class Election {
    static String hosts = "127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183";
    static ZooKeeper zk;

    /** Creates the znode of this copy, and returns its name. */
    static String join() throws Exception {
        String path = retry(() -> zk.create("/election/number-", new byte[0], OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL));
        return path.substring("/election/".length());
    }

    /** Returns when no znode is ahead of {@code mine}. */
    static void waitForTurn(String mine) throws Exception {
        while (true) {
            List<String> queue = retry(() -> zk.getChildren("/election", false));
            int place = queue.indexOf(mine);
            if (place == 0) {
                return;
            }
            String ahead = queue.get(place - 1);
            System.out.println("I wait for " + ahead);
            CountDownLatch changed = new CountDownLatch(1);
            if (retry(() -> zk.exists("/election/" + ahead, event -> changed.countDown())) != null) {
                changed.await();
            }
        }
    }

    /** Does the leader's work. The fault scripts look at /work to see whether this copy leads. */
    static void lead() throws Exception {
        System.out.println("I lead.");
        while (true) {
            retry(() -> zk.setData("/work", "busy".getBytes(), -1));
            Thread.sleep(500);
        }
    }

    public static void main(String[] args) throws Exception {
        if (args.length > 0) {
            hosts = args[0];
        }
        openSession();
        ensure("/election");
        ensure("/work");
        waitForTurn(join());
        lead();
    }

    static void openSession() throws Exception {
        zk = new ZooKeeper(hosts, 4000, event -> System.out.println("The connection is " + event.getState()));
    }

    /** Repeats a call until it gets an answer, and opens a new session when the old one has expired. */
    static <T> T retry(Callable<T> call) throws Exception {
        while (true) {
            try {
                return call.call();
            } catch (KeeperException.ConnectionLossException lost) {
                Thread.sleep(100);
            } catch (KeeperException.SessionExpiredException expired) {
                openSession();
            }
        }
    }

    static void ensure(String path) throws Exception {
        try {
            retry(() -> zk.create(path, new byte[0], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        } catch (KeeperException.NodeExistsException exists) {
            // Another copy was first.
        }
    }
}
