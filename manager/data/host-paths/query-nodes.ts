/** Asks nodes what their hosts have at the sources of bind mounts. */
import type { Clock, Millis } from '../../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { runWithTimeout, raceWithAbort } from '../../../lib/timeout.js';
import { UNKNOWN_PATH_STATE, type HostPathState } from '../../../model/host-paths/calls.js';
import { cleanPath } from '../../../model/host-paths/entries.js';
import { getNodeName } from '../../../model/node/name.js';
import type { Node } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { canReportPaths } from '../../rules/volumes/host-path-placement.js';

export interface HostPathQueryOptions {
  callNode: CallNode;
  clock: Clock;
  log: Log;
}

export interface HostPathQuery {
  node: Node;
  paths: readonly string[];
  /** Default: `limits.host_path_answer_ms`. */
  timeout?: Millis;
}

/** Keyed by node id, and then by path. */
export type HostPathFindings = ReadonlyMap<string, ReadonlyMap<string, HostPathState>>;

/**
 * Returns a finding for each path of each query: what kind of `content` is there, and whether it is on a network file
 * system (`shared`). The findings of a node that does not answer are `unknown`.
 */
export async function queryHostPaths(
  options: HostPathQueryOptions,
  queries: readonly HostPathQuery[],
  signal: AbortSignal,
): Promise<HostPathFindings> {
  const findings = new Map<string, ReadonlyMap<string, HostPathState>>();
  const queue = queries.values();
  const drainQueue = async (): Promise<void> => {
    for (const query of queue) {
      const found = await queryNode(options, query, signal);
      findings.set(
        query.node.id,
        new Map(query.paths.map((path, offset) => [path, found[offset] ?? UNKNOWN_PATH_STATE])),
      );
    }
  };
  await Promise.all(Array.from({ length: Math.min(queries.length, limits.host_path_nodes_at_once_max) }, drainQueue));
  return findings;
}

async function queryNode(
  { callNode, clock, log }: HostPathQueryOptions,
  { node, paths, timeout = limits.host_path_answer_ms }: HostPathQuery,
  callerSignal: AbortSignal,
): Promise<HostPathState[]> {
  const found: HostPathState[] = [];
  const createTimeoutError = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
  try {
    for (let offset = 0; offset < paths.length && canReportPaths(node); offset += limits.host_paths_asked_max) {
      const request = { paths: paths.slice(offset, offset + limits.host_paths_asked_max) };
      const answer = await runWithTimeout(clock, { ms: timeout, createTimeoutError, signal: callerSignal }, (signal) =>
        raceWithAbort(callNode(node.id, 'host-paths', request, { signal }), signal),
      );
      found.push(...request.paths.map((_, index) => sanitizeFinding(answer.found[index])));
    }
  } catch (error) {
    log.debug({ node: getNodeName(node), reason: getErrorMessage(error) }, 'the node does not say which paths it has');
  }
  return found;
}

const CONTENT_KINDS: readonly HostPathState['content'][] = ['missing', 'empty', 'files', 'file', 'special'];

/** Validates a node's answer: a worker is not trusted, and findings are written to the cluster store. */
const sanitizeFinding = (finding: Partial<HostPathState> | undefined): HostPathState =>
  finding?.content && CONTENT_KINDS.includes(finding.content)
    ? { content: finding.content, shared: finding.shared === true, real_path: sanitizeRealPath(finding.real_path) }
    : UNKNOWN_PATH_STATE;

/** PATH_MAX of Linux. */
const PATH_LENGTH_MAX = 4096;

const sanitizeRealPath = (path: unknown): string =>
  typeof path === 'string' && path.startsWith('/') && path.length < PATH_LENGTH_MAX ? cleanPath(path) : '';
