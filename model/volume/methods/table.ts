/** The table of all backup methods. Keys are those of a volume's `x-backup` in a stack file. */
import type { BackupPolicy } from '../../../proto/types.js';
import { dumpMethod } from './dump.js';
import { liveMethod, stopMethod } from './files.js';
import { freezeMethod } from './freeze.js';
import type { BackupMethod, BackupMethodName, MethodSpecificKey } from './method.js';
import { postgresMethod } from './postgres.js';

const METHODS: Record<BackupMethodName, BackupMethod> = {
  stop: stopMethod,
  freeze: freezeMethod,
  dump: dumpMethod,
  live: liveMethod,
  postgres: postgresMethod,
};

export const METHOD_NAMES = Object.keys(METHODS) as BackupMethodName[];

/** Explains the methods to users, who must choose one, since there is no default. */
export const METHODS_TEXT = METHOD_NAMES.map((name) => `"${name}" ${METHODS[name].summary}`).join('; ');

/**
 * A policy that has not been validated may name no known method. It is treated as `live`, which has no requirements or
 * hooks.
 */
export const getBackupMethod = ({ method }: { method?: string | undefined }): BackupMethod =>
  METHODS[METHOD_NAMES.find((name) => name === method) ?? 'live'];

/** Returns the keys of the commands that a method needs, each with a description. */
export const listMethodCommands = ({ commands = {} }: BackupMethod): [MethodSpecificKey, string][] =>
  Object.entries(commands) as [MethodSpecificKey, string][];

/** Returns the keys that belong to other methods than `method`, each with the method that owns it. */
export const listOtherMethodsKeys = (method: string): { key: MethodSpecificKey; owner: BackupMethodName }[] =>
  METHOD_NAMES.filter((name) => name !== method).flatMap((owner) =>
    [...listMethodCommands(METHODS[owner]).map(([key]) => key), ...(METHODS[owner].options ?? [])].map((key) => ({
      key,
      owner,
    })),
  );

/**
 * Returns the keys of other methods, except those that are still needed to restore a backup that was made with such a
 * method.
 */
export const listUnusableKeys = (method: string): { key: MethodSpecificKey; owner: BackupMethodName }[] =>
  listOtherMethodsKeys(method).filter(({ key, owner }) => !METHODS[owner].restoreKeys?.includes(key));

/**
 * Whether a backup runs commands in a task: those of its method, or the user's `before` and `after` hooks. A method
 * that leaves `runsInTask` undefined does so only if there are hooks.
 */
export const runsCommands = (policy: BackupPolicy): boolean =>
  getBackupMethod(policy).runsInTask ?? policy.before.length + policy.after.length > 0;
