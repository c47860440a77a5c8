/**
 * Restricts users with a role below `admin` to the containers and images that they may access, such as those of their
 * own stacks. api/roles.ts has already checked that the role allows this kind of request.
 */
import type { EngineClient } from '../../engine/client.js';
import { parseJsonBody } from '../../engine/http/body.js';
import { swarmError } from '../../lib/errors.js';
import { DOCKER_REQUEST_ROLES, type DockerRequest } from '../../model/access/table.js';
import type { ClusterCall, ClusterApi, TaskContainer } from '../../model/cluster-api.js';
import type { GrantHolder } from '../../proto/rpc/caller.js';
import { adminOnlyError } from '../roles.js';
import type { RequestDestination } from './destination.js';
import { getExecPath } from './exec-nodes.js';

interface ConfinementContext {
  /**
   * The user who holds the certificate or sign-in of this request: name, role and allowed stacks. The cluster's
   * `holders` API checks what such a user may access.
   */
  holder: GrantHolder;
  /**
   * The pattern that the request matches in the table of roles, such as `GET /containers/{task}/json`. `{task}` stands
   * for a task's container, and `{exec}` for an exec instance in one.
   */
  endpoint: DockerRequest;
  cluster: () => ClusterApi;
  /** The engine that gets the request. */
  engine: EngineClient;
  call: ClusterCall;
}

/**
 * Throws ACCESS_REFUSED if the container belongs to no task, and STACK_REFUSED (another stack) or UNCONFINED (access
 * beyond the user's stacks) if the user may not access this task or image. Requests that only need the role `view` are
 * allowed for all tasks.
 */
export async function enforceConfinement(destination: RequestDestination, context: ConfinementContext): Promise<void> {
  const { holder, endpoint, cluster } = context;
  const { path } = destination.target;
  if (endpoint === 'GET /images/{image}/json')
    return cluster().holders.checkImageName(holder, path.slice('/images/'.length, -'/json'.length));
  if (!/\{(task|exec)\}/.test(endpoint)) return;
  const container = await findTaskContainer(destination, context);
  if (!container) throw adminOnlyError(holder, `${path}, which is of no task,`);
  if (DOCKER_REQUEST_ROLES[endpoint] === 'deploy') cluster().holders.checkTask(holder, container.taskId);
}

/**
 * Returns the task container that the request accesses. Returns undefined for a privileged exec instance, which only
 * `admin` may use.
 */
async function findTaskContainer(
  { subject }: RequestDestination,
  context: ConfinementContext,
): Promise<TaskContainer | undefined> {
  if (subject?.kind !== 'exec') return subject?.kind === 'container' ? subject.container : undefined;
  const { engine, cluster, call } = context;
  type Exec = { ContainerID?: string; ProcessConfig?: { privileged?: boolean } };
  const exec = await engine.find<Exec>(getExecPath(subject.id), { signal: call.signal });
  if (exec?.ContainerID === undefined || exec.ProcessConfig?.privileged) return undefined;
  return cluster().containers.find(exec.ContainerID);
}

const ALLOWED_EXEC_OPTIONS = [
  ...['AttachStdin', 'AttachStdout', 'AttachStderr', 'Tty', 'ConsoleSize', 'DetachKeys'],
  ...['Cmd', 'Env', 'User', 'WorkingDir'],
];

/**
 * Returns the body of an exec request with only the allowed options. The body is rebuilt, since an engine matches keys
 * case-insensitively. Throws ACCESS_REFUSED, BODY_UNREADABLE.
 */
export function sanitizeExecBody(holder: GrantHolder, body: Buffer): Buffer {
  const options = parseJsonBody(body);
  if (typeof options !== 'object' || !options) throw swarmError('BODY_UNREADABLE', { problem: 'it is not an object' });
  if (Reflect.get(options, 'Privileged')) throw adminOnlyError(holder, 'a privileged command');
  const allowed = Object.entries(options).filter(([key]) => ALLOWED_EXEC_OPTIONS.includes(key));
  return Buffer.from(JSON.stringify(Object.fromEntries(allowed)));
}
