/**
 * Watches the engine for the agent.
 *
 * Owns: the subscription to the engine's events.
 * Watches: events of containers with the node's label.
 * Reports: `onUp` with the engine's info and a list of the containers, each time a subscription has started; `onInfo`
 * when the info changes; `onEvent` for container events; `onStopping` before an announced stop; `onDown` when the
 * subscription has ended, or the engine hangs or stops.
 * Never: polls for containers. The list at the start of a subscription shows what has changed since the previous
 * subscription.
 *
 * Not all changes of the info cause an event, so the info is polled every minute. An engine that hangs keeps its
 * streams open, so only an unanswered ping reveals the hang.
 */
import { isDeepStrictEqual } from 'node:util';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import type { Backoff } from '../../lib/backoff.js';
import { pause, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import { messageOf, SwarmError, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { afterListening } from '../pause.js';
import { NODE_LABEL } from '../../engine/labels.js';
import type { ContainerSummary, Engine, EngineEvent, EngineInfo } from './engine.js';
import type { RuntimeMonitor } from './runtime-monitor.js';
import type { EngineStop } from './unit.js';

export interface EngineWatchOptions {
  engine: Engine;
  nodeId: string;
  clock: Clock;
  backoff: Backoff;
  log: Log;
  /** The runtime monitor, which runs while the engine is up. */
  runtime?: Pick<RuntimeMonitor, 'watch'>;
  /** Runs before `onUp`. If it throws, the engine counts as down. */
  beforeUp?: (info: EngineInfo) => Promise<void>;
  onUp: (info: EngineInfo, containers: readonly ContainerSummary[]) => void;
  /** Called when the engine's info changes while the engine is up. */
  onInfo: (info: EngineInfo) => void;
  onEvent: (event: EngineEvent) => void;
  /**
   * Called when the host's init system is about to stop the engine. The stop waits for the returned promise, and
   * `onDown` follows.
   */
  onStopping?: (stop: EngineStop) => Promise<void>;
  /** Called when the engine becomes unreachable. `onUp` is called when it is back. */
  onDown: () => void;
}

/**
 * Even a busy engine answers a ping at once. An engine that does not answer within PING_TIMEOUT cannot run anything.
 */
const PING_PERIOD: Millis = 5_000;
const PING_TIMEOUT: Millis = 10_000;
const FACTS_PERIOD: Millis = 60_000;

/** Runs until `signal` is aborted. */
export async function watchEngine(options: EngineWatchOptions, signal: AbortSignal): Promise<void> {
  const { engine, clock, backoff, log } = options;
  let told = false; // only the first failure is a warning
  while (!signal.aborted) {
    try {
      const reason = await subscription(options, signal);
      if (signal.aborted) return;
      log.warn({ engine: engine.addr, err: messageOf(reason) }, 'the engine is gone');
      told = true;
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      if (signal.aborted) return;
      log[told ? 'debug' : 'warn']({ engine: engine.addr, err: error.message }, 'the engine does not answer');
      told = true;
    }
    await pause(clock, backoff.next(), signal);
  }
}

/** Runs one subscription. Resolves with the reason when it has ended. */
async function subscription(options: EngineWatchOptions, signal: AbortSignal): Promise<unknown> {
  const { engine, nodeId, backoff, log, onUp, onEvent, onDown } = options;
  const labels = { [NODE_LABEL]: nodeId };
  let ended!: (reason: unknown) => void;
  const end = new Promise<unknown>((resolve) => (ended = resolve));
  const onAbort = (): void => ended(signal.reason);
  signal.addEventListener('abort', onAbort);
  const cancels: Cancel[] = [() => signal.removeEventListener('abort', onAbort)];
  try {
    cancels.push(await engine.watchEvents(labels, onEvent, ended));
    const beforeStop = async (stop: EngineStop): Promise<void> => {
      await options.onStopping?.(stop);
      ended(swarmError('ENGINE_UNREACHABLE', { addr: engine.addr, detail: 'it is being stopped' }));
    };
    if (engine.unit) cancels.push(await engine.unit.delayStop(beforeStop));
    const [info, containers] = await Promise.all([engine.info(), engine.listContainers(labels)]);
    await options.beforeUp?.(info);
    if (signal.aborted) return signal.reason;
    backoff.reset();
    log.info({ engine: engine.addr, version: info.version, containers: containers.length }, 'the engine answers');
    if (options.runtime) cancels.push(options.runtime.watch());
    onUp(info, containers);
    cancels.push(watchSilence(options, ended), watchFacts(options, info));
    const reason = await end;
    onDown();
    return reason;
  } finally {
    for (const cancel of cancels) cancel();
  }
}

/** Pings the engine periodically. Calls `onFailure` when a ping fails or times out. */
function watchSilence({ engine, clock }: EngineWatchOptions, onSilent: (reason: Error) => void): Cancel {
  let over = false;
  let cancel: Cancel;
  const ask = (): void => {
    const detail = `no answer for ${String(PING_TIMEOUT / 1000)} s`;
    const onTimeout = (): void => onSilent(swarmError('ENGINE_UNREACHABLE', { addr: engine.addr, detail }));
    cancel = afterListening(clock, PING_TIMEOUT, onTimeout);
    engine.ping().then(() => {
      if (over) return;
      cancel();
      cancel = clock.after(PING_PERIOD, ask);
    }, onSilent);
  };
  cancel = clock.after(PING_PERIOD, ask);
  return () => {
    over = true;
    cancel();
  };
}

/**
 * Polls the engine's info, and reports changes. Ignores failed requests, since the pings detect an engine that is down.
 */
function watchFacts({ engine, clock, log, onInfo }: EngineWatchOptions, first: EngineInfo): Cancel {
  let known = first;
  const run = async (signal: AbortSignal): Promise<NextRun> => {
    try {
      const info = await engine.info();
      if (signal.aborted) return 'idle';
      if (!isDeepStrictEqual(info, known)) onInfo(info);
      known = info;
    } catch (error) {
      log.debug({ engine: engine.addr, err: messageOf(error) }, 'the engine did not describe itself');
    }
    return FACTS_PERIOD;
  };
  const worker = new BackgroundWorker({ clock, run }).start(FACTS_PERIOD);
  return () => void worker.stop();
}
