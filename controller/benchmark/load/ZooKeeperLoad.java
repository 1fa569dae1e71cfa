import java.util.Arrays;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;
import org.apache.zookeeper.*;

/** The closed loop of closed-loop.ts through ZooKeeper's own client. load-program.ts defines the input and the output. */
public class ZooKeeperLoad {
  static ZooKeeper client;
  static int createdKeys = 0;

  final boolean writes;
  final int inFlight, durationMs, keys;
  final byte[] value;
  final CountDownLatch slots;
  /** Needs no lock, because the client runs all callbacks in one thread. */
  final LongStream.Builder latenciesUs = LongStream.builder();
  final long beganNs;

  public static void main(String[] args) throws Exception {
    client = new ZooKeeper(args[0], 30_000, event -> {});
    for (Scanner input = new Scanner(System.in); input.hasNext(); ) new ZooKeeperLoad(input).run();
  }

  ZooKeeperLoad(Scanner input) throws Exception {
    writes = input.next().equals("write");
    inFlight = input.nextInt();
    durationMs = input.nextInt();
    keys = input.nextInt();
    value = ".".repeat(input.nextInt()).getBytes();
    slots = new CountDownLatch(inFlight);
    while (createdKeys < keys) client.create("/k" + createdKeys++, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    beganNs = System.nanoTime();
  }

  void run() throws InterruptedException {
    for (int slot = 0; slot < inFlight; slot++) send();
    slots.await();
    System.out.println((System.nanoTime() - beganNs) / 1_000 + " " + Arrays.toString(latenciesUs.build().toArray()));
  }

  void send() {
    String key = "/k" + ThreadLocalRandom.current().nextInt(keys);
    long startNs = System.nanoTime();
    if (writes) client.setData(key, value, -1, (code, path, context, stat) -> onReply(code, startNs), null);
    else client.getData(key, false, (code, path, context, data, stat) -> onReply(code, startNs), null);
  }

  void onReply(int code, long startNs) {
    if (code != 0) {
      System.err.println(KeeperException.Code.get(code));
      System.exit(1);
    }
    long nowNs = System.nanoTime();
    latenciesUs.add((nowNs - startNs) / 1_000);
    if (nowNs - beganNs < 1_000_000L * durationMs) send();
    else slots.countDown();
  }
}
