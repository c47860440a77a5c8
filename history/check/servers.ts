/** The rules on directories. They see only the containers and their real mounts. */
import type { ContainerRun, RunMount } from '../backend.js';
import { getOutput, type CommandRecord, type History, type Interval, type Site } from '../history.js';
import {
  changesSwarm,
  describeRun,
  findData,
  formatCommand,
  getLife,
  isUnfinished,
  isAbsent,
  isPostgres,
  isRefused,
  isStopRequested,
  overlaps,
  UNFINISHED_WORK_TIME,
} from './facts.js';
import type { Violation } from './violation.js';

type Pair = readonly [first: ContainerRun, second: ContainerRun];

/** Returns the servers of each directory, in the order of their starts. */
function groupServers({ runs }: History): ContainerRun[][] {
  const servers = runs.filter(findData).sort((a, b) => a.start - b.start);
  return [...Map.groupBy(servers, (run) => findData(run)?.directory).values()];
}

/** SQLite locks its files, but that fails across hosts. */
function listOverlaps(history: History): Pair[] {
  return groupServers(history).flatMap((servers) =>
    servers.flatMap((second, index) =>
      servers
        .slice(0, index)
        .filter((first) => getLife(first).end > second.start && (isPostgres(first) || first.host !== second.host))
        .map((first) => [first, second] as const),
    ),
  );
}

/** No swarm can stop the servers of a host that is not its node. */
const involvesOutsider = (history: History, [first, second]: Pair): boolean =>
  first.host !== second.host &&
  [first, second].some(({ host }) => isAbsent(history, host, { start: second.start, end: second.start }));

/** Returns the times in which two servers have had the site's directory, through no fault of the swarm. */
export function listUnpreventableSharing(history: History, { key }: Site): Interval[] {
  const pairs = listOverlaps(history).filter((pair) => involvesOutsider(history, pair));
  const own = pairs.filter((pair) => pair.some(({ env }) => env['SITE'] === key || env['NEEDED_BY'] === key));
  return own.map((pair) => ({ start: pair[1].start, end: Math.min(...pair.map((run) => getLife(run).end)) }));
}

export function checkSingleServers(history: History): Violation[] {
  const pairs = listOverlaps(history).filter((pair) => !involvesOutsider(history, pair));
  const byServices = Map.groupBy(
    pairs,
    ([first, second]) => `${first.service} ${second.service} ${findData(first)?.directory}`,
  );
  return [...byServices.values()].flatMap(([pair]) => {
    if (!pair) return [];
    const [first, second] = pair;
    const message = `${describeRun(second)} starts beside ${first.service} on ${first.host}`;
    return { rule: 'two servers', at: second.start, message, first, second };
  });
}

/**
 * Whether a deploy may have pruned the service in this time, with no line that says so. That happens in the copy of a
 * rehearsal, and in the stack itself once the command has stopped waiting for its backups or its rehearsal.
 */
function mayPruneSilently(command: CommandRecord, service: string, during: Interval): boolean {
  const { args, stackFile, outcome, start, end } = command;
  if (stackFile === undefined || !args.includes('--prune')) return false;
  const stack = args.findLast((word) => !word.startsWith('-'));
  const stacks = [
    ...(args.includes('--rehearse') ? [`${stack}-rehearsal`] : []),
    ...(outcome === 'unknown' ? [stack] : []),
  ];
  const names = Object.keys((JSON.parse(stackFile) as { services?: object }).services ?? {});
  return (
    stacks.some((each) => service.startsWith(`${each}_`) && !names.some((name) => service === `${each}_${name}`)) &&
    overlaps({ start, end: end + (isUnfinished(command) ? UNFINISHED_WORK_TIME : 0) }, during)
  );
}

