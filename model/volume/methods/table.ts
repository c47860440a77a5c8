/** All methods of backups. */
import type { BackupPolicy } from '../../../proto/types.js';
import { dump } from './dump.js';
import { live, stop } from './files.js';
import type { BackupMethod, MethodName, OwnKey } from './method.js';
import { postgres } from './postgres.js';

const METHODS: Record<MethodName, BackupMethod> = { stop, dump, live, postgres };

export const METHOD_NAMES = Object.keys(METHODS) as MethodName[];

/** Explains the methods, since none is the default. */
export const METHODS_TEXT = METHOD_NAMES.map((name) => `"${name}" ${METHODS[name].summary}`).join('; ');

/** A policy that is not checked yet may name none. That one needs nothing, and does nothing. */
export const methodOf = ({ method }: { method?: string | undefined }): BackupMethod =>
  METHODS[METHOD_NAMES.find((name) => name === method) ?? 'live'];

/** Returns the commands that a method needs, each with what it does. */
export const commandsOf = ({ commands = {} }: BackupMethod): [OwnKey, string][] =>
  Object.entries(commands) as [OwnKey, string][];

/** Returns the keys that belong to other methods than this one, each with its method. */
export const foreignKeys = (method: string): { key: OwnKey; owner: MethodName }[] =>
  METHOD_NAMES.filter((name) => name !== method).flatMap((owner) =>
    [...commandsOf(METHODS[owner]).map(([key]) => key), ...(METHODS[owner].options ?? [])].map((key) => ({
      key,
      owner,
    })),
  );

/** Returns those of them that not even the restore of an earlier backup needs. */
export const uselessKeys = (method: string): { key: OwnKey; owner: MethodName }[] =>
  foreignKeys(method).filter(({ key, owner }) => !METHODS[owner].lasting?.includes(key));

/** Whether a backup runs commands in a task. */
export const runsCommands = (policy: BackupPolicy): boolean =>
  methodOf(policy).runsInTask ?? policy.before.length + policy.after.length > 0;
