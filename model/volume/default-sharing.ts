/**
 * Decides which named volumes the replicas of a service share although their file has no `x-shared`. The managers store
 * the result with each specification (`Service.shared_volumes`), since it depends on the data that exists by then:
 * replicas that have separate copies keep them. `withSharing` also applies the exceptions of default-copies.ts. Pure.
 */
import type { Cluster, Service, ServiceSpec, StackRevision, Volume } from '../../proto/types.js';
import { findDatabase, type WriterView } from '../dataset/writers.js';
import { DOCKER_SEMANTICS_LEVEL } from '../features/levels.js';
import { STACK_LABEL } from '../labels.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import {
  isBoundToVolume,
  isSharedBy,
  isSoleUser,
  resolveSharing,
  type SharingService,
  type VolumeLookup,
} from './binding.js';
import { decideSeparateVolumes, hasSeveralCopies, type CopyFacts, type DesiredService } from './default-copies.js';
import { resolveNodeIndependentVolumeName } from './names.js';
import { buildFirstSlotTask } from './policy.js';

/** Whether the file says that each replica has its own data: as such, as a cache, or as a member of a clustered store. */
export const declaresCopies = ({ volumes, quorum }: ServiceSpec, source: string): boolean =>
  Boolean(quorum?.group) ||
  volumes.some((policy) => policy.source === source && (policy.separate_copies || policy.on_loss === 'empty'));

/**
 * Whether the replicas may be unable to run on one node. Those that join another service's network namespace go where
 * its tasks are. A placement preference does not count, since it gives way to any need.
 */
const mustSpread = ({ task_template: { placement, network_owner }, endpoint_spec }: ServiceSpec): boolean =>
  (placement?.max_replicas ?? 0) > 0 ||
  network_owner !== '' ||
  (endpoint_spec?.ports ?? []).some(
    ({ publish_mode, published_port }) => publish_mode === 'host' && published_port > 0,
  );

/** Whether the replicas would share a new volume of data that their file says nothing about. */
export const sharesByDefault = (spec: ServiceSpec): boolean =>
  Boolean(spec.mode.replicated) && !mustSpread(spec) && !spec.quorum?.group;

/** Returns the mount sources for which the specification chooses neither sharing nor copies. */
function listUndecidedVolumes(spec: ServiceSpec): string[] {
  if (!spec.mode.replicated || mustSpread(spec)) return [];
  // Each node gets the uploaded files of a project, so these are no reason to keep the replicas together.
  const isUploaded = (source: string): boolean =>
    spec.task_template.container_spec.project_mounts.some(({ volume, is_data }) => volume === source && !is_data);
  return listLocalVolumes(spec.task_template).filter(
    (source) => !isSharedBy(spec, source) && !declaresCopies(spec, source) && !isUploaded(source),
  );
}

/** Returns the volumes that the replicas share, unless default-copies.ts gives them copies. */
export function decideSharedVolumes(
  spec: ServiceSpec,
  stored: SharingService | undefined,
  listRecords: (name: string) => Iterable<Volume>,
): string[] {
  return listUndecidedVolumes(spec).filter((source) => {
    if (stored?.shared_volumes.includes(source)) return true;
    const task = buildFirstSlotTask(spec);
    const name = resolveNodeIndependentVolumeName(source, task);
    if (name === undefined || isSoleUser(spec, source, task)) return false;
    const before = stored && resolveSharing(stored);
    if (before && listLocalVolumes(before.task_template).includes(source)) {
      if (isSharedBy(before, source)) return true;
      if (!isBoundToVolume(before, source, buildFirstSlotTask(before))) return false;
    }
    const records = [...listRecords(name)];
    return !hasSeveralCopies(records) && !records.some((record) => isCacheOfOthers(record, spec.name));
  });
}

/** Sharing would make the other services wait for a lost node, against their `x-on-loss`. */
const isCacheOfOthers = ({ policy, services, in_use }: Volume, service: string): boolean =>
  in_use && policy.on_loss === 'empty' && services.some((name) => name !== service);

export interface SharingFacts extends CopyFacts {
  cluster: Pick<Cluster, 'feature_level'> | undefined;
}

/** Returns the decisions for a service that gets this specification. `stored` is undefined for a new service. */
export function decideSharing(
  desired: DesiredService,
  stored: SharingService | undefined,
  facts: SharingFacts,
): SharingService {
  const { spec } = desired;
  const isKnownToAll = (facts.cluster?.feature_level ?? 0) >= DOCKER_SEMANTICS_LEVEL;
  const separate_volumes = isKnownToAll ? decideSeparateVolumes(desired, stored, facts) : [];
  const shared = decideSharedVolumes(spec, stored, facts.listRecords);
  return { spec, separate_volumes, shared_volumes: shared.filter((source) => !separate_volumes.includes(source)) };
}

export type SharingView = VolumeLookup &
  WriterView & {
    services: { byMountSource(source: string): Iterable<Service> };
    stackRevisions: { byStack(stack: string): StackRevision[] };
  };

/** Returns `desired` with its decisions. `proposed` are the specifications of a change that is not stored yet. */
export function withSharing<Desired extends Pick<Service, 'spec'> & Partial<DesiredService>>(
  view: SharingView,
  stored: Service | undefined,
  desired: Desired,
  proposed: readonly ServiceSpec[] = [],
): Desired & SharingService {
  const { spec, docker_semantics = stored?.docker_semantics ?? false } = desired;
  const listSpecs = (source: string): Iterable<ServiceSpec> => {
    // A revision stores its services one by one.
    const revision = view.stackRevisions.byStack(spec.labels[STACK_LABEL] ?? '').at(-1);
    const coming = revision?.state === 'applying' ? revision.services : [];
    const mounting = Array.from(view.services.byMountSource(source), (service) => service.spec);
    const specs = [...mounting, ...coming, ...proposed, spec];
    return new Map(specs.map((each) => [each.name, each])).values();
  };
  const facts: SharingFacts = {
    cluster: view.cluster(),
    listRecords: (name) => view.volumes.byName(name),
    listSpecs,
    hasDatabase: (service, mount) => findDatabase(view, service, mount, []) !== undefined,
  };
  return { ...desired, ...decideSharing({ spec, docker_semantics }, stored, facts) };
}
