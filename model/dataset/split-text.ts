/** Words what `findSplitDirectories` finds: a question where data is at stake, and else a warning. */
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import { isHostFolder, resolveDevice } from '../directories/directory.js';
import { STACK_LABEL } from '../labels.js';
import { getNodeName } from '../node/name.js';
import { createQuestion } from '../questions/question.js';
import { formatSetting, formatVolumeSetting } from '../service/label-settings.js';
import type { Risk } from '../warnings/risk.js';
import { createWarning } from '../warnings/warning.js';
import type { SplitDirectory } from './split.js';

export function toSplitRisk(split: SplitDirectory): Risk {
  const { kind, spec, mount, dataNodes, writers } = split;
  const { name } = spec;
  const directory = mount.volume === '' ? `folder ${mount.source}` : `volume ${mount.source}`;
  const where = formatShortList(dataNodes.map(getNodeName).sort());
  const advice = formatAdvice(split);
  switch (kind) {
    case 'dropped_options':
      return createQuestion(
        'SPLIT_DATA',
        [name],
        `${name}: nodes that have the ${directory} keep its driver options, and other nodes create an empty one. To use a local volume everywhere, give it another name`,
      );
    case 'excluded':
      return createQuestion(
        'EMPTY_DATA',
        [name],
        `${name}: the data of its ${directory} is on ${where}, where it cannot run. So all replicas start empty, unless you have copied the data. ${advice}`,
      );
    case 'split':
      return createQuestion(
        'SPLIT_DATA',
        [name],
        `${name}: replicas on other nodes get a separate copy of the ${directory}${where && `, without the data on ${where}`}. ${advice}`,
      );
    case 'unwritten': {
      const use = mount.isWritable
        ? `write to the ${directory}, but each`
        : `read the ${directory}, which ${formatShortList(writers)} writes. But each`;
      return createWarning(
        'copy_per_node',
        `${name}: its tasks ${use} node has its own copy of it. So a task does not see what is written on other nodes. ${advice}`,
      );
    }
  }
}

function formatAdvice({ kind, spec, mount, dataNodes, server }: SplitDirectory): string {
  const { source } = mount;
  const directory = resolveDevice(mount);
  if (server)
    return `${server.name} servers cannot share their files, so use one replica. For a separate database in each, put {{.Task.Slot}} into the ${isHostFolder(directory) ? "folder's path" : "volume's name"}`;
  if (isHostFolder(directory)) {
    const constraint = `node.hostname==${dataNodes[0]?.description?.hostname || 'NODE'}`;
    const pin =
      spec.labels[STACK_LABEL] === undefined
        ? `"swarm service update --constraint-add ${shellQuote(constraint)} ${shellQuote(spec.name)}"`
        : `"${constraint}" under deploy.placement.constraints`;
    const folder = mount.volume === '' ? source : directory.path;
    return `For a single copy of the data, use a named volume, or keep the service on one node with ${pin}. If all nodes have the same files there, give it ${formatSetting('x-shared-paths', [folder])}`;
  }
  const share = formatVolumeSetting('x-shared', 'true', source);
  if (kind === 'excluded') return `With ${share}, they wait for it, and "swarm volume move" takes it along`;
  const path = spec.task_template.container_spec.project_mounts.find(({ volume }) => volume === source)?.path;
  if (path !== undefined)
    return `If they only read ${path}, mount it with ":ro". To let them share it on one node, add a top-level volume with "x-folder: ${path}", and set ${share}`;
  const sharing = `To let them share files on one node, set ${share}`;
  return kind === 'unwritten' ? `${sharing}. If they need no common data, set it to false` : sharing;
}
