/**
 * Chooses which version of each service goes into a backup set. After a failed deploy, the current specifications
 * describe versions that do not run. A restore would create these services anew, without a history to roll back to. So
 * the backup set prefers the last working version.
 *
 * A stack revision records one deploy (release), and a service revision records one version. A version's outcome is
 * `well` once it has run stably, and `untried` until that is known. A job with `run_skipped` does not run again after a
 * restore. Pure.
 */
import { getServiceImage, isSameImage } from '../../../model/app-upgrade/definition.js';
import { isRevisionHeldAtGate, isServiceHeldAtGate } from '../../../model/app-upgrade/state.js';
import { assessJob } from '../../../model/convergence/job.js';
import { findFolderMount, withFolderVersions } from '../../../model/project/mounts.js';
import { findLastGoodServiceRevision } from '../../../model/revision/service-history.js';
import {
  hasVersion,
  findLastGoodStackRevision,
  listRevisionsSinceRemoval,
} from '../../../model/revision/stack-history.js';
import { isSameTaskTemplate, buildRollbackSpec } from '../../../model/revision/version.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { canSkipOnRollback } from '../../../model/service/migration.js';
import { isJob, isOneOffJob } from '../../../model/service/mode.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { listSlotHostnames } from '../../../model/task/hostname.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { listMountedVolumes } from '../../../model/stack/own-volumes.js';
import type { FolderVersion } from '../../../proto/gen/swarm/v1/FolderVersion.js';
import { makeService } from '../../../proto/objects.js';
import type { Service, ServiceRevision, ServiceSpec, SetVolume, StackRevision } from '../../../proto/types.js';
import { rebindServices } from '../../rules/datasets/changes.js';
import { listDesiredFolders } from '../../rules/objects/folder-versions.js';
import { isTaskOutdated, isFinished } from '../../rules/tasks/task.js';
import { isOlderThanData } from '../../rules/tasks/image-verdict.js';
import { isPayloadRemoved, listReferencedIds } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import { buildObservedState, listStackServices } from '../deploys/stack.js';

export interface SetServiceSelection {
  services: Service[];
  /** The stack revision that best matches the chosen versions, or undefined if the stack has no revision. */
  revision: StackRevision | undefined;
  /** Warnings for services that differ from the stack's specifications, or may fail to start. */
  warnings: string[];
}

interface SelectionContext {
  view: StoreView;
  specs: readonly ServiceSpec[];
  volumes: readonly SetVolume[];
  /** The stack's last successful revision. */
  released: StackRevision | undefined;
  /** Whether the stack's latest revision has not succeeded. */
  isUnfinished: boolean;
}

/**
 * `present` stores the current version, `earlier` stores an earlier one, and `omitted` leaves the service out.
 * `unproven` stores the current version with a warning.
 */
type VersionChoice = { service: Service } & (
  | { kind: 'present' | 'omitted' }
  | { kind: 'earlier'; version: ServiceRevision }
  | { kind: 'unproven'; why: string }
);

/** `volumes` are the volumes in the set. */
export function chooseSetServices(view: StoreView, stack: string, volumes: readonly SetVolume[]): SetServiceSelection {
  const liveServices = listStackServices(view, stack);
  const history = listRevisionsSinceRemoval(view.stackRevisions.byStack(stack)).filter(
    (revision) => !isRevisionHeldAtGate(revision),
  );
  const [last, released] = [history.at(-1), findLastGoodStackRevision(history)];
  const isUnfinished = last !== undefined && last.state !== 'succeeded';
  const context = { view, specs: liveServices.map(({ spec }) => spec), volumes, released, isUnfinished };
  const initialChoices = liveServices.map((service) => chooseVersion(context, service));
  // Never omit all services, since a set without services could not be restored.
  const choices = initialChoices.some(({ kind }) => kind !== 'omitted')
    ? initialChoices
    : liveServices.map((service): VersionChoice => ({ service, kind: 'unproven', why: NEVER_STABLE_REASON }));
  const omitted = choices.filter(({ kind }) => kind === 'omitted').map(({ service }) => service.spec.name);
  const folders = chooseFolders(view, stack, choices);
  const services = choices
    .filter(({ kind }) => kind !== 'omitted')
    .map((choice) => {
      const service = buildService(context, choice);
      const depends_on = service.spec.depends_on.filter((dependency) => !omitted.includes(dependency.service));
      const spec = withFolderVersions({ ...service.spec, depends_on }, folders);
      return { ...service, spec, restored_hostnames: collectInheritedHostnames(view, choice.service) };
    });
  const differsFromCurrent = choices.some(({ kind }) => kind === 'earlier' || kind === 'omitted');
  return {
    services,
    revision: (differsFromCurrent && isUnfinished && released) || last,
    warnings: choices.flatMap(describeChoice),
  };
}

