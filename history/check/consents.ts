/** Finds the losses that the operator has accepted. A warning alone is no consent. */
import type { Millis } from '../../lib/clock.js';
import type { ContainerRun, RunMount } from '../backend.js';
import { getOutput, type CommandRecord, type History, type Interval, type Site } from '../history.js';
import {
  AFTERMATH,
  findData,
  formatCommand,
  getLife,
  isPlannedAs,
  isRefused,
  isUnfinished,
  listData,
  listSeparations,
  listSiteRuns,
  overlaps,
} from './facts.js';
import { findVolumePolicy } from './policies.js';
import {
  listGivenConsents,
  readAcceptedEmptyData,
  readAcceptedOffer,
  readAnsweredQuestion,
  wasAsked,
} from './questions.js';

/** Lets a site go on with other data, once. The interval is that of the command, or of the loss of a host. */
export interface Consent extends Interval, Scope {
  /** Unset if the stack file has given the consent. */
  readonly command?: CommandRecord;
  /** The work may begin after the interval has ended. */
  readonly isUnfinished: boolean;
}

interface Scope {
  /** Whether the site may go on with this server's data. */
  readonly allows: (server: ContainerRun) => boolean;
  /** By a flag, an answer or an edit. Otherwise it is only the verb, which says nothing about a server that runs on. */
  readonly isExplicit: boolean;
  readonly fallback?: Fallback;
  /** The volumes and folders that the operator has agreed to go without, with no other mount in their place. */
  readonly unmounted?: readonly string[];
}

/** The saved data that a consent asks for. It gives up only later writes. */
export interface Fallback {
  readonly source: 'backup' | 'standby' | 'the newer one';
  readonly stack: string;
  /** Unset for a backup set. */
  readonly volume?: string;
  /** By `max_age`, the data is not from before this time. */
  readonly oldest?: Millis;
}

