package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.URI;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.HttpsURLConnection;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import quorate.junit.QuorateCluster;

/** A stock client gets into a protected cluster with what the library hands it, and not without. */
class SecureTest {
  @RegisterExtension
  static final QuorateCluster quorate = QuorateCluster.ofNodes(3).withSchemaRegistry().secure();

  @Test
  void write() throws Exception {
    String config = quorate.commandConfig().toString();
    String[] create = {
      System.getenv("QUORATE_BINARY"), "topic", "create", "t", "--command-config", config
    };
    assertEquals(0, new ProcessBuilder(create).start().waitFor());
    var text = new StringSerializer();
    try (var producer = new KafkaProducer<>(quorate.clientProperties(), text, text)) {
      assertEquals(0, producer.send(new ProducerRecord<>("t", "hello")).get().offset());
    }
    try (var tls = new DefaultSslEngineFactory()) {
      tls.configure(new AdminClientConfig(quorate.clientProperties()).values());
      var subjects = URI.create(quorate.schemaRegistryUrl() + "/subjects").toURL();
      var connection = (HttpsURLConnection) subjects.openConnection();
      connection.setSSLSocketFactory(tls.sslContext().getSocketFactory());
      assertEquals(200, connection.getResponseCode());
    }
    assertEquals(3, quorate.schemaRegistryUrls().split(",").length);
    assertThrows(IllegalStateException.class, QuorateCluster.ofNodes(1)::schemaRegistryUrl);
  }

  @Test
  void nobodyGetsInWithoutACertificate() {
    Properties settings = quorate.clientProperties();
    settings.remove("ssl.keystore.type");
    settings.remove("ssl.keystore.location");
    try (Admin admin = Admin.create(settings)) {
      var topics = admin.listTopics(new ListTopicsOptions().timeoutMs(3000)).names();
      assertThrows(ExecutionException.class, topics::get);
    }
  }
}
