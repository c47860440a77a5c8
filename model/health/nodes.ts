/**
 * The health rules for nodes. Each rule returns a finding (a problem to show to the user), or undefined. A node is
 * "silent" or "suspect" (both mean the same) if its heartbeats are overdue, but it is not marked down yet. A node that
 * is marked down has `host_reachable` if its host still answers on the network.
 */
import { X509Certificate } from 'node:crypto';
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Node, Task } from '../../proto/types.js';
import { adviseOnNodeRemoval } from '../advice/node-removal.js';
import type { AdvisedCommand } from '../advice/trials.js';
import { indexAddressOwners, runsFormerContainers } from '../node/address-owner.js';
import { resolveDownAfter } from '../node/down-after.js';
import { formatNodeArgument, getNodeName } from '../node/name.js';
import { isMajoritySilent, isSuspect } from '../node/suspicion.js';
import { VERSION } from '../../lib/version.js';
import { isNodeTooOld } from '../features/too-old.js';
import { getNodeReason } from '../reasons.js';
import { NEARLY_FULL_RATIO } from '../usage/disks.js';
import { adviseOnStaleDnsRecords } from './stale-dns-records.js';
import type { HealthContext, HealthFinding } from './problem.js';
import { wasLostWithNode } from './slots.js';

/**
 * Nodes normally renew their certificates while more than this fraction of the lifetime is left
 * (node/identity/renewal.ts). After that, the renewal is overdue.
 */
const RENEWAL_DUE_FRACTION = 0.1;
const LISTED_NODES_MAX = 8;
const HOST_REACHABLE_NOTE = '. Its host answers, so services with no other task still send traffic there';

/**
 * Whether a user has taken a worker out of service. Managers do not count: they are often drained permanently, and
 * still needed.
 */
export const isOutOfService = ({ spec, status, manager_status }: Node): boolean =>
  manager_status === null && (status.has_left || spec.availability === 'drain');

/** Returns the service tasks that were running when the node went down, without the one-off tasks of `swarm run`. */
export const listTasksLostWithNode = (node: Node, context: HealthContext): Task[] =>
  [...context.view.tasks.byNode(node.id)].filter(
    (task) => task.service_id !== '' && !task.run && wasLostWithNode(task, context),
  );

export function findNodeDown(node: Node, context: HealthContext): HealthFinding | undefined {
  const { state, message, down_since } = node.status;
  if (state !== 'down' || isOutOfService(node)) return undefined;
  const name = getNodeName(node);
  const title = `${node.manager_status ? 'manager' : 'node'} ${name} is down`;
  const services = [...new Set(listTasksLostWithNode(node, context).map(({ service_name }) => service_name))].sort();
  const servicesNote = services.length > 0 ? `. It had tasks of ${formatShortList(services, 8)}` : '';
  return {
    title,
    text: `${title}${message && ` (${message})`}${servicesNote}${node.status.host_reachable ? HOST_REACHABLE_NOTE : ''}`,
    since: parseTime(down_since || node.updated_at),
    advice: 'Check its host, its swarmd and its network',
  };
}

/** Raft's connections are authenticated, so they prove that the node's own host runs, also while its agent is down. */
const isReachableManager = ({ manager_status }: Node): boolean => manager_status?.reachability === 'reachable';

/** What to do before and after the removal of lost nodes. */
export interface NodeLossSteps {
  before: string[];
  after: string[];
  /** The commands of `before` that restore data, after which the removal gives up less. */
  restores?: readonly AdvisedCommand[];
}

/** Returns the step that removes nodes that are down. A manager needs `--force`, which gives up no data. */
export function adviseOnLostNodeRemoval(
  nodes: readonly Node[],
  context: HealthContext,
  before: readonly AdvisedCommand[] = [],
): string {
  const force = nodes.some(({ manager_status }) => manager_status) ? '--force ' : '';
  const names = nodes.map((node) => formatNodeArgument(node, context.view.nodes)).join(' ');
  return adviseOnNodeRemoval(
    context,
    nodes.map(({ id }) => id),
    `"swarm node rm ${force}${names}"`,
    before,
  );
}

