/** Plays a plan on a back end, and records its history. It judges nothing. */
import { MINUTE, SECOND, sleep } from '../lib/clock.js';
import type { Backend, Fault } from './backend.js';
import { isStateless } from './check/facts.js';
import type { FaultRecord, History } from './history.js';
import { Monitor } from './monitor.js';
import { resumeBackups } from './operator/backups.js';
import { backUpManagers } from './operator/hosts.js';
import { makeMistake } from './operator/mistake.js';
import { HOME, Operator } from './operator/operator.js';
import { recover } from './operator/recovery.js';
import { takeStep } from './operator/step.js';
import type { FaultStep, Plan, Step } from './plan.js';
import { MAIN_STACK } from './project/stack-file.js';

/** Generous, since the first deploy must succeed, also on a busy machine. */
const START_TIMEOUT = 4 * MINUTE;

async function aimFault(backend: Backend, { fault, targets }: FaultStep): Promise<Fault> {
  const runs = (targets ? await backend.listRuns() : []).filter(
    ({ host, end }) => end === undefined && targets?.includes(host),
  );
  const server = runs.find(({ env }) => 'DATA_DIR' in env || 'POSTGRES_PASSWORD' in env);
  const site = runs.find(isStateless);
  const target = fault.choice % 3 === 0 ? (server ?? site) : (site ?? server);
  return { ...fault, host: target?.host ?? fault.host };
}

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
  const losses: Omit<FaultRecord, 'end'>[] = [];
  const inject = async (step: FaultStep): Promise<void> => {
    await sleep(clock, step.delay);
    const [fault, { duration }] = [await aimFault(backend, step), step];
    const begin = clock.now();
    trace(`fault: ${fault.type} on ${fault.host} for ${duration / SECOND} s`);
    const end = await backend.inject(fault);
    if (duration === Infinity) {
      operator.lostHosts.add(fault.host);
      losses.push({ ...fault, start: begin, isPermanent: true });
      return;
    }
    await sleep(clock, fault.type === 'kill-container' ? 0 : duration);
    await end();
    trace(`end of the fault: ${fault.type} on ${fault.host}`);
    faults.push({ ...fault, start: begin, end: clock.now() });
  };

  const takeSteps = async (): Promise<void> => {
    const injections: Promise<unknown>[] = [];
    const errors: unknown[] = [];
    for (const step of steps) {
      trace(`step ${step.number}`);
      if ('fault' in step) injections.push(inject(step).catch((error: unknown) => errors.push(error)));
      else await takeStep(operator, step);
    }
    await Promise.all(injections);
    if (errors.length > 0) throw errors[0];
  };

  const monitor = new Monitor(backend, HOME, () => operator.pushes.length > 0);
  const observers = Promise.all([clients.run(), monitor.run()]);
  try {
    await operator.deploy(MAIN_STACK, '', { timeout: START_TIMEOUT });
    const hasStarted = await operator.waitUntilServing(START_TIMEOUT);
    if (hasStarted) {
      await backUpManagers(operator);
      await sleep(clock, 3 * SECOND);
      await takeSteps();
    }
    trace('recovery');
    const recoveryStart = clock.now();
    const hasRecovered = hasStarted && (await recover(operator, monitor));
    if (hasRecovered) await resumeBackups(operator, monitor);
    const mayErr = hasRecovered && !backend.hasRealTime;
    const mistake = mayErr && plan.mistake ? await makeMistake(operator, monitor, plan.mistake) : undefined;
    clients.stop();
    monitor.stop();
    await observers;
    const recovery = { start: recoveryStart, end: clock.now() };
    await clients.audit();
    operator.noteCommitDeploys();
    const { commands, edits, absences } = operator;
    const calls = clients.calls.toSorted((a, b) => a.start - b.start);
    const runs = await backend.listRuns();
    return {
      start,
      hosts: plan.topology.hosts,
      managers: plan.topology.hosts.slice(0, plan.topology.managers),
      sites: clients.sites,
      commands,
      edits,
      calls,
      faults: [...faults, ...losses.map((loss) => ({ ...loss, end: clock.now() }))],
      absences,
      reports: monitor.reports.toSorted((a, b) => a.at - b.at),
      ...(backend.repository && { pushes: operator.pushes, followReports: monitor.followReports }),
      mistake,
      failedWrites: backend.failedWrites,
      runs,
      recovery,
    };
  } finally {
    clients.stop();
    monitor.stop();
  }
}
