/** Runs real `swarm` commands in virtual time, so that a seed replays with them. */
import { Command } from 'commander';
import { App, type CommandHandler, type Io } from '../../../cli/app.js';
import type { ClusterClient } from '../../../cli/cluster-client.js';
import type { AddCommand } from '../../../cli/commands/shared.js';
import type { Endpoint } from '../../../cli/endpoint/endpoint.js';
import { exitCodes } from '../../../cli/exit-codes.js';
import { parseShellWords } from '../../../cli/flags/words.js';
import { nouns } from '../../../cli/registry.js';
import { withFiles } from '../../../cli/testing/stack-files.js';
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import { SwarmError, type ErrorCode } from '../../../lib/errors.js';
import type { Cluster } from '../cluster.js';
import type { Surroundings } from '../surroundings.js';
import type { Answer } from '../users/ask.js';
import { clientOf, withBackupWait, type ClientOrigin } from './client.js';
import { SimulatedEndpoint } from './endpoint.js';

const PATIENCE: Millis = 60_000;

const COMMANDS = new Map<string, AddCommand>();
for (const noun of nouns.filter(({ name }) => ['volume', 'stack', 'service', 'node', 'task', 'route'].includes(name)))
  for (const group of [noun, ...(noun.nouns ?? []).filter(({ name }) => name === 'env')]) {
    const prefix = group === noun ? noun.name : `${noun.name} ${group.name}`;
    for (const verb of group.verbs) COMMANDS.set(`${prefix} ${verb.name}`, await verb.load());
  }

export interface Result {
  answer: Answer;
  /** Of both streams. */
  output: string;
  /** Of the error that has ended the command. */
  code?: ErrorCode | undefined;
  /** What it would print with `--format json`. */
  json: string;
}
export interface Input extends ClientOrigin {
  files?: Record<string, string>;
  cwd?: string;
  stdin?: string;
  /** Then the user presses Ctrl-C. Default: a minute. */
  patience?: Millis;
  /** Whether the command waits for a scheduled backup, as a real one does. Otherwise the refusal ends it. */
  waitsForBackups?: boolean;
  /** Some commands ask their questions only on a terminal. */
  isInteractive?: boolean;
  /** Receives the output at once, since the command may take effect before it ends. */
  onOutput?: (text: string) => void;
  /** Answers a question of the command. Default: yes. */
  agrees?: (question: string) => boolean;
}

class SimulatedApp extends App {
  readonly #client: ClusterClient;
  readonly #createEndpoint: () => Endpoint;

  constructor(io: Io, client: ClusterClient, cluster: Cluster, around: Surroundings) {
    super(io);
    this.#client = client;
    this.#createEndpoint = () => new SimulatedEndpoint(cluster, around, this.target, io);
  }
  override get endpoint(): Endpoint {
    return this.#createEndpoint();
  }
  override get cluster(): ClusterClient {
    return this.#client;
  }
  override action<Options>(handler: CommandHandler<Options>): (...args: unknown[]) => Promise<void> {
    return this.direct(handler);
  }
}

export class Terminal {
  readonly #cluster: Cluster;
  readonly #around: Surroundings;

  constructor(cluster: Cluster, around: Surroundings) {
    this.#cluster = cluster;
    this.#around = around;
  }

  /** `line`: without "swarm". Rejects if it is no valid command. */
  run(line: string, input: Input = {}): Promise<Result> {
    const words = parseShellWords('the command', line);
    const name = words.slice(0, COMMANDS.has(words.slice(0, 2).join(' ')) ? 2 : 3);
    const [verb = '', ...args] = words.slice(name.length - 1);
    const work = async (app: App): Promise<void> => {
      const command = new Command(verb).exitOverride();
      must(COMMANDS.get(name.join(' ')), `the command ${line}`)(command, app);
      await command.parseAsync(args, { from: 'user' });
    };
    return this.standIn(line, work, input);
  }

  /** Runs `work` in the place of a command that needs a tunnel, SSH or the local daemon. */
  async standIn(line: string, work: (app: App) => Promise<unknown>, input: Input = {}): Promise<Result> {
    const { trace } = this.#around;
    const seen = { output: '', isUnclear: false };
    const io = this.#io(input, (data) => {
      seen.output += String(data);
      input.onOutput?.(String(data));
    });
    const client = clientOf(this.#cluster, this.#around, () => (seen.isUnclear = true), input);
    const { waitsForBackups = false, patience = PATIENCE } = input;
    const patientClient = waitsForBackups ? withBackupWait(client, io, patience) : client;
    const app = new SimulatedApp(io, patientClient, this.#cluster, this.#around);
    trace(`user: swarm ${line}`);
    const code = await work(app).then(
      () => undefined,
      (error: unknown) => {
        if (!(error instanceof SwarmError)) throw error;
        app.exitCode = app.fail(error);
        return error.code;
      },
    );
    const failure = seen.isUnclear || app.exitCode === exitCodes.interrupted ? 'unknown' : 'refused';
    const answer = app.exitCode === exitCodes.done ? 'done' : failure;
    trace(`${answer}: swarm ${line}: ${seen.output.trim().replaceAll(/\s*\n\s*/g, ' | ')}`);
    return { answer, output: seen.output, code, json: app.result.render(app.exitCode) };
  }

  /** A command that needs more of its host fails the seed. */
  #io(input: Input, print: Io['out']): Io {
    const { files = {}, cwd = '/nonexistent', patience = PATIENCE, isInteractive, agrees = () => true } = input;
    const { clock, dice: random } = this.#around;
    const io: Partial<Io> = {
      ...{ clock, random, out: print, err: print, env: { TZ: 'UTC' }, cwd },
      ...(isInteractive && { terminalSize: () => ({ columns: 200, rows: 50 }) }),
      ...withFiles(files),
      readLine: (question) => {
        print(`${question}\n`);
        return Promise.resolve(agrees(question) ? 'y' : 'n');
      },
      readStdinBytes: () => Promise.resolve(Buffer.from(input.stdin ?? '')),
      runHelper: (program) => Promise.resolve({ code: undefined, output: `spawn ${program} ENOENT` }),
      onInterrupt: (listener) => clock.after(patience, listener),
    };
    return io as Io;
  }
}
