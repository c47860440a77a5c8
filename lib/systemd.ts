/** Asks systemd about the host and its units. */
import { existsSync } from 'node:fs';
import type { Millis } from './clock.js';

/** Runs a program, and ends it after `timeout`. Never rejects. `code` is undefined if it did not run to its end. */
export type RunProgram = (
  program: string,
  args: readonly string[],
  input: string,
  timeout?: Millis,
) => Promise<{ code: number | undefined; output: string }>;

/** A host that shuts down is busy, and may need seconds to start a program. */
export const SYSTEMD_ANSWER: Millis = 5_000;

/** Whether systemd runs this host (sd_booted(3)). */
export const hasSystemd = (): boolean => existsSync('/run/systemd/system');

/** Returns the answer of `systemctl is-system-running`, which is any text on a host without systemd. */
export async function systemState(run: RunProgram): Promise<string> {
  return (await run('systemctl', ['is-system-running'], '', SYSTEMD_ANSWER)).output.trim();
}
export const isShuttingDown = (state: string): boolean => state === 'stopping';
export const staysUp = (state: string): boolean => ['running', 'degraded', 'starting'].includes(state);

/** Returns properties of each unit, in the order of `units`. Returns no units if systemd gives no answer. */
export async function unitProperties(
  run: RunProgram,
  units: readonly string[],
  names: readonly string[],
): Promise<Record<string, string>[]> {
  const { code, output } = await run('systemctl', ['show', `--property=${names.join()}`, ...units], '', SYSTEMD_ANSWER);
  if (code !== 0) return [];
  return output.split('\n\n').map((block) => {
    const pairs = [...block.matchAll(/^(\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [name, value] as const);
    return Object.fromEntries(pairs);
  });
}
