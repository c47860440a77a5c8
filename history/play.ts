/** Plays a plan on a back end, and records its history. It judges nothing. */
import { MINUTE, SECOND, sleep } from '../lib/clock.js';
import type { Backend } from './backend.js';
import type { FaultRecord, History } from './history.js';
import { backUpManagers } from './operator/hosts.js';
import { Operator } from './operator/operator.js';
import { recover } from './operator/recovery.js';
import { takeStep } from './operator/step.js';
import type { FaultStep, Plan, Step } from './plan.js';
import { MAIN_STACK } from './project/stack-file.js';

/** Generous, since the first deploy must succeed, also on a busy machine. */
const START_TIMEOUT = 4 * MINUTE;

/** `steps`: in the place of the plan's. Each is taken from it only when its turn has come. */
export async function playPlan(
  backend: Backend,
  plan: Plan,
  trace: (line: string) => void,
  steps: Iterable<Step> = plan.steps,
): Promise<History> {
  const { clock } = backend;
  const start = clock.now();
  const operator = new Operator(backend, plan, trace);
  const { clients } = operator;
  const faults: FaultRecord[] = [];
  const suffer = async ({ fault, delay, duration }: FaultStep): Promise<void> => {
    await sleep(clock, delay);
    const begin = clock.now();
    trace(`fault: ${fault.type} on ${fault.host} for ${duration / SECOND} s`);
    const end = await backend.inject(fault);
    await sleep(clock, fault.type === 'kill-container' ? 0 : duration);
    await end();
    trace(`end of the fault: ${fault.type} on ${fault.host}`);
    faults.push({ ...fault, start: begin, end: clock.now() });
  };

  await backend.addBackupTarget();
  const visits = clients.run();
  try {
    await operator.deploy(MAIN_STACK, '', { timeout: START_TIMEOUT });
    const hasStarted = await operator.waitUntilServing(START_TIMEOUT);
    if (hasStarted) {
      await backUpManagers(operator);
      await sleep(clock, 3 * SECOND);
      const sufferings: Promise<void>[] = [];
      for (const step of steps) {
        trace(`step ${step.number}`);
        if ('fault' in step) sufferings.push(suffer(step));
        else await takeStep(operator, step);
        // Without a handler, a rejection would end the process before the hosts are removed.
        sufferings.at(-1)?.catch(() => undefined);
      }
      await Promise.all(sufferings);
    }
    trace('recovery');
    const recoveryStart = clock.now();
    if (hasStarted) await recover(operator);
    clients.stop();
    await visits;
    const recovery = { start: recoveryStart, end: clock.now() };
    await clients.audit();
    const { commands, edits, absences } = operator;
    const calls = clients.calls.toSorted((a, b) => a.start - b.start);
    const runs = await backend.listRuns();
    return {
      start,
      hosts: plan.topology.hosts,
      sites: clients.sites,
      commands,
      edits,
      calls,
      faults,
      absences,
      runs,
      recovery,
    };
  } finally {
    clients.stop();
  }
}
