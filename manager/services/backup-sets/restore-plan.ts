/**
 * Plans everything that the restore of a backup set does. Both the plan that the user sees and the leader's procedure
 * come from here. The set's manifest lists its services, volumes and images, and a backup target is the storage that
 * holds it. A restore test (rehearsal) restores an isolated copy under a reserved name, and then removes it. A step
 * that "resets" a volume puts the files that a deploy has uploaded back into it. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { formatDockerBytes } from '../../../lib/human.js';
import { classifyStorage } from '../../../model/directories/storage.js';
import { listHostBinds, isUserPath } from '../../../model/host-paths/binds.js';
import { getImageUploadCommand } from '../../../model/image/built.js';
import { COPY_LABEL, STACK_LABEL } from '../../../model/labels.js';
import { isSchedulable } from '../../../model/node/schedulable.js';
import { isReproducibleVolume } from '../../../model/project/mounts.js';
import { validateStackSize } from '../../../model/revision/stack-size.js';
import { matchesConstraints, parseConstraint } from '../../../model/service/constraint.js';
import { fitsPlacement, formatUnpinCommand } from '../../../model/service/placement.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { formatRehearsalStackName, parseRehearsalStackName } from '../../../model/stack/backup.js';
import { ensureVolumeAllows } from '../../../model/volume/arbiter.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { resolveNodeIndependentVolumeName, writesToVolume } from '../../../model/volume/names.js';
import { buildFirstSlotTask, listNamedVolumeSources, buildSlotTasks } from '../../../model/volume/policy.js';
import { listBackupAgeWarnings } from '../../../model/volume/backup-age.js';
import { listRestoredHostnameWarnings } from '../../../model/warnings/hostnames.js';
import type { Service, ServiceSpec, SetManifest, StackOperation } from '../../../proto/types.js';
import { resolveAnyTarget } from '../../data/backups/built-in/target.js';
import { buildServiceCreation, toValidatedSpec } from '../../rules/specs/service-writes.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import { withServiceContext } from '../../rules/validate/errors.js';
import { checkClusterRoutes } from '../../rules/validate/routes.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import { ANY_DATA_CONSENT } from '../../rules/datasets/changes.js';
import { listImagesToKeep, listUnpulledImages } from './artifacts.js';
import type { BindKinds } from './copy-binds.js';
import { toCopyManifest } from './copy.js';
import { listResetSteps } from './folders.js';
import { RestoreObjectPlan, type RestoreStep } from './plan-objects.js';
import { placeRestoredVolumes, type RestoredVolumePlacement } from './plan-volumes.js';
import { findFolderEntry } from './restore-folders.js';
import { planDataTransfer } from './restore-into.js';

/** `stack` is the stack to write. If it differs from the set's stack, the restore creates an isolated copy. */
export type StackRestoreOptions = { stack: string } & Pick<StackOperation, 'allow_egress' | 'drop_constraints'> &
  Partial<Pick<StackOperation, 'automatic' | 'rehearsal' | 'data_only'>>;

export interface StackRestorePlan {
  /** The networks, secrets and configs to create. */
  creations: StoreChange[];
  variables: SetManifest['variables'];
  volumes: RestoredVolumePlacement[];
  services: Service[];
  steps: RestoreStep[];
  warnings: string[];
  /** Whether the restore replaces or removes existing services or data. */
  replaces: boolean;
}

const createRestoreError = (stack: string, why: string): Error =>
  swarmError('STACK_RESTORE_IMPOSSIBLE', { stack, why });

/**
 * `bindMountKinds` says what the nodes have at each bind-mounted host path, such as a socket or a folder. Throws
 * STACK_RESTORE_IMPOSSIBLE, VOLUME_BUSY, and every error that would reject the deploy at the end of the restore.
 */
