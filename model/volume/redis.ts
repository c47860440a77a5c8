/** Reads from the command and variables of Redis how it persists its data. Pure. */
import type { ContainerSpec } from '../../proto/types.js';
import { runsImageDefault } from '../directories/servers.js';

/** The variables whose values the images of Redis Stack, Valkey and Bitnami add to the server's command. */
export const FLAGS_VARIABLE = /^(?:REDIS_ARGS|(?:REDIS|VALKEY|KEYDB)_EXTRA_FLAGS)=(.*)/s;
const BITNAMI_IMAGE = /(^|\/)bitnami(legacy|secure)?\//;
const BITNAMI_AOF_OFF = /^(REDIS|VALKEY|KEYDB)_AOF_ENABLED=(no|false|0)$/i;

/** Returns the words of the command line without their quotes. An empty argument stays, as in `--save ""`. */
function listServerWords({ command, args, env }: ContainerSpec): string[] {
  const parts = [...command, ...args, ...env.flatMap((entry) => FLAGS_VARIABLE.exec(entry)?.[1] ?? [])];
  return parts.flatMap((part) => part.trim().split(/[\s;]+/)).map((word) => word.replaceAll(/['"]/g, '').toLowerCase());
}

function findLastValue(words: readonly string[], flag: string): string | undefined {
  const index = words.lastIndexOf(flag);
  return index < 0 ? undefined : (words[index + 1] ?? '');
}

/** A configuration file cannot be read here, so a server that has one may lack the append-only file. */
export function hasAppendOnlyFile(container: ContainerSpec): boolean {
  const { image, command, args, env } = container;
  const value = findLastValue(listServerWords(container), '--appendonly');
  if (value !== undefined) return value === 'yes';
  const runsBitnamiScript = BITNAMI_IMAGE.test(image) && runsImageDefault([...command, ...args]);
  return runsBitnamiScript && !env.some((entry) => BITNAMI_AOF_OFF.test(entry));
}

export const savesAtStop = (container: ContainerSpec): boolean =>
  findLastValue(listServerWords(container), '--save') !== '';
