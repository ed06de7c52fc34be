// connect-file 4.3.1 takes its version from this class, which Apache Kafka 4.4 has moved.
package org.apache.kafka.common.utils;

public final class AppInfoParser {
  public static String getVersion() {
    return "4.3.1";
  }
}
