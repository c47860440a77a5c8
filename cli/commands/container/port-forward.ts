import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import type { Place } from '../../../engine/places.js';
import { sleep, type Millis } from '../../../lib/clock.js';
import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import type { App } from '../../app.js';
import { NodeEngine } from '../../containers/engine.js';
import { findPlaces } from '../../containers/place.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import type { AddCommand } from '../shared.js';

interface Forwarded {
  /** Port on this host. 0 means any free port. */
  here: number;
  /** Port in the container. */
  there: number;
}

/** Together these limit how long a new connection waits for a replacement after the task has exited. */
const TRIES = 40;
const PAUSE: Millis = 500;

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
        forward(app, new Target(app, ref), ports.map(parsePorts), address),
      ),
    );
};

function parsePorts(text: string): Forwarded {
  const [, here, there] = /^(?:(\d{0,5}):)?(\d{1,5})$/.exec(text) ?? [];
  const port = Number(there ?? 0);
  const own = here === undefined ? port : Number(here);
  if (port >= 1 && port <= 65_535 && own <= 65_535) return { here: own, there: port };
  throw swarmError('INVALID_FIELD', { field: 'port', value: text, expected: 'HERE:THERE, such as 8080:80' });
}

async function forward(app: App, target: Target, ports: readonly Forwarded[], host: string): Promise<ExitCode> {
  const { task, node, closed } = await target.place();
  if (closed !== undefined) throw swarmError('CONTAINER_CLOSED', { task, why: closed });
  const servers = ports.map(({ here, there }) => {
    const server = createServer({ allowHalfOpen: true }, (socket) => {
      socket.on('error', () => undefined); // the client has closed the connection
      target.connect(socket, there).catch((error: unknown) => {
        app.io.err(`${messageOf(error)}\n`);
        socket.destroy();
      });
    });
    // Subscribe right after `listen`, because one server may fail while the next one starts.
    return { server, there, begun: once(server.listen({ host, port: here }), 'listening') };
  });
  const [failed] = (await Promise.allSettled(servers.map(({ begun }) => begun))).filter(isRejected);
  if (failed) {
    for (const { server } of servers) server.close(); // an open server would keep this process running
    throw swarmError('ADDRESS_IN_USE', { addr: host, detail: messageOf(failed.reason) });
  }
  for (const { server, there } of servers) {
    const { port } = server.address() as AddressInfo;
    app.io.out(`Forwarding from ${host}:${port} to port ${there} of ${task} on ${node}\n`);
  }
  await new Promise<void>((resolve) => app.io.onInterrupt(resolve));
  target.close();
  for (const { server } of servers) server.close();
  return exitCodes.interrupted;
}

const isRejected = (one: PromiseSettledResult<unknown>): one is PromiseRejectedResult => one.status === 'rejected';

/** Tracks the task that new connections go to, and switches to its replacement. */
class Target {
  readonly #app: App;
  readonly #ref: string;
  readonly #engine: NodeEngine;
  readonly #sockets = new Set<Socket>();
  #place: Place | undefined;

  constructor(app: App, ref: string) {
    this.#app = app;
    this.#ref = ref;
    this.#engine = new NodeEngine(app);
  }

  async place(): Promise<Place> {
    if (this.#place) return this.#place;
    const [place] = await findPlaces(this.#engine, [this.#ref]);
    if (!place) throw swarmError('NO_CONTAINER', { ref: this.#ref });
    return (this.#place = place);
  }

  async connect(socket: Socket, port: number): Promise<void> {
    this.#sockets.add(socket);
    socket.on('close', () => this.#sockets.delete(socket));
    const before = this.#place;
    for (let tries = 1; ; tries++) {
      try {
        const place = await this.place();
        const stream = await this.#engine.upgrade(place, `port/${port}`);
        if (before && place.taskId !== before.taskId)
          this.#app.io.err(`${before.task} was replaced: connections go to ${place.task} on ${place.node} now\n`);
        stream.on('error', () => socket.destroy());
        stream.on('close', () => socket.destroy());
        socket.on('close', () => stream.destroy());
        // The client may have disconnected before the stream was open.
        if (socket.destroyed) stream.destroy();
        else socket.pipe(stream).pipe(socket);
        return;
      } catch (error) {
        const isGone = await this.#isReplaced(error);
        if (!isGone || tries === TRIES || socket.destroyed) throw error;
        await sleep(this.#app.io.clock, PAUSE);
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
    const last = this.#place;
    this.#place = undefined;
    if (hasCode(error, 'NO_CONTAINER')) return true;
    const places = await findPlaces(this.#engine, [this.#ref]);
    return !places.some(({ taskId }) => taskId === last?.taskId);
  }
}
