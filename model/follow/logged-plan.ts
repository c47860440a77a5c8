/** The plan of a commit that waits for consent is a part of its log, so that who approves it can see what it does. */
import { truncateToBytes } from '../../lib/truncate.js';
import { maskDifferences } from '../access/passwords.js';
import { hideDifferenceValues } from '../access/visible-keys.js';
import { describeDifference, type SettingDifference } from '../words/differences.js';

const HEADING = 'Plan of the commit:';
const INDENT = '  ';
/** Half of a stored log, so that the question after it cannot push out the heading. */
const LINES_MAX = 50;
const LINE_BYTES_MAX = 120;

interface LoggedStep {
  action: 'create' | 'update' | 'remove' | 'unchanged';
  kind: string;
  name: string;
  differences: readonly SettingDifference[];
}

/** Every role reads the log, so it has only the values that the role `view` may see. */
export function formatLoggedPlan(steps: readonly LoggedStep[]): string {
  const changes = steps.filter(({ action }) => action !== 'unchanged');
  const formatStep = ({ action, kind, name }: LoggedStep): string => `${action} ${kind} ${name}`;
  const formatSettings = ({ action, differences }: LoggedStep): string[] =>
    action === 'update'
      ? maskDifferences(hideDifferenceValues('view', differences)).map((change) => INDENT + describeDifference(change))
      : [];
  const detailed = changes.flatMap((step) => [formatStep(step), ...formatSettings(step)]);
  const lines = detailed.length > LINES_MAX ? changes.map(formatStep) : detailed;
  const shown = [
    ...lines.slice(0, LINES_MAX),
    ...(lines.length > LINES_MAX ? [`and ${lines.length - LINES_MAX} more`] : []),
  ];
  return `${HEADING}\n${shown.map((line) => `${INDENT}${truncateToBytes(line.replace(/\p{Cc}/gu, ' '), LINE_BYTES_MAX)}\n`).join('')}`;
}

/** Returns "" if the log has no plan. A build may print the heading too, but only before the plan. */
export function findLoggedPlan(log: string): string {
  const lines = log.split('\n');
  const rest = lines.includes(HEADING) ? lines.slice(lines.lastIndexOf(HEADING) + 1) : [];
  const end = rest.findIndex((line) => !line.startsWith(INDENT));
  return rest
    .slice(0, end < 0 ? undefined : end)
    .map((line) => line.slice(INDENT.length))
    .join('\n');
}
