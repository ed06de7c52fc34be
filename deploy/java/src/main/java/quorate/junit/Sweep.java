package quorate.junit;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Injects failures at the requests of an application, and fails the test with the findings. Each
 * option is the flag of the same name in {@code quorate chaos sweep --help}. A sweep is immutable:
 * setting an option returns a copy.
 */
public final class Sweep {
  private static final int EXIT_FINDINGS = 4;
  private static final int STOP_TIMEOUT_S = 10;

  private final List<String> application;
  private final Map<String, List<String>> argumentsByOption;

  private Sweep(List<String> application, Map<String, List<String>> argumentsByOption) {
    this.application = application;
    this.argumentsByOption = argumentsByOption;
  }

  /** Returns a sweep of the application with this argv list. */
  public static Sweep of(List<String> application) {
    return new Sweep(List.copyOf(application), Map.of());
  }

  /**
   * Returns a sweep of the application with this argv list, which may be empty if {@link #service}
   * or {@link #config} names the processes.
   */
  public static Sweep of(String... application) {
    return of(List.of(application));
  }

  /** Sets a TOML file with options; the options set here take precedence. */
  public Sweep config(Path file) {
    return with("--config", file.toString());
  }

  /** Adds one of the application's processes, or replaces the shell command of that name. */
  public Sweep service(String name, String command) {
    return withEntry("--service", name, name + "=" + command);
  }

  /** Adds or replaces the {@code HOST:PORT} that the application reaches at {@code {NAME}}. */
  public Sweep dependency(String name, String address) {
    return withEntry("--dependency", name, name + "=" + address);
  }

  /** Adds a topic to create: {@code NAME} or {@code NAME:PARTITIONS}. */
  public Sweep topic(String topic) {
    return withEntry("--topic", topic, topic);
  }

  /** Serves a schema registry at {@code $SCHEMA_REGISTRY_URL}. */
  public Sweep schemaRegistry() {
    return with("--schema-registry");
  }

  /** Sets the topic that the application reads, or {@code TOPIC=FILE}. */
  public Sweep input(String topic) {
    return with("--input", topic);
  }

  /** Sets the shell command that feeds input {@code {n}}, whose value is on standard input. */
  public Sweep inputCommand(String command) {
    return with("--input-command", command);
  }

  /** Sets the format of the input file: {@code text}, {@code base64} or {@code records}. */
  public Sweep inputFormat(String format) {
    return with("--input-format", format);
  }

  /** Sets where an input holds its id: {@code key}, {@code header:NAME} or a command. */
  public Sweep inputId(String rule) {
    return with("--input-id", rule);
  }

  /** Sets the schema that encodes the input file's JSON lines; implies {@link #schemaRegistry}. */
  public Sweep inputSchema(Path file) {
    return with("--input-schema", file.toString());
  }

  /** Sets the topic of the results; {@code A+B} means either topic, and {@code A,B} both. */
  public Sweep results(String topics) {
    return with("--results", topics);
  }

  /** Sets the shell command that prints the input key of each stored result. */
  public Sweep resultsCommand(String command) {
    return with("--results-command", command);
  }

  /** Sets how a result names its input: {@code key}, {@code header:NAME} or a command. */
  public Sweep match(String rule) {
    return with("--match", rule);
  }

  /** Sets the results per input: {@code one}, or as many as without faults ({@code baseline}). */
  public Sweep expect(String results) {
    return with("--expect", results);
  }

  /** Sets the shell command that checks an invariant after {@code {n}} inputs. */
  public Sweep verifyCommand(String command) {
    return with("--verify-command", command);
  }

  /** Sets how long a slow application may need for a result. */
  public Sweep stallTimeout(int seconds) {
    return with("--stall-timeout", String.valueOf(seconds));
  }

  /** Accepts a second result of an input. */
  public Sweep allowDuplicates() {
    return with("--allow-duplicates");
  }

  /** Lets a consumer pass although its results are not compared with its inputs. */
  public Sweep noResults() {
    return with("--no-results");
  }

