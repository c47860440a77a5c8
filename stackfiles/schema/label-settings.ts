/** The keys under `deploy` that the cluster stores as labels of the service. */
import { SETTING_LABELS } from '../../model/service/label-settings.js';
import type { StackNode } from '../yaml/parse.js';
import { duration } from './duration.js';
import { either, scalar } from './form.js';
import {
  defineReader,
  field,
  findChild,
  flag,
  list,
  oneOf,
  record,
  reportInvalid,
  reportWrongType,
  textAs,
  wholeNumber,
  withZero,
  type ReadContext,
  type ValueReader,
} from './read.js';

/** The label separates the items by commas, so an item cannot contain one. */
function commaFreeList(kind: string, expected: string, pattern: RegExp): ValueReader<string[]> {
  const isValid = (value: string): boolean => pattern.test(value) && !value.includes(',');
  const item = textAs(`${expected} without commas`, (value) => (isValid(value) ? value : undefined), scalar(kind));
  const items = list(item);
  return defineReader(either(item.form, items.form), (node, context) => {
    if (node.kind === 'list') return items(node, context);
    const value = item(node, context);
    return value === undefined ? undefined : [value];
  });
}

const paths = commaFreeList('path', 'an absolute path', /^\//);

const taskCount: ValueReader<number> = defineReader(wholeNumber.form, (node, context) => {
  const value = wholeNumber(node, context);
  return value === 0 ? reportInvalid(node, context, 'give a number from 1 up') : value;
});

const alertKeys = record({
  after: field(withZero(duration), 'The waiting time of all rules.'),
  min_tasks: field(taskCount, 'This many ready tasks prevent `too_few_tasks`.'),
  channels: field(commaFreeList('name', 'a name', /\S/), 'Only these get the alerts, if any exists.'),
});

const alerts = defineReader<boolean | NonNullable<ReturnType<typeof alertKeys>>>(
  either(flag.form, alertKeys.form),
  (node, context) => {
    if (node.kind === 'list') return reportWrongType(node, context, 'false, or a mapping');
    return node.kind === 'map' ? alertKeys(node, context) : flag(node, context);
  },
);

export const labelSettingFields = {
  'x-alerts': field(withZero(alerts), '`false`: no alerts, but `swarm status` still shows problems.'),
  'x-backup-exclude': field(paths, "Mount targets whose data the stack's backups leave out."),
  'x-backup-include': field(paths, "Mount targets of host folders outside the project that the stack's backups have."),
  'x-cache-volumes': field(paths, 'Mount targets whose data may be lost.'),
  'x-converts-data': field(withZero(flag), '`false`: a new image is no app upgrade. `true`: it always is.'),
  'x-exec': field(withZero(flag), '`false` forbids `swarm exec` and the like.'),
  'x-folders-on-loss': field(oneOf('wait', 'empty'), '`x-on-loss` for host folders on shared storage.'),
  'x-last-lines': field(withZero(flag), '`false`: the timeline keeps no log lines.'),
  'x-multi-writer': field(paths, 'Mount targets that several servers may write to.'),
  'x-rehearse': field(withZero(flag), '`true`: try each app upgrade on a copy of the stack first.'),
  'x-shared-paths': field(paths, 'Host paths with the same files on all nodes.'),
};

/** Refuses a setting that `deploy` has both as a key and as a label, since one of them would be ignored. */
export function checkLabelSettings(deploy: StackNode, labelNames: readonly string[], context: ReadContext): void {
  for (const [key, label] of Object.entries(SETTING_LABELS)) {
    const node = findChild(deploy, key);
    const duplicate = labelNames.find((name) => name === label || name.startsWith(`${label}.`));
    if (node && duplicate !== undefined)
      context.problems.add(
        'DUPLICATE_KEY',
        node.at,
        `${node.path} replaces the label ${duplicate}: keep one of the two`,
      );
  }
}
