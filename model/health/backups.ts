/**
 * The health rules for backups of stacks, of volumes, and of the managers' state. A backup is "suspect" if it is empty,
 * or much smaller than the last good one. The problems 'log not stored', 'gap' and 'no base' (no base backup) concern
 * the continuous archiving of PostgreSQL's WAL. 'replaced' means that the volume holds a different database than
 * before, as when PostgreSQL has created an empty one.
 */
import { parseTime } from '../../lib/clock.js';
import type { BackupProblem } from '../volume/backup-health.js';
import type { HealthContext, HealthFinding } from './problem.js';

export interface BackupHealthInput {
  /** What is backed up, as it appears in titles: "stack shop", "volume shop_data" or "the managers". */
  of: string;
  problems: readonly BackupProblem[];
  /** When the backed-up object's record last changed. */
  changedAt: string;
}

const TITLES: Record<BackupProblem['kind'], (subject: string) => string> = {
  failed: (subject) => `the backup of ${subject} has failed`,
  removed: (subject) => `${subject} has lost its last backup`,
  overdue: (subject) => `the backup of ${subject} is overdue`,
  suspect: (subject) => `the last backup of ${subject} is suspect`,
  partial: (subject) => `the last backup of ${subject} is partial`,
  damaged: (subject) => `the backups of ${subject} are damaged`,
  'log not stored': (subject) => `the WAL of ${subject} is not being archived`,
  gap: (subject) => `the backups of ${subject} have a gap`,
  'no base': (subject) => `new commits in ${subject} cannot be restored yet`,
  replaced: (subject) => `${subject} has a new database in place of its former one`,
  'test failed': (subject) => `the test of a restore of ${subject} has failed`,
  'test overdue': (subject) => `the test of a restore of ${subject} is overdue`,
  'not restored': (subject) => `${subject} was not restored after the loss of its node`,
  'half restored': (subject) => `${subject} is stopped, since its restore has not finished`,
};

/**
 * Creates the rule for one kind of problem. The cause goes only into `detail`, which is not sent in alerts, because it
 * may quote the output of a database dump. `isUnrelatedToChange` says that no recent deploy is to be blamed.
 */
export const createBackupRule =
  (kind: BackupProblem['kind']) =>
  ({ of: subject, problems, changedAt }: BackupHealthInput, { now }: HealthContext): HealthFinding | undefined => {
    const problem = problems.find((candidate) => candidate.kind === kind);
    if (!problem || problem.isTransient) return undefined;
    const title = TITLES[kind](subject);
    const since = changedAt === '' ? now : parseTime(changedAt);
    const { text: detail, publicCause, advice = 'Use "swarm volume backups" to see why' } = problem;
    if (publicCause !== undefined)
      return {
        title,
        text: `${title}: ${publicCause}`,
        ...(kind === 'partial' && { detail }),
        since,
        advice,
        isUnrelatedToChange: true,
      };
    return { title, text: title, detail, since, advice, isUnrelatedToChange: true };
  };