export function planStackRestore(
  context: ReconcileContext,
  original: SetManifest,
  options: StackRestoreOptions,
  bindMountKinds: BindKinds = new Map(),
): StackRestorePlan {
  const { view } = context;
  const { stack } = options;
  if (options.data_only) return planDataRestore(view, original, stack, options.data_only.volumes);
  const isCopy = stack !== original.set.stack;
  const { manifest, warnings } = isCopy
    ? toCopyManifest(original, stack, options.allow_egress, bindMountKinds)
    : { manifest: original, warnings: [] };
  const liveServices = listStackServices(view, stack);
  if (isCopy) checkCopyReplacesNoOriginal(view, stack, manifest);
  const objectPlan = new RestoreObjectPlan(context, stack, manifest);
  const services = manifest.services
    // Sidecars, which name a `network_owner`, come last, since each is validated against the service whose network it
    // joins.
    .toSorted((a, b) => a.spec.task_template.network_owner.length - b.spec.task_template.network_owner.length)
    .map((service) => ({
      ...service,
      id: context.newId(),
      spec: objectPlan.resolve(service.spec),
      run_skipped: shouldSkipRun(service, manifest, original),
    }))
    .map((service) => ensureSchedulable(view, service, options, warnings));
  checkServices({ ...context, view: objectPlan.view }, stack, services);
  const { placed: volumes, unplaced, shortages } = placeRestoredVolumes(view, stack, { ...manifest, services });
  // A test could only wait for its timeout. A restore goes on, since a user may need the data on a smaller cluster.
  if (shortages.length > 0 && parseRehearsalStackName(stack) !== undefined)
    throw createRestoreError(stack, `${shortages[0]}. Bring back or add a node, or make room, and try again`);
  for (const placement of volumes) checkVolume(view, stack, placement);
  const keptImages = listImagesToKeep(view, manifest.images);
  const steps = [
    ...objectPlan.steps,
    ...listImageSteps(manifest, keptImages),
    ...volumes.map((placement) => toVolumeStep(view, placement)),
    ...listResetSteps(view, stack, services, volumes),
    ...listServiceSteps(liveServices, services),
  ];
  warnings.push(
    ...shortages.map(
      (shortage) =>
        `${shortage}. The data is restored there, and the task waits until you make room or use "swarm volume move"`,
    ),
    ...unplaced.map(
      (entry) =>
        `no node is left for the copy of ${formatRecordName(entry)} that a replica had on ${entry.node}, so it stays in the target`,
    ),
    ...volumes.flatMap(({ record: { name } }) =>
      listServicesOutsideStack(view, stack, name).map(
        (otherService) => `${otherService} uses the volume ${name} too, and restarts with the restored data`,
      ),
    ),
    ...keptImages.map(
      (name) =>
        `the image ${name} is in use, and stays as it is. If its tag has moved since the backup, the newer image runs on the restored data`,
    ),
    ...services.flatMap((service) => {
      const tasks = view.tasks.byService(view.services.byName(service.spec.name)?.id ?? '');
      return listRestoredHostnameWarnings(service, [...tasks], isCopy);
    }),
    ...volumes.flatMap(({ record }) => listBackupAgeWarnings(record, original.set.time)),
    ...describeMissingContents(manifest, original),
    ...(parseRehearsalStackName(stack) === undefined ? listStoppedWarnings(stack, services) : []),
  );
  return {
    creations: objectPlan.creations,
    variables: objectPlan.variables,
    volumes,
    services,
    steps,
    warnings,
    replaces: steps.some(isReplacingStep),
  };
}

const SET_ASIDE_DETAIL = '. What is there is set aside';

const isReplacingStep = ({ action }: RestoreStep): boolean => action === 'replace' || action === 'remove';

/** Returns the plan without the replacement of these host folders, since nothing is there. */
export function withAbsentFolders(plan: StackRestorePlan, paths: readonly string[]): StackRestorePlan {
  if (paths.length === 0) return plan;
  const steps = plan.steps.map((step): RestoreStep =>
    step.kind === 'folder' && paths.includes(step.name)
      ? { ...step, action: 'create', detail: step.detail.replace(SET_ASIDE_DETAIL, '') }
      : step,
  );
  return { ...plan, steps, replaces: steps.some(isReplacingStep) };
}

