/** Plays one long history on real engines, and measures the hosts meanwhile. */
import type { Backend } from '../../history/backend.js';
import type { History } from '../../history/history.js';
import { HOME } from '../../history/operator/operator.js';
import { playPlan } from '../../history/play.js';
import { SECOND, type Millis } from '../../lib/clock.js';
import { createRealBackend, type RealBackend } from '../history/backend.js';
import { measureHost } from './gauges.js';
import { KEPT_LOGS_BYTES } from './levels.js';
import { createPlan, drawSteps } from './plan.js';
import { Sampler, type Measurements } from './sampler.js';

export interface SoakOptions {
  readonly seed: number;
  readonly length: Millis;
  /** Gets the logs of all daemons. */
  readonly logFolder: string;
  readonly trace: (line: string) => void;
  /** Is filled during the run, so that one that ends early has its samples too. */
  readonly measurements: Measurements;
}

const SAMPLE_INTERVAL: Millis = 30 * SECOND;

/** The limits that users can set are low, so that a run reaches them early. */
const LIMITS = ['--keep-logs-size', String(KEPT_LOGS_BYTES), '--task-history-limit', '1', '--snapshot-interval', '200'];
const ENGINE_LIMITS = { 'log-opts': { 'max-size': '1m', 'max-file': '2' } };

/** No compression shrinks random bytes, so this fills a node's kept logs in under two minutes. */
const PRINT_LINES = 'while :; do head -c 100000 /dev/urandom | base64 -w 2000; sleep 5; done';

/** The sites print almost nothing. This service is in no stack, so the operator leaves it alone. */
async function startLogWriters({ lab, images }: RealBackend): Promise<void> {
  const flags = ['--name', 'log-writer', '--mode', 'global', '--no-resolve-image', '--stop-grace-period', '1s'];
  await lab.swarm(HOME, ['service', 'create', ...flags, images.app, 'sh', '-c', PRINT_LINES]);
}

/** Returns a back end that tells the sampler of its faults. */
const watchFaults = (backend: Backend, sampler: Sampler): Backend => ({
  ...backend,
  async inject(fault) {
    const endFault = sampler.beginFault(fault.host);
    const repair = await backend.inject(fault);
    return () => repair().then(endFault);
  },
});

export function runSoak({ seed, length, logFolder, trace, measurements }: SoakOptions): Promise<History> {
  const plan = createPlan(seed);
  const initFlags = ['--encryption', 'required', ...LIMITS];
  const withBackend = createRealBackend({ logFolder, initFlags, engineConfig: ENGINE_LIMITS });
  return withBackend(plan.topology, seed, async (backend) => {
    await startLogWriters(backend);
    const sampler = new Sampler((host) => measureHost(backend.lab, host), measurements);
    const timer = setInterval(() => plan.topology.hosts.forEach((host) => void sampler.sample(host)), SAMPLE_INTERVAL);
    try {
      return await playPlan(watchFaults(backend, sampler), plan, trace, drawSteps(seed, length, backend.clock));
    } finally {
      clearInterval(timer);
      sampler.close();
    }
  });
}
