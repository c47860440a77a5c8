/** What the rules read from the containers, the faults and the commands of a history. */
import { posix } from 'node:path';
import { EXIT_NEWER_DATA } from '../../e2e/history/app/numbers.js';
import { MINUTE, SECOND, type Millis } from '../../lib/clock.js';
import type { ContainerRun, RunMount } from '../backend.js';
import { POSTGRES_TARGET } from '../project/project.js';
import {
  getOutput,
  type CallRecord,
  type CommandRecord,
  type FaultRecord,
  type History,
  type Interval,
  type Site,
} from '../history.js';

/** For the work that follows a fault, such as a failover, and for that of a command which has not waited. */
export const AFTERMATH: Millis = 30 * SECOND;

/** For a server to stop or to start once nothing prevents that, and for the proxies to learn of it. */
export const RESTART_TIME: Millis = 60 * SECOND;
/** The managers give up a deploy after ten minutes without progress. */
export const UNFINISHED_WORK_TIME: Millis = 10 * MINUTE;

/** What commands print once they have begun: a step of a deploy, or the progress of a service or a volume. */
const WORK =
  /^(Creating|Updating|Removing|Rolling back|Copying|Backing up) |^(?!Error|Warning|Downtime|Note|Target)\S+: /;

export const formatTime = ({ start }: History, at: Millis): string => `${((at - start) / SECOND).toFixed(1)} s`;
export const formatCommand = ({ args }: CommandRecord): string => args.join(' ');
export const describeRun = (run: ContainerRun): string => `${run.service} on ${run.host} (${findData(run)?.directory})`;

export const toBit = ({ request }: CallRecord): bigint => (request.type === 'add' ? 1n << BigInt(request.number) : 0n);

export const overlaps = (a: Interval, b: Interval): boolean => a.start <= b.end && b.start <= a.end;
export const getLife = ({ start, end = Infinity }: ContainerRun): Interval => ({ start, end });

export const hasMetNewerData = ({ exitCode }: ContainerRun): boolean => exitCode === EXIT_NEWER_DATA;

/** Only PostgreSQL gets this variable. Its sidecars and standbys have their own commands. */
export const isPostgres = ({ env, command }: ContainerRun): boolean =>
  'POSTGRES_PASSWORD' in env && command.length === 0;

/** Returns the innermost mount that has the path, with the real directory of that path. */
function findWritableMount({ mounts }: ContainerRun, path: string | undefined): RunMount | undefined {
  const [mount] = mounts
    .filter(({ target }) => `${path}/`.startsWith(`${target}/`))
    .sort((a, b) => b.target.length - a.target.length);
  if (path === undefined || !mount || mount.isReadOnly) return undefined;
  return { ...mount, directory: posix.join(mount.directory, posix.relative(mount.target, path)) };
}

/** Returns the mount in which the container's program keeps its database. */
export const findData = (run: ContainerRun): RunMount | undefined =>
  findWritableMount(run, isPostgres(run) ? (run.env['PGDATA'] ?? POSTGRES_TARGET) : run.env['DATA_DIR']);

/** Returns the mounts that a confirmed number needs: that of the database, and that of the uploads. */
export const listData = (run: ContainerRun): RunMount[] =>
  [findData(run), findWritableMount(run, run.env['UPLOAD_DIR'])].filter((mount) => mount !== undefined);

export const listRunning = ({ runs }: History, at: Millis): ContainerRun[] =>
  runs.filter(({ start, end = Infinity }) => start <= at && at < end);

/** Returns the containers that visitors of the site reach (`SITE`), or those that these need (`NEEDED_BY`). */
export const listSiteRuns = ({ runs }: History, { stack, key }: Site, role: 'SITE' | 'NEEDED_BY'): ContainerRun[] =>
  runs.filter(({ service, env }) => service.startsWith(`${stack}_`) && env[role] === key);

/** Whether the container's site writes only sessions, caches and logs. */
export const isStateless = ({ env }: ContainerRun): boolean => 'SCRATCH_FILES' in env;

export const isStatelessSite = (history: History, site: Site): boolean =>
  listSiteRuns(history, site, 'SITE').some(isStateless);

export const hasFault = ({ faults }: History, host: string, during: Interval, types?: readonly string[]): boolean =>
  faults.some((fault) => fault.host === host && overlaps(fault, during) && (types?.includes(fault.type) ?? true));

export const isAbsent = ({ absences }: History, host: string, during: Interval): boolean =>
  absences.some((absence) => absence.host === host && overlaps(absence, during));

