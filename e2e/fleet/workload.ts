/** The names and stacks of a made-up company. */
import { CRASH_LABEL } from './simulated-tasks.js';

const ZONES = ['ams', 'fra', 'par', 'waw'];
const TEAMS = 'accounts billing catalog checkout delivery invoices media orders reviews support'.split(' ');
const MARKETS = ['eu', 'us', 'uk', 'jp', 'br'];

/** The services of each stack. Together they have TASKS_PER_STACK tasks. */
const ROLES = {
  gateway: { replicas: 12, cpus: 0.1, memory: 256, needs: ['web', 'api'] },
  web: { replicas: 20, cpus: 0.15, memory: 512, needs: ['api'] },
  api: { replicas: 24, cpus: 0.25, memory: 768, needs: ['db', 'cache'] },
  worker: { replicas: 18, cpus: 0.2, memory: 512, needs: ['queue', 'db'] },
  search: { replicas: 8, cpus: 0.3, memory: 2048, needs: [] },
  cache: { replicas: 6, cpus: 0.1, memory: 1024, needs: [] },
  mailer: { replicas: 4, cpus: 0.05, memory: 128, needs: ['queue'] },
  queue: { replicas: 3, cpus: 0.2, memory: 1024, needs: [] },
  db: { replicas: 3, cpus: 0.5, memory: 4096, needs: [] },
  reports: { replicas: 2, cpus: 0.1, memory: 256, needs: ['db'] },
};
export const TASKS_PER_STACK = Object.values(ROLES).reduce((sum, { replicas }) => sum + replicas, 0);

const cyclic = (list: readonly string[], index: number): string => list[index % list.length] ?? '';

export const nodeNames = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => {
    const number = Math.floor(index / ZONES.length) + 1;
    return `${cyclic(ZONES, index)}-${String(number).padStart(2, '0')}`;
  });

export const zoneOf = (node: string): string => node.replace(/-.*/, '');

export const stackNames = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => {
    const market = Math.floor(index / TEAMS.length);
    return `${cyclic(TEAMS, index)}-${MARKETS[market] ?? market}`;
  });

const imageOf = (stack: string, role: string, version: string): string =>
  `registry.example.com/${stack.replace(/-.*/, '')}/${role}:${version}`;

export function stackFile(stack: string): object {
  const services = Object.entries(ROLES).map(([role, { replicas, cpus, memory, needs }], index): [string, object] => [
    role,
    {
      image: imageOf(stack, role, `2.${stack.length}.${index}`),
      depends_on: needs,
      deploy: {
        replicas,
        placement: { preferences: [{ spread: 'node.labels.zone' }] },
        resources: { reservations: { cpus: String(cpus), memory: `${memory}M` }, limits: { memory: `${2 * memory}M` } },
      },
    },
  ]);
  return { services: Object.fromEntries(services) };
}

/** Commands of `swarm` that break two services of the stack: one crashes, and one fits on no node. */
export const breakages = (stack: string): string[][] =>
  [
    [
      ...['--image', imageOf(stack, 'mailer', '3.0.0'), '--container-label-add', `${CRASH_LABEL}=true`],
      ...['--restart-delay', '60s', `${stack}_mailer`],
    ],
    ['--reserve-memory', '96G', '--limit-memory', '96G', `${stack}_reports`],
  ].map((change) => ['service', 'update', '--detach', '--no-resolve-image', ...change]);
