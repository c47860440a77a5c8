/** Asks nodes what their hosts have at the sources of bind mounts. */
import type { Clock, Millis } from '../../../lib/clock.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { inTime, unlessAborted } from '../../../lib/within.js';
import { UNKNOWN, type PathFinding } from '../../../model/host-paths/calls.js';
import { cleanPath } from '../../../model/host-paths/entries.js';
import { nodeName } from '../../../model/node/name.js';
import type { Node } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { canAnswer } from '../../rules/volumes/host-path-terms.js';

export interface AskOptions {
  callNode: CallNode;
  clock: Clock;
  log: Log;
}

export interface Question {
  node: Node;
  paths: readonly string[];
  /** Default: `limits.host_path_answer_ms`. */
  timeout?: Millis;
}

/** Keyed by node id, and then by path. */
export type Findings = ReadonlyMap<string, ReadonlyMap<string, PathFinding>>;

/** Returns a finding for each path of each query. The findings of a node that does not answer are `unknown`. */
export async function askNodes(
  options: AskOptions,
  questions: readonly Question[],
  signal: AbortSignal,
): Promise<Findings> {
  const findings = new Map<string, ReadonlyMap<string, PathFinding>>();
  const queue = questions.values();
  const work = async (): Promise<void> => {
    for (const question of queue) {
      const found = await answerTo(options, question, signal);
      findings.set(question.node.id, new Map(question.paths.map((path, at) => [path, found[at] ?? UNKNOWN])));
    }
  };
  await Promise.all(Array.from({ length: Math.min(questions.length, limits.host_path_nodes_at_once_max) }, work));
  return findings;
}

async function answerTo(
  { callNode, clock, log }: AskOptions,
  { node, paths, timeout = limits.host_path_answer_ms }: Question,
  callers: AbortSignal,
): Promise<PathFinding[]> {
  const found: PathFinding[] = [];
  const late = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
  try {
    for (let at = 0; at < paths.length && canAnswer(node); at += limits.host_paths_asked_max) {
      const request = { paths: paths.slice(at, at + limits.host_paths_asked_max) };
      const answer = await inTime(clock, { ms: timeout, late, signal: callers }, (signal) =>
        unlessAborted(callNode(node.id, 'host-paths', request, { signal }), signal),
      );
      found.push(...request.paths.map((_, index) => checked(answer.found[index])));
    }
  } catch (error) {
    log.debug({ node: nodeName(node), reason: messageOf(error) }, 'the node does not say which paths it has');
  }
  return found;
}

const CONTENTS: readonly PathFinding['content'][] = ['missing', 'empty', 'files', 'file', 'special'];

/** A worker may answer anything, and findings are written to the store. */
const checked = (finding: Partial<PathFinding> | undefined): PathFinding =>
  finding?.content && CONTENTS.includes(finding.content)
    ? { content: finding.content, shared: finding.shared === true, real_path: checkRealPath(finding.real_path) }
    : UNKNOWN;

/** PATH_MAX of Linux. */
const PATH_LENGTH_MAX = 4096;

const checkRealPath = (path: unknown): string =>
  typeof path === 'string' && path.startsWith('/') && path.length < PATH_LENGTH_MAX ? cleanPath(path) : '';