const OLDER_DATA = /would get older data from the (?:volume|folder) (\S+)/g;
const SINCE_USED_DIRECTORY = /has since used the (?:volume|folder) (\S+)/g;
const NEW_DIRECTORY = /its new (?:volume|folder) (\S+)(?: \([^)]*\))? at \S+ (?:starts empty|hides|has been used by)/g;
const UNMOUNTED_DIRECTORY = /without its data at \S+ which stays in the (?:volume|folder) (\S+)/g;
const LEFT_DIRECTORY = /The data stays in the (?:volume|folder) (\S+?)\.?(?: |$)/g;
const ANONYMOUS_SUCCESSOR = /"swarm volume cp \S+ \S+:([^\s"]+)"/g;
const PLANNED_VOLUME = /^~ (?:volume|folder) ([^@\s]+)\S* \(on /gm;
const PLANNED_ANONYMOUS = /^~ volume (\/\S* of [^.\s]+)\S* \(on /gm;
const ONLY_COPY = /[Nn]ode (\S+) has the only copy of (.*?)\. Without/;

const hasAgreed = (command: CommandRecord): boolean =>
  command.args.some((word) => ['--replace', '--yes', '--force'].includes(word)) ||
  (wasAsked(command) && command.answer === 'y');
const isWithoutEffect = (command: CommandRecord): boolean =>
  isRefused(command) || command.args.includes('--test') || (wasAsked(command) && command.answer === 'n');

const hasName = (text: string, name: string): boolean => new RegExp(`(?<![a-z0-9])${name}(?![a-z0-9])`).test(text);

const listSources = (server: ContainerRun): string[] => listData(server).map(({ source }) => source);

export function listConsents(history: History, site: Site): Consent[] {
  const runs = [...listSiteRuns(history, site, 'SITE'), ...listSiteRuns(history, site, 'NEEDED_BY')];
  const servers = runs.filter(findData).sort((a, b) => a.start - b.start);
  const fromCommands = history.commands.flatMap((command) => {
    const scope = isWithoutEffect(command) ? undefined : findScope(history, command, site, servers);
    const { start, end } = command;
    return scope ? { start, end, command, isUnfinished: isUnfinished(command), ...scope } : [];
  });
  return [
    ...fromCommands,
    ...listStorageEdits(history, site, servers),
    ...listAutomaticRestores(history, site, servers),
  ];
}

function findScope(
  history: History,
  command: CommandRecord,
  { stack }: Site,
  servers: readonly ContainerRun[],
): Scope | undefined {
  const { args } = command;
  const line = formatCommand(command);
  const allowSources = (sources: readonly string[], isExplicit: boolean): Scope | undefined => {
    const allows = (server: ContainerRun): boolean => listSources(server).some((source) => sources.includes(source));
    return servers.some(allows) ? { allows, isExplicit } : undefined;
  };

  if (line.startsWith('stack restore ') && args.includes(stack)) {
    const unmounted = findFlagScope(history, command, servers)?.unmounted ?? [];
    return { allows: () => true, isExplicit: hasAgreed(command), fallback: { source: 'backup', stack }, unmounted };
  }
  if (line.startsWith('node restore')) {
    const planned = [PLANNED_VOLUME, PLANNED_ANONYMOUS]
      .flatMap((pattern) => [...getOutput(command).matchAll(pattern)])
      .map(([, name = '']) => name);
    if (getOutput(command).includes(`Stack ${stack}: backup set`))
      return { allows: () => true, isExplicit: hasAgreed(command), fallback: { source: 'backup', stack } };
    const sources = servers.flatMap((server) =>
      listData(server).flatMap((mount) =>
        planned.some((name) => isPlannedAs(server, mount, name)) ? mount.source : [],
      ),
    );
    const [scope, [volume]] = [allowSources(sources, hasAgreed(command)), sources];
    return scope && volume ? { ...scope, fallback: { source: 'backup', stack, volume } } : undefined;
  }
  if (/^stack rm .*--volumes/.test(line) && args.includes(stack))
    return { allows: (server) => listSources(server).some((source) => !source.startsWith('/')), isExplicit: true };
  if (/^volume (restore|use) /.test(line)) {
    const scope = allowSources(args, hasAgreed(command));
    const volume = servers.flatMap(listSources).find((source) => args.includes(source));
    const source = args[1] === 'restore' ? 'backup' : args.includes('--standby') ? 'standby' : undefined;
    return scope && volume && source ? { ...scope, fallback: { source, stack, volume } } : scope;
  }
  if (/^volume rm .*--force/.test(line)) {
    const [host, volume = ''] = args.at(-1)?.split(':') ?? [];
    const last = servers.findLast((server) => server.start < command.start && listSources(server).includes(volume));
    const hasMovedSince = history.commands.some(
      (each) =>
        each.start > (last?.start ?? 0) &&
        each.start < command.start &&
        /^volume (move|use|restore) |^node restore|--move-volumes/.test(formatCommand(each)),
    );
    return last?.host === host || hasMovedSince ? allowSources([volume], true) : undefined;
  }
  if (line.startsWith('node rm ')) {
    const [, host, folders = ''] = ONLY_COPY.exec(getOutput(command)) ?? [];
    const allows = (server: ContainerRun): boolean =>
      server.host !== host &&
      folders
        .split(', ')
        .some((path) => listData(server).some(({ directory }) => `${directory}/`.includes(`:${path}/`)));
    return wasAsked(command) && servers.some(allows) ? { allows, isExplicit: true } : undefined;
  }
  return findFlagScope(history, command, servers);
}

/** A subpath is named after its volume, as in "VOLUME/SUBPATH". */
const isNamedAs = ({ source, directory }: RunMount, name: string): boolean =>
  name === source || `${directory}/`.includes(`:volume/${name}/`);

export const hasDirectory = (server: ContainerRun, name: string): boolean =>
  listData(server).some((mount) => isNamedAs(mount, name));

/** A flag allows only the directories that its question has named. */
function findFlagScope(history: History, command: CommandRecord, servers: readonly ContainerRun[]): Scope | undefined {
  const listNames = (text: string, pattern: RegExp): string[] =>
    [...text.matchAll(pattern)].map(([, name = '']) => name);
  const emptyData = readAcceptedEmptyData(history, command);
  const offer = listGivenConsents(command, 'older-data').length > 0 ? readAcceptedOffer(history, command) : '';
  const olderData = `${offer}\n${readAnsweredQuestion(history, command, 'older-data')}`;
  const anonymousData = readAnsweredQuestion(history, command, 'anonymous-data');
  const entered = [
    ...listNames(olderData, OLDER_DATA),
    ...listNames(emptyData, NEW_DIRECTORY),
    ...listNames(anonymousData, ANONYMOUS_SUCCESSOR),
  ];
  const left = listNames(emptyData, UNMOUNTED_DIRECTORY).filter((name) =>
    servers.some((each) => hasDirectory(each, name)),
  );
  const allows = (server: ContainerRun): boolean =>
    entered.some((name) => hasDirectory(server, name)) || left.some((name) => !hasDirectory(server, name));
  const unmounted = [...left, ...listNames(olderData, SINCE_USED_DIRECTORY)];
  return servers.some(allows) ? { allows, isExplicit: true, unmounted } : undefined;
}

/**
 * An operator who gives a site a new volume or folder asks for an empty one. If the site runs at that deploy, the swarm
 * knows what stays behind, and must have asked. The answer still holds if only a later deploy starts the site there.
 */
function listStorageEdits(history: History, site: Site, servers: readonly ContainerRun[]): Consent[] {
  const { edits, commands } = history;
  return edits.flatMap(({ at, newStorage }) => {
    if (newStorage?.site !== site.key) return [];
    const allows = (server: ContainerRun): boolean =>
      listData(server).some(({ directory }) => hasName(directory, newStorage.name));
    const first = servers.find(allows);
    const deploys = commands.filter(
      (command) =>
        formatCommand(command).startsWith('stack deploy ') && overlaps(command, { start: at, end: first?.start ?? 0 }),
    );
    const last = deploys.findLast(({ args }) => args.includes(site.stack));
    if (!first || !last) return [];
    const wasRunning = servers.some(
      (run) => overlaps(getLife(run), { start: last.start, end: last.start }) && !wasLeft(history, run, first, last),
    );
    const isNamed = deploys.some((deploy) =>
      [...readAcceptedEmptyData(history, deploy).matchAll(NEW_DIRECTORY)].some(([text]) =>
        hasName(text, newStorage.name),
      ),
    );
    const leavesAnonymousData = deploys.some(
      (deploy) =>
        !isRefused(deploy) &&
        deploy.args.includes(site.stack) &&
        listGivenConsents(deploy, 'anonymous-data').length > 0,
    );
    return wasRunning && !isNamed && !leavesAnonymousData
      ? []
      : { start: last.start, end: last.start, allows, isUnfinished: true, isExplicit: true };
  });
}

/**
 * Whether the server runs on at `deploy` only because its host is away, and the operator has agreed at an earlier deploy
 * to go without each of its directories that `successor` lacks. A rollback takes that answer back.
 */
function wasLeft(history: History, server: ContainerRun, successor: ContainerRun, deploy: CommandRecord): boolean {
  const moment = { start: deploy.start, end: deploy.start };
  if (!listSeparations(history, server.host).some((separation) => overlaps(separation, moment))) return false;
  const earlier = history.commands.filter(({ start }) => server.start < start && start < deploy.start);
  const names = earlier
    .slice(earlier.findLastIndex((command) => command.args.includes('rollback') && !isRefused(command)) + 1)
    .filter(({ outcome }) => outcome !== 'failed')
    .flatMap((command) => [...readAcceptedEmptyData(history, command).matchAll(LEFT_DIRECTORY)])
    .map(([, name = '']) => name);
  const getPath = ({ directory }: RunMount): string => directory.slice(directory.indexOf(':'));
  const kept = listData(successor).map(getPath);
  const dropped = listData(server).filter((mount) => !kept.includes(getPath(mount)));
  return dropped.length > 0 && dropped.every((mount) => names.some((name) => isNamedAs(mount, name)));
}

/** `x-on-loss: restore` lets a server start on another host, while the host of its volume has been lost for `after`. */
function listAutomaticRestores(history: History, { stack }: Site, servers: readonly ContainerRun[]): Consent[] {
  return history.hosts.flatMap((host) =>
    listSeparations(history, host).flatMap((loss) => {
      const own = servers.filter((server) => server.host === host && server.start < loss.end);
      const commands = history.commands.filter(({ start }) => start < loss.end);
      return [...new Set(own.flatMap(listSources))].flatMap((volume) => {
        const policy = findVolumePolicy(commands, volume);
        // The managers notice the return of a host a little later.
        const end = loss.end + AFTERMATH;
        if (policy?.onLoss !== 'restore' || loss.start + policy.after > end) return [];
        const allows = (server: ContainerRun): boolean =>
          server.host !== host && server.start <= end + AFTERMATH && listSources(server).includes(volume);
        const fallback = { source: 'the newer one', stack, volume, oldest: loss.start - policy.maxAge } as const;
        return { start: loss.start + policy.after, end, allows, fallback, isExplicit: true, isUnfinished: false };
      });
    }),
  );
}
