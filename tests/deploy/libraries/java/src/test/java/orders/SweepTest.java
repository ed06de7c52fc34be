package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import quorate.junit.Sweep;

/** Runs sweeps with the real binary and with a stand-in. */
class SweepTest {
  private static final String ONLY = "write payments#1, lose";

  @TempDir Path directory;

  /** Runs in a JVM of its own, because a JVM cannot change its $QUORATE_BINARY. */
  static final class EveryOption {
    public static void main(String[] arguments) {
      System.out.print(
          Sweep.of("app", "$a b").input("in").results("out").resultsCommand("cat *").match("key")
              .inputs(2).only("x, kill").minutes(0.5).jobs(1).setup("true").accept(Path.of("ok"))
              .report(Path.of("page")).watch(1.5).inputCommand("feed {n}").inputFormat("base64")
              .inputId("cat").expect("baseline").verifyCommand("check").stallTimeout(90)
              .config(Path.of("file")).topic("a").topic("b:1").service("c", "replaced")
              .service("d", "d").service("c", "X=1 c").dependency("db", "host:1")
              .allowDuplicates().poison().schemaRegistry().inputSchema(Path.of("in.avsc")).run());
    }
  }

  private static Sweep writer(boolean idempotence) {
    String produce = "echo paid | \"${QUORATE_BINARY:-quorate}\" produce payments";
    return Sweep.of("sh", "-c", produce + " -X enable.idempotence=" + idempotence).only(ONLY);
  }

  private static String relay(String source, String target) {
    return String.format(
        "DB={db} %1$s consume %2$s --group %2$s --from-beginning | %1$s produce %3$s",
        "\"${QUORATE_BINARY:-quorate}\"", source, target);
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  private String runWithStandIn(String script) throws IOException {
    Path binary = Files.writeString(directory.resolve("quorate"), "#!/bin/sh\n" + script);
    assertTrue(binary.toFile().setExecutable(true));
    String java = System.getProperty("java.home") + "/bin/java";
    String classPath = System.getProperty("java.class.path");
    var builder = new ProcessBuilder(java, "-cp", classPath, EveryOption.class.getName());
    builder.environment().put("QUORATE_BINARY", binary.toString());
    try (var output = builder.redirectErrorStream(true).start().getInputStream()) {
      return new String(output.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void returnsTheReport() {
    assertFalse(writer(true).run().isEmpty());
  }

  @Test
  void failsWithTheAdvice() {
    var error = assertThrows(AssertionError.class, writer(false)::run);
    assertContains("enable.idempotence=true", error.getMessage());
  }

  @Test
  void applicationCannotStart() {
    Sweep sweep = Sweep.of("./there-is-none").only(ONLY);
    var error = assertThrows(UncheckedIOException.class, sweep::run);
    assertContains("there-is-none", error.getMessage());
  }

  @Test
  void sweepsServices() throws IOException {
    Path config = Files.writeString(directory.resolve("chaos.toml"), "results = 'out'");
    String report =
        Sweep.of().config(config).topic("orders:1").topic("middle:1")
            .service("first", relay("orders", "middle")).service("second", relay("middle", "out"))
            .dependency("db", "127.0.0.1:{port:db}").input("orders").match("cat")
            .verifyCommand("true").inputs(1).only("first read orders:1, refuse").run();
    assertContains("1 without a finding", report);
    assertContains("the invariant of --verify-command", report);
    assertContains("--dependency db", report);
  }

  @Test
  void passesEveryOption() throws IOException {
    assertContains(
        "chaos|sweep|--input|in|--results|out|--results-command|cat *|--match|key|--inputs|2|"
            + "--only|x, kill|--minutes|0.5|--jobs|1|--setup|true|--accept|ok|--report|page|"
            + "--watch|1.5|--input-command|feed {n}|--input-format|base64|--input-id|cat|"
            + "--expect|baseline|--verify-command|check|--stall-timeout|90|--config|file|"
            + "--topic|a|--topic|b:1|"
            + "--service|c=X=1 c|--service|d=d|--dependency|db=host:1|"
            + "--allow-duplicates|--poison|--schema-registry|--input-schema|in.avsc|--|app|$a b|",
        runWithStandIn("printf '%s|' \"$@\""));
  }

  @Test
  void incompleteSweepFails() throws IOException {
    assertContains(
        "UncheckedIOException: quorate chaos sweep did not complete (exit code 5):\nreport\nreason",
        runWithStandIn("echo report; echo reason >&2; exit 5"));
  }

  @Test
  @Timeout(30)
  void interruptStopsTheApplication() throws Exception {
    Path pid = Files.createFile(directory.resolve("pid"));
    Sweep sweep = Sweep.of("sh", "-c", "printf $$ > \"$0\"; exec sleep 60", pid.toString());
    FutureTask<String> running = new FutureTask<>(sweep.jobs(1).watch(60)::run);
    Thread thread = new Thread(running);
    thread.start();
    while (Files.size(pid) == 0) {
      Thread.sleep(20);
    }
    thread.interrupt();
    var error = assertThrows(ExecutionException.class, running::get);
    assertEquals(UncheckedIOException.class, error.getCause().getClass());
    assertFalse(Files.exists(Path.of("/proc", Files.readString(pid))));
  }
}
