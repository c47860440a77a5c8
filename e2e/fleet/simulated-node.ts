/** A node without an engine. Its session, its reports and its samples' way are those of a real agent. */
import { describeNode } from '../../agent/description.js';
import { Reporter } from '../../agent/reporter.js';
import { Sessions } from '../../agent/session.js';
import { FakeEngine } from '../../agent/testing/fake-engine.js';
import { grpcTransport } from '../../agent/transport-grpc.js';
import { SampleOutbox } from '../../agent/usage/outbox.js';
import { Backoff } from '../../lib/backoff.js';
import { rfc3339, SystemClock, type Millis } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { isAtLeast, isTerminal } from '../../model/task/state.js';
import { SAMPLE_EVERY } from '../../model/usage/use.js';
import type { Assignments } from '../../proto/gen/swarm/v1/Assignments.js';
import type { TaskStatusInput } from '../../proto/gen/swarm/v1/TaskStatus.js';
import { makeTask } from '../../proto/objects.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { tlsInfoOf } from '../../proto/rpc/roots.js';
import type { Task } from '../../proto/types.js';
import { MACHINE, measure } from './made-up-use.js';

/** A task with this label of its container fails at its start. */
export const CRASH_LABEL = 'simulated.crash';
/** The leader's window is filled at the start, so that its memory is measured at full size. */
const WINDOW: Millis = 15 * 60_000;
const FAILED: TaskStatusInput = { state: 'failed', err: 'task: non-zero exit (1)', container_status: { exit_code: 1 } };
const clock = new SystemClock();
const nothing = (): void => undefined;

export class SimulatedNode {
  readonly running = new Map<string, Task>();
  readonly #hostname: string;
  readonly #power = new AbortController();
  readonly #ended = new Set<string>();
  readonly #reporter = new Reporter({ clock });
  readonly #sessions: Sessions;
  readonly #outbox: SampleOutbox;
  #takesSamples = false;
  /** More than one session means that the measurement was disturbed. */
  sessionsBegun = 0;

  constructor(hostname: string, identity: LiveIdentity, manager: string) {
    this.#hostname = hostname;
    this.#sessions = new Sessions({
      transport: grpcTransport(identity),
      managers: () => [manager],
      clock,
      backoff: new Backoff({ first: 100, most: 5_000, random: new SystemRandom() }),
      log: silentLog,
      reporter: this.#reporter,
      handlers: {
        onAssignments: (assignments, reply) => {
          if (assignments.networks) reply({ network_ack: { sequence: assignments.sequence, err: '' } });
          this.#follow(assignments);
        },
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
    const own = {
      allowed: [],
      dataPathAddr: '',
      shortcomings: [],
      notice: '',
      wireguardKey: '',
      apiAt: '',
      pageAt: '',
    };
    const more = { problems: { networks: '', encryption: '' }, tlsInfo: tlsInfoOf(identity.current) };
    this.#sessions.describe(
      describeNode({ ...new FakeEngine({ clock }).facts, ...MACHINE, hostname }, { ...own, ...more }),
    );
    void this.#sessions.run(this.#power.signal);
  }

  startSampling(): void {
    if (!this.#takesSamples) return;
    const sample = (age: Millis): void =>
      this.#outbox.add(measure(this.#hostname, this.running.values(), clock.now() - age), clock.monotonic() - age);
    for (let age = WINDOW; age >= 0; age -= SAMPLE_EVERY) sample(age);
    setInterval(() => sample(0), SAMPLE_EVERY);
  }

  powerOff(): void {
    this.#power.abort();
    this.running.clear();
  }

  failOneTask(): void {
    const [task] = this.running.values();
    if (task) this.#end(task.id, FAILED);
  }

  #follow({ update_tasks, remove_task_ids }: Assignments): void {
    for (const task of update_tasks.map((message) => makeTask(message))) {
      const { id, desired_state, status } = task;
      if (this.#ended.has(id) || isTerminal(status.state)) continue;
      if (isAtLeast(desired_state, 'shutdown')) this.#end(id, { state: 'shutdown' });
      else if (desired_state === 'ready') this.#report(id, { state: 'ready' });
      else if (task.spec.container_spec?.labels[CRASH_LABEL]) this.#end(id, FAILED);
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
}
