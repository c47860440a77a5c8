/** The reference of commands: what `--help` says, with one page for each group of commands. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { Command, Option } from 'commander';
import { App } from '../../cli/app.js';
import { wholeProgram } from '../../cli/program.js';
import { FakeSwarm } from '../../cli/testing/fake-swarm.js';
import { code, codeBlock, escaped, link, page, paragraph, table } from './markdown.js';

export const COMMANDS_FOLDER = 'docs/reference/commands';

const GENERATED = '`npm run docs` makes this page from the texts of `--help`.';
const BACK = `[All commands](README.md). ${GENERATED}`;

/** Commands outside of the groups that get a page of their own, because one page for all would be too long. */
const FOR_CONTAINERS = new Set(['attach', 'cp', 'exec', 'logs', 'port-forward', 'run', 'stats', 'top']);
const FOR_DIAGNOSIS = new Set(['check', 'events', 'info', 'report', 'status', 'timeline', 'version']);
/** Commands that would make the page of their group too long, by the topic of their own page. */
const TOPICS = { settings: /^swarm service (create|update)$/, variables: /^swarm stack env / };

interface Group {
  file: string;
  title: string;
  commands: Command[];
}

export async function commandPages(): Promise<[path: string, text: string][]> {
  const program = await loadProgram();
  const groups = groupsOf(program);
  const pages: [file: string, text: string][] = [
    ['README.md', indexPage(program, groups)],
    ['swarmd.md', page('# swarmd', BACK, codeBlock(daemonHelp()))],
    ...groups.map(({ file, title, commands }): [string, string] => [
      file,
      page(`# ${title}`, BACK, ...commands.flatMap(commandSection)),
    ]),
  ];
  return pages.map(([file, text]) => [`${COMMANDS_FOLDER}/${file}`, text]);
}

/** Commands need an environment to be defined, although none of them runs here. */
async function loadProgram(): Promise<Command> {
  const swarm = await FakeSwarm.start();
  try {
    return await wholeProgram(new App(swarm.io()));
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
const leavesOf = (command: Command): Command[] => [
  ...(command.commands.length === 0 || command.options.length > 0 ? [command] : []),
  ...subcommands(command).flatMap(leavesOf),
];
const fullName = (command: Command): string =>
  command.parent ? `${fullName(command.parent)} ${command.name()}` : command.name();

function groupsOf(program: Command): Group[] {
  const isGroup = (command: Command): boolean => command.commands.length > 0;
  const general = subcommands(program).filter((command) => !isGroup(command));
  const forContainers = general.filter((one) => FOR_CONTAINERS.has(one.name()));
  const forDiagnosis = general.filter((one) => FOR_DIAGNOSIS.has(one.name()));
  const others = general.filter((one) => !forContainers.includes(one) && !forDiagnosis.includes(one));
  return [
    { file: 'swarm.md', title: 'General commands', commands: others },
    { file: 'diagnostics.md', title: 'Commands for diagnostics', commands: forDiagnosis },
    { file: 'containers.md', title: 'Commands for containers', commands: forContainers },
    ...subcommands(program).filter(isGroup).flatMap(pagesOf),
  ];
}

function pagesOf(group: Command): Group[] {
  const [name, title, all] = [group.name(), fullName(group), leavesOf(group)];
  const topics = Object.entries(TOPICS).map(([topic, names]) => ({
    file: `${name}-${topic}.md`,
    title: `${title}: ${topic}`,
    commands: all.filter((one) => names.test(fullName(one))),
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
    'Every command has `--help`. These flags come before the command:',
    ...flagTables(program),
    ...groups.flatMap(({ file, title, commands }) => [
      `## ${title}`,
      table(
        ['command', 'what it does'],
        commands.map((one) => [link(code(fullName(one)), fullName(one), file), escaped(one.description())]),
      ),
    ]),
  );
}

function commandSection(command: Command): string[] {
  const help = command.createHelp();
  const aliases = command.aliases().map(code).join(', ');
  const operands = command.registeredArguments
    .map((operand) => [code(operand.name()), escaped(help.argumentDescription(operand))] as const)
    .filter(([, meaning]) => meaning !== '');
  return [
    `## ${fullName(command)}`,
    paragraph(`${escaped(command.description()).replace(/\.?$/, '.')} ${aliases && `Also: ${aliases}.`}`),
    codeBlock(`${fullName(command)} ${command.usage()}`),
    table(['operand', 'meaning'], operands),
    ...flagTables(command),
    ...notesOf(command),
  ];
}

/** Returns a table for each heading that the help has. */
function flagTables(command: Command): string[] {
  const help = command.createHelp();
  const flags = help.visibleOptions(command).filter(({ long }) => long !== '--help');
  const headingOf = (flag: Option): string => flag.helpGroupHeading ?? '';
  const headings = new Set(['', ...command.options.map(headingOf)]);
  return [...headings].flatMap((heading) => {
    const rows = flags
      .filter((flag) => headingOf(flag) === heading)
      .map((flag) => [code(flag.flags), escaped(help.optionDescription(flag))]);
    return rows.length === 0 ? [] : [heading, table(['flag', 'meaning'], rows)];
  });
}

/** Converts the text that the help has after the flags. Indented lines in it are examples. */
function notesOf(command: Command): string[] {
  let text = '';
  command.configureHelp({ ...command.configureHelp(), formatHelp: () => '' });
  command.configureOutput({ writeOut: (more) => (text += more) }).outputHelp();
  const blocks = text.match(/(^ +\S.*\n?)+|(^\S.*\n?)+/gm) ?? [];
  return blocks.map((block) =>
    block.startsWith(' ') ? codeBlock(block.replace(/^ {2}/gm, '').trimEnd()) : paragraph(escaped(block)),
  );
}
