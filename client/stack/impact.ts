import { getErrorMessage, hasCode, SwarmError, swarmError } from '../../lib/errors.js';
import { describeUpgradeBackup } from '../../model/app-upgrade/text.js';
import { checkRenamesPruned } from '../../model/directories/renames.js';
import { STACK_LABEL } from '../../model/labels.js';
import { getPublishedPorts } from '../../model/network/needs.js';
import { getNodeName } from '../../model/node/name.js';
import { formatConsentFlags, isAnswered } from '../../model/questions/consent.js';
import { mergeQuestions, type Question } from '../../model/questions/question.js';
import { fetchForecast, type ChangeForecast } from '../../model/service/forecast.js';
import { listLocalVolumes } from '../../model/service/local-volumes.js';
import { formatTaskName } from '../../model/task/name.js';
import { listMountedFolders } from '../../model/volume/host-folder.js';
import { fetchChangedImages } from '../../model/warnings/images.js';
import type { WarningRuleAccess } from '../../model/warnings/proposal.js';
import { collectWarnings } from '../../model/warnings/rules.js';
import { warnAboutSeparatedVolumes } from '../../model/warnings/separated-volumes.js';
import { fetchVolumeContext } from '../../model/warnings/volume-context.js';
import type { ServicePreview } from '../../proto/gen/swarm/v1/ServicePreview.js';
import type { Service, ServiceSpec, Task } from '../../proto/types.js';
import { describeBackupCoverage } from '../../stackfiles/plan/backups.js';
import type { ServiceImpact } from '../../stackfiles/plan/effects.js';
import type { PlanImpact } from '../../stackfiles/plan/format.js';
import type { DeployPlan } from '../../stackfiles/plan/operations.js';
import { listPlanWarnings } from '../../stackfiles/plan/warnings.js';
import { encodeSkipBackup } from '../skip-backup.js';
import type { PlannedDeploy } from './make-plan.js';
import { describeSlowChecks, fetchImageChecks } from './slow-checks.js';
import type { DeployOptions } from './submit-revision.js';
import { selectUnstoredValues } from './unstored-values.js';

export interface DeployImpact extends PlanImpact {
  /** What the user must accept. `warnings` begins with one for each. */
  questions: readonly Question[];
}

/**
 * Asks the managers for a dry run of a stack deploy's plan (the objects to create, update and remove). Returns the
 * predicted impact on tasks, and warnings. Changes nothing. Throws the error with which the managers would refuse the
 * plan. `withNotes` is false for a deploy, which shows no notes (informational remarks, as on backups) and so need not
 * wait for them.
 */
export async function predictPlanImpact(
  access: WarningRuleAccess,
  { plan, services: existing, credentials, stackFiles, sources, settings = [], unstoredVariables }: PlannedDeploy,
  { withNotes = true, ...options }: DeployOptions & { withNotes?: boolean } = {},
): Promise<DeployImpact> {
  const serviceOperations = plan.operations.filter((operation) => operation.kind === 'service');
  const specs = serviceOperations.flatMap((operation) =>
    operation.action === 'create' || operation.action === 'update' ? [operation.spec] : [],
  );
  const removed = serviceOperations.filter(({ action }) => action === 'remove').map(({ name }) => name);
  const networks = plan.operations.flatMap((operation) =>
    operation.kind === 'network' && operation.action === 'create' ? [operation.spec] : [],
  );
  /** `restores` is the number of the earlier revision that a rollback returns to. */
  const is_rollback = plan.restores !== undefined;
  const orphans = { values: listServicesNotInFiles(plan, existing) };
  /** The volumes into which this deploy copies host folders (`--convert-folders`). */
  const filledVolumes = (plan.converted ?? []).map(({ volume }) => volume);
  const request = {
    specs,
    remove_services: removed,
    orphans,
    networks,
    skips_jobs: is_rollback,
    is_rollback,
    stack: plan.stack,
    ...(plan.stopped && { stopped_services: { values: plan.stopped } }),
    ...(sources && { sources }),
    unstored: selectUnstoredValues(plan, unstoredVariables ?? settings),
    ...encodeSkipBackup(options),
    ...(options.rehearse && { rehearse: true }),
  };
  const services = serviceOperations.flatMap(({ spec, current }) =>
    spec ? [{ spec, before: current?.spec ?? null }] : [],
  );
  const findRegistryAuth = ({ task_template }: ServiceSpec) => credentials(task_template.container_spec.image);
  // Each of these requests waits for silent nodes, so they run together. A rollback needs no notes on slow health
  // checks, since agents check its tasks without waiting for their interval.
  const hasCheckNotes = withNotes && !is_rollback;
  const [fetched, images, checks] = await Promise.all([
    fetchForecast(request, access).catch((error: unknown) => {
      throw hasCode(error, 'PORT_IN_USE') ? withPruneAdvice(error, specs, plan, existing) : error;
    }),
    fetchChangedImages({ services, findRegistryAuth }, access, true),
    hasCheckNotes
      ? fetchImageChecks(
          access,
          services.filter(({ spec }) => specs.includes(spec)),
        )
      : undefined,
  ]);
  // A plan without sources only rolls out stored variables, which does not pause the following of a branch.
  const forecast = sources || is_rollback ? fetched : { ...fetched, followWarning: '' };
  const kept = existing
    .map(({ spec }) => spec)
    .filter(({ name, labels }) => labels[STACK_LABEL] === plan.stack && !removed.includes(name));
  const deployed = services.map(({ spec }) => spec);
  checkRenamesPruned(kept, deployed);
  /** Refuse a plan that would run a second database server on a volume that already has one. */
  const secondServerProblem = forecast.dataProblems.find(({ kind }) => kind === 'second_server');
  if (secondServerProblem) throw swarmError('VOLUME_HAS_SERVER', { conflict: secondServerProblem.text });
  const { accepted = [], open = [] } = Object.groupBy(forecast.questions, (question) =>
    isAnswered(question, options) ? 'accepted' : 'open',
  );
  const questions = [...mergeQuestions(open), ...mergeQuestions(accepted)];
  const { appUpgrade = null } = forecast;
  const configs = plan.operations.flatMap((operation) => (operation.kind === 'config' && operation.spec) || []);
  const warnings = await collectWarnings(
    {
      services,
      removed,
      isDeploy: true,
      populatedVolumes: filledVolumes,
      networks,
      configs,
      forecast,
      images,
    },
    access,
  );
  const hasVolumes = services.some(
    ({ spec: { task_template: task } }) => listLocalVolumes(task).length + listMountedFolders(task).length > 0,
  );
  const volumeContext = hasVolumes ? await fetchVolumeContext(access) : undefined;
  const backups = describeBackupCoverage(
    plan,
    existing,
    volumeContext?.volumes ?? [],
    stackFiles,
    volumeContext?.cluster,
  );
  const slowChecks = checks ? describeSlowChecks(checks, specs, forecast) : [];
  return {
    services: computeServiceImpacts(forecast),
    warnings: [
      ...questions.map((question) =>
        isAnswered(question, options)
          ? question.text
          : `${question.text}. That takes ${formatConsentFlags([question])}`,
      ),
      ...listPlanWarnings(plan, existing),
      ...warnAboutSeparatedVolumes(kept, deployed),
      ...warnings.map(({ text }) => text),
      ...backups.warnings,
    ],
    downtimes: forecast.downtimes,
    questions,
    appUpgrade,
    notes: [...describeUpgradeBackup(appUpgrade), ...backups.notes, ...slowChecks],
  };
}

