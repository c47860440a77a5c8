/**
 * Restricts users ("holders" of a grant) with a role below `admin` to the containers and images that they may access.
 * api/roles.ts has already checked that the role allows this kind of request.
 */
import type { EngineClient } from '../../engine/client.js';
import { parseJson } from '../../engine/http/body.js';
import { swarmError } from '../../lib/errors.js';
import { DOCKER_REQUESTS, type DockerRequest } from '../../model/access/table.js';
import type { Call, ClusterApi, TaskContainer } from '../../model/cluster-api.js';
import type { Holder } from '../../proto/rpc/caller.js';
import { onlyForAdmin } from '../roles.js';
import type { Destination } from './destination.js';
import { execPath } from './exec-nodes.js';

interface Context {
  holder: Holder;
  row: DockerRequest;
  cluster: () => ClusterApi;
  /** The engine that gets the request. */
  engine: EngineClient;
  call: Call;
}

/** Throws ACCESS_REFUSED, STACK_REFUSED, UNCONFINED. */
export async function confine(destination: Destination, context: Context): Promise<void> {
  const { holder, row, cluster } = context;
  const { path } = destination.target;
  if (row === 'GET /images/{image}/json')
    return cluster().holders.checkImageName(holder, path.slice('/images/'.length, -'/json'.length));
  if (!/\{(task|exec)\}/.test(row)) return;
  const container = await containerOf(destination, context);
  if (!container) throw onlyForAdmin(holder, `${path}, which is of no task,`);
  if (DOCKER_REQUESTS[row] === 'deploy') cluster().holders.checkTask(holder, container.taskId);
}

async function containerOf({ subject }: Destination, context: Context): Promise<TaskContainer | undefined> {
  if (subject?.kind !== 'exec') return subject?.kind === 'container' ? subject.container : undefined;
  const { engine, cluster, call } = context;
  type Exec = { ContainerID?: string; ProcessConfig?: { privileged?: boolean } };
  const exec = await engine.find<Exec>(execPath(subject.id), { signal: call.signal });
  if (exec?.ContainerID === undefined || exec.ProcessConfig?.privileged) return undefined;
  return cluster().containers.find(exec.ContainerID);
}

const EXEC_OPTIONS = [
  ...['AttachStdin', 'AttachStdout', 'AttachStderr', 'Tty', 'ConsoleSize', 'DetachKeys'],
  ...['Cmd', 'Env', 'User', 'WorkingDir'],
];

/**
 * Returns the body of an exec request with only the allowed options. The body is rebuilt, since an engine matches keys
 * case-insensitively. Throws ACCESS_REFUSED, BODY_UNREADABLE.
 */
export function confinedExec(holder: Holder, body: Buffer): Buffer {
  const asked = parseJson(body);
  if (typeof asked !== 'object' || !asked) throw swarmError('BODY_UNREADABLE', { problem: 'it is not an object' });
  if (Reflect.get(asked, 'Privileged')) throw onlyForAdmin(holder, 'a privileged command');
  const kept = Object.entries(asked).filter(([key]) => EXEC_OPTIONS.includes(key));
  return Buffer.from(JSON.stringify(Object.fromEntries(kept)));
}
