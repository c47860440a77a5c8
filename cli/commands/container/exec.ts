/**
 * `swarm exec`: runs a command in a task's container on any node, through the exec API of that node's Docker Engine.
 */
import { getExecExitCode, type ExecState, type ContainerLocation } from '../../../engine/container-location.js';
import { swarmError } from '../../../lib/errors.js';
import type { App } from '../../app.js';
import { reportDetached, attachStreams } from '../../containers/attach-streams.js';
import { NodeEngineClient } from '../../containers/engine.js';
import { findContainer } from '../../containers/find-containers.js';
import { exitCodes, toProgramExitCode, type ExitCode } from '../../exit-codes.js';
import { collectValues } from '../../flags/define.js';
import { addEnv, readEnvFile } from '../../flags/pairs.js';
import type { AddCommand } from '../shared.js';

interface Options {
  detach?: boolean;
  detachKeys: string;
  env?: string[];
  envFile?: string[];
  interactive?: boolean;
  privileged?: boolean;
  tty?: boolean;
  user?: string;
  workdir?: string;
}

export const DETACH_KEYS = 'ctrl-p,ctrl-q';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<task>', 'a task (such as web.2), a container, or a service (the command uses one of its tasks)')
    .argument('<command>')
    .argument('[arg...]')
    .passThroughOptions()
    .option('-d, --detach', 'Detached mode: run command in the background')
    .option('--detach-keys <keys>', 'Override the key sequence for detaching a container', DETACH_KEYS)
    .option('-e, --env <list>', 'Set environment variables', collectValues)
    .option('--env-file <list>', 'Read in a file of environment variables', collectValues)
    .option('-i, --interactive', 'Keep STDIN open even if not attached')
    .option('--privileged', 'Give extended privileges to the command')
    .option('-t, --tty', 'Allocate a pseudo-TTY')
    .option('-u, --user <user>', 'Username or UID (format: "<name|uid>[:<group|gid>]")')
    .option('-w, --workdir <dir>', 'Working directory inside the container')
    .addHelpText(
      'after',
      '\nThis works for tasks on every node. For a service, the command runs in one of its tasks.\nThe exit code is that of the command, or 125 if the connection breaks.\n\nExamples:\n  swarm exec -it web sh\n  swarm exec db.1 pg_dump shop > shop.sql',
    )
    .action(
      app.direct<Options>(async ([ref = '', ...commandLine], options) => {
        const terminal = await app.io.terminal();
        if (options.tty && options.interactive && !terminal.isInputTty)
          throw swarmError('USAGE', { why: 'the input device is not a TTY' });
        const engine = new NodeEngineClient(app);
        return execute({ app, engine, container: await findContainer(app, engine, ref) }, commandLine, options);
      }),
    );
};

/** A running container, and the client that reaches the engine of its node. */
export interface ContainerSession {
  app: App;
  engine: NodeEngineClient;
  container: ContainerLocation;
}

async function execute(session: ContainerSession, commandLine: readonly string[], options: Options): Promise<ExitCode> {
  const { app, engine, container } = session;
  const { tty = false, interactive = false, detach = false, detachKeys } = options;
  const terminal = await app.io.terminal();
  const size = tty ? terminal.size() : undefined;
  const ConsoleSize = size && [size.rows, size.columns];
  const { Id: id } = await engine.post<{ Id: string }>(container, 'exec', {
    body: {
      AttachStdin: interactive && !detach,
      AttachStdout: !detach,
      AttachStderr: !detach,
      Cmd: commandLine,
      DetachKeys: detachKeys,
      Env: buildEnvironment(app, options),
      Privileged: options.privileged === true,
      Tty: tty,
      User: options.user ?? '',
      WorkingDir: options.workdir ?? '',
      ...(ConsoleSize && { ConsoleSize }),
    },
  });
  const startRequest = { body: { Detach: detach, Tty: tty, ...(ConsoleSize && { ConsoleSize }) } };
  if (detach) {
    await engine.post(container, `/exec/${id}/start`, startRequest);
    return exitCodes.done;
  }
  const stream = await engine.upgrade(container, `/exec/${id}/start`, startRequest);
  let interrupted = false;
  const interrupt = (): void => {
    interrupted = true;
    stream.destroy();
  };
  const removeListener = tty ? undefined : app.io.onInterrupt(interrupt);
  const endReason = await attachStreams(terminal, stream, {
    tty,
    takesInput: interactive,
    detachKeys,
    onResize: ({ rows: h, columns: w }) => engine.post(container, `/exec/${id}/resize`, { query: { h, w } }),
    clock: app.io.clock,
  });
  removeListener?.();
  if (interrupted) return exitCodes.interrupted;
  if (endReason === 'detached') return reportDetached(app);
  return toProgramExitCode(await getExecExitCode(container, engine.get<ExecState>(container, `/exec/${id}/json`)));
}

export function buildEnvironment({ io }: App, { env = [], envFile = [] }: Pick<Options, 'env' | 'envFile'>): string[] {
  const fromFiles = envFile.flatMap((path) => readEnvFile(path, io.readFile(path), io.env));
  return addEnv('--env', fromFiles, env, io.env);
}
