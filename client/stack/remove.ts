/** Removes the services of a stack, and then its secrets, configs and networks. Volumes and stored variables stay. */
import { sleep, type Millis } from '../../lib/clock.js';
import { getErrorMessage, hasCode } from '../../lib/errors.js';
import { compareNaturally } from '../../lib/human.js';
import { limits } from '../../lib/limits.js';
import { collectItems } from '../../lib/listing.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import { STACK_LABEL } from '../../model/labels.js';
import { getMaxStopGracePeriod } from '../../model/service/defaults.js';
import { sortDependentsFirst } from '../../model/stack/dependency-order.js';
import type { Service } from '../../proto/types.js';
import type { DeployContext } from '../context.js';
import { waitForDependents } from '../dependents.js';

export interface RemovableObject {
  kind: 'service' | 'secret' | 'config' | 'network';
  id: string;
  name: string;
}

export interface StackObjects {
  /** Each service comes after those that depend on it. */
  services: Service[];
  resources: RemovableObject[];
}

export type RemovalProgress =
  | { type: 'removing'; object: RemovableObject }
  /** For example, because another stack uses it. */
  | { type: 'failed'; object: RemovableObject; why: string };

const REMOVE_METHODS = {
  service: 'removeService',
  secret: 'removeSecret',
  config: 'removeConfig',
  network: 'removeNetwork',
} as const;

type RemovalContext = DeployContext<'watch'> & ClusterAccess<(typeof REMOVE_METHODS)[RemovableObject['kind']]>;

/** Delay between attempts to remove a network, which is in use until its tasks have stopped. */
const RETRY_DELAY_MS = 500;

export async function listStackObjects({ cluster, call }: DeployContext, stack: string): Promise<StackObjects> {
  const request = { filters: { label: { values: [`${STACK_LABEL}=${stack}`] } } };
  const [listed, secrets, configs, networks] = await Promise.all([
    cluster.listServices(request, call).then(({ services }) => collectItems(services)),
    cluster.listSecrets(request, call).then(({ secrets }) => collectItems(secrets)),
    cluster.listConfigs(request, call).then(({ configs }) => collectItems(configs)),
    cluster.listNetworks(request, call).then(({ networks }) => collectItems(networks)),
  ]);
  const toRemovable =
    (kind: RemovableObject['kind']) =>
    ({ id, spec: { name } }: { id: string; spec: { name: string } }): RemovableObject => ({ kind, id, name });
  const services = listed.map(({ service }) => service).sort((a, b) => compareNaturally(a.spec.name, b.spec.name));
  return {
    services: sortDependentsFirst(services),
    resources: [
      ...secrets.map(toRemovable('secret')),
      ...configs.map(toRemovable('config')),
      ...networks.map(toRemovable('network')),
    ],
  };
}

/** Appends each service that it removes to `removedServices`, since a service of a later stack may have to wait for it. */
export async function removeStackObjects(
  context: RemovalContext,
  { services, resources }: StackObjects,
  removedServices: Service[],
  report: (progress: RemovalProgress) => void,
): Promise<'done' | 'failed' | 'interrupted'> {
  let outcome: 'done' | 'failed' = 'done';
  const remove = async (object: RemovableObject, graceMs: Millis): Promise<'done' | 'failed'> => {
    report({ type: 'removing', object });
    try {
      await removeWithRetry(context, object, graceMs);
      return 'done';
    } catch (error) {
      report({ type: 'failed', object, why: getErrorMessage(error) });
      return 'failed';
    }
  };
  for (const service of services) {
    if ((await waitForDependents(context, removedServices, service)).interrupted) return 'interrupted';
    if ((await remove({ kind: 'service', id: service.id, name: service.spec.name }, 0)) === 'failed')
      outcome = 'failed';
    else removedServices.push(service);
  }
  if (outcome === 'failed') return outcome; // a remaining service still needs the resources
  const maxGracePeriod = getMaxStopGracePeriod(services.map(({ spec }) => spec.task_template));
  for (const resource of resources) if ((await remove(resource, maxGracePeriod)) === 'failed') outcome = 'failed';
  return outcome;
}

async function removeWithRetry(
  { cluster, call, clock }: RemovalContext,
  { kind, id }: RemovableObject,
  graceMs: Millis,
): Promise<void> {
  let attemptsLeft = kind === 'network' ? Math.ceil((limits.stop_wait_ms + graceMs) / RETRY_DELAY_MS) : 1;
  for (;;) {
    try {
      await cluster[REMOVE_METHODS[kind]]({ ref: id, when_unused: false }, call);
      return;
    } catch (error) {
      if (hasCode(error, 'NOT_FOUND')) return; // somebody else has already removed it
      if (--attemptsLeft === 0 || !hasCode(error, 'IN_USE')) throw error;
      await sleep(clock, RETRY_DELAY_MS);
    }
  }
}
