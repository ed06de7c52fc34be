import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * `JavaClients SERVERS` runs Apache Kafka's clients, each on its own thread.
 *
 * <p>client_process.py describes the commands, and history.py the output. rdkafka_clients.py is its
 * twin.
 */
public class JavaClients {
  // In records, so that a new log soon passes the start offset of its predecessor.
  private static final int FIRST_BURST = 100;
  private static final Duration POLL = Duration.ofMillis(500);
  private static final int[] SEND_TIMEOUTS_MS = {300, 600, 1000, 10_000};

  private final String servers;
  private final String name;
  private final String topic;
  private final int partitions;
  private final int intervalMs;
  private final String seed;
  private final Random random;
  private volatile boolean isStopping;
  private int sent;

  private JavaClients(String servers, String[] command) {
    this.servers = servers;
    name = command[1];
    topic = command[3];
    partitions = Integer.parseInt(command[4]);
    intervalMs = Integer.parseInt(command[5]);
    seed = command[6];
    random = new Random(seed.hashCode());
  }

  public static void main(String[] arguments) throws IOException {
    var clients = new HashMap<String, JavaClients>();
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      String[] command = line.split(" ");
      if (command[0].equals("start")) {
        var client = new JavaClients(arguments[0], command);
        clients.put(client.name, client);
        new Thread(() -> client.run(command[2])).start();
      } else {
        clients.remove(command[1]).isStopping = true;
      }
    }
    System.exit(0);
  }

  private void report(Object... words) {
    var line = new StringBuilder(name);
    for (Object word : words) {
      line.append(' ').append(word);
    }
    System.out.println(line.toString().replace('\n', ' '));
  }

  private void run(String role) {
    try {
      switch (role) {
        case "idempotent" -> idempotent();
        case "transactional" -> transactional();
        case "group" -> group();
        case "share" -> share();
        default -> throw new IllegalArgumentException(role);
      }
    } catch (Throwable error) {
      error.printStackTrace();
      report("failed", error, error.getCause());
    }
    report("stopped");
  }

  private Map<String, Object> settings(Map<String, Object> own) {
    var all = new HashMap<>(own);
    all.putAll(Map.of("bootstrap.servers", servers, "client.id", name, "metric.reporters", "",
        "enable.metrics.push", false, "reconnect.backoff.max.ms", 500,
        "retry.backoff.max.ms", 500));
    return all;
  }

  private boolean isRunningAfterPause() throws InterruptedException {
    Thread.sleep(random.nextInt(2 * intervalMs));
    return !isStopping;
  }

  private KafkaProducer<String, String> newProducer(Map<String, Object> own) {
    return new KafkaProducer<>(settings(own), new StringSerializer(), new StringSerializer());
  }

  /** Returns the result of the last record. */
  private Future<RecordMetadata> send(KafkaProducer<String, String> producer, int count,
      String onError) {
    Future<RecordMetadata> result = null;
    for (int i = 0; i < count; i++) {
      String value = seed + "." + sent++;
      int partition = random.nextInt(partitions);
      report("send", value, partition);
      result = producer.send(new ProducerRecord<>(topic, partition, null, value), (at, error) -> {
        if (error == null) {
          report("ack", value, at.offset());
        } else {
          report(onError, value, error);
        }
      });
    }
    return result;
  }

  private void idempotent() throws InterruptedException {
    // The nodes may be off for minutes while the test prepares their disks.
    try (var producer = newProducer(
        Map.of("delivery.timeout.ms", Integer.MAX_VALUE, "max.block.ms", Integer.MAX_VALUE))) {
      send(producer, FIRST_BURST, "failed");
      while (isRunningAfterPause()) {
        send(producer, 1 + random.nextInt(3), "failed");
      }
    }
  }

  private void transactional() throws InterruptedException {
    try (var group = newConsumer("classic");
        var producer = newProducer(Map.of("transactional.id", name))) {
      retry(producer::initTransactions);
      for (int number = 1; isRunningAfterPause(); number++) {
        transact(producer, group, number);
      }
      fetchOffsets(group);
    }
  }

  private void transact(KafkaProducer<String, String> producer, KafkaConsumer<?, ?> group,
      int number) throws InterruptedException {
    boolean hasOffsets = random.nextDouble() < 0.3;
    if (hasOffsets) {
      fetchOffsets(group);
    }
    report("begin");
    producer.beginTransaction();
    try {
      if (fillTransaction(producer)) {
        if (hasOffsets) {
          var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(number));
          retry(() -> producer.sendOffsetsToTransaction(offsets, group.groupMetadata()));
        }
        if (random.nextDouble() < 0.8) {
          commit(producer, hasOffsets ? number : -1);
          return;
        }
        send(producer, 1, "handled"); // The abort finds it in the queue or in flight.
      }
    } catch (KafkaException | ExecutionException error) {
      report("handled", error, error.getCause()); // After a fatal error, the abort throws too.
    }
    retry(producer::abortTransaction);
    report("aborted");
  }

  /** Returns false if the application gives up on records that take too long. */
  private boolean fillTransaction(KafkaProducer<String, String> producer)
      throws InterruptedException, ExecutionException {
    for (int rounds = 1 + random.nextInt(3); rounds > 0; rounds--) {
      try {
        send(producer, 1 + random.nextInt(2), "handled")
            .get(SEND_TIMEOUTS_MS[random.nextInt(SEND_TIMEOUTS_MS.length)], TimeUnit.MILLISECONDS);
      } catch (java.util.concurrent.TimeoutException late) {
        return false;
      }
      isRunningAfterPause();
    }
    return true;
  }

  /** `offset` is the one that the transaction commits for the group, or -1. */
  private void commit(KafkaProducer<String, String> producer, int offset) {
    if (offset >= 0) {
      report("offset-sent", 0, offset);
    }
    report("commit");
    retry(producer::commitTransaction);
    report("committed");
    if (offset >= 0) {
      report("offset-acked", 0, offset);
    }
  }

  private void retry(Runnable call) {
    while (true) {
      try {
        call.run();
        return;
      } catch (TimeoutException error) {
        report("handled", error);
      }
    }
  }

  private KafkaConsumer<String, String> newConsumer(String protocol) {
    return new KafkaConsumer<>(
        settings(Map.of("group.id", name, "group.protocol", protocol, "enable.auto.commit", false,
            "auto.offset.reset", "earliest", "isolation.level", "read_committed")),
        new StringDeserializer(), new StringDeserializer());
  }

  private void fetchOffsets(KafkaConsumer<?, ?> consumer) {
    var wanted = new HashSet<TopicPartition>();
    for (int index = 0; index < partitions; index++) {
      wanted.add(new TopicPartition(topic, index));
    }
    retry(() -> {
      var found = consumer.committed(wanted);
      for (var one : wanted) {
        report("offset-fetched", one.partition(),
            found.get(one) == null ? -1 : found.get(one).offset());
      }
    });
  }

  private void reportReads(ConsumerRecords<String, String> records) {
    for (var record : records) {
      String value = record.value() == null || record.value().isEmpty() ? "?" : record.value();
      report("read", record.partition(), record.offset(),
          URLEncoder.encode(value, StandardCharsets.UTF_8));
    }
  }

  private void group() throws InterruptedException {
    try (var consumer = newConsumer("consumer")) {
      consumer.subscribe(List.of(topic));
      while (!isStopping) {
        var records = consumer.poll(POLL);
        reportReads(records);
        if (!records.isEmpty()) {
          fetchOffsets(consumer);
          commitOffsets(consumer, records.nextOffsets());
          Thread.sleep(2L * intervalMs);
        }
      }
      fetchOffsets(consumer);
    }
  }

  private void commitOffsets(KafkaConsumer<?, ?> consumer,
      Map<TopicPartition, OffsetAndMetadata> positions) {
    positions.forEach((one, next) -> report("offset-sent", one.partition(), next.offset()));
    try {
      consumer.commitSync(positions);
      positions.forEach((one, next) -> report("offset-acked", one.partition(), next.offset()));
    } catch (RetriableException | CommitFailedException | RebalanceInProgressException error) {
      report("handled", error);
    }
  }

  private void share() throws InterruptedException {
    try (var consumer = new KafkaShareConsumer<>(settings(Map.of("group.id", name)),
        new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (isRunningAfterPause()) {
        reportReads(consumer.poll(POLL));
      }
    }
  }
}
