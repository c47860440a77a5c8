/** Sends commands to HAProxy's runtime API, over a Unix socket. */
import { connect } from 'node:net';
import type { Clock, Millis } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';

/**
 * Sends one line, and returns the response. Throws PROXY_GONE if nobody listens, and PROXY_SILENT if the response is
 * late or incomplete.
 */
export type SendCommand = (line: string) => Promise<string>;

export function createCommandSender(path: string, clock: Clock, timeout: Millis = limits.proxy_answer_ms): SendCommand {
  return (line) =>
    new Promise((resolve, reject) => {
      let response = '';
      const socket = connect(path).setEncoding('utf8');
      socket.write(`${line}\n`);
      // Close our side of the connection when the response begins, and no earlier. HAProxy's master process closes its
      // side only after we have closed ours. If our close arrives together with a command for a worker process that has
      // just exited, the master misses the close and leaves the connection open.
      socket.once('data', () => socket.end());
      const cancel = clock.after(timeout, () => socket.destroy(new Error(`no answer for ${timeout / 1000} s`)));
      socket.on('data', (text: string) => (response += text));
      socket.on('error', (cause: NodeJS.ErrnoException) => {
        const isGone = cause.code === 'ECONNREFUSED' || cause.code === 'ENOENT';
        reject(swarmError(isGone ? 'PROXY_GONE' : 'PROXY_SILENT', { detail: getErrorMessage(cause) }, { cause }));
      });
      socket.on('close', () => {
        cancel();
        if (response === '\n' || response.endsWith('\n\n')) resolve(response);
        else reject(swarmError('PROXY_SILENT', { detail: 'its response was incomplete' }));
      });
    });
}

/**
 * Keeps a connection to an HAProxy worker process open while `work` runs. A worker that is stopping waits for its
 * connections to close, so it cannot exit before `work` is done.
 */
export async function whileConnected<Result>(path: string, work: () => Promise<Result>): Promise<Result> {
  const socket = connect(path);
  await new Promise((resolve) => socket.on('connect', resolve).on('error', resolve)); // on error, no worker runs
  try {
    return await work();
  } finally {
    socket.destroy();
  }
}
