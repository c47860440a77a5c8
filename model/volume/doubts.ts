/**
 * Describes "doubts" about a local volume, and what a user can do about each. Several nodes may have a copy of the
 * volume, and tasks use the true copy on `node_id`. A doubt is a reason why that copy may not have the right data. A
 * fallback is what could replace it: a backup, another copy, or a database's standby. `swarm status`, alerts, lists,
 * the web UI and the messages of waiting tasks all get their texts here. Pure.
 */
import { formatRfc3339, parseTime, type Millis } from '../../lib/clock.js';
import { BACKUP_CAVEATS } from '../../lib/data-at-risk-text.js';
import { formatSpan } from '../../lib/format.js';
import { capitalize } from '../../lib/human.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Cluster, CopySuccessor, Node, Service, Volume, VolumeCopy } from '../../proto/types.js';
import { findObstacle, type AdvisedCommand, type TrialContext } from '../advice/trials.js';
import { formatNodeArgument } from '../node/name.js';
import { describeAutomaticRestore } from './backup-age.js';
import { findCopyOnNode, isReturnedTrueCopy, hasSplitCopy, mayLackData } from './copies.js';
import {
  countSurvivingMembers,
  hasSurvivingMajority,
  listAwaitedHolders,
  listFallbacks,
  listUnsearchedNodes,
  findStandbyFallback,
  wasUsedSinceSplit,
  type VolumeFallback,
} from './fallbacks.js';
import { formatRecordName } from './host-folder.js';
import {
  describeWholeRestore,
  findMembership,
  getDataStoreName,
  listMemberVolumes,
  type ServiceLookup,
  type DataStoreMembership,
} from './membership.js';
import { createNodeNameLookup, formatVolumeRef } from './refs.js';
import { selectNewestBackups, canReadBackup } from './secondary-backups.js';
import { truncateToSecond } from './spans.js';
import { isClone } from './standby.js';
import { awaitsSuccessor, listReplacedCopies } from './successors.js';
import { formatVolumeSetting } from '../service/label-settings.js';

/** The parts of the cluster's state that the texts depend on. */
export interface DoubtView {
  nodes: { get(id: string): Node | undefined; values(): Iterable<Node> };
  volumes: { get(id: string): Volume | undefined; byName(name: string): Iterable<Volume> };
  services: ServiceLookup;
  cluster(): Cluster | undefined;
}

export function createDoubtView(
  volumes: readonly Volume[],
  nodes: Iterable<Node>,
  services: readonly Service[],
  cluster: Cluster,
): DoubtView {
  const volumesById = new Map(volumes.map((volume) => [volume.id, volume]));
  const volumesByName = Map.groupBy(volumes, ({ name }) => name);
  return {
    nodes: new Map([...nodes].map((node) => [node.id, node])),
    volumes: { get: (id) => volumesById.get(id), byName: (name) => volumesByName.get(name) ?? [] },
    services: { byName: (name) => services.find(({ spec }) => spec.name === name), values: () => services },
    cluster: () => cluster,
  };
}

/**
 * - `unanswered`: since a recovery of the managers, some nodes have not reported their copies.
 * - `replaced`: there is no true copy, since the known copies say that one on another node has replaced them.
 * - `missing`: the true copy is gone from its node, or was replaced (otherwise the field `missing` is `present`).
 * - `bypassed`: a service now has several replicas (it is in `spread_services`), and all of them use other copies. With
 *   `x-shared` in the stack file, they would share the true copy.
 * - `split`: another copy may have data that the true copy lacks.
 */
export type DoubtKind = 'unanswered' | 'replaced' | 'missing' | 'bypassed' | 'split';

export interface RecoveryContext extends TrialContext {
  /** Without it, the texts have timestamps instead of ages, which a stored text needs. */
  now?: Millis;
  /** The commands that the same advice offers first. */
  before?: readonly AdvisedCommand[];
  /** Other volumes and folders of these nodes may need a restore before the removal, which only `swarm status` sees. */
  adviseOnLostNodes?: (nodeIds: readonly string[]) => LostNodesAdvice;
}

export interface LostNodesAdvice {
  /** Clauses in the imperative. */
  steps: string;
  /** The volumes that the steps bring back. */
  recovered: readonly Volume[];
}

export interface RecoveryOption {
  /** A clause in the imperative. If the option has an obstacle, it names that in place of a command. */
  text: string;
  /** How much of the data the tasks would have. */
  data: 'all' | 'some' | 'none';
  commands: AdvisedCommand[];
  obstacle?: string | undefined;
}

