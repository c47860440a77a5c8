/**
 * `swarm volume ls`: combines the managers' records of volumes with the volumes that each node's engine reports. Two
 * kinds of warnings follow the table: a volume may not have the right data (a "doubt"), or its backups have problems.
 */
import type { EngineVolume } from '../../../engine/archives/volume-folder.js';
import { ignoreSwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { App } from '../../app.js';
import { NodeEngineClient } from '../../containers/engine.js';
import { findReadyNodes, forEachNode } from '../../containers/node-engines.js';
import type { ExitCode } from '../../exit-codes.js';
import { collectValues } from '../../flags/define.js';
import { renderList } from '../../render/list.js';
import { joinLines, toRawOutput } from '../../render/escape.js';
import {
  buildVolumeColumns,
  toVolumeRows,
  type VolumeListInput,
  type NodeVolumes,
  type VolumeRow,
} from '../../render/volume-list.js';
import { isAnonymousName } from '../../../model/volume/anonymous.js';
import type { AnonymousVolume } from '../../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { Volume } from '../../../proto/types.js';
import { formatDoubt } from '../../../model/volume/doubts.js';
import { listBackupProblemLines } from '../../render/volume-records.js';
import { findNode } from '../node/self.js';
import { listTasks, type AddCommand } from '../shared.js';
import { fetchVolumeDoubts, listVolumes } from './records.js';

interface Options {
  node?: string[];
  all?: boolean;
  format?: string;
}

export const addVolumeLs: AddCommand = (command, app) => {
  command
    .option('--node <node>', 'Only on this node. May be given several times', collectValues)
    .option('-a, --all', 'Also show the anonymous volumes that no task has written to')
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .addHelpText(
      'after',
      `
On a terminal, the state of a volume that services use is one of:
  in use            Tasks use it
  old               Tasks do not use it. "swarm volume rm --stale" removes the copies that another has replaced
  needs a decision  It is missing, or the copies differ. A note below the table says what to do

In a pipe and in JSON, it is more exact:
  true       Tasks use this copy. "(missing)": it was removed, or another volume has taken its place
  stale      Another copy has replaced it, and nothing has written to it since
  split      It may have data that the true copy lacks. "swarm volume use" decides
  copied     "swarm volume cp" has put it there, and no task has run since
  anonymous  A running task has it, at the path shown, but its slot does not keep it
  kept       Its task has ended. "swarm volume cp" copies it into a named volume until the time shown

A size is missing if the node cannot measure it within a few seconds.`,
    )
    .action(app.action<Options>((_, options) => printVolumes(app, options)));
};

async function printVolumes(app: App, { node: refs = [], all, format = '' }: Options): Promise<ExitCode> {
  const isTable = format === '' || format === 'table';
  const clusterState = await readClusterState(app);
  const { code, ...nodeResults } = await queryNodes(app, refs, isTable || /json|Size|\{\{\s*\.\s*\}\}/.test(format));
  const selectedNodeIds = new Set((await Promise.all(refs.map((ref) => findNode(app, ref)))).map(({ id }) => id));
  const rows = toVolumeRows({ ...clusterState, ...nodeResults }).filter(
    ({ nodeId, Name, anonymous, copy }) =>
      (selectedNodeIds.size === 0 || selectedNodeIds.has(nodeId)) &&
      (all || copy || !isAnonymousName(Name) || anonymous?.is_written),
  );
  const columns = buildVolumeColumns(app.io.clock.now(), { isForPeople: app.io.isOnTerminal });
  app.io.out(toRawOutput(renderList(rows, columns, { format, quiet: false }, ({ Labels }) => Labels ?? {})));
  if (!isTable || clusterState.records.length === 0) return code;
  const shownVolumes = [...new Set(rows.flatMap(({ copy }) => copy?.volume ?? []))];
  const dataWarnings = (
    await fetchVolumeDoubts(app, selectedNodeIds.size > 0 ? shownVolumes : clusterState.records, clusterState.records)
  ).map(formatDoubt);
  const notes = app.io.isOnTerminal ? describeLeftVolumes(rows) : [];
  app.io.err(joinLines([...dataWarnings, ...listBackupProblemLines(shownVolumes, app.io.clock.now()), ...notes]));
  return code;
}

/** Returns a note on the anonymous volumes that no service uses, and that do not expire. */
function describeLeftVolumes(rows: readonly VolumeRow[]): string[] {
  const isLeft = ({ in_use, anonymous }: Volume): boolean =>
    !in_use && anonymous !== null && anonymous.unused_since === undefined;
  const refs = rows
    .filter(({ copy, absence }) => copy?.state === 'true' && absence === '' && isLeft(copy.volume))
    .map(({ node, Name }) => `${node}:${Name}`);
  if (refs.length === 0) return [];
  return [
    `Anonymous volumes with "no service now" may have data, and ${refs.length} of them will not expire. ` +
      `Remove those that you do not need, as with "swarm volume rm --force ${refs[0]}"`,
  ];
}

async function readClusterState(app: App): Promise<Omit<VolumeListInput, 'volumesByNode' | 'anonymous'>> {
  const [tasks, { nodes }, { services }, records] = await Promise.all([
    listTasks(app, { filters: { 'desired-state': { values: ['running'] } } }),
    app.cluster.listNodes({}),
    app.cluster.listServices({}),
    listVolumes(app),
  ]);
  return {
    tasks,
    records,
    nodes: new Map(nodes.map((node) => [node.id, node])),
    services: new Set(services.flatMap(({ service }) => service?.spec?.name ?? [])),
  };
}

/**
 * Lists the volumes of each node. `withSizes` is set only if the output format shows sizes. Measuring them is slow, so
 * all nodes are queried concurrently.
 */
async function queryNodes(app: App, refs: readonly string[], withSizes: boolean) {
  const engine = new NodeEngineClient(app);
  const nodes = await findReadyNodes(app, refs);
  const ids = nodes.map(({ nodeId }) => nodeId);
  const [sizeEntries, anonymous] = await Promise.all([
    Promise.all((withSizes ? ids : []).map((id) => fetchVolumeSizes(app, id))),
    fetchAnonymousVolumes(app, ids),
  ]);
  const sizes = new Map(sizeEntries);
  const volumesByNode = new Map<string, NodeVolumes>();
  const code = await forEachNode(app, nodes, async (node) => {
    const { Volumes: volumes } = await engine.get<{ Volumes: EngineVolume[] | null }>(node, '/volumes');
    volumesByNode.set(node.nodeId, { volumes: volumes ?? [], bytes: sizes.get(node.nodeId) ?? new Map() });
  });
  return { volumesByNode, anonymous, code };
}

/** Returns no sizes for a node that does not answer in time, since the list is useful without them. */
async function fetchVolumeSizes({ cluster }: App, nodeId: string): Promise<[string, NodeVolumes['bytes']]> {
  const call = { timeoutMs: limits.volume_survey_ms };
  const sizes = await cluster.measureVolumes({ ref: nodeId }, call).catch(ignoreSwarmError);
  return [nodeId, new Map(Object.entries(sizes?.bytes ?? {}))];
}

/** Returns an empty list on errors, since the list of volumes is useful without the tasks that own them. */
async function fetchAnonymousVolumes({ cluster }: App, node_ids: string[]): Promise<AnonymousVolume[]> {
  return (await cluster.listAnonymousVolumes({ node_ids }).catch(ignoreSwarmError))?.volumes ?? [];
}
