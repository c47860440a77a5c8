/**
 * `swarm run`: runs a command in a one-off task with a service's settings, attached to this terminal. The managers
 * create the task, and its container waits in the state 'ready' until this command has attached to it and requests the
 * start. `OneOffTaskFollower` watches the task, and has it stopped when this command ends.
 */
import { Option } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatTaskName } from '../../../model/task/name.js';
import { isTerminal, isDesiredToRun } from '../../../model/task/state.js';
import type { PrepareRunRequestInput } from '../../../proto/gen/swarm/v1/PrepareRunRequest.js';
import type { Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { NodeEngineClient } from '../../containers/engine.js';
import { attachStreams } from '../../containers/attach-streams.js';
import { findContainer } from '../../containers/find-containers.js';
import { OneOffTaskFollower } from '../../containers/run.js';
import { exitCodes, toProgramExitCode, type ExitCode } from '../../exit-codes.js';
import { collectValues } from '../../flags/define.js';
import type { Terminal } from '../../terminal.js';
import type { AddCommand } from '../shared.js';
import { buildEnvironment } from './exec.js';

interface Options {
  entrypoint?: string;
  env?: string[];
  envFile?: string[];
  tty?: boolean;
  user?: string;
  volumes: 'auto' | 'write' | 'none';
  workdir?: string;
}

/**
 * The engine's detach keys cannot be turned off, so these replace them. The default keys begin with Ctrl-P, which
 * interactive consoles need for their history.
 */
const DETACH_KEYS = 'ctrl-],ctrl-]';

const HELP = `
The task has the service's image, entrypoint, variables, secrets, configs and networks, but gets
no traffic. It also starts while the service crashes or is stopped, and is removed afterwards.
The exit code is that of the command, or 125 if its task does not start or is stopped.

It runs on the node with the service's data. While a service may write to a volume, "auto" mounts
that read-only. Name a task, such as db.2, to choose among the volumes of several replicas.

Examples:
  swarm run shop_web rails console
  swarm run shop_web python - < fix.py
  swarm run --entrypoint "" shop_db sh`;

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<service>')
    .argument('<command>')
    .argument('[arg...]')
    .passThroughOptions()
    .option('--entrypoint <command>', 'Overwrite the entrypoint of the service ("" for none)')
    .option('-e, --env <list>', 'Set environment variables', collectValues)
    .option('--env-file <list>', 'Read in a file of environment variables', collectValues)
    .option('-t, --tty', 'Allocate a pseudo-TTY (default: if input and output are a terminal)')
    .option('-T, --no-tty', 'Allocate no pseudo-TTY')
    .option('-u, --user <user>', 'Username or UID (format: "<name|uid>[:<group|gid>]")')
    .addOption(
      new Option('--volumes <mode>', "How to mount the service's volumes and folders")
        .choices(['auto', 'write', 'none'])
        .default('auto'),
    )
    .option('-w, --workdir <dir>', 'Working directory inside the container')
    // Accepted because people are used to them from "docker run". Both are always in effect.
    .addOption(new Option('-i, --interactive').hideHelp())
    .addOption(new Option('--rm').hideHelp())
    .addHelpText('after', HELP)
    .action(
      app.action<Options>(async ([ref = '', ...words], options) => {
        const args = parseCommandLine(words, command.options);
        const terminal = await app.io.terminal();
        const { entrypoint, user = '', workdir: dir = '', volumes } = options;
        const { tty = terminal.isInputTty && terminal.size() !== undefined } = options;
        if (tty && !terminal.isInputTty) throw swarmError('USAGE', { why: 'the input device is not a TTY' });
        const task = await createOneOffTask(app, {
          ...{ ref, args, user, dir, tty, env: buildEnvironment(app, options), volumes: `volumes_${volumes}` },
          entrypoint: entrypoint === undefined ? [] : [entrypoint],
        });
        const follower = new OneOffTaskFollower(app, task);
        const removeListener = app.io.onStop(() => follower.interrupt());
        try {
          return await attachAndRun(app, follower, terminal);
        } finally {
          removeListener();
          await follower.close();
        }
      }),
    );
};

/**
 * Everything after the service is the command, which may begin with a flag for the entrypoint. A flag of `swarm run` in
 * that position is certainly a mistake, and is rejected.
 */
