/** Runs the command of a task's readiness probe (`x-ready` in a stack file) in its container. */
import { truncateToBytes } from '../../lib/truncate.js';
import { hasCode, getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatDuration } from '../../lib/units.js';
import { runExec, type ExecRequest, type ExecDeps } from '../exec/exec.js';
import { interruptCommand } from '../exec/interrupt.js';
import type { ReadinessProbe, ProbeTarget } from './checker.js';
import type { ReadinessProbeResult } from './readiness.js';

/**
 * Returns a probe that runs the command once per call. The caller aborts `signal` when the check times out, which kills
 * the command. If the command survives that, later calls fail without starting another one until it has ended. The
 * probe resolves to undefined if the engine is unavailable, since that says nothing about the task.
 */
export function createCommandProbe(
  deps: ExecDeps,
  { check: { command, timeout }, containerId }: ProbeTarget,
): ReadinessProbe {
  const timeoutFailure = { summary: `its command has not ended within ${formatDuration(timeout)}`, output: '' };
  let isPreviousRunning: (() => Promise<boolean>) | undefined;
  const interrupt: ExecRequest['interrupt'] = (pid, isRunning) => {
    isPreviousRunning = isRunning;
    return interruptCommand(deps.clock, pid, containerId, 'SIGKILL');
  };
  return async (signal) => {
    let result: ReadinessProbeResult = 'passed';
    const failure: ExecRequest['failure'] = (code, stderr) => {
      result = {
        summary: `its command ended with ${code}`,
        output: truncateToBytes(stderr, limits.ready_said_bytes_max),
      };
      return undefined;
    };
    try {
      if (await isPreviousRunning?.()) return timeoutFailure;
      isPreviousRunning = undefined;
      await runExec(deps, { containerId, command, name: 'x-ready', failure, interrupt }, signal);
      return result;
    } catch (error) {
      if (signal.aborted) return timeoutFailure;
      return hasCode(error, 'ENGINE_REFUSED')
        ? { summary: 'its command cannot run', output: getErrorMessage(error) }
        : undefined;
    }
  };
}
