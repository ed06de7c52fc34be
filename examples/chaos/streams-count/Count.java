import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/** Counts the views of three pages. */
public final class Count {
  public static void main(String[] arguments) {
    var settings = new Properties();
    settings.putAll(Map.of(
        "bootstrap.servers", System.getenv("BOOTSTRAP_SERVERS"),
        "application.id", "count",
        "state.dir", arguments[0],
        "commit.interval.ms", "100",
        "default.key.serde", Serdes.StringSerde.class,
        "default.value.serde", Serdes.StringSerde.class,
        // The bug: after a crash, views are counted again.
        "processing.guarantee", "at_least_once"));
    var builder = new StreamsBuilder();
    builder.<String, String>stream("views")
        .groupBy((key, view) -> "page-" + Integer.parseInt(view) % 3)
        .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
        .toStream()
        .mapValues(count -> count.toString())
        .to("counts");
    var streams = new KafkaStreams(builder.build(), settings);
    streams.setStateListener((state, before) -> {
      if (state == KafkaStreams.State.ERROR) {
        Runtime.getRuntime().halt(1);
      }
    });
    streams.start();
  }
}
