/**
 * Decides which health problems cause no alert: those covered by a silence (as in Alertmanager), a planned reboot, or a
 * label that turns alerts off.
 */
import { nanosToMillis, parseTime, type Nanos } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatDuration } from '../../lib/units.js';
import type { Service, Silence } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { findRebootingNode } from '../node/reboot.js';
import type { TracedProblem } from './causes.js';
import { parseAlertSettings } from './labels.js';
import type { HealthContext, HealthProblem } from './problem.js';
import { buildSubjectLabels } from './summary.js';

export const listActiveSilences = ({ view, now }: Pick<HealthContext, 'view' | 'now'>): Silence[] =>
  [...view.silences.values()].filter(({ until }) => parseTime(until) > now);

/** Throws INVALID_FIELD and LIMIT_REACHED. */
export function validateSilence(duration: Nanos, comment: string): void {
  if (duration < 1e9 || nanosToMillis(duration) > limits.silence_ms_max) {
    const expected = `1s to ${limits.silence_ms_max / 3_600_000}h`;
    throw swarmError('INVALID_FIELD', { field: '--for', value: formatDuration(duration), expected });
  }
  if (Buffer.byteLength(comment) > limits.silence_comment_bytes_max)
    throw swarmError('LIMIT_REACHED', { what: 'the size of a comment', limit: limits.silence_comment_bytes_max });
}

export const describeSilenceScope = ({ scope, name }: Pick<Silence, 'scope' | 'name'>): string =>
  scope === 'cluster' ? 'the whole cluster' : `${scope} ${name}`;

/**
 * Whether a silence or a planned reboot covers the problem. Both also cover consequences: `causeChain` lists the
 * problems that led to this one.
 */
export function isSilenced(problem: TracedProblem, silences: readonly Silence[], context: HealthContext): boolean {
  // Ignores the causes of a node's problem. Nodes that are lost together are grouped under the first loss, but
  // silencing that node must not silence the others.
  const chain = problem.subject.kind === 'node' ? [problem] : [problem, ...problem.causeChain];
  if (chain.some((link) => isExplainedByReboot(link, context))) return true;
  return silences.some(
    ({ scope, name }) =>
      scope === 'cluster' || chain.some(({ subject }) => buildSubjectLabels(subject, context)[scope] === name),
  );
}

/**
 * Whether a planned reboot explains the problem: the node is away, or it is back and its services are starting. The
 * rule topics "lost" and "link" are about a node that does not answer, "proxy" about its reverse proxy, and "tasks" and
 * "requests" about a service that lacks tasks or fails requests.
 */
function isExplainedByReboot(
  { subject: { kind, id }, rule: { topic } }: HealthProblem,
  { view }: HealthContext,
): boolean {
  if (kind === 'node') return ['lost', 'link', 'proxy'].includes(topic) && Boolean(view.nodes.get(id)?.reboot);
  if (kind !== 'service' || !['tasks', 'requests'].includes(topic)) return false;
  return findRebootingNode(view)?.reboot?.services[id] !== undefined;
}

/** Returns the services whose alert labels apply to a problem. */
export function listProblemServices({ subject: { kind, id } }: HealthProblem, { view }: HealthContext): Service[] {
  if (kind === 'stack') return [...view.services.values()].filter(({ spec }) => spec.labels[STACK_LABEL] === id);
  const service = kind === 'service' ? view.services.get(id) : undefined;
  return service ? [service] : [];
}

export function areAlertsDisabled(problem: HealthProblem, context: HealthContext): boolean {
  const services = listProblemServices(problem, context);
  return services.length > 0 && services.every(({ spec }) => parseAlertSettings(spec).isOff);
}
