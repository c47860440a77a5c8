/** Tells plans and `swarm status` which volumes keep all replicas of a service on one host, although no file says so. */
import { formatShortList } from '../../lib/short-list.js';
import type { Node, Volume } from '../../proto/types.js';
import { getNodeName } from '../node/name.js';
import { formatVolumeSetting } from '../service/label-settings.js';
import { isSharedBy, resolveSharing, type SharingService } from '../volume/binding.js';
import { listAllowedNodes } from './volume-context.js';
import { createWarning, type Warning } from './warning.js';

interface SharedHostView {
  nodes: { get(id: string): Node | undefined; values(): Iterable<Node> };
  volumes: { byName(name: string): Iterable<Volume> };
}

/** Returns the mount sources that the service's replicas share at its present scale, without `x-shared`. */
export function listPinningVolumes(service: SharingService): string[] {
  const spec = resolveSharing(service);
  return service.shared_volumes.filter((source) => isSharedBy(spec, source));
}

/** Returns undefined if the replicas are free, or if they have only one node to run on anyway. */
export function warnAboutSharedHost(service: SharingService, view: SharedHostView): Warning | undefined {
  const { spec } = service;
  const sources = listPinningVolumes(service);
  const [first] = sources;
  if (first === undefined || listAllowedNodes(spec, { nodes: [...view.nodes.values()] }).length < 2) return undefined;
  const mounts = spec.task_template.container_spec.mounts.filter(({ source }) => sources.includes(source));
  const volumes = formatShortList(mounts.map(({ source, target }) => `${source} at ${target}`));
  const record = [...view.volumes.byName(first)].find(({ services }) => services.includes(spec.name));
  const node = view.nodes.get(record?.node_id ?? '');
  return createWarning(
    'replicas_on_one_host',
    `${spec.name}: all replicas depend on one host${node ? `, ${getNodeName(node)}` : ''}, since they share the ` +
      `${sources.length === 1 ? 'volume' : 'volumes'} ${volumes}. If they need no common files, set ` +
      `${formatVolumeSetting('x-shared', 'false', first)}. If they do, set it to true, which ends this warning`,
  );
}
