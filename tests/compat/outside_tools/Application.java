import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each line that it receives on a loopback port. The class path decides which Log4j does it. */
public class Application {
  public static void main(String[] arguments) throws IOException {
    Logger log = LoggerFactory.getLogger("application");
    int port = Integer.parseInt(arguments[0]);
    try (var server = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        var lines = new BufferedReader(
            new InputStreamReader(server.accept().getInputStream(), StandardCharsets.UTF_8))) {
      lines.lines().forEach(log::info);
    }
  }
}
