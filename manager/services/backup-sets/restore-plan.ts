/**
 * Plans everything that the restore of a backup set (the backup of a whole stack) does. Both the plan that the user
 * sees and the leader's procedure come from here. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { bytesSize } from '../../../lib/human.js';
import { bindsOf, isUsersPath } from '../../../model/host-paths/binds.js';
import { commandToSupply } from '../../../model/image/built.js';
import { COPY_LABEL, STACK_LABEL } from '../../../model/labels.js';
import { isReproducible } from '../../../model/project/mounts.js';
import { checkStackSize } from '../../../model/revision/stack-size.js';
import { matches, parseConstraint } from '../../../model/service/constraint.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { wantsNoTasks } from '../../../model/service/stopped.js';
import { rehearsalOf } from '../../../model/stack/backup.js';
import { checkAdmits } from '../../../model/volume/arbiter.js';
import { lastingName, writesTo } from '../../../model/volume/names.js';
import { firstTaskOf, namedVolumes, slotsOf } from '../../../model/volume/policy.js';
import type { Service, ServiceSpec, SetManifest, StackOperation } from '../../../proto/types.js';
import { resolveBackupTarget } from '../../rules/objects/resolve.js';
import { creation, readSpec } from '../../rules/specs/service-writes.js';
import type { Context } from '../../rules/tasks/plan.js';
import { ofService } from '../../rules/validate/problem.js';
import { checkSites } from '../../rules/validate/routes.js';
import { shownNode } from '../../rules/volumes/find.js';
import { draftOf } from '../../store/draft.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { servicesOf } from '../deploys/stack.js';
import { imagesThatStay, unpulledImagesOf } from './artifacts.js';
import type { BindKinds } from './copy-binds.js';
import { asCopy } from './copy.js';
import { resetSteps } from './folders.js';
import { ObjectPlan, type RestoreStep } from './plan-objects.js';
import { placeVolumes, takesTasks, type VolumePlacement } from './plan-volumes.js';

/** `stack` is the stack to write. If it differs from the set's stack, the restore creates an isolated copy. */
export type RestoreOptions = { stack: string } & Pick<StackOperation, 'allow_egress' | 'drop_constraints'>;

export interface RestorePlan {
  /** The networks, secrets and configs to create. */
  creations: StoreChange[];
  variables: SetManifest['variables'];
  volumes: VolumePlacement[];
  services: Service[];
  steps: RestoreStep[];
  warnings: string[];
  /** Whether the restore replaces or removes existing services or data. */
  replaces: boolean;
}

const impossible = (stack: string, why: string): Error => swarmError('STACK_RESTORE_IMPOSSIBLE', { stack, why });

/**
 * Throws STACK_RESTORE_IMPOSSIBLE, VOLUME_BUSY, and every error that would reject the deploy at the end of the restore.
 */
export function planRestore(
  context: Context,
  original: SetManifest,
  options: RestoreOptions,
  binds: BindKinds = new Map(),
): RestorePlan {
  const { view } = context;
  const { stack } = options;
  const isCopy = stack !== original.set.stack;
  const { manifest, warnings } = isCopy
    ? asCopy(original, stack, options.allow_egress, binds)
    : { manifest: original, warnings: [] };
  const live = servicesOf(view, stack);
  if (isCopy) checkOnlyCopies(view, stack, manifest);
  const objects = new ObjectPlan(context, stack, manifest);
  const services = manifest.services
    // Sidecars come last, since each is validated against the service whose network it joins.
    .toSorted((a, b) => a.spec.task_template.network_owner.length - b.spec.task_template.network_owner.length)
    .map((service) => ({
      ...service,
      id: context.newId(),
      spec: objects.resolve(service.spec),
      run_skipped: skipsRun(service, manifest, original),
    }))
    .map((service) => withNode(view, service, options, warnings));
  checkServices({ ...context, view: objects.view }, stack, services);
  const { placed: volumes, unplaced } = placeVolumes(view, stack, { ...manifest, services });
  for (const placement of volumes) checkVolume(view, stack, placement);
  const keptImages = imagesThatStay(view, manifest.images);
  const steps = [
    ...objects.steps,
    ...imageSteps(manifest, keptImages),
    ...volumes.map((each) => volumeStep(view, each)),
    ...resetSteps(view, stack, services, volumes),
    ...serviceSteps(live, services),
  ];
  warnings.push(
    ...unplaced.map(
      ({ name, node }) =>
        `no node is left for the copy of ${name} that a replica had on ${node}, so it stays in the target`,
    ),
    ...volumes.flatMap(({ record: { name } }) =>
      outsidersOf(view, stack, name).map(
        (user) => `${user} uses the volume ${name} too, and restarts with the restored data`,
      ),
    ),
    ...keptImages.map(
      (name) =>
        `the image ${name} is in use, and stays as it is. If its tag has moved since the backup, the newer image runs on the restored data`,
    ),
    ...gapsOf(manifest),
  );
  return {
    creations: objects.creations,
    variables: objects.variables,
    volumes,
    services,
    steps,
    warnings,
    replaces: steps.some(({ action }) => action === 'replace' || action === 'remove'),
  };
}

