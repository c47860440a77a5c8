/**
 * Rules for anonymous volumes: which ones a service has, and which ones its slots keep. A node retains other written
 * ones for some days after their tasks have exited, so that users can rescue their data. Pure.
 */
import type { Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { makeMount } from '../../proto/blank.js';
import type { AnonymousMount } from '../../proto/gen/swarm/v1/AnonymousMount.js';
import type { AnonymousOwner } from '../../proto/gen/swarm/v1/AnonymousOwner.js';
import type { Mount, ServiceSpec, TaskSpec } from '../../proto/types.js';
import { classifyStorage } from '../directories/storage.js';
import { ARCHIVE_LABEL, CACHE_LABEL, STANDBY_LABEL } from '../labels.js';
import { formatSetting } from '../service/label-settings.js';
import { isJob } from '../service/mode.js';
import { suitsImage } from './anonymous-content.js';
import type { MountingTask } from './names.js';

type Labels = Readonly<Record<string, string>>;

/** Whether the engine has generated this volume name. */
export const isAnonymousName = (name: string): boolean => /^[0-9a-f]{64}$/.test(name);

/** Removes trailing slashes, since images and stack files may write "/data/" for "/data". */
export const normalizeMountTarget = (path: string): string => path.trim().replace(/(?<=.)\/+$/, '');

export const isLabeledAsCache = (labels: readonly Labels[], target: string): boolean =>
  labels.some((labelSet) =>
    (labelSet[CACHE_LABEL] ?? '').split(',').map(normalizeMountTarget).includes(normalizeMountTarget(target)),
  );

export const isCacheVolume = ({ labels, task_template: { container_spec } }: ServiceSpec, target: string): boolean =>
  isLabeledAsCache([labels, container_spec.labels], target);

/** Whether the template leaves the path to a local anonymous volume: it mounts one there, or nothing. */
export function allowsAnonymousVolume({ container_spec: { mounts } }: TaskSpec, target: string): boolean {
  const mount = mounts.find((each) => normalizeMountTarget(each.target) === target);
  return !mount || (mount.source === '' && !mount.read_only && classifyStorage(mount).kind === 'volume');
}

/**
 * Whether the service wants what its tasks write to an anonymous volume at this path. A job's volume is meant to end
 * with its task. A database with a standby could not fail over if a further volume tied it to its node.
 */
export const wantsAnonymousData = (spec: ServiceSpec, target: string): boolean =>
  !isJob(spec) &&
  !isCacheVolume(spec, target) &&
  !(ARCHIVE_LABEL in spec.labels || STANDBY_LABEL in spec.labels || spec.volumes.some(({ standby }) => standby));

/** Whether the next task of a slot gets the volume that the slot has at this path. */
export const keepsAnonymousVolume = (spec: ServiceSpec, target: string): boolean =>
  wantsAnonymousData(spec, target) && allowsAnonymousVolume(spec.task_template, target);

/** Whether the next task of the record's slot gets this volume, rather than a new one or that of another record. */
export const isKeptForNextTask = (spec: ServiceSpec, owner: AnonymousOwner): boolean =>
  !owner.is_left && suitsImage(owner, spec.task_template) && keepsAnonymousVolume(spec, owner.target);

/** Returns the task with the mounts that its container gets. */
export function withKeptVolumes<Mounting extends MountingTask>(task: Mounting): Mounting {
  if (!task.anonymous_volumes?.length) return task;
  const { container_spec } = task.spec;
  const mounts = withAnonymousVolumes(container_spec.mounts, task.anonymous_volumes);
  return { ...task, spec: { ...task.spec, container_spec: { ...container_spec, mounts } } };
}

/** Returns the mounts with a slot's anonymous volumes, which are mounted by their names. */
export function withAnonymousVolumes(mounts: readonly Mount[], volumes: readonly AnonymousMount[] = []): Mount[] {
  const findMount = (target: string): Mount | undefined =>
    mounts.find((mount) => normalizeMountTarget(mount.target) === target);
  return [
    ...mounts.filter((mount) => !volumes.some(({ target }) => target === normalizeMountTarget(mount.target))),
    ...volumes.map(({ name, target }) => makeMount({ ...findMount(target), type: 'volume', source: name, target })),
  ];
}

/**
 * Returns the paths at which tasks can write to an anonymous volume. `imageVolumes` are the paths that the image
 * declares as VOLUME.
 */
export function listAnonymousTargets({ task_template }: ServiceSpec, imageVolumes: readonly string[] = []): string[] {
  const { mounts } = task_template.container_spec;
  const mounted = new Set(mounts.map(({ target }) => normalizeMountTarget(target)));
  const explicit = mounts.filter(({ type, source, read_only }) => type === 'volume' && source === '' && !read_only);
  const implied = imageVolumes.map(normalizeMountTarget).filter((target) => !mounted.has(target));
  return [...new Set([...explicit.map(({ target }) => normalizeMountTarget(target)), ...implied])].sort();
}

export const RETENTION_DAYS_TEXT = `${limits.anonymous_kept_ms / (24 * 3600_000)} days`;

export const describeAnonymousVolume = (target: string): string => `the anonymous volume at ${target}`;

export const formatCacheAdvice = (targets: readonly string[]): string =>
  `If it is a cache, give the service ${formatSetting('x-cache-volumes', targets)}`;

/**
 * An anonymous volume whose container has been removed. Agents store these fields as JSON, so their names must not
 * change.
 */
export interface RetainedVolume {
  service: string;
  slot: string;
  target: string;
  /** When the volume's task started and exited, by the node's clock. */
  startedAt: Millis;
  endedAt: Millis;
  writtenBytes: number;
  /**
   * Whether the volume should be retained. If false, it is just waiting to be deleted, and only remains because its
   * container had another volume to retain.
   */
  isWanted: boolean;
}

export const getRetentionDeadline = ({ endedAt }: Pick<RetainedVolume, 'endedAt'>): Millis =>
  endedAt + limits.anonymous_kept_ms;

/**
 * Returns the volumes that a node retains, the most valuable first. The longer a task has run, the more data it may
 * have collected, so the tasks of a crash loop never evict the volume of the task that worked before them. The latest
 * volume of each slot is also retained, since that is the one a user looks for.
 */
export function selectRetainedVolumes<T extends RetainedVolume>(volumes: readonly T[], now: Millis): T[] {
  const byLongestLifetime = (a: RetainedVolume, b: RetainedVolume): number =>
    b.endedAt - b.startedAt - (a.endedAt - a.startedAt);
  const unexpired = volumes.filter((volume) => volume.isWanted && getRetentionDeadline(volume) > now);
  const bySlotAndTarget = Map.groupBy(unexpired, ({ slot, target }) => `${slot} ${target}`);
  return [...bySlotAndTarget.values()]
    .flatMap((group) => {
      const latestFirst = group.toSorted((a, b) => b.endedAt - a.endedAt);
      return [...latestFirst.slice(0, 1), ...latestFirst.slice(1).sort(byLongestLifetime)].slice(
        0,
        limits.anonymous_kept_per_slot_max,
      );
    })
    .sort(byLongestLifetime)
    .slice(0, limits.anonymous_kept_per_node_max);
}
