// Stores each payment in a file that is named after its key.
const fs = require("node:fs/promises");
const path = require("node:path");
const { Kafka } = require("kafkajs");

async function main(folder) {
  const kafka = new Kafka({ brokers: process.env.BOOTSTRAP_SERVERS.split(",") });
  // The error of a heartbeat or a commit at the crash would hide the bug. With these settings, the
  // first heartbeat is due after the crash, and there is one commit a second.
  const consumer = kafka.consumer({
    groupId: "receipts",
    heartbeatInterval: 25000,
    minBytes: 100000,
    maxWaitTimeInMs: 1000,
  });
  await consumer.connect();
  await consumer.subscribe({ topic: "payments", fromBeginning: true });
  await consumer.run({
    eachMessage: ({ message }) => fs.writeFile(path.join(folder, `${message.key}`), message.value),
  });
}

main(process.argv[2]);
