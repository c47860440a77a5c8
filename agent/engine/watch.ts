/**
 * Watches the engine for the agent: subscribes to the events of this node's containers, and reports when the engine
 * comes up, changes, is about to stop or goes down. It never polls for containers. Instead, it lists them at the start
 * of each subscription, which shows what has changed since the previous one.
 *
 * Not all changes of the engine's info cause an event, so the info is polled every minute. An engine that hangs keeps
 * its streams open, so only an unanswered ping reveals the hang.
 */
import { isDeepStrictEqual } from 'node:util';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import type { Backoff } from '../../lib/backoff.js';
import { pause, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import { getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { setResponseTimeout } from '../pause.js';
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
  /** Checks that containerd responds. It runs while the engine is up. */
  runtime: Pick<RuntimeMonitor, 'watch'>;
  /** Runs before `onUp`. If it throws, the engine counts as down. */
  beforeUp: (info: EngineInfo) => Promise<void>;
  onUp: (info: EngineInfo, containers: readonly ContainerSummary[]) => void;
  /** Called when the engine's info changes while the engine is up. */
  onInfo: (info: EngineInfo) => void;
  onEvent: (event: EngineEvent) => void;
  /**
   * Called when the host's init system is about to stop the engine's systemd unit (`engine.unit`). The engine is
   * stopped only after the returned promise has resolved. Then `onDown` is called.
   */
  onStopping: (stop: EngineStop) => Promise<void>;
  /** Called when the engine becomes unreachable. `onUp` is called when it is back. */
  onDown: () => void;
}

/**
 * Even a busy engine answers a ping at once. An engine that does not answer within PING_TIMEOUT cannot run anything.
 */
const PING_PERIOD: Millis = 5_000;
const PING_TIMEOUT: Millis = 10_000;
const INFO_PERIOD: Millis = 60_000;

/** Runs until `signal` is aborted. */
export async function watchEngine(options: EngineWatchOptions, signal: AbortSignal): Promise<void> {
  const { engine, clock, backoff, log } = options;
  let hasWarned = false; // only the first failure is a warning
  while (!signal.aborted) {
    try {
      const reason = await runSubscription(options, signal);
      if (signal.aborted) return;
      log.warn({ engine: engine.addr, err: getErrorMessage(reason) }, 'the engine is gone');
      hasWarned = true;
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      if (signal.aborted) return;
      log[hasWarned ? 'debug' : 'warn']({ engine: engine.addr, err: error.message }, 'the engine does not answer');
      hasWarned = true;
    }
    await pause(clock, backoff.next(), signal);
  }
}

/** Runs one subscription. Resolves with the reason when it has ended. */
async function runSubscription(options: EngineWatchOptions, signal: AbortSignal): Promise<unknown> {
  const { engine, nodeId, backoff, log, onUp, onEvent, onDown } = options;
  const labels = { [NODE_LABEL]: nodeId };
  const { promise: finished, resolve: finish } = Promise.withResolvers<unknown>();
  const onAbort = (): void => finish(signal.reason);
  signal.addEventListener('abort', onAbort);
  const cancels: Cancel[] = [() => signal.removeEventListener('abort', onAbort)];
  try {
    cancels.push(await engine.watchEvents(labels, onEvent, finish));
    const beforeStop = async (stop: EngineStop): Promise<void> => {
      await options.onStopping(stop);
      finish(swarmError('ENGINE_UNREACHABLE', { addr: engine.addr, detail: 'it is being stopped' }));
    };
    if (engine.unit) cancels.push(await engine.unit.delayStop(beforeStop));
    const [info, containers] = await Promise.all([engine.info(), engine.listContainers(labels)]);
    await options.beforeUp(info);
    if (signal.aborted) return signal.reason;
    backoff.reset();
    log.info({ engine: engine.addr, version: info.version, containers: containers.length }, 'the engine answers');
    cancels.push(options.runtime.watch());
    onUp(info, containers);
    cancels.push(watchPings(options, finish), watchInfo(options, info));
    const reason = await finished;
    onDown();
    return reason;
  } finally {
    for (const cancel of cancels) cancel();
  }
}

/** Pings the engine periodically. Calls `onFailure` when a ping fails or times out. */
function watchPings({ engine, clock }: EngineWatchOptions, onFailure: (reason: Error) => void): Cancel {
  let isCancelled = false;
  let cancel: Cancel;
  const ping = (): void => {
    const detail = `no answer for ${String(PING_TIMEOUT / 1000)} s`;
    const onTimeout = (): void => onFailure(swarmError('ENGINE_UNREACHABLE', { addr: engine.addr, detail }));
    cancel = setResponseTimeout(clock, PING_TIMEOUT, onTimeout);
    engine.ping().then(() => {
      if (isCancelled) return;
      cancel();
      cancel = clock.after(PING_PERIOD, ping);
    }, onFailure);
  };
  cancel = clock.after(PING_PERIOD, ping);
  return () => {
    isCancelled = true;
    cancel();
  };
}

/**
 * Polls the engine's info, and reports changes. Ignores failed requests, since the pings detect an engine that is down.
 */
function watchInfo({ engine, clock, log, onInfo }: EngineWatchOptions, initialInfo: EngineInfo): Cancel {
  let lastInfo = initialInfo;
  /** Returns the delay until the next poll, or 'idle' to schedule none. */
  const run = async (signal: AbortSignal): Promise<NextRun> => {
    try {
      const info = await engine.info();
      if (signal.aborted) return 'idle';
      if (!isDeepStrictEqual(info, lastInfo)) onInfo(info);
      lastInfo = info;
    } catch (error) {
      log.debug({ engine: engine.addr, err: getErrorMessage(error) }, 'the engine did not describe itself');
    }
    return INFO_PERIOD;
  };
  const worker = new BackgroundWorker({ clock, run }).start(INFO_PERIOD);
  return () => void worker.stop();
}
