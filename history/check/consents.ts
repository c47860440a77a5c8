/** Finds the losses that the operator has accepted. A warning alone is no consent. */
import type { ContainerRun } from '../backend.js';
import { getOutput, type CommandRecord, type History, type Interval, type Site } from '../history.js';
import { findData, formatCommand, getLife, isRefused, isUnfinished, listSiteRuns, overlaps } from './facts.js';

/** Lets a site go on with other data, once. The interval is that of the command. */
export interface Consent extends Interval, Scope {
  /** The work may begin long after the command has ended. */
  readonly isUnfinished: boolean;
}

interface Scope {
  /** Whether the site may go on with this server's data. */
  readonly allows: (server: ContainerRun) => boolean;
  /** By a flag, an answer or an edit. Otherwise it is only the verb, which says nothing about a server that runs on. */
  readonly isExplicit: boolean;
}

const OLDER_DATA = /would get older data from the (?:volume|folder) (\S+)/g;
const ONLY_COPY = /[Nn]ode (\S+) has the only copy of (.*?)\. Without/;

const wasAsked = (command: CommandRecord): boolean => getOutput(command).includes('[y/N]');
const hasAgreed = (command: CommandRecord): boolean =>
  command.args.some((word) => ['--replace', '--yes', '--force'].includes(word)) ||
  (wasAsked(command) && command.answer === 'y');
const isWithoutEffect = (command: CommandRecord): boolean =>
  isRefused(command) || command.args.includes('--test') || (wasAsked(command) && command.answer === 'n');

const hasName = (text: string, name: string): boolean => new RegExp(`(?<![a-z0-9])${name}(?![a-z0-9])`).test(text);

export function listConsents(history: History, site: Site): Consent[] {
  const runs = [...listSiteRuns(history, site, 'SITE'), ...listSiteRuns(history, site, 'NEEDED_BY')];
  const servers = runs.filter(findData).sort((a, b) => a.start - b.start);
  const fromCommands = history.commands.flatMap((command) => {
    const scope = isWithoutEffect(command) ? undefined : findScope(history, command, site, servers);
    return scope ? { start: command.start, end: command.end, isUnfinished: isUnfinished(command), ...scope } : [];
  });
  return [...fromCommands, ...listStorageEdits(history, site, servers)];
}

function findScope(
  { commands }: History,
  command: CommandRecord,
  { stack }: Site,
  servers: readonly ContainerRun[],
): Scope | undefined {
  const { args } = command;
  const line = formatCommand(command);
  const getSource = (server: ContainerRun): string => findData(server)?.source ?? '';
  const allowSources = (sources: readonly string[], isExplicit: boolean): Scope | undefined => {
    const allows = (server: ContainerRun): boolean => sources.includes(getSource(server));
    return servers.some(allows) ? { allows, isExplicit } : undefined;
  };

  if (line.startsWith('stack restore ') && args.includes(stack))
    return { allows: () => true, isExplicit: hasAgreed(command) };
  if (/^stack rm .*--volumes/.test(line) && args.includes(stack))
    return { allows: (server) => !getSource(server).startsWith('/'), isExplicit: true };
  if (/^volume (restore|use) /.test(line)) return allowSources(args, hasAgreed(command));
  if (/^volume rm .*--force/.test(line)) {
    const [host, volume = ''] = args.at(-1)?.split(':') ?? [];
    const last = servers.findLast((server) => server.start < command.start && getSource(server) === volume);
    const hasMovedSince = commands.some(
      (each) =>
        each.start > (last?.start ?? 0) &&
        each.start < command.start &&
        /^volume (move|use|restore) |--move-volumes/.test(formatCommand(each)),
    );
    return last?.host === host || hasMovedSince ? allowSources([volume], true) : undefined;
  }
  if (line.startsWith('node rm ')) {
    const [, host, folders = ''] = ONLY_COPY.exec(getOutput(command)) ?? [];
    const allows = (server: ContainerRun): boolean =>
      server.host !== host &&
      folders.split(', ').some((path) => `${findData(server)?.directory}/`.includes(`:${path}/`));
    return wasAsked(command) && servers.some(allows) ? { allows, isExplicit: true } : undefined;
  }
  const previous = commands[commands.indexOf(command) - 1];
  if (!args.includes('--accept-older-data') || !previous) return undefined;
  const named = [...getOutput(previous).replaceAll(/\s+/g, ' ').matchAll(OLDER_DATA)].map(([, source = '']) => source);
  return allowSources(named, true);
}

/**
 * An operator who gives a site a new volume or folder asks for an empty one. If the site runs at that deploy, the swarm
 * knows what stays behind, and the deploy must say so.
 */
function listStorageEdits({ edits, commands }: History, site: Site, servers: readonly ContainerRun[]): Consent[] {
  return edits.flatMap(({ at, newStorage }) => {
    if (newStorage?.site !== site.key) return [];
    const allows = (server: ContainerRun): boolean => hasName(findData(server)?.directory ?? '', newStorage.name);
    const first = servers.find(allows);
    const deploys = commands.filter(
      (command) =>
        formatCommand(command).startsWith('stack deploy ') && overlaps(command, { start: at, end: first?.start ?? 0 }),
    );
    const last = deploys.findLast(({ args }) => args.includes(site.stack));
    if (!first || !last) return [];
    const wasRunning = servers.some((run) => overlaps(getLife(run), { start: last.start, end: last.start }));
    const isNamed = deploys.some(({ lines }) =>
      lines.some(({ text }) => text.includes('starts empty') && hasName(text, newStorage.name)),
    );
    return wasRunning && !isNamed
      ? []
      : { start: last.start, end: last.start, allows, isUnfinished: true, isExplicit: true };
  });
}
