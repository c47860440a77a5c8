/** The reference of commands: what `--help` says, with one page for each group of commands. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { Command } from 'commander';
import { App } from '../../cli/app.js';
import { TIMES_HELP } from '../../cli/flags/period.js';
import { buildFullProgram, getFullName } from '../../cli/program.js';
import { FakeSwarm } from '../../cli/testing/fake-swarm.js';
import { must } from '../../lib/assert.js';
import { code, codeBlock, escaped, link, page, paragraph, table } from './markdown.js';
import { DESCRIBED_AT, divideFlags, type FlagHelp } from './shared-flags.js';

export const COMMANDS_FOLDER = 'docs/reference/commands';

const GENERATED = '`npm run docs` makes this page from the texts of `--help`.';
const BACK = `[All commands](README.md). ${GENERATED}`;
const TIMES = paragraph(escaped(TIMES_HELP));
const TIMES_HEADING = 'Time formats';

/** Commands outside of the groups that get a page of their own, because one page for all would be too long. */
const FOR_CONTAINERS = new Set(['attach', 'cp', 'exec', 'logs', 'port-forward', 'run', 'stats', 'top']);
const FOR_DIAGNOSIS = new Set(['check', 'events', 'info', 'report', 'status', 'timeline', 'version']);
/** Commands that would make the page of their group too long, by the topic of their own page. */
const TOPICS = {
  settings: /^swarm service (create|update)$/,
  variables: /^swarm stack env /,
  branches: /^swarm stack (follow|deploy-commit)$/,
  backups: /^swarm stack (backups?|cancel|restore)\b/,
};

interface Group {
  file: string;
  title: string;
  commands: Command[];
}

export async function commandPages(): Promise<[path: string, text: string][]> {
  const program = await loadProgram();
  const groups = listCommandGroups(program);
  const pages: [file: string, text: string][] = [
    ['README.md', indexPage(program, groups)],
    ['swarmd.md', page('# swarmd', BACK, codeBlock(daemonHelp()))],
    ...groups.map(({ file, title, commands }): [string, string] => [
      file,
      page(`# ${title}`, BACK, ...commands.flatMap((command) => commandSection(command, groups))),
    ]),
  ];
  return pages.map(([file, text]) => [`${COMMANDS_FOLDER}/${file}`, text]);
}

/** Commands need an environment to be defined, although none of them runs here. */
async function loadProgram(): Promise<Command> {
  const swarm = await FakeSwarm.start();
  try {
    return await buildFullProgram(new App(swarm.io()));
  } finally {
    await swarm.stop();
  }
}

/** Runs the program, because importing it would start a daemon. */
function daemonHelp(): string {
  const swarmd = join(import.meta.dirname, '../../node/main.js');
  return execFileSync(process.execPath, [swarmd, '--help'], { encoding: 'utf8' }).trimEnd();
}

const subcommands = ({ commands }: Command): Command[] => commands.filter((command) => command.name() !== 'help');
/** Returns the commands of a group, and of the groups within it. A group with flags of its own is a command too. */
const listLeafCommands = (command: Command): Command[] => [
  ...(command.commands.length === 0 || command.options.length > 0 ? [command] : []),
  ...subcommands(command).flatMap(listLeafCommands),
];

function listCommandGroups(program: Command): Group[] {
  const isGroup = (command: Command): boolean => command.commands.length > 0;
  const general = subcommands(program).filter((command) => !isGroup(command));
  const forContainers = general.filter((one) => FOR_CONTAINERS.has(one.name()));
  const forDiagnosis = general.filter((one) => FOR_DIAGNOSIS.has(one.name()));
  const others = general.filter((one) => !forContainers.includes(one) && !forDiagnosis.includes(one));
  return [
    { file: 'swarm.md', title: 'General commands', commands: others },
    { file: 'diagnostics.md', title: 'Commands for diagnostics', commands: forDiagnosis },
    { file: 'containers.md', title: 'Commands for containers', commands: forContainers },
    ...subcommands(program).filter(isGroup).flatMap(splitIntoPages),
  ];
}

