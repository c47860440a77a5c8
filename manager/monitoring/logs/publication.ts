/**
 * Validates the log lines that an agent of an earlier swarm-ts version sends with the RPC `PublishLogs`. Such a message
 * is a "publication". A rule checks one field, and returns its problem or undefined. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import {
  anything,
  fields,
  id,
  list,
  oneOf,
  plainText,
  rule,
  formatForDisplay,
  type FieldCheck,
} from '../../../proto/check.js';
import type { LogLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import type { LogPublication } from '../../../proto/gen/swarm/v1/LogPublication.js';

const TIMESTAMP_BYTES = 64; // RFC 3339 with nanoseconds needs about thirty
const lineRule = fields<LogLine>({
  task_id: id,
  node_id: anything, // the manager knows the node by its certificate
  timestamp: plainText(TIMESTAMP_BYTES),
  stream: oneOf(['stdout', 'stderr']),
  data: rule(
    `${limits.log_published_line_bytes_max} bytes at most`,
    ({ length }) => length <= limits.log_published_line_bytes_max,
  ),
});
const totalSizeRule: FieldCheck<LogPublication['lines']> = rule(
  `${limits.log_publication_bytes_max} bytes at most`,
  (lines) => lines.reduce((sum, { data }) => sum + data.length, 0) <= limits.log_publication_bytes_max,
);
const publicationRule = fields<LogPublication>({
  subscription_id: id,
  lines: (lines, field) => totalSizeRule(lines, field) ?? list(lineRule, Infinity)(lines, field),
  ended_task_ids: list(id, Infinity),
  err: anything,
});

/** Throws INVALID_FIELD. */
export function checkPublication(published: LogPublication): void {
  const problem = publicationRule(published, '');
  if (problem) throw swarmError('INVALID_FIELD', { ...problem, value: formatForDisplay(problem.value) });
}
