/**
 * Redacts `swarm status` for a public bug report: its groups of problems (`troubles`), its operations in progress
 * (`under_way`), and the comments of silenced alerts. The groups' titles and their advice to the user are kept: alerts
 * send the same texts out of the cluster, so these contain nothing private.
 */
import type { Health } from '../../proto/gen/swarm/v1/Health.js';
import type { Problem } from '../../proto/gen/swarm/v1/Problem.js';
import { redactErrorText } from './redact.js';

export const redactHealth = (health: Health): Health => ({
  ...health,
  troubles: health.troubles.map((group) => ({ ...group, problems: group.problems.map(redactProblem) })),
  under_way: health.under_way.map(redactReason),
  silences: health.silences.map((silence) => ({ ...silence, comment: '' })),
});

/**
 * Redacts a problem. The text of a service's or stack's problem is redacted too, since the reason in it may be an error
 * of the engine, which quotes settings such as the options of a mount.
 */
function redactProblem({ rule, labels, text, detail }: Problem): Problem {
  const isAboutTasks = 'service' in labels || 'stack' in labels;
  return { rule, labels, text: isAboutTasks ? redactReason(text) : text, detail: redactErrorText(detail) };
}

/** Redacts the part of a sentence after its first colon, which is the reason. */
const redactReason = (sentence: string): string => sentence.replace(/(?<=: ).*/s, redactErrorText);
