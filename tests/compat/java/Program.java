import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler;

/**
 * What Kafka's console tools have no command for: `Program VERB {json}`, answer as one line of
 * JSON.
 */
public class Program {
  private static final ObjectMapper JSON = new ObjectMapper();

  public static void main(String[] arguments) throws Exception {
    JsonNode options = JSON.readTree(arguments[1]);
    Map<String, Object> answer = switch (arguments[0]) {
      case "consume" -> consume(options);
      case "transact" -> transact(options);
      case "transform" -> transform(options);
      case "fence" -> fence(options);
      case "count" -> count(options);
      default -> throw new IllegalArgumentException(arguments[0]);
    };
    end(answer);
  }

  /** Ends the process without closing anything that is still open. */
  private static void end(Map<String, Object> answer) throws Exception {
    System.out.println(JSON.writeValueAsString(answer));
    System.out.flush();
    Runtime.getRuntime().halt(0);
  }

  private static Properties properties(JsonNode options, String... more) {
    Properties properties = new Properties();
    properties.put("bootstrap.servers", options.get("bootstrap").asText());
    for (int i = 0; i < more.length; i += 2) {
      properties.put(more[i], more[i + 1]);
    }
    return properties;
  }

  /** Returns a transactional producer with its first transaction begun. */
  private static KafkaProducer<byte[], byte[]> begin(JsonNode options) {
    KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
        properties(options, "transactional.id", options.get("id").asText()),
        new ByteArraySerializer(), new ByteArraySerializer());
    producer.initTransactions();
    producer.beginTransaction();
    return producer;
  }

  private static void end(KafkaProducer<byte[], byte[]> producer, boolean commit) {
    if (commit) {
      producer.commitTransaction();
    } else {
      producer.abortTransaction();
    }
  }

  /** Produces the file's records and waits for all. The partitioner places them. */
  private static void send(KafkaProducer<byte[], byte[]> producer, JsonNode topic, JsonNode file)
      throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of(file.asText()))) {
      JsonNode record = JSON.readTree(line);
      sent.add(producer.send(new ProducerRecord<>(topic.asText(),
          record.get("key").binaryValue(), record.get("value").binaryValue())));
    }
    producer.flush();
    for (Future<RecordMetadata> one : sent) {
      one.get();
    }
  }

  /** Produces each file in a transaction. */
  private static Map<String, Object> transact(JsonNode options) throws Exception {
    KafkaProducer<byte[], byte[]> producer = begin(options);
    boolean begun = true;
    for (JsonNode transaction : options.get("transactions")) {
      if (!begun) {
        producer.beginTransaction();
      }
      send(producer, options.get("topic"), transaction.get("file"));
      end(producer, transaction.get("commit").asBoolean());
      begun = false;
    }
    return Map.of();
  }

  private static KafkaConsumer<byte[], byte[]> consumer(
      JsonNode options, String group, String topic) {
    Properties properties = properties(options, "group.id", group, "auto.offset.reset", "earliest",
        "enable.auto.commit", "false",
        "isolation.level", options.path("isolation").asText("read_committed"),
        "group.protocol", options.path("protocol").asText("classic"));
    if (options.has("instance")) {
      properties.put("group.instance.id", options.get("instance").asText());
    }
    KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    if (options.has("pattern")) {
      consumer.subscribe(new SubscriptionPattern(options.get("pattern").asText()));
    } else {
      consumer.subscribe(List.of(topic));
    }
    return consumer;
  }

  /** Consumes `count` records by group into the file, commits them and leaves. */
  private static Map<String, Object> consume(JsonNode options) throws Exception {
    List<String> lines = new ArrayList<>();
    try (KafkaConsumer<byte[], byte[]> consumer =
        consumer(options, options.get("group").asText(), options.get("topic").asText())) {
      for (ConsumerRecord<byte[], byte[]> record : poll(consumer, options.get("count").asInt())) {
        var line = JSON.createObjectNode().put("partition", record.partition())
            .put("offset", record.offset()).put("key", record.key()).put("value", record.value());
        var headers = line.putArray("headers");
        record.headers().forEach(one -> headers.addArray().add(one.key()).add(one.value()));
        lines.add(JSON.writeValueAsString(line));
      }
      consumer.commitSync();
    }
    Files.write(Path.of(options.get("file").asText()), lines);
    return Map.of("records", lines.size());
  }

  /** Returns `count` records, or more of the last poll, or fewer if they do not come. */
  private static List<ConsumerRecord<byte[], byte[]>> poll(
      KafkaConsumer<byte[], byte[]> consumer, int count) {
    return poll(consumer, count, 30);
  }

  private static List<ConsumerRecord<byte[], byte[]>> poll(
      KafkaConsumer<byte[], byte[]> consumer, int count, int seconds) {
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    long deadline = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    while (records.size() < count && System.nanoTime() < deadline) {
      consumer.poll(Duration.ofMillis(500)).forEach(records::add);
    }
    return records;
  }

  /** Copies `count` records to another topic and commits the group's offsets, or neither. */
  private static Map<String, Object> transform(JsonNode options) {
    KafkaConsumer<byte[], byte[]> consumer =
        consumer(options, options.get("group").asText(), options.get("topic").asText());
    List<ConsumerRecord<byte[], byte[]>> records = poll(consumer, options.get("count").asInt());
    KafkaProducer<byte[], byte[]> producer = begin(options);
    byte[] mark = options.get("mark").asText().getBytes(StandardCharsets.UTF_8);
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (ConsumerRecord<byte[], byte[]> record : records) {
      byte[] value = Arrays.copyOf(record.value(), record.value().length + mark.length);
      System.arraycopy(mark, 0, value, record.value().length, mark.length);
      producer.send(new ProducerRecord<>(
          options.get("target").asText(), record.partition(), record.key(), value));
      offsets.put(new TopicPartition(record.topic(), record.partition()),
          new OffsetAndMetadata(record.offset() + 1));
    }
    producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
    end(producer, options.get("commit").asBoolean());
    consumer.close();
    return Map.of("records", records.size());
  }

  /** Returns the error of a producer whose transactional id another one took. */
  private static Map<String, Object> fence(JsonNode options) throws Exception {
    KafkaProducer<byte[], byte[]> first = begin(options);
    send(first, options.get("topic"), options.get("lost"));
    KafkaProducer<byte[], byte[]> second = begin(options);
    send(second, options.get("topic"), options.get("kept"));
    end(second, true);
    try {
      end(first, true);
    } catch (KafkaException error) {
      return Map.of("error", error.getClass().getSimpleName());
    }
    return Collections.singletonMap("error", null);
  }

  /**
   * Counts words with Kafka Streams, exactly once, until `count` results are committed; or dies
   * amid a transaction, after `die` results.
   */
  private static Map<String, Object> count(JsonNode options) throws Exception {
    int die = options.get("die").asInt();
    AtomicInteger results = new AtomicInteger();
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream(options.get("topic").asText())
        .flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((key, word) -> word)
        .count()
        .toStream()
        .mapValues(count -> count.toString())
        .peek((word, count) -> {
          if (results.incrementAndGet() == die) {
            try {
              Thread.sleep(50);  // What was produced before gets to the server.
              end(Map.of());
            } catch (Exception error) {
              throw new IllegalStateException(error);
            }
          }
        })
        .to(options.get("target").asText());
    String serde = Serdes.StringSerde.class.getName();
    KafkaStreams streams = new KafkaStreams(builder.build(), properties(options,
        "application.id", options.get("id").asText(), "state.dir", options.get("dir").asText(),
        "processing.guarantee", "exactly_once_v2", "statestore.cache.max.bytes", "0",
        "default.key.serde", serde, "default.value.serde", serde,
        "replication.factor", options.path("replication").asText("-1"),
        "consumer.session.timeout.ms", "6000", "producer.linger.ms", "0"));
    streams.setUncaughtExceptionHandler(
        error -> StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse.REPLACE_THREAD);
    streams.start();
    int count = options.get("count").asInt();
    // A group for each time: one that died is still a member of the last.
    int seen = poll(consumer(options, options.get("id").asText() + "-reader-" + die,
        options.get("target").asText()), count, options.path("seconds").asInt(30)).size();
    streams.close(Duration.ofSeconds(10));
    return Map.of("records", seen);
  }
}