function collectInheritedHostnames(view: StoreView, service: Service): Service['restored_hostnames'] {
  const inherited = listSlotHostnames([...view.tasks.byService(service.id)]).filter(({ isInherited }) => isInherited);
  return {
    ...service.restored_hostnames,
    ...Object.fromEntries(inherited.map(({ slotKey, hostname }) => [slotKey, hostname])),
  };
}

const NEVER_STABLE_REASON = 'it has never run well';

function chooseVersion(context: SelectionContext, service: Service): VersionChoice {
  const { view, released, isUnfinished } = context;
  const { id, spec } = service;
  const history = view.serviceRevisions.byService(id);
  const current = history.at(-1);
  if (isServiceHeldAtGate(service)) return chooseFormerVersion(context, service, history);
  // A service is idle if it has a schedule, is stopped or is scaled to 0. It has no task that could prove its version,
  // so only an unsuccessful deploy counts against that version.
  const isIdle = spec.schedule !== '' || shouldHaveNoTasks(service);
  if (!current || current.outcome === 'well' || hasJobCompleted(context, service) || (isIdle && !isUnfinished))
    return { service, kind: 'present' };
  // A job that has run before is skipped after a restore, and so never meets converted data.
  const fitsData = ({ spec: { task_template } }: ServiceRevision): boolean =>
    runsOnce(context, spec) || !isOlderThanData(view, service, task_template);
  const version = findWorkingVersion(context, service, history.filter(fitsData));
  if (version) {
    // If the task template is the same, keep the current version: other settings, such as labels, take effect without a
    // new task.
    const hasSameTasks = !runsOnce(context, spec) && isSameTaskTemplate(version.spec.task_template, spec.task_template);
    if (version === current || hasSameTasks) return { service, kind: 'present' };
    const reason = findRestoreObstacle(context, spec, version.spec);
    return reason === undefined ? { service, kind: 'earlier', version } : { service, kind: 'unproven', why: reason };
  }
  const isNew = isUnfinished && released !== undefined && !released.services.some(({ name }) => name === spec.name);
  if (isNew && findVolumesLoadedBy(context, spec).length === 0) return { service, kind: 'omitted' };
  return isIdle ? { service, kind: 'present' } : { service, kind: 'unproven', why: NEVER_STABLE_REASON };
}

/** Chooses the version from before an app upgrade that waits for this set. */
function chooseFormerVersion(
  context: SelectionContext,
  service: Service,
  history: readonly ServiceRevision[],
): VersionChoice {
  const { former_image: image = '' } = service.app_upgrade ?? {};
  const candidates = history.filter(({ spec }) => isSameImage(getServiceImage(spec), image));
  const version = findWorkingVersion(context, service, candidates) ?? candidates.at(-1);
  if (!version) return { service, kind: 'unproven', why: NEVER_STABLE_REASON };
  const reason = findRestoreObstacle(context, service.spec, version.spec);
  return reason === undefined ? { service, kind: 'earlier', version } : { service, kind: 'unproven', why: reason };
}

/** Whether the service is a job or a database migration, which runs to completion once for each version. */
const runsOnce = ({ specs }: SelectionContext, spec: ServiceSpec): boolean =>
  isJob(spec) || canSkipOnRollback(specs, spec);

/**
 * Returns the service's last working version. Prefers a version that its tasks are desired to run, since in a paused
 * update only some of them have the failed version. The tasks need not be running right now, since the backup may just
 * have stopped them.
 */
function findWorkingVersion(
  context: SelectionContext,
  { id, spec }: Service,
  history: readonly ServiceRevision[],
): ServiceRevision | undefined {
  const { view, released } = context;
  const tasks = runsOnce(context, spec) ? [] : [...view.tasks.byService(id)].filter(({ canary }) => !canary);
  const findTasks = ({ spec: { task_template } }: ServiceRevision) =>
    tasks.filter((task) => isSameTaskTemplate(task.spec, task_template));
  const versionsInSlots = history.filter((version) => findTasks(version).some(isDesiredToRun));
  const hasStarted = (version: ServiceRevision): boolean =>
    version.outcome === 'untried' && findTasks(version).some(({ running_since }) => running_since !== '');
  const isProven = ({ outcome, spec }: ServiceRevision): boolean =>
    outcome === 'well' || (outcome === 'untried' && hasVersion(released?.services ?? [], spec));
  return (
    findLastGoodServiceRevision(versionsInSlots) ?? versionsInSlots.findLast(hasStarted) ?? history.findLast(isProven)
  );
}

/**
 * Whether this version of a job or migration has completed, so that the data contains its result, even if its service
 * has failed since.
 */
function hasJobCompleted({ view, specs }: SelectionContext, service: Service): boolean {
  if (service.run_skipped) return true;
  if (!canSkipOnRollback(specs, service.spec)) return false;
  return isOneOffJob(service.spec)
    ? assessJob(buildObservedState(view, [service.id]), service).phase === 'converged'
    : [...view.tasks.byService(service.id)].some((task) => isFinished(task) && !isTaskOutdated(task, service, view));
}