/** Returns the names of all volumes that the service mounts. A template that depends on the node is not expanded. */
export const mountedNames = (spec: ServiceSpec): string[] => [
  ...new Set(
    slotsOf(spec).flatMap((task) => namedVolumes(task.spec).map((source) => lastingName(source, task) ?? source)),
  ),
];

/** Returns the names of the services outside the stack that mount the volume. */
const outsidersOf = (view: StoreView, stack: string, volume: string): string[] =>
  [...view.services.values()]
    .filter(({ spec }) => spec.labels[STACK_LABEL] !== stack && mountedNames(spec).includes(volume))
    .map(({ spec }) => spec.name);

/** A copy may replace an earlier copy, and nothing else. */
function checkOnlyCopies(view: StoreView, stack: string, { set, services }: SetManifest): void {
  if (servicesOf(view, stack).some(({ spec }) => spec.labels[COPY_LABEL] !== set.stack))
    throw impossible(set.stack, `the stack ${stack} exists, and is no copy of it`);
  for (const name of services.flatMap(({ spec }) => mountedNames(spec)))
    for (const user of outsidersOf(view, stack, name))
      throw impossible(set.stack, `its copy would get the volume ${name}, which ${user} uses`);
}

/** Returns the service's volumes that the set does not restore. */
const lackingVolumes = (spec: ServiceSpec, { volumes }: SetManifest): string[] =>
  mountedNames(spec).filter(
    (name) => !volumes.some((volume) => volume.name === name) && !isReproducible(firstTaskOf(spec), spec, name),
  );

/**
 * A job that has already run is skipped, since the restored data contains its result, unless it writes to a volume that
 * is not in the set.
 */
function skipsRun({ id, spec, run_skipped }: Service, manifest: SetManifest, original: SetManifest): boolean {
  const wasScheduled = original.services.some((service) => service.id === id && service.spec.schedule !== '');
  return (
    run_skipped && (wasScheduled || !lackingVolumes(spec, manifest).some((name) => writesTo(firstTaskOf(spec), name)))
  );
}

/**
 * Checks that some node can run the service, and drops unsatisfiable constraints if the user allows that. Constraints
 * often name the hosts of the lost cluster.
 */
function withNode(
  view: StoreView,
  service: Service,
  { stack, drop_constraints }: RestoreOptions,
  warnings: string[],
): Service {
  const { name, mode, task_template: task } = service.spec;
  const nodes = [...view.nodes.values()].filter(takesTasks);
  const isMet = (constraints: string[]): boolean =>
    nodes.some((node) => matches(constraints.map(parseConstraint), node));
  if (!task.placement || nodes.some((node) => fitsPlacement(node, service))) return service;
  const constraints = task.placement.constraints.reduce<string[]>(
    (kept, one) => (isMet([...kept, one]) ? [...kept, one] : kept),
    [],
  );
  const unmet = task.placement.constraints.filter((one) => !constraints.includes(one)).join(' and ');
  if (drop_constraints && unmet !== '') {
    warnings.push(`${name} loses its constraint ${unmet}, which no node meets`);
    return {
      ...service,
      spec: { ...service.spec, task_template: { ...task, placement: { ...task.placement, constraints } } },
    };
  }
  if (mode.global ?? wantsNoTasks(service)) return service;
  if (unmet === '') throw impossible(stack, `no active node has a platform for which the image of ${name} was built`);
  throw impossible(stack, `${name} needs a node with ${unmet}. Add such a node, or use --drop-constraints`);
}

