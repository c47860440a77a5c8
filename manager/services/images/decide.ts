/**
 * For an image that is never pulled from a registry (`--pull never`), decides which nodes may get tasks that use it,
 * and which nodes get a copy of it from where. Only managers are trusted as sources; a worker's image is used only if
 * the leader can verify its content. Pure.
 */
import { buildFor, hostOf, mayBeBroken, otherPlatform, type Build, type Host } from '../../../engine/images/answers.js';
import type { Millis } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { limits } from '../../../lib/limits.js';
import { commandToSupply } from '../../../model/image/built.js';
import { digestOf } from '../../../model/image/reference.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isWanted } from '../../../model/task/state.js';
import type { NodeImage } from '../../../proto/gen/swarm/v1/NodeImage.js';
import type { Node, Service, ServiceSpec, TaskSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** What a node has reported about an image. `builds` has one entry for each platform. */
export type Finding = { created: Millis; builds: readonly Build[] } | 'missing' | 'no answer';

/** The result of the last attempt to copy an image to a node. */
export type Attempt = { error: string; failures: number; retryAt: Millis } | 'succeeded';

/** What the leader knows about an image. Both maps are keyed by node id. */
export interface Knowledge {
  findings: Map<string, Finding>;
  attempts: Map<string, Attempt>;
}

/** What the leader's own image cache has of an image. */
export interface Cached {
  /** The builds (one for each platform) that are cached completely. */
  builds: readonly Build[];
  /** Whether the cache would detect a worker that sends different content. */
  canVerify: boolean;
}

/** Which services need an image, and how urgently. */
export interface Need {
  services: Set<Service>;
  /** Whether a task with the image is waiting for a node. */
  isAwaited: boolean;
}

export interface Copy {
  image: string;
  build: Build;
  kind: Source['kind'];
  /** The id of the source node, or "" for the leader's cache. */
  from: string;
  to: string;
}

export interface Verdict extends Pick<NodeImage, 'obstacle' | 'presence'> {
  /** Whether to query the node again periodically, since a user may load the image there. */
  isOpen: boolean;
  copy?: Copy;
}

interface Source {
  kind: 'manager' | 'cache' | 'worker';
  id: string;
  builds: readonly Build[];
}

const USABLE: Verdict = { obstacle: '', presence: 'present', isOpen: false };

/**
 * Returns the needed images that are never pulled, the most urgent first: those of pending tasks, then those of
 * services, then those that only a rollback needs.
 */
export function needsOf(view: StoreView): Map<string, Need> {
  const needs = new Map<string, Need>();
  const note = (spec: TaskSpec | undefined, service: Service | undefined, isAwaited = false): void => {
    if (!service || !spec?.container_spec.never_pull) return;
    const need = needs.get(spec.container_spec.image) ?? { services: new Set(), isAwaited };
    needs.set(spec.container_spec.image, need);
    need.services.add(service);
  };
  for (const task of view.tasks.values())
    if (task.status.state === 'pending' && isWanted(task)) note(task.spec, view.services.get(task.service_id), true);
  for (const service of view.services.values()) note(service.spec.task_template, service);
  for (const service of view.services.values()) note(service.previous_spec?.task_template, service);
  return needs;
}

/** Returns the images that are never pulled, and that only retained revisions need. */
export function revisionImages(view: StoreView): string[] {
  const specs = [
    ...[...view.stackRevisions.values()].flatMap(({ services }) => services),
    ...[...view.serviceRevisions.values()].map(({ spec }) => spec),
  ];
  const images = new Set(specs.flatMap(unpulledImage));
  for (const { spec } of view.services.values()) for (const image of unpulledImage(spec)) images.delete(image);
  return [...images];
}

/** Returns the service's image if it is never pulled, or else an empty list. */
export const unpulledImage = ({ task_template: { container_spec } }: ServiceSpec): string[] =>
  container_spec.never_pull ? [container_spec.image] : [];

/** A manager that is being demoted is no longer trusted. */
export const isTrusted = ({ spec, manager_status }: Node): boolean =>
  spec.role === 'manager' && manager_status !== null;

/** Returns a decision for each ready node that was queried. `now` is monotonic time. */
export function decide(
  view: StoreView,
  { image, need, known, cached }: { image: string; need: Need; known: Knowledge; cached: Cached },
  now: Millis,
): Map<string, Verdict> {
  const nodes = [...view.nodes.values()].filter(({ status }) => status.state !== 'down');
  const isNowhere = cached.builds.length === 0 && nodes.every(({ id }) => known.findings.get(id) === 'missing');
  const sources: Source[] = [...sourcesOf(nodes, known, 'manager'), { kind: 'cache', id: '', builds: cached.builds }];
  const workers = cached.canVerify ? sourcesOf(nodes, known, 'worker') : [];

  const judge = (node: Node, finding: Finding): Verdict => {
    const isOpen = isTrusted(node) || mayRun(node, need);
    const lacks = (obstacle: string, presence: Verdict['presence'] = 'undetermined'): Verdict => ({
      obstacle: cut(obstacle, limits.status_text_bytes_max),
      presence,
      isOpen,
    });
    const last = node.images.find(({ name }) => name === image);
    if (finding === 'no answer') return lacks(last?.obstacle ?? '', last?.presence);
    if (isNowhere) return lacks('', 'unobtainable');

    const host = hostOf(node.description);
    const own = finding === 'missing' ? undefined : buildFor(finding.builds, host);
    const attempt = known.attempts.get(node.id);
    // Rotate the workers after each failure, so that a worker with a wrong image does not hide a worker with the right
    // one.
    const turn = typeof attempt === 'object' ? attempt.failures % workers.length : 0;
    const inTurn = finding === 'missing' ? [...workers.slice(turn), ...workers.slice(0, turn)] : [];
    const offer = bestOffer(sources, host) ?? bestOffer(inTurn, host);
    // An image with a digest cannot be copied, since an archive does not preserve the registry's digest.
    const copy = offer && digestOf(image) === '' ? { image, ...offer, to: node.id } : undefined;
    // A local build that the node can only `perhaps` run is usable too: in doubt, tasks may try.
    if (own && (!mayBeBroken(own) || !copy || attempt === 'succeeded')) return USABLE;

    if (!copy) {
      const builds = finding === 'missing' ? sources.flatMap((source) => source.builds) : finding.builds;
      const isForeign = builds.length > 0 && (finding !== 'missing' || !offer);
      if (isForeign) return lacks(otherPlatform(builds, host));
      return lacks(
        `${NO_SOURCE}: use "${commandToSupply(image)}"`,
        mayRun(node, need) ? 'unobtainable' : 'undetermined',
      );
    }
    if (!isOpen) return lacks('the node does not have the image');
    const isSuspect = copy.kind === 'worker' && typeof attempt === 'object' && attempt.failures >= workers.length;
    if (typeof attempt === 'object' && attempt.retryAt > now)
      return lacks(
        `copying the image to the node has failed, and is tried again later: ${attempt.error}`,
        isSuspect ? 'unobtainable' : 'undetermined',
      );
    return { ...lacks('the image is being copied to the node', isSuspect ? 'unobtainable' : 'arriving'), copy };
  };

  const verdicts = new Map<string, Verdict>();
  for (const node of nodes) {
    const finding = known.findings.get(node.id);
    if (finding !== undefined && node.status.state === 'ready') verdicts.set(node.id, judge(node, finding));
  }
  return verdicts;
}

const NO_SOURCE = 'the node does not have the image, and no manager can supply it';

/**
 * Returns the first native build, or else the first emulated build. A build that the node can only `perhaps` run is
 * never copied to it.
 */
function bestOffer(sources: readonly Source[], host: Host): Pick<Copy, 'build' | 'kind' | 'from'> | undefined {
  const offers = sources.flatMap(({ kind, id, builds }) => {
    const choice = buildFor(builds, host);
    return choice ? [{ ...choice, kind, from: id }] : [];
  });
  const best = offers.find(({ runs }) => runs === 'natively') ?? offers.find(({ runs }) => runs === 'emulated');
  return best && { build: best.build, kind: best.kind, from: best.from };
}

/** Returns the managers or workers that have the image. If their images differ, the most recently built comes first. */
function sourcesOf(nodes: readonly Node[], { findings }: Knowledge, kind: 'manager' | 'worker'): Source[] {
  return nodes
    .flatMap((node) => {
      const finding = findings.get(node.id);
      const isSource =
        isTrusted(node) === (kind === 'manager') && node.status.state === 'ready' && typeof finding === 'object';
      return isSource ? [{ kind, id: node.id, ...finding }] : [];
    })
    .sort((a, b) => b.created - a.created);
}

const mayRun = (node: Node, { services }: Need): boolean =>
  node.spec.availability !== 'drain' && [...services].some((service) => fitsPlacement(node, service));
