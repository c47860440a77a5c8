/**
 * Decides how a task's bind mounts restrict its placement: each source path must exist on the node, and a task follows
 * the data that was written to a path. manager/data/host-paths/README.md has the full rules. Pure.
 */
import { someOf } from '../../../lib/some-of.js';
import { HOST_PATHS_LEVEL } from '../../../model/features/table.js';
import { bindsOf, followsData, type Bind } from '../../../model/host-paths/binds.js';
import {
  entryOf,
  findingOn,
  hasContent,
  isBare,
  isOutdated,
  reachesData,
  tracksHostPaths,
} from '../../../model/host-paths/entries.js';
import { nodeName } from '../../../model/node/name.js';
import { isJob } from '../../../model/service/mode.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { bindingsOf } from '../../../model/volume/binding.js';
import type { Mounter } from '../../../model/volume/names.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { nodeLevel } from '../objects/levels.js';
import { homesOf, presentNode, sharersOf, type Sharer } from './host-path-homes.js';

export interface PathTerm extends Bind {
  /**
   * What the task needs at the path. `homes` are the nodes with the path's data.
   * - `any`: the path only has to exist.
   * - `home`: the task needs the data on one of `homes`.
   * - `copy`: a copy of that data is enough, since the task only reads, or its constraints exclude `homes`.
   */
  needs: 'any' | 'home' | 'copy';
  homes: readonly Node[];
}

export interface PathRefusal {
  term: PathTerm;
  cause: 'missing' | 'elsewhere' | 'unmounted';
}

/** Returns undefined if the task has no bind mounts, or the cluster does not track host paths. */
export function pathTermsOf(task: Task, view: StoreView): PathTerms | undefined {
  const binds = bindsOf(task);
  if (binds.length === 0 || !tracksHostPaths(view.cluster())) return undefined;
  return new PathTerms(view, task, view.services.get(task.run?.service_id ?? task.service_id), binds);
}

/**
 * Whether some node is about to be asked about the task's paths. Marking the task as unschedulable during that short
 * time would make an update or a drain act on outdated information.
 */
export function hasUncheckedPaths(task: Task, view: StoreView): boolean {
  const binds = bindsOf(task);
  if (binds.length === 0 || !tracksHostPaths(view.cluster())) return false;
  const version = causeOf(task, view);
  return candidatesFor(task, view).some(
    (node) => canAnswer(node) && binds.some(({ path }) => isOutdated(node, path, version)),
  );
}

/**
 * Returns the store version of the last change that led to the task: an update of its service, or the drain of a node.
 */
export function causeOf({ spec_version, replaces }: Task, view: StoreView): number {
  const left = view.nodes.get(view.tasks.get(replaces)?.node_id ?? '');
  return Math.max(spec_version.index, left?.spec_version?.index ?? 0);
}

/** Returns the nodes whose paths matter to the task, or to its successor. */
export const candidatesFor = ({ slot, node_id }: Task, view: StoreView): Node[] =>
  slot === 0 && node_id !== '' ? [view.nodes.get(node_id) ?? []].flat() : [...view.nodes.values()];

export class PathTerms {
  readonly terms: readonly PathTerm[];
  readonly #view: StoreView;
  readonly #service: Service | undefined;
  /** The binds whose data the task follows. */
  readonly #followed: readonly Bind[];

