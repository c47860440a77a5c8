/**
 * The schema of a service's `deploy` section. A reader turns a YAML node into a value, or reports a problem and returns
 * undefined. Its `form` describes the accepted syntax, and each `field` has its text for the documentation. Zero, false
 * and empty values count as unset, except within `withZero`. The keys are in the order in which `stack config` prints
 * them.
 */
import { GROUP_NAME_DESCRIPTION, isGroupName } from '../../model/disruption/members.js';
import { either, numeric, scalar, keywords } from './form.js';
import {
  defineReader,
  decimal,
  findChild,
  field,
  flag,
  reportInvalid,
  isNo,
  hasReportedProblem,
  isYes,
  list,
  mapOrPairs,
  reportMissing,
  oneOf,
  record,
  required,
  text,
  textOrNumber,
  unsupported,
  wholeNumber,
  withZero,
} from './read.js';
import type { ValueReader } from './read.js';
import { deviceRequest } from './devices.js';
import { duration } from './duration.js';
import { checkLabelSettings, labelSettingFields } from './label-settings.js';
import { routes } from './routes.js';
import { getErrorMessage } from '../../lib/errors.js';
import { computeNextScheduledTime } from '../../model/service/schedule.js';
import { parseBytes, parseCpus } from '../../lib/units.js';

const sizeForm = scalar('size', { pattern: /^[\d.]+ ?([kmgtpKMGTP][iI]?)?[bB]?$/, numbers: { minimum: 0 } });
const minusOne = scalar(['-1'], { pattern: /^-1$/, numbers: { minimum: -1, maximum: -1 } });
const cpusForm = scalar('number', { pattern: /^[\d.]+$/, numbers: { minimum: 0 } });
const percentageForm = scalar('percentage', { pattern: /^\d+\s*%?$/, numbers: { whole: true, minimum: 0 } });

/** Reads a number of bytes, or a size with a unit. Returns bytes. */
export const bytes: ValueReader<number> = defineReader(sizeForm, (node, context) => {
  const value = textOrNumber(node, context);
  if (value === undefined) return undefined;
  const parsed = parseBytes(value);
  if (parsed !== undefined) return parsed;
  return context.problems.add('VALUE', node.at, `${node.path}: "${value}" is not a size such as 64M, 1.5G or 1048576`);
});

/** Maximum number of processes in a container. As in `docker run`, both -1 and 0 mean no limit. */
export const pidsLimit: ValueReader<number> = defineReader(either(wholeNumber.form, minusOne), (node, context) =>
  node.kind === 'scalar' && String(node.value) === '-1' ? 0 : wholeNumber(node, context),
);

/**
 * Limit of a container's memory and swap together, in bytes. As in `docker run`, -1 means unlimited swap, and 0 means
 * that nothing is set.
 */
export const memoryAndSwap: ValueReader<number> = defineReader(either(sizeForm, minusOne), (node, context) =>
  node.kind === 'scalar' && String(node.value) === '-1' ? -1 : bytes(node, context),
);

export const swappiness: ValueReader<number> = withZero(
  defineReader(numeric('0 to 100', { whole: true, minimum: 0, maximum: 100 }), (node, context) => {
    const value = wholeNumber(node, context);
    if (value === undefined || value <= 100) return value;
    return reportInvalid(node, context, `${value} is not a whole number from 0 to 100`);
  }),
);

/** Returns the CPUs as they were written, because `stack config` prints them that way. */
export const cpus: ValueReader<string> = defineReader(cpusForm, (node, context) => {
  const value = textOrNumber(node, context);
  if (value === undefined || parseCpus(value) !== undefined) return value;
  return context.problems.add('VALUE', node.at, `${node.path}: "${value}" is not a number of CPUs such as 0.5`);
});