function planDataRestore(view: StoreView, manifest: SetManifest, stack: string, selected: string[]): StackRestorePlan {
  const transfer = planDataTransfer(view, manifest, { stack, selected });
  const services = listStackServices(view, stack);
  const { placed: volumes } = placeRestoredVolumes(view, stack, { volumes: transfer.volumes, services });
  for (const placement of volumes) checkVolume(view, stack, placement);
  const steps = [...volumes.map((placement) => toVolumeStep(view, placement)), ...transfer.steps];
  return { creations: [], variables: null, volumes, services, steps, warnings: transfer.warnings, replaces: true };
}

/** Returns the names of all volumes that the service mounts. A template that depends on the node is not expanded. */
export const listMountedVolumeNames = (spec: ServiceSpec): string[] => [
  ...new Set(
    buildSlotTasks(spec).flatMap((task) =>
      listNamedVolumeSources(task.spec).map((source) => resolveNodeIndependentVolumeName(source, task) ?? source),
    ),
  ),
];

/** Returns the names of the services outside the stack that mount the volume. */
const listServicesOutsideStack = (view: StoreView, stack: string, volume: string): string[] =>
  [...view.services.values()]
    .filter(({ spec }) => spec.labels[STACK_LABEL] !== stack && listMountedVolumeNames(spec).includes(volume))
    .map(({ spec }) => spec.name);

/**
 * Throws unless the isolated copy replaces at most an earlier copy of the same stack, and shares no volume with another
 * stack.
 */
function checkCopyReplacesNoOriginal(view: StoreView, stack: string, { set, services }: SetManifest): void {
  if (listStackServices(view, stack).some(({ spec }) => spec.labels[COPY_LABEL] !== set.stack))
    throw createRestoreError(set.stack, `the stack ${stack} exists, and is no copy of it`);
  for (const name of services.flatMap(({ spec }) => listMountedVolumeNames(spec)))
    for (const otherService of listServicesOutsideStack(view, stack, name))
      throw createRestoreError(set.stack, `its copy would get the volume ${name}, which ${otherService} uses`);
}

/**
 * Returns the service's volumes that the backup set does not restore, and that cannot be filled again from the files
 * that a deploy has uploaded either.
 */
function listMissingVolumes(spec: ServiceSpec, { volumes }: SetManifest): string[] {
  // A set has a volume with `o: bind` as its folder, and one in memory has no data to restore.
  const withoutOwnData = spec.task_template.container_spec.mounts
    .filter((mount) => ['folder', 'memory'].includes(classifyStorage(mount).kind))
    .map(({ source }) => source);
  const accountedFor = new Set([...withoutOwnData, ...volumes.map(({ name }) => name)]);
  return listMountedVolumeNames(spec).filter(
    (name) => !accountedFor.has(name) && !isReproducibleVolume(buildFirstSlotTask(spec), spec, name),
  );
}

/**
 * Returns `run_skipped` for the restored service, which keeps a job from running again. A job that had already run is
 * skipped, since the restored data contains its result. It does run again if it writes to a volume that the backup set
 * lacks, unless it is a scheduled job.
 */
function shouldSkipRun({ id, spec, run_skipped }: Service, manifest: SetManifest, original: SetManifest): boolean {
  const wasScheduled = original.services.some((service) => service.id === id && service.spec.schedule !== '');
  return (
    run_skipped &&
    (wasScheduled || !listMissingVolumes(spec, manifest).some((name) => writesToVolume(buildFirstSlotTask(spec), name)))
  );
}

/**
 * Checks that some node can run the service. Constraints often name lost hosts, so it drops those that no node meets, if
 * the user allows that, or has removed them from the present service since the set was made.
 */