/** Returns advice about nodes that are down. `steps` is what the user must do before removing them. */
export function adviseOnNodeLoss(nodes: readonly Node[], steps: NodeLossSteps, context: HealthContext): string {
  const { view } = context;
  const listed = nodes.slice(0, LISTED_NODES_MAX);
  const newOwners = nodes.map(indexAddressOwners(view.nodes.values())).filter((node) => node !== undefined);
  if (newOwners.length > 0 && newOwners.length === nodes.length)
    return adviseOnReplacedNodes(listed, newOwners, steps, context);
  const takeover = adviseOnForeignAnswers(listed, context);
  if (nodes.length > 0 && nodes.every((node) => node.status.host_reachable || isReachableManager(node)))
    return `Check swarmd and the engine on ${nodes.length > 1 ? 'these hosts' : 'that host'}, and restart the one that hangs or has stopped${takeover}`;
  const hasManager = listed.some(({ manager_status }) => manager_status);
  const removal = `${adviseOnLostNodeRemoval(listed, context, steps.restores)}${hasManager ? ', and then add or promote a manager' : ''}`;
  const check =
    nodes.length > 1
      ? 'Check their hosts, their swarmd and their network. If they are'
      : 'Check its host, its swarmd and its network. If it is';
  const records = listed.map((node) => adviseOnStaleDnsRecords(node, view)).join('');
  return `${records}${check} gone for good, ${[...steps.before, removal, ...steps.after].join(', then ')}${takeover}`;
}

/**
 * Returns further sentences if automatic restores wait because an address answers. A host with a dead daemon refuses a
 * probe exactly as a stranger's machine at its address does, so only the user can tell them apart.
 */
function adviseOnForeignAnswers(nodes: readonly Node[], context: HealthContext): string {
  const restorable = [...context.view.volumes.values()].filter(
    ({ in_use, has_data, policy }) => in_use && has_data && policy.on_loss === 'restore',
  );
  const blocking = nodes.filter(
    ({ id, status }) => status.host_reachable && restorable.some(({ node_id }) => node_id === id),
  );
  if (blocking.length === 0) return '';
  const addresses = blocking.map(({ status }) => status.addr).join(' or ');
  const note = `. No backup is restored automatically while ${addresses} answers`;
  const doubtful = blocking.filter((node) => !isReachableManager(node));
  if (doubtful.length === 0) return note;
  return `${note}. If the host is gone, and another machine has its address, ${adviseOnLostNodeRemoval(doubtful, context)}`;
}

/** The old tasks may still run, so they must stop before others replace them. */
function adviseOnReplacedNodes(
  nodes: readonly Node[],
  newOwners: readonly Node[],
  steps: NodeLossSteps,
  context: HealthContext,
): string {
  const subject = nodes.length > 1 ? 'Their addresses now belong to the nodes' : 'Its address now belongs to node';
  const owners = formatShortList(newOwners.map((node) => `${getNodeName(node)} (${node.id})`));
  const cleanup = newOwners.some(runsFormerContainers) ? ['remove the old containers that still run there'] : [];
  const allSteps = [
    ...cleanup,
    ...steps.before,
    adviseOnLostNodeRemoval(nodes, context, steps.restores),
    ...steps.after,
  ];
  return `${subject} ${owners}. Unless a host has only changed its address, ${allSteps.join(', then ')}`;
}

/**
 * Reports that most nodes are silent at once. Each silent node gets this problem. They are later grouped under one
 * cause.
 */
export function findSilentMajority(node: Node, context: HealthContext): HealthFinding | undefined {
  if (!isSuspect(node)) return undefined;
  const counts = countSilent(context);
  if (counts.silent < 2 || !isMajoritySilent(counts)) return undefined;
  return {
    title: `${counts.silent} of ${counts.nodes} nodes are silent`,
    text: `node ${getNodeName(node)} is ${node.status.message}`,
    since: counts.since,
    advice:
      'While most nodes are silent, those whose hosts answer keep their tasks. Check the load and the network of the managers, and swarmd on these nodes. To move the tasks of one anyway, drain it',
  };
}

interface SilentNodes {
  nodes: number;
  silent: number;
  /** When the last of the silent nodes became suspect. */
  since: Millis;
}
const silentCountCache = new WeakMap<HealthContext, SilentNodes>();

function countSilent(context: HealthContext): SilentNodes {
  const cached = silentCountCache.get(context);
  if (cached) return cached;
  const nodes = [...context.view.nodes.values()].filter(({ status }) => status.state !== 'down');
  const times = nodes.filter(isSuspect).map(({ updated_at }) => parseTime(updated_at));
  const counts = { nodes: nodes.length, silent: times.length, since: Math.max(...times) };
  silentCountCache.set(context, counts);
  return counts;
}

