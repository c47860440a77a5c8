/**
 * Waits until services have converged to their desired state, by the rules in model/convergence. A verdict says whether
 * one service has converged, has failed or is still waiting. The wait ends only after the verdicts have stayed the same
 * for a while, because a task may exit right after its start. (Docker waits for the update's monitor time, 5 s.)
 */
import { nanosToMillis, type Millis, type Nanos } from '../lib/clock.js';
import {
  failOnTimeout,
  ConvergenceChecker,
  formatTimeoutMessage,
  type ConvergenceOptions,
} from '../model/convergence/checker.js';
import {
  createObservedState,
  isServiceGone,
  type ObservedState,
  type ConvergenceVerdict,
} from '../model/convergence/observed.js';
import { MIN_STABLE_MS } from '../model/convergence/stability-timer.js';
import type { DeployContext } from './context.js';
import type { TransientErrorKind } from './transient-errors.js';
import { WaitWarningCollector } from './wait-warnings.js';
import { watchUntil } from './watch.js';

export type WaitProgress =
  /** The observed state has changed. The verdicts are in the order of `serviceIds`. */
  | { type: 'verdicts'; verdicts: readonly ConvergenceVerdict[] }
  /** The watch is disconnected, so the last verdicts may be out of date. The wait continues. */
  | { type: 'reconnecting'; obstacle: TransientErrorKind };

export interface ServiceWaitResult {
  interrupted: boolean;
  /** The last verdicts. Empty if the wait was interrupted before there were any. */
  verdicts: ConvergenceVerdict[];
  /** The warnings that managers and engines have recorded about the services and their tasks. */
  warnings: string[];
}

export interface ServiceWaitOptions extends ConvergenceOptions {
  /** Services that have not converged after this time count as failed. 0: no limit. */
  timeout?: Nanos;
}

/** Waits until each service has converged or failed. `watchUntil` returns 'late' if the timeout comes first. */
export async function waitForServices(
  context: DeployContext<'watch' | 'findImageVolumes'>,
  { timeout = 0, ...options }: ServiceWaitOptions,
  report?: (progress: WaitProgress) => void,
): Promise<ServiceWaitResult> {
  const checker = new ConvergenceChecker(context.clock, options);
  let verdicts: ConvergenceVerdict[] = [];
  const warningCollector = new WaitWarningCollector();
  let latest = createObservedState();
  /**
   * Returns how long the observed state must last for the wait to end, or undefined to keep waiting. The checker calls
   * that time `holdMs`.
   */
  const evaluate = (observed: ObservedState): Millis | undefined => {
    latest = observed;
    warningCollector.observe(observed);
    const evaluation = checker.evaluate(observed);
    ({ verdicts } = evaluation);
    report?.({ type: 'verdicts', verdicts });
    return evaluation.holdMs;
  };
  const onDisconnect = (obstacle: TransientErrorKind): void => report?.({ type: 'reconnecting', obstacle });
  const timeoutOption = timeout > 0 && { timeoutMs: nanosToMillis(timeout) };
  const result = await watchUntil(context, {
    serviceIds: options.serviceIds,
    evaluate,
    onDisconnect,
    ...timeoutOption,
  });
  if (result === 'late') verdicts = failOnTimeout(checker.evaluate(latest).verdicts, formatTimeoutMessage(timeout));
  return { interrupted: result === 'interrupted', verdicts, warnings: await warningCollector.listWarnings(context) };
}

/** Waits until no task of the removed services runs any more, or until the timeout. */
export async function waitForTasksToStop(
  context: DeployContext<'watch'>,
  options: { serviceIds: readonly string[]; timeoutMs?: Millis },
): Promise<{ interrupted: boolean }> {
  const evaluate = (observed: ObservedState): Millis | undefined =>
    options.serviceIds.every((id) => isServiceGone(observed, id)) ? MIN_STABLE_MS : undefined;
  return { interrupted: (await watchUntil(context, { ...options, evaluate })) === 'interrupted' };
}
