import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

/**
 * Reads lines of two schemas, old and new. Prints for each line whether the new one reads the old
 * one, whether the old one reads the new one, and the old one as Java prints it. Tabs separate the
 * columns.
 */
public class AvroVerdicts {
  private static boolean reads(Schema reader, Schema writer) {
    try {
      return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType()
          == SchemaCompatibility.SchemaCompatibilityType.COMPATIBLE;
    } catch (AvroRuntimeException error) {
      if (error.getMessage().contains("matches multiple fields")) {
        return false;
      }
      throw error;
    }
  }

  public static void main(String[] arguments) throws IOException {
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    for (String line; (line = in.readLine()) != null; ) {
      String[] texts = line.split("\t");
      Schema older = new Schema.Parser().parse(texts[0]);
      Schema newer = new Schema.Parser().parse(texts[1]);
      out.println(reads(newer, older) + "\t" + reads(older, newer) + "\t" + older);
    }
  }
}
