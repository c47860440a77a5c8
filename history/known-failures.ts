/**
 * The faults of the product that the test finds, and that are not fixed yet. A seed passes if each of its violations has
 * an entry. Delete an entry with its fix, and keep each so narrow that it hides no other fault.
 */
import type { ContainerRun } from './backend.js';
import { findCause, SiteTimeline } from './check/availability.js';
import { AFTERMATH, findData, formatCommand, listSiteRuns, overlaps } from './check/facts.js';
import { checkSingleServers } from './check/servers.js';
import type { Violation } from './check/violation.js';
import { getOutput, type CommandRecord, type History } from './history.js';

type Of<Rule extends Violation['rule']> = Violation & { rule: Rule };
type Matcher = (violation: Violation, history: History) => boolean;

export interface KnownFailure {
  readonly description: string;
  readonly matches: Matcher;
}

const getDirectory = (run: ContainerRun | undefined): string => (run && findData(run)?.directory) ?? '';
const getSource = (run: ContainerRun | undefined): string => (run && findData(run)?.source) ?? '';
const isShared = (run: ContainerRun): boolean => getDirectory(run).startsWith('shared:');
const isBindVolume = (run: ContainerRun | undefined): boolean =>
  !getSource(run).startsWith('/') && /^h\d+:\//.test(getDirectory(run));
const getPath = (run: ContainerRun | undefined): string => getDirectory(run).replace(/^h\d+:/, '');

const findLastCommand = ({ commands }: History, pattern: RegExp, time: number): CommandRecord | undefined =>
  commands.findLast((command) => command.start <= time && pattern.test(formatCommand(command)));

/** Whether a node may have been down. A cut of a manager takes other nodes down. */
const hasRecentFault = ({ faults }: History, time: number): boolean =>
  faults.some((fault) => fault.type !== 'kill-container' && overlaps(fault, { start: time - AFTERMATH, end: time }));

/** Matches two servers on one directory, and what becomes of that directory's data afterwards. */
function matchTwoServers(isMeant: (first: ContainerRun, second: ContainerRun, history: History) => boolean): Matcher {
  return (violation, history) => {
    if (violation.rule === 'two servers') return isMeant(violation.first, violation.second, history);
    if (violation.rule !== 'lost numbers' && violation.rule !== 'damaged database') return false;
    return checkSingleServers(history).some(
      (earlier) =>
        earlier.rule === 'two servers' &&
        earlier.at <= violation.at &&
        [earlier.first.env['SITE'], earlier.first.env['NEEDED_BY']].includes(violation.site.key) &&
        (violation.rule !== 'lost numbers' || getDirectory(violation.reader) === getDirectory(earlier.first)) &&
        isMeant(earlier.first, earlier.second, history),
    );
  };
}

const matchLoss =
  (isMeant: (loss: Of<'lost numbers'>, history: History) => boolean): Matcher =>
  (violation, history) =>
    violation.rule === 'lost numbers' && isMeant(violation, history);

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
  'failover-on-shared-storage': {
    description: 'A node that is down loses its server on shared storage to another node, while that server still runs',
    matches: matchTwoServers(
      (first, second, history) =>
        isShared(first) && first.host !== second.host && hasRecentFault(history, second.start),
    ),
  },
  'successor-on-returning-node': {
    description: 'A node that was down starts the next server on a host folder before its old task there has stopped',
    matches: matchTwoServers(
      (first, second, history) =>
        first.service === second.service &&
        first.host === second.host &&
        !getPath(first).startsWith('volume/') &&
        hasRecentFault(history, second.start),
    ),
  },
  'node-rm-forgets-host-folder': {
    description: 'After "node rm --force", a server starts on the empty folder of another host, with only a warning',
    matches: matchLoss(({ reader, writer, at }, history) => {
      const removal = findLastCommand(history, /^node rm /, at);
      const isNamed = removal !== undefined && getOutput(removal).includes(`${getSource(reader)} (`);
      return isNamed && reader?.host !== writer?.host && getPath(reader) === getPath(writer);
    }),
  },
  'tmpfs-volume-on-two-nodes': {
    description: 'Services that share a volume with "type: tmpfs" run on different nodes, and share nothing',
    matches: (violation) =>
      violation.rule === 'separated volume' && violation.directories.every((each) => each.includes(':tmpfs/')),
  },
  'conversion-without-hold': {
    description: 'A conversion of folders pauses services without holding their requests, whatever its forecast says',
    matches: (violation, history) =>
      violation.rule === 'unannounced failures' &&
      violation.calls.every(
        (call) => call.status >= 500 && findCause(history, call)?.args.includes('--convert-folders'),
      ),
  },
  'volume-change-without-downtime-line': {
    description: '"volume restore" and "volume use" stop tasks without a "Downtime:" line',
    matches: (violation, history) => {
      if (violation.rule !== 'unannounced failures') return false;
      const timeline = new SiteTimeline(history, violation.site);
      const commands = history.commands.filter((command) =>
        /^volume (restore|use) (?!--test)/.test(formatCommand(command)),
      );
      const outages = commands.filter(({ outcome }) => outcome !== 'failed').map((command) => timeline.extend(command));
      return violation.calls.every((call) => outages.some((outage) => overlaps(outage, call)));
    },
  },
  'rollback-before-dependency': {
    description: 'A rollback updates a service without waiting for a service that it creates again, and depends on',
    matches: (violation, history) =>
      violation.rule === 'unannounced failures' &&
      violation.calls.every((call) => {
        const command = findLastCommand(history, /^stack (rollback|deploy) /, call.end);
        const isRollback = command && /back to revision|Rolling back stack/.test(getOutput(command));
        return call.status === 500 && isRollback && /^(Creating|\+) service \w+_(my)?api/m.test(getOutput(command));
      }),
  },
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
  'failed-restore-is-all-well': {
    description: 'After a restore that has failed halfway, the stack stays stopped, and status says that all is well',
    matches: (violation, history) =>
      violation.rule === 'no recovery' &&
      /All is well.*stopped by a user/s.test(violation.output) &&
      history.commands.some((command) => getOutput(command).includes('so no service runs: restore again')),
  },
  'starting-task-without-downtime-line': {
    description: 'A backup has no "Downtime:" line for a service whose task is just starting',
    matches: (violation, history) => {
      if (violation.rule !== 'unannounced failures') return false;
      const backup = findLastCommand(history, /^(stack|volume) backup /, violation.at);
      const isStarting = ({ start }: ContainerRun): boolean => Math.abs(start - (backup?.start ?? Infinity)) < 5_000;
      const runs = (['SITE', 'NEEDED_BY'] as const).flatMap((role) => listSiteRuns(history, violation.site, role));
      return runs.some(isStarting) && violation.calls.every((call) => findCause(history, call) === backup);
    },
  },
  'held-requests-before-database': {
    description: 'After a backup, held requests reach a site whose database does not serve yet',
    matches: matchDependency(
      (command, isSiteHeld) => isSiteHeld && /^(stack|volume) backup /.test(formatCommand(command)),
    ),
  },
  'downtime-of-dependency': {
    description: 'A "Downtime:" line names a service, but not the site that fails without it',
    matches: matchDependency(() => true),
  },
};

export const findKnownFailure = (violation: Violation, history: History): string | undefined =>
  Object.entries(KNOWN_FAILURES).find(([, { matches }]) => matches(violation, history))?.[0];