const ratio: ValueReader<number> = defineReader(numeric('0 to 1', { minimum: 0, maximum: 1 }), (node, context) => {
  const value = decimal(node, context);
  if (value === undefined || (value >= 0 && value <= 1)) return value;
  return context.problems.add('VALUE', node.at, `${node.path}: ${value} is not a ratio between 0 and 1`);
});

const updateConfig = withZero(
  record({
    parallelism: field(withZero(wholeNumber), 'How many tasks are replaced at a time. 0 means all. Default: 1.'),
    delay: field(duration, 'How long to wait between two groups of tasks.'),
    failure_action: field(
      oneOf('pause', 'continue', 'rollback'),
      'What happens if too many new tasks fail. Default: `pause`, but `rollback` for updates with `x-auto-update`, unless the new image has opened a store, such as a volume at /data. In `rollback_config`, `rollback` means `pause`.',
    ),
    monitor: field(
      duration,
      'How long after its start the failure of a task counts. Default: 5s, and the time that its checks need to fail.',
    ),
    'x-canary': unsupported('write it directly under "deploy"'),
    max_failure_ratio: field(ratio, 'The share of tasks that may fail without consequences. Default: 0.'),
    order: field(
      oneOf('stop-first', 'start-first'),
      'Whether the old task stops before the new one starts, or after. Default: `stop-first`, but `start-first` for a stateless service that has a route, or callers and a check.',
    ),
  }),
);

const constraintPattern = /^\s*[\w.-]+\s*(==|!=)\s*\S/;
const constraintForm = scalar('`KEY==VALUE` or `KEY!=VALUE`', { pattern: constraintPattern });
const constraint: ValueReader<string> = defineReader(constraintForm, (node, context) => {
  const value = text(node, context);
  if (value === undefined || constraintPattern.test(value)) return value;
  const expected = 'expected KEY==VALUE or KEY!=VALUE, such as node.labels.zone==a';
  return context.problems.add('VALUE', node.at, `${node.path}: "${value}" is not a constraint: ${expected}`);
});

const resourceKeys = record({
  discrete_resource_spec: required(
    record({
      kind: required(text, 'The name under which nodes offer it.'),
      value: required(wholeNumber, 'How many each task needs.'),
    }),
    'A resource that is counted.',
  ),
});

/** Generic resources are reserved by count. A task gets specific units when it is scheduled. */
const genericResource: ValueReader<NonNullable<ReturnType<typeof resourceKeys>>> = defineReader(
  resourceKeys.form,
  (node, context) => {
    const value = resourceKeys(node, context);
    if (!value || (value.discrete_resource_spec?.kind && value.discrete_resource_spec.value)) return value;
    const spec = findChild(node, 'discrete_resource_spec');
    if (spec && ['kind', 'value'].some((key) => hasReportedProblem(spec, key, context))) return undefined;
    const message = '"discrete_resource_spec" with a kind and a value from 1 up must be given';
    return reportMissing(node, context, ['discrete_resource_spec'], message);
  },
);

/** Values of `restart` that people also write in `restart_policy.condition`, with their equivalents. */
const CONDITION_ALIASES = new Map([
  ['always', 'any'],
  ['unless-stopped', 'any'],
  ['no', 'none'],
]);
const CONDITIONS = ['any', 'none', 'on-failure'] as const;
const conditionForm = { ...keywords(...CONDITIONS, ...CONDITION_ALIASES.keys()), shown: CONDITIONS };
const condition: ValueReader<'any' | 'none' | 'on-failure'> = defineReader(conditionForm, (node, context) => {
  const equivalent = node.kind === 'scalar' ? CONDITION_ALIASES.get(String(node.value)) : undefined;
  if (node.kind !== 'scalar' || equivalent === undefined) return oneOf(...CONDITIONS)(node, context);
  return oneOf('any', 'none')({ ...node, value: equivalent }, context);
});

export const schedule: ValueReader<string> = defineReader(scalar('schedule'), (node, context) => {
  const value = text(node, context);
  try {
    if (value) computeNextScheduledTime(value, 0);
    return value;
  } catch (error) {
    return reportInvalid(node, context, getErrorMessage(error));
  }
});

