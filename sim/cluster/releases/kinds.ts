/** The kinds of bad release, the services that get them, and the damage that each does. */
import { Rollout, type Defect, type Setup } from './rollout.js';

export const KINDS = {
  'crashes at once': { is: 'crashes', after: 100 },
  'crashes after 4 s': { is: 'crashes', after: 4_000 },
  'crashes after 8 s': { is: 'crashes', after: 8_000 },
  'crashes after 13 s': { is: 'crashes', after: 13_000 },
  'crashes after 20 s': { is: 'crashes', after: 20_000 },
  'crashes after 33 s': { is: 'crashes', after: 33_000 },
  'crashes after 50 s': { is: 'crashes', after: 50_000 },
  'is never healthy': { is: 'broken', after: 0 },
  'turns unhealthy after 3 s': { is: 'unhealthy', after: 3_100 },
  'turns unhealthy after 18 s': { is: 'unhealthy', after: 18_000 },
  'answers 500': { is: 'errors', after: 0 },
  'fails checks and requests after 3 s': { is: 'broken', after: 3_100 },
  'fails checks and requests after 18 s': { is: 'broken', after: 18_000 },
  'hangs after 3 s': { is: 'hangs', after: 3_100 },
} satisfies Record<string, Defect>;

const EVERY_5_S = { healthcheck: { test: 'check', interval: '5s' } };
const web = (checks: object, update: object = {}, replicas = 2): Setup => ({
  service: { ...checks, deploy: { replicas, update_config: { order: 'start-first', ...update } } },
});

export const SETUPS = {
  'start-first': web(EVERY_5_S),
  'stop-first': web(EVERY_5_S, { order: 'stop-first' }),
  'six replicas': web(EVERY_5_S, {}, 6),
  'default interval': web({ healthcheck: { test: 'check' } }),
  'a bind mount': web({ ...EVERY_5_S, volumes: ['/srv:/srv'] }),
  'x-ready': web({ 'x-ready': { path: '/', port: 80, start_period: '30s' } }),
  'failure_action: rollback': web(EVERY_5_S, { failure_action: 'rollback' }),
  'monitor: 20s': web(EVERY_5_S, { monitor: '20s' }),
  '--rollback-on-failure': { ...web(EVERY_5_S), rollbackOnFailure: true },
} satisfies Record<string, Setup>;

export interface Damage {
  /** The revision's state when the command ends. */
  command: string;
  /** The states of the revision and of the update, when all is over. */
  revision: string;
  update: string;
  /** How many of the old containers were stopped. */
  replaced: number;
  /** How many containers of the old version run in the end. */
  left: number;
  /** Of ten requests a second, during the first minute. If the tasks stay well, until the command ends and can warn. */
  failed: number;
}

export async function damageOf(setup: Setup, defect: Defect): Promise<Damage> {
  const rollout = await Rollout.found();
  await rollout.deploy('app:1', setup);
  await rollout.pass(45_000);
  const old = rollout.running;
  const began = rollout.clock.now();
  let failed = 0;
  rollout.failedRequests = 0;
  rollout.clock.after(60_000, () => (failed = Math.round(rollout.failedRequests)));
  const command = await rollout.deploy('app:2', setup, defect);
  const untilEnd = Math.round(rollout.failedRequests);
  await rollout.pass(Math.max(began + 120_000 - rollout.clock.now(), 30_000));
  if (defect.is === 'errors') failed = untilEnd;
  const replaced = old.filter(({ state }) => state !== 'running').length;
  const left = rollout.images.filter((image) => image === 'app:1').length;
  return { command, revision: rollout.history[1] ?? '', update: rollout.update, replaced, left, failed };
}