function parseCommandLine(words: string[], flags: readonly Option[]): string[] {
  const [first = '', ...remaining] = words;
  if (first === '--') return remaining;
  const [name] = first.split('=');
  if (!flags.some(({ long, short }) => name === long || name === short)) return words;
  throw swarmError('USAGE', { why: `put ${name} before the service. To give it to the entrypoint, put -- before it` });
}

async function createOneOffTask(app: App, request: PrepareRunRequestInput): Promise<Task> {
  // The call is safe to repeat: if the response is lost, nobody starts the task that it has prepared. In the response,
  // `read_only` lists the mounts that were made read-only because the `writers` may write to them.
  const { task, read_only, writers, is_earlier_version } = await app.cluster.prepareRun(request, {
    isIdempotent: true,
  });
  if (is_earlier_version)
    app.io.err(`Using the version of ${task.service_name} that serves. Its last update has not taken effect.\n`);
  if (read_only.length > 0)
    app.io.err(
      `Read-only, since ${writers.join(', ')} may write there: ${read_only.map(shellQuote).join(' ')}. ` +
        'To write, stop that first, or add "--volumes write" if two programs may share the data.\n',
    );
  return task;
}

const hasFinished = (task: Task): boolean => isTerminal(task.status.state) || !isDesiredToRun(task);

async function attachAndRun(app: App, follower: OneOffTaskFollower, terminal: Terminal): Promise<ExitCode> {
  const prepared = await follower.waitUntil((task) => task.status.state === 'ready' || hasFinished(task));
  if (follower.isInterrupted) return exitCodes.interrupted;
  if (hasFinished(prepared)) throw createRunError('did not start', prepared);

  const engine = new NodeEngineClient(app);
  const container = await findContainer(app, engine, prepared.id);
  const query = { stream: 1, stdin: 1, stdout: 1, stderr: 1, detachKeys: DETACH_KEYS };
  const stream = await engine.upgrade(container, 'attach', { query });
  follower.start();
  const streaming = attachStreams(terminal, stream, {
    tty: prepared.spec.container_spec.tty,
    takesInput: true,
    detachKeys: DETACH_KEYS,
    // A container has no terminal to resize until it has started.
    onResize: async ({ rows: h, columns: w }) => {
      await follower.waitUntil((task) => task.status.state === 'running' || hasFinished(task));
      await engine.post(container, 'resize', { query: { h, w } });
    },
    clock: app.io.clock,
  });
  // The stream would never end by itself if the container never starts, or if its node is lost.
  void follower.waitUntil(isAborted).then(
    () => stream.destroy(),
    () => stream.destroy(),
  );
  if ((await streaming) === 'detached') follower.interrupt();

  const createConnectionLostError = (cause?: unknown): Error =>
    swarmError(
      'CONNECTION_LOST',
      { task: formatTaskName(prepared), node: container.node, what: 'it is being stopped' },
      { cause },
    );
  if (!follower.isInterrupted && !hasFinished(follower.task)) {
    // A broken connection also ends the stream, so check that the container has really exited.
    const { State } = await engine.get<{ State: { Running: boolean } }>(container, 'json').catch((error: unknown) => {
      throw createConnectionLostError(error);
    });
    if (State.Running) throw createConnectionLostError();
  }
  /** `status.unheard` below means that the task's node is down, so that the status is only the last known one. */
  const finalTask = await follower.waitUntil((task) => isTerminal(task.status.state) || isAborted(task));
  if (follower.isInterrupted) return exitCodes.interrupted;
  if (finalTask.status.reason_code === 'start_failed') throw createRunError('did not start', finalTask);
  const code = finalTask.status.container_status?.exit_code ?? 0;
  if (finalTask.status.state !== 'complete' && (code === 0 || !isDesiredToRun(finalTask) || finalTask.status.unheard))
    throw createRunError('was stopped', finalTask);
  if (finalTask.status.reason_code === 'out_of_memory') app.io.err('The command ran out of memory.\n');
  return toProgramExitCode(code);
}

/** Whether the task was stopped or could not start, so that no more output is worth waiting for. */
const isAborted = ({ status, desired_state }: Task): boolean =>
  desired_state === 'shutdown' ||
  status.state === 'shutdown' ||
  status.state === 'rejected' ||
  status.reason_code === 'start_failed';

/**
 * Builds the error for a task that did not start or was stopped. The task's `run` field is set for one-off tasks, and
 * its `end_reason` says why the managers stopped the task.
 */
const createRunError = (what: string, { run, status }: Task): Error =>
  swarmError('RUN_FAILED', { what, why: run?.end_reason || status.err || status.message });
