/** Runs the jobs through each interface in turn, each on a stack of its own, and times them. */
import { processTimes, TICKS_PER_SECOND } from '../../e2e/lab/processes.js';
import { asSoonAs } from '../../e2e/lab/run.js';
import { UiProcess } from '../../e2e/page/ui-process.js';
import { must } from '../../lib/assert.js';
import { createCommandDriver, createDockerDriver } from './command.js';
import type { Driver, DriverResult } from './driver.js';
import { createFloorDriver } from './floor.js';
import { Inputs, type CaseName } from './inputs.js';
import { JOBS, type Job, type JobContext } from './jobs.js';
import { createPageDriver, PageClient } from './page.js';
import { Shop } from './shop.js';
import { MANAGER, WORKER, type Stage } from './stage.js';

export const INTERFACES = ['command', 'web', 'docker'] as const;
export type InterfaceName = (typeof INTERFACES)[number] | 'floor';
const REPEATS = 5;

export interface Selection {
  jobs: string[];
  interfaces: InterfaceName[];
  cases: CaseName[];
  seed: number;
}

export interface Cost {
  seconds: number;
  /** Of all hosts, and of the web UI's server. */
  processorSeconds: number;
}

export interface Measurement extends Cost {
  job: string;
  via: InterfaceName;
  size: CaseName;
}

interface Performer {
  driver: Driver;
  helper: Required<Driver>;
  readProcessorSeconds: () => number;
}

export async function* measureJobs(
  stage: Stage,
  { jobs, interfaces, cases, seed }: Selection,
  release: string | undefined,
): AsyncGenerator<Measurement> {
  for (const size of cases)
    for (const via of ['floor', ...interfaces] as const) {
      const shop = new Shop(`${size}-${via}`, stage, new Inputs(size, seed));
      await using cleanup = new AsyncDisposableStack();
      const performer = await createPerformer(via, shop, release, cleanup);
      const timed = JOBS.filter(({ name, method }) => jobs.includes(name) && performer.driver[method]);
      if (timed.length === 0) continue;
      await stage.setAvailability(WORKER, 'active');
      await stage.setAvailability(MANAGER, 'pause');
      for (const job of JOBS)
        if (job.method === 'create' || timed.includes(job) || timed.some(({ needs }) => needs === job.name)) {
          const cost = await runJob(job, shop, performer).catch((cause: unknown) => {
            throw new Error(`${job.name} has failed, by ${via} in the ${size} case`, { cause });
          });
          if (timed.includes(job)) yield { job: job.name, via, size, ...cost };
        }
      await performer.helper.remove();
    }
}

async function createPerformer(
  via: InterfaceName,
  shop: Shop,
  release: string | undefined,
  cleanup: AsyncDisposableStack,
): Promise<Performer> {
  const { stage } = shop;
  const helper = via === 'floor' ? createFloorDriver(shop) : createCommandDriver(shop);
  if (via !== 'web') {
    const driver = via === 'docker' ? createDockerDriver(shop) : helper;
    return { driver, helper, readProcessorSeconds: () => stage.processorSeconds };
  }
  const server = new UiProcess(stage.lab.controlSocket(MANAGER), { release });
  cleanup.defer(() => server.stop());
  const page = await PageClient.signIn(await server.link());
  cleanup.defer(() => page.close());
  const readProcessorSeconds = (): number => {
    const { own, children } = must(processTimes(`/proc/${server.pid}`), 'the process of swarm ui');
    return stage.processorSeconds + (own + children) / TICKS_PER_SECOND;
  };
  return { driver: createPageDriver(shop, page), helper, readProcessorSeconds };
}

async function runJob(job: Job, shop: Shop, { driver, helper, readProcessorSeconds }: Performer): Promise<Cost> {
  const context: JobContext = { shop, helper };
  const perform = (): Promise<DriverResult> => driver[job.method]?.() ?? helper[job.method]();
  await job.prepare?.(context);
  const since = Date.now() / 1000;
  const costs: Cost[] = [];
  let output = '';
  while (costs.length < (job.isRepeated ? REPEATS : 1)) {
    const [began, used] = [performance.now(), readProcessorSeconds()];
    const result = await perform();
    const answered = performance.now();
    let checked = answered;
    const isDone = async (): Promise<boolean> => {
      checked = performance.now();
      return job.isDone?.(shop) ?? true;
    };
    await asSoonAs(`${job.name} has its result`, isDone, { everyMs: 50 });
    const seconds = (result.seconds ?? (answered - began) / 1000) + (checked - answered) / 1000;
    costs.push({ seconds, processorSeconds: readProcessorSeconds() - used });
    output = result.output ?? '';
  }
  if (job.verify && !(await job.verify({ ...context, output, since })))
    throw new Error(`its result is wrong. Its output ends with:\n${output.slice(-1000)}`);
  await shop.stage.awaitUpdates();
  const findMedian = (key: keyof Cost): number =>
    must(costs.map((cost) => cost[key]).sort((a, b) => a - b)[costs.length >> 1], 'a run');
  return { seconds: findMedian('seconds'), processorSeconds: findMedian('processorSeconds') };
}
