import type { HostPath } from '../../proto/types.js';

export type PathFinding = Pick<HostPath, 'content' | 'shared'> & Partial<Pick<HostPath, 'real_path'>>;

export const UNKNOWN: PathFinding = { content: 'unknown', shared: false };

export interface HostPathCalls {
  /** Returns a finding for each of the absolute paths, in their order. A file system that hangs gives `unknown`. */
  'host-paths': { request: { paths: string[] }; result: { found: PathFinding[] } };
  /** Searches folders for sockets and named pipes. One that cannot be searched in time is in neither list. */
  'host-sockets': { request: { folders: string[] }; result: { withSockets: string[]; without: string[] } };
}
