package quorate.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Has the clients of a cluster meet failures. What is refused throws an {@link
 * UncheckedIOException} with the reason.
 */
public final class Chaos {
  private final String control;
  private final String commandConfig;

  /**
   * {@code control}: the URL at which the proxy before the cluster is asked. {@code commandConfig}:
   * the file with which events log in to the nodes; null if they need not.
   */
  Chaos(String control, String commandConfig) {
    this.control = control;
    this.commandConfig = commandConfig;
  }

  /**
   * Breaks what the rule says, as {@code produce topic=orders -> NOT_ENOUGH_REPLICAS x3}. It ends
   * with the {@code try} that gets the result; without one, with the cluster.
   */
  public Rule add(String rule) {
    String added = ask("add", "--for", "24h", "-o", "json", "--", rule);
    return new Rule(number("\"id\": (\\d+)", added));
  }

  /** Has something happen once, as {@code "kill", "leader:orders/0"}. */
  public void event(String event, String target) {
    if (commandConfig == null) {
      ask("do", "--", event, target);
    } else {
      ask("do", "--command-config", commandConfig, "--", event, target);
    }
  }

  /** With {@code +7d}, all that exists now is as old as if seven days had passed. */
  public void clock(String jump) {
    ask("clock", "--", jump);
  }

  private String ask(String command, String... arguments) {
    Stream<String> asked = Stream.of("chaos", command, "--control", control);
    try {
      return Binary.run(Stream.concat(asked, Arrays.stream(arguments)).toArray(String[]::new));
    } catch (IOException error) {
      throw new UncheckedIOException(error.getMessage(), error);
    }
  }

  /** The first number that {@code pattern} has a group for, in what the binary said. */
  private static int number(String pattern, String said) {
    Matcher found = Pattern.compile(pattern, Pattern.DOTALL).matcher(said);
    if (!found.find()) {
      throw new IllegalStateException("no " + pattern + " in: " + said);
    }
    return Integer.parseInt(found.group(1));
  }

  /** One that {@link #add} made. */
  public final class Rule implements AutoCloseable {
    private final int id;
    private Integer struckAtEnd;

    private Rule(int id) {
      this.id = id;
    }

    /** How many requests it struck; it may have ended. */
    public int struck() {
      if (struckAtEnd != null) {
        return struckAtEnd;
      }
      // The fields of a rule are sorted by their names.
      return number("\"id\": " + id + ",.*?\"struck\": (\\d+)", ask("list", "-o", "json"));
    }

    /** Ends it, unless it has ended. */
    @Override
    public void close() {
      if (struckAtEnd == null) {
        int struck = struck();
        ask("remove", String.valueOf(id));
        struckAtEnd = struck;
      }
    }
  }
}