export function findUnreachableNode(node: Node, context: HealthContext): HealthFinding | undefined {
  if (getNodeReason(node.status) !== 'unreachable' || isOutOfService(node)) return undefined;
  const name = getNodeName(node);
  if (isNodeTooOld(node)) {
    const title = `node ${name} is not upgraded`;
    return {
      title,
      text: `${title}. Its version is too old for the managers. It keeps its tasks, and gets no changes`,
      since: parseTime(node.updated_at),
      advice: `Install swarm-ts ${VERSION} there, and run "swarm restart-daemon". If its host is lost, drain it`,
    };
  }
  if (findSilentMajority(node, context)) return undefined;
  const title = `node ${name} is unreachable`;
  const downAfter = resolveDownAfter(node, context.view.cluster());
  /** With 0, the swarm's setting would apply. */
  const shortest = context.view.cluster()?.spec.down_after ? '1s' : '0';
  const moveAdvice = downAfter > 0 ? `use "swarm node update --down-after ${shortest} ${name}"` : 'drain it';
  return {
    title,
    text: `${title}. It keeps its tasks ${downAfter > 0 ? `for up to ${formatSpan(downAfter)}` : 'until it is marked down'}`,
    since: parseTime(node.updated_at),
    advice: `Check its host and its network. To move its tasks ${downAfter > 0 ? 'now' : 'sooner'}, ${moveAdvice}`,
  };
}

/** Finds a node whose identity a second machine also uses, such as a cloned virtual machine. */
export function findClonedNode(node: Node, { now }: HealthContext): HealthFinding | undefined {
  if (getNodeReason(node.status) !== 'copied') return undefined;
  return {
    title: `node ${getNodeName(node)} has a clone`,
    text: `node ${getNodeName(node)} is ${node.status.message}`,
    since: now,
    advice: 'Run "swarm leave" on the clone, or switch the clone off. Clone machines only before they join',
  };
}

export function findUnreachableManager(node: Node): HealthFinding | undefined {
  if (node.manager_status?.reachability !== 'unreachable' || getNodeReason(node.status) === 'restarting')
    return undefined;
  const title = `manager ${getNodeName(node)} is unreachable`;
  const notice = node.description?.notice;
  return {
    title,
    text: notice ? `${title}: ${notice}` : title,
    since: parseTime(node.updated_at),
    advice: 'Run "swarm status" on that host. The cluster needs more than half of its managers',
  };
}

export function findFullMemory(node: Node, { samples, now }: HealthContext): HealthFinding | undefined {
  const { use, memory_total: total } = samples.getHostSample(node.id) ?? {};
  const fraction = total ? (use?.memory ?? 0) / total : 0;
  if (fraction <= NEARLY_FULL_RATIO || node.status.state === 'down') return undefined;
  const title = `the memory of node ${getNodeName(node)} is nearly full`;
  const advice = 'Use "swarm stats" to see which tasks use it. Memory reservations keep too many of them off one node';
  return { title, text: `${title}: ${formatPercent(fraction)} are used`, since: now, advice };
}

export function findOverdueCertificate(node: Node, { now }: HealthContext): HealthFinding | undefined {
  const dates = node.status.state === 'down' ? undefined : readCertificateDates(node);
  if (!dates) return undefined;
  const { due, end } = dates;
  // Nothing is reported after the expiry. A node that is still up then must have a newer certificate than the stored
  // one: a manager without a quorum signs one for itself.
  if (now < due || now >= end) return undefined;
  const title = `node ${getNodeName(node)} has not renewed its certificate`;
  return {
    title,
    text: `${title}, which expires in ${formatSpan(end - now)}`,
    since: due,
    advice:
      'Look for the reason in the log of its swarmd, and check its clock. Without a certificate it must join again',
  };
}

type CertificateDates = Record<'start' | 'due' | 'end', Millis>;
/** A cache, since parsing a certificate takes longer than all other rules for its node together. */
const datesCache = new WeakMap<Buffer, CertificateDates>();

export function readCertificateDates({ certificate }: Node): CertificateDates | undefined {
  const pem = certificate?.certificate;
  if (!pem?.length) return undefined;
  const cached = datesCache.get(pem);
  if (cached) return cached;
  const { validFrom, validTo } = new X509Certificate(pem);
  const [start, end] = [Date.parse(validFrom), Date.parse(validTo)];
  const dates = { start, due: end - RENEWAL_DUE_FRACTION * (end - start), end };
  datesCache.set(pem, dates);
  return dates;
}

export const formatPercent = (fraction: number): string => `${Math.floor(100 * fraction)}%`;
