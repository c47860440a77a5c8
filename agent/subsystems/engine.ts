/** Follows the container engine: whether it is up, its latest info, and whether containerd responds. */
import { must } from '../../lib/assert.js';
import { Backoff } from '../../lib/backoff.js';
import type { KnownNodeFault } from '../../model/node/faults.js';
import type { EngineInfo } from '../engine/engine.js';
import { RuntimeMonitor } from '../engine/runtime-monitor.js';
import { watchEngine, type EngineWatchOptions } from '../engine/watch.js';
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
  #info: EngineInfo | undefined;
  #isUp = false;

  constructor(options: AgentOptions, { onChange }: { onChange: () => void }) {
    const { engine, clock, log } = options;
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
    return this.runtime.faults;
  }

  /** Runs until `signal` is aborted. */
  watch({ onReachable, ...handlers }: EngineHandlers, signal: AbortSignal): Promise<void> {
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
    const onDown = (): void => {
      this.#isUp = false;
      handlers.onDown();
    };
    const backoff = new Backoff({ ...ENGINE_BACKOFF, random });
    const { runtime } = this;
    return watchEngine({ engine, nodeId, clock, backoff, log, runtime, ...handlers, onInfo, onUp, onDown }, signal);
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