function checkServices({ view: stored, now }: Context, stack: string, services: readonly Service[]): void {
  const view = draftOf(stored);
  const live = servicesOf(stored, stack);
  const specs = services.map(({ spec }) => spec);
  checkStackSize({ stack, services: specs });
  checkSites(stored, { specs, removed: live.map(({ spec }) => spec.name) }, now);
  for (const { id } of live) view.services.remove(id);
  for (const service of services) {
    const { id, spec } = service;
    if (namedVolumes(spec.task_template).some((source) => source.includes('.Service.ID')))
      throw impossible(
        stack,
        `${spec.name} names a volume by its id, and would get a new one. Use "swarm volume restore"`,
      );
    ofService(spec.name, () => creation({ view, now }, id, readSpec(spec), { acceptsOlderData: true }));
    view.services.put(service);
  }
}

function checkVolume(view: StoreView, stack: string, { source, record }: VolumePlacement): void {
  resolveBackupTarget(view, source.backup.target);
  if (record.has_driver) throw impossible(stack, `the volume ${record.name} exists with a driver or options`);
  if (
    stack.endsWith(rehearsalOf('')) &&
    source.id !== source.backup.volume_id &&
    record.has_data &&
    !record.backup_status.restored
  )
    throw impossible(stack, `a test removes the volume ${record.name}, but that has data which no test has put there`);
  checkAdmits(view, record, 'restore');
}

const imageSteps = ({ images }: SetManifest, kept: readonly string[]): RestoreStep[] =>
  [...new Set(images.map(({ name }) => name))].map((name) => ({
    kind: 'image',
    name,
    action: kept.includes(name) ? 'keep' : 'load',
    detail: '',
  }));

function volumeStep(view: StoreView, { source, record, nodeId }: VolumePlacement): RestoreStep {
  const place = `${bytesSize(source.bytes)} on ${shownNode(view, nodeId)}`;
  if (!record.has_data) return { kind: 'volume', name: record.name, action: 'create', detail: place };
  return {
    kind: 'volume',
    name: record.name,
    action: 'replace',
    detail: `${place}. Any data that it has is kept on ${shownNode(view, record.node_id)}`,
  };
}

function serviceSteps(live: readonly Service[], services: readonly Service[]): RestoreStep[] {
  const has = (all: readonly Service[], name: string): boolean => all.some(({ spec }) => spec.name === name);
  const detailOf = ({ spec, stopped, run_skipped }: Service): string =>
    stopped
      ? 'stopped'
      : run_skipped
        ? 'does not run again'
        : spec.task_template.container_spec.image.replace(/@.*/, '');
  return [
    ...services.map((service) => ({
      name: service.spec.name,
      action: has(live, service.spec.name) ? 'replace' : 'create',
      detail: detailOf(service),
    })),
    ...live
      .filter(({ spec }) => !has(services, spec.name))
      .map(({ spec }) => ({ name: spec.name, action: 'remove', detail: 'not in the set' })),
  ].map((step) => ({ ...step, kind: 'service' }));
}

/** Returns warnings about the volumes, host paths and images that the services need but the set lacks. */
function gapsOf(manifest: SetManifest): string[] {
  const { services, images } = manifest;
  const volumes = services.flatMap(({ spec }) => lackingVolumes(spec, manifest));
  const paths = services.flatMap(({ spec }) => bindsOf(firstTaskOf(spec)).map(({ path }) => path)).filter(isUsersPath);
  const lost = unpulledImagesOf(services).filter((name) => !images.some((image) => image.name === name));
  return [
    ...[...new Set(volumes)].map((name) => `the volume ${name} is not in the set. It stays as it is, or starts empty`),
    ...[...new Set(paths)].map((path) => `${path} belongs to a host, and is not in the set. It stays as it is`),
    ...lost.map((name) => `the image ${name} is not in the set. If no node has it, use "${commandToSupply(name)}"`),
  ];
}
