/** Builds the plan for an action that changes one service: the differences, the effects on tasks, and warnings. */
import { collect } from '../../../lib/listing.js';
import { maskedDifferences } from '../../../model/access/passwords.js';
import { describeDowntime } from '../../../model/disruption/words.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { withNetworkNames } from '../../../model/network/targets.js';
import { forecastOf, NO_EFFECT, type Forecast } from '../../../model/service/forecast.js';
import { warningsAbout } from '../../../model/warnings/rules.js';
import { serviceDifferences, type Difference } from '../../../model/words/differences.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { serviceOutlooks } from '../../../stackfiles/deploy/outlook.js';
import { effectsOf, type Effect } from '../../../stackfiles/plan/effects.js';
import type { Plan } from '../../protocol/actions.js';
import type { Context } from '../context.js';
import { change, planOf } from './kind.js';
import { TASKS_NAMED_MAX } from './stack-plan.js';

/** A forecast makes the scheduler place every task. A typo in the number of replicas must not keep a manager busy. */
const FORECAST_TASKS_MAX = 10_000;

export const forecastSpecs = (context: Context, specs: ServiceSpec[], is_rollback = false): Promise<Forecast> =>
  forecastOf({ specs, remove_services: [], networks: [], is_rollback }, context);

export function effectsOn({ name }: ServiceSpec, forecast: Forecast): Effect[] {
  const outlook = serviceOutlooks(forecast).get(name);
  return outlook ? effectsOf(outlook, TASKS_NAMED_MAX) : [];
}

export async function differencesOf(
  { cluster, call }: Context,
  old: ServiceSpec,
  next: ServiceSpec,
): Promise<Difference[]> {
  const networks = await collect((await cluster.listNetworks({ filters: {} }, call)).networks);
  // Ignore `force_update`: a restart is not a setting, and is listed among the effects.
  const unforced = { ...next, task_template: { ...next.task_template, force_update: old.task_template.force_update } };
  return maskedDifferences(serviceDifferences(withNetworkNames(old, networks), withNetworkNames(unforced, networks)));
}

export interface Update {
  command: string;
  service: Service;
  spec: ServiceSpec;
  isRollback?: boolean;
  why?: string;
  notes?: readonly string[];
  warnings?: readonly string[];
}

export async function servicePlanOf(context: Context, update: Update): Promise<Plan> {
  const { command, service, spec, why = '', notes = [], warnings = [] } = update;
  const isTooLarge = (spec.mode.replicated?.replicas ?? 0) > FORECAST_TASKS_MAX;
  const [forecast, differences] = await Promise.all([
    isTooLarge ? NO_EFFECT : forecastSpecs(context, [spec], update.isRollback),
    differencesOf(context, service.spec, spec),
  ]);
  const found = await warningsAbout({ services: [{ spec, before: service.spec }], forecast }, context);
  const stack = spec.labels[STACK_LABEL];
  return planOf(command, [service.id, service.spec, spec], {
    changes: [change('update', 'service', spec.name, { why, differences, effects: effectsOn(spec, forecast) })],
    notes: [
      ...notes,
      ...(service.stopped ? ['the service is stopped, and stays so'] : []),
      ...(stack !== undefined && differences.length > 0
        ? [`the next deploy of stack ${stack} applies the value from its file again`]
        : []),
    ],
    warnings: [
      ...forecast.downtimes.map(describeDowntime),
      ...found.map(({ text }) => text),
      ...warnings,
      ...(isTooLarge ? ['there are too many tasks to check whether they fit'] : []),
    ],
  });
}
