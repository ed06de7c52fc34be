import java.io.FileReader;
import java.util.Properties;
import java.util.Scanner;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * `Reauthenticating SERVER PROPERTIES TOPIC` is a producer that never retries. For each number on
 * its input, it produces until it has re-authenticated that many more times. It then prints the
 * number of acknowledged records and of failed authentications. A failed request ends it.
 */
public final class Reauthenticating {
  public static void main(String[] arguments) throws Exception {
    Properties properties = new Properties();
    properties.load(new FileReader(arguments[1]));
    properties.put("bootstrap.servers", arguments[0]);
    properties.put("enable.idempotence", "false");
    properties.put("retries", "0");
    properties.put("linger.ms", "20");
    properties.put("sasl.login.refresh.window.factor", "0.5");
    var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
    for (Scanner input = new Scanner(System.in); input.hasNextInt();) {
      long goal = total(producer, "successful-reauthentication") + input.nextInt();
      int records = 0;
      for (; total(producer, "successful-reauthentication") < goal; records++) {
        producer.send(new ProducerRecord<>(arguments[2], "record")).get();
      }
      long failed =
          total(producer, "failed-authentication") + total(producer, "failed-reauthentication");
      System.out.println(records + " " + failed);
    }
  }

  private static long total(KafkaProducer<?, ?> producer, String name) {
    return producer.metrics().values().stream()
        .filter(metric -> metric.metricName().name().equals(name + "-total"))
        .mapToLong(metric -> ((Number) metric.metricValue()).longValue()).findAny().orElseThrow();
  }
}
