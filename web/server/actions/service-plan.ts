/**
 * Builds the plan that the web UI shows before an action changes one service: the differences, the effects on tasks,
 * and warnings. The effects come from a forecast, which is a dry run of the scheduler.
 */
import { collectItems } from '../../../lib/listing.js';
import { maskDifferences } from '../../../model/access/passwords.js';
import { describeUpgradeBackup } from '../../../model/app-upgrade/text.js';
import { describeDowntimes } from '../../../model/disruption/format.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { withNetworkNames } from '../../../model/network/targets.js';
import { fetchForecast, EMPTY_FORECAST, type ChangeForecast } from '../../../model/service/forecast.js';
import { collectWarnings } from '../../../model/warnings/rules.js';
import { diffServiceSpecs, type SettingDifference } from '../../../model/words/differences.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { encodeSkipBackup, type SkipBackupOption } from '../../../client/skip-backup.js';
import { computeServiceImpacts } from '../../../client/stack/impact.js';
import { listTaskEffects, type PlannedTaskEffect } from '../../../stackfiles/plan/effects.js';
import type { ActionPlan } from '../../protocol/actions.js';
import type { WebUiCallContext } from '../context.js';
import { createChange, createPlan } from './action-handler.js';
import { withQuestions } from './consent.js';
import { TASKS_NAMED_MAX } from './stack-plan.js';

/** A forecast makes the scheduler place every task. A typo in the number of replicas must not keep a manager busy. */
const FORECAST_TASKS_MAX = 10_000;

export const forecastSpecs = (
  context: WebUiCallContext,
  specs: ServiceSpec[],
  intent: Pick<ServiceUpdateInput, 'isRollback' | 'skipBackup'> = {},
): Promise<ChangeForecast> =>
  fetchForecast(
    { specs, remove_services: [], networks: [], is_rollback: intent.isRollback ?? false, ...encodeSkipBackup(intent) },
    context,
  );

export function listServiceEffects({ name }: ServiceSpec, forecast: ChangeForecast): PlannedTaskEffect[] {
  const impact = computeServiceImpacts(forecast).get(name);
  return impact ? listTaskEffects(impact, TASKS_NAMED_MAX) : [];
}

export async function computeSpecDifferences(
  { cluster, call }: WebUiCallContext,
  old: ServiceSpec,
  next: ServiceSpec,
): Promise<SettingDifference[]> {
  const networks = await collectItems((await cluster.listNetworks({ filters: {} }, call)).networks);
  // Ignore `force_update`: a restart is not a setting, and is listed among the effects.
  const withoutForcedRestart = {
    ...next,
    task_template: { ...next.task_template, force_update: old.task_template.force_update },
  };
  return maskDifferences(
    diffServiceSpecs(withNetworkNames(old, networks), withNetworkNames(withoutForcedRestart, networks)),
  );
}

/** `command` is the equivalent CLI command, `service` is the stored service, and `spec` is its new specification. */
export interface ServiceUpdateInput extends SkipBackupOption {
  command: string;
  service: Service;
  spec: ServiceSpec;
  isRollback?: boolean;
  reason?: string;
  notes?: readonly string[];
  warnings?: readonly string[];
}

export async function buildServicePlan(context: WebUiCallContext, update: ServiceUpdateInput): Promise<ActionPlan> {
  const { command, service, spec, reason = '', notes = [], warnings = [] } = update;
  const isTooLarge = (spec.mode.replicated?.replicas ?? 0) > FORECAST_TASKS_MAX;
  const [forecast, differences] = await Promise.all([
    isTooLarge ? EMPTY_FORECAST : forecastSpecs(context, [spec], update),
    computeSpecDifferences(context, service.spec, spec),
  ]);
  // A restart does not pause the following of a branch.
  const followWarning = differences.length > 0 ? forecast.followWarning : '';
  const proposal = { services: [{ spec, before: service.spec }], forecast: { ...forecast, followWarning } };
  const specWarnings = await collectWarnings(proposal, context);
  const stack = spec.labels[STACK_LABEL];
  const plan = createPlan(command, [service.id, service.spec, spec], {
    changes: [
      createChange('update', 'service', spec.name, {
        why: reason,
        differences,
        effects: listServiceEffects(spec, forecast),
      }),
    ],
    notes: [
      ...notes,
      ...describeUpgradeBackup(forecast.appUpgrade ?? null),
      ...(service.stopped ? ['the service is stopped, and stays so'] : []),
      ...(stack !== undefined && differences.length > 0
        ? [`the next deploy of stack ${stack} applies the value from its file again`]
        : []),
    ],
    downtimes: describeDowntimes(forecast.downtimes),
    warnings: [
      ...specWarnings.map(({ text }) => text),
      ...warnings,
      ...(isTooLarge ? ['there are too many tasks to check whether they fit'] : []),
    ],
  });
  return withQuestions(plan, forecast.questions, spec.name);
}
