/**
 * For an image that is never pulled from a registry (`--pull never`), decides which nodes may get tasks that use it,
 * and which nodes get a copy of it from where. Only managers are trusted as sources; a worker's image is used only if
 * the leader can verify its content. Pure.
 */
import {
  choosePlatformImage,
  getHostPlatform,
  mayHaveFailedToUnpack,
  describePlatformMismatch,
  type PlatformImage,
  type HostPlatform,
} from '../../../engine/images/platforms.js';
import type { Millis } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { limits } from '../../../lib/limits.js';
import { getImageUploadCommand } from '../../../model/image/built.js';
import { getImageDigest } from '../../../model/image/reference.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { NodeImage } from '../../../proto/gen/swarm/v1/NodeImage.js';
import type { Node, Service, ServiceSpec, TaskSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** What a node has reported about an image. A "build" is the image's variant for one platform, such as linux/arm64. */
export type ImageFinding = { created: Millis; builds: readonly PlatformImage[] } | 'missing' | 'no answer';

/** The result of the last attempt to copy an image to a node. */
export type ImageCopyAttempt = { error: string; failures: number; retryAt: Millis } | 'succeeded';

/** What the leader knows about an image. Both maps are keyed by node id. */
export interface ImageKnowledge {
  findings: Map<string, ImageFinding>;
  attempts: Map<string, ImageCopyAttempt>;
}

/** What the leader's own image cache has of an image. */
export interface CachedImageInfo {
  /** The builds (one for each platform) that are cached completely. */
  builds: readonly PlatformImage[];
  /** Whether the cache would detect a worker that sends different content. */
  canVerify: boolean;
}

/** Which services need an image, and how urgently. */
export interface ImageNeed {
  services: Set<Service>;
  /** Whether a task with the image is waiting for a node. */
  isAwaited: boolean;
}

export interface ImageCopy {
  image: string;
  build: PlatformImage;
  kind: ImageSource['kind'];
  /** The id of the source node, or "" for the leader's cache. */
  from: string;
  to: string;
}

/**
 * `obstacle` says why tasks with the image may not run on the node, or is "" if they may. `presence` says whether the
 * image is `present`, `arriving` or `unobtainable`, or whether that is still `undetermined`.
 */
export interface NodeImageDecision extends Pick<NodeImage, 'obstacle' | 'presence'> {
  /** Whether to query the node again periodically, since a user may load the image there. */
  shouldRecheck: boolean;
  copy?: ImageCopy;
}

interface ImageSource {
  kind: 'manager' | 'cache' | 'worker';
  id: string;
  builds: readonly PlatformImage[];
}

const USABLE: NodeImageDecision = { obstacle: '', presence: 'present', shouldRecheck: false };

/**
 * Returns the needed images that are never pulled, the most urgent first: those of pending tasks, then those of
 * services, then those that only a rollback needs.
 */
export function listImageNeeds(view: StoreView): Map<string, ImageNeed> {
  const needs = new Map<string, ImageNeed>();
  const addNeed = (spec: TaskSpec | undefined, service: Service | undefined, isAwaited = false): void => {
    if (!service || !spec?.container_spec.never_pull) return;
    const need = needs.getOrInsertComputed(spec.container_spec.image, () => ({ services: new Set(), isAwaited }));
    need.services.add(service);
  };
  for (const task of view.tasks.values())
    if (task.status.state === 'pending' && isDesiredToRun(task))
      addNeed(task.spec, view.services.get(task.service_id), true);
  for (const service of view.services.values()) addNeed(service.spec.task_template, service);
  for (const service of view.services.values()) addNeed(service.previous_spec?.task_template, service);
  return needs;
}

/** Returns the images that are never pulled, and that only retained revisions need. */
export function listRevisionImages(view: StoreView): string[] {
  const specs = [
    ...[...view.stackRevisions.values()].flatMap(({ services }) => services),
    ...[...view.serviceRevisions.values()].map(({ spec }) => spec),
  ];
  const images = new Set(specs.flatMap(getUnpulledImages));
  for (const { spec } of view.services.values()) for (const image of getUnpulledImages(spec)) images.delete(image);
  return [...images];
}

/** Returns the service's image if it is never pulled, or else an empty list. */
export const getUnpulledImages = ({ task_template: { container_spec } }: ServiceSpec): string[] =>
  container_spec.never_pull ? [container_spec.image] : [];

/** A manager that is being demoted is no longer trusted. */
export const isTrustedManager = ({ spec, manager_status }: Node): boolean =>
  spec.role === 'manager' && manager_status !== null;

/** Returns a decision for each ready node that was queried. `now` is monotonic time. */
export function decideImageDistribution(
  view: StoreView,
  { image, need, known, cached }: { image: string; need: ImageNeed; known: ImageKnowledge; cached: CachedImageInfo },
  now: Millis,
): Map<string, NodeImageDecision> {
  const nodes = [...view.nodes.values()].filter(({ status }) => status.state !== 'down');
  const isMissingEverywhere =
    cached.builds.length === 0 && nodes.every(({ id }) => known.findings.get(id) === 'missing');
  const sources: ImageSource[] = [
    ...listSources(nodes, known, 'manager'),
    { kind: 'cache', id: '', builds: cached.builds },
  ];
  const workers = cached.canVerify ? listSources(nodes, known, 'worker') : [];

  const decideNode = (node: Node, finding: ImageFinding): NodeImageDecision => {
    const shouldRecheck = isTrustedManager(node) || mayRunService(node, need);
    const toUnavailable = (
      obstacle: string,
      presence: NodeImageDecision['presence'] = 'undetermined',
    ): NodeImageDecision => ({
      obstacle: truncateToBytes(obstacle, limits.status_text_bytes_max),
      presence,
      shouldRecheck,
    });
    const lastRecord = node.images.find(({ name }) => name === image);
    if (finding === 'no answer') return toUnavailable(lastRecord?.obstacle ?? '', lastRecord?.presence);
    if (isMissingEverywhere) return toUnavailable('', 'unobtainable');

    const host = getHostPlatform(node.description);
    const localBuild = finding === 'missing' ? undefined : choosePlatformImage(finding.builds, host);
    const attempt = known.attempts.get(node.id);
    // After each failed copy, start with the next worker as the source, so that a worker with a wrong image does not
    // hide a worker with the right one.
    const rotation = typeof attempt === 'object' ? attempt.failures % workers.length : 0;
    const rotatedWorkers = finding === 'missing' ? [...workers.slice(rotation), ...workers.slice(0, rotation)] : [];
    const offer = findBestOffer(sources, host) ?? findBestOffer(rotatedWorkers, host);
    // An image with a digest cannot be copied, since an archive does not preserve the registry's digest.
    const copy = offer && getImageDigest(image) === '' ? { image, ...offer, to: node.id } : undefined;
    // A build that the node already has counts as usable, even if it is unknown whether the node's platform can run it,
    // so that tasks may try. The exception is a build that may have failed to unpack, as long as a fresh copy can still
    // be tried.
    if (localBuild && (!mayHaveFailedToUnpack(localBuild) || !copy || attempt === 'succeeded')) return USABLE;

    if (!copy) {
      const builds = finding === 'missing' ? sources.flatMap((source) => source.builds) : finding.builds;
      const isOtherPlatform = builds.length > 0 && (finding !== 'missing' || !offer);
      if (isOtherPlatform) return toUnavailable(describePlatformMismatch(builds, host));
      return toUnavailable(
        `${NO_SOURCE_MESSAGE}: use "${getImageUploadCommand(image)}"`,
        mayRunService(node, need) ? 'unobtainable' : 'undetermined',
      );
    }
    if (!shouldRecheck) return toUnavailable('the node does not have the image');
    const haveAllWorkersFailed =
      copy.kind === 'worker' && typeof attempt === 'object' && attempt.failures >= workers.length;
    if (typeof attempt === 'object' && attempt.retryAt > now)
      return toUnavailable(
        `copying the image to the node has failed, and is tried again later: ${attempt.error}`,
        haveAllWorkersFailed ? 'unobtainable' : 'undetermined',
      );
    return {
      ...toUnavailable('the image is being copied to the node', haveAllWorkersFailed ? 'unobtainable' : 'arriving'),
      copy,
    };
  };

  const decisions = new Map<string, NodeImageDecision>();
  for (const node of nodes) {
    const finding = known.findings.get(node.id);
    if (finding !== undefined && node.status.state === 'ready') decisions.set(node.id, decideNode(node, finding));
  }
  return decisions;
}

const NO_SOURCE_MESSAGE = 'the node does not have the image, and no manager can supply it';

/**
 * Returns the first native build, or else the first emulated build. A build is never copied to a node that is not known
 * to be able to run it.
 */
function findBestOffer(
  sources: readonly ImageSource[],
  host: HostPlatform,
): Pick<ImageCopy, 'build' | 'kind' | 'from'> | undefined {
  const offers = sources.flatMap(({ kind, id, builds }) => {
    const choice = choosePlatformImage(builds, host);
    return choice ? [{ ...choice, kind, from: id }] : [];
  });
  const best = offers.find(({ runs }) => runs === 'natively') ?? offers.find(({ runs }) => runs === 'emulated');
  return best && { build: best.build, kind: best.kind, from: best.from };
}

/** Returns the managers or workers that have the image. If their images differ, the most recently built comes first. */
function listSources(nodes: readonly Node[], { findings }: ImageKnowledge, kind: 'manager' | 'worker'): ImageSource[] {
  return nodes
    .flatMap((node) => {
      const finding = findings.get(node.id);
      const isSource =
        isTrustedManager(node) === (kind === 'manager') && node.status.state === 'ready' && typeof finding === 'object';
      return isSource ? [{ kind, id: node.id, ...finding }] : [];
    })
    .sort((a, b) => b.created - a.created);
}

const mayRunService = (node: Node, { services }: ImageNeed): boolean =>
  node.spec.availability !== 'drain' && [...services].some((service) => fitsPlacement(node, service));