  /** Also sends unusual inputs, such as a tombstone. */
  public Sweep poison() {
    return with("--poison");
  }

  /** Sets the number of inputs at which failures are injected. */
  public Sweep inputs(int count) {
    return with("--inputs", String.valueOf(count));
  }

  /** Selects one injection point, or one failure there: {@code commit orders:5, kill}. */
  public Sweep only(String point) {
    return with("--only", point);
  }

  /** Sets the time limit. */
  public Sweep minutes(double minutes) {
    return with("--minutes", String.valueOf(minutes));
  }

  /** Sets the number of parallel runs. */
  public Sweep jobs(int count) {
    return with("--jobs", String.valueOf(count));
  }

  /** Sets a shell command to run before each run. */
  public Sweep setup(String command) {
    return with("--setup", command);
  }

  /** Sets the file of accepted findings. */
  public Sweep accept(Path file) {
    return with("--accept", file.toString());
  }

  /** Sets the file to write an HTML report to. */
  public Sweep report(Path file) {
    return with("--report", file.toString());
  }

  /** Sets how long an application without {@link #input} is watched. */
  public Sweep watch(double seconds) {
    return with("--watch", String.valueOf(seconds));
  }

  /**
   * Runs the sweep and returns its report. An interrupt or a JVM shutdown stops the sweep.
   *
   * @throws AssertionError with the report, if there are findings
   * @throws UncheckedIOException with the exit code, the report and standard error, if the sweep
   *     could not run or judge a try; also after an interrupt
   */
  public String run() {
    List<String> command = new ArrayList<>(List.of("chaos", "sweep"));
    argumentsByOption.values().forEach(command::addAll);
    if (!application.isEmpty()) {
      command.add("--");
      command.addAll(application);
    }
    try {
      command.add(0, Binary.path());
      Process process = new ProcessBuilder(command).start();
      Thread hook = new Thread(() -> stop(process));
      try {
        Runtime.getRuntime().addShutdownHook(hook);
        return awaitReport(process);
      } finally {
        stop(process);
        Runtime.getRuntime().removeShutdownHook(hook);
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error.getMessage(), error);
    }
  }

  private Sweep with(String... arguments) {
    return withArguments(arguments[0], List.of(arguments));
  }

  /** Sets a repeatable flag, which has one value for each name. */
  private Sweep withEntry(String flag, String name, String value) {
    return withArguments(flag + " " + name, List.of(flag, value));
  }

  private Sweep withArguments(String option, List<String> arguments) {
    Map<String, List<String>> copy = new LinkedHashMap<>(argumentsByOption);
    copy.put(option, arguments);
    return new Sweep(application, copy);
  }

  private static String awaitReport(Process process) throws IOException {
    process.getOutputStream().close();
    Future<String> report = read(process.getInputStream());
    Future<String> errors = read(process.getErrorStream());
    try {
      int code = process.waitFor();
      if (code == EXIT_FINDINGS) {
        throw new AssertionError("quorate chaos sweep has findings:\n" + report.get());
      }
      if (code != 0) {
        String heading = "quorate chaos sweep did not complete (exit code " + code + "):\n";
        throw new IOException(heading + report.get() + errors.get());
      }
      return report.get();
    } catch (ExecutionException error) {
      throw new IOException("cannot read the output of quorate chaos sweep", error.getCause());
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("quorate chaos sweep was interrupted");
    }
  }

  /** Reads on another thread, because a read from a pipe ignores interrupts. */
  private static Future<String> read(InputStream stream) {
    FutureTask<String> text =
        new FutureTask<>(() -> new String(stream.readAllBytes(), StandardCharsets.UTF_8));
    Thread thread = new Thread(text, "quorate-sweep-output");
    thread.setDaemon(true);
    thread.start();
    return text;
  }

  /** After SIGTERM, a sweep stops its applications and clusters before it exits. */
  private static void stop(Process process) {
    process.toHandle().destroy(); // Process.destroy would also close the pipes.
    process.onExit().completeOnTimeout(process, STOP_TIMEOUT_S, TimeUnit.SECONDS).join();
    process.destroyForcibly();
  }
}
