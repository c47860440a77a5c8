/** Runs an external program, with a timeout and a limit on its output. */
import { execFile } from 'node:child_process';
import type { Millis } from '../lib/clock.js';

/**
 * A helper program, such as a credential helper, may ask the user or a keychain. A helper that hangs must not block a
 * deployment forever.
 */
const HELPER_TIMEOUT: Millis = 30_000;
const HELPER_OUTPUT_MAX = 1024 * 1024; // bytes; tokens have a few kilobytes

export interface HelperResult {
  /** Undefined if a signal ended the program, or it could not start. */
  code: number | undefined;
  /** Helpers write their errors to stdout too. */
  output: string;
}

/**
 * Runs a program with `input` on its stdin, and kills it after `timeout`. Never rejects: the result contains the error.
 */
export function runHelper(
  program: string,
  args: readonly string[],
  input: string,
  timeout = HELPER_TIMEOUT,
): Promise<HelperResult> {
  return new Promise((resolve) => {
    const options = { timeout, maxBuffer: HELPER_OUTPUT_MAX };
    const child = execFile(program, [...args], options, (error, stdout, stderr) => {
      if (!error) return resolve({ code: 0, output: stdout });
      const message = stdout || stderr || (error.killed ? `it took longer than ${timeout / 1000} s` : error.message);
      resolve({ code: typeof error.code === 'number' ? error.code : undefined, output: message });
    });
    child.stdin?.on('error', () => undefined); // it may exit without reading; its exit code counts
    child.stdin?.end(input);
  });
}
