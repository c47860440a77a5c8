/**
 * The health rules for backups of stacks, of volumes, and of the managers' state. A backup is "suspect" if it is empty,
 * or much smaller than the last good one. The kinds about the WAL, a gap or a base backup concern continuous archiving
 * for PostgreSQL.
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

const TITLES: Record<BackupProblem['kind'], (of: string) => string> = {
  failed: (of) => `the backup of ${of} has failed`,
  overdue: (of) => `the backup of ${of} is overdue`,
  suspect: (of) => `the last backup of ${of} is suspect`,
  damaged: (of) => `the backups of ${of} are damaged`,
  'log not stored': (of) => `the WAL of ${of} is not being archived`,
  gap: (of) => `the backups of ${of} have a gap`,
  'no base': (of) => `new commits in ${of} cannot be restored yet`,
  replaced: (of) => `${of} has a new database in place of its former one`,
  'test failed': (of) => `the test of a restore of ${of} has failed`,
  'test overdue': (of) => `the test of a restore of ${of} is overdue`,
  'not restored': (of) => `${of} was not restored after the loss of its node`,
};

/**
 * Creates the rule for one kind of problem. The cause goes only into `detail`, which is not sent in alerts, because it
 * may quote the output of a database dump. `isUnrelatedToChange` says that no recent deploy is to be blamed.
 */
export const createBackupRule =
  (kind: BackupProblem['kind']) =>
  ({ of, problems, changedAt }: BackupHealthInput, { now }: HealthContext): HealthFinding | undefined => {
    const problem = problems.find((candidate) => candidate.kind === kind);
    if (!problem) return undefined;
    const title = TITLES[kind](of);
    const since = changedAt === '' ? now : parseTime(changedAt);
    const { text: detail, advice = 'Use "swarm volume backups" to see why' } = problem;
    return { title, text: title, detail, since, advice, isUnrelatedToChange: true };
  };
