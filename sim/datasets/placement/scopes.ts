/** Two services that want the same directory, on two nodes. */
import { STACK_LABEL } from '../../../model/labels.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';

export const NODES = ['h1', 'h2'] as const;
export const SERVICES = ['a', 'b'] as const;
export const VOLUME = 'data';
export const FOLDER = '/srv/db';

export interface PlacementScope {
  name: string;
  /** `shared` is a host folder on a network file system. */
  storage: 'volume' | 'folder' | 'shared';
  /** The services that run a database server. The others run a program that may write beside one. */
  servers: readonly string[];
}

export const PLACEMENT_SCOPES: readonly PlacementScope[] = [
  { name: 'volume', storage: 'volume', servers: SERVICES },
  { name: 'folder', storage: 'folder', servers: SERVICES },
  { name: 'shared', storage: 'shared', servers: SERVICES },
  { name: 'sidecar', storage: 'folder', servers: ['a'] },
];

/** `node` is the one to which a constraint ties the service, or "". */
export function buildSpec({ storage, servers }: PlacementScope, name: string, node: string): ServiceSpec {
  const isServer = servers.includes(name);
  const source =
    storage === 'volume'
      ? { type: 'volume' as const, source: VOLUME }
      : { type: 'bind' as const, source: FOLDER, bind_options: { create_mountpoint: true } };
  const mounts = [{ ...source, target: isServer ? '/var/lib/postgresql/data' : '/data' }];
  return makeServiceSpec({
    name,
    labels: { [STACK_LABEL]: 'shop' },
    mode: { replicated: { replicas: 1 } },
    task_template: {
      container_spec: { image: isServer ? 'postgres:17' : 'dump:1', mounts },
      placement: { constraints: node === '' ? [] : [`node.id==${node}`] },
    },
  });
}

export const findPinnedNode = ({ placement }: ServiceSpec['task_template']): string =>
  placement?.constraints[0]?.replace('node.id==', '') ?? '';
