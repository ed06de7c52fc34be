// The two registry clients of npm; the argument is `confluent` or `kafkajs`. KafkaJS carries the
// records of both. registry_clients_tests.py describes the job and the output.
'use strict';

const fs = require('fs');
const https = require('https');
const { Kafka, logLevel } = require('kafkajs');

function agentFor(login) {
  if (!login.authority) return undefined;
  const own = login.certificate ? fs.readFileSync(login.certificate) : undefined;
  return new https.Agent({ ca: fs.readFileSync(login.authority), cert: own, key: own });
}

function confluent({ registry, login }) {
  const library = require('@confluentinc/schemaregistry');
  const protobuf = require('@bufbuild/protobuf');
  const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt');
  const client = new library.SchemaRegistryClient({
    baseURLs: [registry],
    createAxiosDefaults: { httpsAgent: agentFor(login), proxy: false },
    basicAuthCredentials: login.user
      ? { credentialsSource: 'USER_INFO', userInfo: `${login.user}:${login.password}` }
      : undefined,
  });
  const make = (name, settings) => new library[name](client, library.SerdeType.VALUE, settings);
  const prefixes = { AVRO: 'Avro', JSON: 'Json', PROTOBUF: 'Protobuf' };
  const typesOf = (topic) => protobuf.createFileRegistry(
    protobuf.fromBinary(FileDescriptorSetSchema, Buffer.from(topic.descriptors, 'base64')));

  return {
    async serialize(topic, record) {
      if (topic.type === 'PROTOBUF') {  // This serializer registers the imports itself.
        const types = typesOf(topic);
        return make('ProtobufSerializer', { autoRegisterSchemas: true, registry: types })
          .serialize(topic.name, protobuf.fromJson(types.getMessage('shop.Order'), record));
      }
      const { name, subject, schema } = topic.reference;
      await client.register(subject, { schemaType: topic.type, schema });
      const version = await client.getVersion(subject, { schemaType: topic.type, schema });
      await client.register(`${topic.name}-value`, {
        schemaType: topic.type, schema: topic.schema, references: [{ name, subject, version }],
      });
      return make(`${prefixes[topic.type]}Serializer`, { useLatestVersion: true, validate: true })
        .serialize(topic.name, record);
    },

    async deserialize(topic, value) {
      const record = await make(`${prefixes[topic.type]}Deserializer`, { validate: true })
        .deserialize(topic.name, value);
      if (topic.type !== 'PROTOBUF') return record;
      return protobuf.toJson(typesOf(topic).getMessage(record.$typeName), record);
    },
  };
}

function kafkajs({ registry, login }) {
  const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');
  const client = new SchemaRegistry({
    host: registry,
    agent: agentFor(login),
    auth: login.user ? { username: login.user, password: login.password } : undefined,
  });

  return {
    async serialize(topic, record) {
      const { name, subject, schema } = topic.reference;
      await client.register({ type: topic.type, schema }, { subject, updateConfig: false });
      const { id } = await client.register(
        { type: topic.type, schema: topic.schema, references: [{ name, subject, version: 1 }] },
        { subject: `${topic.name}-value` });
      const value = await client.encode(id, record);
      if (topic.type !== 'PROTOBUF') return value;
      // This library omits the message indexes, which the other clients need with any registry.
      return Buffer.concat([value.subarray(0, 5), Buffer.from([0]), value.subarray(5)]);
    },

    deserialize: (topic, value) => client.decode(value),
  };
}

// Returns the first `count` values of each topic, by the topic's name.
async function consume(kafka, names, count) {
  const consumer = kafka.consumer({ groupId: `js-${process.pid}`, maxWaitTimeInMs: 50 });
  const values = Object.fromEntries(names.map((name) => [name, []]));
  await consumer.subscribe({ topics: names, fromBeginning: true });
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, (event) => reject(event.payload.error));
    consumer.run({
      autoCommit: false,
      eachMessage: async ({ topic, message }) => {
        values[topic].push(message.value);
        if (names.every((name) => values[name].length >= count)) resolve();
      },
    }).catch(reject);
  });
  await consumer.disconnect();
  return values;
}

async function main() {
  const job = JSON.parse(fs.readFileSync(0, 'utf8'));
  const client = { confluent, kafkajs }[process.argv[2]](job);
  const kafka = new Kafka({ brokers: [job.bootstrap], logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  await producer.connect();
  for (const topic of job.topics) {
    for (const record of job.write) {
      const value = await client.serialize(topic, record);
      await producer.send({ topic: topic.name, messages: [{ value }] });
    }
  }
  await producer.disconnect();

  const values = await consume(kafka, job.topics.map((topic) => topic.name), job.read);
  const read = {};
  for (const topic of job.topics) {
    read[topic.type] = [];
    for (const value of values[topic.name]) {
      const record = await client.deserialize(topic, value);
      read[topic.type].push({ id: value.readInt32BE(1), record });
    }
  }
  console.log(JSON.stringify(read));
}

main().catch((error) => {
  console.error(error.stack, `\n${error.message}`);
  process.exit(1);
});
