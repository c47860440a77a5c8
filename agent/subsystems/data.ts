/** Protects the data directories on this node: records which services write to them, and checks a task's start. */
import { getErrorMessage, hasCode } from '../../lib/errors.js';
import type { Task } from '../../proto/types.js';
import type { LocalNodeInfo } from '../description.js';
import { BLIND_PROBE, type DirectoryProbe } from '../directories/directory-probe.js';
import { SecondServerGuard } from '../directories/second-server-guard.js';
import { checkNoNewerWrites } from '../directories/older-data-guard.js';
import { WriteJournal } from '../directories/write-journal.js';
import type { EngineInfo } from '../engine/engine.js';
import type { AgentOptions } from '../options.js';
import type { AgentTunnels } from '../tunnels.js';
import type { TaskLookup } from './task-lookup.js';

interface DataDependencies {
  tasks: Pick<TaskLookup, 'hasContainer' | 'listRunningTasks' | 'isUnfinished'>;
  volumes: AgentTunnels['volumeWork'] | undefined;
  probe: DirectoryProbe | undefined;
  /** Called when the result of `describe` has changed. */
  onChange: () => void;
}

export class DataSubsystem {
  readonly journal: WriteJournal;
  readonly #serverGuard: SecondServerGuard;
  readonly #options: AgentOptions;
  readonly #deps: DataDependencies;

  constructor(options: AgentOptions, deps: DataDependencies) {
    const { clock, log, engine } = options;
    const { tasks, probe = BLIND_PROBE } = deps;
    this.#options = options;
    this.#deps = deps;
    this.#serverGuard = new SecondServerGuard({ engine, tasks, probe });
    this.journal = new WriteJournal({
      hasVolume: (name) => this.#hasVolume(name),
      probe,
      onChange: deps.onChange,
      clock,
      log,
    });
  }

  /** Call this each time the engine becomes reachable, before any task starts. */
  async open({ rootDir }: EngineInfo): Promise<void> {
    try {
      await this.#deps.volumes?.removeLeftovers();
    } catch (error) {
      if (hasCode(error, 'ENGINE_UNREACHABLE')) throw error;
      this.#options.log.error({ err: getErrorMessage(error) }, 'cannot make the engine ready for tasks');
    }
    await this.journal.open(this.#options.journalStorage(rootDir));
  }

  /** Throws if the task would get older data, or if a server that the managers do not know uses its directory. */
  async checkDirectories(task: Task): Promise<void> {
    checkNoNewerWrites(task, this.journal.records);
    await this.#serverGuard.admit(task);
  }

  listUnresponsivePaths(paths: readonly string[]): Promise<string[]> {
    return (this.#deps.probe ?? BLIND_PROBE).listUnresponsive(paths);
  }

  handleVolumeRemoved(): Promise<void> {
    return this.journal.prune();
  }

  describe(): Pick<LocalNodeInfo, 'writeRecords'> {
    return { writeRecords: this.journal.records };
  }

  close(): Promise<void> {
    return this.journal.close();
  }

  async #hasVolume(name: string): Promise<boolean> {
    try {
      await this.#deps.volumes?.check(name, { mustExist: true });
      return true;
    } catch (error) {
      if (hasCode(error, 'ENGINE_UNREACHABLE')) throw error;
      return !hasCode(error, 'VOLUME_MISSING');
    }
  }
}