export interface VolumeDoubt {
  kind: DoubtKind;
  /** A clause that begins with "volume NAME". */
  text: string;
  /** The commands that resolve the doubt, as sentences. */
  advice: string;
}

const DOUBT_CONDITIONS: Record<DoubtKind, (volume: Volume) => boolean> = {
  unanswered: ({ in_use, awaited_nodes }) => in_use && awaited_nodes.length > 0,
  replaced: (volume) => volume.in_use && awaitsSuccessor(volume),
  missing: ({ in_use, missing }) => in_use && missing !== 'present',
  bypassed: ({ bypassed }) => bypassed,
  split: (volume) => hasSplitCopy(volume) && !awaitsSuccessor(volume),
};

/** Returns the kinds of doubt that apply to the volume, the most urgent first. */
export const listDoubtKinds = (volume: Volume): DoubtKind[] =>
  (Object.keys(DOUBT_CONDITIONS) as DoubtKind[]).filter((kind) => DOUBT_CONDITIONS[kind](volume));

export const listVolumeDoubts = (volume: Volume, view: DoubtView, context: RecoveryContext = {}): VolumeDoubt[] =>
  listDoubtKinds(volume).map((kind) => ({
    kind,
    ...DOUBT_DESCRIBERS[kind](volume, new VolumeAdviceFormatter(volume, view, context)),
  }));

export const formatDoubt = ({ text, advice }: VolumeDoubt): string => `The ${text}. ${advice}`;

/**
 * Returns the options for running tasks without the true copy. Options that lose the least data come first, and the
 * last one discards all data. If the volume is known to belong to a member of a clustered store (a database such as
 * etcd), no option returns only this volume to older data.
 */
export const tryRecoveryOptions = (volume: Volume, view: DoubtView, context: RecoveryContext): RecoveryOption[] =>
  new VolumeAdviceFormatter(volume, view, context).tryRecoveryOptions();

export const listRecoveryOptions = (volume: Volume, view: DoubtView, context: RecoveryContext = {}): string[] =>
  tryRecoveryOptions(volume, view, context).map(({ text }) => text);

const hasBackup = (volume: Volume, view: DoubtView): boolean =>
  listFallbacks(volume, view).some(({ kind }) => kind === 'backup');

/** Why a copy may have data that the true copy lacks. */
const SPLIT_CAUSE_TEXTS: Record<VolumeCopy['cause'], string> = {
  failed_over: 'it was the primary until a failover',
  ahead: 'it was the primary until a lagging standby was promoted',
  forked: 'tasks went on without it',
  left: 'its services went on without it',
  guessed: 'the other copy had changed later',
  lost: 'a backup was restored in place of newer data',
  written: 'it was written after it had been replaced',
  replica: 'another replica has used it',
  found: 'the managers did not know it',
};

const describeReplacement = ({ node, since }: CopySuccessor): string =>
  `was replaced${since && ` at ${truncateToSecond(since)}`} by ${node ? `the copy on ${node}` : 'another copy'}`;

/**
 * `awaited_nodes` are the nodes that have not reported, and a "clone" is a standby's own volume: `last_clone` is that
 * of the last standby that has replicated. A "returned" copy is the true copy itself, on a host that has rejoined under
 * a new node id.
 */
const DOUBT_DESCRIBERS: Record<
  DoubtKind,
  (volume: Volume, formatter: VolumeAdviceFormatter) => Omit<VolumeDoubt, 'kind'>
