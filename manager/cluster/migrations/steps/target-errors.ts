import { RAW_ERRORS_LEVEL } from '../../../../model/features/levels.js';
import { parseTargetAddress } from '../../../../model/volume/repository.js';
import type { BackupTarget } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/types.js';
import { planRewrites, type Migration } from '../migration.js';

/** The fields of statuses, operations and revisions that may quote the failure of a backup. */
const MESSAGE_FIELD = /^(message|warnings|reason|err|log|given_up|(\w+_)?failure)$/;

/** These errors had the form "WORDS ADDRESS WORDS: RAW ERROR". */
function cutRawError(text: string, { spec }: BackupTarget): string {
  const address = RegExp.escape(parseTargetAddress(spec.address).text);
  const repository = new RegExp(String.raw`${address}/(?:_index|[\da-z]{25}/[\w.@=-]*\w)([^:/]*).*`, 's');
  const target = `the backup target ${spec.name}`;
  return text.replace(repository, `${target}$1`).replace(new RegExp(`(?<=has no folder )${address}`), `of ${target}`);
}

function rewriteMessages(value: unknown, field: string, rewrite: (text: string) => string): unknown {
  if (typeof value === 'string') return MESSAGE_FIELD.test(field) ? rewrite(value) : value;
  if (Array.isArray(value)) return value.map((item) => rewriteMessages(item, field, rewrite));
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array || field.endsWith('spec'))
    return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, rewriteMessages(item, key, rewrite)]));
}

const withoutRawErrors = <Stored>(object: Stored, { backupTargets }: StoreView): Stored =>
  rewriteMessages(object, '', (text) => [...backupTargets.values()].reduce(cutRawError, text)) as Stored;

/** Stored failures have quoted the address of a backup target and restic's error, and every role may read them. */
export const RAW_TARGET_ERRORS: Migration = {
  name: 'the failures of backup targets',
  level: RAW_ERRORS_LEVEL,
  plan: planRewrites({
    volume: withoutRawErrors,
    stack_backup: withoutRawErrors,
    backup_target: withoutRawErrors,
    stack_revision: withoutRawErrors,
    stack_follow: withoutRawErrors,
    service: withoutRawErrors,
    task: withoutRawErrors,
  }),
};
