/** The table of all backup methods. */
import type { BackupPolicy } from '../../../proto/types.js';
import { dump } from './dump.js';
import { live, stop } from './files.js';
import type { BackupMethod, MethodName, OwnKey } from './method.js';
import { postgres } from './postgres.js';

const METHODS: Record<MethodName, BackupMethod> = { stop, dump, live, postgres };

export const METHOD_NAMES = Object.keys(METHODS) as MethodName[];

/** Explains the methods to users, who must choose one, since there is no default. */
export const METHODS_TEXT = METHOD_NAMES.map((name) => `"${name}" ${METHODS[name].summary}`).join('; ');

/**
 * A policy that has not been validated may name no known method. It is treated as `live`, which has no requirements or
 * hooks.
 */
export const methodOf = ({ method }: { method?: string | undefined }): BackupMethod =>
  METHODS[METHOD_NAMES.find((name) => name === method) ?? 'live'];

/** Returns the keys of the commands that a method needs, each with a description. */
export const commandsOf = ({ commands = {} }: BackupMethod): [OwnKey, string][] =>
  Object.entries(commands) as [OwnKey, string][];

/** Returns the keys that belong to other methods than `method`, each with the method that owns it. */
export const foreignKeys = (method: string): { key: OwnKey; owner: MethodName }[] =>
  METHOD_NAMES.filter((name) => name !== method).flatMap((owner) =>
    [...commandsOf(METHODS[owner]).map(([key]) => key), ...(METHODS[owner].options ?? [])].map((key) => ({
      key,
      owner,
    })),
  );

/** Returns the keys of other methods that are not even needed to restore an earlier backup. */
export const uselessKeys = (method: string): { key: OwnKey; owner: MethodName }[] =>
  foreignKeys(method).filter(({ key, owner }) => !METHODS[owner].lasting?.includes(key));

/** Whether a backup runs commands in a task. */
export const runsCommands = (policy: BackupPolicy): boolean =>
  methodOf(policy).runsInTask ?? policy.before.length + policy.after.length > 0;
