/** Describes what a planned change would do to a service's tasks. */
import { counted } from '../../lib/format.js';
import { someOf } from '../../lib/some-of.js';
import { isJob } from '../../model/service/mode.js';
import { methodOf } from '../../model/volume/methods/table.js';
import { STANDBY_EFFECTS, STANDBY_REMOVAL } from '../../model/volume/standby-words.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { Operation, Plan } from './operations.js';

export interface ServiceOutlook {
  /** The tasks that would be replaced, such as "shop_web.1 on host-1". */
  restarts: string[];
  /**
   * The number of new tasks. `stopped` counts tasks that stop without a replacement, and `unplaced` counts tasks that
   * fit on no node.
   */
  created: number;
  stopped: number;
  /** The number of restarted tasks that must stop first, because their replacements need the room. */
  stoppedFirst: number;
  unplaced: number;
  unplacedReason: string;
}

export interface Effect {
  /** `stuck`: tasks would fit on no node. `note`: no task starts or stops. */
  kind: 'start' | 'replace' | 'move' | 'stop' | 'stuck' | 'note';
  /** Such as "starts 2 tasks". */
  text: string;
}

export const tasksText = (count: number): string => counted(count, 'task');

/** `maxNames`: how many tasks are listed by name. */
export function effectsOf(outlook: ServiceOutlook, most = Infinity): Effect[] {
  const { restarts, created, stopped, stoppedFirst, unplaced, unplacedReason } = outlook;
  const effect = (kind: Effect['kind'], count: number, words: (tasks: string) => string): Effect[] =>
    count > 0 ? [{ kind, text: words(tasksText(count)) }] : [];
  return [
    // `created` also counts the replacements of restarted tasks.
    ...effect('start', created - restarts.length, (tasks) => `starts ${tasks}`),
    ...effect('replace', restarts.length, (tasks) => `restarts ${tasks}: ${someOf(restarts, most)}`),
    ...effect('stop', stoppedFirst, (tasks) => `stops ${tasks} before the successor starts, which needs their place`),
    ...effect('stop', stopped, (tasks) => `stops ${tasks}`),
    ...effect('stuck', unplaced, (tasks) => `${tasks} would not fit: ${unplacedReason}`),
  ];
}

export function effectsOfOperation(
  operation: Operation,
  { skipped = [] }: Plan,
  outlooks: ReadonlyMap<string, ServiceOutlook>,
  most = Infinity,
): Effect[] {
  if (operation.kind !== 'service') return [];
  const { action, name, spec, changes } = operation;
  const outlook = outlooks.get(name);
  const effects = outlook ? effectsOf(outlook, most) : [];
  if (action !== 'unchanged' && spec && skipped.includes(name))
    return isJob(spec)
      ? [...effects, { kind: 'note', text: 'the job is not run again' }]
      : [{ kind: 'note', text: 'the migration is not run again' }];
  if (spec && action !== 'create' && !isJob(spec)) effects.push(...podEffects(spec, outlooks));
  const isBesideTasks =
    action === 'update' && changes.every(({ field }) => /^(Volumes|Routes|StackBackup)/.test(field));
  if (isBesideTasks && effects.length === 0) effects.push({ kind: 'note', text: 'restarts no task' });
  return spec ? [...effects, ...policyEffects(spec, operation.current?.spec)] : effects;
}

/**
 * A service that shares another service's network namespace restarts with that service, even if it has not changed
 * itself.
 */
function podEffects({ task_template }: ServiceSpec, outlooks: ReadonlyMap<string, ServiceOutlook>): Effect[] {
  const { network_owner: owner } = task_template;
  const restarts = outlooks.get(owner)?.restarts.length ?? 0;
  return restarts > 0 ? [{ kind: 'replace', text: `restarts with ${owner}, whose network it shares` }] : [];
}

/** Describes how a newly added standby or backup method affects the service, and the removal of a standby. */
function policyEffects(spec: ServiceSpec, before: ServiceSpec | undefined): Effect[] {
  const textsOf = ({ volumes }: Pick<ServiceSpec, 'volumes'>): string[] =>
    volumes.flatMap(({ backup, standby }) =>
      [backup?.service === '' ? (methodOf(backup).effects?.(backup) ?? []) : [], standby ? STANDBY_EFFECTS : []].flat(),
    );
  const known = textsOf(before ?? { volumes: [] });
  const [had, has] = [before, spec].map((each) => each?.volumes.some(({ standby }) => standby));
  const texts = [...textsOf(spec), ...(had && !has ? [STANDBY_REMOVAL] : [])];
  return texts.flatMap((text) => (known.includes(text) ? [] : [{ kind: 'note', text } as const]));
}
