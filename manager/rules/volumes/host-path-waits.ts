/** Builds the error of a task that waits for a bind-mounted host path, with advice on how to end the wait. Pure. */
import { shellQuote } from '../../../lib/shell-quote.js';
import { someOf } from '../../../lib/some-of.js';
import { exists, findingOn, isBare } from '../../../model/host-paths/entries.js';
import { copySteps } from '../../../model/host-paths/words.js';
import { SHARED_PATHS_LABEL } from '../../../model/labels.js';
import { nodeName } from '../../../model/node/name.js';
import type { TaskError } from '../../../model/reasons.js';
import type { Node, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { candidatesFor, pathTermsOf, refusalText, type PathRefusal, type PathTerm } from './host-path-terms.js';
import { troubleOf } from './waits.js';

const namesOf = (nodes: readonly Node[]): string => someOf(nodes.map(nodeName).sort());

/**
 * Returns the error for a task that fits on no node, or undefined if its paths are not the cause. `listOtherRejections`
 * returns the reasons against a node that have nothing to do with paths.
 */
export function pathError(task: Task, view: StoreView, othersOn: (node: Node) => string[]): TaskError | undefined {
  const paths = pathTermsOf(task, view);
  if (!paths) return undefined;
  const nodes = task.node_id === '' ? [...view.nodes.values()] : [view.nodes.get(task.node_id) ?? []].flat();
  const tied = paths.terms.filter(({ needs }) => needs === 'home');
  const homes = tied.flatMap((term) => term.homes.flatMap((node) => (nodes.includes(node) ? { term, node } : [])));
  const awaited = homes.find(({ node }) => paths.allows(node) || node.status.state !== 'ready');
  const open = nodes.filter((node) => othersOn(node).length === 0);
  if (awaited) {
    const isClosed = awaited.node.status.state !== 'ready' || !isActive(awaited.node);
    const isCause = isClosed || (open.length > 0 && !open.includes(awaited.node));
    return isCause ? awaitsFolder(task, awaited.term, awaited.node, othersOn(awaited.node)) : undefined;
  }
  const node = homes[0]?.node ?? open[0];
  const [refusal] = node ? paths.refusalsOn(node) : [];
  if (!node || !refusal) return undefined;
  const lacking = homes[0] ? [node] : open.filter((one) => paths.refusalsOn(one)[0]?.term === refusal.term);
  return {
    err: lackText(task, view, { ...refusal, lacking, home: homes[0]?.term, othersOn }),
    reason_code: 'awaits_path',
  };
}

const isActive = ({ spec }: Node): boolean => spec.availability === 'active';

/**
 * Returns the error for a task that must stay on its down node because of a host folder, or undefined if another node
 * has the data too.
 */
export function whyWithFolder(task: Task, view: StoreView): TaskError | undefined {
  const paths = pathTermsOf(task, view);
  const node = view.nodes.get(task.node_id);
  const term = paths?.terms.find(({ needs, homes }) => needs === 'home' && homes.some(({ id }) => id === node?.id));
  if (!paths || !node || !term) return undefined;
  const hasOtherPlace = [...view.nodes.values()].some((other) => other !== node && paths.allows(other));
  return hasOtherPlace ? undefined : awaitsFolder(task, term, node, []);
}

/** Creates the error for a task whose data is on a node that cannot run it. Remedies that lose no data come first. */
function awaitsFolder(task: Task, { path }: PathTerm, node: Node, refusals: readonly string[]): TaskError {
  const name = shellQuote(nodeName(node));
  const steps = copySteps(task.service_name, path, { needsConstraint: true });
  const activate = `use "swarm node update --availability active ${name}"`;
  const ways =
    node.status.state === 'ready'
      ? `To end the wait, ${isActive(node) ? 'remove that cause' : activate}. To move the data, ${steps}`
      : `To end the wait, bring the node back${isActive(node) ? '' : ` and ${activate}`}. ` +
        `To go on with a copy from a backup, ${steps}`;
  const declare = `If all nodes have the same files there, give the service the label ${SHARED_PATHS_LABEL}=${path}`;
  return {
    err: `the data in ${path} is on node ${nodeName(node)}, which ${troubleOf(node, refusals)}. ${ways}. ${declare}`,
    reason_code: 'awaits_volume',
  };
}

interface Lack extends PathRefusal {
  /** The nodes that the task could run on otherwise. */
  lacking: readonly Node[];
  /** The path requirement that pins the task to those nodes, if any. */
  home: PathTerm | undefined;
  othersOn: (node: Node) => string[];
}

/** Describes why the nodes lack the path or its data. Never advises creating a folder if some node has it. */
function lackText(task: Task, view: StoreView, { term, cause, lacking, home, othersOn }: Lack): string {
  const { path, homes } = term;
  const [only, more] = lacking;
  const names = namesOf(lacking);
  const copy = copySteps(task.service_name, path, { to: only && !more ? nodeName(only) : undefined });
  const tie = home && home !== term ? `the data in ${home.path} is on ${names}, but ` : '';
  if (cause === 'unmounted')
    return `${tie}${names} cannot take the task: ${refusalText({ term, cause })}. Mount it there`;
  if (cause === 'elsewhere') {
    const isCopied = lacking.every((node) => !isBare(findingOn(node, path)));
    const way = isCopied
      ? `To go on with the files that ${names} has, add a constraint for that node`
      : `To move it, ${copy}`;
    const rest = tie === '' ? `, and not on ${names}` : '';
    return `${tie}the data in ${path} is on ${namesOf(homes)}${rest}. ${way}`;
  }
  const missing = `${tie}bind source path does not exist on ${names}: ${path}`;
  if (homes.some((node) => lacking.includes(node)))
    return `${missing}. The service had its data there. Mount its disk, or if the data is elsewhere, ${copySteps(task.service_name, path, { needsConstraint: true })}`;
  const others = task.slot === 0 ? [] : candidatesFor(task, view).filter((node) => !lacking.includes(node));
  const holder = others.find((node) => exists(findingOn(node, path)));
  if (holder) {
    const why = othersOn(holder);
    const trouble = why.length > 0 ? `, but ${troubleOf(holder, why)}` : '';
    return `${missing}. Node ${nodeName(holder)} has it${trouble}. To run the task elsewhere, ${copy}`;
  }
  const silent = others.filter((node) => node.status.state !== 'ready');
  if (silent.length > 0) return `${missing}. It may be on ${namesOf(silent)}, which cannot be asked. Otherwise ${copy}`;
  return `${missing}. If it has files elsewhere, ${copy}. Only if the service is meant to begin without any, create it`;
}
