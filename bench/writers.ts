import { LOCAL_IMAGE } from '../e2e/lab/image.js';
import { must } from '../lib/assert.js';
import { hasCode, SwarmError } from '../lib/errors.js';
import type { ControlClient } from '../proto/gen/swarm/v1/Control.js';
import type { ServiceSpecInput } from '../proto/gen/swarm/v1/ServiceSpec.js';
import { unary } from '../proto/rpc/client.js';

/** One in this many writes also creates a service that stays, and is checked at the end. */
const KEEP_EVERY = 20;
const TIMEOUT_MS = 30_000;
/** Pause after a refusal. */
const RETRY_MS = 10;

interface Writer {
  /** Name of its service. */
  name: string;
  /** The last acknowledged number. */
  last: number;
  /** Version of the service for the next write. Undefined: must be requested first. */
  version: number | undefined;
  /** Additional services that stay. */
  kept: string[];
}

interface Acknowledged {
  begunAt: number;
  acknowledgedAt: number;
}

/**
 * Clients that write continuously, one write at a time each, through any manager that answers. Each sets a label of its
 * own service to the next number, and from time to time creates another service. Acknowledged writes can be checked
 * afterwards.
 */
export class Writers {
  /** Every acknowledged write since the last call of `longestSince`. */
  #writes: Acknowledged[] = [];
  acknowledged = 0;
  readonly #clients: () => readonly ControlClient[];
  readonly #writers: Writer[];
  readonly #waiting = new Set<(write: Acknowledged) => void>();
  readonly #refusals = new Map<string, number>();
  #loops: Promise<void>[] = [];
  #stopped = false;

  constructor(count: number, clients: () => readonly ControlClient[]) {
    this.#clients = clients;
    const writer = (index: number): Writer => ({ name: `writer-${index + 1}`, last: 0, version: undefined, kept: [] });
    this.#writers = Array.from({ length: count }, (_, index) => writer(index));
  }

  async start(): Promise<void> {
    const [client] = this.#clients();
    for (const { name } of this.#writers) if (client) await unary(client, 'CreateService', { spec: specOf(name, 0) });
    this.#loops = this.#writers.map((writer, index) => this.#run(writer, index, () => this.#stopped));
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all(this.#loops);
  }

  /** Makes one more write, after `stop`. Resolves when it is acknowledged. */
  async writeOnce(): Promise<void> {
    const before = this.acknowledged;
    await this.#run(must(this.#writers[0], 'a writer'), 0, () => this.acknowledged > before);
  }

  /** Resolves to the time of the first acknowledged write that started after `since` (milliseconds of the epoch). */
  firstAfter(since: number): Promise<number> {
    return new Promise((resolve) => {
      const look = ({ begunAt, acknowledgedAt }: Acknowledged): void => {
        if (begunAt < since) return;
        this.#waiting.delete(look);
        resolve(acknowledgedAt);
      };
      this.#waiting.add(look);
    });
  }

  /** Returns the milliseconds of the slowest write that started after `since`. Forgets all writes so far. */
  longestSince(since: number): number {
    const writes = this.#writes.filter(({ begunAt }) => begunAt >= since);
    this.#writes = [];
    return writes.reduce((longest, { begunAt, acknowledgedAt }) => Math.max(longest, acknowledgedAt - begunAt), 0);
  }

  /** Number of refused writes by error code. */
  get refusals(): string {
    return [...this.#refusals].map(([code, count]) => `${code} ${count}`).join(', ') || 'none';
  }

  /** Throws if anything that was acknowledged is missing. */
  async check(client: ControlClient): Promise<void> {
    const { services } = await unary(client, 'ListServices', { filters: {} }, { timeoutMs: TIMEOUT_MS });
    const found = new Map(services.map(({ service }) => [service?.spec?.name, service?.spec?.labels]));
    for (const { name, last, kept } of this.#writers) {
      const number = Number(found.get(name)?.['number'] ?? -1);
      if (number < last) throw new Error(`${name}: write ${last} was acknowledged and ${number} is stored`);
      const lost = kept.filter((each) => !found.has(each));
      if (lost.length > 0) throw new Error(`acknowledged and lost: ${lost.join(', ')}`);
    }
  }

  async #run(writer: Writer, first: number, isDone: () => boolean): Promise<void> {
    for (let turn = first; !isDone();) {
      const clients = this.#clients();
      const client = clients[turn % clients.length];
      if (!client) throw new Error('no manager is left to write to');
      const begunAt = Date.now();
      try {
        await this.#write(writer, client);
        const acknowledgedAt = Date.now();
        this.acknowledged++;
        this.#writes.push({ begunAt, acknowledgedAt });
        for (const look of [...this.#waiting]) look({ begunAt, acknowledgedAt });
      } catch (error) {
        if (!(error instanceof SwarmError)) throw error;
        this.#refusals.set(error.code, (this.#refusals.get(error.code) ?? 0) + 1);
        writer.version = undefined; // it may have been written nevertheless
        turn++; // another manager may succeed
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
  }

  async #write(writer: Writer, client: ControlClient): Promise<void> {
    const { name, kept } = writer;
    const number = writer.last + 1;
    const mark = `${name}-kept-${number}`;
    if (number % KEEP_EVERY === 0 && kept.at(-1) !== mark) {
      try {
        await unary(client, 'CreateService', { spec: specOf(mark, number) }, { timeoutMs: TIMEOUT_MS });
      } catch (error) {
        if (!hasCode(error, 'NAME_CONFLICT')) throw error; // created by an earlier attempt whose answer was lost
      }
      kept.push(mark);
    }
    writer.version ??=
      (await unary(client, 'GetService', { ref: name }, { timeoutMs: TIMEOUT_MS })).version?.index ?? 0;
    const request = { ref: name, version: writer.version, spec: specOf(name, number) };
    const { version } = await unary(client, 'UpdateService', request, { timeoutMs: TIMEOUT_MS });
    writer.version = version?.index;
    writer.last = number;
  }
}

function specOf(name: string, number: number): ServiceSpecInput {
  return {
    name,
    labels: { number: String(number) },
    task_template: { container_spec: { image: LOCAL_IMAGE } },
    mode: { replicated: { replicas: 0 } },
  };
}
