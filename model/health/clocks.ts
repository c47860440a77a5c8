/**
 * The health rule for wrong clocks. A wrong clock shows in the times that nodes report, and in the certificate dates of
 * nodes that can no longer connect.
 */
import { HOUR, parseTime } from '../../lib/clock.js';
import type { Node } from '../../proto/types.js';
import { readingText, SET_CLOCK, SKEW_MAX, skewText, timeText, type Reading } from '../node/clock.js';
import { nodeName } from '../node/name.js';
import { certificateDates, isExcused } from './nodes.js';
import type { Facts, Finding } from './problem.js';

export function clockWrong(node: Node, facts: Facts): Finding | undefined {
  const { view, now, measured } = facts;
  const self = view.nodes.get(measured.clocks?.ownId ?? '');
  if (!self) return undefined;
  const own = { host: nodeName(self), time: now };
  const found = { title: `the clock of ${nodeName(node)} seems wrong`, since: now, advice: SET_CLOCK };
  if (node.id !== self.id) {
    const reading = skewedReading(node, facts);
    return reading && !witnessAgainstSelf(facts) ? { ...found, text: skewText(reading, own) } : undefined;
  }
  const witness = witnessAgainstSelf(facts);
  if (witness) return { ...found, text: skewText(own, witness) };
  const [why] = [...view.nodes.values()].flatMap((other) => whyOutOfDate(other, facts) ?? []);
  const rejoin = 'If the clock is right, a worker whose certificate has expired must leave and join again';
  return why === undefined
    ? undefined
    : { ...found, text: `${readingText(own)}, but ${why}`, advice: `${SET_CLOCK}. ${rejoin}` };
}

/** Whether a wrong clock can be why the node cannot connect. Certificates tolerate one hour of skew. */
export function isLockedOut(node: Node, facts: Facts): boolean {
  const reading = skewedReading(node, facts);
  return (
    (reading !== undefined && Math.abs(reading.time - facts.now) > HOUR) || whyOutOfDate(node, facts) !== undefined
  );
}

function skewedReading(node: Node, { measured, now }: Facts): Reading | undefined {
  const time = measured.clocks?.timeOf(node.id) ?? now;
  return Math.abs(time - now) > SKEW_MAX ? { host: nodeName(node), time } : undefined;
}

const witnesses = new WeakMap<Facts, Reading | undefined>();

/**
 * Returns another node's clock reading as evidence that this manager's clock is wrong: if most nodes disagree with this
 * manager, or if this manager's time is before the swarm's creation.
 */
function witnessAgainstSelf(facts: Facts): Reading | undefined {
  if (witnesses.has(facts)) return witnesses.get(facts);
  const { view, now, measured } = facts;
  const heard = [...view.nodes.values()].filter(({ id }) => measured.clocks?.timeOf(id) !== undefined);
  const skewed = heard.flatMap((node) => skewedReading(node, facts) ?? []);
  const witness =
    2 * skewed.length > heard.length ? skewed[0] : skewed.find(({ time }) => time > now && isBeforeSwarm(facts));
  witnesses.set(facts, witness);
  return witness;
}

const isBeforeSwarm = ({ view, now }: Facts): boolean => now < parseTime(view.cluster()?.created_at ?? '') - SKEW_MAX;

/**
 * Explains why the certificate of a node that is down is invalid at this manager's time. A certificate that expired
 * while its node was already down says nothing about a clock.
 */
function whyOutOfDate(node: Node, facts: Facts): string | undefined {
  const { status, id } = node;
  const dates = status.state === 'down' && !isExcused(node) ? certificateDates(node) : undefined;
  if (!dates) return undefined;
  const certificate = `the certificate of ${nodeName(node)}`;
  // A manager renews its expired certificate by itself, and cannot always store the new one.
  if (!node.manager_status && Math.min(facts.now, parseTime(status.down_since)) > dates.end + HOUR)
    return `${certificate} expired at ${timeText(dates.end)}`;
  // The store keeps a not yet valid certificate even after the node has replaced it, and the node may simply be dead.
  const isAlive = facts.measured.clocks?.timeOf(id) !== undefined;
  return facts.now < dates.start && (isAlive || isBeforeSwarm(facts))
    ? `${certificate} is not valid before ${timeText(dates.start)}`
    : undefined;
}
