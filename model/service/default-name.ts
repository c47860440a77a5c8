/** A service without a name is named after its image: "nginx", then "nginx-2", "nginx-3" and so on. */
import { hasCode } from '../../lib/errors.js';
import { collectItems } from '../../lib/listing.js';
import type { CreateServiceRequestInput } from '../../proto/gen/swarm/v1/CreateServiceRequest.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { Service } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { deriveServiceName } from '../image/reference.js';

/**
 * Returns the first default name that no service has, and that is not in `excluded`. `cluster` is the managers' API,
 * and `call` has the options for each request.
 */
export async function pickDefaultName(
  { cluster, call }: ClusterAccess<'listServices'>,
  image: string,
  excluded: readonly string[] = [],
): Promise<string> {
  const base = deriveServiceName(image);
  const { services } = await cluster.listServices({ filters: { name: { values: [base] } } }, call);
  const taken = new Set([...excluded, ...(await collectItems(services)).map(({ service }) => service.spec.name)]);
  let name = base;
  for (let number = 2; taken.has(name); number++) name = `${base}-${number}`;
  return name;
}

/** Creates a service under its default name. If another client takes that name first, retries with the next name. */
export async function createWithDefaultName(
  access: ClusterAccess<'listServices' | 'createService'>,
  spec: ServiceSpecInput,
  extraFields: Omit<CreateServiceRequestInput, 'spec'> = {},
): Promise<Service> {
  const excluded: string[] = [];
  for (;;) {
    const name = await pickDefaultName(access, spec.task_template?.container_spec?.image ?? '', excluded);
    try {
      return await access.cluster.createService({ ...extraFields, spec: { ...spec, name } }, access.call);
    } catch (error) {
      if (!hasCode(error, 'NAME_CONFLICT')) throw error;
      excluded.push(name);
    }
  }
}
