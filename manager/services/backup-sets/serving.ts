/**
 * Chooses which version of each service a backup set stores. After a failed release, the current specifications name
 * versions that do not run, and a restore creates services without a history to roll back to. So the set prefers the
 * last working version. A version with the outcome `well` has run stably. Pure.
 */
import { assessJob } from '../../../model/convergence/job.js';
import { folderMountOf, withFolderVersions } from '../../../model/project/mounts.js';
import { lastGood as lastGoodVersion } from '../../../model/revision/service-history.js';
import { hasVersion, lastGood, sinceRemoval } from '../../../model/revision/stack-history.js';
import { isSameTask, restoredSpec } from '../../../model/revision/version.js';
import { servedRoutes } from '../../../model/route/hosts.js';
import { isSkippable } from '../../../model/service/migration.js';
import { isJob, isOneOffJob } from '../../../model/service/mode.js';
import { wantsNoTasks } from '../../../model/service/stopped.js';
import { isWanted } from '../../../model/task/state.js';
import { mountedVolumes } from '../../../model/stack/own-volumes.js';
import type { FolderVersion } from '../../../proto/gen/swarm/v1/FolderVersion.js';
import { makeService } from '../../../proto/objects.js';
import type { Service, ServiceRevision, ServiceSpec, SetVolume, StackRevision } from '../../../proto/types.js';
import { findSwitchToOlderData } from '../../rules/directories/older-data.js';
import { wantedFolders } from '../../rules/objects/folder-versions.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { isDirty, isDone } from '../../rules/tasks/task.js';
import { isRemoved, referencedIds } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import { observedOf, servicesOf } from '../deploys/stack.js';

export interface ServingServices {
  services: Service[];
  /** The stack revision that best matches the chosen versions, or undefined if the stack has no revision. */
  revision: StackRevision | undefined;
  /** Warnings for services that differ from the stack's specifications, or may fail to start. */
  warnings: string[];
}

