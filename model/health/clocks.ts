/**
 * The health check that detects wrong clocks of nodes. A wrong clock shows in the times that nodes report, and in the
 * certificate dates of nodes that can no longer connect. The check runs on a manager, whose clock gives `context.now`,
 * and whose node id is `measured.clocks.ownId`. If that manager's own clock seems to be the wrong one, the problem is
 * reported for the manager, and not for the other nodes.
 */
import { HOUR, parseTime } from '../../lib/clock.js';
import type { Node } from '../../proto/types.js';
import {
  describeClockReading,
  FIX_CLOCK_ADVICE,
  SKEW_MAX,
  describeClockSkew,
  formatUtcMinute,
  type ClockReading,
} from '../node/clock-skew.js';
import { getNodeName } from '../node/name.js';
import { readCertificateDates, isOutOfService } from './nodes.js';
import type { HealthContext, HealthFinding } from './problem.js';

export function findWrongClock(node: Node, context: HealthContext): HealthFinding | undefined {
  const { view, now, samples } = context;
  const self = view.nodes.get(samples.clocks?.ownId ?? '');
  if (!self) return undefined;
  const ownReading = { host: getNodeName(self), time: now };
  const base = { title: `the clock of ${getNodeName(node)} seems wrong`, since: now, advice: FIX_CLOCK_ADVICE };
  if (node.id !== self.id) {
    const reading = findSkewedReading(node, context);
    return reading && !findOwnSkewEvidence(context)
      ? { ...base, text: describeClockSkew(reading, ownReading) }
      : undefined;
  }
  const evidence = findOwnSkewEvidence(context);
  if (evidence) return { ...base, text: describeClockSkew(ownReading, evidence) };
  const [certificateProblem] = [...view.nodes.values()].flatMap(
    (other) => explainInvalidCertificate(other, context) ?? [],
  );
  const rejoinAdvice = 'If the clock is right, a worker whose certificate has expired must leave and join again';
  return certificateProblem === undefined
    ? undefined
    : {
        ...base,
        text: `${describeClockReading(ownReading)}, but ${certificateProblem}`,
        advice: `${FIX_CLOCK_ADVICE}. ${rejoinAdvice}`,
      };
}

/** Whether a wrong clock can be why the node cannot connect. Certificates tolerate one hour of skew. */
export function isLockedOutByClock(node: Node, context: HealthContext): boolean {
  const reading = findSkewedReading(node, context);
  return (
    (reading !== undefined && Math.abs(reading.time - context.now) > HOUR) ||
    explainInvalidCertificate(node, context) !== undefined
  );
}

function findSkewedReading(node: Node, { samples, now }: HealthContext): ClockReading | undefined {
  const time = samples.clocks?.getNodeTime(node.id) ?? now;
  return Math.abs(time - now) > SKEW_MAX ? { host: getNodeName(node), time } : undefined;
}

const evidenceCache = new WeakMap<HealthContext, ClockReading | undefined>();

/**
 * Returns another node's clock reading as evidence that this manager's own clock is wrong, or undefined. There is such
 * evidence if most nodes disagree with this manager, or if this manager's time is before the swarm's creation.
 */
function findOwnSkewEvidence(context: HealthContext): ClockReading | undefined {
  if (evidenceCache.has(context)) return evidenceCache.get(context);
  const { view, now, samples } = context;
  const reportingNodes = [...view.nodes.values()].filter(({ id }) => samples.clocks?.getNodeTime(id) !== undefined);
  const skewed = reportingNodes.flatMap((node) => findSkewedReading(node, context) ?? []);
  const evidence =
    2 * skewed.length > reportingNodes.length
      ? skewed[0]
      : skewed.find(({ time }) => time > now && isBeforeSwarmCreation(context));
  evidenceCache.set(context, evidence);
  return evidence;
}

const isBeforeSwarmCreation = ({ view, now }: HealthContext): boolean =>
  now < parseTime(view.cluster()?.created_at ?? '') - SKEW_MAX;

/**
 * Explains why the certificate of a node that is down is invalid at this manager's time. A certificate that expired
 * while its node was already down says nothing about a clock.
 */
function explainInvalidCertificate(node: Node, context: HealthContext): string | undefined {
  const { status, id } = node;
  const dates = status.state === 'down' && !isOutOfService(node) ? readCertificateDates(node) : undefined;
  if (!dates) return undefined;
  const certificate = `the certificate of ${getNodeName(node)}`;
  // Only workers count here. A manager renews its expired certificate by itself, but cannot always put the new one into
  // the cluster store.
  if (!node.manager_status && Math.min(context.now, parseTime(status.down_since)) > dates.end + HOUR)
    return `${certificate} expired at ${formatUtcMinute(dates.end)}`;
  // A certificate that is not valid yet counts only with further evidence: the node still reports its time, or this
  // manager's time is before the swarm's creation. Otherwise the node may simply be dead, and may have replaced the
  // stored certificate long ago.
  const isAlive = context.samples.clocks?.getNodeTime(id) !== undefined;
  return context.now < dates.start && (isAlive || isBeforeSwarmCreation(context))
    ? `${certificate} is not valid before ${formatUtcMinute(dates.start)}`
    : undefined;
}
