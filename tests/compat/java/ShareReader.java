import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** `ShareReader SERVERS TOPIC GROUP ROLE` prints the lines of compat/share_readers.py. */
public class ShareReader {
  public static void main(String[] arguments) {
    var consumer = new KafkaShareConsumer<>(
        Map.<String, Object>of("bootstrap.servers", arguments[0], "group.id", arguments[2],
            "share.acknowledgement.mode", "explicit", "max.poll.records", 10),
        new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of(arguments[1]));
    while (true) {
      ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofSeconds(1));
      if (records.isEmpty()) {
        continue;
      }
      for (var record : records) {
        long offset = record.offset();
        String action = offset % 100 == 7 ? "release" : offset % 2 == 0 ? arguments[3] : "accept";
        System.out.println("record " + offset + " " + record.deliveryCount().get() + " " + action);
        consumer.acknowledge(record, AcknowledgeType.valueOf(action.toUpperCase()));
      }
      var results = consumer.commitSync().values();
      boolean isConfirmed = !results.isEmpty() && results.stream().allMatch(Optional::isEmpty);
      System.out.println(isConfirmed ? "confirmed" : "failed " + results);
    }
  }
}
