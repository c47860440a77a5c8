/** Tells the plan of a deploy where `x-on-loss: restore` would do nothing, since the task could start nowhere else. Pure. */
import { formatShortList } from '../../../lib/short-list.js';
import { listHostBinds, mustFollowData, type HostBind } from '../../../model/host-paths/binds.js';
import { getHostPathState, mayReachSameData, pathExists } from '../../../model/host-paths/entries.js';
import { getNodeName } from '../../../model/node/name.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { resolveSharing } from '../../../model/volume/binding.js';
import { withSharing } from '../../../model/volume/default-sharing.js';
import { toDataWarning } from '../../../model/warnings/data-directories.js';
import { listAllowedNodes, listRequiredVolumes } from '../../../model/warnings/volume-context.js';
import { createWarning } from '../../../model/warnings/warning.js';
import type { DataProblem } from '../../../proto/gen/swarm/v1/DataProblem.js';
import { makeService } from '../../../proto/objects.js';
import type { Node, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { HostPathPlacement } from './host-path-placement.js';

interface Obstacle {
  text: string;
  /** The host folder whose data keeps the task on its node, if that is the obstacle. */
  folder?: string;
}

/** `specs` are the services as they will be. */
export function listAutoRestoreWarnings(view: StoreView, specs: readonly ServiceSpec[]): DataProblem[] {
  const cluster = view.cluster();
  const restoring = specs.filter((spec) => spec.volumes.some(({ on_loss }) => on_loss === 'restore'));
  if (!cluster || restoring.length === 0) return [];
  const context = { cluster, volumes: [...view.volumes.values()], nodes: [...view.nodes.values()] };
  return restoring.flatMap((spec): DataProblem[] => {
    const volumes = listRequiredVolumes(
      resolveSharing(withSharing(view, view.services.byName(spec.name), { spec })),
      context,
    );
    const restored = volumes.filter(({ onLoss }) => onLoss === 'restore');
    const waiting = volumes.find(({ onLoss }) => onLoss === 'wait');
    const dataNode = view.nodes.get(restored[0]?.record?.node_id ?? '');
    const allowed = listAllowedNodes(spec, context);
    const requiredNode = waiting ? undefined : findRequiredNode(view, spec, allowed);
    const obstacle: Obstacle | undefined = waiting
      ? { text: `it also needs the volume ${waiting.name}, which has on-loss "wait"` }
      : explainNoOtherNode(spec, allowed, requiredNode ?? dataNode);
    if (restored.length === 0 || obstacle === undefined) return [];
    const names = formatShortList(restored.map(({ name }) => name));
    // If the volume is on another node than the task needs, the loss of that other node does begin a restore.
    const host = requiredNode && dataNode && requiredNode.id !== dataNode.id ? getNodeName(requiredNode) : 'its host';
    // A new folder ties the task to no node yet, so a loss before its first start does begin a restore.
    const condition = obstacle.folder && !requiredNode ? ` after its first start with ${obstacle.folder}` : '';
    const text = createWarning(
      'restore_has_no_node',
      `${spec.name}: if ${host} is lost${condition}, it waits for that host, and no backup of ${names} is restored: ${obstacle.text}`,
    );
    return [toDataWarning(text)];
  });
}

/** Returns the node to which the task's constraints or the data in its host folders tie it, wherever its volumes are. */
function findRequiredNode(view: StoreView, spec: ServiceSpec, allowed: readonly Node[]): Node | undefined {
  if (allowed.length < 2) return allowed[0];
  const service = makeService({ ...view.services.byName(spec.name), spec });
  const task = buildFirstSlotTask(spec, service.id);
  const { requirements } = new HostPathPlacement(view, task, service, listHostBinds(task));
  const [node, another] = new Set(
    requirements.flatMap(({ path, needs, nodesWithPath }) =>
      nodesWithPath.filter((each) => needs === 'home' && !getHostPathState(each, path).shared),
    ),
  );
  return another ? undefined : node;
}

function explainNoOtherNode(
  spec: ServiceSpec,
  allowed: readonly Node[],
  dataNode: Node | undefined,
): Obstacle | undefined {
  if (allowed.length < 2) return { text: 'no other node may run it' };
  const task = buildFirstSlotTask(spec);
  const binds = listHostBinds(task);
  const home =
    dataNode ??
    allowed.find((node) => binds.every(({ path }) => pathExists(getHostPathState(node, path)))) ??
    allowed[0];
  if (!home) return undefined;
  const holdsData = (bind: HostBind): boolean => bind.writes && mustFollowData(spec, bind, task);
  const provides = (node: Node, bind: HostBind): boolean => {
    const state = getHostPathState(node, bind.path);
    if (state.content === 'missing' && !bind.creates) return false;
    return !holdsData(bind) || mayReachSameData(getHostPathState(home, bind.path), state);
  };
  let others = allowed.filter(({ id }) => id !== home.id);
  for (const bind of binds) {
    others = others.filter((node) => provides(node, bind));
    if (others.length > 0) continue;
    return holdsData(bind)
      ? { text: `it also writes to ${bind.path} on that host. Keep those files in a volume`, folder: bind.path }
      : { text: `no other node has ${bind.path}. Copy it to another host` };
  }
  return undefined;
}
