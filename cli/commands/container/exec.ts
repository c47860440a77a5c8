import { exitCodeOf, type ExecState, type Place } from '../../../engine/places.js';
import { swarmError } from '../../../lib/errors.js';
import type { App } from '../../app.js';
import { detached, joinStreams } from '../../containers/join.js';
import { NodeEngine } from '../../containers/engine.js';
import { findPlace } from '../../containers/place.js';
import { exitCodes, programCode, type ExitCode } from '../../exit-codes.js';
import { collect } from '../../flags/define.js';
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
    .option('-e, --env <list>', 'Set environment variables', collect)
    .option('--env-file <list>', 'Read in a file of environment variables', collect)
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
      app.direct<Options>(async ([ref = '', ...words], options) => {
        const terminal = await app.io.terminal();
        if (options.tty && options.interactive && !terminal.isTyped)
          throw swarmError('USAGE', { why: 'the input device is not a TTY' });
        const engine = new NodeEngine(app);
        return execute({ app, engine, place: await findPlace(app, engine, ref) }, words, options);
      }),
    );
};

/** A running container, and the client that reaches the engine of its node. */
export interface Session {
  app: App;
  engine: NodeEngine;
  place: Place;
}

async function execute(session: Session, words: readonly string[], options: Options): Promise<ExitCode> {
  const { app, engine, place } = session;
  const { tty = false, interactive = false, detach = false, detachKeys } = options;
  const terminal = await app.io.terminal();
  const size = tty ? terminal.size() : undefined;
  const ConsoleSize = size && [size.rows, size.columns];
  const { Id: id } = await engine.post<{ Id: string }>(place, 'exec', {
    body: {
      AttachStdin: interactive && !detach,
      AttachStdout: !detach,
      AttachStderr: !detach,
      Cmd: words,
      DetachKeys: detachKeys,
      Env: environmentOf(app, options),
      Privileged: options.privileged === true,
      Tty: tty,
      User: options.user ?? '',
      WorkingDir: options.workdir ?? '',
      ...(ConsoleSize && { ConsoleSize }),
    },
  });
  const start = { body: { Detach: detach, Tty: tty, ...(ConsoleSize && { ConsoleSize }) } };
  if (detach) {
    await engine.post(place, `/exec/${id}/start`, start);
    return exitCodes.done;
  }
  const stream = await engine.upgrade(place, `/exec/${id}/start`, start);
  let interrupted = false;
  const interrupt = (): void => {
    interrupted = true;
    stream.destroy();
  };
  const forget = tty ? undefined : app.io.onInterrupt(interrupt);
  const ended = await joinStreams(terminal, stream, {
    tty,
    takesInput: interactive,
    detachKeys,
    onSize: ({ rows: h, columns: w }) => engine.post(place, `/exec/${id}/resize`, { query: { h, w } }),
    clock: app.io.clock,
  });
  forget?.();
  if (interrupted) return exitCodes.interrupted;
  if (ended === 'detached') return detached(app);
  return programCode(await exitCodeOf(place, engine.get<ExecState>(place, `/exec/${id}/json`)));
}

export function environmentOf({ io }: App, { env = [], envFile = [] }: Pick<Options, 'env' | 'envFile'>): string[] {
  const fromFiles = envFile.flatMap((path) => readEnvFile(path, io.readFile(path), io.env));
  return addEnv('--env', fromFiles, env, io.env);
}
