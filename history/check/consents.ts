/** Finds the losses that the operator has accepted. A warning alone is no consent. */
import type { ContainerRun } from '../backend.js';
import { getOutput, type CommandRecord, type History, type Interval, type Site } from '../history.js';
import { findData, formatCommand, getLife, isUnfinished, listSiteRuns, overlaps } from './facts.js';

/** Lets a site go on with other data, once. The interval is that of the command. */
export interface Consent extends Interval {
  /** Whether the site may go on with this server's data. Unset for a clustered store. */
  readonly allows: (server: ContainerRun | undefined) => boolean;
  /** The work may begin long after the command has ended. */
  readonly isUnfinished: boolean;
  /** By a flag, an answer or an edit. Otherwise it is only the verb, which says nothing about a server that runs on. */
  readonly isExplicit: boolean;
}

const OLDER_DATA = /would get older data from the (?:volume|folder) (\S+)/g;

const hasAgreed = (command: CommandRecord, ...flags: string[]): boolean =>
  flags.some((flag) => command.args.includes(flag)) || (command.answer === 'y' && getOutput(command).includes('[y/N]'));
const hasDeclined = (command: CommandRecord): boolean => command.answer === 'n' && getOutput(command).includes('[y/N]');

const hasName = (text: string, name: string): boolean => new RegExp(`(?<![a-z0-9])${name}(?![a-z0-9])`).test(text);

export function listConsents(history: History, site: Site): Consent[] {
  const runs = [...listSiteRuns(history, site, 'SITE'), ...listSiteRuns(history, site, 'NEEDED_BY')];
  const sources = new Set(runs.flatMap((run) => findData(run)?.source ?? []));
  const fromCommands = history.commands.flatMap((command, index) => {
    const { start, end } = command;
    const scope = findScope(command, history.commands[index - 1], site, sources);
    return scope ? { start, end, isUnfinished: isUnfinished(command), ...scope } : [];
  });
  return [...fromCommands, ...listStorageEdits(history, site, runs)];
}

/** `sources`: the volumes and folders that the site has ever had its data in. */
function findScope(
  command: CommandRecord,
  previous: CommandRecord | undefined,
  { stack }: Site,
  sources: ReadonlySet<string>,
): Pick<Consent, 'allows' | 'isExplicit'> | undefined {
  const { args } = command;
  const line = formatCommand(command);
  const allowSources = (names: readonly string[], isExplicit: boolean): ReturnType<typeof findScope> => {
    const allows = (server: ContainerRun | undefined): boolean =>
      !server || names.includes(findData(server)?.source ?? '');
    return names.some((name) => sources.has(name)) ? { allows, isExplicit } : undefined;
  };
  const volumes = args.map((word) => word.replace(/^\w+:/, ''));
  const isDeclined = hasDeclined(command) || args.includes('--test');

  if (/^stack restore /.test(line) && args.includes(stack) && !isDeclined)
    return { allows: () => true, isExplicit: hasAgreed(command, '--replace', '--yes') };
  if (/^stack rm .*--volumes/.test(line) && args.includes(stack) && !isDeclined)
    return allowSources(
      [...sources].filter((source) => !source.startsWith('/')),
      true,
    );
  if (/^volume (restore|use) /.test(line) && !isDeclined)
    return allowSources(volumes, hasAgreed(command, '--replace', '--yes', '--force'));
  if (/^volume rm .*--force/.test(line) && command.outcome !== 'failed') return allowSources(volumes, true);
  if (args.includes('--accept-older-data') && previous) {
    const notice = getOutput(previous).replaceAll(/\s+/g, ' ');
    return allowSources(
      [...notice.matchAll(OLDER_DATA)].map(([, source = '']) => source),
      true,
    );
  }
  return undefined;
}

/**
 * An operator who gives a site a new volume or folder asks for an empty one. If the site runs at that deploy, the swarm
 * knows what stays behind, and the deploy must say so.
 */
function listStorageEdits(history: History, site: Site, runs: readonly ContainerRun[]): Consent[] {
  return history.edits.flatMap(({ at, newStorage }) => {
    if (newStorage?.site !== site.key) return [];
    const uses = (run: ContainerRun | undefined): boolean =>
      hasName((run && findData(run)?.directory) ?? '', newStorage.name);
    const first = runs.filter(uses).sort((a, b) => a.start - b.start)[0];
    const deploys = history.commands.filter(
      (command) =>
        formatCommand(command).startsWith('stack deploy ') && overlaps(command, { start: at, end: first?.start ?? 0 }),
    );
    const last = deploys.findLast(({ args }) => args.includes(site.stack));
    if (!first || !last) return [];
    const wasRunning = runs.some(
      (run) => findData(run) && overlaps(getLife(run), { start: last.start, end: last.start }),
    );
    const isNamed = deploys.some(({ lines }) =>
      lines.some(({ text }) => text.includes('starts empty') && hasName(text, newStorage.name)),
    );
    return wasRunning && !isNamed
      ? []
      : { start: last.start, end: last.end, allows: uses, isUnfinished: true, isExplicit: true };
  });
}
