/** The stack that simulated users ship: a migration, a database, a web service, and sometimes a worker. */
import { STACK_LABEL } from '../../../model/labels.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { TaskSpec } from '../../../proto/types.js';
import type { Dice } from '../../dice.js';

export const STACK = 'shop';
export const [DB, MIGRATE, WEB, WORKER] = ['shop_db', 'shop_migrate', 'shop_web', 'shop_worker'];

/** What is wrong with a release. A version that crashes soon after its start may look good to a slow cluster. */
export type Flaw = 'none' | 'migration' | 'broken:1' | 'missing:1' | 'crashes:1';

const SECOND = 1e9;

/** Returns the number of the release that a task belongs to. 0: it is the same in all. */
export const releaseOf = ({ container_spec: { env } }: TaskSpec): number => Number(env[0]?.split('=')[1] ?? 0);

/** Returns the services of a release, each after those that it depends on. */
export function shopRelease(release: number, flaw: Flaw, dice: Dice): ServiceSpecInput[] {
  const labels = { [STACK_LABEL]: STACK };
  const container = (image: string) => ({ image, env: [`RELEASE=${release}`], stop_grace_period: 2 * SECOND });
  const migrated = { service: MIGRATE, condition: 'completed', required: true } as const;
  const healthy = { service: DB, condition: 'healthy', required: true } as const;
  const db = { name: DB, labels, task_template: { container_spec: { image: 'slow:1' } } };
  const migrate: ServiceSpecInput = {
    name: MIGRATE,
    labels,
    mode: { replicated_job: {} },
    depends_on: [healthy],
    task_template: {
      container_spec: container(flaw === 'migration' ? 'crashes:1' : 'work:1'),
      restart_policy: { condition: 'on_failure', delay: SECOND, max_attempts: flaw === 'migration' ? 1 : 0 },
    },
  };
  const web: ServiceSpecInput = {
    name: WEB,
    labels,
    mode: { replicated: { replicas: dice.between(1, 4) } },
    depends_on: [migrated, healthy],
    task_template: {
      container_spec: container(flaw === 'none' || flaw === 'migration' ? dice.pick(['good:1', 'slow:1']) : flaw),
      restart_policy: { condition: 'any', delay: dice.pick([0, 1]) * SECOND },
    },
    endpoint_spec: { ports: [{ target_port: 80, published_port: 443 }] },
    update_config: {
      parallelism: dice.between(0, 2),
      order: dice.pick(['start_first', 'stop_first']),
      failure_action: dice.pick(['pause', 'rollback']),
      monitor: dice.pick([1, 5]) * SECOND,
    },
    ...(dice.chance(500) && { canary: { tasks: dice.between(0, 2), promote_after: dice.pick([0, 0, 3]) * SECOND } }),
  };
  const worker: ServiceSpecInput = {
    name: WORKER,
    labels,
    mode: { global: {} },
    depends_on: [migrated],
    task_template: { container_spec: container('good:2') },
  };
  return [db, migrate, web, ...(dice.chance(600) ? [worker] : [])];
}
