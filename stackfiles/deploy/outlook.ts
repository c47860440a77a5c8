import { swarmError } from '../../lib/errors.js';
import { nodeName } from '../../model/node/name.js';
import { checkRoutesAvailable } from '../../model/route/available.js';
import { forecastOf, type Forecast } from '../../model/service/forecast.js';
import { localVolumes } from '../../model/service/local-volumes.js';
import { taskName } from '../../model/task/name.js';
import type { RuleAccess } from '../../model/warnings/proposal.js';
import { warningsAbout } from '../../model/warnings/rules.js';
import { volumeFacts } from '../../model/warnings/volume-facts.js';
import type { ServicePreview } from '../../proto/gen/swarm/v1/ServicePreview.js';
import type { Task } from '../../proto/types.js';
import { backupOutlook } from '../plan/backups.js';
import type { ServiceOutlook } from '../plan/effects.js';
import type { Outlook } from '../plan/format.js';
import { planWarnings } from '../plan/warnings.js';
import type { Planned } from './make-plan.js';
import { describeSlowChecks } from './slow-checks.js';

/**
 * Returns what the plan would do to tasks, by the managers' current state, and warnings. Changes nothing. Throws the
 * error with which the managers would refuse the plan. `withNotes`: a deploy shows none, so it need not wait for them.
 */
export async function outlookOf(
  access: RuleAccess,
  { plan, services: stored }: Planned,
  { withNotes = true } = {},
): Promise<Outlook> {
  const ofServices = plan.operations.filter((one) => one.kind === 'service');
  const specs = ofServices.flatMap((one) => (one.action === 'create' || one.action === 'update' ? [one.spec] : []));
  const removed = ofServices.filter(({ action }) => action === 'remove').map(({ name }) => name);
  const networks = plan.operations.flatMap((one) =>
    one.kind === 'network' && one.action === 'create' ? [one.spec] : [],
  );
  const is_rollback = plan.restores !== undefined;
  const request = { specs, remove_services: removed, networks, skips_jobs: is_rollback, is_rollback };
  const forecast = await forecastOf(request, access);
  const routes = specs.flatMap((spec) => spec.routes);
  if (routes.length > 0) checkRoutesAvailable(await access.cluster.getCluster({}, access.call), routes);
  const services = ofServices.flatMap(({ spec, current }) => (spec ? [{ spec, before: current?.spec ?? null }] : []));
  const conflict = forecast.dataProblems.find(({ kind }) => kind === 'second_server');
  if (conflict) throw swarmError('VOLUME_HAS_SERVER', { conflict: conflict.text });
  const olderData = forecast.dataProblems.flatMap(({ kind, text }) => (kind === 'older_data' ? text : []));
  const filled = (plan.converted ?? []).map(({ volume }) => volume);
  const warnings = await warningsAbout({ services, removed, filled, networks, forecast }, access);
  const hasVolumes = services.some(({ spec }) => localVolumes(spec.task_template).length > 0);
  const facts = hasVolumes ? await volumeFacts(access) : undefined;
  const backups = backupOutlook(plan, stored, facts?.volumes ?? []);
  // The version of a rollback gets quick checks.
  const slowChecks = withNotes && !is_rollback ? await describeSlowChecks(access, specs, forecast) : [];
  return {
    services: serviceOutlooks(forecast),
    warnings: [
      ...olderData.map((text) => `${text}. That takes --accept-older-data`),
      ...planWarnings(plan, stored),
      ...warnings.map(({ text }) => text),
      ...backups.warnings,
    ],
    downtimes: forecast.downtimes,
    olderData,
    notes: [...backups.notes, ...slowChecks],
  };
}

/** Returns the predicted impact on each service, by service name. */
export function serviceOutlooks(forecast: Forecast): Map<string, ServiceOutlook> {
  const places = new Map(forecast.restarted.map((task) => [task.id, placeOf(task, forecast)]));
  return new Map(forecast.previews.map((one) => [one.name, serviceOutlook(one, places)]));
}

function serviceOutlook(preview: ServicePreview, places: ReadonlyMap<string, string>): ServiceOutlook {
  return {
    created: preview.created_tasks,
    restarts: preview.restarted_task_ids.map((id) => places.get(id) ?? id).sort(),
    stopped: preview.stopped_tasks,
    stoppedFirst: preview.stopped_first_tasks,
    unplaced: preview.unplaced_tasks,
    unplacedReason: preview.unplaced_reason,
  };
}

/**
 * Returns a task's name and node, such as "shop_web.1 on host-1". A task that is not scheduled yet has only its name.
 */
function placeOf(task: Task, { nodes }: Forecast): string {
  const node = nodes.get(task.node_id);
  return taskName(task) + (task.node_id && ` on ${node ? nodeName(node) : task.node_id}`);
}
