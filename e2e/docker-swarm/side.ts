import { createInterface } from 'node:readline';
import { EngineClient } from '../../engine/client.js';
import type { Lab } from '../lab/lab.js';
import { CommandFailure, until, type Result } from '../lab/run.js';

export const STACK = 'shop';
export const MANAGER = 'h1';

const SOCKETS = { docker: '/run/docker.sock', ours: '/run/swarm/docker.sock' } as const;

/** Returns the label by which an engine finds the containers of a service. */
export const formatServiceFilter = (service: string): string => `com.docker.swarm.service.name=${STACK}_${service}`;

export interface NodeJson {
  ID: string;
  Description: { Hostname: string };
  Spec: { Availability: string };
  Status: { State: string };
}

/** One of the two swarms, as Docker's client sees it on the manager. Their hosts have the same names and addresses. */
export class Side {
  readonly lab: Lab;
  readonly api: EngineClient;
  readonly #socket: string;

  constructor(kind: keyof typeof SOCKETS, lab: Lab) {
    this.lab = lab;
    this.#socket = SOCKETS[kind];
    this.api = new EngineClient(`unix://${lab.getRoot(MANAGER)}${this.#socket}`, { keepAlive: false });
  }

  /** Runs Docker's client. The command may fail. */
  tryDocker(args: readonly string[], env: Record<string, string> = {}): Promise<Result> {
    return this.lab.exec(MANAGER, ['docker', '--host', `unix://${this.#socket}`, ...args], { env });
  }
  async docker(...args: string[]): Promise<string> {
    const result = await this.tryDocker(args);
    if (result.code !== 0) throw new CommandFailure(['docker', ...args], result);
    return result.stdout;
  }

  waitForNode(host: string, state: 'ready' | 'down'): Promise<void> {
    const hasState = async () =>
      (await this.api.get<NodeJson[]>('/nodes')).some(
        ({ Description, Status }) => Description.Hostname === host && Status.State === state,
      );
    return until(`${host} is ${state}`, hasState, { everyMs: 500 });
  }

  /**
   * Follows the containers of a service that has one on this host. The returned function tells whether there has been a
   * moment without any since then.
   */
  async watchOutage(service: string, host: string, signal: AbortSignal): Promise<() => boolean> {
    const engine = new EngineClient(`unix://${this.lab.engineSocket(host)}`, { keepAlive: false });
    const filters = { label: [formatServiceFilter(service)], event: ['start', 'die'] };
    const events = await engine.stream('GET', '/events', { query: { filters } });
    signal.addEventListener('abort', () => events.destroy());
    let [running, hadOutage] = [1, false];
    createInterface({ input: events }).on('line', (line) => {
      running += (JSON.parse(line) as { Action: string }).Action === 'start' ? 1 : -1;
      hadOutage ||= running === 0;
    });
    return () => hadOutage;
  }
}