> = {
  unanswered: ({ id: volumeId, name, node_id, standby, awaited_nodes: ids }, formatter) => {
    const clone = ids.includes(node_id) ? standby?.last_clone : null;
    const promotion = clone ? `. The standby on ${formatter.formatNode(clone.node_id)} can then be promoted` : '';
    const nodes = ids.map((id) => formatter.formatNode(id)).sort();
    const [themOrIt, theyAreOrItIs] = nodes.length === 1 ? ['it', 'it is'] : ['them', 'they are'];
    const { steps, recovered } = formatter.adviseOnLostNodes(ids);
    const isRecovered = recovered.some(({ id }) => id === volumeId);
    const shortcut = isRecovered ? '' : `. To wait no longer, ${formatter.describeRecovery()}`;
    return {
      text: `volume ${name} may have newer data on ${formatShortList(nodes)}, from which there is no answer since the managers were recovered`,
      advice: `Bring ${themOrIt} back. If ${theyAreOrItIs} gone for good, ${steps}${promotion}${shortcut}`,
    };
  },
  replaced: (volume, formatter) => {
    const copies = listReplacedCopies(volume);
    const descriptions = copies.map((copy) => `${formatter.formatCopy(copy)} ${describeReplacement(copy.successor)}`);
    const node = copies[0]?.successor.node || 'the node with that copy';
    return {
      text: `volume ${volume.name} lacks its latest copy: ${descriptions.join(', and ')}`,
      advice: `Join ${node} to this swarm, or bring it back: its copy is then used. If that copy is gone for good, ${formatter.describeRecovery()}`,
    };
  },
  missing: ({ name, node_id, missing }, formatter) => {
    const node = formatter.formatNode(node_id);
    const accept = formatter.adviseOnKeeping('accept it');
    const options = formatter.describeRecovery();
    return missing === 'gone'
      ? {
          text: `volume ${name} had data on node ${node}, but that is gone`,
          advice: `If you put it back by hand, ${accept}. Otherwise ${options}`,
        }
      : {
          text: `volume ${name} on node ${node} is not the copy that its tasks have used last`,
          advice: `If it has the right data, as after you have filled it by hand, ${accept}. Otherwise ${options}`,
        };
  },
  bypassed: ({ name, node_id, spread_services: services }, formatter) => ({
    text: `volume ${name} has its data on node ${formatter.formatNode(node_id)}, but all tasks of ${formatShortList(services)} use other copies`,
    advice: `With one replica, or with ${formatVolumeSetting('x-shared', 'true', name)}, the tasks return to that data. To go on with another copy, use ${formatter.formatUseCommand()}`,
  }),
  split: (volume, formatter) => {
    const copies = volume.copies.filter(({ state }) => state === 'split');
    const returnedCopy = copies.find((copy) => isReturnedTrueCopy(volume, copy));
    const descriptions = copies.map(
      (copy) =>
        `${formatter.formatCopy(copy)} (${copy === returnedCopy ? 'its host has joined again' : isClone(copy) ? 'it was the standby of the former data' : copy.successor ? `it ${describeReplacement(copy.successor)}` : SPLIT_CAUSE_TEXTS[copy.cause]})`,
    );
    // `volume use` names only a node, so a copy under another name must first get that of the volume.
    const renamed = copies
      .filter((copy) => isClone(copy) || (copy.name !== '' && copy.cause === 'replica'))
      .map(
        (copy) =>
          `. Or stop the service, and ${isClone(copy) ? formatter.describeReturnToClone(copy.node_id, copy.name) : formatter.describeRenaming(copy.node_id, copy.name, 'the other one')}`,
      );
    const otherNodeHint = renamed.length < copies.length ? ', or name another node there' : '';
    const isNodeKnown = formatter.hasNode(volume.node_id);
    const lacksClause = isNodeKnown
      ? `the copy in use on ${formatter.formatNode(volume.node_id)} lacks`
      : 'its tasks lack';
    const mayKeep = isNodeKnown && volume.missing === 'present';
    if (mayKeep && !mayLackData(volume))
      return {
        text: `volume ${volume.name} has failed over, and the data of its former primary is kept in ${copies.map((copy) => formatter.formatCopy(copy)).join(' and ')}`,
        advice: `The copy in use has every confirmed commit, unless a session had turned synchronous_commit off. ${capitalize(formatter.adviseOnKeeping('accept it'))}. Nothing is deleted`,
      };
    const restore = copies.some(({ cause }) => cause === 'lost') ? describeAutomaticRestore(volume) : undefined;
    const text = `volume ${volume.name} is split: ${descriptions.join(' and ')} may have data that ${lacksClause}${restore ? `. ${restore}` : ''}`;
    const newer = mayKeep ? formatter.findNewerCopy() : undefined;
    if (newer)
      return {
        text,
        advice: `No task has run on the restored backup. ${capitalize(formatter.tryCopy(newer.node_id, 'go on with the newer data by').text)}, or ${formatter.adviseOnKeeping('keep the backup')}. Nothing is deleted`,
      };
    return {
      text,
      advice: returnedCopy
        ? `${formatter.formatNode(returnedCopy.node_id)} has joined with the data: ${formatter.tryCopy(returnedCopy.node_id, 'go on with').text}`
        : mayKeep
          ? `Compare the copies. Then ${formatter.adviseOnKeeping('keep the one in use', otherNodeHint)}. Nothing is deleted${renamed.at(-1) ?? ''}`
          : `Choose the copy to go on with: ${formatter.formatUseCommand()}`,
    };
  },
};