/**
 * Returns the names of the volumes whose backup is restored by a container of this service. That applies to the backup
 * methods 'dump' (a database dump) and 'postgres' (a base backup with its WAL).
 */
const findVolumesLoadedBy = ({ volumes }: SelectionContext, { name }: ServiceSpec): string[] =>
  volumes
    .filter(({ policy: { backup } }) => backup?.service === name && ['dump', 'postgres'].includes(backup.method))
    .map((volume) => volume.name);

const listVolumes = (spec: ServiceSpec): string[] => listMountedVolumes(spec).map(([name]) => name);

/**
 * Returns why the `earlier` version could not be restored in place of the `current` one, or undefined if it could. A
 * "payload" is a secret or a config.
 */
function findRestoreObstacle(
  context: SelectionContext,
  current: ServiceSpec,
  earlier: ServiceSpec,
): string | undefined {
  const { view, volumes } = context;
  const secretsAndConfigs = [
    ...listReferencedIds(earlier, 'secret').map((id) => view.secrets.get(id)),
    ...listReferencedIds(earlier, 'config').map((id) => view.configs.get(id)),
  ];
  if (
    secretsAndConfigs.some((payload) => !payload || isPayloadRemoved(payload)) ||
    listReferencedIds(earlier, 'network').some((id) => !view.networks.get(id))
  )
    return 'a secret, config or network of its last working version was removed';
  const [earlierVolumes, currentVolumes] = [listVolumes(earlier), listVolumes(current)];
  const isMissingFromSet = (name: string): boolean =>
    !volumes.some((volume) => volume.name === name) && [...view.volumes.byName(name)].some(({ has_data }) => has_data);
  const hasOtherData =
    earlierVolumes.some((name) => !currentVolumes.includes(name) && isMissingFromSet(name)) ||
    findVolumesLoadedBy(context, current).some((name) => !earlierVolumes.includes(name)) ||
    rebindServices({ view, now: 0 }, { specs: [earlier], remove_services: [] }).findings.some(
      (each) => 'older' in each,
    );
  return hasOtherData ? 'its last working version has its data in another place' : undefined;
}

/**
 * Returns the service as the set stores it. Its `confinement` is the restrictions that apply if a user with the role
 * `deploy` has deployed it.
 */
function buildService(context: SelectionContext, choice: VersionChoice): Service {
  const { service } = choice;
  const { id, stopped, docker_semantics } = service;
  // After a failed deploy, the reverse proxy still serves the earlier HTTP routes, so those are stored.
  const spec = { ...service.spec, routes: getServedRoutes(service) };
  if (choice.kind !== 'earlier')
    return makeService({
      id,
      spec,
      stopped,
      docker_semantics,
      confinement: service.confinement,
      run_skipped: hasJobCompleted(context, service),
    });
  const { version } = choice;
  return makeService({
    id,
    // The served routes keep their current rules, such as a password that the release has added.
    spec: {
      ...buildRollbackSpec(version.spec, spec),
      ...(service.former_routes?.are_served && { routes: spec.routes }),
    },
    stopped,
    docker_semantics,
    confinement: version.confinement ?? service.confinement,
    run_skipped: canSkipOnRollback(context.specs, spec),
  });
}

/**
 * Chooses the version of each project folder: a volume that deploys fill with files from the user's Compose project.
 * Normally that is the current version. The former files are chosen instead if a deploy's new files are still waiting
 * to be applied (`is_due` is false), and the backup set has an earlier version of a service that mounts the folder.
 */
function chooseFolders(view: StoreView, stack: string, choices: readonly VersionChoice[]): FolderVersion[] {
  const isMountedByEarlierVersion = ({ volume }: FolderVersion): boolean =>
    choices.some(
      (choice) =>
        choice.kind === 'earlier' && !isJob(choice.service.spec) && findFolderMount(choice.version.spec, volume),
    );
  return listDesiredFolders(view, stack).map(({ version, is_due }) =>
    !is_due && version.former_digest !== '' && isMountedByEarlierVersion(version)
      ? { ...version, digest: version.former_digest }
      : version,
  );
}

function describeChoice(choice: VersionChoice): string[] {
  const { name } = choice.service.spec;
  switch (choice.kind) {
    case 'present':
      return [];
    case 'omitted':
      return [`the set leaves out ${name}, which is new and has never run well`];
    case 'unproven':
      return [`a restore may fail to start ${name}: ${choice.why}. Deploy or roll back, and make another set`];
    case 'earlier': {
      if (isServiceHeldAtGate(choice.service)) return [];
      const { spec, stack_revision } = choice.version;
      const image = spec.task_template.container_spec.image.replace(/@.*/, '');
      const origin = stack_revision > 0 ? ` from revision ${stack_revision}` : '';
      return [
        `the set has the last working version of ${name} (${image}${origin}), since its update has not succeeded`,
      ];
    }
  }
}
