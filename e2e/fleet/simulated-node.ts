/** A node without an engine. Its session, its reports and its samples' way are those of a real agent. */
import { describeNode } from '../../agent/description.js';
import { StatusReporter } from '../../agent/reporter.js';
import type { SessionHandlers } from '../../agent/session-receiver.js';
import { SessionClient } from '../../agent/session.js';
import { FakeEngine } from '../../agent/testing/fake-engine.js';
import { createGrpcTransport } from '../../agent/transport-grpc.js';
import { SampleOutbox } from '../../agent/usage/outbox.js';
import { Backoff } from '../../lib/backoff.js';
import { SystemClock, type Millis } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { formatTaskName } from '../../model/task/name.js';
import { SAMPLE_INTERVAL } from '../../model/usage/use.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { computeTlsInfo } from '../../proto/rpc/roots.js';
import { openTunnel } from '../../proto/rpc/tunnel.js';
import type { NodeDescription, WriteRecord } from '../../proto/types.js';
import { MACHINE, measure } from './made-up-use.js';
import type { Run, Testimony } from './orders.js';
import { SimulatedTasks } from './simulated-tasks.js';
import { SimulatedVolumes } from './simulated-volumes.js';
import { skimmingTransport } from './skimming-transport.js';
import { Witness } from './witness.js';

const clock = new SystemClock();
const nothing = (): void => undefined;

/** Real nodes have started at different times, so their heartbeats do not come at once (lib/timer-alignment.ts). */
class ClockOfNode extends SystemClock {
  readonly #start = super.monotonic();

  override monotonic(): Millis {
    return super.monotonic() - this.#start;
  }
}

export interface SimulatedNodeOptions {
  hostname: string;
  identity: LiveIdentity;
  /** The address of the first manager. That one names the others. */
  manager: string;
  dataPathAddr: string;
  /** Whether it reads the records of networks. Otherwise it only confirms them. */
  isWitness: boolean;
  log: Log;
  onRun: (run: Run) => void;
  /** Only for sessions that have got their full set. `addr`: that of the manager. */
  onSessionEnded: (addr: string) => void;
}

export class SimulatedNode {
  readonly tasks: SimulatedTasks;
  /** The address of the manager of its session, once that has sent a full set. */
  servedBy: string | undefined;
  sessionsBegun = 0;
  readonly #options: SimulatedNodeOptions;
  readonly #power = new AbortController();
  readonly #sessions: SessionClient;
  readonly #outbox: SampleOutbox;
  readonly #witness: Witness | undefined;
  readonly #volumes: SimulatedVolumes;
  #managers: readonly string[];
  /** A session gets the list of managers before its assignments. */
  #listedBy = '';

  constructor(options: SimulatedNodeOptions) {
    const { hostname, identity, isWitness, log, onRun } = options;
    this.#options = options;
    this.#managers = [options.manager];
    this.#witness = isWitness ? new Witness() : undefined;
    this.#volumes = new SimulatedVolumes(clock, log);
    const reporter = new StatusReporter({ clock });
    this.tasks = new SimulatedTasks({
      clock,
      reporter,
      onRun: (what, task) => {
        onRun({ what, at: clock.now(), node: hostname, taskId: task.id, slot: formatTaskName(task) });
        if (what === 'started' && this.#volumes.recordStart(task))
          this.#sessions.setDescription(descriptionOf(options, this.#volumes.records));
      },
    });
    const start = { name: hostname, isCopy: false };
    const transport = (isWitness ? createGrpcTransport : skimmingTransport)(identity, () => start);
    this.#sessions = new SessionClient({
      transport,
      managers: () => this.#managers,
      clock: new ClockOfNode(),
      backoff: new Backoff({ first: 100, most: 5_000, random: new SystemRandom() }),
      random: new SystemRandom(),
      log,
      reporter,
      handlers: this.#handlers(),
    });
    this.#outbox = new SampleOutbox(this.#sessions, clock);
    this.#sessions.setDescription(descriptionOf(options, []));
    void this.#sessions.run(this.#power.signal);
  }

  /** `past`: it first makes up the samples of this time. */
  startSampling(past: Millis): void {
    const sample = (age: Millis): void => {
      const measured = measure(this.#options.hostname, this.tasks.running.values(), clock.now() - age);
      this.#outbox.add(measured, clock.monotonic() - age);
    };
    for (let age = past; age >= 0; age -= SAMPLE_INTERVAL) sample(age);
    setInterval(() => sample(0), SAMPLE_INTERVAL);
  }

  /** Returns undefined unless it is a witness. */
  testify(): Testimony | undefined {
    return this.#witness?.testify(this.#options.identity.current.nodeId);
  }

  powerOff(): void {
    this.#power.abort();
  }

  #handlers(): SessionHandlers {
    return {
      onLogRules: () => undefined,
      onRemoved: () => undefined,
      onAssignments: (assignments, reply) => {
        if (this.servedBy === undefined) this.sessionsBegun++;
        this.servedBy = this.#listedBy;
        this.#witness?.assign(assignments);
        if (assignments.networks && !assignments.needs_no_ack)
          reply({ network_ack: { sequence: assignments.sequence, err: '' } });
        this.tasks.assign(assignments);
      },
      onManagers: ({ addrs }, addr) => {
        this.#listedBy = addr;
        if (addrs.length > 0) this.#managers = addrs;
      },
      onSessionStarted: () => this.#outbox.handleSessionStarted(),
      onSessionEnded: () => {
        if (this.servedBy !== undefined) this.#options.onSessionEnded(this.servedBy);
        this.servedBy = undefined;
        this.#outbox.handleSessionEnded();
      },
      onNetworkCheck: ({ check_id, ports }, sequence, reply) => {
        // No program listens on a simulated host. It has no kernel, so other checks get no answer.
        if (ports.length > 0) reply({ network_report: { check_id, sequence, listening_ports: { ports: [] } } });
      },
      onTunnelRequest: ({ id, manager_addr: addr }) =>
        this.#volumes.serve(openTunnel({ addr, identity: this.#options.identity, id })),
      ...{ onCopied: nothing, onWithdrawalAck: nothing },
    };
  }
}

function descriptionOf(
  { hostname, identity, dataPathAddr }: SimulatedNodeOptions,
  writeRecords: readonly WriteRecord[],
): NodeDescription {
  const engine = { ...new FakeEngine({ clock }).facts, ...MACHINE, hostname };
  return describeNode(engine, {
    allowed: [],
    dataPathAddr,
    shortcomings: [],
    notice: '',
    wireguardKey: '',
    apiAt: '',
    pageAt: '',
    problems: { networks: '', encryption: '' },
    tlsInfo: computeTlsInfo(identity.current),
    writeRecords,
  });
}