/** Whether another host than this one could take tasks during all that time. */
export function hasSpareHost(history: History, host: string, during: Interval): boolean {
  const commands = history.commands.filter(({ start }) => start <= during.end);
  const isActivatedAfter = (command: CommandRecord, other: string): boolean =>
    commands.some(
      (each) =>
        formatCommand(each) === `node update --availability active ${other}` &&
        each.outcome === 'ok' &&
        each.start >= command.end &&
        each.end <= during.start,
    );
  const takesOut = (command: CommandRecord, other: string): boolean =>
    command.args[1] === 'reboot'
      ? command.outcome !== 'ok' || overlaps(command, during)
      : /--availability (drain|pause)/.test(formatCommand(command)) && !isActivatedAfter(command, other);
  return history.hosts.some(
    (other) =>
      other !== host &&
      !hasFault(history, other, during) &&
      !isAbsent(history, other, during) &&
      !commands.some((command) => command.args.includes(other) && takesOut(command, other)),
  );
}

/**
 * Returns the times in which the managers may have heard nothing of a host. Those that follow each other closely are one.
 * With few managers, the cut of another host may be that of the leader.
 */
export function listSeparations({ faults, absences, managers }: History, host: string): Interval[] {
  const separates = (fault: FaultRecord): boolean =>
    fault.host === host
      ? !['kill-container', 'full-disk'].includes(fault.type)
      : fault.type === 'cut' && managers.length < 3 && managers.includes(fault.host);
  const times = [...faults.filter(separates), ...absences.filter((absence) => absence.host === host)];
  const merged: Interval[] = [];
  for (const { start, end } of times.sort((a, b) => a.start - b.start)) {
    const last = merged.at(-1);
    if (last && start <= last.end + AFTERMATH)
      merged.splice(-1, 1, { start: last.start, end: Math.max(last.end, end) });
    else merged.push({ start, end });
  }
  return merged;
}

/** `stack follow` changes services only through the deploys of commits, which have records of their own. */
export const isReadOnly = (command: CommandRecord): boolean =>
  /^(status|volume ls|node ls|join-token|service ps|stack follow)/.test(formatCommand(command));

export const isBackup = (command: CommandRecord): boolean => /^(stack|volume) backup /.test(formatCommand(command));

/** Whether the command begins a swarm, or goes back to an earlier state of one. */
export const foundsSwarm = (command: CommandRecord): boolean =>
  command.outcome !== 'failed' && /^(init|manager restore)( |$)/.test(formatCommand(command));

/** Whether the command takes a host out of the swarm, or replaces the swarm. */
export const changesSwarm = (command: CommandRecord): boolean =>
  foundsSwarm(command) || (command.outcome !== 'failed' && /^(leave|node rm)( |$)/.test(formatCommand(command)));

/** Whether the managers may have gone on with the command's work after it had ended. */
export function isUnfinished(command: CommandRecord): boolean {
  const line = formatCommand(command);
  return command.outcome !== 'ok' || /--detach|--availability drain (?!.*--wait)|^stack rm /.test(line);
}

/** Whether a plan means this mount by `name`. It names a volume with `o: bind` by its folder. */
export const isPlannedAs = (
  { service }: ContainerRun,
  { source, target, directory }: RunMount,
  name: string,
): boolean =>
  name === source ||
  directory.endsWith(`:${name}`) ||
  (/^[\da-f]{64}$/.test(source) && name.replace(/\.\d+$/, '') === `${target} of ${service}`);

/** Whether the command has only been refused, before it began anything. */
export const isRefused = ({ outcome, lines }: CommandRecord): boolean =>
  outcome === 'failed' && !lines.some(({ text }) => WORK.test(text));

const listLeftStopped = (restore: CommandRecord): string[] =>
  /^Warning: (\S+(?:, \S+)*) stays? stopped, as in the set/m.exec(getOutput(restore))?.[1]?.split(', ') ?? [];

/** Whether the operator has asked for this service to stop or to go, so that no `Downtime:` line is due. */
export function isStopRequested(command: CommandRecord, service: string): boolean {
  if (isRefused(command)) return false;
  const { args } = command;
  const [verb, stack] = [args.slice(0, 2).join(' '), service.slice(0, service.indexOf('_'))];
  if (['stack stop', 'stack rm'].includes(verb)) return args.includes(stack);
  if (['service stop', 'service rm'].includes(verb)) return args.includes(service);
  if (verb === 'stack restore') return listLeftStopped(command).includes(service);
  if (verb === 'service scale') return args.includes(`${service}=0`);
  if (verb === 'service rollback') return args.includes(service) && /replicas: \d+ -> 0$/m.test(getOutput(command));
  const removal = `^((Removing|-) service ${service}\\b|Rolling back stack ${stack}: removing its services)`;
  return new RegExp(removal, 'm').test(getOutput(command));
}
