/**
 * The faults of the product that the test finds, and that are not fixed yet. A seed passes if each of its violations has
 * an entry. Delete an entry with its fix, and keep each so narrow that it hides no other fault.
 */
import { getAppVersion, type ContainerRun } from './backend.js';
import { findData, formatCommand, hasMetNewerData, isRefused, listSiteRuns } from './check/facts.js';
import type { Violation } from './check/violation.js';
import type { History } from './history.js';

export interface KnownFailure {
  readonly description: string;
  readonly matches: (violation: Violation, history: History) => boolean;
}

export const KNOWN_FAILURES: Readonly<Record<string, KnownFailure>> = {
  'converted-storage': {
    description:
      'a restore takes a service back to an earlier image and other storage. If it returns to the storage that the later image has converted, it is asked only about older data',
    matches: returnsToConvertedStorage,
  },
};

function returnsToConvertedStorage(violation: Violation, history: History): boolean {
  if (violation.rule !== 'older version') return false;
  const runs = listSiteRuns(history, violation.site, 'SITE').toSorted((a, b) => a.start - b.start);
  const older = runs.find((run) => run.start === violation.at && hasMetNewerData(run));
  if (!older) return false;
  const hasItsData = (run: ContainerRun): boolean => findData(run)?.directory === findData(older)?.directory;
  const newer = runs.findLast(
    (run) => run.start < older.start && hasItsData(run) && getAppVersion(run) > getAppVersion(older),
  );
  if (!newer) return false;
  const isBetween = ({ start }: { start: number }): boolean => newer.start < start && start < older.start;
  const lines = history.commands.filter((each) => isBetween(each) && !isRefused(each)).map(formatCommand);
  return (
    lines.some((line) => line.startsWith('stack restore ')) &&
    lines.some((line) => line.includes('--accept-older-data')) &&
    runs.some((run) => isBetween(run) && !hasItsData(run))
  );
}

export const findKnownFailure = (violation: Violation, history: History): string | undefined =>
  Object.entries(KNOWN_FAILURES).find(([, { matches }]) => matches(violation, history))?.[0];
