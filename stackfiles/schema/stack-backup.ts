/**
 * The schema of the top-level key `x-backup`: the backup policy of the whole stack. `to` names the backup target, and a
 * backup set is one backup of the whole stack. The target's recovery key encrypts the secrets in a set. Project folders
 * are local folders that a deploy uploads into volumes.
 *
 * Some stack files use `x-backup` for something else, such as a YAML template for their volumes' policies. Such a value
 * is treated like any unknown `x-` key, with a warning if the user may expect backups from it.
 */
import { findNearestWords } from '../../lib/suggestion.js';
import type { StackNode } from '../yaml/parse.js';
import { schedule } from './deploy.js';
import { duration } from './duration.js';
import { anything, either, type FieldForm } from './form.js';
import { findChild, field, isYes, oneOf, reportMissing, record, text, withZero, type ReadFunction } from './read.js';
import { retention, NEEDS_TARGET } from './volume-policy.js';

const policyKeys = record({
  to: field(text, 'The name of a target with a recovery key, from `swarm backup-target create`. It must be given.'),
  schedule: field(schedule, 'When backup sets are made. `@never`: only on request. Default: `@daily`.'),
  keep: field(
    withZero(retention),
    'A set stays if any of these keys keeps it. Default: `{last: 3, daily: 7, weekly: 4}`.',
  ),
  method: field(oneOf('freeze'), 'For volumes without their own method. Default: `stop`.'),
  max_pause: field(duration, 'The longest stop of the writers. Default: 2m.'),
  max_freeze: field(duration, 'The longest freeze, up to 10s. Default: 2s.'),
  timeout: field(duration, 'The longest time for one backup. Default: 6h.'),
  test_schedule: field(schedule, 'When the last set is restored as a copy, to test it. Default: only on request.'),
});
export type StackBackupConfig = NonNullable<ReturnType<typeof policyKeys>>;

export const stackBackupField: FieldForm = {
  form: either(policyKeys.form, anything),
  description:
    'Backs up the whole stack to a target: its volumes, project folders, services, secrets and built images. Default backups on the nodes go on beside it, unless it is as frequent as they are. With `false`, the stack gets none. With a YAML anchor, or with another method than `freeze`, it is only a template for volumes.',
};

export const stackBackup: ReadFunction<StackBackupConfig> = (node, context) => {
  const policy = policyKeys(node, context);
  if (policy && !policy.to) reportMissing(node, context, ['to'], NEEDS_TARGET);
  return policy;
};

export const isAnchored = (node: StackNode): boolean => node.kind === 'map' && node.isAnchored === true;

/** Whether this value of `x-backup` is meant as the stack's backup policy. */
export const isStackPolicy = (node: StackNode): boolean =>
  findChild(node, 'to') !== undefined && explainNotStackPolicy(node) === undefined;

/** If a value resembles a stack's backup policy but is none, returns the reason. */
export function explainNotStackPolicy(node: StackNode): string | undefined {
  const example = 'to back up the stack, write "x-backup: {to: TARGET}"';
  if (node.kind === 'scalar') return node.value === null || isYes(String(node.value)) ? example : undefined;
  if (node.kind !== 'map') return undefined;
  const target = findChild(node, 'to');
  const unrelatedKey = node.entries.keys().find(isUnrelatedKey);
  if (hasVolumeMethod(node))
    return 'only a volume has this "method". To back up the whole stack, write it with "method: freeze" or without "method", and without an anchor';
  if (!target) return unrelatedKey === undefined && !node.isAnchored ? NEEDS_TARGET : undefined;
  if (node.isAnchored) return 'its anchor makes it a template. To back up the whole stack, remove the anchor';
  if (unrelatedKey !== undefined) return `the backups of a stack have no key "${unrelatedKey}"`;
  const isAddress = target.kind === 'scalar' && /^[^$]*[/:@]/.test(String(target.value));
  return isAddress ? NEEDS_TARGET : undefined;
}

/** Templates for volumes name the other methods, and must not begin to back up their stacks. */
function hasVolumeMethod(node: StackNode): boolean {
  const method = findChild(node, 'method');
  return method !== undefined && !(method.kind === 'scalar' && method.value === 'freeze');
}

/**
 * Whether the key is unrelated to a backup policy. A misspelled key is related, and so is "target", which people write
 * for "to".
 */
const isUnrelatedKey = (key: string): boolean =>
  !key.startsWith('x-') && findNearestWords(key, [...Object.keys(policyKeys.form.fields), 'target']).length === 0;
