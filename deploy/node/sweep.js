// Runs `quorate chaos sweep` on an application, and fails the test with its findings.
import { AssertionError } from 'node:assert';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { binary } from './command.js';

const EXIT_FINDINGS = 4;

/**
 * Turns `resultsCommand` into `--results-command`, and so on. The binary rejects unknown flags.
 * @param {Omit<import('./index.js').SweepOptions, 'signal'>} options
 * @returns {string[]}
 */
function flagsFor({ topics, services, dependencies, ...options }) {
  if (!Array.isArray(topics ?? [])) {
    throw new TypeError("topics must be an array of topics, such as ['retries:1']");
  }
  const single = Object.entries(options).flatMap(([name, value]) => {
    if (value === undefined || value === null || value === false) return [];
    const flag = `--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`;
    return value === true ? [flag] : [flag, String(value)];
  });
  return [
    ...single,
    ...(topics ?? []).flatMap((topic) => ['--topic', topic]),
    ...flagsForEntries('--service', services),
    ...flagsForEntries('--dependency', dependencies),
  ];
}

/**
 * Repeats `flag` with `NAME=VALUE` for each entry.
 * @param {string} flag
 * @param {import('./index.js').ValuesByName | undefined} entries
 * @returns {string[]}
 */
function flagsForEntries(flag, entries) {
  const pairs = entries instanceof Map ? [...entries] : Object.entries(entries ?? {});
  return pairs.flatMap(([name, value]) => [flag, `${name}=${value}`]);
}

/** @type {typeof import('./index.js').sweep} */
export async function sweep(application, { signal, ...options } = {}) {
  if (!Array.isArray(application)) {
    if (application?.services || application?.config) return sweep([], application);
    throw new TypeError("application must be an array of arguments, such as ['./billing']");
  }
  signal?.throwIfAborted();
  const args = ['chaos', 'sweep', ...flagsFor(options)];
  if (application.length > 0) args.push('--', ...application);
  const child = spawn(binary(), args, { stdio: ['ignore', 'pipe', 'pipe'] });
  // After SIGTERM, a sweep stops its applications and clusters before it exits.
  const stop = () => child.kill('SIGTERM');
  signal?.addEventListener('abort', stop);
  process.on('exit', stop);
  try {
    const [[code, killedBy], report, errors] = await Promise.all([
      once(child, 'close'),
      text(child.stdout),
      text(child.stderr),
    ]);
    signal?.throwIfAborted();
    if (code === 0) return report;
    if (code === EXIT_FINDINGS) {
      throw new AssertionError({ message: `quorate chaos sweep has findings:\n${report}` });
    }
    const status = killedBy ?? `exit code ${code}`;
    throw new Error(`quorate chaos sweep did not complete (${status}):\n${report}${errors}`);
  } finally {
    signal?.removeEventListener('abort', stop);
    process.off('exit', stop);
  }
}
