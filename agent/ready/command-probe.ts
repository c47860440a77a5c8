/** Runs a task's readiness command in its container. */
import { cut } from '../../lib/cut.js';
import { hasCode, messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatDuration } from '../../lib/units.js';
import { executeToEnd, type Exec, type ExecDeps } from '../exec/exec.js';
import { interruptCommand } from '../exec/interrupt.js';
import type { Probe, Target } from './checker.js';
import type { ProbeResult } from './readiness.js';

/** A command that times out is killed. If it survives that, no further command is started while it runs. */
export function commandProbe(deps: ExecDeps, { check: { command, timeout }, containerId }: Target): Probe {
  const late = { how: `its command has not ended within ${formatDuration(timeout)}`, said: '' };
  let stillRuns: (() => Promise<boolean>) | undefined;
  const interrupt: Exec['interrupt'] = (pid, isRunning) => {
    stillRuns = isRunning;
    return interruptCommand(deps.clock, pid, containerId, 'SIGKILL');
  };
  return async (signal) => {
    let answer: ProbeResult = 'passed';
    const failure: Exec['failure'] = (code, said) => {
      answer = { how: `its command ended with ${code}`, said: cut(said, limits.ready_said_bytes_max) };
      return undefined;
    };
    try {
      if (await stillRuns?.()) return late;
      stillRuns = undefined;
      await executeToEnd(deps, { containerId, command, name: 'x-ready', failure, interrupt }, signal);
      return answer;
    } catch (error) {
      if (signal.aborted) return late;
      return hasCode(error, 'ENGINE_REFUSED') ? { how: 'its command cannot run', said: messageOf(error) } : undefined;
    }
  };
}
