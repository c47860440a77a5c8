/** The rules on getting back to a site that serves. */
import { SECOND, type Millis } from '../../lib/clock.js';
import type { ContainerRun } from '../backend.js';
import { getOutput, type History, type Site } from '../history.js';
import { AFTERMATH, findData, formatCommand, getLife, isPostgres, listSiteRuns, overlaps } from './facts.js';
import type { Violation } from './violation.js';

/** An automatic rollback has so long. The rule applies only if the operator has waited for it. */
export const ROLLBACK_TIME: Millis = 70 * SECOND;
/** A site counts as well if all its requests of this time have succeeded. */
const STEADY_TIME: Millis = 4 * SECOND;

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
  const newer = [...output.matchAll(/has since used the (?:volume|folder) (\S+)/g)].map(([, source]) => source);
  const hasWritten = (run: ContainerRun): boolean =>
    isPostgres(run) || calls.some(({ server, request }) => server === run.id && request.type === 'add');
  return runs.some((run) => newer.includes(findData(run)?.source) && hasWritten(run));
}

export function checkRollbacks(history: History, site: Site): Violation[] {
  const { commands, calls, faults } = history;
  const broken = listSiteRuns(history, site, 'SITE').filter(({ env }) => 'DEFECT' in env);
  const isWellAt = (end: Millis): boolean => {
    const last = calls.filter((call) => call.site === site.name && call.end > end - STEADY_TIME && call.end <= end);
    const isBroken = broken.some((run) => overlaps(getLife(run), { start: end - STEADY_TIME, end }));
    return !isBroken && last.length > 0 && last.every(({ outcome }) => outcome === 'ok');
  };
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
    if (!hasWaited || hasFault || !isWellAt(start) || isWellAt(deadline) || wouldLoseData(history, output)) return [];
    return { rule: 'failed rollback', site, at: deadline, output, message: `${site.name} stays down:\n${output}` };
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
