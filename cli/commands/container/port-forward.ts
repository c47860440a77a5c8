/**
 * `swarm port-forward`: listens on TCP ports of this host, and forwards each connection to a task's container, like
 * `kubectl port-forward`. `app.direct` wraps a command that needs no client for the cluster API.
 */
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import type { ContainerLocation } from '../../../engine/container-location.js';
import { sleep, type Millis } from '../../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import type { App } from '../../app.js';
import { NodeEngineClient } from '../../containers/engine.js';
import { findContainers } from '../../containers/find-containers.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import type { AddCommand } from '../shared.js';

interface PortMapping {
  /** Port on this host. 0 means any free port. */
  localPort: number;
  /** Port in the container. */
  containerPort: number;
}

/** Together these limit how long a new connection waits for a replacement after the task has exited. */
const CONNECT_ATTEMPTS_MAX = 40;
const RETRY_DELAY: Millis = 500;

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<task>', 'a task (such as web.2), a container, or a service (the command uses one of its tasks)')
    .argument('<port...>', 'HERE:THERE, such as 8080:80. 8080 alone means 8080:8080')
    .option('--address <ip>', 'Address of this host to listen on', '127.0.0.1')
    .addHelpText(
      'after',
      '\nTCP ports only. When the task is replaced, new connections go to its replacement.\nCtrl-C ends the command.\n\nExample:\n  swarm port-forward db 15432:5432',
    )
    .action(
      app.direct<{ address: string }>(async ([ref = '', ...ports], { address }) =>
        forward(app, new ForwardingTarget(app, ref), ports.map(parsePortMapping), address),
      ),
    );
};

function parsePortMapping(text: string): PortMapping {
  const [, localText, containerText] = /^(?:(\d{0,5}):)?(\d{1,5})$/.exec(text) ?? [];
  const containerPort = Number(containerText ?? 0);
  const localPort = localText === undefined ? containerPort : Number(localText);
  if (containerPort >= 1 && containerPort <= 65_535 && localPort <= 65_535) return { localPort, containerPort };
  throw swarmError('INVALID_FIELD', { field: 'port', value: text, expected: 'HERE:THERE, such as 8080:80' });
}

async function forward(
  app: App,
  target: ForwardingTarget,
  ports: readonly PortMapping[],
  host: string,
): Promise<ExitCode> {
  const { task, node, closed: accessDeniedReason } = await target.resolveContainer();
  if (accessDeniedReason !== undefined) throw swarmError('CONTAINER_CLOSED', { task, why: accessDeniedReason });
  const servers = ports.map(({ localPort, containerPort }) => {
    const server = createServer({ allowHalfOpen: true }, (socket) => {
      socket.on('error', () => undefined); // the client has closed the connection
      target.connect(socket, containerPort).catch((error: unknown) => {
        app.io.err(`${getErrorMessage(error)}\n`);
        socket.destroy();
      });
    });
    // `begun` resolves when the server listens on this host; `there` is the container's port. Subscribe right after
    // `listen`, because one server may fail while the next one starts.
    return { server, there: containerPort, begun: once(server.listen({ host, port: localPort }), 'listening') };
  });
  const [failed] = (await Promise.allSettled(servers.map(({ begun: listening }) => listening))).filter(isRejected);
  if (failed) {
    for (const { server } of servers) server.close(); // an open server would keep this process running
    throw swarmError('ADDRESS_IN_USE', { addr: host, detail: getErrorMessage(failed.reason) });
  }
  for (const { server, there: containerPort } of servers) {
    const { port } = server.address() as AddressInfo;
    app.io.out(`Forwarding from ${host}:${port} to port ${containerPort} of ${task} on ${node}\n`);
  }
  await new Promise<void>((resolve) => app.io.onInterrupt(resolve));
  target.close();
  for (const { server } of servers) server.close();
  return exitCodes.interrupted;
}

const isRejected = (result: PromiseSettledResult<unknown>): result is PromiseRejectedResult =>
  result.status === 'rejected';

/** Tracks the task that new connections go to, and switches to its replacement. */
class ForwardingTarget {
  readonly #app: App;
  readonly #ref: string;
  readonly #engine: NodeEngineClient;
  readonly #sockets = new Set<Socket>();
  #container: ContainerLocation | undefined;

  constructor(app: App, ref: string) {
    this.#app = app;
    this.#ref = ref;
    this.#engine = new NodeEngineClient(app);
  }

  async resolveContainer(): Promise<ContainerLocation> {
    if (this.#container) return this.#container;
    const [container] = await findContainers(this.#engine, [this.#ref]);
    if (!container) throw swarmError('NO_CONTAINER', { ref: this.#ref });
    return (this.#container = container);
  }

  async connect(socket: Socket, port: number): Promise<void> {
    this.#sockets.add(socket);
    socket.on('close', () => this.#sockets.delete(socket));
    const previous = this.#container;
    for (let attempt = 1; ; attempt++) {
      try {
        const container = await this.resolveContainer();
        const stream = await this.#engine.upgrade(container, `port/${port}`);
        if (previous && container.taskId !== previous.taskId)
          this.#app.io.err(
            `${previous.task} was replaced: connections go to ${container.task} on ${container.node} now\n`,
          );
        stream.on('error', () => socket.destroy());
        stream.on('close', () => socket.destroy());
        socket.on('close', () => stream.destroy());
        // The client may have disconnected before the stream was open.
        if (socket.destroyed) stream.destroy();
        else socket.pipe(stream).pipe(socket);
        return;
      } catch (error) {
        const isGone = await this.#isReplaced(error);
        if (!isGone || attempt === CONNECT_ATTEMPTS_MAX || socket.destroyed) throw error;
        await sleep(this.#app.io.clock, RETRY_DELAY);
      }
    }
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /**
   * Returns whether the task was replaced, or will be: a service may have no running task for a moment during an
   * update.
   */
  async #isReplaced(error: unknown): Promise<boolean> {
    const previous = this.#container;
    this.#container = undefined;
    if (hasCode(error, 'NO_CONTAINER')) return true;
    const containers = await findContainers(this.#engine, [this.#ref]);
    return !containers.some(({ taskId }) => taskId === previous?.taskId);
  }
}