  constructor(view: StoreView, task: Mounter, service: Service | undefined, binds: readonly Bind[]) {
    this.#view = view;
    this.#service = service;
    this.#followed = binds.filter((bind) => service && followsData(service.spec, bind, task));
    this.terms = binds.map((bind) => ({
      ...bind,
      ...(service && this.#followed.includes(bind) ? this.#dataOf(bind, service) : ANY),
    }));
  }

  /** Instances with the same key reject the same nodes, with the same messages. */
  get key(): string {
    const parts = this.terms.map(({ path, creates, needs, homes }) => [
      path,
      creates,
      needs,
      homes.map(({ id }) => id),
    ]);
    return JSON.stringify([this.#followed.length > 0 ? this.#service?.id : '', parts]);
  }

  refusalsOn(node: Node): PathRefusal[] {
    return this.terms.flatMap((term) => {
      const cause = this.#causeAgainst(term, node);
      return cause ? [{ term, cause }] : [];
    });
  }
  allows(node: Node): boolean {
    return this.terms.every((term) => !this.#causeAgainst(term, node));
  }

  /**
   * Returns sets of nodes that take precedence over the scheduler's ranking, best first. A node must still pass
   * `allows`.
   */
  preferences(): ReadonlySet<string>[] {
    const service = this.#service;
    if (!service || this.#followed.length === 0) return [];
    const view = this.#view;
    const allowed = [...view.nodes.values()].filter((node) => this.allows(node));
    const isLocal = (node: Node, path: string): boolean => !findingOn(node, path).shared;
    const homes = this.terms.flatMap(({ path, homes }) => homes.filter((node) => isLocal(node, path)));
    const local = this.#followed.filter(({ path }) => allowed.some((node) => isLocal(node, path)));
    const sharers = local.flatMap(({ path, writes }) =>
      sharersOf(view, service, path).flatMap((sharer) => (writes || sharer.writes ? { ...sharer, path } : [])),
    );
    const beside = sharers.flatMap(({ service, path }) => presentNode(view, service, path) ?? []);
    const forAll = sharers.reduce((nodes, sharer) => nodes.filter(followableBy(sharer, view)), allowed);
    const filled = allowed.filter((node) => local.every(({ path }) => !isBare(findingOn(node, path))));
    // Each preference narrows what the earlier ones have left, unless it would leave nothing.
    const sets: Node[][] = [];
    for (const preferred of [homes, beside, forAll, filled]) {
      const before = sets[0] ?? allowed;
      const left = before.filter((node) => preferred.includes(node));
      if (left.length > 0 && (left.length < before.length || (sets.length === 0 && preferred === homes)))
        sets.unshift(left);
    }
    return sets.map((nodes) => new Set(nodes.map(({ id }) => id)));
  }

  #dataOf({ path, writes }: Bind, service: Service): Pick<PathTerm, 'needs' | 'homes'> {
    const view = this.#view;
    const fitting = (nodes: readonly Node[]): Node[] => nodes.filter((node) => fitsPlacement(node, service));
    const ofWriters = (counts: (other: Service) => boolean): Node[] => {
      const writers = sharersOf(view, service, path).filter((other) => other.writes && counts(other.service));
      return fitting([...new Set(writers.flatMap((other) => homesOf(view, other.service, path)))]);
    };
    const term = (needs: PathTerm['needs'], homes: Node[]) => (homes.length > 0 ? { needs, homes } : undefined);
    if (!writes)
      return (
        term(
          'copy',
          ofWriters(() => true),
        ) ?? ANY
      );

    // A job works on the data of a service, even after that data has moved.
    const visited = isJob(service.spec)
      ? term(
          'home',
          ofWriters(({ spec }) => !isJob(spec)),
        )
      : undefined;
    const own = homesOf(view, service, path);
    const mayHaveData = (node: Node): boolean => node.status.state !== 'ready' || !isBare(findingOn(node, path));
    const holders = (): Node[] => fitting([...view.nodes.values()].filter((node) => holdsData(node, path)));
    const isCurrent = (node: Node): boolean => (entryOf(node, path)?.services.length ?? 0) > 0;
    return (
      visited ??
      term('home', fitting(own)) ??
      term('copy', own.filter(mayHaveData)) ??
      term(
        'home',
        ofWriters(() => true),
      ) ??
      term('home', holders().filter(isCurrent)) ??
      term('home', holders()) ??
      ANY
    );
  }

  #causeAgainst({ path, creates, writes, needs, homes }: PathTerm, node: Node): PathRefusal['cause'] | undefined {
    const found = findingOn(node, path);
    const isMissing = found.content === 'missing' && !creates;
    if (needs === 'any') return isMissing ? 'missing' : undefined;
    if (homes.some(({ id }) => id === node.id)) {
      if (isBare(found) && !found.shared && this.#isMountedOnOtherNode(path)) return 'unmounted';
      return isMissing ? 'missing' : undefined;
    }
    // A writer's constraint identifies the copy that a user has made. A reader has no such hint, so it avoids any
    // folder that a task has written to, which may be a leftover.
    const isLeft = !writes && (entryOf(node, path)?.written ?? false);
    const isCopy = needs === 'copy' && !isBare(found) && !isLeft;
    if (!isCopy && !homes.some((home) => reachesData(findingOn(home, path), found))) return 'elsewhere';
    return isMissing ? 'missing' : undefined;
  }

  /** After a reboot, a node may have only the empty mount point of a network file system. */
  #isMountedOnOtherNode(path: string): boolean {
    return [...this.#view.nodes.values()].some((node) => {
      const found = findingOn(node, path);
      return found.shared && hasContent(found) && this.#service && fitsPlacement(node, this.#service);
    });
  }
}

const ANY = { needs: 'any', homes: [] } as const;

/** Whether the node has data at the path. Its last report may be older than what a task wrote there. */
function holdsData(node: Node, path: string): boolean {
  const entry = entryOf(node, path);
  return entry !== undefined && (hasContent(entry) || (entry.written && (!canAnswer(node) || !isBare(entry))));
}

/** Returns a predicate for whether another service's constraints, volumes and paths would let it run on a node. */
function followableBy({ service, task }: Sharer, view: StoreView): (node: Node) => boolean {
  const terms = new PathTerms(view, task, service, bindsOf(task));
  const volumes = bindingsOf(task, service.spec, view).flatMap(({ volume }) => (volume?.has_data ? volume : []));
  return (node) =>
    fitsPlacement(node, service) && terms.allows(node) && volumes.every(({ node_id }) => node_id === node.id);
}

/** Describes why one node is rejected, for `task why` and similar output. */
export function refusalText({ term: { path, needs, homes }, cause }: PathRefusal): string {
  if (cause === 'missing') return `it has no ${path}`;
  if (cause === 'unmounted') return `it lacks the network file system that other nodes have at ${path}`;
  const where = `the data in ${path} is on ${someOf(homes.map(nodeName).sort())}`;
  return needs === 'copy' ? `${where}, and this node has no copy` : where;
}

export const canAnswer = (node: Node): boolean => node.status.state === 'ready' && nodeLevel(node) >= HOST_PATHS_LEVEL;
