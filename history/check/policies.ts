/** Reads what the deployed stack files ask for their data. */
import { HOUR, MINUTE, SECOND, type Millis } from '../../lib/clock.js';
import type { CommandRecord } from '../history.js';
import { isRefused } from './facts.js';

const DEFAULT_LOSS_WAIT: Millis = 10 * MINUTE;
const EVERY_MINUTE = '* * * * *';
const UNITS: Readonly<Record<string, Millis>> = { s: SECOND, m: MINUTE, h: HOUR };

interface BackupKeys {
  readonly method?: string;
  readonly schedule?: string;
}
interface VolumeKeys {
  readonly name?: string;
  readonly 'x-backup'?: BackupKeys | false;
  readonly 'x-on-loss'?: VolumePolicy['onLoss'] | { action: 'restore'; after?: string; max_age?: string };
}
interface StackFile {
  readonly 'x-backup'?: BackupKeys | false;
  readonly volumes?: Readonly<Record<string, VolumeKeys>>;
}

export interface VolumePolicy {
  readonly onLoss: 'wait' | 'restore' | 'empty' | undefined;
  /** These two are the keys of `x-on-loss: restore`. */
  readonly after: Millis;
  readonly maxAge: Millis;
  readonly hasOwnBackup: boolean;
  /** Unset if the swarm chooses it, or the volume has no backups. */
  readonly method: string | undefined;
  readonly isBackedUpEveryMinute: boolean;
}

const parseDuration = (text: string): Millis =>
  [...text.matchAll(/(\d+)([smh])/g)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (UNITS[unit] ?? 0),
    0,
  );

/** Returns the files that the swarm has taken, the latest first. */
const listFiles = (commands: readonly CommandRecord[]): { stack: string; file: StackFile }[] =>
  commands.toReversed().flatMap((command) => {
    const { stackFile, args } = command;
    if (stackFile === undefined || isRefused(command)) return [];
    return { stack: args.findLast((word) => !word.startsWith('-')) ?? '', file: JSON.parse(stackFile) as StackFile };
  });

/** Whether the stack's file asks for sets, or leaves all its volumes to default backups. */
export function hasBackupSets(commands: readonly CommandRecord[], stack: string): boolean {
  const file = listFiles(commands).find((each) => each.stack === stack)?.file;
  if (!file || file['x-backup'] !== undefined) return Boolean(file?.['x-backup']);
  return !Object.values(file.volumes ?? {}).some((keys) => keys['x-backup']);
}

/** Whether no file of the stack has an `x-backup`. A rollback may have brought back any of them. */
export function reliesOnDefaultBackups(commands: readonly CommandRecord[], stack: string): boolean {
  const files = listFiles(commands).filter((each) => each.stack === stack);
  const hasKey = ({ file }: { file: StackFile }): boolean =>
    [file, ...Object.values(file.volumes ?? {})].some((keys) => keys['x-backup'] !== undefined);
  return files.length > 0 && !files.some(hasKey);
}

/** `name` may be a template with the task's slot. */
export const isVolumeNamed = (volume: string, name: string): boolean =>
  [volume, volume.replace(/\d+$/, '{{.Task.Slot}}')].includes(name);

/** Returns the policy in the last of these commands' files that has the volume. */
export function findVolumePolicy(commands: readonly CommandRecord[], volume: string): VolumePolicy | undefined {
  for (const { stack, file } of listFiles(commands)) {
    const [, keys] =
      Object.entries(file.volumes ?? {}).find(([key, { name = `${stack}_${key}` }]) => isVolumeNamed(volume, name)) ??
      [];
    if (!keys) continue;
    const { 'x-on-loss': onLoss, 'x-backup': own } = keys;
    const backup = own === false ? undefined : (own ?? (file['x-backup'] || undefined));
    const limits = typeof onLoss === 'object' ? onLoss : undefined;
    return {
      onLoss: typeof onLoss === 'object' ? onLoss.action : onLoss,
      after: limits?.after === undefined ? DEFAULT_LOSS_WAIT : parseDuration(limits.after),
      maxAge: limits?.max_age === undefined ? Infinity : parseDuration(limits.max_age),
      hasOwnBackup: Boolean(own),
      method: backup?.method,
      isBackedUpEveryMinute: backup?.schedule === EVERY_MINUTE,
    };
  }
  return undefined;
}
