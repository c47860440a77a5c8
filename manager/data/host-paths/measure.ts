/** Finds the node whose data a conversion would copy, and how much that is. Changes nothing. */
import { someOf } from '../../../lib/some-of.js';
import { entryOf, exists, hasContent, isBare } from '../../../model/host-paths/entries.js';
import { UNKNOWN, type PathFinding } from '../../../model/host-paths/calls.js';
import { nodeName } from '../../../model/node/name.js';
import type { HostFolder } from '../../../proto/gen/swarm/v1/HostFolder.js';
import type { MeasureHostFolderRequest } from '../../../proto/gen/swarm/v1/MeasureHostFolderRequest.js';
import type { Node } from '../../../proto/types.js';
import type { Store } from '../../store/types.js';
import { askNodes, type AskOptions } from './ask.js';
import { checkedHostPath } from './find.js';

/** Serves the call MeasureHostFolder. Throws REQUEST_UNFIT, and the errors of the node with the data. */
export async function measureHostFolder(
  options: AskOptions & { store: Pick<Store, 'view'> },
  request: MeasureHostFolderRequest,
  signal: AbortSignal,
): Promise<HostFolder> {
  const path = checkedHostPath(request.path);
  const nodes = [...options.store.view.nodes.values()];
  const findings = await askNodes(
    options,
    nodes.map((node) => ({ node, paths: [path] })),
    signal,
  );
  const on = ({ id }: Node): PathFinding => findings.get(id)?.get(path) ?? UNKNOWN;
  const ranks: ((node: Node) => boolean)[] = [
    (node) => Boolean(entryOf(node, path)?.services.length),
    (node) => entryOf(node, path)?.written === true && !isBare(on(node)),
    (node) => hasContent(on(node)),
    (node) => on(node).content === 'unknown',
    (node) => exists(on(node)),
  ];
  const homes = ranks.map((has) => nodes.filter(has)).find(({ length }) => length > 0) ?? [];
  const [home] = homes;
  const none = { node_id: '', is_file: false, bytes: 0, free_bytes: 0, obstacle: '' };
  if (!home) return none;
  const obstacle = obstacleOf(homes.map(nodeName), on(home));
  if (obstacle !== undefined) return { ...none, obstacle };
  const { isFile, bytes, freeBytes } = await options.callNode(home.id, 'folder-measure', { path }, { signal });
  return { ...none, node_id: home.id, is_file: isFile, bytes, free_bytes: freeBytes };
}

function obstacleOf(homes: readonly string[], { content, shared }: PathFinding): string | undefined {
  if (content === 'unknown') return `swarmd on ${someOf(homes)} is down, or cannot see the files of its host`;
  if (content === 'special') return 'it is a socket, a pipe or a device';
  if (shared) return 'it is on a network file system, where other machines may use it';
  return homes.length > 1 ? `each of ${someOf(homes)} has its own` : undefined;
}
