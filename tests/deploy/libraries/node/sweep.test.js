import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { sweep } from 'quorate';

const only = 'write payments#1, lose';
const binary = process.env.QUORATE_BINARY ?? 'quorate';

/** @type {(idempotence: boolean) => string[]} */
function writer(idempotence) {
  const script = `echo paid | "$0" produce payments -X enable.idempotence=${idempotence}`;
  return ['sh', '-c', script, binary];
}

/** @type {(t: import('node:test').TestContext, content: string) => string} */
function temporaryFile(t, content) {
  const directory = mkdtempSync(join(tmpdir(), 'sweep-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'file');
  writeFileSync(path, content, { mode: 0o755 });
  return path;
}

/** @type {(t: import('node:test').TestContext, script: string) => void} */
function standIn(t, script) {
  process.env.QUORATE_BINARY = temporaryFile(t, `#!/bin/sh\n${script}\n`);
  t.after(() => (process.env.QUORATE_BINARY = binary));
}

test('returns the report', async () => {
  assert.ok(await sweep(writer(true), { only, poison: false, input: undefined }));
});

test('fails with the advice', async () => {
  const expected = { name: 'AssertionError', message: /enable\.idempotence=true/ };
  await assert.rejects(sweep(writer(false), { only }), expected);
});

test('the application cannot start', async () => {
  const expected = { name: 'Error', message: /there-is-none/ };
  await assert.rejects(sweep(['./there-is-none'], { only }), expected);
});

test('sweeps services', async (t) => {
  /** @type {(source: string, target: string) => string} */
  const relay = (source, target) =>
    `DB={db} "${binary}" consume ${source} --group ${source} --from-beginning | ` +
    `"${binary}" produce ${target}`;
  const report = await sweep({
    config: temporaryFile(t, 'results = "out"\nmatch = "cat"\n'),
    services: { first: relay('orders', 'middle'), second: relay('middle', 'out') },
    dependencies: { db: '127.0.0.1:{port:db}' }, topics: ['orders:1', 'middle:1'],
    input: 'orders', stallTimeout: 20, verifyCommand: 'true',
    inputs: 1, only: 'first read orders:1, refuse', signal: t.signal,
  });
  assert.match(report, /the invariant of --verify-command.*--dependency db.*1 without a finding/s);
});

test('passes every option', async (t) => {
  standIn(t, `printf '%s|' "$@"`);
  const recorded = await sweep(['app', '$a b'], {
    input: 'in', results: 'out', resultsCommand: 'cat *', match: 'key', inputs: 2,
    only: 'x, kill', minutes: 0.5, jobs: 1, setup: 'true', accept: 'ok', report: 'page',
    watch: 1.5, inputCommand: 'feed {n}', inputFormat: 'base64', inputId: 'cat',
    expect: 'baseline', verifyCommand: 'check', stallTimeout: 90, config: 'file',
    schemaRegistry: true, inputSchema: 'in.avsc',
    allowDuplicates: true, poison: true, topics: ['a', 'b:1'], services: { c: 'X=1 c', d: 'd' },
    dependencies: new Map([['db', 'host:1']]), signal: t.signal,
  });
  assert.equal(
    recorded,
    'chaos|sweep|--input|in|--results|out|--results-command|cat *|--match|key|--inputs|2|' +
      '--only|x, kill|--minutes|0.5|--jobs|1|--setup|true|--accept|ok|--report|page|' +
      '--watch|1.5|--input-command|feed {n}|--input-format|base64|--input-id|cat|' +
      '--expect|baseline|--verify-command|check|--stall-timeout|90|--config|file|' +
      '--schema-registry|--input-schema|in.avsc|--allow-duplicates|--poison|' +
      '--topic|a|--topic|b:1|--service|c=X=1 c|--service|d=d|--dependency|db=host:1|' +
      '--|app|$a b|',
  );
});

test('an incomplete sweep fails', async (t) => {
  standIn(t, 'echo report; echo reason >&2; exit 5');
  await assert.rejects(sweep(['app']), { name: 'Error', message: /code 5\):\nreport\nreason/ });
});

test('an abort stops the application', { timeout: 30_000 }, async (t) => {
  const file = temporaryFile(t, '');
  const pid = () => readFileSync(file, 'utf8').trim();
  const controller = new AbortController();
  const application = ['sh', '-c', 'echo $$ > "$0"; exec sleep 60', file];
  const running = sweep(application, { jobs: 1, watch: 60, signal: controller.signal });
  while (!pid()) await setTimeout(20);
  controller.abort();
  await assert.rejects(running, { name: 'AbortError' });
  assert.ok(!existsSync(`/proc/${pid()}`));
});
