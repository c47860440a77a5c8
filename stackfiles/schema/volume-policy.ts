/**
 * The stack file schema for a volume's keys `x-on-loss` (what a task does if the node with its data is lost) and
 * `x-backup` (how the volume is backed up). A target is a place that stores backups, a method is the way in which a
 * backup is taken, and a backup set is one backup of the whole stack.
 *
 * The schema is built from parsers (`ValueReader`). Each turns a YAML node into a value, or reports a problem and
 * returns undefined, and its `form` describes the accepted syntax. Zero, false and empty values count as unset, unless
 * the parser is wrapped in `withZero`.
 */
import { nanosToMillis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { RESTORE_WAIT_TOO_SHORT } from '../../model/volume/auto-restore.js';
import type { BackupMethodName } from '../../model/volume/methods/method.js';
import {
  listMethodCommands,
  listUnusableKeys,
  METHOD_NAMES,
  getBackupMethod,
  METHODS_TEXT,
} from '../../model/volume/methods/table.js';
import { shellCommand } from './container.js';
import { bytes, schedule } from './deploy.js';
import { duration } from './duration.js';
import { either, keywords } from './form.js';
import {
  defineReader,
  findChild,
  field,
  flag,
  flagForm,
  reportInvalid,
  isNo,
  isYes,
  reportMissing,
  oneOf,
  record,
  text,
  wholeNumber,
  withZero,
  reportWrongType,
} from './read.js';
import type { ValueReader } from './read.js';

/**
 * The task waits for the lost node (`wait`), or starts on another node with a restored backup (`restore`) or with an
 * empty volume (`empty`).
 */
export const ON_LOSS = ['wait', 'restore', 'empty'] as const;
const onLossAction = oneOf(...ON_LOSS);

const restoreWait: ValueReader<number> = defineReader(duration.form, (node, context) => {
  const wait = duration(node, context);
  const isTooShort = wait !== undefined && nanosToMillis(wait) < limits.restore_after_loss_min_ms;
  return isTooShort ? reportInvalid(node, context, RESTORE_WAIT_TOO_SHORT) : wait;
});

const maxRestoreAge: ValueReader<number> = defineReader(duration.form, (node, context) => {
  const age = duration(node, context);
  return age === 0 ? reportInvalid(node, context, 'no backup is that new. For no limit, remove the key') : age;
});

const autoRestoreKeys = record({
  action: field(oneOf('restore'), 'It must be given.'),
  after: field(restoreWait, 'How long the host must be silent, at least 3m. Default: 10m.'),
  max_age: field(maxRestoreAge, 'A backup that was older at the loss waits for you. Default: no limit.'),
});
type AutoRestoreConfig = NonNullable<ReturnType<typeof autoRestoreKeys>>;
type OnLossAction = (typeof ON_LOSS)[number];

export const onLoss: ValueReader<OnLossAction | AutoRestoreConfig> = defineReader(
  either(onLossAction.form, autoRestoreKeys.form),
  (node, context) => {
    if (node.kind !== 'map') return onLossAction(node, context);
    const parsed = autoRestoreKeys(node, context);
    if (findChild(node, 'action')) return parsed;
    return reportMissing(node, context, ['action'], 'add "action: restore"');
  },
);

/** Returns the long form of `x-on-loss`. */
export const expandOnLoss = (
  config: OnLossAction | AutoRestoreConfig = {},
): Omit<AutoRestoreConfig, 'action'> & { action?: OnLossAction } =>
  typeof config === 'string' ? { action: config } : config;

export const NEEDS_TARGET = '"to" must name a target, from "swarm backup-target create"';

const COUNT_MAX = 1_000_000;
const count: ValueReader<number> = defineReader(wholeNumber.form, (node, context) => {
  const value = wholeNumber(node, context);
  return value === undefined || value <= COUNT_MAX ? value : reportInvalid(node, context, `the most is ${COUNT_MAX}`);
});

const keepKeys = record({
  last: field(count, 'Keeps this many of the latest backups.'),
  hourly: field(count, 'Keeps the last backup of this many hours.'),
  daily: field(count, 'Keeps the last backup of this many days.'),
  weekly: field(count, 'Keeps the last backup of this many weeks.'),
  monthly: field(count, 'Keeps the last backup of this many months.'),
  yearly: field(count, 'Keeps the last backup of this many years.'),
});
export const retention: ValueReader<NonNullable<ReturnType<typeof keepKeys>>> = defineReader(
  keepKeys.form,
  (node, context) => {
    if (node.kind !== 'map') return reportWrongType(node, context, 'a mapping such as {daily: 7, weekly: 4}');
    const parsed = keepKeys(node, context);
    if (Object.keys(parsed ?? {}).length > 0) return parsed;
    return reportMissing(
      node,
      context,
      Object.keys(keepKeys.form.fields),
      'it would keep no backup: write {daily: 7} or more',
    );
  },
);

const method: ValueReader<BackupMethodName> = defineReader(keywords(...METHOD_NAMES), (node, context) => {
  const value = text(node, context);
  if (value === undefined) return undefined;
  return (
    METHOD_NAMES.find((known) => known === value) ??
    reportInvalid(node, context, `"${value}" is not a method: ${METHODS_TEXT}`)
  );
});

const backupKeys = record({
  to: field(
    text,
    'The name of the target, from `swarm backup-target create`. Default: that of the top-level `x-backup`.',
  ),
  schedule: field(
    schedule,
    'When backups are made. Default: with the sets of the top-level `x-backup`. Without that, only on request, or `@daily` with the method `postgres`.',
  ),
  keep: field(
    withZero(retention),
    'A backup stays if any of these keys keeps it. Default: as the top-level `x-backup`. Without that, `{last: 3, daily: 7, weekly: 4, monthly: 6}`, or `{last: 3, daily: 7}` with the method `postgres`.',
  ),
  method: field(method, 'How the data is read. It must be given.'),
  service: field(text, 'Whose task runs the commands. Needed if several services mount the volume.'),
  dump: field(
    shellCommand,
    'For the method `dump`: prints the data. Text runs in `sh -c`, and fails if any command of a pipe does. A list needs no shell.',
  ),
  load: field(
    shellCommand,
    'For the method `dump`: reads what `dump` has printed, in a container with an empty volume. Keep it after a change of the method, to restore earlier dumps.',
  ),
  load_offline: field(
    flag,
    'For the method `dump`: that container runs only `load`, and not the program of the service. It needs `sh`.',
  ),
  same_dump: field(
    flag,
    "For the method `dump`: a backup set restores all members of a clustered store from one member's dump.",
  ),
  ready: field(shellCommand, 'Ends with 0 when that container can take `load`. Default: the health check.'),
  before: field(shellCommand, 'Runs before each backup. If it fails, so does the backup.'),
  after: field(shellCommand, 'Runs after each backup, also after one that has failed.'),
  max_pause: field(duration, 'For the method `stop`: the longest stop. Default: 2m.'),
  max_freeze: field(duration, 'For the method `freeze`: the longest freeze, up to 10s. Default: 2s.'),
  max_log_size: field(
    bytes,
    'For the method `postgres`: how much WAL may wait for the target, on the node of the database and on that of the WAL receiver. Default: 4G, or a quarter of the free disk.',
  ),
  timeout: field(duration, 'The longest time for one backup. Default: 6h.'),
  test_schedule: field(schedule, 'When a restore is tested. Default: only on request.'),
  test_query: field(
    text,
    'For the method `postgres`: SQL that each test runs in the restored database. It fails on an error, or if it returns no row, false, 0 or null.',
  ),
});
export type BackupConfig = NonNullable<ReturnType<typeof backupKeys>>;

/**
 * Reads `x-backup`, where `false` turns the volume's backups off. Each backup method needs certain commands, and
 * rejects the keys that belong to another method (`owner`).
 */
export const backup: ValueReader<BackupConfig | false> = withZero(
  defineReader(either(backupKeys.form, { ...flagForm, shown: ['false'] }), (node, context) => {
    if (node.kind === 'scalar' && isNo(String(node.value))) return false;
    if (node.kind === 'scalar' && isYes(String(node.value)))
      return reportInvalid(
        node,
        context,
        'remove it, and write "x-backup: {to: TARGET}" at the top level, which covers all volumes',
      );
    const parsed = backupKeys(node, context);
    if (!parsed) return undefined;
    if (!parsed.method) reportMissing(node, context, ['method'], `"method" must be given: ${METHODS_TEXT}`);
    for (const [key, purpose] of listMethodCommands(getBackupMethod(parsed)))
      if (!parsed[key])
        reportMissing(node, context, [key], `the method "${parsed.method}" needs "${key}", a command that ${purpose}`);
    for (const { key, owner } of parsed.method ? listUnusableKeys(parsed.method) : [])
      if (parsed[key])
        reportInvalid(
          findChild(node, key) ?? node,
          context,
          `the method "${parsed.method}" has no use for it: write "method: ${owner}"`,
        );
    return parsed;
  }),
);
