/** The calls with which managers ask a node what exists at paths of its host, such as the sources of bind mounts. */
import type { HostPath } from '../../proto/types.js';

/**
 * `content` says what is at the path. `shared`: it is on a network file system. `real_path`: the path without symbolic
 * links.
 */
export type HostPathState = Pick<HostPath, 'content' | 'shared'> & Partial<Pick<HostPath, 'real_path'>>;

export const UNKNOWN_PATH_STATE: HostPathState = { content: 'unknown', shared: false };

export interface HostPathCalls {
  /** Returns the state of each absolute path, in the same order. A hanging file system gives `unknown`. */
  'host-paths': { request: { paths: string[] }; result: { found: HostPathState[] } };
  /** Searches folders for sockets and named pipes. A folder that cannot be searched in time is in neither list. */
  'host-sockets': { request: { folders: string[] }; result: { withSockets: string[]; without: string[] } };
}
