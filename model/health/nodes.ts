/** The health rules for nodes. A node is "suspect" if it is silent, but not marked down yet. */
import { X509Certificate } from 'node:crypto';
import { nanosToMillis, parseTime, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import { someOf } from '../../lib/some-of.js';
import type { Node, Task } from '../../proto/types.js';
import { nodeArgument, nodeName } from '../node/name.js';
import { isMostSilent, isSuspect } from '../node/suspicion.js';
import { nodeReason } from '../reasons.js';
import { FULL } from '../usage/disks.js';
import { recordAdvice } from './dead-records.js';
import type { Facts, Finding } from './problem.js';
import { wasLostWith } from './slots.js';

/** Nodes renew their certificates before only this fraction of the lifetime is left (node/identity/renewal.ts). */
const CERTIFICATE_LEFT = 0.1;
const NAMED_MAX = 8;
const KEEPS_TRAFFIC = '. Its host answers, so services with no other task still send traffic there';

/**
 * Whether a user has taken a worker out of service. Managers do not count: they are often drained permanently, and
 * still needed.
 */
export const isExcused = ({ spec, status, manager_status }: Node): boolean =>
  manager_status === null && (status.has_left || spec.availability === 'drain');

export const tasksLostWith = (node: Node, facts: Facts): Task[] =>
  [...facts.view.tasks.byNode(node.id)].filter(
    (task) => task.service_id !== '' && !task.run && wasLostWith(task, facts),
  );

export function nodeDown(node: Node, facts: Facts): Finding | undefined {
  const { state, message, down_since } = node.status;
  if (state !== 'down' || isExcused(node)) return undefined;
  const name = nodeName(node);
  const title = `${node.manager_status ? 'manager' : 'node'} ${name} is down`;
  const services = [...new Set(tasksLostWith(node, facts).map(({ service_name }) => service_name))].sort();
  const had = services.length > 0 ? `. It had tasks of ${someOf(services, 8)}` : '';
  return {
    title,
    text: `${title}${message && ` (${message})`}${had}${node.status.host_reachable ? KEEPS_TRAFFIC : ''}`,
    since: parseTime(down_since || node.updated_at),
    advice: 'Check its host, its swarmd and its network',
  };
}

/** `steps`: what must be done before the nodes are removed. */
export function lossAdvice(nodes: readonly Node[], steps: readonly string[], { view }: Facts): string {
  if (nodes.length > 0 && nodes.every(({ status }) => status.host_reachable))
    return `Check swarmd and the engine on ${nodes.length > 1 ? 'these hosts' : 'that host'}, and restart the one that hangs or has stopped`;
  const named = nodes.slice(0, NAMED_MAX);
  const names = named.map((node) => nodeArgument(node, view.nodes)).join(' ');
  const removal = named.some(({ manager_status }) => manager_status)
    ? `use "swarm node rm --force ${names}", and then add or promote a manager`
    : `use "swarm node rm ${names}"`;
  const check =
    nodes.length > 1
      ? 'Check their hosts, their swarmd and their network. If they are'
      : 'Check its host, its swarmd and its network. If it is';
  const records = named.map((node) => recordAdvice(node, view)).join('');
  return `${records}${check} gone for good, ${[...steps, removal].join(', then ')}`;
}

/** Each suspect node gets this problem. They are later grouped under one cause. */
export function findMostSilent(node: Node, facts: Facts): Finding | undefined {
  if (!isSuspect(node)) return undefined;
  const counts = countSilent(facts);
  if (counts.silent < 2 || !isMostSilent(counts)) return undefined;
  return {
    title: `${counts.silent} of ${counts.nodes} nodes are silent`,
    text: `node ${nodeName(node)} is ${node.status.message}`,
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
const silentNodes = new WeakMap<Facts, SilentNodes>();

function countSilent(facts: Facts): SilentNodes {
  const known = silentNodes.get(facts);
  if (known) return known;
  const nodes = [...facts.view.nodes.values()].filter(({ status }) => status.state !== 'down');
  const times = nodes.filter(isSuspect).map(({ updated_at }) => parseTime(updated_at));
  const counts = { nodes: nodes.length, silent: times.length, since: Math.max(...times) };
  silentNodes.set(facts, counts);
  return counts;
}

export function nodeUnreachable(node: Node, facts: Facts): Finding | undefined {
  if (nodeReason(node.status) !== 'unreachable' || isExcused(node) || findMostSilent(node, facts)) return undefined;
  const name = nodeName(node);
  const title = `node ${name} is unreachable`;
  const downAfter = nanosToMillis(node.spec.down_after ?? 0);
  const move = downAfter > 0 ? `use "swarm node update --down-after 0 ${name}"` : 'drain it';
  return {
    title,
    text: `${title}. It keeps its tasks ${downAfter > 0 ? `for up to ${formatSpan(downAfter)}` : 'until it is marked down'}`,
    since: parseTime(node.updated_at),
    advice: `Check its host and its network. To move its tasks ${downAfter > 0 ? 'now' : 'sooner'}, ${move}`,
  };
}

export function nodeCopied(node: Node, { now }: Facts): Finding | undefined {
  if (nodeReason(node.status) !== 'copied') return undefined;
  return {
    title: `node ${nodeName(node)} has a clone`,
    text: `node ${nodeName(node)} is ${node.status.message}`,
    since: now,
    advice: 'Run "swarm leave" on the clone, or switch the clone off. Clone machines only before they join',
  };
}

export function managerUnreachable(node: Node): Finding | undefined {
  if (node.manager_status?.reachability !== 'unreachable' || nodeReason(node.status) === 'restarting') return undefined;
  const title = `manager ${nodeName(node)} is unreachable`;
  const notice = node.description?.notice;
  return {
    title,
    text: notice ? `${title}: ${notice}` : title,
    since: parseTime(node.updated_at),
    advice: 'Run "swarm status" on that host. The cluster needs more than half of its managers',
  };
}

export function memoryFull(node: Node, { measured, now }: Facts): Finding | undefined {
  const { use, memory_total: total } = measured.ofNode(node.id) ?? {};
  const part = total ? (use?.memory ?? 0) / total : 0;
  if (part <= FULL || node.status.state === 'down') return undefined;
  const title = `the memory of node ${nodeName(node)} is nearly full`;
  const advice = 'Use "swarm stats" to see which tasks use it. Memory reservations keep too many of them off one node';
  return { title, text: `${title}: ${percent(part)} are used`, since: now, advice };
}

export function certificateOverdue(node: Node, { now }: Facts): Finding | undefined {
  const dates = node.status.state === 'down' ? undefined : certificateDates(node);
  if (!dates) return undefined;
  const { due, end } = dates;
  // A node that is up after the expiry has another certificate: a manager without a quorum signs one for itself.
  if (now < due || now >= end) return undefined;
  const title = `node ${nodeName(node)} has not renewed its certificate`;
  return {
    title,
    text: `${title}, which expires in ${formatSpan(end - now)}`,
    since: due,
    advice:
      'Look for the reason in the log of its swarmd, and check its clock. Without a certificate it must join again',
  };
}

type Dates = Record<'start' | 'due' | 'end', Millis>;
/** A cache, since parsing a certificate takes longer than all other rules for its node together. */
const knownDates = new WeakMap<Buffer, Dates>();

export function certificateDates({ certificate }: Node): Dates | undefined {
  const pem = certificate?.certificate;
  if (!pem?.length) return undefined;
  const known = knownDates.get(pem);
  if (known) return known;
  const { validFrom, validTo } = new X509Certificate(pem);
  const [start, end] = [Date.parse(validFrom), Date.parse(validTo)];
  const dates = { start, due: end - CERTIFICATE_LEFT * (end - start), end };
  knownDates.set(pem, dates);
  return dates;
}

export const percent = (part: number): string => `${Math.floor(100 * part)}%`;
