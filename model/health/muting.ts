/**
 * Decides which problems cause no alert: those covered by a silence, a planned reboot, or a label that turns alerts
 * off.
 */
import { nanosToMillis, parseTime, type Nanos } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatDuration } from '../../lib/units.js';
import type { Service, Silence } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { rebootingNode } from '../node/reboot.js';
import type { Traced } from './causes.js';
import { alertSettingsOf } from './labels.js';
import type { Facts, Problem } from './problem.js';
import { labelsOf } from './story.js';

export const activeSilences = ({ view, now }: Pick<Facts, 'view' | 'now'>): Silence[] =>
  [...view.silences.values()].filter(({ until }) => parseTime(until) > now);

/** Throws INVALID_FIELD and LIMIT_REACHED. */
export function checkSilence(duration: Nanos, comment: string): void {
  if (duration < 1e9 || nanosToMillis(duration) > limits.silence_ms_max) {
    const expected = `1s to ${limits.silence_ms_max / 3_600_000}h`;
    throw swarmError('INVALID_FIELD', { field: '--for', value: formatDuration(duration), expected });
  }
  if (Buffer.byteLength(comment) > limits.silence_comment_bytes_max)
    throw swarmError('LIMIT_REACHED', { what: 'the size of a comment', limit: limits.silence_comment_bytes_max });
}

export const silencedText = ({ scope, name }: Pick<Silence, 'scope' | 'name'>): string =>
  scope === 'cluster' ? 'the whole cluster' : `${scope} ${name}`;

/** A silence also covers all problems that its subject causes. So does a planned reboot. */
export function isSilenced(problem: Traced, silences: readonly Silence[], facts: Facts): boolean {
  // A node that is lost together with another node is not a consequence of that loss.
  const chain = problem.subject.kind === 'node' ? [problem] : [problem, ...problem.behind];
  if (chain.some((link) => comesWithReboot(link, facts))) return true;
  return silences.some(
    ({ scope, name }) => scope === 'cluster' || chain.some(({ subject }) => labelsOf(subject, facts)[scope] === name),
  );
}

/** Whether a planned reboot explains the problem: the node is away, or it is back and its services are starting. */
function comesWithReboot({ subject: { kind, id }, rule: { topic } }: Problem, { view }: Facts): boolean {
  if (kind === 'node') return ['lost', 'link', 'proxy'].includes(topic) && Boolean(view.nodes.get(id)?.reboot);
  if (kind !== 'service' || !['tasks', 'requests'].includes(topic)) return false;
  return rebootingNode(view)?.reboot?.services[id] !== undefined;
}

/** Returns the services whose alert labels apply to a problem. */
export function ownersOf({ subject: { kind, id } }: Problem, { view }: Facts): Service[] {
  if (kind === 'stack') return [...view.services.values()].filter(({ spec }) => spec.labels[STACK_LABEL] === id);
  const service = kind === 'service' ? view.services.get(id) : undefined;
  return service ? [service] : [];
}

export function isTurnedOff(problem: Problem, facts: Facts): boolean {
  const owners = ownersOf(problem, facts);
  return owners.length > 0 && owners.every(({ spec }) => alertSettingsOf(spec).isOff);
}
