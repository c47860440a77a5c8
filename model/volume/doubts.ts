/**
 * Describes doubts about a volume, and what a user can do about each. A doubt is a reason why the true (authoritative)
 * copy may not have the right data. `swarm status`, alerts, lists, the web UI and the messages of waiting tasks all get
 * their texts here. Pure.
 */
import { rfc3339, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import { groupBy } from '../../lib/group-by.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { Cluster, Node, Service, Volume, VolumeCopy } from '../../proto/types.js';
import { nodeArgument } from '../node/name.js';
import { onLossOf } from './binding.js';
import { copyOn, isReturned, isSplit, mayLackData } from './copies.js';
import { fallbacksOf, isTrueCopyLost, standbyFallback, type Fallback } from './fallbacks.js';
import {
  describeWholeRestore,
  findMembership,
  getStoreName,
  isProtected,
  type ServiceLookup,
  type StoreMembership,
} from './membership.js';
import { volumeNamesOf, type Mounter } from './names.js';
import { namesIn, volumeRef } from './refs.js';
import { toSecond } from './spans.js';
import { isClone } from './standby.js';

/** The parts of the store that the texts depend on. */
export interface DoubtView {
  nodes: { get(id: string): Node | undefined; values(): Iterable<Node> };
  volumes: { byName(name: string): Iterable<Volume> };
  services: ServiceLookup;
  cluster(): Cluster | undefined;
}

export function doubtView(
  volumes: readonly Volume[],
  nodes: Iterable<Node>,
  services: readonly Service[],
  cluster: Cluster,
): DoubtView {
  const named = groupBy(volumes, ({ name }) => name);
  return {
    nodes: new Map([...nodes].map((node) => [node.id, node])),
    volumes: { byName: (name) => named.get(name) ?? [] },
    services: { byName: (name) => services.find(({ spec }) => spec.name === name), values: () => services },
    cluster: () => cluster,
  };
}

/**
 * - `unanswered`: since a recovery of the managers, some nodes have not reported their copies.
 * - `missing`: the true copy is gone from its node, or was replaced.
 * - `bypassed`: all tasks use other copies.
 * - `split`: another copy may have data that the true copy lacks.
 */
export type DoubtKind = 'unanswered' | 'missing' | 'bypassed' | 'split';

export interface Doubt {
  kind: DoubtKind;
  /** A clause that begins with "volume NAME". */
  text: string;
  /** The commands that resolve the doubt, as sentences. */
  advice: string;
}

const HOLDS: Record<DoubtKind, (volume: Volume) => boolean> = {
  unanswered: ({ in_use, awaited_nodes }) => in_use && awaited_nodes.length > 0,
  missing: ({ in_use, missing }) => in_use && missing !== 'present',
  bypassed: ({ bypassed }) => bypassed,
  split: isSplit,
};

/** Returns the kinds of doubt that apply to the volume, the most urgent first. */
export const doubtKinds = (volume: Volume): DoubtKind[] =>
  (Object.keys(HOLDS) as DoubtKind[]).filter((kind) => HOLDS[kind](volume));

export const doubtsOf = (volume: Volume, view: DoubtView, now?: Millis): Doubt[] =>
  doubtKinds(volume).map((kind) => ({ kind, ...WORDS[kind](volume, new Phrases(volume, view, now)) }));

export const doubtLine = ({ text, advice }: Doubt): string => `The ${text}. ${advice}`;

/**
 * Returns the options for running tasks without the true copy. Options that lose the least data come first, and the
 * last one discards all data. For a known member of a clustered store, no option returns only this volume to older
 * data. Without `now`, the texts have timestamps instead of ages, which a stored text needs.
 */
export const waysWithout = (volume: Volume, view: DoubtView, now?: Millis): string[] =>
  new Phrases(volume, view, now).waysWithout();

/**
 * Returns the volume's membership in a clustered store, if advice should consider it. Returns undefined if the managers
 * restore the volume automatically, so that no advice contradicts them.
 */
export function findAdvisedMembership(volume: Volume, view: DoubtView): StoreMembership | undefined {
  const membership = findMembership(volume, view.services);
  if (!membership || isProtected(membership, view.cluster())) return membership;
  return onLossOf(volume, view.cluster()) === 'restore' && hasBackup(volume, view) ? undefined : membership;
}

const hasBackup = (volume: Volume, view: DoubtView): boolean =>
  fallbacksOf(volume, view).some(({ kind }) => kind === 'backup');

const CAUSES: Record<VolumeCopy['cause'], string> = {
  failed_over: 'it was the primary until a failover',
  ahead: 'it was the primary until a lagging standby was promoted',
  forked: 'tasks went on without it',
  guessed: 'the other copy had changed later',
  lost: 'a backup was restored in place of newer data',
  written: 'it was written after it had been replaced',
  replica: 'another replica has used it',
  found: 'the managers did not know it',
};

const WORDS: Record<DoubtKind, (volume: Volume, say: Phrases) => Omit<Doubt, 'kind'>> = {
  unanswered: ({ name, node_id, standby, awaited_nodes: ids }, say) => {
    const clone = ids.includes(node_id) ? standby?.last_clone : null;
    const promotion = clone ? `The standby on ${say.node(clone.node_id)} can then be promoted. ` : '';
    const nodes = ids.map((id) => say.node(id)).sort();
    const [them, they] = nodes.length === 1 ? ['it', 'it is'] : ['them', 'they are'];
    return {
      text: `volume ${name} may have newer data on ${someOf(nodes)}, from which there is no answer since the managers were recovered`,
      advice:
        `Bring ${them} back. If ${they} gone for good, use "swarm node rm --force ${ids
          .map((id) => say.argument(id))
          .sort()
          .join(' ')}". ` + `${promotion}To wait no longer, ${say.waysWithout().join(', or ')}`,
    };
  },
  missing: ({ name, node_id, missing }, say) => {
    const node = say.node(node_id);
    const accept = say.use(node_id);
    const ways = say.waysWithout().join(', or ');
    return missing === 'gone'
      ? {
          text: `volume ${name} had data on node ${node}, but that is gone`,
          advice: `If you put it back by hand, accept it with ${accept}. Otherwise ${ways}`,
        }
      : {
          text: `volume ${name} on node ${node} is not the copy that its tasks have used last`,
          advice: `If it has the right data, as after you have filled it by hand, accept it with ${accept}. Otherwise ${ways}`,
        };
  },
  bypassed: ({ name, node_id, spread_services: services }, say) => ({
    text: `volume ${name} has its data on node ${say.node(node_id)}, but all tasks of ${someOf(services)} use other copies`,
    advice: `With one replica, or with x-shared, the tasks return to that data. To go on with another copy, use ${say.use()}`,
  }),
  split: (volume, say) => {
    const copies = volume.copies.filter(({ state }) => state === 'split');
    const returned = copies.find((copy) => isReturned(volume, copy));
    const told = copies.map(
      (copy) =>
        `${say.copy(copy)} (${copy === returned ? 'its host has joined again' : isClone(copy) ? 'it was the standby of the former data' : CAUSES[copy.cause]})`,
    );
    const clones = copies
      .filter(isClone)
      .map(({ node_id, name }) => `. Or stop the service, and ${say.returnToClone(node_id, name)}`);
    const other = clones.length < copies.length ? ', or name another node there' : '';
    const hasHome = say.has(volume.node_id);
    const lacking = hasHome ? `the copy in use on ${say.node(volume.node_id)} lacks` : 'its tasks lack';
    const keep = hasHome && volume.missing === 'present' ? ` with ${say.use(volume.node_id)}` : '';
    if (keep && !mayLackData(volume))
      return {
        text: `volume ${volume.name} has failed over, and the data of its former primary is kept in ${copies.map((copy) => say.copy(copy)).join(' and ')}`,
        advice: `The copy in use has every confirmed commit, unless a session had turned synchronous_commit off. Accept it${keep}. Nothing is deleted`,
      };
    return {
      text: `volume ${volume.name} is split: ${told.join(' and ')} may have data that ${lacking}`,
      advice: returned
        ? `${say.node(returned.node_id)} has joined with the data: go on with ${say.use(returned.node_id)}`
        : keep
          ? `Compare the copies. Then keep the one in use${keep}${other}. Nothing is deleted${clones.at(-1) ?? ''}`
          : `Choose the copy to go on with: ${say.use()}`,
    };
  },
};

/** Formats names, commands and advice for one volume. */
class Phrases {
  readonly #volume: Volume;
  readonly #view: DoubtView;
  readonly #ref: string;
  readonly #now: Millis | undefined;

  constructor(volume: Volume, view: DoubtView, now: Millis | undefined) {
    this.#now = now;
    this.#volume = volume;
    this.#view = view;
    this.#ref = shellQuote(volumeRef(volume, [...view.volumes.byName(volume.name)], namesIn(view)));
  }

  has(nodeId: string): boolean {
    return this.#view.nodes.get(nodeId) !== undefined;
  }
  node(id: string): string {
    return namesIn(this.#view).get(id) ?? id;
  }
  copy({ node_id, name }: VolumeCopy): string {
    return `${this.node(node_id)}:${name || this.#volume.name}`;
  }
  argument(nodeId: string): string {
    const node = this.#view.nodes.get(nodeId);
    return node ? nodeArgument(node, this.#view.nodes) : nodeId;
  }
  use(nodeId?: string): string {
    return `"swarm volume use ${this.#ref} ${nodeId === undefined ? 'NODE' : this.argument(nodeId)}"`;
  }

  returnToClone(nodeId: string, clone: string): string {
    const { name, node_id } = this.#volume;
    const node = this.argument(nodeId);
    const replace = nodeId === node_id || copyOn(this.#volume, nodeId) ? '--replace ' : '';
    return `go on with the former standby on ${this.node(nodeId)} by "swarm volume cp ${replace}${node}:${clone} ${node}:${name}", ${this.use(nodeId)} and SELECT pg_promote()`;
  }

  waysWithout(): string[] {
    const volume = this.#volume;
    const { node_id, has_data, missing, awaited_nodes } = volume;
    const stateOf = (id: string) => this.#view.nodes.get(id)?.status.state;
    const isUsable = awaited_nodes.length > 0 && has_data && missing === 'present' && stateOf(node_id) === 'ready';
    const standby = standbyFallback(volume);
    const away = standby && stateOf(standby.nodeId) === 'down' ? [standby] : [];
    const membership = findAdvisedMembership(volume, this.#view);
    const fallbacks = fallbacksOf(volume, this.#view).filter(({ asOf }) => !membership || asOf === Infinity);
    return [
      ...(isUsable ? [`go on with the copy on ${this.node(node_id)} by ${this.use(node_id)}`] : []),
      ...away.map((each) => `bring back ${this.node(each.nodeId)}, whose standby has ${this.#dataOf(each)}`),
      ...fallbacks.map((each) => this.#wayTo(each)),
      ...(membership ? this.#listMemberWays(membership) : [this.#startEmpty]),
    ];
  }

  /** If the membership is only guessed, just the user knows whether it is real, so the options cover both cases. */
  #listMemberWays(membership: StoreMembership): string[] {
    const recovery = this.#describeMemberRecovery(membership);
    if (!membership.isGuessed) return [recovery];
    const isAlone = isProtected(membership, this.#view.cluster());
    const older = fallbacksOf(this.#volume, this.#view)
      .filter(({ asOf }) => asOf !== Infinity)
      .map((each) => this.#wayTo(each, isAlone));
    const independent = older.length > 0 ? older.join(' or ') : this.#startEmpty;
    return [
      `if the replicas of ${membership.service.spec.name} are independent, ${independent}`,
      `if they form one clustered store, ${recovery}`,
    ];
  }

  get #startEmpty(): string {
    return `start without the data by ${this.#useEmpty}`;
  }

  get #useEmpty(): string {
    return `"swarm volume use --empty ${this.#ref}"`;
  }

  /** Only a majority of the members is sure to have every confirmed write, and can admit a new member. */
  #describeMemberRecovery(membership: StoreMembership): string {
    const [volume, view] = [this.#volume, this.#view];
    const hasData = (member: Mounter): boolean =>
      volumeNamesOf(member)
        .flatMap((name) => [...view.volumes.byName(name)])
        .filter(({ services }) => services.includes(member.service_name))
        .every((each) => each.id !== volume.id && !isTrueCopyLost(each, view));
    const { members, service } = membership;
    const [store, survivors] = [getStoreName(service.spec), members.filter(hasData).length];
    if (survivors > members.length / 2)
      return `replace this member of ${store} by the procedure of its program, and let it recover from its peers with ${this.#useEmpty}`;
    if (hasBackup(volume, view)) return describeWholeRestore(volume, membership);
    const lastResort =
      survivors > 0
        ? `rebuild it from a surviving member by the disaster recovery of its program, and only then add this member again with ${this.#useEmpty}`
        : this.#startEmpty;
    return `bring back hosts until most members of ${store} have their data, or else ${lastResort}`;
  }

  #wayTo(fallback: Fallback, isAlone = false): string {
    const data = this.#dataOf(fallback);
    if (fallback.kind === 'backup') {
      const { suspect, last_snapshot } = this.#volume.backup_status;
      const flags = `${isAlone ? '--alone ' : ''}${suspect ? `--snapshot ${last_snapshot} ` : ''}`;
      return `restore ${data} with "swarm volume restore ${flags}${this.#ref}"`;
    }
    const [node, isComplete] = [this.node(fallback.nodeId), fallback.asOf === Infinity];
    if (fallback.kind === 'former standby') return this.returnToClone(fallback.nodeId, fallback.name);
    if (fallback.kind === 'copy')
      return `go on with ${isComplete ? `the same data on ${node}` : `the copy on ${node} (${data})`} by ${this.use(fallback.nodeId)}`;
    if (isComplete) return `let the standby on ${node} take over, which has ${data}`;
    return `promote the standby on ${node} (${data}) with "swarm volume use --standby ${this.#ref}"`;
  }

  #dataOf({ asOf }: Fallback): string {
    if (!Number.isFinite(asOf)) return asOf > 0 ? 'every confirmed commit' : 'data of unknown age';
    return `the data of ${this.#now === undefined ? toSecond(rfc3339(asOf)) : `${formatSpan(Math.max(0, this.#now - asOf))} ago`}`;
  }
}
