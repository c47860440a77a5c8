/** Queries systemd about the host and its units. */
import { existsSync } from 'node:fs';
import type { Millis } from './clock.js';

/**
 * Runs a program, and kills it after `timeout`. Never rejects. `code` is undefined if the program did not exit by
 * itself.
 */
export type RunProgram = (
  program: string,
  args: readonly string[],
  input: string,
  timeout?: Millis,
) => Promise<{ code: number | undefined; output: string }>;

/** A host that shuts down is busy, and may need seconds to start a program. */
export const SYSTEMD_TIMEOUT: Millis = 5_000;

/** Whether systemd runs this host (sd_booted(3)). */
export const hasSystemd = (): boolean => existsSync('/run/systemd/system');

/** Returns the output of `systemctl is-system-running`. On a host without systemd, that may be any text. */
export async function querySystemState(run: RunProgram): Promise<string> {
  return (await run('systemctl', ['is-system-running'], '', SYSTEMD_TIMEOUT)).output.trim();
}
export const isShuttingDown = (state: string): boolean => state === 'stopping';
export const isSystemUp = (state: string): boolean => ['running', 'degraded', 'starting'].includes(state);

/** Returns properties of each unit, in the order of `units`. Returns no units if systemctl fails. */
export async function queryUnitProperties(
  run: RunProgram,
  units: readonly string[],
  names: readonly string[],
): Promise<Record<string, string>[]> {
  const { code, output } = await run(
    'systemctl',
    ['show', `--property=${names.join()}`, ...units],
    '',
    SYSTEMD_TIMEOUT,
  );
  if (code !== 0) return [];
  return output.split('\n\n').map((block) => {
    const pairs = [...block.matchAll(/^(\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [name, value] as const);
    return Object.fromEntries(pairs);
  });
}
