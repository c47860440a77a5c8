/** The stack that all tours look at. None of them changes it. */
import { deployData } from '../lab/deploy.js';
import type { Cluster } from '../scenarios/cluster.js';

/** Text of users that must stay text, and must not break the layout. */
export const HOSTILE = {
  markup: '<img src=x onerror=alert(1)></script><script>alert(2)</script>',
  link: 'javascript:alert(3)',
  long: 'W'.repeat(500),
  rightToLeft: '\u202eשלום مرحبا',
};

/** Part of a value of the environment, and of a config. A tab with the role `view` fails if it ever gets this text. */
export const HIDDEN = 'only-for-operators';

export const SHOP = {
  stack: 'shop',
  /** Two tasks that write `LOG_LINES` once, and then "tick N" every two seconds. It depends on `db`. */
  web: 'shop_web',
  /** One task, with the volume. */
  db: 'shop_db',
  network: 'shop_back',
  volume: 'shop_data',
};

export const LOG_LINES = [
  'listening on port 8000',
  ...Object.values(HOSTILE),
  '\u001b[31mred\u001b[0m and plain',
  JSON.stringify({ level: 'error', msg: 'payment failed', order: 17, note: HOSTILE.markup }),
  'Error: no such basket',
  '    at find (basket.js:12:7)',
  '    at pay (checkout.js:40:3)',
];

const labels = { ...HOSTILE, constructor: 'a label' };
/** `$$` is a dollar sign in a stack file. */
const TICK = 'printf "%s\\n" "$$@"; while :; do echo tick $$((n += 1)); sleep 2; done';
const common = { image: 'busybox:latest', init: true, networks: ['back'] };

const FILE = {
  services: {
    web: {
      ...common,
      command: ['sh', '-c', TICK, 'web', ...LOG_LINES],
      environment: { PASSWORD: HIDDEN, GREETING: HOSTILE.markup },
      configs: ['settings'],
      depends_on: ['db'],
      labels,
      deploy: { replicas: 2, labels, resources: { limits: { memory: '64M' }, reservations: { memory: '16M' } } },
    },
    db: { ...common, command: ['sleep', '1000d'], volumes: ['data:/data'] },
  },
  networks: { back: { labels } },
  volumes: { data: { labels } },
  configs: { settings: { content: `key = ${HIDDEN}` } },
};

export const deployShop = (cluster: Cluster): Promise<void> => deploy(cluster, SHOP.stack, FILE);

/** Deploys a stack file, given as data, and waits until its services run. */
export async function deploy(cluster: Cluster, stack: string, file: object, ...flags: string[]): Promise<void> {
  await deployData(cluster.lab, stack, file, ...flags);
  await cluster.caughtUp();
}