interface Facts {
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
type Choice = { service: Service } & (
  | { kind: 'present' | 'omitted' }
  | { kind: 'earlier'; version: ServiceRevision }
  | { kind: 'unproven'; why: string }
);

/** `volumes` are the volumes in the set. */
export function chooseServices(view: StoreView, stack: string, volumes: readonly SetVolume[]): ServingServices {
  const live = servicesOf(view, stack);
  const history = sinceRemoval(view.stackRevisions.byStack(stack));
  const [last, released] = [history.at(-1), lastGood(history)];
  const isUnfinished = last !== undefined && last.state !== 'succeeded';
  const facts = { view, specs: live.map(({ spec }) => spec), volumes, released, isUnfinished };
  const all = live.map((service) => chooseVersion(facts, service));
  // Never omit all services, since a set without services could not be restored.
  const choices = all.some(({ kind }) => kind !== 'omitted')
    ? all
    : live.map((service): Choice => ({ service, kind: 'unproven', why: NEVER_RAN }));
  const omitted = choices.filter(({ kind }) => kind === 'omitted').map(({ service }) => service.spec.name);
  const folders = chooseFolders(view, stack, choices);
  const services = choices
    .filter(({ kind }) => kind !== 'omitted')
    .map((choice) => {
      const service = buildService(facts, choice);
      const depends_on = service.spec.depends_on.filter((one) => !omitted.includes(one.service));
      return { ...service, spec: withFolderVersions({ ...service.spec, depends_on }, folders) };
    });
  const isBehind = choices.some(({ kind }) => kind === 'earlier' || kind === 'omitted');
  return { services, revision: (isBehind && isUnfinished && released) || last, warnings: choices.flatMap(explain) };
}

const NEVER_RAN = 'it has never run well';

function chooseVersion(facts: Facts, service: Service): Choice {
  const { view, released, isUnfinished } = facts;
  const { id, spec } = service;
  const history = view.serviceRevisions.byService(id);
  const present = history.at(-1);
  // An idle service has no task that could prove its version, so only an unsuccessful deploy counts against that
  // version.
  const isIdle = spec.schedule !== '' || wantsNoTasks(service);
  if (!present || present.outcome === 'well' || hasRun(facts, service) || (isIdle && !isUnfinished))
    return { service, kind: 'present' };
  const version = findWorkingVersion(facts, service, history);
  if (version) {
    // If the task template is the same, keep the current version: other settings, such as labels, take effect without a
    // new task.
    const hasSameTasks = !runsOnce(facts, spec) && isSameTask(version.spec.task_template, spec.task_template);
    if (version === present || hasSameTasks) return { service, kind: 'present' };
    const why = whyUnrestorable(facts, spec, version.spec);
    return why === undefined ? { service, kind: 'earlier', version } : { service, kind: 'unproven', why };
  }
  const isNew = isUnfinished && released !== undefined && !released.services.some(({ name }) => name === spec.name);
  if (isNew && findLoadedVolumes(facts, spec).length === 0) return { service, kind: 'omitted' };
  return isIdle ? { service, kind: 'present' } : { service, kind: 'unproven', why: NEVER_RAN };
}

const runsOnce = ({ view, specs }: Facts, spec: ServiceSpec): boolean =>
  isJob(spec) || isSkippable(specs, spec, clusterLevel(view));

/**
 * Prefers a version that the service's slots run. Their tasks may be stopped at this moment, since the backup has just
 * stopped them. In a paused update, some slots have the failed version.
 */
function findWorkingVersion(
  facts: Facts,
  { id, spec }: Service,
  history: readonly ServiceRevision[],
): ServiceRevision | undefined {
  const { view, released } = facts;
  const tasks = runsOnce(facts, spec) ? [] : [...view.tasks.byService(id)].filter(({ canary }) => !canary);
  const findTasks = ({ spec: { task_template } }: ServiceRevision) =>
    tasks.filter((task) => isSameTask(task.spec, task_template));
  const inSlots = history.filter((version) => findTasks(version).some(isWanted));
  const hasStarted = (version: ServiceRevision): boolean =>
    version.outcome === 'untried' && findTasks(version).some(({ running_since }) => running_since !== '');
  const isProven = ({ outcome, spec }: ServiceRevision): boolean =>
    outcome === 'well' || (outcome === 'untried' && hasVersion(released?.services ?? [], spec));
  return lastGoodVersion(inSlots) ?? inSlots.findLast(hasStarted) ?? history.findLast(isProven);
}

/**
 * Whether this version of a job or migration has completed, so that the data contains its result, even if its service
 * has failed since.
 */
function hasRun({ view, specs }: Facts, service: Service): boolean {
  if (service.run_skipped) return true;
  if (!isSkippable(specs, service.spec, clusterLevel(view))) return false;
  return isOneOffJob(service.spec)
    ? assessJob(observedOf(view, [service.id]), service).phase === 'converged'
    : [...view.tasks.byService(service.id)].some((task) => isDone(task) && !isDirty(task, service, view));
}

/** Returns the names of the volumes whose dump or base backup is restored by a container of this service. */
const findLoadedVolumes = ({ volumes }: Facts, { name }: ServiceSpec): string[] =>
  volumes
    .filter(({ policy: { backup } }) => backup?.service === name && ['dump', 'postgres'].includes(backup.method))
    .map((volume) => volume.name);

const listVolumes = (spec: ServiceSpec): string[] => mountedVolumes(spec).map(([name]) => name);

function whyUnrestorable(facts: Facts, present: ServiceSpec, earlier: ServiceSpec): string | undefined {
  const { view, volumes } = facts;
  const payloads = [
    ...referencedIds(earlier, 'secret').map((id) => view.secrets.get(id)),
    ...referencedIds(earlier, 'config').map((id) => view.configs.get(id)),
  ];
  if (
    payloads.some((one) => !one || isRemoved(one)) ||
    referencedIds(earlier, 'network').some((id) => !view.networks.get(id))
  )
    return 'a secret, config or network of its last working version was removed';
  const [before, now] = [listVolumes(earlier), listVolumes(present)];
  const isLacking = (name: string): boolean =>
    !volumes.some((volume) => volume.name === name) && [...view.volumes.byName(name)].some(({ has_data }) => has_data);
  const hasOtherData =
    before.some((name) => !now.includes(name) && isLacking(name)) ||
    findLoadedVolumes(facts, present).some((name) => !before.includes(name)) ||
    findSwitchToOlderData(view, view.services.byName(present.name), earlier).length > 0;
  return hasOtherData ? 'its last working version has its data in another place' : undefined;
}

function buildService(facts: Facts, choice: Choice): Service {
  const { service } = choice;
  const { id, stopped } = service;
  // After a failed release, the earlier routes are still the ones that are served.
  const spec = { ...service.spec, routes: servedRoutes(service) };
  if (choice.kind !== 'earlier')
    return makeService({ id, spec, stopped, confinement: service.confinement, run_skipped: hasRun(facts, service) });
  const { version } = choice;
  return makeService({
    id,
    // The served routes keep their current rules, such as a password that the release has added.
    spec: { ...restoredSpec(version.spec, spec), ...(service.former_routes?.are_served && { routes: spec.routes }) },
    stopped,
    confinement: version.confinement ?? service.confinement,
    run_skipped: isSkippable(facts.specs, spec, clusterLevel(facts.view)),
  });
}

/**
 * Chooses the version of each project folder. A folder whose new files still wait for their release gets its former
 * files, if a service that mounts it gets an earlier version.
 */
function chooseFolders(view: StoreView, stack: string, choices: readonly Choice[]): FolderVersion[] {
  const isBehind = ({ volume }: FolderVersion): boolean =>
    choices.some(
      (one) => one.kind === 'earlier' && !isJob(one.service.spec) && folderMountOf(one.version.spec, volume),
    );
  return wantedFolders(view, stack).map(({ version, is_due }) =>
    !is_due && version.former_digest !== '' && isBehind(version)
      ? { ...version, digest: version.former_digest }
      : version,
  );
}

function explain(choice: Choice): string[] {
  const { name } = choice.service.spec;
  switch (choice.kind) {
    case 'present':
      return [];
    case 'omitted':
      return [`the set leaves out ${name}, which is new and has never run well`];
    case 'unproven':
      return [`a restore may fail to start ${name}: ${choice.why}. Deploy or roll back, and make another set`];
    case 'earlier': {
      const { spec, stack_revision } = choice.version;
      const image = spec.task_template.container_spec.image.replace(/@.*/, '');
      const origin = stack_revision > 0 ? ` from revision ${stack_revision}` : '';
      return [
        `the set has the last working version of ${name} (${image}${origin}), since its update has not succeeded`,
      ];
    }
  }
}
