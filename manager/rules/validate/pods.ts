/**
 * Validates pods: services that share the network namespace of an owner service (`network_mode: service:NAME`). A
 * missing owner is not an error: tasks wait for it.
 */
import { getPublishedPorts } from '../../../model/network/needs.js';
import { OPTIONS_FORBIDDEN_IN_PODS } from '../../../model/task/pod.js';
import { NO_STANDBY_IN_PODS } from '../../../model/volume/standby-requirements.js';
import { makeService } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { listPodPeers } from '../tasks/pods.js';
import { fieldError, isDottedName, specError } from './errors.js';
import { requestsStandby } from './standby.js';

/**
 * Checks a service that joins an owner's network namespace, without looking at other services. It must have no network
 * settings of its own: they belong to the owner's namespace, so the engine would reject them.
 */
export function checkNetworkOwner(spec: ServiceSpec): void {
  const { network_owner: owner, networks, container_spec: container } = spec.task_template;
  if (owner === '') return;
  if (!isDottedName(owner)) throw fieldError('network_mode', owner, 'the name of a service');
  if (owner === spec.name) throw specError(`service ${owner} cannot share its own network`);
  const settings = {
    networks: networks.length,
    'published ports': getPublishedPorts(spec).length,
    routes: spec.routes.length,
    hostname: container.hostname.length,
    'name servers': container.dns_config?.nameservers.length ?? 0,
    'extra hosts': container.hosts.length,
  };
  const [setting] = Object.entries(settings).find(([, count]) => count > 0) ?? [];
  if (setting !== undefined)
    throw specError(
      `a service that shares the network of ${owner} has no ${setting} of its own: change ${owner} instead`,
    );
}

/**
 * Throws if the service would be in a pod in which some service has an option that pods cannot have: a standby server
 * for its database (`x-standby` in a stack file), canary tasks that try a new version (`x-canary`), or autoscaling
 * (`x-autoscale`).
 */
export function checkPod(view: StoreView, { id, spec }: { id: string; spec: ServiceSpec }): void {
  const peers = listPodPeers({ ...makeService({ id }), spec }, view).map((peer) => peer.spec);
  if (peers.length === 0) return;
  const podSpecs = [spec, ...peers];
  const database = podSpecs.find(requestsStandby);
  if (database) throw specError(`${database.name} has a volume with x-standby: ${NO_STANDBY_IN_PODS}`);
  const offender = podSpecs.find(({ canary, autoscale }) => canary ?? autoscale);
  if (!offender) return;
  const key = offender.canary ? 'x-canary' : 'x-autoscale';
  const names = podSpecs.map(({ name }) => name).join(' and ');
  throw specError(
    `${names} share a network, so ${offender.name} cannot have ${key}: ${OPTIONS_FORBIDDEN_IN_PODS[key]}`,
  );
}
