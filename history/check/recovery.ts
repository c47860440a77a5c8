/** The rules on getting back to a site that serves. */
import { SECOND, type Millis } from '../../lib/clock.js';
import type { ContainerRun, RunMount } from '../backend.js';
import { getOutput, type History, type Site } from '../history.js';
import { hasDirectory } from './consents.js';
import {
  AFTERMATH,
  changesSwarm,
  formatCommand,
  getLife,
  hasMetNewerData,
  isPostgres,
  isReadOnly,
  listSiteRuns,
  overlaps,
  RESTART_TIME,
} from './facts.js';
import type { Violation } from './violation.js';

/** An automatic rollback has so long. The rule applies only if the operator has waited for it. */
export const ROLLBACK_TIME: Millis = 70 * SECOND;
/** A site counts as well if all its requests of this time have succeeded. */
const STEADY_TIME: Millis = 4 * SECOND;

/** The directory that a rollback would leave: for an earlier one, or since the earlier file lacks its mount. */
const NEWER_DATA = /(?:has since used|would run without its data at \S+ which stays in) the (?:volume|folder) (\S+)/g;
/** The same, if the earlier directory was never written. A deploy's own warnings use these words too. */
const LEFT_DATA =
  /(?:The data stays|They stay) in the (?:volume|folder) (\S+)(?=.*To go back without the later writes)/g;
const NODE_CHANGE = /^node (update|promote|demote) /;

export const AUTOMATIC_ROLLBACK = /^Rolling back stack |service rolled back|update rolled back/m;

/** Every generated project is one that people write, so its first deploy must work. */
export function checkFirstDeploy({ commands: [deploy], calls, recovery }: History): Violation[] {
  if (deploy?.outcome === 'ok' && calls.some(({ outcome }) => outcome === 'ok')) return [];
  return [
    { rule: 'refused project', at: recovery.end, message: `the first deploy fails:\n${deploy && getOutput(deploy)}` },
  ];
}

/** Whether a rollback had to choose between the site and data, which only a person may do. */
function wouldLoseData({ calls, runs }: History, output: string): boolean {
  const newer = [...output.matchAll(NEWER_DATA), ...output.matchAll(LEFT_DATA)].map(([, name = '']) => name);
  const hasWritten = (run: ContainerRun): boolean =>
    isPostgres(run) || calls.some(({ server, request }) => server === run.id && request.type === 'add');
  return runs.some((run) => newer.some((name) => hasDirectory(run, name)) && hasWritten(run));
}

export function isWellAt(history: History, site: Site, end: Millis): boolean {
  const start = end - STEADY_TIME;
  const last = history.calls.filter((call) => call.site === site.name && call.end > start && call.end <= end);
  const isBroken = listSiteRuns(history, site, 'SITE').some(
    (run) => 'DEFECT' in run.env && overlaps(getLife(run), { start, end }),
  );
  return !isBroken && last.length > 0 && last.every(({ outcome }) => outcome === 'ok');
}

export function checkRollbacks(history: History, site: Site): Violation[] {
  const { commands, faults } = history;
  return commands.flatMap((command, index) => {
    const { start, end, outcome, args } = command;
    const [output, deadline] = [getOutput(command), end + ROLLBACK_TIME];
    const isDeploy = formatCommand(command).startsWith('stack deploy ') && args.includes(site.stack);
    if (!isDeploy || outcome !== 'failed' || !AUTOMATIC_ROLLBACK.test(output)) return [];
    const hasWaited = (commands[index + 1]?.start ?? 0) >= deadline;
    const hasFault = faults.some((fault) => overlaps(fault, { start: start - AFTERMATH, end: deadline }));
    const maintenance = commands
      .slice(0, index)
      .findLast((each) => each.args[1] === 'maintenance' && each.args.includes(site.name));
    if (maintenance?.args.includes('on')) return [];
    const isTooOld = listSiteRuns(history, site, 'SITE').some(
      (run) => hasMetNewerData(run) && overlaps(getLife(run), { start, end: deadline }),
    );
    if (!hasWaited || hasFault || isTooOld || wouldLoseData(history, output)) return [];
    if (!isWellAt(history, site, start) || isWellAt(history, site, deadline)) return [];
    return { rule: 'failed rollback', site, at: deadline, output, message: `${site.name} stays down:\n${output}` };
  });
}

/** A site that keeps nothing on a lost host, or only what `status` has called safe, serves again through the others. */
export function checkFailovers(history: History, site: Site): Violation[] {
  const { commands, calls, faults, managers, reports } = history;
  const runs = [...listSiteRuns(history, site, 'SITE'), ...listSiteRuns(history, site, 'NEEDED_BY')];
  return faults.flatMap((fault): Violation[] => {
    const { type, host, start, end } = fault;
    const due = { start: start + RESTART_TIME, end: start + RESTART_TIME + STEADY_TIME };
    const report = reports.findLast(({ at }) => at < start);
    if (!['cut', 'power-loss'].includes(type) || end < due.end || !report) return [];
    const around = { start: report.at - STEADY_TIME, end: due.end };
    const isAlone =
      !faults.some((other) => other !== fault && overlaps(other, around)) &&
      !commands.some((each) => !isReadOnly(each) && overlaps(each, around));
    const hasOtherNodes =
      (managers.length >= 3 || !managers.includes(host)) &&
      !commands.some((each) => each.start < start && (changesSwarm(each) || NODE_CHANGE.test(formatCommand(each))));
    const isSafe = ({ source }: RunMount): boolean =>
      report.risks.some(({ volume, protection }) => volume === source && ['synchronous', 'peers'].includes(protection));
    const needsHost = runs.some(
      (run) => run.host === host && overlaps(getLife(run), around) && !run.mounts.every(isSafe),
    );
    const wasWell = report.problems.length === 0 && !report.isBusy && isWellAt(history, site, start);
    if (!isAlone || !hasOtherNodes || needsHost || !wasWell) return [];
    const failed = calls.find(
      (call) =>
        call.site === site.name &&
        call.host !== host &&
        call.outcome !== 'ok' &&
        call.start >= due.start &&
        call.start <= due.end,
    );
    const message = `${site.name} still fails through ${failed?.host}, though it needs nothing of the lost ${host}`;
    return failed ? [{ rule: 'no failover', site, at: failed.end, message }] : [];
  });
}

export function checkRecovery({ commands, calls, recovery }: History, site: Site): Violation[] {
  const failed = calls.find((call) => call.site === site.name && call.start >= recovery.end && call.outcome !== 'ok');
  if (!failed) return [];
  const status = commands.findLast(({ args }) => args[0] === 'status');
  const deploy = commands.findLast(({ args, start }) => args[1] === 'deploy' && start >= recovery.start);
  const output = [deploy?.outcome === 'ok' ? undefined : deploy, status]
    .flatMap((each) => (each ? getOutput(each) : []))
    .join('\n');
  const message = `${site.name} fails through ${failed.host} (${failed.status}: ${failed.error}). The operator has read:\n${output}`;
  return [{ rule: 'no recovery', site, at: failed.end, output, message }];
}
