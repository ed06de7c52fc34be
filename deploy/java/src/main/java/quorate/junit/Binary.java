package quorate.junit;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The program {@code quorate}: $QUORATE_BINARY, or else the one in PATH. */
final class Binary {
  private static final String PATH =
      Optional.ofNullable(System.getenv("QUORATE_BINARY")).filter(p -> !p.isEmpty()).orElse("quorate");
  private static final boolean RUNS = runs();

  private Binary() {}

  // A binary of another architecture would reach the shell, and fail with a syntax error.
  private static boolean runs() {
    try {
      int code = new ProcessBuilder(PATH, "--version").redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD).start().onExit().join().exitValue();
      return code != 2 && code != 126 && code != 127; // the shell's own
    } catch (IOException error) {
      return false;
    }
  }

  static String path() throws IOException {
    if (!RUNS) {
      throw new IOException("no Quorate binary for this machine (" + System.getProperty("os.name")
          + "/" + System.getProperty("os.arch") + "): " + PATH + " is missing or does not run. "
          + "Install the package for Linux on x86-64 or ARM64, and put it in PATH or "
          + "QUORATE_BINARY; elsewhere, use the container image");
    }
    return PATH;
  }

  /** Runs a command of it, and returns what it says; if it fails, that is the exception's message. */
  static String run(String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(path());
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (InputStream output = process.getInputStream()) {
      String said = new String(output.readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IOException(said.strip());
      }
      return said;
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while quorate ran");
    }
  }
}
