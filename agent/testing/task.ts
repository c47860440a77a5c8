/** For tests: task runners with an engine in memory. */
import { Backoff } from '../../lib/backoff.js';
import { SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import { buildRunnerDoubles } from './builders.js';
import type { ImageBehaviour } from './fake-engine-containers.js';
import { FakeEngine } from './fake-engine.js';
import { assignedTask, StatusLog, testPreparer } from './agent.js';
import { FakeProbes } from './probes.js';
import { ConcurrencyLimiter } from '../task/concurrency-limiter.js';
import { ImageCoordinator } from '../task/images.js';
import { PodCoordinator } from '../task/pod.js';
import type { TaskNetworks } from '../task/prepare.js';
import { TaskRunner } from '../task/task.js';

const ALONE = { findBlockingContainer: () => '', onFreed: () => undefined, pods: new PodCoordinator(() => []) };

export function setUp(images: Record<string, ImageBehaviour> = { app: {} }, networks?: TaskNetworks) {
  const clock = new SimClock();
  const engine = new FakeEngine({ clock, images });
  const statuses = new StatusLog();
  const backoff = new Backoff({ first: 100, most: 1000, random: new SeededRandom(1) });
  const { preparer } = testPreparer(engine, networks && { networks });
  /** The host paths whose file system hangs. */
  const unresponsive = new Set<string>();
  const checks = new FakeProbes();
  const deps = {
    engine,
    probes: checks.probes,
    preparer,
    images: new ImageCoordinator(engine, clock),
    limiter: new ConcurrencyLimiter(4, clock),
    checkLimiter: new ConcurrencyLimiter(2, clock),
    clock,
    backoff,
    log: silentLog,
    ...buildRunnerDoubles(clock),
    ...ALONE,
    listUnresponsivePaths: (paths: readonly string[]) =>
      Promise.resolve(paths.filter((path) => unresponsive.has(path))),
  };
  const run = (more: TaskInput = {}, isConfirmed = true, containerId?: string) => {
    const task = assignedTask(more.id ?? 't1', more);
    const start = { task, status: task.status, containerId, isConfirmed, isAwaited: false };
    return new TaskRunner({ ...deps, onStatus: statuses.add }, start);
  };
  return { clock, engine, preparer, statuses, checks, unresponsive, run };
}

export const TO_RUNNING = ['accepted', 'preparing', 'ready', 'starting', 'running'];
