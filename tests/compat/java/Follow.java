import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;

/**
 * `Follow SERVERS TOPIC [NAME=VALUE...]` reads partition 0 until it is killed, and prints the lines
 * of compat/tailing.py. What happens to its connections is logged to standard error.
 */
public final class Follow {
  public static void main(String[] arguments) {
    Configurator.setLevel("org.apache.kafka.clients.NetworkClient", Level.INFO);
    Properties properties = new Properties();
    properties.put("bootstrap.servers", arguments[0]);
    for (String setting : List.of(arguments).subList(2, arguments.length)) {
      String[] parts = setting.split("=", 2);
      properties.put(parts[0], parts[1]);
    }
    var consumer =
        new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
    var partition = new TopicPartition(arguments[1], 0);
    consumer.assign(List.of(partition));
    consumer.seek(partition, 0);
    for (Map<String, Long> reported = new HashMap<>();; reportBytes(consumer, reported)) {
      for (var record : consumer.poll(Duration.ofSeconds(1))) {
        System.out.println("record " + record.value().trim());
      }
    }
  }

  private static void reportBytes(KafkaConsumer<?, ?> consumer, Map<String, Long> reported) {
    consumer.metrics().forEach((name, metric) -> {
      String node = name.tags().get("node-id");
      if (node == null || !name.name().equals("incoming-byte-total")) return;
      long total = ((Number) metric.metricValue()).longValue();
      long more = total - reported.getOrDefault(node, 0L);
      reported.put(node, total);
      if (more > 0) System.out.println("bytes " + node.substring("node-".length()) + " " + more);
    });
  }
}
