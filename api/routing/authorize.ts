/**
 * Enforces a service's option `exec=off` on requests to the Docker API: nobody may run commands in its containers,
 * access their files, or copy their volumes. Such containers and volumes are called "closed".
 */
import { formatFilters } from '../../engine/http/query.js';
import type { EngineClient } from '../../engine/client.js';
import { swarmError } from '../../lib/errors.js';
import type { ClusterCall, TaskContainer, TaskContainerAccess } from '../../model/cluster-api.js';
import type { AccessedObject } from './destination.js';
import { getExecPath } from './exec-nodes.js';

interface AuthorizationContext {
  containers: TaskContainerAccess;
  /** The engine that has the container, exec instance or volume. */
  engine: EngineClient;
  call: ClusterCall;
}

/**
 * Throws CONTAINER_CLOSED or VOLUME_CLOSED if the request is forbidden, and ENGINE_UNREACHABLE. Calls that neither run
 * anything nor access files, such as reading logs, are always allowed.
 */
export async function enforceExecPolicy(accessed: AccessedObject, context: AuthorizationContext): Promise<void> {
  switch (accessed.kind) {
    case 'container':
      return accessed.call.isAlwaysAllowed ? undefined : checkContainer(accessed.container);
    case 'exec':
      return accessed.isStart ? checkExec(accessed.id, context) : undefined;
    case 'volume':
      return checkVolume(accessed.name, context);
  }
}

/** Throws if the container is closed. `refusalReason` is undefined for a container that may be accessed. */
function checkContainer({ task, refusalReason: closed }: TaskContainer): void {
  if (closed !== undefined) throw swarmError('CONTAINER_CLOSED', { task, why: closed });
}

/**
 * Checks the container of an exec instance when the instance is started, because it may have been created before
 * `exec=off` was set.
 */
async function checkExec(id: string, { containers, engine, call }: AuthorizationContext): Promise<void> {
  const exec = await engine.find<{ ContainerID?: string }>(getExecPath(id), { signal: call.signal });
  const container = exec?.ContainerID === undefined ? undefined : containers.find(exec.ContainerID);
  if (container) checkContainer(container);
}

async function checkVolume(name: string, context: AuthorizationContext): Promise<void> {
  const { containers } = context;
  const why =
    containers.findVolumeRefusal(name) ??
    (await listMountingContainers(name, context)).map((id) => containers.find(id)?.refusalReason).find(Boolean);
  if (why !== undefined) throw swarmError('VOLUME_CLOSED', { name, why });
}

/** Returns the ids of the containers that mount the volume. Only the engine knows the names of anonymous volumes. */
async function listMountingContainers(volume: string, { engine, call }: AuthorizationContext): Promise<string[]> {
  const query = { all: 1, filters: formatFilters({ volume: { values: [volume] } }) };
  const mounting = await engine.find<{ Id: string }[]>('/containers/json', { query, signal: call.signal });
  if (mounting) return mounting.map(({ Id }) => Id);
  throw swarmError('ENGINE_UNREACHABLE', { addr: engine.addr, detail: 'it does not list its containers' });
}