function ensureSchedulable(
  view: StoreView,
  service: Service,
  options: StackRestoreOptions,
  warnings: string[],
): Service {
  const { stack, drop_constraints } = options;
  const { name, mode, task_template: task } = service.spec;
  const nodes = [...view.nodes.values()].filter((node) => isSchedulable(node));
  const isMet = (constraints: string[]): boolean =>
    nodes.some((node) => matchesConstraints(constraints.map(parseConstraint), node));
  if (!task.placement || nodes.some((node) => fitsPlacement(node, service))) return service;
  const constraints = task.placement.constraints.reduce<string[]>(
    (satisfiable, constraint) => (isMet([...satisfiable, constraint]) ? [...satisfiable, constraint] : satisfiable),
    [],
  );
  const unmetConstraints = task.placement.constraints.filter((constraint) => !constraints.includes(constraint));
  const unmet = unmetConstraints.join(' and ');
  const present = view.services.byName(name)?.spec.task_template;
  const stillWanted = unmetConstraints.filter((each) => !present || present.placement?.constraints.includes(each));
  if (unmet !== '' && (drop_constraints || stillWanted.length === 0)) {
    warnings.push(`${name} loses its constraint ${unmet}, which no node meets`);
    return {
      ...service,
      spec: { ...service.spec, task_template: { ...task, placement: { ...task.placement, constraints } } },
    };
  }
  if (mode.global ?? shouldHaveNoTasks(service)) return service;
  if (unmet === '')
    throw createRestoreError(stack, `no active node has a platform for which the image of ${name} was built`);
  const unavailable = [...view.nodes.values()].find((node) => fitsPlacement(node, service));
  const cure = unavailable
    ? `${formatNodeName(view, unavailable.id)} is such a node, but takes no tasks now. Bring it back`
    : 'Add such a node';
  const advice = present ? `use "${formatUnpinCommand(name, stillWanted)}"` : adviseOnConstraint(options);
  throw createRestoreError(stack, `${name} needs a node with ${unmet}. ${cure}, or ${advice}`);
}

/** Only `stack restore` has the flag, and only it meets services that are gone. A rehearsal begins with the present version, and so with its constraints. */
function adviseOnConstraint({ stack, rehearsal, automatic }: StackRestoreOptions): string {
  if (rehearsal) return 'first change the constraint in a deploy with the present images, and without --rehearse';
  const tested = automatic ? parseRehearsalStackName(stack) : undefined;
  return tested === undefined
    ? 'use --drop-constraints'
    : `use "swarm stack restore --test --drop-constraints ${tested}"`;
}

function checkServices({ view: stored, now }: ReconcileContext, stack: string, services: readonly Service[]): void {
  const view = createStoreDraft(stored);
  const liveServices = listStackServices(stored, stack);
  const specs = services.map(({ spec }) => spec);
  validateStackSize({ stack, services: specs });
  checkClusterRoutes(stored, { specs, removed: liveServices.map(({ spec }) => spec.name) }, now);
  for (const { id } of liveServices) view.services.remove(id);
  for (const service of services) {
    const { id, spec } = service;
    if (listNamedVolumeSources(spec.task_template).some((source) => source.includes('.Service.ID')))
      throw createRestoreError(
        stack,
        `${spec.name} names a volume by its id, and would get a new one. Use "swarm volume restore"`,
      );
    withServiceContext(spec.name, () =>
      buildServiceCreation({ view, now }, id, toValidatedSpec(spec), ANY_DATA_CONSENT),
    );
    view.services.put(service);
  }
}

/**
 * Throws if the volume cannot be restored. A restore test removes its volumes at the end, so it refuses a volume that
 * has data which no restore has put there.
 */
function checkVolume(view: StoreView, stack: string, { source, record }: RestoredVolumePlacement): void {
  resolveAnyTarget(view, source.backup.target);
  if (record.has_driver) throw createRestoreError(stack, `the volume ${record.name} exists with a driver or options`);
  if (
    stack.endsWith(formatRehearsalStackName('')) &&
    source.id !== source.backup.volume_id &&
    record.has_data &&
    !record.backup_status.restored
  )
    throw createRestoreError(
      stack,
      `a test removes the volume ${record.name}, but that has data which no test has put there`,
    );
  ensureVolumeAllows(view, record, 'restore');
}

