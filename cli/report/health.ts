/**
 * Redacts `swarm status` for a public bug report. Titles and advice are kept: alerts use the same texts, so they are
 * already safe to leave the cluster.
 */
import type { Health } from '../../proto/gen/swarm/v1/Health.js';
import type { Problem } from '../../proto/gen/swarm/v1/Problem.js';
import { gistOf } from './redact.js';

export const redactedHealth = (health: Health): Health => ({
  ...health,
  troubles: health.troubles.map((trouble) => ({ ...trouble, problems: trouble.problems.map(redactedProblem) })),
  under_way: health.under_way.map(withGistOfReason),
  silences: health.silences.map((silence) => ({ ...silence, comment: '' })),
});

/**
 * The reason for a service's or stack's problem may be an engine's error, which quotes settings such as the options of
 * a mount.
 */
function redactedProblem({ rule, labels, text, detail }: Problem): Problem {
  const isOfTasks = 'service' in labels || 'stack' in labels;
  return { rule, labels, text: isOfTasks ? withGistOfReason(text) : text, detail: gistOf(detail) };
}

const withGistOfReason = (sentence: string): string => sentence.replace(/(?<=: ).*/s, gistOf);
