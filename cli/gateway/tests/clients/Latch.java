import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.concurrent.Callable;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.RetryForever;

/** Two LeaderLatches. For each line "await N" it waits until latch N alone leads; "close N" closes that latch. */
public class Latch {
    public static void main(String[] arguments) throws Exception {
        LeaderLatch[] latches = new LeaderLatch[2];
        for (int n = 0; n < latches.length; n++) {
            CuratorFramework client = CuratorFrameworkFactory.newClient(arguments[0], new RetryForever(100));
            client.start();
            LeaderLatch latch = latches[n] = new LeaderLatch(client, "/election", "latch" + n);
            latch.start();
            int count = n + 1;
            await(() -> latch.getParticipants().size() == count);
            // By now Curator has replaced its list of servers by /zookeeper/config.
            await(() -> client.getCurrentConfig().getAllMembers().size() == 3);
        }
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            int n = line.charAt(line.length() - 1) - '0';
            if (line.startsWith("close")) {
                latches[n].close();
            } else {
                // The read returns only when the client is connected again.
                await(() -> latches[n].getLeader().getId().equals("latch" + n)
                        && latches[n].hasLeadership() && !latches[1 - n].hasLeadership());
            }
            System.out.println("done " + line);
        }
        System.exit(0);
    }

    static void await(Callable<Boolean> condition) throws Exception {
        for (int tries = 0; tries < 300; tries++) {
            try {
                if (condition.call()) return;
            } catch (org.apache.zookeeper.KeeperException.NoNodeException notYet) {
                // The first latch has not created the parent yet.
            }
            Thread.sleep(100);
        }
        System.exit(1);
    }
}
