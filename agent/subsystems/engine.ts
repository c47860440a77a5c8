/** Follows the container engine: whether it is up, its latest info, and the faults that it has. */
import { must } from '../../lib/assert.js';
import { Backoff } from '../../lib/backoff.js';
import type { KnownNodeFault } from '../../model/node/faults.js';
import type { EngineInfo } from '../engine/engine.js';
import { RuntimeMonitor } from '../engine/runtime-monitor.js';
import { watchEngine, type EngineWatchOptions } from '../engine/watch.js';
import { FormerSwarmMonitor } from '../former-swarm/monitor.js';
import type { AgentOptions } from '../options.js';

const ENGINE_BACKOFF = { first: 200, most: 5_000 };

export interface EngineHandlers extends Pick<EngineWatchOptions, 'onInfo' | 'onEvent' | 'onUp' | 'onDown'> {
  /** Tasks wait until this has succeeded, each time the engine becomes reachable. */
  beforeUp: NonNullable<EngineWatchOptions['beforeUp']>;
  onStopping: NonNullable<EngineWatchOptions['onStopping']>;
  /** Called before `onUp` and `onInfo`, each time the engine becomes reachable. */
  onReachable: (wasUpBefore: boolean) => void;
}

export class EngineSubsystem {
  readonly runtime: RuntimeMonitor;
  readonly #options: AgentOptions;
  readonly #signal: AbortSignal;
  readonly #formerSwarm: FormerSwarmMonitor;
  #info: EngineInfo | undefined;
  #isUp = false;

  /** `signal` is aborted when the agent stops. */
  constructor(options: AgentOptions, { onChange, signal }: { onChange: () => void; signal: AbortSignal }) {
    const { engine, nodeId, clock, log } = options;
    this.#signal = signal;
    this.#formerSwarm = new FormerSwarmMonitor({ engine, nodeId, onChange, clock, log }, signal);
    this.#options = options;
    this.runtime = new RuntimeMonitor({ engine, clock, log, onChange });
  }

  get isUp(): boolean {
    return this.#isUp;
  }
  /** Undefined until the engine has been up. */
  get lastInfo(): EngineInfo | undefined {
    return this.#info;
  }
  get info(): EngineInfo {
    return must(this.#info, 'facts of the engine, which has to be up before a task is prepared');
  }
  get faults(): readonly KnownNodeFault[] {
    return [...this.runtime.faults, ...this.#formerSwarm.faults];
  }

  /** Runs until the agent stops. */
  watch({ onReachable, ...handlers }: EngineHandlers): Promise<void> {
    const { engine, nodeId, clock, random, log } = this.#options;
    const onInfo = (info: EngineInfo): void => {
      this.#info = info;
      this.#isUp = true;
      handlers.onInfo(info);
    };
    const onUp: EngineHandlers['onUp'] = (info, containers) => {
      onReachable(this.#info !== undefined);
      onInfo(info);
      handlers.onUp(info, containers);
    };
    const beforeUp = async (info: EngineInfo): Promise<void> => {
      await Promise.all([handlers.beforeUp(info), this.#formerSwarm.open()]);
    };
    const onDown = (): void => {
      this.#isUp = false;
      handlers.onDown();
    };
    const backoff = new Backoff({ ...ENGINE_BACKOFF, random });
    const { runtime } = this;
    return watchEngine(
      { engine, nodeId, clock, backoff, log, runtime, ...handlers, beforeUp, onInfo, onUp, onDown },
      this.#signal,
    );
  }

  /** Whether containers survive a stop of the engine. False if the engine does not say. */
  async checkLiveRestore(): Promise<boolean> {
    // The cached info may be a minute old, and a reload of the engine can change the setting.
    return this.#options.engine.info().then(
      ({ liveRestore }) => liveRestore,
      () => false,
    );
  }
}
