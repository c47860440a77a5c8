/** The entries of the finder (the Ctrl-K command palette): views, cluster objects and actions. */
import { Boxes, Globe, HardDrive, Layers, Network, ScrollText, Server, Zap, type LucideIcon } from 'lucide-preact';
import { naturalOrder } from '../../../lib/human.js';
import type { Action } from '../../protocol/actions.js';
import type { NetworkSummary } from '../../protocol/networks.js';
import type { NodeSummary, ServiceSummary } from '../../protocol/picture.js';
import type { VolumeSummary } from '../../protocol/volumes.js';
import { isOffered, proposed } from '../actions/act.js';
import { go, to } from '../address.js';
import { nodes, services } from '../link/cluster.js';
import { hasRole } from '../link/connection.js';
import { PLACES } from '../shell/places.js';

export interface Entry {
  text: string;
  kind: string;
  icon: LucideIcon;
  choose(): void;
}

const link = (text: string, kind: string, icon: LucideIcon, address: string): Entry => ({
  text,
  kind,
  icon,
  choose: () => go(address),
});
/** Returns no entry if the user's role does not allow the action. */
const action = (text: string, what: Action): Entry[] =>
  isOffered(what) ? [{ text: `${text}…`, kind: 'Action', icon: Zap, choose: () => (proposed.value = what) }] : [];

const byName = (a: { name: string }, b: { name: string }): number => naturalOrder(a.name, b.name);

/** Views and objects come before actions, so that typing a name and pressing Enter opens a view and never an action. */
export function entriesWith(networks: readonly NetworkSummary[], volumes: readonly VolumeSummary[]): Entry[] {
  const [allServices, allNodes] = [services.all().sort(byName), nodes.all().sort(byName)];
  const stacks = [...new Set(allServices.map(({ stack }) => stack))].filter(Boolean);
  const hosts = [...new Set(allServices.flatMap((service) => service.hosts))].sort(naturalOrder);
  const places = PLACES.filter(({ needs = 'view' }) => hasRole(needs));
  return [
    ...places.map(({ title, icon, path }) => link(title, 'View', icon, path)),
    ...stacks.map((stack) => link(stack, 'Stack', Layers, to.stack(stack))),
    ...allServices.map(({ name }) => link(name, 'Service', Boxes, to.service(name))),
    ...allNodes.map(({ name }) => link(name, 'Node', Server, to.node(name))),
    ...hosts.map((host) => link(host, 'Route', Globe, to.routes({ q: host }))),
    ...networks.map(({ name }) => link(name, 'Network', Network, to.network(name))),
    ...volumes.map(({ id }) => link(id, 'Volume', HardDrive, to.volume(id))),
    ...stacks.map((stack) => link(`Logs of stack ${stack}`, 'View', ScrollText, to.logs({ stack }))),
    ...allServices.map(({ name }) => link(`Logs of ${name}`, 'View', ScrollText, to.logs({ service: name }))),
    ...allServices.flatMap(actionsOnService),
    ...stacks.flatMap((stack) => action(`Roll back stack ${stack}`, { kind: 'roll-back-stack', stack })),
    ...allNodes.flatMap(actionOnNode),
  ];
}

function actionsOnService({ name: service, mode, wanted, image, activity }: ServiceSummary): Entry[] {
  return [
    ...(mode === 'replicated' ? action(`Scale ${service}`, { kind: 'scale', service, replicas: wanted }) : []),
    ...(activity === 'canary' ? action(`Promote ${service}`, { kind: 'promote', service }) : []),
    ...action(`Change the image of ${service}`, { kind: 'set-image', service, image }),
    ...action(`Restart ${service}`, { kind: 'restart', service }),
    ...action(`Roll back ${service}`, { kind: 'roll-back', service }),
  ];
}

const actionOnNode = ({ name: node, availability }: NodeSummary): Entry[] =>
  availability === 'active'
    ? action(`Drain ${node}`, { kind: 'set-availability', node, availability: 'drain' })
    : action(`Activate ${node}`, { kind: 'set-availability', node, availability: 'active' });
