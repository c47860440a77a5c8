/** The agent's session with a manager, and what waits to be sent through it: task statuses and usage samples. */
import { must } from '../../lib/assert.js';
import { Backoff } from '../../lib/backoff.js';
import { flushNeighbour } from '../neighbour.js';
import type { AgentOptions } from '../options.js';
import { StatusReporter } from '../reporter.js';
import { createSessionHandlers, type SessionConsumers } from '../session-handlers.js';
import type { SessionSender } from '../session-receiver.js';
import { SessionClient } from '../session.js';
import type { AgentTransport } from '../transport.js';
import { SampleOutbox } from '../usage/outbox.js';

/** Between rounds of attempts to reach the managers. It starts low, because an election takes only half a second. */
const MANAGER_BACKOFF = { first: 100, most: 5_000 };

export class SessionSubsystem {
  readonly client: SessionClient;
  readonly reporter: StatusReporter;
  readonly samples: SampleOutbox;
  readonly send: SessionSender = (message) => void this.client.send(message);
  #consumers: SessionConsumers | undefined;
  #loop = Promise.resolve();

  constructor(options: AgentOptions) {
    const { managers, clock, random, log } = options;
    this.reporter = new StatusReporter({ clock });
    this.client = new SessionClient({
      transport: withNeighbourFlush(options),
      managers,
      clock,
      backoff: new Backoff({ ...MANAGER_BACKOFF, random }),
      random,
      log,
      reporter: this.reporter,
      handlers: createSessionHandlers(() => must(this.#consumers, 'the consumers of a session that was started')),
    });
    this.samples = new SampleOutbox(this.client, clock);
  }

  /** Keeps a session open until `signal` is aborted. */
  start(consumers: Omit<SessionConsumers, 'samples'>, signal: AbortSignal): void {
    this.#consumers = { ...consumers, samples: this.samples };
    this.#loop = this.client.run(signal);
  }

  /** Call this after the signal of `start` has been aborted. */
  close(): Promise<void> {
    return this.#loop;
  }
}

function withNeighbourFlush({ transport, commands }: AgentOptions): AgentTransport {
  return {
    open: (addr) => transport.open(addr),
    canConnect: async (addr, over) => {
      const isReachable = await transport.canConnect(addr, over);
      if (!isReachable) await flushNeighbour(commands, addr);
      return isReachable;
    },
  };
}
