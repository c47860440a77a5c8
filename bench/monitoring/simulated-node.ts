/** A node without an engine. Its session, its reports and its samples' way are those of a real agent. */
import { describeNode } from '../../agent/description.js';
import { Reporter } from '../../agent/reporter.js';
import { Sessions } from '../../agent/session.js';
import { FakeEngine } from '../../agent/testing/fake-engine.js';
import { grpcTransport } from '../../agent/transport-grpc.js';
import type { Measured } from '../../agent/usage/measured.js';
import { SampleOutbox } from '../../agent/usage/outbox.js';
import { Backoff } from '../../lib/backoff.js';
import { rfc3339, SystemClock, type Millis } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { isAtLeast, isTerminal } from '../../model/task/state.js';
import { SAMPLE_EVERY, type Use } from '../../model/usage/use.js';
import type { Assignments } from '../../proto/gen/swarm/v1/Assignments.js';
import type { TaskStatusInput } from '../../proto/gen/swarm/v1/TaskStatus.js';
import { makeTask } from '../../proto/objects.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { tlsInfoOf } from '../../proto/rpc/roots.js';
import type { Task } from '../../proto/types.js';

const GIB = 2 ** 30;
/** The leader's window is filled at the start, so that its memory is measured at full size. */
const WINDOW: Millis = 15 * 60_000;
const clock = new SystemClock();
const nothing = (): void => undefined;

export class SimulatedNode {
  readonly running = new Map<string, Task>();
  readonly #ended = new Set<string>();
  readonly #reporter = new Reporter({ clock });
  readonly #sessions: Sessions;
  readonly #outbox: SampleOutbox;
  #takesSamples = false;
  /** More than one session means that the measurement was disturbed. */
  sessionsBegun = 0;

  constructor(hostname: string, identity: LiveIdentity, manager: string) {
    this.#sessions = new Sessions({
      transport: grpcTransport(identity),
      managers: () => [manager],
      clock,
      backoff: new Backoff({ first: 100, most: 5_000, random: new SystemRandom() }),
      log: silentLog,
      reporter: this.#reporter,
      handlers: {
        onAssignments: (assignments) => this.#follow(assignments),
        onBegun: (welcome) => {
          this.sessionsBegun++;
          this.#takesSamples = welcome.takes_samples;
          this.#outbox.begun(welcome);
        },
        onEnded: () => this.#outbox.ended(),
        ...{ onManagers: nothing, onNetworkCheck: nothing, onLogRequest: nothing, onLogCancel: nothing },
        ...{ onTunnelRequest: nothing, onCopied: nothing, onWithdrawn: nothing },
      },
    });
    this.#outbox = new SampleOutbox(this.#sessions, clock);
    const own = { allowed: [], dataPathAddr: '', shortcomings: [], notice: '', wireguardKey: '', apiAt: '' };
    const more = { problems: { networks: '', encryption: '' }, tlsInfo: tlsInfoOf(identity.current) };
    this.#sessions.describe(describeNode({ ...new FakeEngine({ clock }).facts, hostname }, { ...own, ...more }));
    void this.#sessions.run(new AbortController().signal);
  }

  startSampling(): void {
    if (!this.#takesSamples) return;
    const sample = (at: Millis): void => this.#outbox.add(this.#measure(), at);
    for (let age = WINDOW; age >= 0; age -= SAMPLE_EVERY) sample(clock.monotonic() - age);
    setInterval(() => sample(clock.monotonic()), SAMPLE_EVERY);
  }

  failOneTask(): void {
    const [task] = this.running.values();
    if (task) this.#end(task.id, { state: 'failed', err: 'task: non-zero exit (1)' });
  }

  #follow({ update_tasks, remove_task_ids }: Assignments): void {
    for (const task of update_tasks.map((message) => makeTask(message))) {
      const { id, desired_state, status } = task;
      if (this.#ended.has(id) || isTerminal(status.state)) continue;
      if (isAtLeast(desired_state, 'shutdown')) this.#end(id, { state: 'shutdown' });
      else if (desired_state === 'ready') this.#report(id, { state: 'ready' });
      else if (!this.running.has(id)) {
        this.running.set(id, task);
        this.#report(id, { state: 'running', container_status: { container_id: id, pid: 1 } });
      }
    }
    for (const id of remove_task_ids) {
      this.running.delete(id);
      this.#ended.delete(id);
    }
  }
  #end(taskId: string, status: TaskStatusInput): void {
    this.running.delete(taskId);
    this.#ended.add(taskId);
    this.#report(taskId, status);
  }
  #report(taskId: string, status: TaskStatusInput): void {
    this.#reporter.report(taskId, makeTask({ status: { ...status, timestamp: rfc3339(clock.now()) } }).status);
  }

  #measure(): Measured {
    const disk = { used: 30 * GIB, total: 100 * GIB };
    return {
      host: { use: someUse(20), load: 1, memory_total: 64 * GIB, engine_disk: disk, state_disk: disk },
      tasks: [...this.running.values()].map((task) => ({ task, use: someUse(1), totals: {} })),
    };
  }
}

function someUse(scale: number): Use {
  const upTo = (most: number): number => scale * most * Math.random();
  return {
    cpu: upTo(0.1),
    memory: upTo(GIB),
    received: upTo(1e6),
    sent: upTo(1e6),
    read: upTo(1e5),
    written: upTo(1e5),
  };
}
