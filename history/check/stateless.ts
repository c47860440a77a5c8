/** A site without data of its own fails over, serves its deployed version, and rolls back, whatever files it writes. */
import type { Millis } from '../../lib/clock.js';
import { getImageVersion, type ContainerRun } from '../backend.js';
import { getOutput, type CallRecord, type CommandRecord, type History, type Site } from '../history.js';
import { SiteTimeline } from './availability.js';
import {
  AFTERMATH,
  changesSwarm,
  formatCommand,
  getLife,
  hasSpareHost,
  isPostgres,
  isReadOnly,
  isRefused,
  isStatelessSite,
  isUnfinished,
  listRunning,
  listSiteRuns,
  overlaps,
  RESTART_TIME,
} from './facts.js';
import { isWellAt, ROLLBACK_TIME } from './recovery.js';
import type { Violation } from './violation.js';

/** What the rules read of a service in a stack file. */
interface ServiceKeys {
  readonly image: string;
  readonly environment: Readonly<Record<string, unknown>>;
  readonly deploy: { readonly replicas?: number; readonly update_config?: { readonly failure_action?: string } };
}

const CHANGED_SERVICE = /^(?:Creating|Updating|Removing) service (\S+)/gm;

export const crashes = ({ env }: ContainerRun): boolean => env['DEFECT']?.startsWith('exit') ?? false;
export const isSound = ({ env }: ContainerRun): boolean => !('DEFECT' in env);

function readSiteKeys({ stackFile = '{}', args }: CommandRecord, { stack, key }: Site): ServiceKeys | undefined {
  const { services = {} } = JSON.parse(stackFile) as { services?: Record<string, ServiceKeys> };
  return Object.values(args.includes(stack) ? services : {}).find(({ environment }) => environment['SITE'] === key);
}

const findNextChange = ({ commands }: History, command: CommandRecord): CommandRecord | undefined =>
  commands.slice(commands.indexOf(command) + 1).find((each) => !isReadOnly(each));

const findLatestRun = (history: History, site: Site, at: Millis): ContainerRun | undefined =>
  listSiteRuns(history, site, 'SITE').findLast(({ start }) => start <= at);

export const checkStatelessSite = (history: History, site: Site): Violation[] =>
  isStatelessSite(history, site)
    ? [checkLostHosts, checkServedFiles, checkDeployedVersions, checkWantedRollbacks].flatMap((check) =>
        check(history, site),
      )
    : [];

/** Whether the site calls no database, or one that has run on another host than `lost` for a minute. */
function hasDatabase(history: History, site: Site, lost: string, { start, end }: CallRecord): boolean {
  const name = findLatestRun(history, site, start)?.env['DATABASE_HOST'];
  const isUp = (run: ContainerRun): boolean =>
    isPostgres(run) && run.host !== lost && run.start <= start - RESTART_TIME && getLife(run).end > end;
  return name === undefined || history.runs.some((run) => run.service === `${site.stack}_${name}` && isUp(run));
}

/** A minute after the loss of a host, that loss excuses no failure through the other hosts. */
function checkLostHosts(history: History, site: Site): Violation[] {
  const { commands, faults, managers } = history;
  const firstChange = commands.find(
    (each) => changesSwarm(each) || /^node (promote|demote) /.test(formatCommand(each)),
  );
  return faults.flatMap((fault): Violation[] => {
    const { type, host, start } = fault;
    const hasQuorum = managers.length >= 3 || !managers.includes(host);
    if (!['cut', 'power-loss'].includes(type) || !hasQuorum) return [];
    const end = Math.min(fault.end, firstChange?.start ?? Infinity);
    const timeline = new SiteTimeline({ ...history, faults: faults.filter((each) => each !== fault) }, site);
    const excuses = timeline.listExcuses();
    const failed = timeline.calls.find(
      (call) =>
        call.outcome !== 'ok' &&
        call.host !== host &&
        call.start >= start + RESTART_TIME &&
        call.end <= end &&
        !timeline.isRebooting(call) &&
        !excuses.some((excuse) => overlaps(excuse, call)) &&
        hasSpareHost(history, host, { start: call.start - RESTART_TIME, end: call.end }) &&
        hasDatabase(history, site, host, call),
    );
    const message = `${site.name} has no data, but still fails through ${failed?.host} after the loss of ${host}`;
    return failed ? [{ rule: 'no failover', site, at: failed.end, message }] : [];
  });
}

