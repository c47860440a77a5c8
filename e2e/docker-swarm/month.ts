/**
 * What an operator does in a month, and what happens to the hosts. Until the drain, PostgreSQL runs on h3 and the other
 * single replicas on h2. Each of them can always move to just one host, so both swarms must choose the same.
 */
import { join } from 'node:path';
import { until } from '../lab/run.js';
import { APPS, BROKEN_TAG, DATABASES, FOLDER } from './images.js';
import { formatPageUrl, RAILS_REPLICAS_MAX, visit } from './observe.js';
import { STACK, type Side } from './side.js';

export const MONTH = [
  'first deploy',
  'first orders',
  'release',
  'bad release',
  'release by service update',
  'requested rollback',
  'old tag',
  'scale up',
  'scale down',
  'drain',
  'lost host',
  'return of the host',
  'release after the return',
] as const;
export type Step = (typeof MONTH)[number];

export const SHORT_MONTH: readonly Step[] = [
  'first deploy',
  'first orders',
  'release',
  'bad release',
  'drain',
  'lost host',
  'return of the host',
];

/** The steps that give the apps another image. */
export const UPDATES: ReadonlySet<Step> = new Set([
  'release',
  'bad release',
  'release by service update',
  'requested rollback',
  'old tag',
  'release after the return',
]);

export interface Operator {
  side: Side;
  registry: string;
  hasTraefik: boolean;
  /** Runs Docker's client, and records the exit code for the comparison. */
  run(args: readonly string[], env?: Record<string, string>): Promise<void>;
  /** Switches a host on, with all its daemons. */
  boot(host: string): Promise<void>;
}

/**
 * Docker takes the whole monitor period to complete an update, and overlooks a failure that is reported after it. So
 * only the release that fails gets a long one.
 */
function deploy(operator: Operator, tag: string): Promise<void> {
  const env = { REGISTRY: operator.registry, TAG: tag, MONITOR: tag === BROKEN_TAG ? '5m' : '1s' };
  const files = ['shop.yml', ...(operator.hasTraefik ? ['traefik.yml'] : [])];
  return operator.run(['stack', 'deploy', ...files.flatMap((name) => ['-c', join(FOLDER, name)]), STACK], env);
}

const updateNode = (operator: Operator, host: string, ...flags: string[]): Promise<void> =>
  operator.run(['node', 'update', ...flags, host]);

const scale = (operator: Operator, rails: number, php: number): Promise<void> =>
  operator.run(['service', 'scale', `${STACK}_rails=${rails}`, `${STACK}_php=${php}`]);

export const ACTIONS: Readonly<Record<Step, (operator: Operator) => Promise<void>>> = {
  async 'first deploy'(operator) {
    await updateNode(operator, 'h2', '--label-add', 'apps=true');
    await updateNode(operator, 'h3', '--label-add', 'postgres=true');
    await deploy(operator, '1.0');
  },
  async 'first orders'({ side }) {
    const urls = DATABASES.map((name) => `${formatPageUrl(name)}?order`);
    await until('the databases have an order', async () => (await visit(side, urls)).size === urls.length);
  },
  release: (operator) => deploy(operator, '2.0'),
  'bad release': (operator) => deploy(operator, BROKEN_TAG),
  async 'release by service update'(operator) {
    for (const app of APPS)
      await operator.run(['service', 'update', '--image', `${operator.registry}/${app}:4.0`, `${STACK}_${app}`]);
  },
  async 'requested rollback'(operator) {
    // If an older client waits, its exit code depends on which state of the rollback it sees first.
    for (const app of APPS) await operator.run(['service', 'rollback', '--detach', `${STACK}_${app}`]);
  },
  'old tag': (operator) => deploy(operator, '1.0'),
  'scale up': (operator) => scale(operator, RAILS_REPLICAS_MAX, 2),
  'scale down': (operator) => scale(operator, 3, 1),
  async drain(operator) {
    await updateNode(operator, 'h3', '--label-add', 'apps=true');
    await updateNode(operator, 'h2', '--availability', 'drain');
  },
  async 'lost host'(operator) {
    await updateNode(operator, 'h2', '--availability', 'active', '--label-add', 'postgres=true');
    await operator.side.lab.powerOff('h3');
    await operator.side.waitForNode('h3', 'down');
  },
  async 'return of the host'(operator) {
    await operator.boot('h3');
    await operator.side.waitForNode('h3', 'ready');
  },
  async 'release after the return'(operator) {
    await updateNode(operator, 'h3', '--label-rm', 'apps');
    await deploy(operator, '5.0');
  },
};