function splitIntoPages(group: Command): Group[] {
  const [name, title, all] = [group.name(), getFullName(group), listLeafCommands(group)];
  const topics = Object.entries(TOPICS).map(([topic, names]) => ({
    file: `${name}-${topic}.md`,
    title: `${title}: ${topic}`,
    commands: all.filter((one) => names.test(getFullName(one))),
  }));
  const apart = topics.flatMap(({ commands }) => commands);
  return [{ file: `${name}.md`, title, commands: all.filter((one) => !apart.includes(one)) }, ...topics].filter(
    ({ commands }) => commands.length > 0,
  );
}

function indexPage(program: Command, groups: readonly Group[]): string {
  return page(
    '# Commands',
    `${GENERATED}\nThe daemon has a page of its own: [swarmd](swarmd.md).`,
    codeBlock(program.createHelp().commandUsage(program)),
    'Every command has `--help`, and accepts `--yes`, which answers its questions. These flags come before the command:',
    ...flagTables(program, listFlags(program)),
    ...groups.flatMap(({ file, title, commands }) => [
      `## ${title}`,
      table(
        ['command', 'what it does'],
        commands.map((one) => [link(code(getFullName(one)), getFullName(one), file), escaped(one.description())]),
      ),
    ]),
    `## ${TIMES_HEADING}`,
    TIMES,
  );
}

function commandSection(command: Command, groups: readonly Group[]): string[] {
  const help = command.createHelp();
  const aliases = command.aliases().map(code).join(', ');
  const operands = command.registeredArguments
    .map((operand) => [code(operand.name()), escaped(help.argumentDescription(operand))] as const)
    .filter(([, meaning]) => meaning !== '');
  return [
    `## ${getFullName(command)}`,
    paragraph(`${escaped(command.description()).replace(/\.?$/, '.')} ${aliases && `Also: ${aliases}.`}`),
    codeBlock(`${getFullName(command)} ${command.usage()}`),
    table(['operand', 'meaning'], operands),
    ...flagBlocks(command, groups),
    ...listHelpNotes(command).map((note) =>
      note === TIMES ? `See the ${link('time formats', TIMES_HEADING, 'README.md')}.` : note,
    ),
  ];
}

function listFlags(command: Command): FlagHelp[] {
  const help = command.createHelp();
  return help
    .visibleOptions(command)
    .filter(({ long }) => long !== '--help')
    .map((flag) => ({
      name: flag.long ?? flag.flags,
      usage: flag.flags,
      meaning: help.optionDescription(flag),
      heading: flag.helpGroupHeading ?? '',
    }));
}

/** Names every flag, also one that another command describes, so that a search of the page finds it. */
function flagBlocks(command: Command, groups: readonly Group[]): string[] {
  const name = DESCRIBED_AT[getFullName(command)];
  if (name === undefined) return flagTables(command, listFlags(command));
  const all = groups.flatMap(({ file, commands }) => commands.map((other) => ({ file, other })));
  const { file, other } = must(
    all.find((one) => getFullName(one.other) === name),
    name,
  );
  const { own, same, withoutDefault } = divideFlags(listFlags(command), listFlags(other));
  const list = (flags: FlagHelp[], remark = ''): string =>
    flags.length === 0
      ? ''
      : paragraph(
          `Flags as for ${link(code(name), name, file)}${remark}: ${flags.map((flag) => code(flag.name)).join(', ')}.`,
        );
  return [list(same), list(withoutDefault, ', but without their defaults'), ...flagTables(command, own)];
}

/** Returns a table for each heading that the help has. */
function flagTables(command: Command, flags: readonly FlagHelp[]): string[] {
  const headings = new Set(['', ...command.options.map((flag) => flag.helpGroupHeading ?? '')]);
  return [...headings].flatMap((heading) => {
    const rows = flags
      .filter((flag) => flag.heading === heading)
      .map(({ usage, meaning }) => [code(usage), escaped(meaning)]);
    return rows.length === 0 ? [] : [heading, table(['flag', 'meaning'], rows)];
  });
}

/** Converts the text that the help has after the flags. Indented lines in it are examples. */
function listHelpNotes(command: Command): string[] {
  let text = '';
  command.configureHelp({ ...command.configureHelp(), formatHelp: () => '' });
  command.configureOutput({ writeOut: (more) => (text += more) }).outputHelp();
  const blocks = text.match(/(^ +\S.*\n?)+|(^\S.*\n?)+/gm) ?? [];
  return blocks.map((block) =>
    block.startsWith(' ') ? codeBlock(block.replace(/^ {2}/gm, '').trimEnd()) : paragraph(escaped(block)),
  );
}
