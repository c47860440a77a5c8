/**
 * Decides whether a service has all the data with which it has served. Its tasks wait while it does not, and no
 * automatic rollback leads there. Only facts count, since a false hold is an outage.
 */
import { parseTime } from '../../lib/clock.js';
import type { Service, ServiceSpec } from '../../proto/types.js';
import { isHostFolder } from '../directories/directory.js';
import { isSameLocation, type TrackedMount } from '../directories/write-records.js';
import { STACK_LABEL } from '../labels.js';
import { getServiceMounts, keepsFiles, type ServiceMounts } from './service-mounts.js';
import { findPathState, listOwnUses, type DataUse, type DataView } from './use.js';

export type BoundService = Pick<Service, 'spec' | 'data_epoch' | 'gives_up_no_data' | 'created_at'>;

/** Data that a service has written, and that its tasks would not find. */
export interface LackedData {
  service: string;
  newer: DataUse;
  /** What the task has in its place, if anything. */
  mount: TrackedMount | undefined;
  /** The last use of that directory. */
  older: DataUse | undefined;
}

/** A service without a change of its directories has the epoch 0, and its tasks the epoch 1. */
export const getDataEpoch = ({ data_epoch }: Pick<Service, 'data_epoch'>): number => Math.max(data_epoch, 1);

/** Returns until when the writes to a directory are given up, if the service does not mount it. */
export const getGivenUpEpoch = (service: BoundService, use: DataUse): number =>
  Math.max(use.given_up_epoch, service.gives_up_no_data ? 0 : getDataEpoch(service));

export interface AdmissionContext {
  /** Those of the service, and of the services that it continues. */
  uses?: readonly DataUse[];
  /** The other services of its stack. */
  peers?: readonly ServiceSpec[];
}

export function findLackedData(view: DataView, service: BoundService, context: AdmissionContext = {}): LackedData[] {
  const { spec } = service;
  const { uses = listOwnUses(view, spec.name) } = context;
  const candidates = uses.filter((use) => Math.max(use.served_epoch, use.ready_epoch) > getGivenUpEpoch(service, use));
  if (candidates.length === 0) return [];
  const mounts = getServiceMounts(spec);
  const isKept = mounts.createKeepTest(view, uses);
  const findOlder = (mount: TrackedMount): DataUse | undefined => findLastUse(view, mounts, uses, mount);
  // A task that has started since was admitted, so a user has decided, even if restored managers have lost that.
  const starts = mounts.writable.flatMap((mount) =>
    mounts.isReproducible(mount) ? [] : (findOlder(mount)?.start_epoch ?? 0),
  );
  const resumed = starts.length > 0 ? Math.min(...starts) : parseTime(service.created_at);
  const isSuperseded = (use: DataUse): boolean => {
    const start = Math.max(use.start_epoch, use.ready_epoch);
    return resumed > start || (resumed === start && start === getDataEpoch(service));
  };
  const isWrittenByPeer = (use: DataUse): boolean =>
    (context.peers ?? listPeers(view, spec)).some((peer) =>
      getServiceMounts(peer).writable.some((mount) => keepsFiles(view, mount, use)),
    );
  return candidates.flatMap((newer): LackedData | [] => {
    if (!hasServed(view, mounts, newer, getGivenUpEpoch(service, newer)) || isSuperseded(newer)) return [];
    const mount = isKept(newer) ? findCoveringMount(mounts, newer, findOlder) : mounts.findAt(newer.target);
    if (isKept(newer) ? !mount : !mount && isWrittenByPeer(newer)) return [];
    return { service: spec.name, newer, mount, older: mount && findOlder(mount) };
  });
}

/** Whether a ready task has written data to the directory after the epoch, or may be doing so. */
export function hasServed(view: DataView, mounts: ServiceMounts, use: DataUse, epoch: number): boolean {
  if (!isData(view, mounts, use)) return false;
  return use.served_epoch > epoch || (use.ready_epoch > epoch && mounts.holdsData(use));
}

/**
 * Whether writes to the directory matter to a service that gets `mounts`. A single file is nearly always a
 * configuration file that lacks `:ro`, and two host folders at one target are often two releases of code.
 */
export function isData(view: DataView, mounts: ServiceMounts, use: DataUse): boolean {
  if (use.database !== '') return !use.is_cache;
  if (use.is_cache || findPathState(view, use)?.content === 'file') return false;
  const replacement = mounts.findAt(use.target);
  const isFolderInPlace = replacement !== undefined && isHostFolder(replacement);
  if (isFolderInPlace && use.is_project_folder) return true;
  return isFolderInPlace && isHostFolder(use) ? mounts.holdsData(use) : mounts.mayHoldData(use);
}

export const findLastUse = (
  view: DataView,
  mounts: ServiceMounts,
  uses: readonly DataUse[],
  mount: TrackedMount,
): DataUse | undefined =>
  uses
    .filter((use) => isSameLocation(use, mount) && mounts.reaches(view, use))
    .sort((a, b) => a.start_epoch - b.start_epoch)
    .at(-1);

/** Returns an earlier mount below the directory, without which a ready task has written there since. */
function findCoveringMount(
  mounts: ServiceMounts,
  outer: DataUse,
  findOlder: (mount: TrackedMount) => DataUse | undefined,
): TrackedMount | undefined {
  const mounted = mounts.findWritable(outer);
  return mounts.writable.find((inner) => {
    const older = mounted && mounts.findOuter(inner) === mounted ? findOlder(inner) : undefined;
    const hasBeenOpen = older !== undefined && older.start_epoch > 0 && older.start_epoch < outer.served_epoch;
    return hasBeenOpen && !mounts.isMarkedAsCache(inner) && mounts.mayHoldData(inner);
  });
}

/** A revision applies its steps one by one, so a service may be about to get a directory. */
function listPeers(view: DataView, { name, labels }: ServiceSpec): ServiceSpec[] {
  const stack = labels[STACK_LABEL];
  if (stack === undefined) return [];
  const revision = view.stackRevisions.byStack(stack).at(-1);
  return [
    ...[...view.services.byStack(stack)].map(({ spec }) => spec),
    ...(revision?.state === 'applying' ? revision.services : []),
  ].filter((spec) => spec.name !== name);
}
