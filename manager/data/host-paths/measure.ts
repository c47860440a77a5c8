/**
 * Measures a host folder for a conversion (a deploy that copies the folder into a volume): finds the node with its
 * data, and how large that is. Changes nothing.
 */
import { sleep, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { someOf } from '../../../lib/some-of.js';
import { formatMillis } from '../../../lib/units.js';
import { entryOf, exists, hasContent, isBare } from '../../../model/host-paths/entries.js';
import { UNKNOWN, type PathFinding } from '../../../model/host-paths/calls.js';
import { nodeName } from '../../../model/node/name.js';
import type { HostFolder } from '../../../proto/gen/swarm/v1/HostFolder.js';
import type { MeasureHostFolderRequest } from '../../../proto/gen/swarm/v1/MeasureHostFolderRequest.js';
import type { Node } from '../../../proto/types.js';
import type { Store } from '../../store/types.js';
import { askNodes, type AskOptions } from './ask.js';
import { checkedHostPath } from './find.js';

type Options = AskOptions & { store: Pick<Store, 'view'> };

/** Serves the call MeasureHostFolder. Throws REQUEST_UNFIT, FOLDER_NOT_CONVERTIBLE, and the errors of the node with the data. */
export async function measureHostFolder(
  options: Options,
  request: MeasureHostFolderRequest,
  signal: AbortSignal,
): Promise<HostFolder> {
  const path = checkedHostPath(request.path);
  const holders = await awaitHolders(options, path, signal);
  const [holder] = holders;
  const none = { node_id: '', is_file: false, bytes: 0, free_bytes: 0, obstacle: '' };
  if (!holder) return none;
  const obstacle = obstacleOf(listNames(holders), holder.finding);
  if (obstacle !== undefined) return { ...none, obstacle };
  const { id } = holder.node;
  const { isFile, bytes, freeBytes } = await options.callNode(id, 'folder-measure', { path }, { signal });
  return { ...none, node_id: id, is_file: isFile, bytes, free_bytes: freeBytes };
}

interface Answer {
  node: Node;
  finding: PathFinding;
}

const listNames = (answers: readonly Answer[]): string[] => answers.map(({ node }) => nodeName(node));

/**
 * Returns the nodes that have the path's data. Retries while a node that may have the data has not answered. Other
 * nodes are asked only once.
 */
async function awaitHolders(options: Options, path: string, signal: AbortSignal): Promise<Answer[]> {
  const { clock, store } = options;
  const answers = new Map<string, Answer>();
  const ask = async (nodes: readonly Node[], timeout: Millis): Promise<void> => {
    const questions = nodes.map((node) => ({ node, paths: [path], timeout }));
    const findings = await askNodes(options, questions, signal);
    for (const node of nodes) answers.set(node.id, { node, finding: findings.get(node.id)?.get(path) ?? UNKNOWN });
  };
  const deadline = clock.monotonic() + limits.conversion_answer_ms;
  await ask([...store.view.nodes.values()], limits.host_path_answer_ms);
  for (;;) {
    const holders = chooseHolders([...answers.values()], path);
    const silent = holders.filter(({ finding }) => finding.content === 'unknown');
    if (silent.length === 0) return holders;
    if (clock.monotonic() >= deadline) {
      const why = `swarmd on ${someOf(listNames(silent))} has not said within ${formatMillis(limits.conversion_answer_ms)} what is there. It is down or overloaded, or cannot see the files of its host`;
      throw swarmError('FOLDER_NOT_CONVERTIBLE', { path, why });
    }
    await sleep(clock, limits.host_path_poll_first_ms, signal);
    await ask(
      silent.map(({ node }) => store.view.nodes.get(node.id) ?? node),
      Math.max(limits.host_path_answer_ms, deadline - clock.monotonic()),
    );
  }
}

function chooseHolders(answers: readonly Answer[], path: string): Answer[] {
  const ranks: ((answer: Answer) => boolean)[] = [
    ({ node }) => Boolean(entryOf(node, path)?.services.length),
    ({ node, finding }) => entryOf(node, path)?.written === true && !isBare(finding),
    ({ finding }) => hasContent(finding),
    ({ finding }) => finding.content === 'unknown',
    ({ finding }) => exists(finding),
  ];
  return ranks.map((has) => answers.filter(has)).find(({ length }) => length > 0) ?? [];
}

function obstacleOf(homes: readonly string[], { content, shared }: PathFinding): string | undefined {
  if (content === 'special') return 'it is a socket, a pipe or a device';
  if (shared) return 'it is on a network file system, where other machines may use it';
  return homes.length > 1 ? `each of ${someOf(homes)} has its own` : undefined;
}
