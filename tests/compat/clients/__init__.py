"""One module per stock client; CLIENTS is the order in which they run."""

from compat.clients.confluent import Confluent
from compat.clients.franz import Franz
from compat.clients.java import Java
from compat.clients.kafka_python import KafkaPython
from compat.clients.kafkajs import KafkaJs
from compat.clients.kcat import Kcat
from compat.clients.sarama import Sarama

CLIENTS = [Kcat, Confluent, KafkaPython, Java, Franz, Sarama, KafkaJs]
