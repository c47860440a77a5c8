/** Describes what a planned change would do to a service's tasks. */
import { formatCount } from '../../lib/format.js';
import { formatShortList } from '../../lib/short-list.js';
import { isJob } from '../../model/service/mode.js';
import { getBackupMethod } from '../../model/volume/methods/table.js';
import { STANDBY_EFFECTS, STANDBY_REMOVAL } from '../../model/volume/standby-text.js';
import type { ServiceSpec } from '../../proto/types.js';
import { isAwaitedWithoutRun } from './dependents.js';
import type { PlanOperation, DeployPlan } from './operations.js';

export interface ServiceImpact {
  /** The tasks that would be replaced, such as "shop_web.1 on host-1". */
  restarts: string[];
  /**
   * The number of new tasks. `stopped` counts tasks that stop without a replacement, and `unplaced` counts tasks that
   * fit on no node.
   */
  created: number;
  stopped: number;
  /**
   * The number of restarted tasks that must stop first, because their replacements need their resources on the node.
   */
  stoppedFirst: number;
  unplaced: number;
  unplacedReason: string;
}

export interface PlannedTaskEffect {
  /** `stuck`: tasks would fit on no node. `note`: no task starts or stops. */
  kind: 'start' | 'replace' | 'move' | 'stop' | 'stuck' | 'note';
  /** Such as "starts 2 tasks". */
  text: string;
}

export const formatTaskCount = (count: number): string => formatCount(count, 'task');

/** `maxNames`: how many tasks are listed by name. */
export function listTaskEffects(impact: ServiceImpact, maxNames = Infinity): PlannedTaskEffect[] {
  const { restarts, created, stopped, stoppedFirst, unplaced, unplacedReason } = impact;
  const createEffect = (
    kind: PlannedTaskEffect['kind'],
    count: number,
    describe: (tasks: string) => string,
  ): PlannedTaskEffect[] => (count > 0 ? [{ kind, text: describe(formatTaskCount(count)) }] : []);
  return [
    // `created` also counts the replacements of restarted tasks.
    ...createEffect('start', created - restarts.length, (tasks) => `starts ${tasks}`),
    ...createEffect('replace', restarts.length, (tasks) => `restarts ${tasks}: ${formatShortList(restarts, maxNames)}`),
    ...createEffect(
      'stop',
      stoppedFirst,
      (tasks) => `stops ${tasks} before the successor starts, which needs their place`,
    ),
    ...createEffect('stop', stopped, (tasks) => `stops ${tasks}`),
    ...createEffect('stuck', unplaced, (tasks) => `${tasks} would not fit: ${unplacedReason}`),
  ];
}

/**
 * Returns the effects of one operation of a deploy plan. `skipped`: the jobs and database migrations that get their new
 * specification without running again.
 */
export function listOperationEffects(
  operation: PlanOperation,
  { skipped = [], operations }: DeployPlan,
  impacts: ReadonlyMap<string, ServiceImpact>,
  maxNames = Infinity,
): PlannedTaskEffect[] {
  if (operation.kind !== 'service') return [];
  const { action, name, spec, changes } = operation;
  const impact = impacts.get(name);
  const effects = impact ? listTaskEffects(impact, maxNames) : [];
  if (action !== 'unchanged' && spec && skipped.includes(name))
    return isJob(spec)
      ? [...effects, { kind: 'note', text: 'the job is not run again' }]
      : [{ kind: 'note', text: 'the migration is not run again' }];
  if (isAwaitedWithoutRun(operation, operations))
    effects.push({ kind: 'note', text: 'is not run again, since it has not changed' });
  if (spec && action !== 'create' && !isJob(spec)) effects.push(...listSharedNetworkEffects(spec, impacts));
  const changesOnlyPolicies =
    action === 'update' && changes.every(({ field }) => /^(Volumes|Routes|StackBackup|BackupOptOut)/.test(field));
  if (changesOnlyPolicies && effects.length === 0) effects.push({ kind: 'note', text: 'restarts no task' });
  return spec ? [...effects, ...listPolicyEffects(spec, operation.current?.spec)] : effects;
}

/**
 * A service that shares another service's network namespace restarts with that service, even if it has not changed
 * itself.
 */
function listSharedNetworkEffects(
  { task_template }: ServiceSpec,
  impacts: ReadonlyMap<string, ServiceImpact>,
): PlannedTaskEffect[] {
  const { network_owner: owner } = task_template;
  const restarts = impacts.get(owner)?.restarts.length ?? 0;
  return restarts > 0 ? [{ kind: 'replace', text: `restarts with ${owner}, whose network it shares` }] : [];
}

/**
 * Describes how the service is affected if a volume gets a backup method (a way to read its data, such as a dump) or a
 * PostgreSQL standby server, or loses its standby. An empty `backup.service` means that this service itself runs the
 * backup.
 */
function listPolicyEffects(spec: ServiceSpec, before: ServiceSpec | undefined): PlannedTaskEffect[] {
  const listEffectTexts = ({ volumes }: Pick<ServiceSpec, 'volumes'>): string[] =>
    volumes.flatMap(({ backup, standby }) =>
      [
        backup?.service === '' ? (getBackupMethod(backup).describeEffects?.(backup) ?? []) : [],
        standby ? STANDBY_EFFECTS : [],
      ].flat(),
    );
  const previousTexts = listEffectTexts(before ?? { volumes: [] });
  const [hadStandby, hasStandby] = [before, spec].map((version) => version?.volumes.some(({ standby }) => standby));
  const texts = [...listEffectTexts(spec), ...(hadStandby && !hasStandby ? [STANDBY_REMOVAL] : [])];
  return texts.flatMap((text) => (previousTexts.includes(text) ? [] : [{ kind: 'note', text } as const]));
}
