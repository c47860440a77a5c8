/**
 * Enforces a service's `exec=off`: nobody may run commands in its containers, access their files, or copy their
 * volumes. Such containers and volumes are called "closed".
 */
import { filtersText } from '../../engine/http/query.js';
import type { EngineClient } from '../../engine/client.js';
import { swarmError } from '../../lib/errors.js';
import type { Call, TaskContainer, TaskContainers } from '../../model/cluster-api.js';
import type { Subject } from './destination.js';
import { execPath } from './exec-nodes.js';

interface Context {
  containers: TaskContainers;
  /** The engine that has the container, exec instance or volume. */
  engine: EngineClient;
  call: Call;
}

/** Throws CONTAINER_CLOSED, VOLUME_CLOSED, ENGINE_UNREACHABLE. */
export async function authorize(subject: Subject, context: Context): Promise<void> {
  switch (subject.kind) {
    case 'container':
      return subject.call.isAlwaysAllowed ? undefined : checkContainer(subject.container);
    case 'exec':
      return subject.isStart ? checkExec(subject.id, context) : undefined;
    case 'volume':
      return checkVolume(subject.name, context);
  }
}

function checkContainer({ task, closed }: TaskContainer): void {
  if (closed !== undefined) throw swarmError('CONTAINER_CLOSED', { task, why: closed });
}

/** The exec instance may have been created before `exec=off` was set. */
async function checkExec(id: string, { containers, engine, call }: Context): Promise<void> {
  const exec = await engine.find<{ ContainerID?: string }>(execPath(id), { signal: call.signal });
  const container = exec?.ContainerID === undefined ? undefined : containers.find(exec.ContainerID);
  if (container) checkContainer(container);
}

async function checkVolume(name: string, context: Context): Promise<void> {
  const { containers } = context;
  const why =
    containers.volumeClosed(name) ??
    (await usersOf(name, context)).map((id) => containers.find(id)?.closed).find(Boolean);
  if (why !== undefined) throw swarmError('VOLUME_CLOSED', { name, why });
}

/** Returns the ids of the containers that mount the volume. Only the engine knows the names of anonymous volumes. */
async function usersOf(volume: string, { engine, call }: Context): Promise<string[]> {
  const query = { all: 1, filters: filtersText({ volume: { values: [volume] } }) };
  const users = await engine.find<{ Id: string }[]>('/containers/json', { query, signal: call.signal });
  if (users) return users.map(({ Id }) => Id);
  throw swarmError('ENGINE_UNREACHABLE', { addr: engine.addr, detail: 'it does not list its containers' });
}
