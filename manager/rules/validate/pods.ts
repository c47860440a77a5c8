/**
 * Validates pods: services that share the network namespace of an owner service (`network_mode: service:NAME`). A
 * missing owner is not an error: tasks wait for it.
 */
import { portsOf } from '../../../model/network/needs.js';
import { NOT_IN_PODS } from '../../../model/task/pod.js';
import { NO_STANDBY_IN_PODS } from '../../../model/volume/standby-requirements.js';
import { makeService } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { peersOf } from '../tasks/pods.js';
import { invalid, isServiceName, problem } from './problem.js';
import { asksForStandby } from './standby.js';

/**
 * Checks the specification without the store. The engine rejects these settings, since they belong to the owner's
 * namespace.
 */
export function checkNetworkOwner(spec: ServiceSpec): void {
  const { network_owner: owner, networks, container_spec: container } = spec.task_template;
  if (owner === '') return;
  if (!isServiceName(owner)) throw invalid('network_mode', owner, 'the name of a service');
  if (owner === spec.name) throw problem(`service ${owner} cannot share its own network`);
  const settings = {
    networks: networks.length,
    'published ports': portsOf(spec).length,
    routes: spec.routes.length,
    hostname: container.hostname.length,
    'name servers': container.dns_config?.nameservers.length ?? 0,
    'extra hosts': container.hosts.length,
  };
  const [what] = Object.entries(settings).find(([, count]) => count > 0) ?? [];
  if (what !== undefined)
    throw problem(`a service that shares the network of ${owner} has no ${what} of its own: change ${owner} instead`);
}

/** Throws if the service would be in a pod in which some service has an option that pods cannot have. */
export function checkPod(view: StoreView, { id, spec }: { id: string; spec: ServiceSpec }): void {
  const peers = peersOf({ ...makeService({ id }), spec }, view).map((peer) => peer.spec);
  if (peers.length === 0) return;
  const all = [spec, ...peers];
  const database = all.find(asksForStandby);
  if (database) throw problem(`${database.name} has a volume with x-standby: ${NO_STANDBY_IN_PODS}`);
  const user = all.find(({ canary, autoscale }) => canary ?? autoscale);
  if (!user) return;
  const key = user.canary ? 'x-canary' : 'x-autoscale';
  const names = all.map(({ name }) => name).join(' and ');
  throw problem(`${names} share a network, so ${user.name} cannot have ${key}: ${NOT_IN_PODS[key]}`);
}
