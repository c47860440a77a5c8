/** Warns about programs that keep their data under their host name, if that name can change. */
import { groupBy } from '../../lib/group-by.js';
import { collectItems } from '../../lib/listing.js';
import type { ServiceSpec, Task } from '../../proto/types.js';
import { hasDefault } from '../defaults.js';
import { withoutDigest } from '../image/reference.js';
import {
  deriveHostname,
  findLastHostname,
  getsDefaultHostname,
  hasOwnHostname,
  outlastsTask,
} from '../task/hostname.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';

/** Bitnami's image calls its node rabbit@localhost. */
const RABBITMQ_IMAGE = /(?<!bitnami\w*\/)(?<![^/])rabbitmq(:[^/]*)?$/;
const FIXED_NODE_NAME = /^RABBITMQ_NODENAME=.+@/;

function keepsDataUnderHostname({ task_template: template }: ServiceSpec): boolean {
  const { image, env, hostname, mounts } = template.container_spec;
  const isRabbitMq = RABBITMQ_IMAGE.test(withoutDigest(image)) && !env.some((entry) => FIXED_NODE_NAME.test(entry));
  return isRabbitMq && hostname === '' && hasOwnHostname(template) && mounts.some(outlastsTask);
}

export async function listHostnameWarnings(
  { services, removed = [] }: ProposedChanges,
  { cluster: api, call }: WarningRuleAccess,
): Promise<string[]> {
  const affected = services.filter(({ spec }) => keepsDataUnderHostname(spec));
  if (affected.length === 0) return [];
  const isStable = hasDefault(await api.getCluster({}, call), 'stable_hostnames');
  const tasks = await collectItems((await api.listTasks({ filters: {} }, call)).tasks);
  return affected.flatMap(({ spec, before }) => {
    const isPredecessor = (task: Task): boolean =>
      before ? task.service_name === spec.name : removed.includes(task.service_name) && sharesData(task, spec);
    const predecessors = tasks.filter(isPredecessor).sort((a, b) => a.created_at.localeCompare(b.created_at));
    const slots = [...groupBy(predecessors, ({ slot, node_id }) => slot || node_id).values()];
    const names = slots.flatMap((slotTasks) => findLastHostname(slotTasks) ?? []);
    const isDerived = (name: string): boolean => predecessors.some((task) => deriveHostname(task) === name);
    const isKept = isStable && getsDefaultHostname(spec);
    if (isKept && (before ? names.every(isDerived) : names.length === 0)) return [];
    const risk = !isKept ? 'with each new task' : before ? 'if the service is removed' : "with the service's name";
    const remedy =
      names.length === 1
        ? `Set "hostname: '${names[0]}'" to keep its present data`
        : `Set a hostname${isStable ? '' : ', or use "swarm update --defaults latest"'}`;
    return `${spec.name}: RabbitMQ keeps its data under its host name, which changes ${risk}. It then starts empty. ${remedy}`;
  });
}

const sharesData = (task: Task, { task_template: { container_spec } }: ServiceSpec): boolean =>
  container_spec.mounts
    .filter(outlastsTask)
    .some(({ source }) => task.spec.container_spec.mounts.some((mount) => mount.source === source));
