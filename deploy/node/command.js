import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';

const run = promisify(execFile);
const NOT_STARTED = [null, 2, 126, 127]; // no exit code, or one of the shell's own
const runnable = new Set();

/** @returns {string} $QUORATE_BINARY, or else the binary in PATH. */
export function binary() {
  const path = process.env.QUORATE_BINARY || 'quorate';
  // A binary of another architecture would reach the shell, and fail with a syntax error.
  if (!runnable.has(path) && NOT_STARTED.includes(spawnSync(path, ['--version']).status)) {
    throw new Error(
      `no Quorate binary for this machine (${process.platform}/${process.arch}): ` +
        `${path} is missing or does not run. ` +
        'Install the package for Linux on x86-64 or ARM64, and put it in PATH or ' +
        'QUORATE_BINARY; elsewhere, use the container image',
    );
  }
  runnable.add(path);
  return path;
}

/** Runs a command of the binary. */
export async function quorate(...args) {
  try {
    return (await run(binary(), args)).stdout;
  } catch (error) {
    throw new Error(error.stderr?.trim() || error.message);
  }
}
