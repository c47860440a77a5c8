/**
 * Builds the `swarm` program with commander, and runs it. To start quickly, only the command that is called gets
 * loaded.
 */
import { Command, CommanderError } from 'commander';
import { AssertionFailure } from '../lib/assert.js';
import { messageOf, swarmError } from '../lib/errors.js';
import { StackFileError } from '../stackfiles/problems.js';
import { App, type Io } from './app.js';
import { DEFAULT_HOST } from './connect.js';
import { addWords, withWords } from './flags/define.js';
import { exitCodeOf, exitCodes, type ExitCode } from './exit-codes.js';
import { nouns, swarmVerbs } from './registry.js';
import { exact, legible } from './render/visible.js';
import { groupOf, inHelpOrder, INTRODUCTION } from './root-help.js';
import { withAdvice } from './unknown-command.js';
import { withFileOption, withOption } from './unknown-option.js';
import type { Noun, Verb } from './verb.js';

type OnCall = (command: Command) => void;

/** Runs a command line. `argv` is the arguments after the program's name. */
export async function run(argv: readonly string[], io: Io): Promise<ExitCode> {
  const app = new App(legible(io));
  const code = await runCommand(app, argv);
  if (app.result.isAsked) io.out(exact(app.result.render(code)));
  return code;
}

async function runCommand(app: App, argv: readonly string[]): Promise<ExitCode> {
  try {
    await buildProgram(app).parseAsync(argv, { from: 'user' });
    return app.exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return endOfParsing(app, error);
    if (error instanceof AssertionFailure) throw error;
    app.result.addError(error);
    app.io.err(`Error: ${describe(error)}\n`);
    return exitCodeOf(error);
  } finally {
    app.close();
  }
}

/** Commander has already printed its help or its error, so this only records the result. */
function endOfParsing({ result }: App, { exitCode, message }: CommanderError): ExitCode {
  if (exitCode === 0) {
    result.isAsked = false;
    return exitCodes.done;
  }
  result.addError(swarmError('USAGE', { why: message.replace(/^error: /, '') }));
  return exitCodes.failed;
}

/** Returns the program with the operands and flags of all commands, for the reference in the docs. */
export async function wholeProgram(app: App): Promise<Command> {
  const program = buildProgram(app);
  const completeAll = async (parent: Command, { verbs, nouns = [] }: Pick<Noun, 'verbs' | 'nouns'>): Promise<void> => {
    for (const command of parent.commands) {
      await completeCommand(command, [...verbs, ...nouns], app);
      const group = nouns.find(({ name }) => name === command.name());
      if (group) await completeAll(command, group);
    }
  };
  await completeAll(program, { verbs: swarmVerbs, nouns });
  return program;
}

function buildProgram(app: App): Command {
  let called: Command | undefined;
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
        const refusal = withFileOption(withOption(withWords(text, called), called), called);
        write(withAdvice(refusal, called?.name()));
      },
    });
  addCommands(program, inHelpOrder([...swarmVerbs, ...nouns]), app, (command) => (called = command));
  for (const command of program.commands) command.helpGroup(groupOf(command.name()));
  return program;
}

/**
 * Registers the name and description of each command. The rest of a command is loaded when it is called, or when its
 * help is requested.
 */
function addCommands(parent: Command, rows: readonly (Verb | Noun)[], app: App, onCall?: OnCall): void {
  const complete = async (command: Command): Promise<void> => {
    await completeCommand(command, rows, app, onCall);
    onCall?.(command);
  };
  for (const row of rows) {
    const command = parent.command(row.name).description(row.says);
    if (!('verbs' in row)) command.aliases(row.aliases ?? []);
  }
  parent.hook('preSubcommand', (_, command) => complete(command));
  parent.addCommand(helpCommand(parent, complete));
}

/** Adds the subcommands, operands, flags and action that the command's registry entry defines. */
async function completeCommand(
  command: Command,
  rows: readonly (Verb | Noun)[],
  app: App,
  onCall?: OnCall,
): Promise<void> {
  const row = rows.find(({ name }) => name === command.name());
  if (row && 'verbs' in row)
    addCommands(command.enablePositionalOptions(), [...row.verbs, ...(row.nouns ?? [])], app, onCall);
  if (!row?.load) return;
  (await row.load())(command, app);
  addWords(command);
}

/** Replaces commander's own help command, which would not load a command before showing its help. */
function helpCommand(parent: Command, complete: (command: Command) => Promise<void>): Command {
  return new Command('help')
    .copyInheritedSettings(parent)
    .description('display help for command')
    .argument('[command]')
    .allowExcessArguments()
    .action(async (name: string | undefined) => {
      if (name === undefined) parent.help();
      const command = parent.commands.find((each) => each.name() === name || each.aliases().includes(name));
      if (!command) parent.help({ error: true });
      await complete(command);
      command.help();
    });
}

function describe(error: unknown): string {
  if (error instanceof StackFileError) return error.format();
  return messageOf(error);
}