const describeBlockedOption = (subject: string, obstacle: string): string =>
  `deal with what rules out ${subject} (${obstacle})`;

const createStep = (text: string, data: RecoveryOption['data']): RecoveryOption => ({ text, data, commands: [] });

/** An obstacle is worth telling once, and only if its option is better than all that work. */
const selectWorthTelling = (options: readonly RecoveryOption[]): RecoveryOption[] =>
  options.filter(
    ({ obstacle }, index) =>
      obstacle === undefined ||
      !options.slice(0, index).some((better) => better.commands.length > 0 || better.obstacle === obstacle),
  );

/** Formats names, commands and advice for one volume. */
class VolumeAdviceFormatter {
  readonly #volume: Volume;
  readonly #view: DoubtView;
  readonly #ref: string;
  readonly #context: RecoveryContext;

  constructor(volume: Volume, view: DoubtView, context: RecoveryContext) {
    this.#context = context;
    this.#volume = volume;
    this.#view = view;
    this.#ref = shellQuote(formatVolumeRef(volume, [...view.volumes.byName(volume.name)], createNodeNameLookup(view)));
  }

  hasNode(nodeId: string): boolean {
    return this.#view.nodes.get(nodeId) !== undefined;
  }
  formatNode(id: string): string {
    return createNodeNameLookup(this.#view).get(id) ?? id;
  }
  formatCopy({ node_id, name }: VolumeCopy): string {
    return `${this.formatNode(node_id)}:${name || this.#volume.name}`;
  }
  formatNodeArgument(nodeId: string): string {
    const node = this.#view.nodes.get(nodeId);
    return node ? formatNodeArgument(node, this.#view.nodes) : nodeId;
  }
  formatUseCommand(nodeId?: string): string {
    return `"swarm volume use ${this.#ref} ${nodeId === undefined ? 'NODE' : this.formatNodeArgument(nodeId)}"`;
  }

  adviseOnLostNodes(nodeIds: readonly string[]): LostNodesAdvice {
    return this.#context.adviseOnLostNodes?.(nodeIds) ?? { steps: 'follow the steps of "swarm status"', recovered: [] };
  }

  /** The choice of the true copy settles a doubt, whether or not a task can start. */
  adviseOnKeeping(action: string, alternative = ''): string {
    const { id: volumeId, node_id: nodeId } = this.#volume;
    const refusal = findObstacle(this.#context, [{ kind: 'volume use', volumeId, nodeId }]);
    return refusal === undefined
      ? `${action} with ${this.formatUseCommand(nodeId)}${alternative}`
      : describeBlockedOption(`the copy on ${this.formatNode(nodeId)}`, refusal);
  }

  /** `action` precedes the command. If the tasks cannot run on that node, a move may take the data to them. */
  tryCopy(nodeId: string, action: string, data: RecoveryOption['data'] = 'some'): RecoveryOption {
    const volumeId = this.#volume.id;
    const use = { kind: 'volume use', volumeId, nodeId } as const;
    const [subject, text] = [`the copy on ${this.formatNode(nodeId)}`, `${action} ${this.formatUseCommand(nodeId)}`];
    const direct = this.#tryOption(subject, { text, data, commands: [use] });
    if (direct.obstacle === undefined) return direct;
    const withMove = this.#tryOption(subject, {
      text: `${text} followed by "swarm volume move ${this.#ref}"`,
      data,
      commands: [use, { kind: 'volume move', volumeId }],
    });
    return withMove.obstacle === undefined ? withMove : direct;
  }

  #tryOption(subject: string, option: RecoveryOption): RecoveryOption {
    const commands = [...(this.#context.before ?? []), ...option.commands];
    const obstacle = findObstacle(this.#context, commands, { volumeId: this.#volume.id });
    if (obstacle === undefined) return option;
    return { ...option, text: describeBlockedOption(subject, obstacle), commands: [], obstacle };
  }

  /**
   * Returns the copy that a restore has left behind, if its node is back and no task has started on the restored data.
   * The copy then has all that the backup has, and more.
   */
  findNewerCopy(): VolumeCopy | undefined {
    const { name, node_id, copies, history } = this.#volume;
    const [copy, another] = copies.filter(({ state }) => state === 'split');
    const node = this.#view.nodes.get(copy?.node_id ?? '');
    if (!copy || another || copy.cause !== 'lost' || copy.name !== '' || node?.status.state !== 'ready')
      return undefined;
    // After a move, a restore or a promotion since then, tasks may have written to the data on a third node.
    const changes = history.filter(
      ({ kind, state, ended_at }) =>
        (kind === 'restore' || kind === 'move') &&
        state === 'succeeded' &&
        parseTime(ended_at) >= parseTime(copy.since),
    );
    const isRestoredHere = changes.length === 1 && changes[0]?.kind === 'restore' && changes[0].node_id === node_id;
    // The lack of a record proves nothing on nodes that keep none.
    const keepsRecords = node.description?.write_records.some(({ volume }) => volume === name);
    return isRestoredHere && keepsRecords && !wasUsedSinceSplit(this.#volume, copy, this.#view) ? copy : undefined;
  }

  /** Advises how to continue with the data of a former PostgreSQL standby, whose volume is `clone`. */
  describeReturnToClone(nodeId: string, clone: string): string {
    return `${this.describeRenaming(nodeId, clone, 'the former standby')} and SELECT pg_promote()`;
  }
  describeRenaming(nodeId: string, copyName: string, what: string): string {
    const { name, node_id } = this.#volume;
    const node = this.formatNodeArgument(nodeId);
    const replace = nodeId === node_id || findCopyOnNode(this.#volume, nodeId) ? '--replace ' : '';
    return `go on with ${what} on ${this.formatNode(nodeId)} by "swarm volume cp ${replace}${node}:${copyName} ${node}:${name}", ${this.formatUseCommand(nodeId)}`;
  }

  describeRecovery(): string {
    return this.tryRecoveryOptions()
      .map(({ text }) => text)
      .join(', or ');
  }

  tryRecoveryOptions(): RecoveryOption[] {
    const volume = this.#volume;
    const { node_id, has_data, missing, awaited_nodes } = volume;
    const getNodeState = (id: string) => this.#view.nodes.get(id)?.status.state;
    const isUsable = awaited_nodes.length > 0 && has_data && missing === 'present' && getNodeState(node_id) === 'ready';
    const unsearched = listUnsearchedNodes(this.#view).map((id) => this.formatNode(id));
    const standby = findStandbyFallback(volume);
    const downStandbys = standby && getNodeState(standby.nodeId) === 'down' ? [standby] : [];
    const membership = findMembership(volume, this.#view.services);
    const fallbacks = listFallbacks(volume, this.#view).filter(({ asOf }) => !membership || asOf === Infinity);
    return selectWorthTelling([
      ...(isUsable ? [this.tryCopy(node_id, `go on with the copy on ${this.formatNode(node_id)} by`)] : []),
      ...downStandbys.map((candidate) =>
        createStep(
          `bring back ${this.formatNode(candidate.nodeId)}, whose standby has ${this.#describeFallbackAge(candidate)}`,
          'some',
        ),
      ),
      ...listAwaitedHolders(volume, this.#view).map((id) =>
        createStep(`bring back ${this.formatNode(id)}, which has the backup of ${formatRecordName(volume)}`, 'some'),
      ),
      ...fallbacks.map((candidate) => this.#tryFallback(candidate)),
      ...(unsearched.length > 0
        ? [createStep(`wait for the search for backups on ${formatShortList(unsearched)}`, 'some')]
        : this.#listLastResorts(membership)),
    ]);
  }

  #listLastResorts(membership: DataStoreMembership | undefined): RecoveryOption[] {
    return membership ? this.#listMemberOptions(membership) : [this.#tryEmptyStart()];
  }

  /**
   * Returns the options for a member of a clustered store. If the membership is only guessed, only the user knows
   * whether it is real, so the options cover both cases.
   */
  #listMemberOptions(membership: DataStoreMembership): RecoveryOption[] {
    const recovery = this.#tryMemberRecovery(membership);
    if (!membership.isGuessed) return [recovery];
    const older = listFallbacks(this.#volume, this.#view)
      .filter(({ asOf }) => asOf !== Infinity)
      .map((candidate) => this.#tryFallback(candidate, { alone: true }));
    const options = older.length > 0 ? selectWorthTelling(older) : [this.#tryEmptyStart()];
    const advice = options.map(({ text }) => text).join(' or ');
    return [
      {
        ...createStep(`if the replicas of ${membership.service.spec.name} are independent, ${advice}`, 'some'),
        obstacle: options.every(({ obstacle }) => obstacle) ? options[0]?.obstacle : undefined,
      },
      { ...recovery, text: `if they form one clustered store, ${recovery.text}` },
    ];
  }

  /** `action` precedes the command. */
  #tryEmptyStart(action = 'start without the data by'): RecoveryOption {
    return this.#tryOption('a start without the data', {
      text: `${action} "swarm volume use --empty ${this.#ref}"`,
      data: 'none',
      commands: [{ kind: 'volume use', volumeId: this.#volume.id, nodeId: '' }],
    });
  }

  /** Only a majority of the members is sure to have every confirmed write, and can admit a new member. */
  #tryMemberRecovery(membership: DataStoreMembership): RecoveryOption {
    const [volume, view] = [this.#volume, this.#view];
    const storeName = getDataStoreName(membership.service.spec);
    if (hasSurvivingMajority(membership, volume, view))
      return this.#tryEmptyStart(
        `replace this member of ${storeName} by the procedure of its program, and let it recover from its peers with`,
      );
    const isSetWhole = membership.members
      .flatMap((member) => listMemberVolumes(member, view.volumes))
      .every((each) => canReadBackup(each, view.nodes));
    if (hasBackup(volume, view)) return createStep(describeWholeRestore(volume, membership, isSetWhole), 'some');
    const lastResort = this.#tryEmptyStart(
      countSurvivingMembers(membership, volume, view) > 0
        ? 'rebuild it from a surviving member by the disaster recovery of its program, and only then add this member again with'
        : undefined,
    );
    return {
      ...lastResort,
      text: `bring back hosts until most members of ${storeName} have their data, or else ${lastResort.text}`,
    };
  }

  /**
   * Advises how to use a fallback. Its `asOf` is Infinity if it has every confirmed write. Without `alone`, one member
   * of a clustered store is not restored. A `suspect` backup was empty or had shrunk, so the command names the last
   * good one.
   */
  #tryFallback(fallback: VolumeFallback, { alone = false } = {}): RecoveryOption {
    const [volumeId, age] = [this.#volume.id, this.#describeFallbackAge(fallback)];
    if (fallback.kind === 'backup') {
      const { suspect, last_snapshot } = selectNewestBackups(this.#volume, this.#view.nodes).backup_status;
      const flags = `${alone ? '--alone ' : ''}${suspect ? `--snapshot ${last_snapshot} ` : ''}`;
      return this.#tryOption('a restore', {
        text: `restore ${age} with "swarm volume restore ${flags}${this.#ref}"`,
        data: 'some',
        commands: [{ kind: 'volume restore', volumeId, alone }],
      });
    }
    const { kind, nodeId, asOf } = fallback;
    const node = this.formatNode(nodeId);
    if (kind === 'former standby') return createStep(this.describeReturnToClone(nodeId, fallback.name), 'some');
    if (kind === 'copy')
      return asOf === Infinity
        ? this.tryCopy(nodeId, `go on with the same data on ${node} by`, 'all')
        : this.tryCopy(nodeId, `go on with the copy on ${node} (${age}) by`);
    if (asOf === Infinity) return createStep(`let the standby on ${node} take over, which has ${age}`, 'all');
    return this.#tryOption(`the standby on ${node}`, {
      text: `promote the standby on ${node} (${age}) with "swarm volume use --standby ${this.#ref}"`,
      data: 'some',
      commands: [{ kind: 'volume use --standby', volumeId }],
    });
  }

  /**
   * `asOf` is the time of the fallback's data: Infinity if it has every confirmed write, and -Infinity if the time is
   * unknown.
   */
  #describeFallbackAge(fallback: VolumeFallback): string {
    const [{ asOf }, { now }] = [fallback, this.#context];
    if (fallback.kind === 'backup' && fallback.age.caveat)
      return `data of unknown age (${BACKUP_CAVEATS[fallback.age.caveat]})`;
    if (!Number.isFinite(asOf)) return asOf > 0 ? 'every confirmed commit' : 'data of unknown age';
    return `the data of ${now === undefined ? truncateToSecond(formatRfc3339(asOf)) : `${formatSpan(Math.max(0, now - asOf))} ago`}`;
  }
}
