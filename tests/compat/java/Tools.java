import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import org.apache.kafka.common.utils.Exit;

/**
 * Runs many of Kafka's tools in one JVM. Each input line has a main class and its arguments,
 * separated by tabs. The tool's output and errors are followed by the line "== exit CODE".
 */
public final class Tools {
  /** Unwinds a tool that wants to end the process. */
  private static final class Ended extends Error {}

  private static int exitCode;

  public static void main(String[] unused) throws Exception {
    System.setErr(System.out);
    Exit.setExitProcedure((code, message) -> {
      exitCode = code;
      throw new Ended();
    });
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split("\t");
      exitCode = 0;
      try {
        Class.forName(words[0]).getMethod("main", String[].class)
            .invoke(null, (Object) Arrays.copyOfRange(words, 1, words.length));
      } catch (InvocationTargetException error) {
        if (!(error.getCause() instanceof Ended)) throw error;
      }
      System.out.println("\n== exit " + exitCode);
    }
  }
}