/** Whether the operator may have taken the directory from the first server before the second, or has let a rollback do so. */
function isGivenUp({ commands }: History, [{ service, start }, second]: Pair): boolean {
  const during: Interval = { start, end: second.start };
  const replacesServices = (command: CommandRecord): boolean =>
    changesSwarm(command) ||
    (/^(stack|node) restore/.test(formatCommand(command)) && !isRefused(command)) ||
    getOutput(command).includes('Rolling back stack');
  const deploy = commands.findLast((each) => each.args[1] === 'deploy' && each.start < during.end && !isRefused(each));
  // A site's own rollback brings back a server that the same deploy has removed.
  const mayRollBack =
    deploy !== undefined &&
    isUnfinished(deploy) &&
    second.start <= deploy.end + UNFINISHED_WORK_TIME &&
    (deploy.args.includes('--rollback-on-failure') || isStopRequested(deploy, second.service));
  // The rollback of such a deploy brings the pruned server back, and is as silent.
  const mayBePruned = [service, second.service].some((name) =>
    commands.some((each) => mayPruneSilently(each, name, during)),
  );
  return (
    mayRollBack ||
    mayBePruned ||
    commands.some((each) => overlaps(each, during) && (isStopRequested(each, service) || replacesServices(each)))
  );
}

/** A second server that waits must not take the directory between two tasks of the first. */
export function checkDisplacements(history: History): Violation[] {
  return groupServers(history).flatMap((servers) =>
    servers.flatMap((second, index) => {
      const first = servers[index - 1];
      if (!first || !isPostgres(first) || first.service === second.service || getLife(first).end > second.start)
        return [];
      const next = history.runs.find(({ service, start }) => service === first.service && start > first.start);
      const hasMoved = next !== undefined && findData(next)?.directory !== findData(first)?.directory;
      if (hasMoved || isGivenUp(history, [first, second])) return [];
      const message = `${describeRun(second)} takes the place of ${first.service}, which nobody has stopped`;
      return { rule: 'displaced server', at: second.start, message, first, second };
    }),
  );
}

/** Two such servers would overwrite each other's file on one host, and leave no data behind on separate hosts. */
const isRedisOnTmpfs = ({ image, command }: ContainerRun, { directory, isReadOnly }: RunMount): boolean =>
  image.startsWith('redis:') && command.length === 0 && !isReadOnly && /^[^:]+:tmpfs\//.test(directory);

/** Whether the last change of the service was a rollback of it alone, which has named the subpath that the mount has. */
function hasRolledBackSubpath(commands: readonly CommandRecord[], service: string, mount: RunMount): boolean {
  const stack = service.slice(0, service.indexOf('_'));
  const last = commands.findLastIndex(
    (command) => command.args[1] === 'deploy' && command.args.includes(stack) && !isUnfinished(command),
  );
  return commands
    .slice(last + 1)
    .filter((command) => formatCommand(command).startsWith('service rollback ') && command.args.includes(service))
    .flatMap((command) => [...getOutput(command).matchAll(/\.volume\.subpath: \S+ -> (\S+)$/gm)])
    .some(([, subpath]) => mount.directory.endsWith(`/${mount.source}/${subpath}`));
}

/** In the end, the containers that mount one volume see the same files, unless a command has said which does not. */
export function checkSharedVolumes({ runs, recovery, commands }: History): Violation[] {
  const isAnnounced = (service: string, source: string): boolean =>
    commands.some((command) =>
      getOutput(command).includes(`${service}: it is not in the file, so it keeps the volume ${source}`),
    );
  const mounts = runs
    .filter(({ end }) => end === undefined)
    .flatMap((run) => run.mounts.map((mount) => ({ ...mount, service: run.service, run })))
    .filter(({ service, source }) => !isAnnounced(service, source));
  return [...Map.groupBy(mounts, ({ source }) => source)].flatMap(([source, users]) => {
    // The subpath that the operator has asked for must be in the same copy of the volume as that of the others.
    const others = users.filter((user) => !hasRolledBackSubpath(commands, user.service, user));
    const hosts = new Set(users.map(({ directory }) => directory.replace(/\/.*/, '')));
    const directories = [...new Set((hosts.size > 1 ? users : others).map(({ directory }) => directory))];
    const services = [...new Set(users.map(({ service }) => service))];
    if (source.startsWith('/') || directories.length < 2 || services.length < 2) return [];
    if (users.every((user) => isRedisOnTmpfs(user.run, user))) return [];
    const message = `${services.join(' and ')} mount ${source}, and get ${directories.join(' and ')}`;
    return { rule: 'separated volume', at: recovery.end, message, directories };
  });
}
