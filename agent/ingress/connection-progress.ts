/**
 * Asks the kernel when data last moved between the proxy and a task. HAProxy's counters would not do: they are cleared
 * for each sample, and count the bytes of a request only when it ends.
 */
import type { Millis } from '../../lib/clock.js';
import { runForOutput, type CommandRunner } from '../network/commands.js';
import type { TaskConnection } from './reset-connections.js';

/** Returns for how long all connections to the task have been idle, or Infinity if it has none. Throws COMMAND_FAILED. */
export async function measureIdleTime(
  commands: CommandRunner,
  sourceAddress: string,
  { address, port }: TaskConnection,
): Promise<Millis> {
  if (sourceAddress === '') return Infinity;
  const filter = `src ${sourceAddress} and dst ${address}:${port}`;
  return parseIdleTime(await runForOutput(commands, ['ss', '--tcp', '--numeric', '--info', '--no-header', filter]));
}

/**
 * Parses the output of `ss --info`, which has two lines for each socket, and omits a time that is 0. A connection with
 * unread data is not idle: the proxy reads only as fast as its client, and has its own timeout for one that stalls.
 */
export function parseIdleTime(text: string): Millis {
  let shortest = Infinity;
  for (const [, unread, info = ''] of text.matchAll(/^\S+ +(\d+) .*\n\s+(.*)/gm)) {
    const readTime = (name: string): Millis => Number(new RegExp(`\\b${name}:(\\d+)`).exec(info)?.[1] ?? 0);
    shortest = Math.min(shortest, Number(unread) > 0 ? 0 : Math.min(readTime('lastsnd'), readTime('lastrcv')));
  }
  return shortest;
}
