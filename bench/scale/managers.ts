/** The three real managers, and what the benchmark asks them. */
import { dirname, join } from 'node:path';
import { formManagers, MANAGERS, pidOfSwarmd } from '../../e2e/fleet/managers.js';
import type { Lab } from '../../e2e/lab/lab.js';
import { pause } from '../../e2e/lab/run.js';
import { must } from '../../lib/assert.js';
import { SystemClock, type Millis } from '../../lib/clock.js';
import { getErrorMessage, SwarmError } from '../../lib/errors.js';
import type { TimelineEntry } from '../../model/timeline/types.js';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import type { TimelineResponse } from '../../proto/gen/swarm/v1/TimelineResponse.js';
import { Control } from '../../proto/load.js';
import { connect, unary } from '../../proto/rpc/client.js';
import type { ListMethod } from '../../proto/rpc/lists.js';
import { readList } from '../../proto/rpc/read-list.js';

const CALL_WITHIN: Millis = 20_000;
/** A call that fails is repeated for this long. */
const REPEAT_FOR: Millis = 45_000;
const REPEAT_AFTER: Millis = 50;

export class Managers {
  /** The leader when it was last looked for. */
  leader = 'h1';
  /** While it is true, a call that fails is repeated without end. */
  isStarved = false;
  readonly #lab: Lab;
  readonly #nodeFlag: string;
  /** Of those that run, by host. */
  readonly #controls = new Map<string, ControlClient>();
  #position = '';

  /** `nodeFlag`: a further flag of Node.js for the daemons. */
  constructor(lab: Lab, nodeFlag: string) {
    this.#lab = lab;
    this.#nodeFlag = nodeFlag;
  }

  get running(): string[] {
    return MANAGERS.filter((host) => this.#controls.has(host));
  }
  get killed(): string[] {
    return MANAGERS.filter((host) => !this.#controls.has(host));
  }
  get dockerSocketOfLeader(): string {
    return join(dirname(this.#lab.controlSocket(this.leader)), 'docker.sock');
  }

  async form(): Promise<void> {
    await Promise.all(MANAGERS.map((host) => this.start(host)));
    await formManagers(this.#lab);
    await this.news();
  }
  async start(host: string): Promise<void> {
    const lab = this.#lab;
    await lab.startSwarmd(host, [], { NODE_OPTIONS: this.#nodeFlag });
    this.#controls.set(host, connect(Control, { unix: lab.controlSocket(host) }));
  }
  /** The signal comes from outside, since a command on a host that is short of processor time would be late. */
  kill(host: string): void {
    process.kill(pidOfSwarmd(this.#lab, host), 'SIGKILL');
    this.control(host).close();
    this.#controls.delete(host);
  }
  /** Throws if a manager has ended by itself. */
  check(): void {
    for (const host of this.running) this.#checkRunning(host);
  }
  close(): void {
    for (const control of this.#controls.values()) control.close();
    this.#controls.clear();
  }

  /** Default: the leader or, if that was killed, another manager. */
  control(host = this.#controls.has(this.leader) ? this.leader : this.running[0]): ControlClient {
    return must(this.#controls.get(host ?? ''), 'a manager that runs');
  }

  /** Repeats the call until it succeeds, as a patient user would during an election. */
  async call<T>(what: string, call: (control: ControlClient) => Promise<T>): Promise<T> {
    for (let end = performance.now() + REPEAT_FOR; ; await pause(REPEAT_AFTER)) {
      const control = this.control();
      try {
        return await call(control);
      } catch (error) {
        this.check();
        const code = error instanceof SwarmError ? ` (${error.code})` : '';
        if (this.isStarved) end = performance.now() + REPEAT_FOR;
        if (performance.now() > end) throw new Error(`${what}: ${getErrorMessage(error)}${code}`, { cause: error });
      }
    }
  }

  list<Item>(method: ListMethod): Promise<Item[]> {
    return this.call(method, async (control) => {
      const options = { timeoutMs: CALL_WITHIN, signal: new AbortController().signal, clock: new SystemClock() };
      const slices: Item[][] = [];
      for await (const slice of readList(control, method, { filters: {} }, options)) slices.push(slice as Item[]);
      return slices.flat();
    });
  }

  async findLeader(): Promise<string> {
    return (this.leader = await this.call('find the leader', async (control) => {
      for (const ref of this.running) if ((await unary(control, 'GetNode', { ref })).manager_status?.leader) return ref;
      throw new Error('no manager that runs is stored as the leader');
    }));
  }

  /** Returns the elections and the nodes that went down, since the last call. */
  news(): Promise<TimelineEntry[]> {
    return this.call('read the timeline', async (control) => {
      const request = { types: ['leader.elected', 'node.down'], after: this.#position };
      const stream = control.Timeline(request, { deadline: Date.now() + CALL_WITHIN });
      const responses = (await stream.toArray()) as TimelineResponse[];
      this.#position = responses.findLast(({ position }) => position !== '')?.position ?? this.#position;
      return responses.flatMap(({ entries }) => entries);
    });
  }

  #checkRunning(host: string): void {
    if (!this.#lab.isRunning(host, 'swarmd')) throw new Error(`swarmd of ${host} has ended`);
  }
}