/** A renamed service finds its port taken by its former self, which only `--prune` removes. */
function withPruneAdvice(
  error: unknown,
  specs: readonly ServiceSpec[],
  { orphans = [] }: DeployPlan,
  existing: readonly Service[],
): unknown {
  const listPorts = (spec: ServiceSpec): string[] =>
    getPublishedPorts(spec).flatMap(({ published_port: port, protocol }) => (port > 0 ? `${port}/${protocol}` : []));
  const wanted = new Set(specs.flatMap(listPorts));
  const holder = existing.find(
    ({ spec }) => orphans.includes(spec.name) && listPorts(spec).some((port) => wanted.has(port)),
  );
  if (!holder) return error;
  return new SwarmError(
    'PORT_IN_USE',
    `${getErrorMessage(error)}. If this deploy replaces ${holder.spec.name}, add --prune`,
  );
}

/** Returns the predicted impact on each service, by service name. */
export function computeServiceImpacts(forecast: ChangeForecast): Map<string, ServiceImpact> {
  const taskLabels = new Map(forecast.restarted.map((task) => [task.id, describeTask(task, forecast)]));
  return new Map(forecast.previews.map((preview) => [preview.name, toServiceImpact(preview, taskLabels)]));
}

function toServiceImpact(preview: ServicePreview, taskLabels: ReadonlyMap<string, string>): ServiceImpact {
  return {
    created: preview.created_tasks,
    restarts: preview.restarted_task_ids.map((id) => taskLabels.get(id) ?? id).sort(),
    stopped: preview.stopped_tasks,
    stoppedFirst: preview.stopped_first_tasks,
    unplaced: preview.unplaced_tasks,
    unplacedReason: preview.unplaced_reason,
  };
}

/**
 * Returns a task's name and node, such as "shop_web.1 on host-1". A task that is not scheduled yet has only its name.
 */
function describeTask(task: Task, { nodes }: ChangeForecast): string {
  const node = nodes.get(task.node_id);
  return formatTaskName(task) + (task.node_id && ` on ${node ? getNodeName(node) : task.node_id}`);
}

/** Returns the stack's services that no profile of its files has. Unlike `plan.orphans`, it has stopped ones too. */
function listServicesNotInFiles(plan: DeployPlan, existing: PlannedDeploy['services']): string[] {
  const { stack, operations, inactive = [] } = plan;
  const known = [...operations.flatMap(({ kind, name }) => (kind === 'service' ? name : [])), ...inactive];
  return existing.flatMap(({ spec: { name, labels } }) =>
    labels[STACK_LABEL] === stack && !known.includes(name) ? name : [],
  );
}