/** A volume keeps the files of the image that has filled it. */
function checkServedFiles({ calls }: History, site: Site): Violation[] {
  const call = calls.find((each) => each.site === site.name && each.version !== each.imageVersion);
  const message = `${site.name} serves the files of version ${call?.version} from the image of ${call?.imageVersion}`;
  return call ? [{ rule: 'wrong version', site, at: call.end, message }] : [];
}

/** The managers may roll a broken release back after its deploy, and a host that is away keeps its containers. */
function checkDeployedVersions(history: History, site: Site): Violation[] {
  const { commands, calls, faults, absences } = history;
  return commands.flatMap((command): Violation[] => {
    const keys = readSiteKeys(command, site);
    if (!keys || isUnfinished(command) || 'DEFECT' in keys.environment) return [];
    const [version, until] = [getImageVersion(keys.image), findNextChange(history, command)?.start ?? Infinity];
    const isDisturbed = (call: CallRecord): boolean =>
      [...faults, ...absences].some((each) => overlaps(each, { start: call.start - RESTART_TIME, end: call.end }));
    const call = calls
      .filter((each) => each.site === site.name && each.start >= command.end && each.end < until)
      .find((each) => each.outcome === 'ok' && each.version !== version && !isDisturbed(each));
    const message = `${site.name} serves version ${call?.version} after "swarm ${formatCommand(command)}" of ${version}`;
    return call ? [{ rule: 'wrong version', site, at: call.end, message }] : [];
  });
}

/**
 * Returns the command with which the owner has asked for the rollback of a broken release: that release's own, by the
 * file or a flag, or the next one. The data of another service that has changed too may rightly hold the rollback.
 */
function findRollbackRequest(
  history: History,
  site: Site,
  release: CommandRecord,
  { service }: ContainerRun,
): CommandRecord | undefined {
  const others = [...getOutput(release).matchAll(CHANGED_SERVICE)]
    .map(([, name]) => name)
    .filter((it) => it !== service);
  if (listSiteRuns(history, site, 'NEEDED_BY').some((run) => others.includes(run.service))) return undefined;
  const keys = history.commands.map((each) => readSiteKeys(each, site)).find(Boolean);
  // As in Docker Swarm, the file's word ends with the update.
  if (keys?.deploy.update_config?.failure_action === 'rollback' && release.outcome === 'failed') return release;
  if (release.args.includes('--rollback-on-failure')) return others.length === 0 ? release : undefined;
  const next = findNextChange(history, release);
  const lines = [`service rollback ${service}`, ...(others.length === 0 ? [`stack rollback ${site.stack}`] : [])];
  return next && lines.includes(formatCommand(next)) ? next : undefined;
}

/** Unlike `checkRollbacks`, this does not wait for the swarm to say that it rolls back. */
function checkWantedRollbacks(history: History, site: Site): Violation[] {
  const { commands, faults, recovery } = history;
  const runs = listSiteRuns(history, site, 'SITE');
  const countSound = (at: Millis): number =>
    listRunning(history, at).filter((run) => runs.includes(run) && isSound(run)).length;
  return commands.flatMap((release): Violation[] => {
    const { start, end, args } = release;
    const isRelease = readSiteKeys(release, site) !== undefined || args.includes('--image');
    if (!isRelease || isRefused(release) || release.outcome === 'unknown') return [];
    // After an earlier broken release, a rollback may return to that one.
    const former = findLatestRun(history, site, start);
    if (!former || !isSound(former) || !isWellAt(history, site, start)) return [];
    const broken = runs.find((run) => crashes(run) && start <= run.start && run.start <= end);
    const request = broken && findRollbackRequest(history, site, release, broken);
    if (!request) return [];
    const deadline = request.end + ROLLBACK_TIME;
    const hasWaited = (findNextChange(history, request)?.start ?? recovery.end) >= deadline;
    const hasFault = faults.some((fault) => overlaps(fault, { start: start - AFTERMATH, end: deadline }));
    // A rollback keeps the release's number of replicas.
    const replicas = Math.min(countSound(start), readSiteKeys(release, site)?.deploy.replicas ?? Infinity);
    if (!hasWaited || hasFault || (isWellAt(history, site, deadline) && countSound(deadline) >= replicas)) return [];
    const output = getOutput(request);
    const message = `${site.name} has no data, but stays broken after "swarm ${formatCommand(request)}":\n${output}`;
    return [{ rule: 'failed rollback', site, at: deadline, output, message }];
  });
}
