/**
 * `swarm attach`: attaches this terminal to the main process of a task's container, through the Docker Engine API of
 * the node that runs it.
 */
import { swarmError } from '../../../lib/errors.js';
import { NodeEngineClient } from '../../containers/engine.js';
import { reportDetached, attachStreams } from '../../containers/attach-streams.js';
import { findContainer } from '../../containers/find-containers.js';
import { exitCodes, toProgramExitCode, type ExitCode } from '../../exit-codes.js';
import type { AddCommand } from '../shared.js';
import { DETACH_KEYS, type ContainerSession } from './exec.js';

interface Options {
  detachKeys: string;
  stdin: boolean;
}

interface ContainerInspectResponse {
  Config: { Tty: boolean; OpenStdin: boolean };
  State: { Running: boolean; ExitCode: number };
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<task>', 'a task (such as web.2), a container, or a service (the command uses one of its tasks)')
    .option('--detach-keys <keys>', 'Override the key sequence for detaching a container', DETACH_KEYS)
    .option('--no-stdin', 'Do not attach STDIN')
    .addHelpText(
      'after',
      '\nIf the task has a terminal (--tty), Ctrl-C goes to the task. Otherwise it ends only this command.',
    )
    .action(
      app.direct<Options>(async ([ref = ''], options) => {
        const engine = new NodeEngineClient(app);
        return attach({ app, engine, container: await findContainer(app, engine, ref) }, options);
      }),
    );
};

async function attach({ app, engine, container }: ContainerSession, { detachKeys, stdin }: Options): Promise<ExitCode> {
  const terminal = await app.io.terminal();
  const { Config } = await engine.get<ContainerInspectResponse>(container, 'json');
  const takesInput = stdin && Config.OpenStdin;
  const query = { stream: 1, stdin: takesInput ? 1 : 0, stdout: 1, stderr: 1, detachKeys };
  const stream = await engine.upgrade(container, 'attach', { query });
  let interrupted = false;
  const interrupt = (): void => {
    interrupted = true;
    stream.destroy();
  };
  const removeListener = Config.Tty ? undefined : app.io.onInterrupt(interrupt);
  const endReason = await attachStreams(terminal, stream, {
    tty: Config.Tty,
    takesInput,
    detachKeys,
    onResize: ({ rows: h, columns: w }) => engine.post(container, 'resize', { query: { h, w } }),
    clock: app.io.clock,
  });
  removeListener?.();
  if (interrupted) return exitCodes.interrupted;
  if (endReason === 'detached') return reportDetached(app);
  const { task, node } = container;
  const createConnectionLostError = (cause?: unknown): Error =>
    swarmError('CONNECTION_LOST', { task, node, what: 'the task may still be running' }, { cause });
  const { State } = await engine.get<ContainerInspectResponse>(container, 'json').catch((error: unknown) => {
    throw createConnectionLostError(error);
  });
  if (State.Running) throw createConnectionLostError();
  return toProgramExitCode(State.ExitCode);
}
