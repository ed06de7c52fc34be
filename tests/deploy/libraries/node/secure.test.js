// A stock client gets into a protected cluster with what the library hands it, and not without.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import test from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
import { cluster } from 'quorate';

test('write', async () => {
  const quorate = await cluster({ nodes: 3, secure: true });
  const create = ['topic', 'create', 't', '--command-config', quorate.commandConfig];
  execFileSync(process.env.QUORATE_BINARY, create);
  const { bootstrapServers: brokers, ssl } = quorate;
  const producer = new Kafka({ brokers, ssl, logLevel: logLevel.ERROR }).producer();
  await producer.connect();
  const [written] = await producer.send({ topic: 't', messages: [{ value: 'hello' }] });
  assert.equal(written.baseOffset, '0');
  await producer.disconnect();
  await quorate.down();
  assert(!existsSync(quorate.commandConfig));
});

test('nobody gets in without a certificate', async () => {
  const quorate = await cluster({ secure: true });
  const admin = new Kafka({
    brokers: quorate.bootstrapServers,
    ssl: { ca: quorate.ssl.ca },
    retry: { retries: 0 },
    logLevel: logLevel.NOTHING,
  }).admin();
  await assert.rejects(admin.connect());
  await admin.disconnect();
  await quorate.down();
});
