// A correct leader election for the chapter's exercise, on the session handling of the starter file.

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;

public class Solution extends Election {
    static final String PREFIX = UUID.randomUUID() + "-n-";

    /** Takes the next step from what the ensemble holds now, so that any step can be repeated. */
    static Void step() throws Exception {
        // The server answers the read after the sync, so the read shows a create whose reply was lost.
        zk.sync("/election", (code, path, context) -> {}, null);
        List<String> queue = zk.getChildren("/election", false);
        queue.sort(Comparator.comparing(name -> name.substring(name.length() - 10)));
        String mine = queue.stream().filter(name -> name.startsWith(PREFIX)).findAny().orElse(null);
        if (mine == null) {
            zk.create("/election/" + PREFIX, new byte[0], OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
        } else if (queue.get(0).equals(mine)) {
            try {
                zk.multi(List.of(Op.check("/election/" + mine, 0), Op.setData("/work", "busy".getBytes(), -1)));
                Thread.sleep(500);
            } catch (KeeperException.NoNodeException deposed) {
                // The next step joins again.
            }
        } else {
            CountDownLatch changed = new CountDownLatch(1);
            if (zk.exists("/election/" + queue.get(queue.indexOf(mine) - 1), event -> changed.countDown()) != null) {
                changed.await();
            }
        }
        return null;
    }

    public static void main(String[] args) throws Exception {
        hosts = args[0];
        openSession();
        ensure("/election");
        ensure("/work");
        while (true) {
            retry(Solution::step);
        }
    }
}
