/** Helpers for clients of swarmd's Docker API that work in a task's container on any node, as `swarm exec` does. */
import { unescape } from 'node:querystring';
import { swarmError } from '../lib/errors.js';
import { EngineFailure } from './client.js';

/** Where a task's container runs. */
export interface ContainerLocation {
  /** The container's id. */
  id: string;
  /** Name of the task, such as "web.2". */
  task: string;
  taskId: string;
  nodeId: string;
  node: string;
  /** Why users may not access the container. Missing if they may. */
  closed?: string;
}

/**
 * The destination of a request: a container and its node. `name` is the node's name, if the request is for the whole
 * node.
 */
export type ContainerAddress = Pick<ContainerLocation, 'id' | 'nodeId'> & { node?: string; name?: string };

/**
 * Returns the API path for a request to the container's node. An absolute `path`, such as `/exec/…`, is a route of that
 * node's engine. A relative one is a route below `/containers/ID/`.
 */
export const buildContainerPath = ({ nodeId, id }: ContainerAddress, path: string): string =>
  `/node/${nodeId}${path.startsWith('/') ? path : `/containers/${id}/${path}`}`;

/** Names the user for the audit log. It is not verified: access to the socket already gives root. */
const USER_HEADER = 'swarm-user';

export const buildUserHeader = (user: string): Record<string, string> => ({ [USER_HEADER]: encodeURIComponent(user) });

export function parseUserHeader(headers: Readonly<Record<string, string | string[] | undefined>>): string | undefined {
  const user = headers[USER_HEADER];
  return user === undefined ? undefined : unescape(String(user));
}

/** The response to GET /exec/{id}/json. */
export interface ExecState {
  Running: boolean;
  ExitCode: number | null;
}

/**
 * Returns the exit code of an exec whose stream has ended. A broken connection ends the stream too, so this throws
 * CONNECTION_LOST unless the engine confirms the exit.
 */
export async function getExecExitCode(
  { task, node }: ContainerLocation,
  inspection: Promise<ExecState>,
): Promise<number> {
  const createLostError = (what: string, cause?: unknown): Error =>
    swarmError('CONNECTION_LOST', { task, node, what }, { cause });
  const state = await inspection.catch((error: unknown) => {
    const isRequestFailure = error instanceof EngineFailure || (error as NodeJS.ErrnoException).code !== undefined;
    throw isRequestFailure ? createLostError('it is unknown whether the command has ended', error) : error;
  });
  if (state.Running || state.ExitCode === null) throw createLostError('the command may still run there');
  return state.ExitCode;
}