const percentage: ValueReader<number> = defineReader(percentageForm, (node, context) => {
  const value = textOrNumber(node, context);
  if (value === undefined) return undefined;
  const [, number] = /^(\d{1,5})\s*%?$/.exec(value) ?? [];
  return number === undefined
    ? reportInvalid(node, context, `"${value}" is not a percentage such as 70%`)
    : Number(number);
});

const autoscaleKeys = record({
  min: field(wholeNumber, 'The lowest number of tasks. Default: 1.'),
  max: field(wholeNumber, 'The highest number of tasks. It must be given.'),
  cpu: field(
    percentage,
    'How much of its CPU limit each task should use, or of one CPU if it has no limit. It must be given.',
  ),
});
const autoscale: ValueReader<{ min: number; max: number; cpu: number }> = defineReader(
  autoscaleKeys.form,
  (node, context) => {
    const { min = 1, max, cpu } = autoscaleKeys(node, context) ?? {};
    if (max !== undefined && cpu !== undefined) return { min, max, cpu };
    if (node.kind !== 'map') return undefined;
    return reportMissing(node, context, ['max', 'cpu'], '"max" and "cpu" must be given, as in {max: 10, cpu: 70%}');
  },
);

const quorumForm = either(scalar('name'), scalar(['false'], { booleans: true }));
/** Reads `x-quorum`: the name of a group of services that form one replicated database, such as etcd, or false. */
const quorum = defineReader<string | false>(quorumForm, (node, context) => {
  const isFlag = node.kind === 'scalar' && typeof node.value === 'boolean';
  const value = isFlag ? String(node.value) : text(node, context);
  if (value === undefined) return undefined;
  if (isNo(value)) return false;
  if (isYes(value)) return reportInvalid(node, context, 'give the group a name, the same in all its services');
  return isGroupName(value)
    ? value
    : reportInvalid(node, context, `"${value}" is neither false nor ${GROUP_NAME_DESCRIPTION}`);
});

/** Returns a reader for a value above 0, or for the keyword `word` instead. */
function aboveZeroOr<const Word extends string>(word: Word, reader: ValueReader<number>, expected: string) {
  return defineReader<number | Word>(either(reader.form, keywords(word)), (node, context) => {
    const raw = node.kind === 'scalar' ? String(node.value) : '';
    if (raw.toLowerCase() === word) return word;
    const message = `"${raw}" is neither "${word}" nor ${expected}`;
    if (/^[a-z]+$/i.test(raw)) return reportInvalid(node, context, message);
    const value = reader(node, context);
    return value === 0 ? reportInvalid(node, context, message) : value;
  });
}

const canary = record({
  tasks: field(
    aboveZeroOr('all', wholeNumber, 'a number from 1 up'),
    'How many tasks of a new version start beside the old ones. With `all`, the promotion switches all connections at once. Default: 1.',
  ),
  traffic: field(
    withZero(percentage),
    "The canaries' share of the requests to the service's routes, up to 99%. With 0, which needs no route, they get no connections before their promotion. Default: each counts as one task among the others.",
  ),
  promote: field(
    aboveZeroOr('manual', duration, 'a duration such as 5m'),
    'How long the canaries must stay healthy until the update continues. Default: `manual`, which waits for `swarm stack promote`.',
  ),
});

const limits = record({
  cpus: field(cpus, 'How many CPUs a task may use, such as 0.5.'),
  memory: field(bytes, 'How much memory a task may use.'),
  pids: field(pidsLimit, 'How many processes a task may have. 0 and -1 mean no limit.'),
});
const reservations = record({
  cpus: field(cpus, 'How many CPUs of its node are counted for a task.'),
  memory: field(bytes, 'How much memory of its node is counted for a task.'),
  generic_resources: field(list(genericResource), 'Other resources that nodes offer and a task needs.'),
  devices: field(list(deviceRequest), 'Devices that a driver of the engine provides, such as GPUs.'),
});
const resources = record({
  limits: field(withZero(limits), 'The most that each task may use.'),
  reservations: field(withZero(reservations), 'What each task needs. It runs only on a node that has this much left.'),
});