const listImageSteps = ({ images }: SetManifest, keptImages: readonly string[]): RestoreStep[] =>
  [...new Set(images.map(({ name }) => name))].map((name) => ({
    kind: 'image',
    name,
    action: keptImages.includes(name) ? 'keep' : 'load',
    detail: '',
  }));

function toVolumeStep(view: StoreView, { source, record, nodeId }: RestoredVolumePlacement): RestoreStep {
  const location = `${formatDockerBytes(source.bytes)} on ${formatNodeName(view, nodeId)}`;
  if (source.host_folder) {
    const { path: name, is_read_only } = source.host_folder;
    if (is_read_only) return { kind: 'folder', name, action: 'create', detail: `${location}, unless it is there` };
    return { kind: 'folder', name, action: 'replace', detail: location + SET_ASIDE_DETAIL };
  }
  const name = formatRecordName({ ...record, anonymous: source.anonymous });
  if (!record.has_data) return { kind: 'volume', name, action: 'create', detail: location };
  return {
    kind: 'volume',
    name,
    action: 'replace',
    detail: `${location}. Its present data is set aside on ${formatNodeName(view, record.node_id)}`,
  };
}

function listServiceSteps(liveServices: readonly Service[], services: readonly Service[]): RestoreStep[] {
  const has = (all: readonly Service[], name: string): boolean => all.some(({ spec }) => spec.name === name);
  const describeService = ({ spec, stopped, run_skipped }: Service): string =>
    stopped
      ? 'stopped'
      : run_skipped
        ? 'does not run again'
        : spec.task_template.container_spec.image.replace(/@.*/, '');
  return [
    ...services.map((service) => ({
      name: service.spec.name,
      action: has(liveServices, service.spec.name) ? 'replace' : 'create',
      detail: describeService(service),
    })),
    ...liveServices
      .filter(({ spec }) => !has(services, spec.name))
      .map(({ spec }) => ({ name: spec.name, action: 'remove', detail: 'not in the set' })),
  ].map((step) => ({ ...step, kind: 'service' }));
}

/** Warns that the restore does not start the services that were stopped when the backup set was made. */
export function listStoppedWarnings(stack: string, services: readonly Service[]): string[] {
  const names = services.filter(({ stopped }) => stopped).map(({ spec }) => spec.name);
  if (names.length === 0) return [];
  const [verb, object] = names.length === 1 ? ['stays', 'it'] : ['stay', 'them'];
  return [`${names.join(', ')} ${verb} stopped, as in the set. Use "swarm stack start ${stack}" to start ${object}`];
}

/**
 * Returns warnings about the volumes, host paths and images that the services need but the set lacks. An "unpulled"
 * image is one that nodes never pull from a registry (`--pull never`).
 */
function describeMissingContents(manifest: SetManifest, original: SetManifest): string[] {
  const { services, images } = manifest;
  const volumes = services.flatMap(({ spec }) => listMissingVolumes(spec, manifest));
  const paths = services
    .flatMap(({ spec }) => listHostBinds(buildFirstSlotTask(spec)).map(({ path }) => path))
    .filter((path) => isUserPath(path) && !findFolderEntry(original.volumes, path));
  const missingImages = listUnpulledImages(services).filter((name) => !images.some((image) => image.name === name));
  return [
    ...[...new Set(volumes)].map((name) => `the volume ${name} is not in the set. It stays as it is, or starts empty`),
    ...[...new Set(paths)].map((path) => `${path} belongs to a host, and is not in the set. It stays as it is`),
    ...missingImages.map(
      (name) => `the image ${name} is not in the set. If no node has it, use "${getImageUploadCommand(name)}"`,
    ),
  ];
}
