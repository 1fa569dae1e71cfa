import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;

/** Connects, and prints the states of the client until one is not `SyncConnected`. */
public class Sasl {
  public static void main(String[] args) throws Exception {
    CountDownLatch ended = new CountDownLatch(1);
    new ZooKeeper(System.getenv("ZOOKEEPER"), 30_000, event -> {
      if (ended.getCount() > 0) System.out.println(event.getState());
      if (event.getState() != KeeperState.SyncConnected) ended.countDown();
    });
    ended.await();
    System.exit(0);
  }
}
