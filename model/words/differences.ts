/** Compares two specifications, and describes the differences with the keys and units of a stack file. */
import { isDeepStrictEqual } from 'node:util';
import { STACK_LABEL } from '../labels.js';
import { meaningOf } from '../task/meaning.js';
import type { NetworkSpec, ServiceSpec, TaskSpec } from '../../proto/types.js';
import { changesBetween } from './field-changes.js';
import { at, hidden, keyOf, mapping, message, UNSET, withDefault, always, type Row, type Setting } from './rows.js';
import { service, task } from './service.js';

export interface Difference {
  /** Such as `deploy.resources.limits.memory`. */
  key: string;
  /** Such as `512M`. Null if it is not set. */
  old: string | null;
  new: string | null;
}

/** Returns `healthcheck.interval: 3s -> 5s`. */
export const describeDifference = ({ key, old, new: next }: Difference): string =>
  `${key}: ${old ?? UNSET} -> ${next ?? UNSET}`;

/**
 * Returns the differences, except for the name and the registry login. Without `old`, returns everything that `next`
 * sets. Networks appear as the specifications refer to them, so pass both through `withNetworkNames` first.
 *
 * Some changes have no stack file key, such as a different order of the variables. If they are the only reason for an
 * update, or for new tasks, they appear under the field names of `inspect`.
 */
export function serviceDifferences(old: ServiceSpec | null, next: ServiceSpec): Difference[] {
  const ofTasks = taskDifferences(old && old.task_template, next.task_template);
  const rest = (spec: ServiceSpec | null): object => ({ ...spec, name: '', task_template: null });
  const worded = [...ofTasks, ...differences(service, old, next)];
  return orRaw(worded.length > 0 ? worded : compareOrderChoice(old, next), rest(old), rest(next));
}

/**
 * Reports setting or unsetting an explicit `order: stop-first`. Updates stop first by default, so it only changes how
 * tasks move between nodes.
 */
function compareOrderChoice(old: ServiceSpec | null, next: ServiceSpec): Difference[] {
  return (['update_config', 'rollback_config'] as const).flatMap((which) => {
    const [was, is] = [old?.[which]?.order_unset, next[which]?.order_unset];
    if (was === undefined || is === undefined || was === is) return [];
    return { key: `deploy.${which}.order`, old: was ? null : 'stop-first', new: is ? null : 'stop-first' };
  });
}

function taskDifferences(old: TaskSpec | null, next: TaskSpec): Difference[] {
  if (isDeepStrictEqual(old, next)) return []; // much cheaper than formatting both; managers do this for each update
  const [before, after] = [old && meaningOf(old), meaningOf(next)];
  return orRaw(differences(task, before, after), { task_template: before }, { task_template: after });
}

const network = message<NetworkSpec>({
  name: hidden,
  labels: at('labels', mapping(STACK_LABEL)),
  driver_config: message({ name: at('driver', withDefault('overlay', always)), options: at('driver_opts', mapping()) }),
  ipv6_enabled: at('enable_ipv6'),
  ipam: at(
    'ipam',
    message({ driver: message({ name: at('driver'), options: at('options', mapping()) }), configs: at('config') }),
  ),
});

/** Returns what a new network sets. */
export const networkDifferences = (spec: NetworkSpec): Difference[] => differences(network, null, spec);

export function differences<Value>(row: Row<Value>, old: Value | null, next: Value): Difference[] {
  const [before, after] = [byKey(old === null ? [] : row(old)), byKey(row(next))];
  return [...new Set([...after.keys(), ...before.keys()])].flatMap((key) => {
    const [was, is] = [before.get(key), after.get(key)];
    if ((!was || was.isDefault) && (!is || is.isDefault)) return [];
    if (was?.text !== is?.text) return [{ key, old: was?.text ?? null, new: is?.text ?? null }];
    return was?.exact === is?.exact ? [] : [{ key, old: was?.exact ?? null, new: is?.exact ?? null }];
  });
}

/** A key can occur twice, such as that of a repeated variable. It then has both values. */
function byKey(settings: readonly Setting[]): Map<string, Setting> {
  const found = new Map<string, Setting>();
  for (const setting of settings) {
    const key = keyOf(setting.path);
    const first = found.get(key);
    found.set(key, first ? { path: setting.path, text: `${first.text}, ${setting.text}` } : setting);
  }
  return found;
}

function orRaw(worded: Difference[], old: object, next: object): Difference[] {
  if (worded.length > 0) return worded;
  const text = (value: unknown): string | null => (value === null ? null : JSON.stringify(value));
  return changesBetween(old, next).map((change) => ({
    key: change.field,
    old: text(change.old),
    new: text(change.new),
  }));
}
