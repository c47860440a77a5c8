/** Sends commands to HAProxy. */
import { connect } from 'node:net';
import type { Clock, Millis } from '../../lib/clock.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';

/** Returns the answer to a line. Throws PROXY_GONE if nobody listens, and PROXY_SILENT. */
export type Ask = (line: string) => Promise<string>;

export function askAt(path: string, clock: Clock, timeout: Millis = limits.proxy_answer_ms): Ask {
  return (line) =>
    new Promise((resolve, reject) => {
      let answer = '';
      const socket = connect(path).setEncoding('utf8');
      socket.write(`${line}\n`);
      // A master closes its side after ours. It misses an end that comes with a command for a worker that has just ended.
      socket.once('data', () => socket.end());
      const cancel = clock.after(timeout, () => socket.destroy(new Error(`no answer for ${timeout / 1000} s`)));
      socket.on('data', (text: string) => (answer += text));
      socket.on('error', (cause: NodeJS.ErrnoException) => {
        const isGone = cause.code === 'ECONNREFUSED' || cause.code === 'ENOENT';
        reject(swarmError(isGone ? 'PROXY_GONE' : 'PROXY_SILENT', { detail: messageOf(cause) }, { cause }));
      });
      socket.on('close', () => {
        cancel();
        if (answer === '\n' || answer.endsWith('\n\n')) resolve(answer);
        else reject(swarmError('PROXY_SILENT', { detail: 'its response was incomplete' }));
      });
    });
}

/** A worker that is told to stop waits for its connections, so it lives until `work` has ended. */
export async function whileConnected<Result>(path: string, work: () => Promise<Result>): Promise<Result> {
  const socket = connect(path);
  await new Promise((resolve) => socket.on('connect', resolve).on('error', resolve)); // without a worker, none must wait
  try {
    return await work();
  } finally {
    socket.destroy();
  }
}
