/** Builds the parts of an agent, with test doubles for all that a test does not pass. */
import { join } from 'node:path';
import type { Clock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import type { Task } from '../../proto/types.js';
import { BLIND_PROBE } from '../directories/directory-probe.js';
import { WriteJournal } from '../directories/write-journal.js';
import type { RuntimeStatus } from '../engine/runtime-monitor.js';
import type { AgentOptions } from '../options.js';
import type { AgentTunnels } from '../tunnels.js';
import { TaskWorker, type TaskWorkerOptions } from '../worker.js';
import { FakeProbes } from './probes.js';

const ignore = (): void => undefined;

export const RESPONSIVE_RUNTIME: RuntimeStatus = {
  hasBeenResponsiveFor: () => Promise.resolve(true),
  trackStart: (_spec, started) => started,
};

const createTestJournal = (clock: Clock): WriteJournal =>
  new WriteJournal({
    hasVolume: () => Promise.resolve(true),
    probe: BLIND_PROBE,
    onChange: ignore,
    clock,
    log: silentLog,
  });

/** What a task runner needs besides the engine, if its node keeps no logs and no volumes. */
export const buildRunnerDoubles = (clock: Clock) => ({
  runtime: RESPONSIVE_RUNTIME,
  journal: createTestJournal(clock),
  listUnresponsivePaths: (paths: readonly string[]) => BLIND_PROBE.listUnresponsive(paths),
  logs: undefined,
  keptVolumes: undefined,
  onWaiting: ignore,
});

/** The options of a task preparer whose node does not manage volumes. */
export const NO_VOLUMES = {
  volumes: undefined,
  driverOptions: () => undefined,
  projectMounts: undefined,
  chownClone: undefined,
  sharedFolders: undefined,
  checkDirectories: () => Promise.resolve(),
};

type WorkerParts = Pick<TaskWorkerOptions, 'engine' | 'clock' | 'store' | 'preparer'> & Partial<TaskWorkerOptions>;

export const createTestWorker = (parts: WorkerParts, tasks: readonly Task[]): TaskWorker =>
  new TaskWorker(
    {
      ...buildRunnerDoubles(parts.clock),
      countCores: () => limits.task_starts_concurrent_max,
      puller: parts.engine,
      probes: new FakeProbes().probes,
      state: { put: ignore, remove: ignore },
      random: new SeededRandom(1),
      log: silentLog,
      onStatus: ignore,
      onForgotten: ignore,
      ...parts,
    },
    tasks,
  );

type AgentParts = Pick<AgentOptions, 'engine' | 'transport' | 'commands' | 'dataPath' | 'stateDir' | 'clock'> &
  Partial<AgentOptions>;

export function buildAgentOptions(parts: AgentParts): AgentOptions {
  let journal: string | undefined;
  return {
    nodeId: 'n1',
    managers: () => ['m1'],
    ownPort: () => undefined,
    allowed: [],
    tasksDir: join(parts.stateDir, 'run'),
    probes: new FakeProbes().probes,
    journalStorage: () => ({
      read: () => Promise.resolve(journal),
      write: (text) => Promise.resolve(void (journal = text)),
      keepDamaged: () => Promise.reject(new Error('this journal is never damaged')),
      listDamaged: () => Promise.resolve([]),
    }),
    owner: {
      describe: () => ({ tlsInfo: {}, notice: '' }),
      onUpdate: ignore,
      onSessionEnded: ignore,
      onCopied: ignore,
    },
    findShortcomings: undefined,
    disk: undefined,
    meter: undefined,
    logHost: undefined,
    sendProbe: undefined,
    sendSyn: undefined,
    tunnels: undefined,
    proxy: undefined,
    random: new SeededRandom(1),
    log: silentLog,
    ...parts,
  };
}

/** Tunnels of an engine that has no volumes. */
export const buildTunnels = (volumeWork: AgentTunnels['volumeWork']): AgentTunnels => ({
  volumeWork,
  open: ignore,
  close: ignore,
  driverOptions: undefined,
  projectMounts: undefined,
  directoryProbe: undefined,
  chownClone: undefined,
  keptVolumes: undefined,
  freezes: undefined,
  holder: undefined,
});
