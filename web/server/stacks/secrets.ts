import { compareNaturally } from '../../../lib/human.js';
import { collectItems } from '../../../lib/listing.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { listRouteSecrets } from '../../../model/route/secrets.js';
import type { Config, Secret, Service } from '../../../proto/types.js';
import type { StackSecretSummary } from '../../protocol/stacks.js';
import type { WebUiCallContext } from '../context.js';
import { listMirroredStackServices } from './services.js';

const listUsedIds = ({ spec: { task_template, routes } }: Service): string[] => [
  ...[...task_template.container_spec.secrets, ...routes.flatMap(listRouteSecrets)].map(({ secret_id }) => secret_id),
  ...task_template.container_spec.configs.map(({ config_id }) => config_id),
];

/** Returns the secrets and configs that the stack owns, and the external ones that its services use. */
export async function fetchStackSecrets(
  { stack }: { stack: string },
  { cluster, call, mirror }: WebUiCallContext,
): Promise<StackSecretSummary[]> {
  const [secrets, configs] = await Promise.all([
    cluster.listSecrets({ filters: {} }, call).then(({ secrets }) => collectItems(secrets)),
    cluster.listConfigs({ filters: {} }, call).then(({ configs }) => collectItems(configs)),
  ]);
  const services = listMirroredStackServices(stack, mirror.state);
  const summarize = (kind: StackSecretSummary['kind'], objects: readonly (Secret | Config)[]): StackSecretSummary[] =>
    objects.flatMap(({ id, spec: { name, labels }, created_at: createdAt }) => {
      const users = services.filter((service) => listUsedIds(service).includes(id)).map(({ spec }) => spec.name);
      return labels[STACK_LABEL] === stack || users.length > 0 ? { kind, name, users, createdAt } : [];
    });
  return [...summarize('secret', secrets), ...summarize('config', configs)].sort((a, b) =>
    compareNaturally(a.name, b.name),
  );
}
