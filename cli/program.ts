/**
 * Builds the `swarm` program with commander, and runs it. To start quickly, only the command that is called gets
 * loaded. A verb is a command, such as `ls`, and a noun is a group of commands, such as `service`.
 */
import { Command, CommanderError } from 'commander';
import { AssertionFailure } from '../lib/assert.js';
import { getErrorMessage, swarmError } from '../lib/errors.js';
import { StackFileError } from '../stackfiles/problems.js';
import { App, type Io } from './app.js';
import { DEFAULT_HOST } from './connect.js';
import { addBooleanAliases, setNegatedDefaults, withBooleanValueError } from './flags/define.js';
import { createYesOption } from './flags/scripting.js';
import { getErrorExitCode, exitCodes, type ExitCode } from './exit-codes.js';
import { nouns, swarmVerbs } from './registry.js';
import { toRawOutput, withEscapedOutput } from './render/escape.js';
import { getHelpGroup, sortForHelp, INTRODUCTION } from './root-help.js';
import { withCommandSuggestion } from './unknown-command.js';
import { withStackFileSuggestion, withOptionSuggestion } from './unknown-option.js';
import { type CommandNoun, type CommandVerb } from './verb.js';

type CommandListener = (command: Command) => void;

/** Runs a command line. `argv` is the arguments after the program's name. */
export async function run(argv: readonly string[], io: Io): Promise<ExitCode> {
  const app = new App(withEscapedOutput(io));
  const code = await runCommand(app, argv);
  if (app.result.isJsonRequested) io.out(toRawOutput(app.result.render(code)));
  return code;
}

async function runCommand(app: App, argv: readonly string[]): Promise<ExitCode> {
  try {
    await buildProgram(app).parseAsync(argv, { from: 'user' });
    return app.exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return handleCommanderExit(app, error);
    if (error instanceof AssertionFailure) throw error;
    app.result.addError(error);
    app.io.err(`Error: ${formatError(error)}\n`);
    return getErrorExitCode(error);
  } finally {
    app.close();
  }
}

/** Commander has already printed its help or its error, so this only records the result. */
function handleCommanderExit({ result }: App, { exitCode, message }: CommanderError): ExitCode {
  if (exitCode === 0) {
    result.isJsonRequested = false;
    return exitCodes.done;
  }
  result.addError(swarmError('USAGE', { why: message.replace(/^error: /, '') }));
  return exitCodes.failed;
}

/** Returns the program with the operands and flags of all commands, for the reference in the docs. */
export async function buildFullProgram(app: App): Promise<Command> {
  const program = buildProgram(app);
  const loadAll = async (
    parent: Command,
    { verbs, nouns = [] }: Pick<CommandNoun, 'verbs' | 'nouns'>,
  ): Promise<void> => {
    for (const command of parent.commands) {
      await loadCommand(command, [...verbs, ...nouns], app);
      const group = nouns.find(({ name }) => name === command.name());
      if (group) await loadAll(command, group);
    }
  };
  await loadAll(program, { verbs: swarmVerbs, nouns });
  return program;
}

function buildProgram(app: App): Command {
  let calledCommand: Command | undefined;
  const program = new Command('swarm')
    .description(INTRODUCTION)
    .option(
      '-H, --host <addr>',
      `The swarm's managers, with commas between them: ssh://[USER@]HOST, tcp://HOST, or a socket (default $SWARM_HOST, else the context, else ${DEFAULT_HOST})`,
    )
    .option('--context <name>', 'The swarm, by its name in "swarm context ls" (default $SWARM_CONTEXT)')
    .version(app.io.version, '-v, --version')
    .enablePositionalOptions()
    .exitOverride()
    .configureHelp({ sortOptions: true })
    .showHelpAfterError('Run it with --help for more information.')
    .configureOutput({
      writeOut: (text) => app.io.out(text),
      writeErr: (text) => app.io.err(text),
      outputError: (text, write) => {
        const message = withStackFileSuggestion(
          withOptionSuggestion(withBooleanValueError(text, calledCommand), calledCommand),
          calledCommand,
        );
        write(withCommandSuggestion(message, calledCommand?.name()));
      },
    });
  addCommands(program, sortForHelp([...swarmVerbs, ...nouns]), app, (command) => (calledCommand = command));
  for (const command of program.commands) command.helpGroup(getHelpGroup(command.name()));
  return program;
}

/**
 * Registers the name and description of each command. The rest of a command is loaded when it is called, or when its
 * help is requested.
 */
function addCommands(
  parent: Command,
  entries: readonly (CommandVerb | CommandNoun)[],
  app: App,
  onCommand?: CommandListener,
): void {
  const load = async (command: Command): Promise<void> => {
    await loadCommand(command, entries, app, onCommand);
    onCommand?.(command);
  };
  for (const entry of entries) {
    const command = parent.command(entry.name, { hidden: entry.isRare ?? false }).description(entry.description);
    if (!('verbs' in entry)) command.aliases(entry.aliases ?? []);
  }
  parent.hook('preSubcommand', (_, command) => load(command));
  parent.addCommand(createHelpCommand(parent, load), { hidden: entries.every(({ isRare }) => isRare) });
  if (entries.some(({ isRare }) => isRare))
    parent.addHelpText('after', `\nRarely needed commands are listed by "${getFullName(parent)} help --all".`);
}

/** Adds the subcommands, operands, flags and action that the command's registry entry defines. */
async function loadCommand(
  command: Command,
  entries: readonly (CommandVerb | CommandNoun)[],
  app: App,
  onCommand?: CommandListener,
): Promise<void> {
  const entry = entries.find(({ name }) => name === command.name());
  if (entry && 'verbs' in entry)
    addCommands(command.enablePositionalOptions(), [...entry.verbs, ...(entry.nouns ?? [])], app, onCommand);
  if (!entry?.load) return;
  (await entry.load())(command, app);
  if (!command.options.some(({ long }) => long === '--yes')) command.addOption(createYesOption().hideHelp());
  setNegatedDefaults(command);
  addBooleanAliases(command);
}

/** Replaces commander's own help command, which would not load a command before showing its help. */
function createHelpCommand(parent: Command, load: (command: Command) => Promise<void>): Command {
  return new Command('help')
    .copyInheritedSettings(parent)
    .description('display help for command')
    .argument('[command]')
    .option('--all', 'Also list the rarely needed commands')
    .allowExcessArguments()
    .action(async (name: string | undefined, { all }: { all?: boolean }) => {
      if (all) parent.configureHelp({ ...parent.configureHelp(), visibleCommands: () => [...parent.commands] }).help();
      if (name === undefined) parent.help();
      const command = parent.commands.find(
        (candidate) => candidate.name() === name || candidate.aliases().includes(name),
      );
      if (!command) parent.help({ error: true });
      await load(command);
      command.help();
    });
}

export const getFullName = (command: Command): string =>
  command.parent ? `${getFullName(command.parent)} ${command.name()}` : command.name();

function formatError(error: unknown): string {
  if (error instanceof StackFileError) return error.format();
  return getErrorMessage(error);
}
