/**
 * The faults of the product that the test finds, and that are not fixed yet. A seed passes if each of its violations has
 * an entry. Delete an entry with its fix, and keep each so narrow that it hides no other fault.
 */
import type { ContainerRun } from './backend.js';
import { findCause, SiteTimeline } from './check/availability.js';
import { formatCommand, listSiteRuns, overlaps } from './check/facts.js';
import type { Violation } from './check/violation.js';
import type { CommandRecord, History } from './history.js';

type Matcher = (violation: Violation, history: History) => boolean;

export interface KnownFailure {
  readonly description: string;
  readonly matches: Matcher;
}

const findLastCommand = ({ commands }: History, pattern: RegExp, time: number): CommandRecord | undefined =>
  commands.findLast((command) => command.start <= time && pattern.test(formatCommand(command)));

/** Matches failures while a service that the site needs is announced as down, by a command of this kind. */
const matchDependency =
  (isMeant: (command: CommandRecord, isSiteHeld: boolean) => boolean): Matcher =>
  (violation, history) => {
    if (violation.rule !== 'unannounced failures') return false;
    const timeline = new SiteTimeline(history, violation.site);
    const holds = timeline.listAnnouncements('SITE').filter(({ hold }) => hold > 0);
    const lines = timeline.listAnnouncements('NEEDED_BY').filter(({ command }) =>
      isMeant(
        command,
        holds.some((hold) => hold.command === command),
      ),
    );
    return violation.calls.every((call) => call.status >= 500 && lines.some((line) => overlaps(line, call)));
  };

export const KNOWN_FAILURES: Readonly<Record<string, KnownFailure>> = {
  'deferred-update-without-downtime-line': {
    description:
      'An update or a drain that waits for a paused or drained node stops its task later, without a "Downtime:" line',
    matches: (violation, history) =>
      violation.rule === 'unannounced failures' &&
      violation.calls.every((call) => findCause(history, call)?.args.includes('active')) &&
      history.commands.some(
        ({ outcome, args, start }) =>
          start < violation.at && (outcome === 'unknown' || args.includes('--detach') || args.includes('drain')),
      ),
  },
  'empty-volume-without-node': {
    description:
      '"volume use --empty" announces a short downtime, although only the node with the stale copy suits the task',
    matches: (violation, history) => {
      if (violation.rule !== 'unannounced failures') return false;
      const command = findLastCommand(history, /^volume use /, violation.at);
      const hasStarted = ({ start }: ContainerRun): boolean => start > (command?.start ?? 0) && start < violation.at;
      const runs = listSiteRuns(history, violation.site, 'NEEDED_BY');
      return command?.args.includes('--empty') === true && runs.length > 0 && !runs.some(hasStarted);
    },
  },
  'downtime-of-dependency': {
    description: 'A "Downtime:" line names a service, but not the site that fails without it',
    matches: matchDependency(() => true),
  },
  // Last, since a task that has just started is common, and the first match names a violation.
  'starting-task-without-downtime-line': {
    description: 'A command has no "Downtime:" line for a service whose task is just starting',
    matches: (violation, history) => {
      if (violation.rule !== 'unannounced failures') return false;
      const command = findLastCommand(history, /^(stack (backup|deploy)|volume backup|node reboot) /, violation.at);
      const isStarting = ({ start }: ContainerRun): boolean =>
        command !== undefined && start <= command.start && start > command.start - 10_000;
      const runs = (['SITE', 'NEEDED_BY'] as const).flatMap((role) => listSiteRuns(history, violation.site, role));
      return runs.some(isStarting) && violation.calls.every((call) => findCause(history, call) === command);
    },
  },
};

export const findKnownFailure = (violation: Violation, history: History): string | undefined =>
  Object.entries(KNOWN_FAILURES).find(([, { matches }]) => matches(violation, history))?.[0];
