package quorate.junit;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A Quorate cluster for tests, with its data in memory. As a field with {@code @RegisterExtension}
 * it is new for each test; as a static one it serves all tests of the class. It ends with them; if
 * the process is killed, with that.
 */
public final class QuorateCluster
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private final int nodes;
  private final boolean hasChaos;
  private final boolean isSecure;
  private final boolean hasSchemaRegistry;
  private boolean ofClass;
  private Map<String, String> told = Map.of();

  private QuorateCluster(int nodes, boolean hasChaos, boolean isSecure, boolean hasSchemaRegistry) {
    this.nodes = nodes;
    this.hasChaos = hasChaos;
    this.isSecure = isSecure;
    this.hasSchemaRegistry = hasSchemaRegistry;
  }

  /** One of so many nodes, 1 to 9. */
  public static QuorateCluster ofNodes(int nodes) {
    return new QuorateCluster(nodes, false, false, false);
  }

  /** The same, whose clients meet the failures that {@link #chaos} is asked for. */
  public QuorateCluster withChaos() {
    return new QuorateCluster(nodes, true, isSecure, hasSchemaRegistry);
  }

  /** The same, which encrypts, and lets only clients in that have {@link #clientProperties}. */
  public QuorateCluster secure() {
    return new QuorateCluster(nodes, hasChaos, true, hasSchemaRegistry);
  }

  /** The same, which serves a schema registry at {@link #schemaRegistryUrl}. */
  public QuorateCluster withSchemaRegistry() {
    return new QuorateCluster(nodes, hasChaos, isSecure, true);
  }

  /** {@code host:port,...}, as Kafka's clients take it. */
  public String bootstrapServers() {
    return told.get("BOOTSTRAP_SERVERS");
  }

  /** All that a client needs to get in, the servers included; a new object for each call. */
  public Properties clientProperties() {
    Properties properties = new Properties();
    if (isSecure) {
      try (Reader file = Files.newBufferedReader(commandConfig())) {
        properties.load(file);
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }
    properties.setProperty("bootstrap.servers", bootstrapServers());
    return properties;
  }

  /** The file for {@code --command-config} of a {@link #secure} cluster: the user admin's. */
  public Path commandConfig() {
    if (!isSecure) {
      throw new IllegalStateException(
          "this cluster asks for no login: start it with QuorateCluster.ofNodes(1).secure()");
    }
    return Path.of(told.get("QUORATE_COMMAND_CONFIG"));
  }

  /** The URL of the schema registry on the first node of a cluster {@link #withSchemaRegistry}. */
  public String schemaRegistryUrl() {
    requireSchemaRegistry();
    return told.get("SCHEMA_REGISTRY_URL");
  }

  /** The registry's URLs on up to three nodes, with commas, for clients that can fail over. */
  public String schemaRegistryUrls() {
    requireSchemaRegistry();
    return told.get("SCHEMA_REGISTRY_URLS");
  }

  /** Failures for the clients of a cluster {@link #withChaos}. */
  public Chaos chaos() {
    if (!hasChaos) {
      throw new IllegalStateException(
          "this cluster has no chaos proxy: start it with QuorateCluster.ofNodes(3).withChaos()");
    }
    return new Chaos(told.get("QUORATE_CHAOS"), told.get("QUORATE_COMMAND_CONFIG"));
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    ofClass = true;
    up();
  }

  @Override
  public void beforeEach(ExtensionContext context) throws Exception {
    if (!ofClass) {
      up();
    }
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    if (!ofClass) {
      down();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    down();
  }

  private void requireSchemaRegistry() {
    if (!hasSchemaRegistry) {
      throw new IllegalStateException(
          "this cluster has no schema registry: start it with"
              + " QuorateCluster.ofNodes(1).withSchemaRegistry()");
    }
  }

  private void up() throws IOException {
    List<String> command =
        new ArrayList<>(List.of("cluster", "up", "--memory", "--nodes", String.valueOf(nodes)));
    if (hasChaos) {
      command.add("--chaos");
    }
    if (isSecure) {
      command.add("--secure");
    }
    if (hasSchemaRegistry) {
      command.add("--schema-registry");
    }
    Map<String, String> variables = new HashMap<>();
    for (String line : Binary.run(command.toArray(new String[0])).split("\n")) {
      String[] words = line.split("[ =]", 3); // export NAME=VALUE
      if (words.length == 3 && words[0].equals("export")) {
        variables.put(words[1], withoutQuotes(words[2]));
      }
    }
    told = variables;
  }

  /** What a shell makes of a word that may stand in single quotes. */
  private static String withoutQuotes(String word) {
    return word.startsWith("'") ? word.substring(1, word.length() - 1).replace("'\\''", "'") : word;
  }

  private void down() throws IOException {
    String name = told.get("QUORATE_CLUSTER");
    told = Map.of();
    if (name != null) {
      Binary.run("cluster", "down", name);
    }
  }
}
