/** Reports the leftovers of a former swarm as a fault of this node, until they are gone. */
import { isDeepStrictEqual } from 'node:util';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { resolvesWithin } from '../../lib/timeout.js';
import type { KnownNodeFault } from '../../model/node/faults.js';
import type { Engine } from '../engine/engine.js';
import { adviseOnLeftovers, describeLeftovers, findLeftovers, type FormerSwarmLeftovers } from './leftovers.js';

/** Short while they run, because the user waits for the problem to end. */
const RUNNING_INTERVAL: Millis = 5_000;
const STOPPED_INTERVAL: Millis = 60_000;
/** A container that hangs must not keep the node from its session. */
const FIRST_CHECK_WAIT: Millis = 2_000;

interface FormerSwarmMonitorOptions {
  engine: Engine;
  nodeId: string;
  /** Called when `faults` has changed. */
  onChange: () => void;
  clock: Clock;
  log: Log;
}

export class FormerSwarmMonitor {
  readonly #options: FormerSwarmMonitorOptions;
  readonly #worker: BackgroundWorker;
  #faults: readonly KnownNodeFault[] = [];

  constructor(options: FormerSwarmMonitorOptions, signal: AbortSignal) {
    this.#options = options;
    this.#worker = new BackgroundWorker({ clock: options.clock, signal, run: () => this.#check() });
  }

  get faults(): readonly KnownNodeFault[] {
    return this.#faults;
  }

  /**
   * Call this before the node describes itself, each time the engine comes up. The managers read the absence of the
   * fault as proof that the earlier node's tasks have stopped.
   */
  async open(): Promise<void> {
    await resolvesWithin(this.#options.clock, FIRST_CHECK_WAIT, this.#worker.start('idle').wakeAndWait());
  }

  async #check(): Promise<NextRun> {
    const { engine, nodeId, onChange, log } = this.#options;
    let leftovers: FormerSwarmLeftovers | undefined;
    try {
      leftovers = await findLeftovers(engine, nodeId);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      log.debug({ err: error.message }, 'cannot look for containers of a former swarm');
      return STOPPED_INTERVAL;
    }
    const faults = leftovers ? [toFault(leftovers)] : [];
    if (!isDeepStrictEqual(faults, this.#faults) && !this.#worker.signal.aborted) {
      this.#faults = faults;
      onChange();
    }
    if (!leftovers) return 'idle'; // nothing creates containers of a former node
    return isAnyRunning(leftovers) ? RUNNING_INTERVAL : STOPPED_INTERVAL;
  }
}

const isAnyRunning = ({ containers }: FormerSwarmLeftovers): boolean => containers.some(({ isRunning }) => isRunning);

/** Stopped containers are in nobody's way, so they only get a note. */
function toFault(leftovers: FormerSwarmLeftovers): KnownNodeFault {
  const [text, advice] = [describeLeftovers(leftovers), adviseOnLeftovers(leftovers, 'on that host')];
  return isAnyRunning(leftovers)
    ? { code: 'former_swarm', text, detail: '', advice }
    : { code: 'degraded', text: `a former swarm has left ${text}`, detail: '', advice };
}
