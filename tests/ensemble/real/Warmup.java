import java.nio.file.*;

/** Runs two servers and a client once. Java then archives the classes that they have used, and later starts faster. */
public class Warmup {
    public static void main(String[] arguments) throws Exception {
        for (int id = 1; id <= 2; id++) {
            Path folder = Files.createDirectories(Path.of("warmup", "S" + id));
            Files.writeString(folder.resolve("myid"), "" + id);
            Path file = Files.writeString(folder.resolve("zoo.cfg"), String.join("\n", "dataDir=" + folder,
                "initLimit=10", "syncLimit=10", "reconfigEnabled=true",
                "server.1=127.0.0.1:2888:3888;2181", "server.2=127.0.0.1:2889:3889;2182"));
            Server server = new Server();
            server.obey(new String[] {"boot", file.toString()});
            server.obey(new String[] {"vote"});
        }
        Client client = new Client(new Client.Servers(1, 1, true), 30_000, false);
        for (int attempt = 0; attempt < 100 && !client.getState().isConnected(); attempt++) Thread.sleep(500);
        for (String verb : new String[] {"create", "exists", "get", "children", "set", "sync", "delete"}) {
            client.ask("0", java.util.List.of(verb, "/a", "00", "1", "31:world:anyone", "-1"));
        }
        client.close();
        System.exit(0);
    }
}
