/** Formats the plan of a commit that waits for consent, so that who approves it can see what it does. */
import { truncateToBytes } from '../../lib/truncate.js';
import { maskDifferences } from '../access/passwords.js';
import { hideDifferenceValues } from '../access/visible-keys.js';
import { describeDifference, type SettingDifference } from '../words/differences.js';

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
export function formatLoggedPlan(steps: readonly LoggedStep[], downtimes: readonly string[]): string {
  const visible = steps.map((step) => ({ ...step, differences: hideDifferenceValues('view', step.differences) }));
  return ['Plan of the commit:', ...listPlanLines(visible).map((line) => INDENT + line), ...downtimes, ''].join('\n');
}

/** Masks passwords, as the plan of any deploy does. */
export function listPlanLines(steps: readonly LoggedStep[]): string[] {
  const changes = steps.filter(({ action }) => action !== 'unchanged');
  const formatStep = ({ action, kind, name }: LoggedStep): string => `${action} ${kind} ${name}`;
  const formatSettings = ({ action, differences }: LoggedStep): string[] =>
    action === 'update' ? maskDifferences(differences).map((change) => INDENT + describeDifference(change)) : [];
  const detailed = changes.flatMap((step) => [formatStep(step), ...formatSettings(step)]);
  const lines = detailed.length > LINES_MAX ? changes.map(formatStep) : detailed;
  const shown = [
    ...lines.slice(0, LINES_MAX),
    ...(lines.length > LINES_MAX ? [`and ${lines.length - LINES_MAX} more`] : []),
  ];
  return shown.map((line) => truncateToBytes(line.replace(/\p{Cc}/gu, ' '), LINE_BYTES_MAX));
}
