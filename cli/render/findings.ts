import type { HostCheckFinding } from '../../host/check-types.js';
import { renderTable } from './table.js';

/** The text for each result of a host check: 'poor' is only a warning, while 'bad' is a failure. */
const LEVEL_LABELS = {
  good: 'ok',
  limited: 'limited',
  unknown: 'not checked',
  poor: 'WARNING',
  bad: 'FAILURE',
} as const;

/** Returns a line for each finding: what was checked, the result, and the command that fixes it. */
export function renderFindings(findings: readonly HostCheckFinding[]): string {
  const rows = findings.map(({ subject, level, found, fix }) => [
    subject,
    LEVEL_LABELS[level],
    fix === undefined ? found : `${found} (to fix it: ${fix})`,
  ]);
  return renderTable(['CHECK', 'RESULT', 'FOUND'], rows);
}
