import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Stores each order in a file that is named after its key. */
public final class Archive {
  public static void main(String[] arguments) throws IOException {
    Map<String, Object> settings = Map.of(
        "bootstrap.servers", System.getenv("BOOTSTRAP_SERVERS"),
        "group.id", "archive",
        "auto.offset.reset", "earliest");
    var text = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, text, text)) {
      consumer.subscribe(List.of("orders"));
      while (true) {
        // A poll commits only what the polls before it returned, which is stored by then.
        for (var order : consumer.poll(Duration.ofSeconds(1))) {
          Files.writeString(Path.of(arguments[0], order.key()), order.value());
        }
      }
    }
  }
}