const restartPolicy = record({
  condition: field(condition, 'After which kind of end a task is replaced. Default: `any`.'),
  delay: field(withZero(duration), 'How long to wait before the new task starts. Default: 5s.'),
  max_attempts: field(withZero(wholeNumber), 'How many restarts are tried. Default: 0, which means no limit.'),
  window: field(withZero(duration), 'The time within which restarts count for `max_attempts`. Default: no limit.'),
});

const preference = record({
  spread: field(text, 'The label over whose values the tasks are spread evenly, such as `node.labels.zone`.'),
});
const placement = record({
  constraints: field(list(constraint), 'Conditions that a node must all meet, such as `node.role==worker`.'),
  preferences: field(list(preference), 'How the tasks are spread over those nodes. Earlier items count more.'),
  max_replicas_per_node: field(wholeNumber, 'How many tasks may run on one node. Default: no limit.'),
});

const deployKeys = record({
  mode: field(
    oneOf('replicated', 'global', 'replicated-job', 'global-job'),
    'Whether there is a number of tasks or one on each node, and whether they run until they complete. Default: `replicated`.',
  ),
  replicas: field(
    withZero(wholeNumber),
    'The number of tasks. Without it, a new service gets 1 and an existing one keeps its number.',
  ),
  labels: field(mapOrPairs(''), 'Labels of the service, not of its containers.'),
  update_config: field(updateConfig, 'How tasks are replaced when the service changes.'),
  rollback_config: field(updateConfig, 'How tasks are replaced when the service is rolled back.'),
  resources: field(resources, 'Limits and reservations of each task.'),
  restart_policy: field(withZero(restartPolicy), 'When a task that has ended is replaced.'),
  placement: field(placement, 'Which nodes run the tasks.'),
  endpoint_mode: field(
    oneOf('vip', 'dnsrr'),
    'Whether the name of the service resolves to one virtual IP, or to the addresses of its tasks. Default: `vip`.',
  ),
  'x-auto-update': field(
    schedule,
    'When to ask the registry whether the tag has a new image, and update the service to it.',
  ),
  'x-autoscale': field(autoscale, 'Lets the number of tasks follow their use of CPU, instead of `replicas`.'),
  'x-canary': field(
    withZero(canary),
    'Tries each new version beside the old one, and holds the update until it is promoted.',
  ),
  'x-quorum': field(
    withZero(quorum),
    'Services of the stack with the same name are one clustered store, whose members stop one at a time. `false`: replicas with a volume each are no such members.',
  ),
  'x-rebalance': field(
    oneOf('off', 'on-join'),
    'With `on-join`, tasks are spread again when a node joins or returns. Default: `off`.',
  ),
  'x-route': field(routes, 'Serves the tasks under a host name, by HTTPS on every node.'),
  'x-schedule': field(schedule, 'When a job runs.'),
  'x-keep-logs': field(
    flag,
    'Whether nodes keep the log lines of the tasks for searches. `false` also removes those that they have. Default: `true`.',
  ),
  'x-sticky': field(
    flag,
    'Gives each client of a route or a published port the same task, whichever node it comes by.',
  ),
  ...labelSettingFields,
});

/** An empty `deploy:` is the same as no `deploy`. */
export const deploy: ValueReader<NonNullable<ReturnType<typeof deployKeys>>> = defineReader(
  deployKeys.form,
  (node, context) => {
    if (node.kind === 'scalar' && node.value === null) return {};
    const value = deployKeys(node, context);
    checkLabelSettings(node, Object.keys(value?.labels ?? {}), context);
    return value;
  },
);
